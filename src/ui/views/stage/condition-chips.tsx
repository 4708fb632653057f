import { X } from 'lucide-react';
import type { ReactElement } from 'react';
import { describeQuality } from '../../../timeline/describe/describe-action.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { IconButton } from '../../widgets/button.tsx';
import { limitOf } from '../actions/cluster-actions.ts';
import type { LinkCondition } from './link-conditions.ts';

interface ConditionChipsProps {
  readonly conditions: readonly LinkCondition[];
  /** False on a stage that is only a picture. */
  readonly canEnd: boolean;
}

/** Names what is wrong with all links. Otherwise a total loss looks like a cluster that fails for no reason. */
export function ConditionChips({ conditions, canEnd }: ConditionChipsProps): ReactElement {
  return (
    <ul className="condition-chips" aria-label="Conditions of all links">
      {conditions.map((condition) => (
        <Chip key={condition.name} {...condition} canEnd={canEnd} />
      ))}
    </ul>
  );
}

function Chip({ name, present, isAdded, end, canEnd }: LinkCondition & { readonly canEnd: boolean }): ReactElement {
  const text = `${describeQuality(present)}${isAdded ? ' added' : ''}`;
  const actions = useActions();
  const isPossible = usePlayground(({ clock }) => canEnd && limitOf(end, clock) === undefined);
  return (
    <li className="floating" data-condition={name}>
      <span>{text}</span>
      {isPossible && <IconButton icon={X} label={`End the ${text} on all links`} onClick={() => actions.act(end)} />}
    </li>
  );
}
