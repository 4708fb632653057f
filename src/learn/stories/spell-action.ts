import { commandOf, printCommand } from '../../cluster/commands/print.ts';
import type { Action } from '../../timeline/run/action.ts';
import type { View } from '../../timeline/view/view.ts';

/** Characters that a block of YAML or an editor would not keep. */
const unprintable = /[\p{Cc}\p{Cs}\u2028\u2029\ufeff\ufffe\uffff]/gu;

/** The line that means exactly this action. */
export function spellAsJson(action: Action): string {
  const json = JSON.stringify(action);
  return `action ${json.replace(unprintable, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`)}`;
}

/** The command that a person would type for an action. Commands cannot say everything, so the caller checks its meaning. */
export function spellAsCommand(action: Action, view: View): string {
  if (action.type === 'change-message') {
    const { messageId, from, to, change } = action;
    const by = change.type === 'drop' ? '' : ` by ${change.byMs}`;
    return `${change.type} ${view.messages.get(messageId)?.message.type ?? ''} ${from.slice(1)}>${to.slice(1)}${by}`;
  }
  const client = action.type === 'request' && action.client !== 'c1' ? `${action.client}: ` : '';
  return `${client}${printCommand(commandOf(action))?.line ?? ''}`.replace(unprintable, '');
}
