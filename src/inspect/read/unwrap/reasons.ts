// Runtimes say in one line that something has failed, and in later ones why. The tables and the quotes need both in one text.

import type { CollectedLine } from './prefixes.ts';

/** What a later line of a record holds. A `detail`, such as a frame of a stack, stays a line of its own. `filler` is dropped. */
type Part = { readonly reason: string } | 'detail' | 'filler';
/** Returns undefined for the first line that is not of the record. */
type PartReader = (text: string) => Part | undefined;

const MAX_REASON_LENGTH = 2000;
/** Counts the empty lines, which are left out before. */
const MAX_LINE_DISTANCE = 3;

/** Appends the reason of a Java exception, an Erlang crash report or a Go panic to the first line of its record. */
export function attachReasons<Line extends CollectedLine & { readonly heading?: string | undefined }>(
  lines: readonly Line[],
): readonly Line[] {
  const records: Line[] = [];
  // The lines of several containers can be interleaved.
  const open = new Map<string, { readonly at: number; readonly read: PartReader; number: number; room: number }>();
  for (const line of lines) {
    const source = `${line.host}/${line.unit}`;
    const record = open.get(source);
    const head = record && records[record.at];
    const isNear = (line.host ?? line.unit) !== undefined || line.number - (record?.number ?? 0) <= MAX_LINE_DISTANCE;
    const part = isNear && line.heading === undefined ? record?.read(line.text) : undefined;
    if (record === undefined || head === undefined || part === undefined) {
      const read = findReader(line.text);
      if (read === undefined) open.delete(source);
      else open.set(source, { at: records.length, read, number: line.number, room: MAX_REASON_LENGTH });
      records.push(line);
      continue;
    }
    record.number = line.number;
    if (part === 'filler') continue;
    if (part === 'detail' || record.room <= 0) records.push(line);
    else {
      records[record.at] = { ...head, text: `${head.text.trimEnd()} ${part.reason}` };
      record.room -= part.reason.length;
    }
  }
  return records;
}

function findReader(text: string): PartReader | undefined {
  if (text.startsWith('{')) return undefined;
  if (/^(?:panic|fatal error): /.test(text)) return createGoReader();
  const start = text.slice(0, 160);
  if (ERLANG_REPORT.test(start)) return createErlangReader(text);
  return /\b(?:WARN|ERROR|FATAL) |^Exception in thread /.test(start) ? readJavaPart : undefined;
}

const JAVA_REASON = /^(?:Caused by: )?(?:[a-z]\w*\.)+[A-Z][\w$]*(?:Exception|Error)(?::|$)/;
const JAVA_FRAME = /^(?:\s|#011)*(?:at [\w$./<>@-]+\(|\.\.\. \d+ (?:more|common)|Suppressed: )/;

export function readJavaPart(text: string): Part | undefined {
  if (JAVA_REASON.test(text.trim())) return { reason: text.trim() };
  return JAVA_FRAME.test(text) ? 'detail' : undefined;
}

const GO_RUNTIME_FRAME = /^(?:runtime\.|panic\(|bytes\.|internal\/|(?:\s|#011)*\S+\.(?:go|s):\d)/;
const BOLT_FUNCTION = /^\S+\/b?bolt(?:\/internal\/\w+)?\.(?:\(\*\w+\))?[\w.]+/;

/**
 * Go indents a nested panic and the further lines of a message. The first stack is the one that crashed. If it did so in bbolt, that is a
 * part of the reason.
 */
function createGoReader(): PartReader {
  let place: 'message' | 'stack' | 'end' = 'message';
  return (text) => {
    if (place === 'end') return undefined;
    if (place === 'message') {
      if (/^\s+panic: |^\t[^/]|^\[signal SIG/.test(text)) return { reason: text.trim() };
      place = 'stack';
      return text.startsWith('goroutine ') ? 'detail' : undefined;
    }
    if (GO_RUNTIME_FRAME.test(text)) return 'detail';
    place = 'end';
    const name = BOLT_FUNCTION.exec(text)?.[0];
    return name === undefined ? undefined : { reason: `in ${name}` };
  };
}

const ERLANG_REPORT =
  /(?:^|> ) *(?:\*\* (?:State machine|Generic server) |crasher:\s*$|supervisor: \{|BOOT FAILED\s*$)/;
/** RabbitMQ repeats the time, the level and the process before each line of a record. */
const ERLANG_PREFIX = /^.{0,40}\[[a-z]+\] <[\d.]+>/;
const ERLANG_REASON =
  /^(?:\*\* (?:Reason for termination|Callback modules)|initial call:|registered_name:|exception \w+:|reason:|(?:Error|Exception) during startup|ERROR:)/;
/** A journal removes the indentation of a term. */
const ERLANG_REST = /^(?:\s|\*\* |===|\{(?!")|\[[{<'\]]|<<|\S+,$)/;
const ERLANG_FIELD = /^(?:\*\* [A-Z]|[a-z]\w+: |in (?:function|call from) |===)/;

function createErlangReader(head: string): PartReader {
  const prefix = ERLANG_PREFIX.exec(head)?.[0];
  let isInReason = false;
  return (text) => {
    const own = ERLANG_PREFIX.exec(text)?.[0];
    const body = text.slice(own?.length).trim();
    const isReason = ERLANG_REASON.test(body);
    const isOfRecord = own === undefined ? isReason || ERLANG_REST.test(text) : own === prefix;
    if (!isOfRecord || ERLANG_REPORT.test(body)) return undefined;
    isInReason = isReason || (isInReason && !ERLANG_FIELD.test(body));
    return isInReason && body !== '' ? { reason: body } : 'filler';
  };
}
