import { describeMarkedAction, joinParts } from './marks.ts';
import { timeOf } from '../../../core/timeline/events/event.ts';
import { nameStatus, type NodeSpan, type Outline, spanAt } from '../../../core/timeline/view/outline.ts';
import type { Lanes } from './lanes.ts';
import type { TimeWindow } from './time-window.ts';
import { durationOf, listed, pluralize, secondsOf, splitFew } from '../../../core/base/text.ts';

/** `n3 is a candidate in term 4, from 1.143 s for 190 ms`. */
function describeSpan(node: string, span: NodeSpan, outline: Outline): string {
  const { role, term, status, fromUs, toUs } = span;
  if (span.isAwaited === true) return `The page was away, from ${secondsOf(fromUs)} s`;
  const state = status === 'up' ? `${role === 'leader' ? 'the' : 'a'} ${role} in term ${term}` : nameStatus(span);
  if (!outline.isOwnTime(fromUs)) return `${node} is ${state} (reported late)`;
  const lasts = toUs === Infinity || !outline.isOwnTime(toUs) ? '' : ` for ${durationOf(toUs - fromUs)}`;
  return `${node} is ${state}, from ${secondsOf(fromUs)} s${lasts}`;
}

/** Describes the state of a node at a point of its lane. Undefined if there is no node at that point. */
export function describePlace({ nodes }: Lanes, outline: Outline, atUs: number, y: number): string | undefined {
  const lane = nodes.find((one) => Math.abs(one.y - y) <= one.height / 2);
  const span = lane && spanAt(outline.nodes.get(lane.actor) ?? [], atUs);
  return lane && span && describeSpan(lane.actor, span, outline);
}

const MAX_NAMED = 5;

/** Says in words what a window shows, for people who do not see it. */
export function summarizeWindow(
  outline: Outline,
  { fromUs, toUs }: TimeWindow,
  endUs: number,
  knowsRoles = true,
): string {
  if (fromUs > endUs) return `No events after ${secondsOf(endUs)} s.`;
  const untilUs = Math.min(toUs, endUs);
  const leaders = outline.leaders.filter((span) => span.toUs > fromUs && span.fromUs <= untilUs);
  // A time in which the page did not hear a leader divides its span.
  const count = new Set(leaders.map(({ node, term }) => `${node} ${term}`)).size;
  const names = leaders.slice(0, MAX_NAMED).map(({ node, term, fromUs: sinceUs, toUs: lastUs }) => {
    const since = sinceUs > fromUs && outline.isOwnTime(sinceUs) ? ` from ${secondsOf(sinceUs)} s` : '';
    const until = lastUs < untilUs && outline.isOwnTime(lastUs) ? ` to ${secondsOf(lastUs)} s` : '';
    return `${node} in term ${term}${since}${until}`;
  });
  const actions = joinParts(outline.actions.filter(({ atUs }) => atUs >= fromUs && atUs <= untilUs));
  const { few, rest } = splitFew(actions, MAX_NAMED);
  const named = few.map((mark) => `${describeMarkedAction(mark)} at ${secondsOf(timeOf(mark))} s.`);
  return [
    `From ${secondsOf(fromUs)} s to ${secondsOf(untilUs)} s.`,
    knowsRoles && (leaders.length === 0 ? 'No leader.' : `${pluralize(count, 'leader')}: ${listed(names)}.`),
    ...named,
    rest > 0 && `${pluralize(rest, 'more action')}.`,
  ]
    .filter((part) => part !== false)
    .join(' ');
}
