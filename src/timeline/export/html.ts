import type { NodeId } from '../../raft/types.ts';
import type { Action } from '../run/action.ts';
import { describe, type EventDescription } from '../describe/describe.ts';
import type { EventBody, TimelineEvent } from '../events/event.ts';
import type { RunConfig } from '../run/run.ts';
import { isNoise } from '../view/step.ts';
import { hueOf } from '../view/term-hues.ts';
import type { View } from '../view/view.ts';
import { describeRegions } from '../describe/describe-regions.ts';
import { shownDelay } from '../describe/words.ts';
import { type Excerpt, type Row, rowsOf } from './excerpt.ts';
import { tableStyle } from './html-style.ts';
import { listed, percent, pluralize } from '../../base/text.ts';
import { escapeHtml, htmlHead } from '../../base/html.ts';

/** Browsers need a minute for the layout of one table with 200,000 rows, so the page has many. */
const ROWS_PER_TABLE = 1_000;

const TABLE_END = '</tbody>\n</table></section>\n';

/** The columns of a page. */
interface Columns {
  readonly time: string;
  /** The width of the times, in CSS pixels. */
  readonly timeWidth: number;
  /** The actors that have a narrow column each. All other clients and nodes share the last one. */
  readonly lanes: readonly string[];
}

/**
 * An HTML page with a row per event. Each node has a lane that shows where the event happened, who leads and who is down; the
 * sentence is beside the lanes. The page contains no script and loads nothing. Texts of the run are escaped.
 */
export function* writeHtml(excerpt: Excerpt, pieces: Iterable<readonly Row[]>): Generator<string, void, void> {
  const { config, seed, dropped, nodes } = excerpt;
  const isReal = excerpt.provenance.origin === 'real';
  const columns = { time: 'Time (ms)', timeWidth: 96, lanes: [...nodes, 'clients'] };
  yield htmlHead(isReal ? 'Whitewater timeline of a real cluster' : `Whitewater timeline, seed ${seed}`, tableStyle);
  const { chosen, heartbeats } = yield* countEvents(excerpt);
  const leftOut = heartbeats === 0 ? '' : ` Left out: ${pluralize(heartbeats, 'event')} of heartbeats and timers.`;
  const missing = dropped === 0 ? '' : ` The first ${dropped} were dropped.`;
  yield headerOf(columns, [
    `${isReal ? 'A real cluster' : `Seed ${seed}`}, ${pluralize(chosen, 'event')}.${missing}${leftOut} Times are ${isReal ? 'real' : 'virtual'} milliseconds.`,
    // The latencies in the configuration of a real cluster are only the added ones.
    ...(isReal ? [] : [describeConfig(config)]),
    'A mark shows the term of its node, an arrow is a message, a thick lane is a leader, and a node without a lane is down.',
  ]);
  const rowsByPiece = function* (): Generator<readonly string[], void, void> {
    for (const rows of pieces) {
      yield rows
        .filter(({ isExported }) => isExported)
        .map(({ index, event, before, after }) =>
          rowOf(index, (event.atUs / 1_000).toFixed(3), event, columns, before, after),
        );
    }
  };
  yield* tablesOf(columns, rowsByPiece());
}

/**
 * The same of a real cluster: what its nodes remember, in the order of their clocks, a column a node. Each node's own events
 * stay in their order. `timeText` writes a moment, microseconds since 1970, for a person.
 */
export function* exportRealHtml(
  nodes: readonly NodeId[],
  events: readonly TimelineEvent[],
  timeText: (atUs: number) => string,
): Generator<string, void, void> {
  const inOrder = [...events].sort((one, other) => one.atUs - other.atUs);
  const columns = { time: 'Time', timeWidth: 200, lanes: nodes };
  yield htmlHead('Whitewater timeline, a real cluster', tableStyle);
  yield headerOf(columns, [`The last ${pluralize(inOrder.length, 'event')} of ${nodes.join(', ')}.`]);
  const rowsByPiece = function* (): Generator<readonly string[], void, void> {
    for (let from = 0; from < inOrder.length; from += ROWS_PER_TABLE) {
      yield inOrder
        .slice(from, from + ROWS_PER_TABLE)
        .map((event, at) => rowOf(from + at, timeText(event.atUs), event, columns));
    }
  };
  yield* tablesOf(columns, rowsByPiece());
}

/** Counts the chosen events, and those that are left out only as heartbeats. It yields empty pieces, so that the page can draw. */
function* countEvents(excerpt: Excerpt): Generator<string, { chosen: number; heartbeats: number }, void> {
  const { filter } = excerpt;
  const counts = { chosen: 0, heartbeats: 0 };
  for (const rows of rowsOf({ ...excerpt, filter: { ...filter, heartbeats: true } })) {
    for (const { isExported, event, before } of rows) {
      if (isExported) counts[filter.heartbeats !== true && isNoise(event.event, before) ? 'heartbeats' : 'chosen'] += 1;
    }
    yield '';
  }
  return counts;
}

/** The settings at the start of the run that decide what happens in it. */
function describeConfig(config: RunConfig): string {
  const { nodes, electionTimeoutMs, heartbeatMs, network, disk, sabotages = [] } = config;
  const settings = [
    pluralize(nodes, 'node'),
    `election timeout ${electionTimeoutMs.min} to ${electionTimeoutMs.max} ms`,
    `heartbeat ${heartbeatMs} ms`,
    config.regions === undefined ? `latency ${shownDelay(network.latency)}` : describeRegions(config.regions),
    network.loss > 0 && `loss ${percent(network.loss)}`,
    network.duplication > 0 && `duplication ${percent(network.duplication)}`,
    `disk ${shownDelay(disk)}`,
    config.preVote === true && 'pre-vote',
    config.checkQuorum === true && 'check quorum',
    config.leaderStickiness === true && 'leader stickiness',
    config.forwarding === true && 'forwarding',
    config.snapshot !== undefined && 'snapshots',
    config.sessions !== undefined && 'sessions',
    config.leases !== undefined && `leases of ${config.leases.durationMs} ms`,
  ].filter((setting) => setting !== false);
  return `${settings.join(', ')}.${sabotages.length === 0 ? '' : ` Broken on purpose: ${listed(sabotages)}.`}`;
}

/** The most letters of a node's name that fit across its lane. */
const MAX_LANE_LETTERS = 3;

function headerOf({ lanes, timeWidth }: Columns, paragraphs: readonly string[]): string {
  const hasLongNames = lanes.some((lane) => lane !== 'clients' && lane.length > MAX_LANE_LETTERS);
  return `<body${hasLongNames ? ' class="upright"' : ''} style="--lanes: ${lanes.length}; --time: ${timeWidth}px">
<header><h1>Whitewater timeline</h1>${paragraphs.map((text) => `<p>${escapeHtml(text)}</p>`).join('')}</header>
`;
}

/** Puts the rows into tables, and ends the page. */
function* tablesOf({ time, lanes }: Columns, pieces: Iterable<readonly string[]>): Generator<string, void, void> {
  const names = ['Event', time, ...lanes.map((lane) => `<span>${escapeHtml(lane)}</span>`), 'What happened'];
  const heads = names.map((name) => `<th scope="col">${name}</th>`).join('');
  const start = `<section><table>\n<thead><tr>${heads}</tr></thead>\n<tbody>\n`;
  let count = 0;
  for (const rows of pieces) {
    let piece = '';
    for (const row of rows) {
      if (count % ROWS_PER_TABLE === 0) piece += count === 0 ? start : TABLE_END + start;
      piece += row;
      count += 1;
    }
    yield piece;
  }
  yield `${count === 0 ? '' : TABLE_END}</body>\n</html>\n`;
}

/** The views are those just before and after the event. The events of a real cluster have none. */
function rowOf(
  index: number,
  time: string,
  event: TimelineEvent,
  { lanes }: Columns,
  before?: View,
  after?: View,
): string {
  const description = describe(event, before);
  const { text, why, section } = description;
  const title = why === undefined ? '' : ` title="${escapeHtml(why)}"`;
  const rule = section === undefined ? '' : ` <small>${escapeHtml(section)}</small>`;
  const head = `<th scope="row">${index}</th><th>${escapeHtml(time)}</th>`;
  const look = classOf(lookOf(event.event, description));
  return `<tr${look}>${head}${lanesOf(event, lanes, after)}<td${title}>${escapeHtml(text)}${rule}</td></tr>\n`;
}

/** The actions that break something. Starts, repairs and settings are not red. */
const harmfulActions: ReadonlySet<Action['type']> = new Set([
  'kill',
  'crash',
  'power-failure',
  'cut',
  'isolate',
  'split',
  'clog',
  'flap',
  'damage-disk',
  'empty-disk',
] as const);

function lookOf(event: EventBody, { kind, noise }: EventDescription): string {
  if (event.type === 'action') return harmfulActions.has(event.action.type) ? 'fault' : 'action';
  if (event.type === 'halted') return 'fault';
  if (event.type === 'became-leader') return 'leader';
  return noise || kind === 'message' || kind === 'disk' ? 'quiet' : '';
}

function classOf(...names: readonly string[]): string {
  const all = names.join(' ').trim();
  return all === '' ? '' : ` class="${all}"`;
}

/** The cells of the lanes. Neighbours that show nothing special share one cell, which keeps the file small. */
function lanesOf({ actor, event }: TimelineEvent, lanes: readonly string[], view: View | undefined): string {
  const own = actor === 'cluster' ? undefined : laneOf(actor, lanes);
  let cells = '';
  let plain = 0;
  const takePlain = (): string => {
    const count = plain;
    plain = 0;
    return count === 0 ? '' : count === 1 ? '<td></td>' : `<td colspan="${count}"></td>`;
  };
  for (const [place, lane] of lanes.entries()) {
    const node = view?.nodes[lane];
    const status = view?.world.machines[lane]?.status;
    const isDown = status === 'down';
    const hue = view && node && hueOf(node.term, view.termHues);
    const color = hue === undefined ? '' : `h${hue}`;
    const state = isDown ? 'down' : node?.role === 'leader' ? `leads ${color}` : '';
    const mark = place === own ? markOf(event, node?.term, color, place, lanes) : '';
    if (state === '' && mark === '') plain += 1;
    else cells += `${takePlain()}<td${classOf(state)}>${mark}</td>`;
  }
  return cells + takePlain();
}

/** A disc with the term, or an arrow to the receiver of a message. */
function markOf(
  event: EventBody,
  term: number | undefined,
  color: string,
  own: number,
  lanes: readonly string[],
): string {
  const span = event.type === 'message-sent' ? laneOf(event.to, lanes) - own : 0;
  if (event.type !== 'message-sent' || span === 0) return `<mark${classOf(color)}>${term ?? ''}</mark>`;
  const look = classOf(color, span < 0 ? 'back' : '', event.delivery === 'sent' ? '' : 'lost');
  return `<i${look} style="--span: ${Math.abs(span)}"></i>`;
}

function laneOf(actor: string, lanes: readonly string[]): number {
  const lane = lanes.indexOf(actor);
  return lane === -1 ? lanes.length - 1 : lane;
}
