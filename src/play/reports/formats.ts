import type { EventKind } from '../../core/timeline/describe/describe.ts';
import type { Timeline } from '../../core/timeline/timeline.ts';
import { readWhole } from '../../core/timeline/export/read-whole.ts';
import { writeChromeTrace } from '../../core/timeline/export/chrome-trace.ts';
import { writeCsv } from '../../core/timeline/export/csv.ts';
import {
  describeMissingTime,
  describeOldHeartbeats,
  describeRow,
  type Excerpt,
  excerptOf,
  type ExportContext,
  type ExportFilter,
  findCopies,
  isActorExported,
  receivedMessages,
  type ExcerptRow,
  type RowPieces,
  rowsOf,
} from '../../core/timeline/export/excerpt.ts';
import { writeHistory, writeRegisterHistory } from '../../core/timeline/export/history.ts';
import { writeNdjson } from '../../core/timeline/export/ndjson.ts';
import {
  chooseNode,
  describeNodeState,
  writeNodeEvents,
  writeNodeLog,
  writeNodeMetadata,
} from '../../core/timeline/export/node-files.ts';
import { writeRaftTrace } from '../../core/timeline/export/raft-trace.ts';
import { chooseRegisterKey } from '../../core/timeline/export/register-key.ts';
import { hasOlderRequest } from '../../core/timeline/export/request-latencies.ts';
import { writeHtmlReport } from './html.ts';
import type { ReportExcerpt } from './report-episodes.ts';
import { describeLongRun, writeMarkdownReport } from './markdown.ts';
import type { ActorId } from '../../core/timeline/events/event.ts';
import { summarizeMessage } from '../../core/timeline/describe/describe-message.ts';
import { finishSteps } from '../../core/base/steps.ts';
import { byteCount, pluralize, withoutBreaks } from '../../core/base/text.ts';
import { describeSending } from './move-list.ts';
import type { HandMessage } from '../../core/timeline/branches/hand-messages.ts';
import { describeMissingTimeline } from './embedded-timeline.ts';
import { escapeTerminalCodes } from '../../core/base/escape-controls.ts';

interface ExportFormat {
  /** What the file contains. */
  readonly subject: string;
  /** Absent for plain text. */
  readonly encoding?: string;
  /** A sentence that names the programs which open the file. */
  readonly hint: string;
  readonly extension: string;
  readonly mediaType: string;
  /** Events in, text out in pieces. */
  readonly write: (excerpt: Excerpt, pieces: RowPieces, onRemark: (remark: string) => void) => Iterable<string>;
  /** The default filter. */
  readonly kinds?: readonly EventKind[];
  readonly heartbeats?: true;
  /** Tells the verdict of the checks and has a link to the run, so the export should bring both. */
  readonly isReport?: true;
  /** Contains the requests of all clients since the run began, because a checker needs them all. */
  readonly isHistory?: true;
  /** Gives the latency of each request that ends, so it needs submissions from before the chosen time. */
  readonly hasLatencies?: true;
  /** Contains the requests of only one key. */
  readonly hasOneKey?: true;
  /** A file of `whitewater dump`, which describes one node. */
  readonly hasOneNode?: true;
  /** Contains the state at the chosen end, and no events. */
  readonly isState?: true;
  /** With more events, the tool that opens the file takes very long. */
  readonly slowFrom?: number;
}

const exportFormats = {
  ndjson: {
    subject: 'Timeline',
    encoding: 'NDJSON',
    hint: 'One event per line. Whitewater opens it again.',
    extension: 'timeline.ndjson',
    mediaType: 'application/x-ndjson',
    write: writeNdjson,
    heartbeats: true,
  },
  html: {
    subject: 'Report',
    encoding: 'HTML',
    hint: 'One page that describes the run in episodes, with all events folded below them.',
    extension: 'timeline.html',
    mediaType: 'text/html',
    write: writeHtmlReport,
    isReport: true,
  },
  markdown: {
    subject: 'Report',
    encoding: 'Markdown',
    hint: 'The report with a Mermaid diagram, to paste into an issue or an assignment.',
    extension: 'timeline.md',
    mediaType: 'text/markdown',
    write: writeMarkdownReport,
    isReport: true,
  },
  csv: {
    subject: 'Table',
    encoding: 'CSV',
    hint: 'For spreadsheets and data frames.',
    extension: 'events.csv',
    mediaType: 'text/csv',
    write: writeCsv,
    hasLatencies: true,
  },
  mermaid: {
    subject: 'Sequence diagram',
    encoding: 'Mermaid',
    hint: 'For Markdown pages. Mermaid draws at most 50,000 characters.',
    extension: 'mmd',
    mediaType: 'text/vnd.mermaid',
    write: writeMermaid,
    kinds: ['election', 'fault', 'message'],
    slowFrom: 500,
  },
  chrome: {
    subject: 'Chrome trace',
    encoding: 'JSON',
    hint: 'For ui.perfetto.dev, speedscope and the Performance panel of Chrome.',
    extension: 'trace.json',
    mediaType: 'application/json',
    write: writeChromeTrace,
  },
  shiviz: {
    subject: 'ShiViz log',
    hint: 'For ShiViz, which shows what happened before what.',
    extension: 'shiviz.log',
    mediaType: 'text/plain',
    write: writeShiviz,
    kinds: ['election', 'replication', 'client', 'store', 'fault', 'message'],
    slowFrom: 1_000,
  },
  jepsen: {
    subject: 'Client history',
    encoding: 'EDN',
    hint: 'All keys, for whitewater check and for checkers that split a history by key.',
    extension: 'history.edn',
    mediaType: 'application/edn',
    write: writeHistory,
    isHistory: true,
  },
  knossos: {
    subject: 'Key history',
    encoding: 'EDN',
    hint: 'One key with plain values, for the cas-register of Knossos and whitewater check.',
    extension: 'register.edn',
    mediaType: 'application/edn',
    write: writeRegisterHistory,
    isHistory: true,
    hasOneKey: true,
  },
  raft: {
    subject: 'Raft trace',
    encoding: 'NDJSON',
    hint: 'The small format that other implementations of Raft can print. All changes of a chosen node’s state are in it.',
    extension: 'raft.ndjson',
    mediaType: 'application/x-ndjson',
    write: writeRaftTrace,
  },
  logs: {
    subject: 'Node log',
    encoding: 'logs.txt',
    hint: 'One entry and its term per line, as in whitewater dump.',
    extension: 'logs.txt',
    mediaType: 'text/plain',
    write: writeNodeLog,
    hasOneNode: true,
    isState: true,
  },
  metadata: {
    subject: 'Node state',
    encoding: 'metadata.txt',
    hint: 'Commit length, term and vote, as in whitewater dump.',
    extension: 'metadata.txt',
    mediaType: 'text/plain',
    write: writeNodeMetadata,
    hasOneNode: true,
    isState: true,
  },
  dump: {
    subject: 'Node events',
    encoding: 'dump.txt',
    hint: 'One event per line, as in whitewater dump.',
    extension: 'dump.txt',
    mediaType: 'text/plain',
    write: writeNodeEvents,
    hasOneNode: true,
    heartbeats: true,
  },
} as const satisfies Readonly<Record<string, ExportFormat>>;

export type FormatName = keyof typeof exportFormats;

export const formatNames: readonly FormatName[] = Object.keys(exportFormats).filter(
  (name): name is FormatName => name in exportFormats,
);

/** The formats that describe all nodes. Every timeline has them. */
export const clusterFormatNames = formatNames.filter((name) => formatOf(name).hasOneNode !== true);

export function formatOf(name: FormatName): ExportFormat {
  return exportFormats[name];
}

interface ExportRequest extends ExportContext, Pick<ReportExcerpt, 'kept'> {
  readonly format: FormatName;
  readonly filter?: ExportFilter;
  /** The result of `restoreOwnTimes`, from a caller that cannot wait for all its steps at once. */
  readonly withOwnTimes?: Timeline;
}

interface ExportPiece {
  readonly text: string;
  /** The number of chosen events so far. */
  readonly events: number;
  /** A remark that is known only while the file is written. All later pieces repeat it. */
  readonly remark: string | undefined;
}

interface ChosenExport {
  readonly pieces: Generator<ExportPiece, void, void>;
  /** Says how the file differs from the timeline. */
  readonly remark?: string | undefined;
}

/** Why the format cannot express the chosen events. */
interface Refusal {
  readonly error: string;
}

/** `missingUntilUs` is set if the file lacks the start of the chosen time, up to that moment. */
type PreparedExport = (ChosenExport & Pick<Excerpt, 'missingUntilUs'>) | Refusal;

const LOST_FAILURE = 'Only the NDJSON timeline keeps the verdict of the exam. A check of this file can find nothing.';

/** Returns a copy of the timeline to check and to export, in steps. It has the archived events too, unless the export needs none of them. */
export function* readForExport(
  timeline: Timeline,
  { format, filter }: Pick<ExportRequest, 'format' | 'filter'>,
): Generator<undefined, Timeline, void> {
  const { isReport = false, isHistory = false, hasLatencies = false } = formatOf(format);
  const fromUs = filter?.fromUs ?? 0;
  const isHeld =
    fromUs > timeline.viewAfter(timeline.first - 1).atUs && !(hasLatencies && hasOlderRequest(timeline, fromUs));
  // The checks of a report and of a history begin with the run.
  return isHeld && !isReport && !isHistory ? timeline.copyHeld() : yield* readWhole(timeline);
}

/** Chooses the events of an export from the result of {@link readForExport}. */
export function prepareExport(timeline: Timeline, request: ExportRequest): PreparedExport {
  const { format, filter = {}, withOwnTimes, kept, ...context } = request;
  const { kinds, heartbeats = false, isHistory = false, isState = false } = formatOf(format);
  const { toUs } = filter;
  const excerpt = excerptOf(
    timeline,
    isHistory
      ? { toUs, kinds: ['client'] }
      : { ...filter, kinds: filter.kinds ?? kinds, heartbeats: filter.heartbeats ?? heartbeats },
    context,
    withOwnTimes,
  );
  const chosen = chooseEvents({ ...excerpt, kept }, format, filter.key);
  if ('error' in chosen) return chosen;
  // A state includes the effects of dropped events.
  if (isState) return { ...chosen, missingUntilUs: undefined };
  const remarks = [chosen.remark, describeOldHeartbeats(excerpt)].filter((one) => one !== undefined);
  return {
    ...chosen,
    ...(remarks.length > 0 && { remark: remarks.join(' ') }),
    missingUntilUs: excerpt.missingUntilUs,
  };
}

function chooseEvents(excerpt: ReportExcerpt, format: FormatName, wantedKey?: string): ChosenExport | Refusal {
  const { write, hasOneKey = false, isReport = false } = formatOf(format);
  if (formatOf(format).hasOneNode === true) return prepareNodeFile(excerpt, formatOf(format));
  if (!hasOneKey) {
    const losesFailure = excerpt.provenance.examFailure !== undefined && format !== 'ndjson' && !isReport;
    const remark = losesFailure
      ? LOST_FAILURE
      : format === 'markdown'
        ? (describeMissingTimeline(excerpt) ?? describeLongRun(excerpt))
        : undefined;
    return { pieces: writePieces(excerpt, write), ...(remark !== undefined && { remark }) };
  }
  const choice = chooseRegisterKey(excerpt.events, wantedKey);
  if ('error' in choice) return choice;
  const { key, remark } = choice;
  return { pieces: writePieces({ ...excerpt, filter: { ...excerpt.filter, key } }, write), remark };
}

function prepareNodeFile(excerpt: Excerpt, { write, isState }: ExportFormat): ChosenExport | Refusal {
  const choice = chooseNode(excerpt);
  if ('error' in choice) return choice;
  const { node } = choice;
  const which = excerpt.dropped > 0 ? 'recent events' : 'events';
  return {
    pieces: writePieces({ ...excerpt, filter: { ...excerpt.filter, node, actors: [node] } }, write),
    remark: isState === true ? describeNodeState(excerpt.after, node) : `These are the ${which} of ${node}.`,
  };
}

/** The size of a file, for people. */
export function describeSize(format: FormatName, events: number, bytes: number): string {
  return formatOf(format).isState === true ? byteCount(bytes) : `${pluralize(events, 'event')}, ${byteCount(bytes)}`;
}

/** The export of a timeline in pieces. Throws if the format cannot express the chosen events. */
export function exportTimeline(timeline: Timeline, request: ExportRequest): Generator<ExportPiece, void, void> {
  const prepared = prepareExport(finishSteps(readForExport(timeline, request)), request);
  if ('error' in prepared) throw new Error(prepared.error);
  return prepared.pieces;
}

function* writePieces(excerpt: Excerpt, write: ExportFormat['write']): Generator<ExportPiece, void, void> {
  let events = 0;
  const pieces = rowsOf(excerpt, () => (events += 1));
  let remark: string | undefined;
  for (const text of write(excerpt, pieces, (made) => (remark = made))) {
    yield { text: escapeTerminalCodes(text), events, remark };
  }
}

/** Mermaid draws no diagram that is longer. */
export const MAX_MERMAID_CHARACTERS = 50_000;
/** The characters reserved for the note that says what is left out. */
const NOTE_CHARACTERS = 200;

/**
 * A sequence diagram: arrows for messages, crossed out if they were lost, and notes for all other events. Its arrows are level, so a
 * message whose arrival a person decided stands where it ends, and says when it was sent.
 */
function* writeMermaid(excerpt: Excerpt, pieces: RowPieces): Generator<string, void, void> {
  const { events, nodes, filter } = excerpt;
  const received = receivedMessages(events);
  const actors = [...new Set([...nodes, ...events.map(({ actor }) => actor)])].filter(
    (actor) => actor !== 'cluster' && isActorExported(filter, actor),
  );
  // The keywords of Mermaid are no names, even with a number behind them. So participants get names of their own.
  const names = new Map(actors.map((actor, position) => [actor, `p${position + 1}`]));
  const everybody = [...new Set([names.get(actors[0] ?? ''), names.get(actors.at(-1) ?? '')])].join(',');
  const handIds = new Set(excerpt.handMessages.map(({ messageId }) => messageId));
  const handArrows = drawHandArrows(excerpt, names);
  const lineOf = (row: ExcerptRow): string | undefined => {
    const { actor, event } = row.event;
    if (event.type === 'message-received') return undefined;
    if (event.type === 'message-sent' && handIds.has(event.messageId)) return undefined;
    if (event.type === 'action' && event.action.type === 'deliver') return undefined;
    const place = actor === 'cluster' ? everybody : names.get(actor);
    if (event.type !== 'message-sent') return `  Note over ${place}: ${escapeMermaid(describeRow(row).text)}\n`;
    const arrow = event.delivery !== 'sent' ? '-x' : received.has(event.messageId) ? '->>' : '-)';
    const to = names.get(event.to);
    return to === undefined
      ? undefined
      : `  ${place}${arrow}${to}: ${escapeMermaid(summarizeMessage(event.message, actor, event.to))}\n`;
  };
  const participants = actors.map((actor) => `  participant ${names.get(actor)} as ${escapeMermaid(actor)}\n`);
  const missing = describeMissingTime(excerpt);
  const note = missing === undefined || actors.length === 0 ? '' : `  Note over ${everybody}: ${missing}\n`;
  const head = `sequenceDiagram\n${participants.join('')}${note}`;
  yield head;
  let room = MAX_MERMAID_CHARACTERS - NOTE_CHARACTERS - head.length;
  let omitted = 0;
  const fit = (line: string | undefined): string => {
    if (line === undefined) return '';
    if (omitted > 0 || line.length > room) omitted += 1;
    room -= line.length;
    return omitted === 0 ? line : '';
  };
  const arrowsAt = (index: number): string => (handArrows.get(index) ?? []).map(fit).join('');
  for (const rows of pieces) {
    yield Array.from(rows, (row) => (row.isExported ? fit(lineOf(row)) : '') + arrowsAt(row.index)).join('');
  }
  yield arrowsAt(Infinity);
  if (omitted === 0) return;
  const limit = 'Mermaid draws no longer diagram';
  yield `  Note over ${everybody}: ${pluralize(omitted, 'further event')} left out, because ${limit}\n`;
}

/** The lines of the messages by the index of the event that ends them, which is Infinity if none does. */
function drawHandArrows(excerpt: Excerpt, names: ReadonlyMap<ActorId, string>): ReadonlyMap<number, readonly string[]> {
  const lines = new Map<number, readonly string[]>();
  const chosen: readonly HandMessage[] =
    excerpt.filter.kinds?.includes('message') === false ? [] : excerpt.handMessages;
  for (const subject of chosen) {
    const { from, to, message, end } = subject;
    if (!names.has(from) || !names.has(to)) continue;
    const arrow = end === undefined ? '--)' : end.isReceived ? '->>' : '-x';
    const remark = `${describeSending(excerpt, subject)}${end === undefined ? ', not received yet' : ''}`;
    const text = escapeMermaid(`${summarizeMessage(message, from, to)} (${remark})`);
    const index = end?.index ?? Infinity;
    lines.set(index, [...(lines.get(index) ?? []), `  ${names.get(from)}${arrow}${names.get(to)}: ${text}\n`]);
  }
  return lines;
}

/**
 * Writes all characters as entities that end a statement, begin markup or a formula, or are eaten at the start of a text. Mermaid 11 also
 * cuts the last entity of a line that has `style` or `classDef` before a colon, and uses `ﬂ°` and `¶ß` for entities itself.
 */
function escapeMermaid(text: string): string {
  return withoutBreaks(text).replaceAll(/[#;<>&$\\%{}ﬂ¶]|s(?=tyle)|c(?=lassDef)|^(?:no)?wrap:/g, (found) =>
    found.length > 1 ? found.replace(':', '#58;') : `#${found.charCodeAt(0)};`,
  );
}

type Clock = Readonly<Record<ActorId, number>>;

/**
 * A log for ShiViz: two lines per event, its text and then its host with a vector clock. ShiViz refuses a host whose own count leaves
 * out a number, so only chosen events count. A message passes on the clock of its sender, whether or not its events are chosen.
 */
function* writeShiviz(excerpt: Excerpt, pieces: RowPieces): Generator<string, void, void> {
  // ShiViz takes the first two lines of a file for its parser expression and its delimiter. Empty lines choose the defaults.
  yield '\n\n';
  const clocks = new Map<ActorId, Clock>();
  const copies = findCopies(excerpt);
  const carried = new Map<string, Clock>();
  for (const rows of pieces) {
    let piece = '';
    for (const row of rows) {
      const { actor, event } = row.event;
      let clock = clocks.get(actor) ?? {};
      if (event.type === 'message-received') {
        clock = latestOf(clock, carried.get(event.messageId) ?? {});
        carried.delete(event.messageId);
      }
      if (row.isExported) {
        clock = { ...clock, [actor]: (clock[actor] ?? 0) + 1 };
        piece += `${textOf(row)}\n${actor} ${JSON.stringify(clock)}\n`;
      }
      clocks.set(actor, clock);
      if (event.type === 'message-sent' && event.delivery === 'sent') carried.set(event.messageId, clock);
      for (const messageId of copies.get(row.index) ?? []) carried.set(messageId, clock);
    }
    yield piece;
  }
}

function latestOf(one: Clock, other: Clock): Clock {
  const latest: Record<ActorId, number> = { ...one };
  for (const [actor, count] of Object.entries(other)) latest[actor] = Math.max(count, latest[actor] ?? 0);
  return latest;
}

/**
 * ShiViz would take a text that looks like the second line of an event for such a line. A second space prevents that.
 */
function textOf(row: ExcerptRow): string {
  return withoutBreaks(describeRow(row).text).replace(/^(\S*) \{/, '$1  {');
}
