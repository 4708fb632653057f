import * as v from 'valibot';
import { countOf } from '../../base/text.ts';
import { anyText, whole as wholeNumber, yesOrNo } from '../../timeline/events/message-schema.ts';
import { describeSchemaError } from '../../run/run-schema.ts';
import { type FieldName, fieldNames } from './field-names.ts';
import { parseTime, type PrintedTime } from './raft-trace-times.ts';
import { checkDepth, checkLength, TraceError } from './trace.ts';
import { mustHave } from '../../base/must-have.ts';

const object = 'must be an object';
const name = v.pipe(
  v.union([anyText, v.number()], 'must be a string or a number'),
  v.transform(String),
  v.minLength(1, 'must not be empty'),
  v.maxLength(200, mustHave('at most 200 characters')),
);
/** Some loggers print every value as a text. */
const whole = v.pipe(
  v.unknown(),
  v.transform((value) => (typeof value === 'string' && /^\d{1,15}$/.test(value) ? Number(value) : value)),
  wholeNumber,
);
const entrySchema = v.object({ term: whole, command: v.optional(v.unknown()) }, object);
const entries = v.array(entrySchema, 'must be a list');
const roles = ['follower', 'candidate', 'leader', 'unknown'] as const;

/** An array can have 2^32 - 1 places, and entries follow. */
const MAX_FIRST_INDEX = 4_000_000_000;

const logSchema = v.object(
  {
    from: v.pipe(
      whole,
      v.minValue(1, 'must be 1 or more'),
      v.maxValue(MAX_FIRST_INDEX, `must be ${countOf(MAX_FIRST_INDEX)} or less`),
    ),
    previousTerm: v.optional(whole),
    entries,
  },
  object,
);

/** The fields of a message are the arguments and results of Figure 2. */
const sendSchema = v.object(
  {
    id: name,
    to: name,
    type: name,
    term: v.optional(whole),
    lastLogIndex: v.optional(whole),
    lastLogTerm: v.optional(whole),
    voteGranted: v.optional(yesOrNo),
    prevLogIndex: v.optional(whole),
    prevLogTerm: v.optional(whole),
    entries: v.optional(entries),
    leaderCommit: v.optional(whole),
    success: v.optional(yesOrNo),
  },
  object,
);

const lineSchema = v.object(
  {
    time: v.pipe(
      v.unknown(),
      v.rawTransform(({ dataset, addIssue, NEVER }): PrintedTime => {
        const time = parseTime(dataset.value);
        if (time === undefined) addIssue({ message: 'must be a number of 0 or more, or an ISO date' });
        return time ?? NEVER;
      }),
    ),
    node: name,
    running: v.optional(yesOrNo),
    unsaved: v.optional(yesOrNo),
    diskId: v.optional(name),
    term: v.optional(whole),
    role: v.optional(v.picklist(roles, 'must be "follower", "candidate" or "leader"')),
    vote: v.optional(v.nullable(name)),
    log: v.optional(logSchema),
    commit: v.optional(whole),
    send: v.optional(sendSchema),
    receive: v.optional(name),
    note: v.optional(anyText),
  },
  object,
);

export type LogChange = v.InferOutput<typeof logSchema>;
export type SentMessage = v.InferOutput<typeof sendSchema>;

/** A line that a node printed. Fields other than the time and the node are set only if they changed. */
export interface PrintedLine extends v.InferOutput<typeof lineSchema> {
  readonly number: number;
  /** The line has a field for the role, but no role in it. Without such a field: its names are those of a Go struct. */
  readonly canHaveZeroValues: boolean;
  readonly isVoteNumeric: boolean;
}

export interface TraceLine extends PrintedLine {
  /** Since the first line. */
  readonly atUs: number;
}

/** The field `writer` in the first line of a trace that `whitewater open` may replace. */
export const OWN_WRITER = 'whitewater open';

export type JsonObject = Readonly<Record<string, unknown>>;

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** A name without its case and separators: `LastLogIndex` and `last_log_index` are the same. */
export function plainName(text: string): string {
  return text.toLowerCase().replaceAll(/[_ -]/g, '');
}

/** The fields of an object by their own and their plain names. */
type Spellings = ReadonlyMap<string, string>;

function spellingsOf(schema: { readonly entries: object }, aliases: Readonly<Record<string, string>> = {}): Spellings {
  const own = Object.keys(schema.entries).map((field): [string, string] => [field, field]);
  return new Map([
    ...own,
    ...own.map(([field]): [string, string] => [plainName(field), field]),
    ...Object.entries(aliases),
  ]);
}

/** The fields by their other plain names. */
function otherNamesOf<Field extends FieldName>(fields: readonly Field[]): Readonly<Record<string, Field>> {
  return Object.fromEntries(fields.flatMap((field) => fieldNames[field].map((other) => [plainName(other), field])));
}

/** The other names of the time are those of JSON loggers. */
const lineFields = spellingsOf(lineSchema, {
  ...otherNamesOf(['term', 'vote', 'commit']),
  timestamp: 'time',
  ts: 'time',
});
const logFields = spellingsOf(logSchema);
const sendFields = spellingsOf(sendSchema);
const entryFields = spellingsOf(entrySchema);

/** Without those of `type`, `entries` and `command`: in a trace, names such as `kind` and `value` can mean anything. */
const otherSendFields = new Map(
  Object.entries(otherNamesOf(['term', 'voteGranted', 'prevLogIndex', 'prevLogTerm', 'leaderCommit'])),
);

/** Another name counts only if the message lacks the field and the value fits. Otherwise it stays an unknown field. */
function withOwnNames(send: JsonObject): JsonObject {
  const keys = Object.keys(send);
  return Object.fromEntries(
    Object.entries(send).map(([key, value]) => {
      const field = sendFields.has(key) ? undefined : otherSendFields.get(plainName(key));
      const isRead =
        field !== undefined &&
        v.is(sendSchema.entries[field], value) &&
        !keys.some((other) => fieldOf(send, other, sendFields) === field);
      return [isRead ? field : key, value];
    }),
  );
}

/** Undefined if the format has no such field. A `log` that is a text is the name or the message of a logger. */
function fieldOf(value: JsonObject, key: string, spellings: Spellings): string | undefined {
  const field = spellings.get(key) ?? spellings.get(plainName(key));
  return field === 'log' && typeof value[key] === 'string' ? undefined : field;
}

export function hasUnknownField(value: JsonObject): boolean {
  return Object.keys(value).some((key) => fieldOf(value, key, lineFields) === undefined);
}

/**
 * Tells a line of a trace from other JSON. It is `incomplete` if it lacks the time or the node, but most of its fields are
 * changes. The line of a logger that has a time and a node, but no change, is `other`.
 */
export function classify(value: JsonObject): 'complete' | 'incomplete' | 'other' {
  const fields = Object.keys(value).map((key) => fieldOf(value, key, lineFields));
  const unknown = fields.filter((field) => field === undefined).length;
  const changes = fields.filter((field) => field !== undefined && field !== 'time' && field !== 'node').length;
  const [hasTime, hasNode] = [fields.includes('time'), fields.includes('node')];
  if (hasTime && hasNode) return changes > 0 || unknown === 0 ? 'complete' : 'other';
  return (hasTime || hasNode) && (changes > unknown || unknown === 0) ? 'incomplete' : 'other';
}

/** Validates the lines of one trace, however they spell their fields. */
export class LineParser {
  /** The fields that the format does not have, such as `send.size`. */
  readonly ignoredFields = new Set<string>();

  /** `source` is the JSON text of `value`. */
  parse(value: JsonObject, source: string, number: number): PrintedLine {
    checkLength(source, number);
    checkDepth(value, number);
    const line = this.#rename(value, lineFields, '');
    const { role, vote, log, send } = line;
    if (typeof role === 'string') line['role'] = role === '' ? undefined : roleOf(role);
    if (line['commit'] === -1 || line['commit'] === '-1') line['commit'] = 0;
    if (vote === '') line['vote'] = null;
    if (line['receive'] === '') line['receive'] = undefined;
    if (isObject(log)) line['log'] = this.#readLog(log);
    if (isObject(send)) line['send'] = this.#readSend(send);
    this.#restoreDigits(line, source);
    const parsed = v.safeParse(lineSchema, line, { abortEarly: true });
    if (!parsed.success) throw new TraceError(number, `: ${describeSchemaError(parsed.issues, 'The line')}`);
    const canHaveZeroValues = 'role' in line ? line['role'] === undefined : 'Node' in value;
    return Object.assign(parsed.output, { number, canHaveZeroValues, isVoteNumeric: typeof vote === 'number' });
  }

  /** Go prints a nested struct that was not set with zero values. */
  #readLog(value: JsonObject): JsonObject | undefined {
    const log = this.#withEntries(this.#rename(value, logFields, 'log.'), 'log');
    const isUnset = log['from'] === 0 && Array.isArray(log['entries']) && log['entries'].length === 0;
    return isUnset ? undefined : log;
  }

  #readSend(value: JsonObject): JsonObject | undefined {
    const send = this.#withEntries(this.#rename(withOwnNames(value), sendFields, 'send.'), 'send');
    return send['type'] === '' && (send['to'] === '' || send['to'] === 0) ? undefined : send;
  }

  /** Go prints an empty slice as null. */
  #withEntries(fields: Record<string, unknown>, path: string): JsonObject {
    if (!('entries' in fields)) return fields;
    const listed = fields['entries'] ?? [];
    if (!Array.isArray(listed)) return fields;
    const prefix = `${path}.entries.`;
    fields['entries'] = listed.map((entry: unknown) =>
      isObject(entry) ? this.#rename(entry, entryFields, prefix) : entry,
    );
    return fields;
  }

  /** The format's own spelling wins over others. Null means "not set", except for a vote and the required fields. */
  #rename(value: JsonObject, spellings: Spellings, prefix: string): Record<string, unknown> {
    const fields: Record<string, unknown> = {};
    for (const key of Object.keys(value)) {
      if (key === 'writer' && value[key] === OWN_WRITER) continue;
      const field = fieldOf(value, key, spellings);
      if (field === undefined || (field !== key && (field in value || field in fields))) {
        this.ignoredFields.add(prefix + key);
      } else {
        fields[field] = keepsNull.has(field) ? value[key] : (value[key] ?? undefined);
      }
    }
    return fields;
  }

  /** `JSON.parse` rounds numbers above 2^53, such as Unix nanoseconds and ids of 64 bits. They are read again as texts. */
  #restoreDigits(line: Record<string, unknown>, source: string): void {
    const { send } = line;
    const rounded = ['time', 'node', 'vote', 'receive'].filter((field) => isRounded(line[field]));
    const roundedInSend = isObject(send) ? ['id', 'to'].filter((field) => isRounded(send[field])) : [];
    if (rounded.length === 0 && roundedInSend.length === 0) return;
    const quoted: unknown = JSON.parse(source.replaceAll(/(\w"\s*:\s*)(\d{16,})(?=\s*[,}])/g, '$1"$2"'));
    const exact = isObject(quoted) ? this.#rename(quoted, lineFields, '') : line;
    for (const field of rounded) line[field] = exact[field];
    if (!isObject(send) || !isObject(exact['send'])) return;
    const exactSend = this.#rename(withOwnNames(exact['send']), sendFields, 'send.');
    line['send'] = { ...send, ...Object.fromEntries(roundedInSend.map((field) => [field, exactSend[field]])) };
  }
}

const keepsNull: ReadonlySet<string> = new Set(['vote', 'time', 'node']);

function isRounded(value: unknown): boolean {
  return typeof value === 'number' && value > Number.MAX_SAFE_INTEGER;
}

/** Also reads etcd's `StateLeader` and Python's `Role.LEADER`. An unknown role keeps its spelling for the error message. */
function roleOf(text: string): string {
  const plain = plainName(text).replace(/^(?:\w+\.|state)/, '');
  return roles.find((role) => role === plain) ?? text;
}
