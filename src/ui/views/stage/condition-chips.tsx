import { X } from 'lucide-react';
import type { ReactElement } from 'react';
import { listed, listFew } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { namesIn } from '../../../play/narration/names/devices.ts';
import { shownDelay } from '../../../core/timeline/describe/words.ts';
import { describeQuality } from '../../../core/timeline/describe/describe-action.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { IconButton } from '../../widgets/button.tsx';
import { limitOf } from '../actions/cluster-actions.ts';
import type { DiskCondition } from './disk-conditions.ts';
import type { LinkCondition } from './link-conditions.ts';

interface ConditionChipsProps {
  readonly conditions: readonly LinkCondition[];
  readonly disks: readonly DiskCondition[];
  readonly hasManualElections: boolean;
  /** The silent real nodes that have not confirmed a heal. */
  readonly unhealed: readonly NodeId[];
  /** False on a stage that is only a picture. */
  readonly canEnd: boolean;
}

/** Names a heal that waits, stopped timers, slow disks, and what is wrong with all links. Otherwise each looks like a cluster that fails for no reason. */
export function ConditionChips({
  conditions,
  disks,
  hasManualElections,
  unhealed,
  canEnd,
}: ConditionChipsProps): ReactElement {
  return (
    <ul
      className="condition-chips"
      aria-label={
        hasManualElections || disks.length + unhealed.length > 0
          ? 'Conditions of the cluster'
          : 'Conditions of all links'
      }
    >
      {unhealed.length > 0 && <HealChip nodes={unhealed} />}
      {hasManualElections && <ElectionsChip canEnd={canEnd} />}
      {conditions.map((condition) => (
        <Chip key={condition.name} {...condition} canEnd={canEnd} />
      ))}
      {disks.map((disk) => (
        <DiskChip key={shownDelay(disk.latency)} {...disk} canEnd={canEnd} />
      ))}
    </ul>
  );
}

function HealChip({ nodes }: { readonly nodes: readonly NodeId[] }): ReactElement {
  const names = usePlayground(({ clock: { real } }) =>
    listed(listFew(nodes.map(namesIn(real?.hosted, real?.deviceNames)), 2)),
  );
  return (
    <li className="floating" data-condition="heal">
      <span>{`The heal waits for ${names}`}</span>
    </li>
  );
}

function ElectionsChip({ canEnd }: { readonly canEnd: boolean }): ReactElement {
  const actions = useActions();
  const end = { type: 'set-elections', isManual: false } as const;
  const isPossible = usePlayground(({ clock }) => canEnd && limitOf(end, clock) === undefined);
  return (
    <li className="floating" data-condition="elections">
      <span title="No node campaigns until you start an election">Timers stopped</span>
      {isPossible && <IconButton icon={X} label="Start the election timers" onClick={() => actions.act(end)} />}
    </li>
  );
}

function DiskChip({ latency, nodes, end, canEnd }: DiskCondition & { readonly canEnd: boolean }): ReactElement {
  const text = `disk latency ${shownDelay(latency)}${nodes === undefined ? '' : ` on ${listed(listFew(nodes, 2))}`}`;
  const actions = useActions();
  const isPossible = usePlayground(({ clock }) => canEnd && limitOf(end, clock) === undefined);
  return (
    <li className="floating" data-condition="disk">
      <span>{text}</span>
      {isPossible && <IconButton icon={X} label={`End the ${text}`} onClick={() => actions.act(end)} />}
    </li>
  );
}

function Chip({ name, present, isAdded, end, canEnd }: LinkCondition & { readonly canEnd: boolean }): ReactElement {
  const text = `${describeQuality(present)}${isAdded ? ' added' : ''}`;
  const actions = useActions();
  const isPossible = usePlayground(({ clock }) => canEnd && limitOf(end, clock) === undefined);
  return (
    <li className="floating" data-condition={name} data-broken={(present.loss ?? 0) > 0 ? '' : undefined}>
      <span>{text}</span>
      {isPossible && <IconButton icon={X} label={`End the ${text} on all links`} onClick={() => actions.act(end)} />}
    </li>
  );
}
