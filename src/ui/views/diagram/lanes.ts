import type { ActorId } from '../../../timeline/event.ts';
import { numberOf } from '../../../timeline/world.ts';
import { type EventTables, LOAD_LANE } from './event-tables.ts';
import { describeAction } from '../../../timeline/describe-action.ts';
import { type NodeSpan, type Outline, spanAt } from '../../../timeline/outline.ts';
import { capitalize, durationOf, listed, pluralize, secondsOf } from '../../../timeline/words.ts';
import type { TimeWindow } from './time-window.ts';

/** A horizontal row of the diagram; `y` is its middle. */
interface Lane {
  readonly label: string;
  readonly y: number;
  readonly height: number;
}

export interface ActorLane extends Lane {
  readonly actor: ActorId;
}

/** Where everything is, in CSS pixels. */
export interface Lanes {
  /** The place for the names of the lanes, left of the time. */
  readonly left: number;
  readonly width: number;
  readonly height: number;
  readonly axisHeight: number;
  readonly clients: readonly ActorLane[];
  readonly leader: Lane;
  readonly commits: Lane;
  readonly nodes: readonly ActorLane[];
  /** The names of faults and other actions. */
  readonly actions: Lane;
}

/** The place for the names of the lanes. diagram.css has the same. */
export const LABEL_PX = 64;
export const AXIS_PX = 22;
const ROW_PX = 22;
/** The height of a line with names of actions. A tall diagram has two. */
export const ACTION_PX = 16;
const TALL_PX = 360;
const COMMITS_PX = 14;
/** If the nodes would have less, commits and clients get no lanes. */
const MIN_NODE_PX = 12;
/** More clients than that share no room with the nodes. */
const MAX_CLIENTS = 4;

export function layOutLanes(tables: EventTables, width: number, height: number): Lanes {
  const { outline } = tables.whole;
  const ids = [...outline.nodes.keys()].sort((one, other) => numberOf(one) - numberOf(other));
  const present = tables.actors.filter((actor) => actor.startsWith('c') || actor === LOAD_LANE);
  // Its lane is there before its first request, so that nothing jumps.
  const clientIds = [...new Set(['c1', ...present])].sort().slice(0, MAX_CLIENTS);
  let y = AXIS_PX;
  const row = (label: string, rowHeight: number): Lane => {
    y += rowHeight;
    return { label, y: y - rowHeight / 2, height: rowHeight };
  };
  const isAlone = clientIds.every((client) => client === 'c1' || client === LOAD_LANE);
  const nameOf = (client: ActorId): string => (isAlone && client === 'c1' ? 'client' : client);
  const leader = row('leader', ROW_PX);
  const actionsHeight = height < TALL_PX ? ACTION_PX + 4 : 2 * ACTION_PX;
  const others = COMMITS_PX + clientIds.length * ROW_PX;
  const isLow = height - y - others - actionsHeight < MIN_NODE_PX * ids.length;
  const commits = isLow ? row('', 0) : row('commits', COMMITS_PX);
  // Beside the nodes, so that no message crosses another row.
  const clients = isLow ? [] : clientIds.map((actor) => ({ actor, ...row(nameOf(actor), ROW_PX) }));
  const nodeHeight = Math.max(4, (height - y - actionsHeight) / Math.max(1, ids.length));
  const nodes = ids.map((actor) => ({ actor, ...row(actor, nodeHeight) }));
  const actions = row('', actionsHeight);
  return { left: LABEL_PX, width, height, axisHeight: AXIS_PX, clients, leader, commits, nodes, actions };
}

/** `n3 is a candidate in term 4, from 1.143 s for 190 ms`. */
function describeSpan(node: string, { role, term, status, fromUs, toUs }: NodeSpan): string {
  const state = status === 'up' ? `${role === 'leader' ? 'the' : 'a'} ${role} in term ${term}` : status;
  const lasts = toUs === Infinity ? '' : ` for ${durationOf(toUs - fromUs)}`;
  return `${node} is ${state}, from ${secondsOf(fromUs)} s${lasts}`;
}

/** Describes the state of a node at a point of its lane. Undefined if there is no node at that point. */
export function describePlace({ nodes }: Lanes, outline: Outline, atUs: number, y: number): string | undefined {
  const lane = nodes.find((one) => Math.abs(one.y - y) <= one.height / 2);
  const span = lane && spanAt(outline.nodes.get(lane.actor) ?? [], atUs);
  return lane && span && describeSpan(lane.actor, span);
}

const MAX_NAMED = 5;

/** Says in words what a window shows, for people who do not see it. */
export function summarizeWindow(outline: Outline, { fromUs, toUs }: TimeWindow, endUs: number): string {
  if (fromUs > endUs) return `No events after ${secondsOf(endUs)} s.`;
  const untilUs = Math.min(toUs, endUs);
  const leaders = outline.leaders.filter((span) => span.toUs > fromUs && span.fromUs <= untilUs);
  const names = leaders.slice(0, MAX_NAMED).map(({ node, term, fromUs: sinceUs, toUs: lastUs }) => {
    const since = sinceUs > fromUs ? ` from ${secondsOf(sinceUs)} s` : '';
    return `${node} in term ${term}${since}${lastUs < untilUs ? ` to ${secondsOf(lastUs)} s` : ''}`;
  });
  const actions = outline.actions.filter(({ atUs }) => atUs >= fromUs && atUs <= untilUs);
  const named = actions
    .slice(0, MAX_NAMED)
    .map(({ action, atUs }) => `${capitalize(describeAction(action))} at ${secondsOf(atUs)} s.`);
  return [
    `From ${secondsOf(fromUs)} s to ${secondsOf(untilUs)} s.`,
    leaders.length === 0 ? 'No leader.' : `${pluralize(leaders.length, 'leader')}: ${listed(names)}.`,
    ...named,
    actions.length > MAX_NAMED && `${pluralize(actions.length - MAX_NAMED, 'more action')}.`,
  ]
    .filter((part) => part !== false)
    .join(' ');
}
