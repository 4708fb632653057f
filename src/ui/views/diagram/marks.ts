import type { NodeId } from '../../../core/raft/types.ts';
import { nameAsOne, nameNodes } from '../../../core/timeline/describe/action-groups.ts';
import { describeWhole, joinActions, labelWhole, type Whole } from '../../../core/timeline/describe/joined-actions.ts';
import { describeBriefly } from '../../../core/timeline/describe/name-action.ts';
import { firstWhere } from '../../../core/base/first-where.ts';
import type { ActionMark, OutlineMark, ViolationMark } from '../../../core/timeline/view/outline.ts';
import type { EventTables, WriteMark } from './event-tables.ts';
import type { TimeWindow } from './time-window.ts';
import { capitalize, countOf, durationOf, pluralize } from '../../../core/base/text.ts';

/** An action, or the first of several that are told as one. */
type JoinedMark = ActionMark & { readonly whole?: Whole };

/** Something that has a label above the lanes. */
export type Mark = ViolationMark | JoinedMark | WriteMark;

/** In the order in which a label names them. */
const kinds = ['violation', 'action', 'crash', 'lost contact', 'reconnection', 'absence', 'write'] as const;

export function kindOfMark(mark: Mark): (typeof kinds)[number] {
  if (!('action' in mark)) return 'description' in mark ? 'violation' : 'write';
  if (mark.isPageAway === true) return 'absence';
  if (mark.action.type === 'crash') return mark.action.isUnreachable === true ? 'lost contact' : 'crash';
  return mark.isContact === true ? 'reconnection' : 'action';
}

/** True for a fault and for a violation. */
export function isBroken(mark: Mark): boolean {
  if (!('action' in mark)) return 'description' in mark;
  return mark.isFault || mark.whole?.parts.some(({ action }) => action.type === 'cut') === true;
}

/** False for a move that the arrows or the axis show, for the state that a page found, and for all but one part of a command. */
export function isMarked(mark: ActionMark): boolean {
  const { action, isByHand } = mark;
  if (!isFirstPart(mark)) return false;
  if (action.type === 'change-message') return isByHand !== true || action.change.type === 'hold';
  return action.type !== 'deliver' && action.type !== 'drop-waiting' && action.type !== 'set-by-hand';
}

/** All marks of the window, in the order of their events. */
export function marksIn(tables: EventTables, window: TimeWindow): readonly Mark[] {
  const { violations, actions } = tables.whole.outline;
  const found = violations.filter(({ atUs }) => atUs >= window.fromUs && atUs <= window.toUs);
  const marks = [...found, ...joinParts(within(actions, window)).filter(isMarked), ...within(tables.writes, window)];
  return marks.sort((one, other) => one.atUs - other.atUs || one.index - other.index);
}

/** One mark for each action that a person asked for, and none for the state in which a page found a real cluster. */
export function joinParts(marks: readonly ActionMark[]): readonly JoinedMark[] {
  const asked = marks
    .filter(isFirstPart)
    .map((mark) => (mark.command ? { ...mark, action: mark.command.action } : mark));
  return joinActions(asked, ({ before }) => before);
}

function isFirstPart({ isInitial, isLaterPart }: ActionMark): boolean {
  return isInitial !== true && isLaterPart !== true;
}

function within<Found extends OutlineMark>(marks: readonly Found[], { fromUs, toUs }: TimeWindow): readonly Found[] {
  const first = firstWhere(marks.length, (place) => (marks[place]?.atUs ?? 0) >= fromUs);
  const end = firstWhere(marks.length, (place) => (marks[place]?.atUs ?? 0) > toUs);
  return marks.slice(first, end);
}

/** Names marks kind by kind, with the first mark of each kind: `3 actions`, or `Kill n5` and `2 writes`. */
export function nameMarks(
  marks: readonly Mark[],
): readonly { readonly name: string; readonly first: Mark; readonly isCount: boolean }[] {
  return kinds.flatMap((kind) => {
    const same = marks.filter((mark) => kindOfMark(mark) === kind);
    const [first] = same;
    if (first === undefined) return [];
    const name = same.length === 1 ? nameMark(first) : nameActions(same);
    const count = pluralize(same.length, kind, kind === 'crash' ? 'crashes' : undefined);
    return [{ name: name ?? count, first, isCount: name === undefined }];
  });
}

/** Like `nameMarks`, but `5 actions + a=1` would read as a sum. Such a label names one action, a fault if it can, and counts the rest. */
export function nameLabel(marks: readonly Mark[]): readonly { readonly name: string; readonly first: Mark }[] {
  const names = nameMarks(marks);
  const [main, other] = names;
  if (main?.isCount !== true || other === undefined || kindOfMark(main.first) !== 'action') return names;
  const first = marks.find(isBroken) ?? main.first;
  return [
    { name: nameMark(first), first },
    { name: `${countOf(marks.length - 1)} more`, first: other.first },
  ];
}

function nameActions(marks: readonly Mark[]): string | undefined {
  return nameAsOne(
    marks
      .filter((mark) => 'action' in mark)
      .filter(({ isContact, isPageAway }) => isContact !== true && isPageAway !== true),
  );
}

/** The short name on a label. */
export function nameMark(mark: Mark): string {
  if (!('action' in mark)) return 'text' in mark ? mark.text : 'Violation';
  const { action, whole } = mark;
  if (mark.isPageAway === true) return 'Page away';
  if (whole !== undefined) return labelWhole(whole);
  if (action.type === 'split' && action.groups.flat().length > 0) return nameSplit(action.groups, mark.nodes);
  if (action.type === 'heartbeat') return `Heartbeat ${action.node}`;
  if (action.type === 'wait') return `Wait ${durationOf(action.forMs * 1_000)}`;
  if (action.type === 'resend') return 'Send again';
  if (mark.isByHand === true && action.type === 'time-out-now') return `Time out ${action.node}`;
  if (mark.isByHand === true && action.type === 'change-message') return capitalize(action.change.type);
  if (action.type === 'heal' && action.links === undefined) return 'Heal';
  if (action.type === 'set-load') return action.load === undefined ? 'Stop the load' : 'Start a load';
  return nameActions([mark]) ?? describeMarkedAction(mark);
}

/** It shows no bare sizes, because `Split 2 | 3` would read as the command that names n2 and n3. */
function nameSplit(groups: readonly (readonly NodeId[])[], nodes: number): string {
  const named = new Set(groups.flat()).size;
  const [smallest = [], ...others] = groups
    .filter(({ length }) => length > 0)
    .sort((one, other) => one.length - other.length);
  // The nodes in no group form one more.
  const count = 1 + others.length + (named < nodes ? 1 : 0);
  if (count === 1) return 'Heal';
  const hasOverlap = named < groups.flat().length;
  // The only group can be the majority, and the mark does not know the names of the rest.
  const isMinority = 2 * smallest.length <= nodes;
  return count === 2 && !hasOverlap && isMinority ? `Split off ${nameNodes(smallest)}` : `Split into ${count} groups`;
}

/** The words for a crash also hold for a real node, which may only be out of the page's reach. */
export function describeMarkedAction({
  action,
  atUs,
  before,
  isContact,
  isPageAway,
  command,
  whole,
}: Pick<JoinedMark, 'action' | 'atUs' | 'before' | 'isContact' | 'isPageAway' | 'command' | 'whole'>): string {
  if (isPageAway === true) return 'The page was away';
  if (whole !== undefined) return capitalize(describeWhole(whole));
  if (command?.slowMotion !== undefined) return `Slow motion ${command.slowMotion}`;
  if (command?.isNewAddress && 'node' in action) return `New address for ${action.node}`;
  if (action.type === 'revive' && isContact === true) return `${action.node} answers again`;
  // The election timers may have been stopped, and then none runs out.
  if (action.type === 'time-out-now') return `Start election on ${action.node}`;
  return action.type === 'crash'
    ? `${action.node} is not heard`
    : capitalize(describeBriefly(action, before && { world: before, atUs }));
}

/** The full name in a list of marks. */
export function describeMark(mark: Mark): string {
  if ('action' in mark) return describeMarkedAction(mark);
  return 'text' in mark ? `Write: ${mark.text}` : `Violation: ${mark.description}`;
}
