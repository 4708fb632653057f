import type { NodeId } from '../../raft/types.ts';
import { describe } from '../describe.ts';
import type { ActorId, TimelineEvent } from '../event.ts';
import { hueOf, TERM_HUES, type TermHues } from '../term-hues.ts';
import type { View } from '../view.ts';
import { escapeHtml, htmlHead, pluralize } from '../words.ts';
import type { Excerpt, Row } from './excerpt.ts';

/** A class for each hue of a term. The colours are those of tokens.css, so that a term looks as it does in the playground. */
export const termStyle = `:root { --term-0: oklch(55.5% 0.2 286); --term-1: oklch(53% 0.098 177); --term-2: oklch(55.2% 0.138 55); --term-3: oklch(56.5% 0.2 350); --term-4: oklch(54.6% 0.2 258); --term-5: oklch(52.4% 0.178 142); --term-6: oklch(55.4% 0.2 315); --term-7: oklch(53.9% 0.112 102); }
@media (prefers-color-scheme: dark) {
  :root { --term-0: oklch(71% 0.15 284); --term-1: oklch(79% 0.135 180); --term-2: oklch(74% 0.15 58); --term-3: oklch(77% 0.15 348); --term-4: oklch(70% 0.15 256); --term-5: oklch(75.4% 0.15 135); --term-6: oklch(72.6% 0.15 311); --term-7: oklch(80.5% 0.15 102); }
}
${Array.from({ length: TERM_HUES }, (_, hue) => `.t${hue} { border-left: 4px solid var(--term-${hue}); }`).join('\n')}`;

const style = `
:root { color-scheme: light dark; --line: #d5d9dc; --quiet: #5d6870; --paper: #fdfcfa; --ink: #1b2328; --fault: #b3261e; }
@media (prefers-color-scheme: dark) {
  :root { --line: #2c3c48; --quiet: #93a3ae; --paper: #0e1a22; --ink: #e4ebef; --fault: #ff8a80; }
}
body { margin: 16px; background: var(--paper); color: var(--ink); font: 13px/1.4 system-ui, sans-serif; }
header { padding: 0 8px 12px; }
header h1 { font-size: 20px; margin: 0 0 4px; }
header code { color: var(--quiet); overflow-wrap: anywhere; }
section { content-visibility: auto; contain-intrinsic-size: auto 40000px; }
table { table-layout: fixed; width: 100%; border-collapse: collapse; font-variant-numeric: tabular-nums; }
th, td { padding: 2px 8px; text-align: left; vertical-align: top; }
thead th { position: sticky; top: 0; background: var(--paper); box-shadow: 0 1px 0 var(--line); }
tbody tr { border-top: 1px solid var(--line); }
tbody th { font-weight: normal; white-space: nowrap; color: var(--quiet); text-align: right; }
thead th { width: 14em; }
thead th:first-child { width: 4em; }
thead th:nth-child(2) { width: 9em; }
td { overflow-wrap: anywhere; }
td small { color: var(--quiet); white-space: nowrap; }
.noise { color: var(--quiet); }
.fault { color: var(--fault); }
${termStyle}
`;

const foot = '</body>\n</html>\n';

/** Events of a real cluster per table. */
const ROWS_PER_CHUNK = 1_000;

/** The width of the page, in em. All columns have a fixed width. */
const widthOf = (columns: number): number => 4 + 9 + 14 * columns;

/**
 * An HTML page with a row per event, and a column each for the cluster, every node and the clients. Each piece is a table of its own,
 * because browsers need a minute for the layout of one table with 200,000 rows. The page contains no script and loads nothing. Texts
 * of the run are escaped.
 */
export function* writeHtml(excerpt: Excerpt, pieces: Iterable<readonly Row[]>): Generator<string, void, void> {
  const { config, seed, dropped, events, nodes } = excerpt;
  const columns = ['cluster', ...nodes, 'clients'];
  const missing = dropped === 0 ? '' : ` The first ${dropped} were dropped.`;
  const said = `Seed ${seed}, ${pluralize(events.length, 'event')}.${missing} Times are virtual milliseconds.`;
  yield headOf(`seed ${seed}`, `${said}<br><code>${escapeHtml(JSON.stringify(config))}</code>`, columns.length);
  for (const rows of pieces) {
    const chosen = rows.filter(({ isExported }) => isExported);
    if (chosen.length === 0) continue;
    const lines = chosen.map(({ index, event, before, after }) =>
      rowOf(index, (event.atUs / 1_000).toFixed(3), event, columns, before, after.termHues),
    );
    yield tableOf(columns, lines);
  }
  yield foot;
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
  const said = `The last ${pluralize(inOrder.length, 'event')} of ${escapeHtml(nodes.join(', '))}.`;
  yield headOf('a real cluster', said, nodes.length);
  for (let from = 0; from < inOrder.length; from += ROWS_PER_CHUNK) {
    const rows = inOrder.slice(from, from + ROWS_PER_CHUNK).map((event, at) => {
      return rowOf(from + at, escapeHtml(timeText(event.atUs)), event, nodes, undefined);
    });
    yield tableOf(nodes, rows);
  }
  yield foot;
}

/** `said` is HTML. */
function headOf(title: string, said: string, columns: number): string {
  return `${htmlHead(`Whitewater timeline, ${title}`, style)}<body style="width: ${widthOf(columns)}em">
<header><h1>Whitewater timeline</h1>${said}</header>
`;
}

function tableOf(columns: readonly string[], rows: readonly string[]): string {
  const named = ['Event', 'Time', ...columns].map((column) => `<th scope="col">${escapeHtml(column)}</th>`);
  return `<section><table>
<thead><tr>${named.join('')}</tr></thead>
<tbody>
${rows.join('')}</tbody>
</table></section>
`;
}

function emptyCells(count: number): string {
  return count === 0 ? '' : count === 1 ? '<td></td>' : `<td colspan="${count}"></td>`;
}

function rowOf(
  index: number,
  time: string,
  event: TimelineEvent,
  columns: readonly string[],
  view: View | undefined,
  hues?: TermHues,
): string {
  const { text, why, section, kind, noise } = describe(event, view);
  const column = columnOf(event.actor, columns);
  const title = why === undefined ? '' : ` title="${escapeHtml(why)}"`;
  const rule = section === undefined ? '' : ` <small>${escapeHtml(section)}</small>`;
  const hue = hues !== undefined && 'term' in event.event ? hueOf(event.event.term, hues) : undefined;
  const term = hue === undefined ? '' : ` class="t${hue}"`;
  const look = noise ? ' class="noise"' : kind === 'fault' ? ' class="fault"' : '';
  return `<tr${look}><th scope="row">${index}</th><th>${time}</th>${emptyCells(column)}<td${term}${title}>${escapeHtml(
    text,
  )}${rule}</td>${emptyCells(columns.length - 1 - column)}</tr>\n`;
}

/** Clients share the last column. */
function columnOf(actor: ActorId, columns: readonly string[]): number {
  const column = columns.indexOf(actor);
  return column === -1 ? columns.length - 1 : column;
}
