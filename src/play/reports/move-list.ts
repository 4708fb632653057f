import { capitalize, listFew, momentOf } from '../../core/base/text.ts';
import type { HandMessage } from '../../core/timeline/branches/hand-messages.ts';
import { nameMessage } from '../../core/timeline/describe/describe-message.ts';
import { nameAction } from '../../core/timeline/describe/name-action.ts';
import type { Excerpt } from '../../core/timeline/export/excerpt.ts';
import { type Action, isByMachine } from '../../core/run/action.ts';
import { isWaiting } from '../../core/run/waiting.ts';
import { findMoveNumber, listMoves } from '../../core/timeline/view/move-columns.ts';
import { firstWhere } from '../../core/base/first-where.ts';

/** The moves by hand of a report. */
export interface MoveList {
  /** One list for each time by hand, with the number of its first move. */
  readonly lists: readonly { readonly start: number; readonly moves: readonly string[] }[];
  readonly notes: readonly string[];
}

/** More would leave a Markdown report no room for its episodes. */
const MAX_MOVES = 200;
const MAX_NAMED_WAITING = 10;

/** Undefined without moves. */
export function createMoveList(excerpt: Excerpt): MoveList | undefined {
  const { spacing, events, handMessages, after } = excerpt;
  const all = listMoves(spacing, excerpt).filter(({ number, fromUs }) => number > 0 && fromUs >= excerpt.fromUs);
  if (all.length === 0) return undefined;
  const names = new Map(handMessages.map((one) => [one.messageId, nameHandMessage(excerpt, one)]));
  const placeOf = (atUs: number): number => firstWhere(events.length, (place) => (events[place]?.atUs ?? 0) >= atUs);
  const lists: { start: number; moves: string[] }[] = [];
  for (const { number, fromUs, toUs } of all.slice(0, MAX_MOVES)) {
    const actions = events
      .slice(placeOf(fromUs), placeOf(toUs))
      .flatMap(({ event }) => (event.type === 'action' && !isByMachine(event.action) ? [event.action] : []));
    if (lists.length === 0 || number === 1) lists.push({ start: number, moves: [] });
    lists.at(-1)?.moves.push(`${capitalize(nameMove(actions, names))}.`);
  }
  const waiting = [...after.messages.values()].filter(isWaiting);
  const named = waiting.map(
    ({ messageId, isHeld }) => `${names.get(messageId) ?? 'a message'}${isHeld === true ? ', held' : ''}`,
  );
  const notes = [
    ...(all.length > MAX_MOVES ? [`These are the first ${MAX_MOVES} of ${all.length} moves.`] : []),
    ...(waiting.length > 0 ? [`Waiting at the end: ${listFew(named, MAX_NAMED_WAITING).join('; ')}.`] : []),
  ];
  return { lists, notes };
}

function nameMove(actions: readonly Action[], names: ReadonlyMap<string, string>): string {
  if (actions.length > 1 && actions.every(({ type }) => type === 'deliver')) {
    return `deliver all (${actions.length} messages)`;
  }
  const nameOne = (action: Action): string => {
    const name = 'messageId' in action ? names.get(action.messageId) : undefined;
    if (name === undefined) return nameAction(action);
    return `${action.type === 'change-message' ? action.change.type : 'deliver'} ${name}`;
  };
  return actions.map(nameOne).join(', ');
}

/** `a vote reply from n2 to n1 (term 3, sent in move 4)`. */
export function nameHandMessage(excerpt: Excerpt, subject: HandMessage): string {
  const { message, from, to } = subject;
  return `${nameMessage(message)} from ${from} to ${to} (${'term' in message ? `term ${message.term}, ` : ''}${describeSending(excerpt, subject)})`;
}

/** `sent in move 4`, or `a copy, sent at 0.412 s`. */
export function describeSending({ spacing }: Excerpt, { sent, isCopy }: HandMessage): string {
  const move = findMoveNumber(spacing, sent.atUs);
  return `${isCopy ? 'a copy, ' : ''}sent ${move === undefined ? `at ${momentOf(sent.atUs, 3)}` : `in move ${move}`}`;
}
