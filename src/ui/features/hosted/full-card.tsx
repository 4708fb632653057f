import { Users } from 'lucide-react';
import { describeNextSeat, IS_FULL } from '../../../adapter/protocol/hosted/full-cluster.ts';
import type { HostedStatus } from '../../../play/control/hosted-cluster.ts';
import { GuideCard } from '../../widgets/guide-card.tsx';
import { RemoveAbsentButton } from './remove-absent-button.tsx';
import { Translatable } from '../../widgets/translatable.tsx';

/** Tells the host that all seats are taken, and frees those of absent tabs without the wait. */
export function FullCard({ hosted }: { readonly hosted: HostedStatus }) {
  const { full, isClosed } = hosted;
  if (full === undefined || isClosed) return null;
  return (
    <GuideCard className="hosted-attendance" icon={Users} title={IS_FULL} role="status">
      <Translatable as="p">{describeNextSeat(full)}</Translatable>
      <RemoveAbsentButton hosted={hosted} absent={full.absentTabs} noun="tabs" />
    </GuideCard>
  );
}
