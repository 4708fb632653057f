import { TriangleAlert, UserMinus } from 'lucide-react';
import { useState } from 'react';
import {
  AT_RISK,
  countSpareVoters,
  describeAttendance,
  isAtRisk,
  TWO_VOTERS,
} from '../../../attach/hosted/attendance.ts';
import { listed } from '../../../base/text.ts';
import type { HostedStatus } from '../../../cluster/cluster-control.ts';
import { namesIn } from '../../../narration/names/devices.ts';
import { useActions } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { GuideCard } from '../../widgets/guide-card.tsx';

/** Warns the host before the majority ends, and removes the devices that have gone home. Afterwards it is too late for both. */
export function AttendanceCard({ hosted }: { readonly hosted: HostedStatus }) {
  const { attempt, clusters } = useActions();
  const [isRemoving, setRemoving] = useState(false);
  const { attendance } = hosted;
  if (attendance === undefined || countSpareVoters(attendance) < 0) return null;
  const { absent, missing } = attendance;
  const isWarning = isAtRisk(attendance);
  if (!isWarning && absent.length === 0) return null;
  const name = namesIn(hosted);
  const names = listed(absent.map(name));
  const remove = (): void => {
    setRemoving(true);
    attempt(() =>
      clusters
        .hosted()
        .removeAbsent(absent)
        .finally(() => setRemoving(false)),
    );
  };
  return (
    <GuideCard
      className="hosted-attendance"
      data-at-risk={isWarning}
      icon={isWarning ? TriangleAlert : UserMinus}
      title={isWarning ? AT_RISK : 'Absent devices are still members'}
      role="status"
    >
      <p>{isWarning && missing.length === 0 ? TWO_VOTERS : describeAttendance(attendance, name)}</p>
      {absent.length > 0 && (
        <div className="guide-buttons">
          <Button disabled={isRemoving} title={`${names} can join again later.`} onClick={remove}>
            {isRemoving ? 'Removing…' : `Remove ${absent.length === 1 ? names : `${absent.length} absent devices`}`}
          </Button>
        </div>
      )}
    </GuideCard>
  );
}
