import type { Action } from '../run/action.ts';
import type { View } from '../view/view.ts';
import { describeAction } from './describe-action.ts';
import { describeOperation } from './describe-message.ts';

/** Names an action as the person who did it would: a request without its client. */
export function nameAction(action: Action, view?: View): string {
  return action.type === 'request'
    ? describeOperation(action.operation)
    : describeAction(action, action.type === 'time-out-now' ? view : undefined);
}
