import type { Explanation } from '../linearizability/explain.ts';
import {
  type Call,
  type HistoryOperation,
  isRequired,
  type Outcome,
  type Value,
} from '../linearizability/compiled-history.ts';
import { escapeHtml, htmlHead } from '../../base/html.ts';

/** Of a longer history, only the last operations are drawn. */
export const MAX_DRAWN = 600;

/** The width of a time step and the height of a client's row, in pixels. */
const STEP_WIDTH = 80;
const ROW_HEIGHT = 28;

export interface HistoryPage {
  readonly title: string;
  /** Empty if there is only one key. */
  readonly key: string;
  readonly operations: readonly HistoryOperation[];
  readonly explanation: Explanation;
  /** Describes a time of the history: `line 7`. */
  readonly placeOf: (moment: number) => string;
}

/**
 * Draws the history of one key as a self-contained HTML page, with a row per client and a bar per operation. Numbers in the bars give the
 * linearization of the longest prefix that has one. The operation that fits nowhere is red, and those that contradict each other are bold.
 * All text from the history is escaped.
 */
export function historyPage(page: HistoryPage): string {
  const { title, key, explanation } = page;
  const { culprit, stretch, prefix } = explanation;
  const name = key === '' ? '' : ` of key ${key}`;
  const condition = stretch.needsInitial ? 'with the initial value' : 'with any earlier value';
  return `${htmlHead(`${title}: not linearizable`, pageStyle)}<body>
<h1>${escapeHtml(title)} is not linearizable</h1>
<p>The operations${escapeHtml(name)} are linearizable up to ${placeIn(page, culprit.returnedAt)}. There,
<strong class="broken">${escapeHtml(printOperation(culprit))}</strong> of client ${escapeHtml(culprit.client)} fits nowhere.</p>
<h2>The smallest part that is not linearizable</h2>
<p>From ${placeIn(page, stretch.from)} to ${placeIn(page, stretch.to)}, ${condition}. These operations contradict each other:</p>
${tableOf(page)}
<h2>The longest linearizable prefix</h2>
<p>The numbers give one linearization up to ${placeIn(page, culprit.returnedAt)}. Dashed operations had no known effect by then.</p>
${chartOf(page)}
<p class="key"><span class="bar strong">contradiction</span> <span class="bar">linearized</span> <span class="bar open">no known effect</span> <span class="bar culprit">fits nowhere</span></p>
<details><summary>The linearization as text</summary>
<ol start="${Math.max(1, prefix.length - MAX_DRAWN + 1)}">
${prefix
  .slice(-MAX_DRAWN)
  .map((operation) => `<li>${escapeHtml(`client ${operation.client}: ${printOperation(operation)}`)}</li>`)
  .join('\n')}
</ol></details>
</body>
</html>
`;
}

function placeIn(page: HistoryPage, moment: number): string {
  return escapeHtml(page.placeOf(moment));
}

function tableOf(page: HistoryPage): string {
  const { culprit, stretch } = page.explanation;
  const rows = stretch.operations.map((operation) => {
    const look = operation.returnedAt === culprit.returnedAt ? ' class="broken"' : '';
    const { invokedAt, returnedAt, client } = operation;
    return `<tr${look}><td>${escapeHtml(client)}</td><td>${escapeHtml(printOperation(operation))}</td><td>${placeIn(page, invokedAt)}</td><td>${placeIn(page, returnedAt)}</td></tr>`;
  });
  return `<table><thead><tr><th scope="col">Client</th><th scope="col">Operation</th><th scope="col">Invoked</th><th scope="col">Returned</th></tr></thead>
<tbody>
${rows.join('\n')}
</tbody></table>`;
}

/** Draws the operations that were invoked before the culprit returned. */
function chartOf(page: HistoryPage): string {
  const { culprit, prefix, stretch } = page.explanation;
  const known = page.operations.filter(({ invokedAt }) => invokedAt <= culprit.returnedAt);
  const drawn = known.slice(-MAX_DRAWN);
  const missing = known.length - drawn.length;
  const clients = [...new Set(drawn.map(({ client }) => client))].sort(compareClients);
  const moments = columnsOf(drawn, culprit.returnedAt);
  const end = moments.size;
  const order = new Map(prefix.map(({ client, invokedAt }, place) => [`${invokedAt} ${client}`, place + 1]));
  const strong = new Set(stretch.operations.map(({ invokedAt }) => invokedAt));
  const bars = drawn.map((operation) => {
    const { client, invokedAt, returnedAt } = operation;
    const isCulprit = invokedAt === culprit.invokedAt && client === culprit.client;
    const isOpen = !isCulprit && (returnedAt > culprit.returnedAt || !isRequired(operation));
    const left = moments.get(invokedAt) ?? 0;
    const right = returnedAt > culprit.returnedAt ? end : (moments.get(returnedAt) ?? end);
    const classes = ['bar', isCulprit && 'culprit', isOpen && 'open', !isCulprit && strong.has(invokedAt) && 'strong'];
    const number = isCulprit ? '' : (order.get(`${invokedAt} ${client}`) ?? '');
    const words = escapeHtml(printOperation(operation));
    const style = `left:${left * STEP_WIDTH}px;width:${Math.max(1, right - left) * STEP_WIDTH - 4}px;top:${clients.indexOf(client) * ROW_HEIGHT}px`;
    return `<div class="${classes.filter(Boolean).join(' ')}" style="${style}" title="${words}"><span><b>${number}</b> ${words}</span></div>`;
  });
  const names = clients.map((client) => `<div>${escapeHtml(client)}</div>`).join('');
  const note = missing === 0 ? '' : `<p>The first ${missing} operations are omitted.</p>\n`;
  return `${note}<div class="chart"><div class="clients">${names}</div><div class="scroll" tabindex="0" role="group" aria-label="Operations, one row per client">
<div class="lanes" style="width:${end * STEP_WIDTH + 8}px;height:${clients.length * ROW_HEIGHT}px">
${bars.join('\n')}
</div></div></div>`;
}

/** The column of each time. The times of other keys have none. */
function columnsOf(drawn: readonly HistoryOperation[], until: number): ReadonlyMap<number, number> {
  const moments = new Set<number>();
  for (const { invokedAt, returnedAt } of drawn) {
    moments.add(invokedAt);
    if (returnedAt <= until) moments.add(returnedAt);
  }
  return new Map([...moments].sort((one, other) => one - other).map((moment, column) => [moment, column]));
}

/** Sorts numbers by value, and names after them. */
function compareClients(one: string, other: string): number {
  return Number(one) - Number(other) || one.localeCompare(other, 'en');
}

/** Prints strings in quotes, and an absent value as nil. */
export function printValue(value: Value): string {
  if (value === undefined) return 'nil';
  if (typeof value === 'object') return value.literal;
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}

/** Prints a call with its outcome: `read → 3`, `cas 1 2 → mismatch`. */
export function printOperation({ call, outcome }: HistoryOperation): string {
  const asked = printCall(call);
  const answer = printOutcome(outcome);
  return answer === '' ? asked : `${asked} → ${answer}`;
}

function printCall(call: Call): string {
  switch (call.type) {
    case 'read':
    case 'delete':
      return call.type;
    case 'write':
    case 'append':
      return `${call.type} ${printValue(call.value)}`;
    case 'compare-and-set':
      return `cas ${printValue(call.expected)} ${printValue(call.value)}`;
  }
}

function printOutcome(outcome: Outcome): string {
  if (outcome.type === 'saw') return printValue(outcome.value);
  if (outcome.type === 'found') return `mismatch, found ${printValue(outcome.value)}`;
  return { ok: '', mismatch: 'mismatch', none: 'failed', unknown: 'unknown' }[outcome.type];
}

const pageStyle = `
:root { color-scheme: light dark; --ink: oklch(27% 0.025 240); --quiet: oklch(48% 0.025 240); --paper: oklch(97.6% 0.007 220); --paper-2: oklch(99.4% 0.003 220); --line: oklch(80% 0.014 230); --broken: oklch(53% 0.2 27); --on-broken: oklch(99% 0.005 220); }
@media (prefers-color-scheme: dark) {
  :root { --ink: oklch(93% 0.014 220); --quiet: oklch(74% 0.022 225); --paper: oklch(20.5% 0.026 238); --paper-2: oklch(24% 0.029 238); --line: oklch(42% 0.032 236); --broken: oklch(72% 0.16 25); --on-broken: oklch(19% 0.03 238); }
}
body { margin: 24px; background: var(--paper); color: var(--ink); font: 13px/20px system-ui, sans-serif; font-variant-numeric: tabular-nums; }
h1 { margin: 0 0 8px; font-size: 20px; line-height: 28px; overflow-wrap: anywhere; }
h2 { margin: 24px 0 4px; font-size: 15px; line-height: 24px; }
p { max-width: 80ch; margin: 0 0 12px; overflow-wrap: anywhere; }
table { border-collapse: collapse; }
th, td { padding: 4px 16px 4px 0; text-align: left; vertical-align: top; overflow-wrap: anywhere; }
th { color: var(--quiet); font-weight: normal; }
tbody tr { border-top: 1px solid var(--line); }
.broken { color: var(--broken); }
.chart { display: flex; margin: 0 0 12px; border-top: 1px solid var(--line); border-bottom: 1px solid var(--line); }
.clients { flex: none; padding: 4px 8px 4px 0; color: var(--quiet); text-align: right; }
.clients div { height: 28px; line-height: 24px; max-width: 16ch; overflow: hidden; text-overflow: ellipsis; }
.scroll { flex: 1; display: flex; flex-direction: row-reverse; overflow-x: auto; padding: 4px 0; }
.scroll:focus-visible { outline: 2px solid var(--quiet); }
.lanes { position: relative; flex: none; margin-right: auto; }
.bar { box-sizing: border-box; height: 24px; padding: 0 4px; border: 1px solid var(--line); border-radius: 4px; background: var(--paper-2); color: var(--quiet); font-size: 12px; line-height: 22px; white-space: nowrap; overflow: clip; text-overflow: ellipsis; }
.bar span { position: sticky; left: 8px; }
.lanes .bar { position: absolute; }
.lanes .bar:hover { z-index: 1; width: auto !important; max-width: none; }
.bar b { color: var(--ink); font-weight: 600; }
.bar.open { border-style: dashed; background: none; }
.bar.strong { border-color: var(--ink); border-width: 2px; color: var(--ink); line-height: 20px; }
.bar.culprit { border-color: var(--broken); background: var(--broken); color: var(--on-broken); }
.key .bar { display: inline-block; margin-right: 8px; }
details { color: var(--ink); } summary { cursor: pointer; } li { overflow-wrap: anywhere; }
`;
