import { TriangleAlert, UserMinus } from 'lucide-react';
import {
  AT_RISK,
  countSpareVoters,
  describeAttendance,
  isAtRisk,
  TWO_VOTERS,
} from '../../../adapter/protocol/hosted/attendance.ts';
import type { HostedStatus } from '../../../play/control/hosted-cluster.ts';
import { namesIn } from '../../../play/narration/names/devices.ts';
import { GuideCard } from '../../widgets/guide-card.tsx';
import { RemoveAbsentButton } from './remove-absent-button.tsx';
import { Translatable } from '../../widgets/translatable.tsx';

/** Warns the host before the majority ends, and removes the devices that have gone home. Afterwards it is too late for both. */
export function AttendanceCard({ hosted }: { readonly hosted: HostedStatus }) {
  const { attendance } = hosted;
  if (attendance === undefined || countSpareVoters(attendance) < 0) return null;
  const { absent, missing } = attendance;
  const isWarning = isAtRisk(attendance);
  if (!isWarning && absent.length === 0) return null;
  const name = namesIn(hosted);
  return (
    <GuideCard
      className="hosted-attendance"
      data-at-risk={isWarning}
      icon={isWarning ? TriangleAlert : UserMinus}
      title={isWarning ? AT_RISK : 'Absent devices are still members'}
      role="status"
    >
      <Translatable as="p">
        {isWarning && missing.length === 0 ? TWO_VOTERS : describeAttendance(attendance, name)}
      </Translatable>
      <RemoveAbsentButton hosted={hosted} absent={absent} noun="devices" />
    </GuideCard>
  );
}
