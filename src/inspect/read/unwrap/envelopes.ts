import * as v from 'valibot';
import { type CollectedLine, RECORD_START, removeColours, removePrefixes } from './prefixes.ts';

type Fields = Readonly<Record<string, unknown>>;

const recordSchema = v.pipe(v.string(), v.parseJson(), v.record(v.string(), v.unknown()));
const STRING = /((?:[^"\\]|\\.)*)/.source;
/** The field of journald, Docker, Loki or Google Cloud with the line. It can be cut off. */
const COLLECTED = new RegExp(`"(?:MESSAGE|log|line|textPayload)" ?: ?"${STRING}`);
/** A message that has a time or a level of its own is the line of another logger. */
const LOGGED = new RegExp(`\\b(?:msg|message)(?:" ?: ?|=)"(?= *(?:${RECORD_START}|\\[[A-Z]{3,5}\\] ))${STRING}`);
const OUTER_TIME = /\b(?:time|ts|timestamp)(?:" ?: ?|=)"?(\d{4}-[\d:.TZ+-]+)/;
const MAX_ENVELOPES = 3;

/** Takes a line out of the records that collectors and other loggers have put around it. */
export function openEnvelopes(outer: CollectedLine): CollectedLine {
  let line = outer;
  for (let count = 0; count < MAX_ENVELOPES; count += 1) {
    const inner = openEnvelope(line);
    if (inner === undefined) break;
    line = removePrefixes(inner);
  }
  return line;
}

function openEnvelope(line: CollectedLine): CollectedLine | undefined {
  const { text } = line;
  const quote = text.indexOf('"');
  if (quote === -1) return text.includes('“') ? { ...line, text: text.replaceAll(/[“”]/g, '"') } : undefined;
  const isJson = text.startsWith('{');
  const found = (isJson && !text.includes('"msg":') ? COLLECTED.exec(text) : null) ?? LOGGED.exec(text);
  if (found !== null) {
    const read = isJson ? v.safeParse(recordSchema, text) : undefined;
    const stamp = OUTER_TIME.exec(text.replace(found[0], ''))?.[1] ?? line.stamp;
    // An adapter can leave the fields of the message outside.
    const rest = isJson ? '' : text.slice(found.index + found[0].length + 1);
    const inner = { ...line, stamp, text: unescape(found[1] ?? '').trimEnd() + rest };
    return read?.success === true ? withSource(inner, read.output) : inner;
  }
  // The start of the envelope is cut off.
  if (text[quote - 1] === '\\' && /=\\"|\\":/.test(text)) return { ...line, text: unescape(text) };
  // A cell of a CSV file.
  return /\{""\w|\w=""[\w{]/.test(text) ? { ...line, text: text.replaceAll('""', '"') } : undefined;
}

/** Unlike `JSON.parse`, it reads a string that is cut off, and the escapes of Go. */
function unescape(text: string): string {
  return text.replaceAll(/\\(u[\da-fA-F]{4}|x[\da-f]{2}|["\\/nrt])/g, (_, code: string) => {
    if (code.length > 1) return String.fromCodePoint(Number.parseInt(code.slice(1), 16));
    return code === 't' ? '\t' : code.replace(/[nr]/, ' ');
  });
}

/** A field with colours begins with its length, in 8 bytes. */
const SIZED_MESSAGE = /\nMESSAGE\n[\s\S]{8}/;

/** Takes the message out of a record of `journalctl -o export`, which has a field a line. Returns other lines as they are. */
export function openExport(record: CollectedLine): CollectedLine {
  if (!record.text.startsWith('__CURSOR=') && !record.text.includes('\n__CURSOR=')) return record;
  // The name and the length have a line of their own.
  const isSized = SIZED_MESSAGE.test(record.text);
  const text = removeColours(record.text).replace(SIZED_MESSAGE, '\nMESSAGE=');
  const lines = text.split('\n');
  const fields = Object.fromEntries(
    lines.map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  );
  const place = Math.max(
    0,
    lines.findIndex((line) => line.startsWith('MESSAGE=')),
  );
  const number = record.number + place + (isSized ? 1 : 0);
  return withSource({ ...record, number, text: fields['MESSAGE'] ?? text }, fields);
}

const podSchema = v.object({ pod_name: v.string() });

function withSource(line: CollectedLine, record: Fields): CollectedLine {
  const textOf = (...names: readonly string[]): string | undefined =>
    names.map((name) => record[name]).find((value) => typeof value === 'string');
  const { kubernetes } = record;
  const pod = v.is(podSchema, kubernetes) ? kubernetes.pod_name : undefined;
  return {
    ...line,
    host: pod ?? textOf('_HOSTNAME', 'pod', 'hostname', 'host') ?? line.host,
    unit: textOf('CONTAINER_NAME', '_SYSTEMD_UNIT', 'SYSLOG_IDENTIFIER', 'container_name') ?? line.unit,
    stamp: timeOfJournal(record) ?? line.stamp,
  };
}

function timeOfJournal({ __REALTIME_TIMESTAMP: us }: Fields): string | undefined {
  const time = new Date(Number(us) / 1000);
  if (Number.isNaN(time.getTime())) return undefined;
  return `${time.toISOString().slice(0, -1)}${String(us).slice(-3)}Z`;
}
