import { Inflate, strFromU8, strToU8, Unzlib, zlibSync } from 'fflate';
import * as v from 'valibot';
import type { Run } from '../run/run.ts';
import { checkRun, MAX_RUN_BYTES, type ReadRun } from './run-file.ts';

// A report of a simulated run holds that run in its link. If the run is too long for a link, a comment holds the same data: JSON in the
// zlib format, in base64. Keys and values cannot pass for either, because HTML escapes them and no line of Markdown starts with one.

/** Browsers and Node.js both have them, but this folder is compiled without their types. */
declare const atob: (text: string) => string;
declare const btoa: (text: string) => string;

/** `link`: only the link of a report, or one from Share. */
export type ReportFormat = 'html' | 'markdown' | 'link';

// Pasted Markdown can be indented or quoted.
const COMMENT = /^[ \t>]*<!-- whitewater-run ([^>]*)/m;
export const MARKDOWN_HEAD = /^[ \t>]*Whitewater timeline \S+ \d+ nodes? /m;
export const LINK_LINE = /^[ \t>]*(?:\[[^\]\n]*\]\()?<?https?:\/\/[^\s#]*#run=([\w-]*)(\.\d+)?/m;
const HTML_HEAD = /^[ \t]*(?:<.*)?<title>[^<]*Whitewater\s+timeline/m;

const links: Readonly<Record<ReportFormat, RegExp>> = {
  html: /<a\s+href="[^"#]*#run=([^".]*)/,
  markdown: /^[ \t>]*Whitewater timeline [^#]*#run=([^.>)]*)/m,
  link: LINK_LINE,
};

interface ReportStart {
  readonly format: ReportFormat;
  readonly index: number;
}

/** A few bytes can inflate to very many, so the size is checked after each slice. */
const SLICE_BYTES = 4_096;

/** Returns the line that holds the run, if the report has no link. Neither HTML nor Markdown shows it. */
export function writeRunComment({
  run,
  link,
}: {
  readonly run?: Run | undefined;
  readonly link?: string | undefined;
}): string {
  if (run === undefined || link !== undefined) return '';
  const data = btoa(strFromU8(zlibSync(strToU8(JSON.stringify({ run }))), true));
  return `<!-- whitewater-run ${data.replaceAll('=', '')} -->\n`;
}

/** Reads the first report that holds a run, and says so if there are others. Returns undefined if none holds a run. */
export function readReportRun(text: string, format: ReportFormat): ReadRun | { readonly error: string } | undefined {
  const starts = findReports(text, format);
  for (const [place, start] of starts.entries()) {
    const report = text.slice(start.index, starts[place + 1]?.index);
    const [, data, version] = links[start.format].exec(report) ?? COMMENT.exec(report) ?? [];
    if (data === undefined) continue;
    const noun = start.format === 'link' ? 'link' : 'report';
    const read = decodeRun(data, noun, noun === 'link' && version === undefined);
    if ('error' in read || starts.length === 1) return read;
    const line = text.slice(0, start.index).split('\n').length;
    const isMixed = new Set(starts.map((one) => one.format === 'link')).size > 1;
    const remark = `The file has ${starts.length} ${isMixed ? 'reports and links' : `${noun}s`}. Only the one in line ${line} is read and checked, so give each a file of its own.`;
    return { run: read.run, remark: read.remark === undefined ? remark : `${remark} ${read.remark}` };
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

/** A link of version 1 holds the bare run, without the header and the checksum of zlib. */
function decodeRun(data: string, noun: string, isVersion1: boolean): ReadRun | { readonly error: string } {
  let run: unknown;
  try {
    const packed = strToU8(atob(data.replace(/ --$/, '').replaceAll('-', '+').replaceAll('_', '/')), true);
    const value: unknown = JSON.parse(inflate(packed, isVersion1));
    run = isVersion1 ? value : v.parse(v.object({ run: v.unknown() }), value).run;
  } catch {
    return { error: `This is a ${noun} of Whitewater, but the run in it was cut off or changed.` };
  }
  const read = checkRun(run);
  return 'error' in read ? { error: `The run in this ${noun}: ${read.error}` } : read;
}

function inflate(packed: Uint8Array, isRaw: boolean): string {
  let binary = '';
  const stream = new (isRaw ? Inflate : Unzlib)((part) => {
    binary += strFromU8(part, true);
    if (binary.length > MAX_RUN_BYTES) throw new RangeError('The run is too large.');
  });
  for (let from = 0; from < packed.length; from += SLICE_BYTES) {
    stream.push(packed.subarray(from, from + SLICE_BYTES), from + SLICE_BYTES >= packed.length);
  }
  const bytes = strToU8(binary, true);
  if (isRaw) return strFromU8(bytes);
  // fflate writes the checksum in the last four bytes, but does not verify it.
  const checksum = zlibSync(bytes, { level: 0 }).subarray(-4);
  if (checksum.join() !== packed.subarray(-4).join()) throw new Error('The checksum is wrong.');
  return strFromU8(bytes);
}
