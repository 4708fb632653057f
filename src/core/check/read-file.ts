import { decodeLeniently, decodeText, NOT_TEXT, requireText, splitIntoPieces } from '../base/decode-text.ts';
import { hasTooManyActions, TOO_MANY_ACTIONS } from '../run-input/action-count.ts';
import { readReportRun } from '../run-input/report-run.ts';
import { parseRun, type ReadRun } from '../run-input/run-file.ts';
import { detectFormat } from './file-format.ts';
import { LeftOutLines, remarkOf } from './left-out-lines.ts';
import { describeOwnFile, OPEN_TIMELINE, type OwnFile, recognizeOwnFile, SIGNATURE_BYTES } from './own-files.ts';
import { raftTraceReader } from './traces/raft-trace-reader.ts';
import { shivizReader } from './traces/shiviz-reader.ts';
import { readTimeline } from './traces/timeline-reader.ts';
import { linesOf, type ReadOptions, type Trace, type TraceReader } from './traces/trace.ts';
import { byteCount } from '../base/text.ts';

/** The size limit of a file in bytes. */
export const MAX_FILE_BYTES = 256 * 1024 * 1024;

export const FILE_TOO_LARGE = `The file is too large: the limit is ${byteCount(MAX_FILE_BYTES)}.`;

const FILE_NOT_TEXT = `This file ${NOT_TEXT}.`;

/** The content of a file. Histories and stories stay text, because only some callers can use them. */
export type ReadFile =
  | { readonly type: 'run'; readonly run: ReadRun }
  | { readonly type: 'trace'; readonly trace: Trace }
  | { readonly type: 'history'; readonly text: string }
  | { readonly type: 'story'; readonly text: string }
  /** The caller says which files it takes. */
  | { readonly type: 'unknown'; readonly text: string }
  | { readonly type: 'error'; readonly error: string };

/** The way in for every single file, of the page and of the commands: decodes it, finds its format and reads it. */
export function readFile(bytes: Uint8Array, options: ReadOptions = {}): ReadFile {
  if (bytes.length > MAX_FILE_BYTES) return failure(FILE_TOO_LARGE);
  const pieces = splitTimeline(bytes);
  const valid = pieces?.first ?? decodeText(bytes);
  const text = valid ?? decodeLeniently(bytes);
  const own = recognizeOwnFile(text);
  if (own !== undefined && own.reader === undefined) {
    return own.report !== undefined && valid === undefined ? failure(FILE_NOT_TEXT) : readExport(text, own);
  }
  const format = detectFormat(text);
  if (format === undefined) return readUnknown(text);
  // The program that writes a file of lines can stop within a character. The readers leave out such a last line.
  const isText = valid !== undefined || (format !== 'story' && decodeText(bytes, { canBeCutOff: true }) !== undefined);
  // A ShiViz log is only shown. In the other formats, two values could become the same, and so change a verdict.
  if (!isText && format !== 'shiviz') return failure(FILE_NOT_TEXT);
  if (format === 'history' || format === 'story') return { type: format, text };
  const remarks = [
    isText ? undefined : 'Bytes that are not UTF-8 text are shown as \uFFFD.',
    format !== 'raft-trace' && options.timeUnit !== undefined
      ? 'The time unit is ignored, because it applies only to Raft traces.'
      : undefined,
  ];
  if (format === 'run') {
    const read = readRun(text);
    if ('error' in read) return failure(read.error);
    return { type: 'run', run: { ...read, ...remarkOf(read.remark, ...remarks) } };
  }
  const read = pieces === undefined ? traceReaders[format](text, options) : readTimeline(pieces.texts);
  if ('error' in read) return failure(read.error);
  return { type: 'trace', trace: { ...read.trace, ...remarkOf(read.trace.remark, ...remarks) } };
}

/** The text of a piece is small enough to be freed with the young objects. */
const PIECE_BYTES = SIGNATURE_BYTES;

/**
 * Returns the pieces of a timeline of valid text, whose first piece tells its format. Its whole text would take as much memory as
 * its events.
 */
function splitTimeline(bytes: Uint8Array): { readonly first: string; readonly texts: Iterable<string> } | undefined {
  if (recognizeOwnFile(decodeLeniently(bytes.subarray(0, SIGNATURE_BYTES)))?.reader !== 'timeline') return undefined;
  let first: string | undefined;
  for (const piece of splitIntoPieces(bytes, PIECE_BYTES)) {
    const text = decodeText(piece);
    if (text === undefined) return undefined;
    first ??= text;
  }
  const readTexts = function* (): Generator<string, void, void> {
    for (const piece of splitIntoPieces(bytes, PIECE_BYTES)) yield requireText(piece);
  };
  return first === undefined ? undefined : { first, texts: readTexts() };
}

export const traceReaders: Readonly<Record<'timeline' | 'raft-trace' | 'shiviz', TraceReader['read']>> = {
  timeline: readTimeline,
  'raft-trace': raftTraceReader.read,
  shiviz: shivizReader.read,
};

const failure = (error: string): ReadFile => ({ type: 'error', error });

/** Of the exports for people and for other tools, only a report with its run or its timeline can be opened. */
function readExport(text: string, own: OwnFile): ReadFile {
  if (own.report === undefined) return failure(describeOwnFile(own));
  const read = readReportRun(text, own.report);
  if (read === undefined) return failure(`This is ${own.what} that holds no run. ${OPEN_TIMELINE}`);
  if ('error' in read) return failure(read.error);
  if ('timeline' in read) {
    const held = readTimeline(read.timeline);
    if ('error' in held) return failure(`The timeline in this report: ${held.error}`);
    return { type: 'trace', trace: { ...held.trace, ...remarkOf(read.remark, held.trace.remark) } };
  }
  const remark =
    own.report === 'link'
      ? 'This file is a link. Its whole run is played again.'
      : 'This file is a report. The whole run that it was made from is played again.';
  return { type: 'run', run: { ...read, ...remarkOf(remark, read.remark) } };
}

function readUnknown(text: string): ReadFile {
  if (text.trim() === '') return failure('This file is empty.');
  const isWide = [1, 3, 5, 7].every((at) => text[at] === '\0' && text[at - 1] !== '\0');
  if (isWide) return failure('This file seems to be UTF-16 without a byte order mark. Save it as UTF-8.');
  return { type: 'unknown', text };
}

/** Reads a run that may have other lines before and after it, such as a title. */
function readRun(text: string): ReadRun | { readonly error: string } {
  if (hasTooManyActions(text)) return { error: TOO_MANY_ACTIONS };
  const opening = text.search(/^[ \t]*\{/m);
  const from = opening < text.indexOf('"whitewater-run"') ? Math.max(0, opening) : 0;
  const closing = text.indexOf('\n', text.lastIndexOf('}'));
  const hasTail = closing !== -1 && text.slice(closing).trim() !== '' && isJson(text.slice(from, closing));
  const to = hasTail ? closing : text.length;
  // Empty lines keep the numbers of the others.
  const head = text.slice(0, from).replaceAll(/[^\n]+/g, '');
  const read = parseRun(head + text.slice(from, to));
  if ('error' in read || (from === 0 && !hasTail)) return read;
  const leftOut = new LeftOutLines();
  const around = text.slice(0, from) + text.slice(from, to).replaceAll(/[^\n]+/g, '') + text.slice(to);
  for (const { number } of linesOf(around)) leftOut.add(number);
  return { ...read, ...remarkOf(leftOut.describe('part of the run'), read.remark) };
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
