import { type EvidenceFile, labelOf, type LogFile, type LogLine } from './evidence.ts';
import { convertText, findText, type LogText } from './log-text.ts';

/** A browser needs some milliseconds for each part of a file, however small it is. */
const CHUNK_BYTES = 16 * 1024 * 1024;
/** The rest of a longer line is skipped. */
const MAX_LINE_BYTES = 64 * 1024;
/** The first lines are always kept, because they show what kind of file it is. */
export const FIRST_LINES = 20;
/** Of a log with more lines about Raft, at least the last ones are kept. A member that is alone for a week writes millions. */
const MAX_LINES = 100_000;
const NEWLINE = 10;

export interface ScannedLog extends LogFile {
  /** How many lines after the first ones are left out, because there are too many. */
  readonly omittedLines: number;
  /** How many lines were too long to read a part that can be about Raft. */
  readonly longLines: number;
}

/**
 * Reads a log once, in parts, and keeps only the lines that `search` finds. Returns the reason if the file has no text. `onRead` is told
 * how many bytes have been read.
 */
export function scanLog(
  file: EvidenceFile,
  search: WordSearch,
  onRead: (bytes: number) => void = () => undefined,
): ScannedLog | 'empty' | 'binary' {
  const text = findText(file);
  if (typeof text === 'string') return text;
  const scanner = new LogScanner(search, text.isExport);
  if (text.encoding === 'utf-8' && !text.hasOtherLineEnds) scanBytes(file, text.from, scanner, onRead);
  else scanConverted(file, text, scanner, onRead);
  const { lines, omittedLines, longLines } = scanner;
  return { path: file.path, label: labelOf(file.path), lines, omittedLines, longLines };
}

/** Searches the bytes as they are, which is several times as fast as decoding them. */
function scanBytes(file: EvidenceFile, from: number, scanner: LogScanner, onRead: (bytes: number) => void): void {
  const buffer = new Uint8Array(Math.min(CHUNK_BYTES, file.sizeBytes));
  for (let at = from; at < file.sizeBytes;) {
    const bytes = file.read(at, at + CHUNK_BYTES, buffer);
    // The file has become shorter.
    if (bytes.length === 0) break;
    at += scanner.add(bytes, at + bytes.length >= file.sizeBytes);
    onRead(at);
  }
}

function scanConverted(file: EvidenceFile, text: LogText, scanner: LogScanner, onRead: (bytes: number) => void): void {
  let rest = new Uint8Array();
  for (const { bytes, readBytes, isLast } of convertText(file, text)) {
    const joined = new Uint8Array(rest.length + bytes.length);
    joined.set(rest);
    joined.set(bytes, rest.length);
    rest = joined;
    // A short rest is an unfinished line, which waits for the next part.
    while (rest.length > (isLast ? 0 : 2 * MAX_LINE_BYTES)) rest = rest.subarray(scanner.add(rest, isLast));
    onRead(readBytes);
  }
}

class LogScanner {
  readonly lines: LogLine[] = [];
  omittedLines = 0;
  longLines = 0;
  readonly #search: WordSearch;
  /** How many newlines end what is kept as one line. */
  readonly #newlines: 1 | 2;
  readonly #decoder = new TextDecoder();
  /** How many lines have been passed. */
  #count = 0;
  /** The beginning of a long line has been read, and the rest of it is skipped. */
  #isSkipping = false;

  constructor(search: WordSearch, hasRecords: boolean) {
    this.#search = search;
    this.#newlines = hasRecords ? 2 : 1;
  }

  /** Reads the next part of the file. Returns how many of its bytes have been used: an unfinished line is needed again with the next part. */
  add(bytes: Uint8Array, isLast: boolean): number {
    if (this.#isSkipping) {
      const end = bytes.indexOf(NEWLINE) + 1;
      if (end === 0) return bytes.length;
      this.#isSkipping = false;
      this.#count += 1;
      return end;
    }
    const end = isLast ? bytes.length : this.#findLastEnd(bytes, bytes.length);
    // A line can begin after a stretch of NUL bytes, however long that is.
    const used = end > 0 ? end : bytes.lastIndexOf(0) + 1;
    const { longLines } = this;
    this.#scan(used === 0 ? bytes : bytes.subarray(0, used), isLast);
    if (used > 0) return used;
    this.#isSkipping = true;
    this.longLines = longLines + 1;
    return bytes.length;
  }

  #scan(bytes: Uint8Array, isLast: boolean): void {
    let at = 0;
    while (this.#count < FIRST_LINES && at < bytes.length) at = this.#keep(bytes, at);
    for (;;) {
      const found = this.#search.find(bytes, at);
      // The last line of all tells when the log ends.
      const place = found === -1 && isLast && at < bytes.length ? bytes.length - this.#newlines : found;
      const start = place === -1 ? bytes.length : Math.max(at, this.#findLastEnd(bytes, place));
      this.#pass(bytes, at, start);
      if (place === -1) return;
      at = this.#keep(bytes, start);
    }
  }

  /** Keeps the line that starts at `start`. Returns where the next one starts. */
  #keep(bytes: Uint8Array, start: number): number {
    let newline = bytes.indexOf(NEWLINE, start);
    if (this.#newlines === 2) {
      while (newline !== -1 && !endsRecord(bytes, newline + 1)) newline = bytes.indexOf(NEWLINE, newline + 1);
    }
    const end = newline === -1 ? bytes.length : newline;
    for (const text of this.#decodeLine(bytes.subarray(start, end))) {
      const line = BYTE_LIST.test(text) ? this.#readByteList(text) : text;
      if (line !== undefined) this.lines.push({ number: this.#count + 1, text: line });
    }
    if (this.lines.length >= 2 * MAX_LINES) {
      this.lines.splice(FIRST_LINES, MAX_LINES);
      this.omittedLines += MAX_LINES;
    }
    const next = Math.min(bytes.length, end + this.#newlines);
    this.#pass(bytes, start, next);
    return next;
  }

  /** Returns several texts if a stray CR, or the NUL bytes that a crash leaves, are in the place of a line end. */
  #decodeLine(line: Uint8Array): readonly string[] {
    const bytes = line.length > MAX_LINE_BYTES ? shortenNuls(line) : line;
    if (bytes.length > MAX_LINE_BYTES && this.#search.find(bytes, MAX_LINE_BYTES - WORD_BYTES) !== -1) {
      this.longLines += 1;
    }
    const text = this.#decoder.decode(bytes.subarray(0, MAX_LINE_BYTES));
    if (this.#newlines === 2 || !(text.includes('\r') || text.includes('\0'))) return [text];
    const texts = text.split(/[\r\0]+/).filter((part) => part !== '');
    return texts.length === 0 ? [''] : texts;
  }

  /** Writes the message in a record as text. Returns undefined if the record is not needed. */
  #readByteList(record: string): string | undefined {
    const text = record.replace(BYTE_LIST, (_, key: string, list: string) => {
      const message = this.#decoder.decode(Uint8Array.from(list.split(','), Number));
      return `${key}${JSON.stringify(message)}`;
    });
    const isNeeded = this.#count < FIRST_LINES || this.#search.find(new TextEncoder().encode(text), 0) !== -1;
    return isNeeded ? text : undefined;
  }

  /** Counts the lines between two places. */
  #pass(bytes: Uint8Array, from: number, to: number): void {
    if (from === to) return;
    for (let newline = bytes.indexOf(NEWLINE, from); newline !== -1 && newline < to;) {
      this.#count += 1;
      newline = bytes.indexOf(NEWLINE, newline + 1);
    }
  }

  /** Returns the place after the last line that ends before `before`, or 0. */
  #findLastEnd(bytes: Uint8Array, before: number): number {
    if (before === 0) return 0;
    let newline = bytes.lastIndexOf(NEWLINE, before - 1);
    if (this.#newlines === 2) {
      while (newline > 0 && !endsRecord(bytes, newline)) newline = bytes.lastIndexOf(NEWLINE, newline - 1);
    }
    return newline + 1;
  }
}

/** A word that begins this close to the limit of a line can be cut off, with the numbers after it. */
const WORD_BYTES = 64;

/** Shortens the first stretch of NUL bytes to one byte, so that the text after it fits into a line. */
function shortenNuls(line: Uint8Array): Uint8Array {
  const start = line.indexOf(0) + 1;
  if (start === 0) return line;
  let end = start;
  while (line[end] === 0) end += 1;
  const bytes = new Uint8Array(line.length - (end - start));
  bytes.set(line.subarray(0, start));
  bytes.set(line.subarray(end), start);
  return bytes;
}

/** journald writes a message that has colours as a list of its bytes. */
const BYTE_LIST = /("MESSAGE" ?: ?)\[([\d, ]*)\]/;
/** Finds the lines with such a message, whose words can be read only then. */
export const BYTE_LIST_WORD = '"MESSAGE":[';

/** Returns true if the newline at `at` is the second one of an empty line. The length of a field can look like one, but no record follows. */
function endsRecord(bytes: Uint8Array, at: number): boolean {
  return bytes[at - 1] === NEWLINE && bytes[at] === NEWLINE && (bytes[at + 1] ?? UNDERSCORE) === UNDERSCORE;
}

/** Each record begins with `__CURSOR`. */
const UNDERSCORE = 95;

/** The bytes that the search compares at once. */
const BLOCK = 3;

/**
 * Finds the next of many words in bytes. It looks at the last bytes of a window as long as the shortest word, and skips as many bytes as
 * no word can end in (Wu and Manber 1994). So the time hardly depends on how many words there are.
 */
export class WordSearch {
  readonly #length: number;
  /** How far the window can move for each hash of the bytes at its end. */
  readonly #skips: Uint8Array;
  readonly #words = new Map<number, Uint8Array[]>();

  /** The words are ASCII. The longer the shortest word is, the faster is the search. */
  constructor(words: readonly string[]) {
    const encoded = words.map((word) => new TextEncoder().encode(word));
    this.#length = Math.min(...encoded.map(({ length }) => length));
    if (this.#length < BLOCK) throw new RangeError(`A word is shorter than ${BLOCK} bytes.`);
    this.#skips = new Uint8Array(2 ** 16).fill(Math.min(255, this.#length - BLOCK + 1));
    for (const word of encoded) {
      for (let end = BLOCK - 1; end < this.#length; end += 1) {
        const hash = hashAt(word, end);
        const skip = this.#length - 1 - end;
        this.#skips[hash] = Math.min(this.#skips[hash] ?? 0, skip);
        if (skip === 0) this.#words.set(hash, [...(this.#words.get(hash) ?? []), word]);
      }
    }
  }

  /** Returns where the next word begins, or -1. */
  find(bytes: Uint8Array, from: number): number {
    const { length } = bytes;
    const skips = this.#skips;
    let end = from + this.#length - 1;
    while (end < length) {
      const hash = hashAt(bytes, end);
      const skip = skips[hash] ?? 0;
      if (skip === 0) {
        const start = end - this.#length + 1;
        if (this.#words.get(hash)?.some((word) => isAt(bytes, start, word)) === true) return start;
        end += 1;
      } else end += skip;
    }
    return -1;
  }
}

const hashAt = (bytes: Uint8Array, end: number): number =>
  (((bytes[end - 2] ?? 0) << 9) ^ ((bytes[end - 1] ?? 0) << 5) ^ (bytes[end] ?? 0)) & 0xffff;

function isAt(bytes: Uint8Array, start: number, word: Uint8Array): boolean {
  for (let at = 0; at < word.length; at += 1) if (bytes[start + at] !== word[at]) return false;
  return true;
}
