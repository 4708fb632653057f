import { X } from 'lucide-react';
import type { ReactElement } from 'react';
import { describeQuality } from '../../../timeline/describe/describe-action.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { IconButton } from '../../widgets/button.tsx';
import { limitOf } from '../actions/cluster-actions.ts';
import type { LinkCondition } from './link-conditions.ts';

interface ConditionChipsProps {
  readonly conditions: readonly LinkCondition[];
  readonly hasManualElections: boolean;
  /** False on a stage that is only a picture. */
  readonly canEnd: boolean;
}

/** Names stopped timers, and what is wrong with all links. Otherwise either looks like a cluster that fails for no reason. */
export function ConditionChips({ conditions, hasManualElections, canEnd }: ConditionChipsProps): ReactElement {
  return (
    <ul
      className="condition-chips"
      aria-label={hasManualElections ? 'Conditions of the cluster' : 'Conditions of all links'}
    >
      {hasManualElections && <ElectionsChip canEnd={canEnd} />}
      {conditions.map((condition) => (
        <Chip key={condition.name} {...condition} canEnd={canEnd} />
      ))}
    </ul>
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
