import { detectFormat, type FileFormat } from './file-format.ts';
import { LINK_LINE, MARKDOWN_HEAD, type ReportFormat } from '../run-input/report-run.ts';

// Whitewater's exports talk about leaders and terms, so a reader of logs would draw a verdict from them. Each has a signature here. A
// signature must also match the files of earlier releases, so it can be widened, but never replaced. It must not match the log of a
// server, so it describes the start of the file wherever that is fixed.

/** A kind of file that Whitewater writes. */
export interface OwnFile {
  /** Continues "This is …". */
  readonly what: string;
  /** What to do with the file, or which file to open in its place. */
  readonly advice: string;
  /** All of them match the start of the file. */
  readonly signature: readonly RegExp[];
  /** The reader that opens it. Absent if none does. */
  readonly reader?: FileFormat;
  /** Set for the input of `whitewater test` and of `whitewater analyze`. */
  readonly kind?: 'program' | 'typed-logs';
  /** Set for a report, which can hold its run or its timeline. */
  readonly report?: ReportFormat;
  /** Its lines can also occur in a trace or a story, which then takes precedence. */
  readonly isAmbiguous?: true;
}

/** How much of a file the signatures need. */
export const SIGNATURE_BYTES = 64 * 1024;

export const OPEN_TIMELINE = 'Open the saved run or the export Timeline (NDJSON) instead.';
const CHECK_OR_DROP = 'Check it with whitewater check, or open it alone in the playground.';
const OPEN_LOGS = 'Open the logs and data folders that it was made from instead.';
const ATTACH = 'For a file that opens, attach the playground to the cluster and export Timeline (NDJSON).';
const OPEN_FAILURE = 'Open a timeline from the folder whitewater-failures instead.';

const HTML = /^(?:<!--[^>]*>\s*)?<(?:!doctype )?html/i;
const REPORT = {
  what: 'a report of Whitewater',
  advice: `If it holds its run or its timeline, whitewater check and the playground open it. Otherwise they need the export Timeline (NDJSON).`,
};
/** The log of a server has a time of day in one of its first lines, and then in the next. */
const NO_LOG_FIRST = /^(?!(?:.*\n){0,3}(?:(?=.*\d:\d\d:\d\d).*\n){2})/;
const INSPECT_REPORT = { what: 'a report of Inspect or whitewater open', advice: OPEN_LOGS };
const INSPECT_PAGE = { ...INSPECT_REPORT, signature: [HTML, /<title>What happened to this cluster</] };
const HISTORY_PAGE = {
  what: 'a drawing of a history that is not linearizable',
  advice: 'Give whitewater check the history itself instead.',
  signature: [HTML, /<title>[^<]*: not linearizable</],
};
const EXAM_RESULT = { what: 'a result of the exam', advice: OPEN_FAILURE };
const DUMP = { what: 'a file of whitewater dump', advice: ATTACH };

/** The first match counts. */
const ownFiles: readonly OwnFile[] = [
  { ...DUMP, signature: [HTML, /<title>Whitewater timeline, a real cluster</] },
  { ...REPORT, report: 'html', signature: [HTML, /<title>[^<]*Whitewater\s+timeline/] },
  { ...REPORT, report: 'markdown', signature: [/^(?:.*\n){0,10}Whitewater timeline \S+ \d+ nodes? /] },
  INSPECT_PAGE,
  { ...INSPECT_REPORT, signature: [/^\{\s*(?:"type":\s*"report",\s*)?"summary":\s*\{\s*"system":/] },
  {
    ...INSPECT_REPORT,
    signature: [
      /(?:^|\n\n)(?:System: .+|Unknown format, read as plain text)\.(?:\n\n|\n?$)/,
      /^(?:(?:Next step|Likely cause) \(|Leaders:$|Recover from |Add longer logs of | {2}\S.*:\d+(?:, and \S+ more)?: )/m,
    ],
  },
  HISTORY_PAGE,
  {
    what: 'a table of events (CSV), exported for spreadsheets',
    advice: OPEN_TIMELINE,
    signature: [/^(?:.*\n){0,10}\W{0,4}index\W+time_us\W+actor\W+kind\W+type\W+text\b/i],
  },
  {
    what: 'a sequence diagram for Mermaid',
    advice: OPEN_TIMELINE,
    signature: [/^(?:.*\n){0,10}sequenceDiagram[ \t]*(?:\n|$)/],
  },
  {
    what: 'a Chrome trace, exported for ui.perfetto.dev',
    advice: OPEN_TIMELINE,
    signature: [/^\{[^[]*"otherData":\s*\{\s*"program":\s*"Whitewater"/],
  },
  {
    what: 'a picture, which Whitewater cannot read',
    advice: 'Open a log as text, a saved run or the export Timeline (NDJSON) instead.',
    signature: [/^(?:\uFFFDPNG\n|GIF8[79]a|(?:<\?xml[^>]*>\s*)?<svg\s)/],
  },
  {
    what: 'a table of results from the Lab',
    advice: 'To see the measurement again, open its link from Share in the Lab.',
    signature: [/^\W{0,8}series\b[^]{0,300}\bp99 ms\b/],
  },
  {
    what: 'a backup of a Whitewater cluster',
    advice: 'whitewater restore creates a cluster from it.',
    signature: [/^Whitewater backup\n/],
  },
  {
    what: 'a list of keys for etcd, from whitewater export-keys',
    advice: 'For a file that Whitewater restores, use whitewater backup.',
    signature: [/^\{\s*"success":\s*\[\s*\{\s*"request_put":/],
  },
  { ...EXAM_RESULT, signature: [/^\{\s*"type":\s*"result",\s*"id":\s*"[^"]*",\s*"stage":/] },
  {
    what: 'a mapping of names for the exam',
    advice: 'Give it to whitewater test with --mapping.',
    signature: [/^\{\s*"(?:fields|types)":\s*\{[^{}]*\}(?:,\s*"\w+":\s*\{[^{}]*\})*\s*\}\s*$/],
  },
  {
    what: 'the configuration of a Whitewater cluster',
    advice: 'whitewater serve starts a node with it.',
    signature: [/^# All nodes use the same file\./],
  },
  { what: 'a saved run', advice: CHECK_OR_DROP, reader: 'run', signature: [/^\{\s*"format":\s*"whitewater-run"/] },
  {
    what: 'a Whitewater timeline',
    advice: CHECK_OR_DROP,
    reader: 'timeline',
    signature: [/^\{\s*"format":\s*"whitewater-timeline"/],
  },
  { what: 'a ShiViz log', advice: CHECK_OR_DROP, reader: 'shiviz', signature: [/^.*\n(?:[nc]\d+|cluster) \{"\w+":\d/] },
  {
    what: 'a Raft trace',
    advice: CHECK_OR_DROP,
    reader: 'raft-trace',
    // The lines of a logger have a message.
    signature: [/^\{"time":[-\d.]+,"node":(?![^]*"(?:msg|message)":\s*")/, /"(?:role|send|receive|note|commit)":/],
  },
  {
    what: 'a history of clients',
    advice: 'whitewater check says whether it is linearizable.',
    reader: 'history',
    signature: [/^(?:;.*\n)*\[?\s*\{.*:type :invoke/],
  },
  { what: 'a story', advice: CHECK_OR_DROP, reader: 'story', signature: [/^title:/m, /^[ -]+say:|^solution:/m] },
  // A report within another text. It comes after stories and traces, which can quote one.
  { ...REPORT, report: 'markdown', signature: [MARKDOWN_HEAD, NO_LOG_FIRST] },
  { what: 'a link to a run', advice: CHECK_OR_DROP, report: 'link', signature: [new RegExp(LINK_LINE.source)] },
  {
    ...DUMP,
    isAmbiguous: true,
    signature: [
      /^[nc]\d+\b/,
      /^n\d+(?: starts as a follower (?:with an empty|from its) disk| has on disk: term \d|: n\d+ matches up to \d| sends n\d+ a heartbeat; term \d| matches n\d+ up to index \d)/m,
    ],
  },
  {
    ...DUMP,
    isAmbiguous: true,
    signature: [/^(?:(?:NO-OP|OPEN-SESSION|UNKNOWN|(?:CONFIGURATION|SET|GET|DELETE|APPEND|CAS) .*) \d+\n)+.*$/],
  },
  { ...DUMP, signature: [/^\d+ \d+ (?:n\d+|none)(?:\n# .*)*\s*$/] },
  {
    ...EXAM_RESULT,
    isAmbiguous: true,
    signature: [/^\d+ passed, \d+ failed\b/m, /^[A-Z][\w -]*\w {2,}(?:\d+ )?(?:passed|failed|not \w+)/m],
  },
  {
    what: 'a program for the exam',
    kind: 'program',
    advice: 'Examine it with whitewater test, or paste it into the editor of Build.',
    isAmbiguous: true,
    signature: [/^[ \t]*onTimer\(.*\{/m, /^[ \t]*onMessage\(.*\{/m],
  },
  {
    what: 'a set of typed logs',
    kind: 'typed-logs',
    advice: 'Give it to whitewater analyze, or paste it into the editor of logs in the playground.',
    isAmbiguous: true,
    // A log of two entries tells it from the YAML files in the data folders of servers.
    signature: [/: \d+ \d/, /^(?:[\p{L}(][^\n:]{0,20}:(?: (?:\d+|\[\d+\]|[-?]))+(?: down)?(?:\n|$)){2,}$/u],
  },
];

/** Finds out from its start whether a text is a file that Whitewater writes. */
export function recognizeOwnFile(text: string): OwnFile | undefined {
  const start = text.slice(0, SIGNATURE_BYTES).trimStart().replaceAll('\r\n', '\n');
  return ownFiles.find(
    ({ signature, reader, isAmbiguous }) =>
      signature.every((pattern) => pattern.test(start)) &&
      ((reader ?? isAmbiguous) === undefined || detectFormat(start) === reader),
  );
}

export function isInspectPage(text: string): boolean {
  return recognizeOwnFile(text) === INSPECT_PAGE;
}

export function isHistoryPage(text: string): boolean {
  return recognizeOwnFile(text) === HISTORY_PAGE;
}

export function describeOwnFile({ what, advice }: OwnFile): string {
  return `This is ${what}. ${advice}`;
}
