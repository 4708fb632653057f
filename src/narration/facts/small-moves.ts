import type { Action } from '../../timeline/run/action.ts';
import type { View } from '../../timeline/view/view.ts';

const smallMoves: ReadonlySet<Action['type']> = new Set([
  'deliver',
  'change-message',
  'drop-waiting',
  'heartbeat',
  'resend',
  'wait',
]);

/** Returns true for a move by hand that does what the network and the timers otherwise do. It begins no scene and no episode. */
export function isSmallMove(action: Action, at: { readonly before: Pick<View, 'world'> }): boolean {
  return smallMoves.has(action.type) && at.before.world.byHand === true;
}
