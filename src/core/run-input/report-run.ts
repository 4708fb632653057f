import * as v from 'valibot';
import { MAX_RUN_BYTES, type Run } from '../run/run.ts';
import { packPieces, packText, unpackText } from './packed-text.ts';
import { hasTooManyActions, TOO_MANY_ACTIONS } from './action-count.ts';
import { checkRun, type ReadRun } from './run-file.ts';
import { TooLargeError } from '../base/too-large.ts';

// A report of a simulated run holds that run in its link. If the run is too long for a link, a comment holds the same data: JSON in the
// zlib format, in base64. Keys and values cannot pass for either, because HTML escapes them and no line of Markdown starts with one.
// A real cluster has no run. Its HTML report holds the NDJSON timeline in such a comment instead.

/** `link`: only the link of a report, or one from Share. */
export type ReportFormat = 'html' | 'markdown' | 'link';

// Pasted Markdown can be indented or quoted.
const COMMENT = /^[ \t>]*<!-- whitewater-run ([^>]*)/m;
const TIMELINE_COMMENT = /^[ \t]*<!-- whitewater-timeline ([^>]*)/m;
export const MARKDOWN_HEAD = /^[ \t>]*Whitewater timeline \S+ \d+ nodes? /m;
export const LINK_LINE = /^[ \t>]*(?:\[[^\]\n]*\]\()?<?https?:\/\/[^\s#]*#run=([\w-]*)(\.\d+)?/m;
const HTML_HEAD = /^[ \t]*(?:<.*)?<title>[^<]*Whitewater\s+timeline/m;

const links: Readonly<Record<ReportFormat, RegExp>> = {
  html: /<a\s+href="[^"#]*#run=([^".]*)/,
  // A name or a key has a backslash before its `#`.
  markdown: /^[ \t>]*Whitewater timeline [^#]*(?<!\\)#run=([^.>)]*)/m,
  link: LINK_LINE,
};

interface ReportStart {
  readonly format: ReportFormat;
  readonly index: number;
}

/** The timeline of a real cluster, as NDJSON. */
interface ReportTimeline {
  readonly timeline: string;
  readonly remark?: string;
}

/** The size limit of the timeline in a report, before compression. */
export const MAX_REPORT_TIMELINE_BYTES = 64_000_000;

/** Returns the line that holds the run, if the report has no link. Neither HTML nor Markdown shows it. */
export function writeRunComment({
  run,
  link,
}: {
  readonly run?: Run | undefined;
  readonly link?: string | undefined;
}): string {
  if (run === undefined || link !== undefined) return '';
  return `<!-- whitewater-run ${packText(JSON.stringify({ run }), 'comment')} -->\n`;
}

/** Returns the line that holds a timeline, or undefined if that is too large. It yields empty pieces, so that the page can draw. */
export function* writeTimelineComment(ndjson: Iterable<string>): Generator<string, string | undefined, void> {
  const data = yield* packPieces(ndjson, MAX_REPORT_TIMELINE_BYTES);
  return data === undefined ? undefined : `<!-- whitewater-timeline ${data} -->\n`;
}

/** Reads the first report that holds a run or a timeline, and says so if there are others. Returns undefined if none holds either. */
export function readReportRun(
  text: string,
  format: ReportFormat,
): ReadRun | ReportTimeline | { readonly error: string } | undefined {
  const starts = findReports(text, format);
  for (const [place, start] of starts.entries()) {
    const report = text.slice(start.index, starts[place + 1]?.index);
    const [, data, version] = links[start.format].exec(report) ?? COMMENT.exec(report) ?? [];
    const events = TIMELINE_COMMENT.exec(report)?.[1];
    const noun = start.format === 'link' ? 'link' : 'report';
    const run = data === undefined ? undefined : decodeRun(data, noun, noun === 'link' && version === undefined);
    const read = run ?? (events === undefined ? undefined : decodeTimeline(events));
    if (read === undefined) continue;
    if ('error' in read || starts.length === 1) return read;
    const line = text.slice(0, start.index).split('\n').length;
    const isMixed = new Set(starts.map((one) => one.format === 'link')).size > 1;
    const remark = `The file has ${starts.length} ${isMixed ? 'reports and links' : `${noun}s`}. Only the one in line ${line} is read and checked, so give each a file of its own.`;
    return { ...read, remark: read.remark === undefined ? remark : `${remark} ${read.remark}` };
  }
  return undefined;
}

function findReports(text: string, first: ReportFormat): readonly ReportStart[] {
  const find = (format: ReportFormat, head: RegExp): readonly ReportStart[] =>
    Array.from(text.matchAll(new RegExp(head, 'gm')), ({ index }) => ({ format, index }));
  // An editor can wrap the link of a report onto a line of its own.
  const ownLinkLines = Array.from(
    text.matchAll(new RegExp(links.markdown, 'gm')),
    (head) => text.lastIndexOf('\n', head.index + head[0].length - 1) + 1,
  );
  const bareLinks = find('link', LINK_LINE).filter(({ index }) => !ownLinkLines.includes(index));
  const starts = [...find('html', HTML_HEAD), ...find('markdown', MARKDOWN_HEAD), ...bareLinks];
  return starts.length === 0 ? [{ format: first, index: 0 }] : starts.sort((one, other) => one.index - other.index);
}

/** A link of version 1 holds the bare run. */
function decodeRun(data: string, noun: string, isVersion1: boolean): ReadRun | { readonly error: string } {
  let run: unknown;
  try {
    const json = unpackText(withoutCommentEnd(data), isVersion1 ? 'raw' : 'zlib', MAX_RUN_BYTES);
    if (hasTooManyActions(json)) return { error: `The run in this ${noun}: ${TOO_MANY_ACTIONS}` };
    const value: unknown = JSON.parse(json);
    run = isVersion1 ? value : v.parse(v.object({ run: v.unknown() }), value).run;
  } catch (error) {
    if (error instanceof TooLargeError) return { error: `The run in this ${noun} ${error.message}.` };
    return { error: `This is a ${noun} of Whitewater, but the run in it was cut off or changed.` };
  }
  const read = checkRun(run);
  return 'error' in read ? { error: `The run in this ${noun}: ${read.error}` } : read;
}

function decodeTimeline(data: string): ReportTimeline | { readonly error: string } {
  try {
    return { timeline: unpackText(withoutCommentEnd(data), 'zlib', MAX_REPORT_TIMELINE_BYTES) };
  } catch (error) {
    if (error instanceof TooLargeError) return { error: `The timeline in this report ${error.message}.` };
    return { error: 'This is a report of Whitewater, but the events in it were cut off or changed.' };
  }
}

function withoutCommentEnd(data: string): string {
  return data.replace(/ --$/, '');
}
