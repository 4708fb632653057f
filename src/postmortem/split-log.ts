import * as v from 'valibot';
import { type LogFile, type LogLine, parseTime, timeIn } from './evidence.ts';

/** The server that wrote a line of a file with the lines of several, as far as the tool that collected them says. */
interface Source {
  readonly host?: string | undefined;
  /** A service or container. */
  readonly unit?: string | undefined;
}

type SourcedLine = LogLine & { readonly source: Source | undefined };

/** How tools begin each line. */
const prefixes = [
  // docker compose logs
  /^(?<unit>[\w.-]+) +\| /,
  // kubectl logs --prefix
  /^\[pod\/(?<host>[^\s/\]]+)\/(?<unit>[^\s\]]+)\] /,
  // journalctl -o short, and syslog
  /^[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d(?:\.\d+)? (?<host>[\w.-]+) (?<unit>[\w@./-]+)(?:\[\d+\])?: /,
  // journalctl -o short-iso
  /^\d{4}-\d\d-\d\dT[\d:.,+-]+Z? (?<host>[\w.-]+) (?<unit>[\w@./-]+)\[\d+\]: /,
];

/**
 * Splits a file that holds the lines of several servers, and takes the messages out of the records of journald and Docker. Puts lines into
 * the order of time if the newest comes first.
 */
export function splitLog({ path, label, lines }: LogFile): readonly LogFile[] {
  const found = lines.map(unwrap);
  const members = new Map<string, { readonly source: Source; readonly lines: LogLine[] }>();
  let last: LogLine[] | undefined;
  for (const { source, ...line } of found) {
    if (source !== undefined) {
      const key = `${source.host} ${source.unit}`;
      const member = members.get(key) ?? { source, lines: [] };
      members.set(key, member);
      last = member.lines;
    }
    // The lines of a stack trace have no prefix.
    last?.push(line);
  }
  const sources = [...members.values()];
  const first = found.findIndex(({ source }) => source !== undefined);
  // A title or a banner has no time, and does not tell whether the lines of the servers have prefixes.
  const before = found.slice(0, Math.max(0, first)).filter(({ text }) => timeIn(text) !== undefined);
  const sourced = found.filter(({ source }) => source !== undefined).length;
  const isSplit = sources.length > 1 && sourced * 2 > before.length + found.length - first;
  if (!isSplit) return [{ path, label, lines: inOrder(found) }];
  const isUnique = (name: (source: Source) => string | undefined): boolean =>
    new Set(sources.map(({ source }) => name(source))).size === sources.length;
  const [hasHosts, hasUnits] = [isUnique(({ host }) => host), isUnique(({ unit }) => unit)];
  const split = sources.map(({ source: { host, unit }, lines: own }) => {
    const both = [host, unit].filter(Boolean).join('/');
    return { path, label: (hasHosts ? host : hasUnits ? unit : undefined) ?? both, lines: inOrder(own) };
  });
  return before.length === 0 ? split : [{ path, label, lines: inOrder(before) }, ...split];
}

function unwrap({ number, text: raw }: LogLine): SourcedLine {
  const text = raw.replaceAll(COLOUR, '');
  if (text.startsWith('__CURSOR=') || text.includes('\n__CURSOR=')) return unwrapExport(number, text);
  if (/^\{.*"(?:MESSAGE|log)" ?:/.test(text)) return unwrapJson(number, text);
  for (const prefix of prefixes) {
    const source = prefix.exec(text)?.groups;
    if (source !== undefined) return { number, text, source };
  }
  return { number, text, source: undefined };
}

// eslint-disable-next-line no-control-regex
const COLOUR = /\u001B\[[\d;]*m/g;

const recordSchema = v.pipe(v.string(), v.parseJson(), v.record(v.string(), v.unknown()));

/** A record of `journalctl -o json`, or of the file that Docker writes for a container. */
function unwrapJson(number: number, text: string): SourcedLine {
  const read = v.safeParse(recordSchema, text);
  // It was cut off.
  if (!read.success) return { number, text, source: undefined };
  const record = read.output;
  const { MESSAGE: message, log, time } = record;
  if (typeof log === 'string') return { number, text: withTime(time, log.replaceAll(COLOUR, '')), source: undefined };
  if (typeof message !== 'string') return { number, text, source: undefined };
  const plain = message.replaceAll(COLOUR, '');
  return { number, text: withTime(timeOfJournal(record), plain), source: sourceOf(record) };
}

/** A field with colours begins with its length, in 8 bytes. */
const SIZED_MESSAGE = /\nMESSAGE\n[\s\S]{8}/;

/** A record of `journalctl -o export`: a field a line. */
function unwrapExport(first: number, record: string): SourcedLine {
  // The name and the length have a line of their own.
  const isSized = SIZED_MESSAGE.test(record);
  const text = record.replace(SIZED_MESSAGE, '\nMESSAGE=');
  const lines = text.split('\n');
  const fields = Object.fromEntries(
    lines.map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  );
  const place = Math.max(
    0,
    lines.findIndex((line) => line.startsWith('MESSAGE=')),
  );
  const message = withTime(timeOfJournal(fields), fields['MESSAGE'] ?? text);
  return { number: first + place + (isSized ? 1 : 0), text: message, source: sourceOf(fields) };
}

function sourceOf(record: Readonly<Record<string, unknown>>): Source {
  const textOf = (...names: readonly string[]): string | undefined =>
    names.map((name) => record[name]).find((value) => typeof value === 'string');
  return { host: textOf('_HOSTNAME'), unit: textOf('CONTAINER_NAME', '_SYSTEMD_UNIT', 'SYSLOG_IDENTIFIER') };
}

function timeOfJournal({ __REALTIME_TIMESTAMP: us }: Readonly<Record<string, unknown>>): string | undefined {
  const time = new Date(Number(us) / 1000);
  if (Number.isNaN(time.getTime())) return undefined;
  return `${time.toISOString().slice(0, -1)}${String(us).slice(-3)}Z`;
}

/** Puts the time of the record before a message that has no time with a zone. */
function withTime(time: unknown, message: string): string {
  const hasOwn = /(?:Z|[+-]\d\d:?\d\d)$/.test(timeIn(message) ?? '');
  return typeof time !== 'string' || hasOwn ? message.trimEnd() : `${time} ${message.trimEnd()}`;
}

/** Log viewers export the newest line first. */
function inOrder(lines: readonly LogLine[]): readonly LogLine[] {
  let [before, falls] = [Infinity, 0];
  for (const { text } of lines) {
    const time = parseTime(timeIn(text))?.writtenMs ?? before;
    if (time > before) return lines;
    if (time < before && before !== Infinity) falls += 1;
    before = time;
  }
  return falls === 0 ? lines : [...lines].reverse();
}
