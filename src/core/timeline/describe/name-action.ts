import type { Action, TimedAction } from '../run/action.ts';
import type { View } from '../view/view.ts';
import { nameAsOne } from './action-groups.ts';
import { describeAction } from './describe-action.ts';
import { describeChange } from './describe-membership.ts';
import { describeOperation } from './describe-message.ts';

/** Names an action as the person who did it would: a request without its client. */
export function nameAction(action: Action, view?: View): string {
  return action.type === 'request'
    ? describeOperation(action.operation)
    : describeBriefly(action, action.type === 'time-out-now' ? view : undefined);
}

/** Describes an action without the node that was asked for a change of the members. */
export function describeBriefly(action: Action, before?: View): string {
  return action.type === 'change-membership' ? describeChange(action.change) : describeAction(action, before);
}

/** Names a step of Undo: its action, or the group that starts with it. */
export function nameStep(action: Action, group: readonly TimedAction[] | undefined, view?: View): string {
  if (action.type === 'deliver' && action.part !== undefined) return 'deliver all';
  const name = group && nameAsOne(group);
  if (name !== undefined) return name.charAt(0).toLowerCase() + name.slice(1);
  const first = nameAction(action, view);
  const [, second, ...later] = group ?? [];
  if (second === undefined) return first;
  return `${first} and ${later.length === 0 ? nameAction(second.action, view) : `${later.length + 1} more actions`}`;
}
