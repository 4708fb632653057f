import { isRecord } from '../../../core/base/guards.ts';
import { oneLine } from '../../../core/base/text.ts';
import { configurationOf, type Entry, type LogPlace } from '../../../core/raft/types.ts';
import type { AnyMessage } from '../../../core/timeline/events/event.ts';
import type { Dialect, Fields } from './dialect.ts';
import type { OwnField } from './layout.ts';
import { nonsense, quoted } from './protocol.ts';

/** A message of a program, in the terms of Figures 2 and 13. The first entry has index 1. Undefined: the message does not say. */
export type Rpc =
  | { readonly kind: 'vote' | 'pre-vote'; readonly term: number; readonly last: LogPlace | undefined }
  | { readonly kind: 'vote-reply' | 'pre-vote-reply'; readonly term: number; readonly isGranted: boolean }
  | {
      readonly kind: 'append';
      readonly term: number;
      readonly prev: LogPlace | undefined;
      readonly entries: readonly Entry[];
      readonly commit: number | undefined;
    }
  | {
      readonly kind: 'append-reply';
      readonly term: number;
      readonly isSuccess: boolean;
      readonly matchIndex: number | undefined;
    }
  | { readonly kind: 'snapshot'; readonly term: number; readonly last: LogPlace }
  | { readonly kind: 'snapshot-reply'; readonly term: number }
  | { readonly kind: 'other'; readonly term: number; readonly name: string };

export type RpcOf<Kind extends Rpc['kind']> = Rpc & { readonly kind: Kind };

export const logStart: LogPlace = { index: 0, term: 0 };

/** Until the numbering is known, all indexes are read this much higher, so that an index of -1 stays visible. */
export const MARGIN = 2;

/** No exam writes so many entries. A larger index would only use up memory. */
const MAX_INDEX = 100_000;

/** A message as it is written, before its values are read. */
export interface Shape {
  readonly kind: Rpc['kind'];
  /** The same for all messages of one kind and type. */
  readonly form: string;
  readonly name: string | undefined;
  /** The object that has the arguments. */
  readonly args: unknown;
  readonly fields: Fields;
  readonly inferred: readonly OwnField[] | undefined;
}

/** Recognises a message by its inferred layout, by the name of its type, or else by its fields. */
export function shapeOf(body: unknown, dialect: Dialect): Shape {
  const { fields: named, name, key, args } = unwrap(body, dialect);
  const type = dialect.typeOf(name ?? '');
  const layout = dialect.layout.messages.find((one) => one.key === key);
  const fields = layout === undefined ? named : dialect.fieldsWith(args, layout.fields);
  const isRead = dialect.layout.isOpaque !== true && wholeOf(fields.term) !== undefined;
  const known = isRead ? (layout?.kind ?? kindOf(type, fields)) : 'other';
  const kind =
    fields.preVote === true && (known === 'vote' || known === 'vote-reply') ? (`pre-${known}` as const) : known;
  return { kind, form: `${kind}/${type}`, name, args, fields, inferred: layout?.fields };
}

export function readRpc(body: unknown, dialect: Dialect): Rpc {
  const { kind, form, name, fields: written } = shapeOf(body, dialect);
  const omitted = dialect.shifts.omitted?.[form];
  const fields: Fields =
    omitted === undefined ? written : { ...Object.fromEntries(omitted.map((field) => [field, 0])), ...written };
  const { log, vote } = dialect.shifts;
  const term = wholeOf(fields.term);
  const other = (): Rpc => ({ kind: 'other', term: term ?? 0, name: oneLine(name ?? 'a message') });
  if (term === undefined) return other();
  switch (kind) {
    case 'vote':
    case 'pre-vote':
      return { kind, term, last: placeOf(fields.lastLogIndex, fields.lastLogTerm, vote) };
    case 'vote-reply':
    case 'pre-vote-reply':
      return { kind, term, isGranted: (fields.voteGranted ?? fields.success) === true };
    case 'append': {
      // Entries follow some place, so a field that is missing beside them is 0.
      const zero = Array.isArray(fields.entries) && fields.entries.length > 0 ? 0 : undefined;
      const { prevLogIndex = zero, prevLogTerm = zero } = fields;
      // A program can send its placeholder for index 0 like an entry.
      const first = typeof prevLogIndex === 'number' ? prevLogIndex + log + 1 : 1;
      // A bare heartbeat names a place that no log has, so it says nothing about logs.
      const isBare = zero === undefined && (first < 1 || (first > 1 && wholeOf(prevLogTerm) === 0));
      const prev = isBare && log < MARGIN ? undefined : placeOf(prevLogIndex, prevLogTerm, log);
      const listed = prev === undefined ? [] : readEntries(fields.entries, first, dialect);
      const entries = term > 0 && isHeartbeatMarker(listed) ? [] : listed;
      return { kind, term, prev, entries, commit: indexOf(fields.leaderCommit ?? fields.commit, log) };
    }
    case 'append-reply':
      if (fields.success === undefined) return other();
      return { kind, term, isSuccess: fields.success === true, matchIndex: indexOf(fields.matchIndex, log) };
    case 'snapshot': {
      const last = placeOf(fields.lastIncludedIndex, fields.lastIncludedTerm, log);
      return last === undefined ? other() : { kind, term, last };
    }
    case 'snapshot-reply':
      return { kind, term };
    case 'other':
      return other();
  }
}

/** A heartbeat can have one dummy entry in place of an empty list. It has no write, and no leader has its term. */
function isHeartbeatMarker([first, second]: readonly Entry[]): boolean {
  return first?.term === 0 && second === undefined && commandIn(first)?.includes('=') !== true;
}

export interface Unwrapped {
  /** The same for all messages of a type: its name, or else the names of its fields. */
  readonly key: string;
  readonly name: string | undefined;
  readonly args: Readonly<Record<string, unknown>>;
  /** By their names alone. */
  readonly fields: Fields;
}

/** The arguments can be an object of their own: `{"type":"…","args":{…}}` or `{"RequestVote":{…}}`. */
export function unwrap(body: unknown, dialect: Dialect): Unwrapped {
  const args = isRecord(body) ? body : {};
  const fields = dialect.fieldsOf(args);
  const name = nameIn(fields);
  const split = fields.term === undefined || hasArguments(fields) ? undefined : joinHeader(args, name, dialect);
  if (split !== undefined) return split;
  const parts = fields.term === undefined ? Object.entries(args) : [];
  for (const [outer, value] of parts) {
    if (!isRecord(value) || Array.isArray(value)) continue;
    const inner = dialect.fieldsOf(value);
    if (inner.term === undefined && parts.some(([, other]) => other !== value && typeof other !== 'string')) continue;
    return { fields: inner, name: nameIn(inner) ?? name ?? outer, key: name ?? nameIn(inner) ?? outer, args: value };
  }
  return { fields, name, key: name ?? `{${Object.keys(args).sort().join(', ')}}`, args };
}

const argumentFields = [
  'prevLogIndex',
  'success',
  'lastLogIndex',
  'voteGranted',
  'entries',
  'lastIncludedIndex',
] as const;

function hasArguments(fields: Fields): boolean {
  return argumentFields.some((field) => fields[field] !== undefined);
}

/** Reads `{"type":"…","term":2,"args":{…}}` as one object. Undefined unless exactly one inner object has arguments. */
function joinHeader(body: Unwrapped['args'], name: string | undefined, dialect: Dialect): Unwrapped | undefined {
  const [part, ...others] = Object.entries(body).filter(([, value]) => hasArguments(dialect.fieldsOf(value)));
  if (part === undefined || others.length > 0 || !isRecord(part[1])) return undefined;
  // A header that all messages share can have fields that this one leaves unset.
  const header = Object.entries(body).filter(([outer]) => outer !== part[0]);
  const set = header.filter(([, value]) => value !== 0 && value !== null);
  const args = { ...Object.fromEntries(header), ...part[1], ...Object.fromEntries(set) };
  const key = nameIn(dialect.fieldsOf(part[1])) ?? name;
  const fields = dialect.fieldsOf(args);
  return { fields, name: key ?? part[0], key: key ?? `${part[0]}{${Object.keys(args).sort().join(', ')}}`, args };
}

function nameIn({ type }: Fields): string | undefined {
  return typeof type === 'string' || typeof type === 'number' ? String(type) : undefined;
}

/** The kind by names alone. `name` is as `Dialect.typeOf` gives it. */
export function kindOf(name: string, fields: Fields): Rpc['kind'] {
  const has = (field: keyof Fields): boolean => fields[field] !== undefined;
  const hasResult = has('voteGranted') || has('success');
  // One structure for all messages has all fields, so only its name tells.
  const hasAllFields = has('voteGranted') && has('success');
  const isReply = /(?:reply|response|resp|res|result|ok|ack)$/.test(name) || (hasResult && !hasAllFields);
  const isPreVote = name.includes('prevote') || fields.preVote === true;
  const vote = isPreVote ? (isReply ? 'pre-vote-reply' : 'pre-vote') : isReply ? 'vote-reply' : 'vote';
  if (name.includes('vote')) return vote;
  if (name.includes('snapshot')) return isReply ? 'snapshot-reply' : 'snapshot';
  if (/append|heartbeat/.test(name)) return isReply ? 'append-reply' : 'append';
  if (has('voteGranted')) return vote;
  if (has('success')) return 'append-reply';
  if (isReply) return 'other';
  if (has('lastIncludedIndex')) return 'snapshot';
  if (has('prevLogIndex') || has('entries') || has('leaderCommit')) return 'append';
  if (has('lastLogIndex') || has('candidateId')) return vote;
  return has('leaderId') ? 'append' : 'other';
}

/** A negative number stands for "none". */
export function wholeOf(value: unknown): number | undefined {
  return typeof value === 'number' && Number.isSafeInteger(value) ? Math.max(0, value) : undefined;
}

export function indexOf(value: unknown, shift: number): number | undefined {
  const index = typeof value === 'number' ? wholeOf(value + shift) : undefined;
  if (index !== undefined && index > MAX_INDEX) {
    throw nonsense(`names the index ${index}, far beyond the end of all logs`);
  }
  return index;
}

export function placeOf(rawIndex: unknown, rawTerm: unknown, shift: number): LogPlace | undefined {
  const [index, term] = [indexOf(rawIndex, shift), wholeOf(rawTerm)];
  if (index === 0) return logStart;
  return index === undefined || term === undefined ? undefined : { index, term };
}

/** An entry is an object with a term and a command, or a list of the two. */
export function readEntries(value: unknown, firstIndex: number, dialect: Dialect): readonly Entry[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) throw nonsense(`has ${quoted(value)} as its entries, which must be a list`);
  return value.flatMap((item: unknown, position): Entry[] => {
    const index = firstIndex + position;
    if (index < 1) return [];
    const parts: readonly unknown[] | undefined = Array.isArray(item) ? item : undefined;
    const fields =
      parts === undefined ? dialect.fieldsWith(item, dialect.layout.entry) : { term: parts[0], command: parts[1] };
    const [term, command] = [wholeOf(fields.term ?? onlyTermIn(item)), commandOf(fields.command)];
    if (term === undefined) throw nonsense(`has an entry without a term: ${quoted(item)}`);
    return [command === undefined ? { type: 'no-op', index, term } : { type: 'command', index, term, command }];
  });
}

/** An entry has only one term, so any name that mentions it will do: `ElectionTerm`, `termReceived`. */
function onlyTermIn(entry: unknown): unknown {
  const terms = Object.entries(isRecord(entry) ? entry : {}).filter(([name]) => /term/i.test(name));
  return terms.length === 1 ? terms[0]?.[1] : undefined;
}

/** Undefined for a no-op. */
export function commandOf(value: unknown): string | undefined {
  if (value === undefined || value === null || value === '') return undefined;
  return typeof value === 'string' ? value : JSON.stringify(value);
}

export function commandIn(entry: Entry | undefined): string | undefined {
  return entry?.type === 'command' ? commandOf(entry.command) : undefined;
}

export const rpcNames = {
  vote: 'RequestVote',
  'vote-reply': 'the reply to RequestVote',
  'pre-vote': 'PreVote',
  'pre-vote-reply': 'the reply to PreVote',
  append: 'AppendEntries',
  'append-reply': 'the reply to AppendEntries',
  snapshot: 'InstallSnapshot',
  'snapshot-reply': 'the reply to InstallSnapshot',
} as const;

export function nameRpc(rpc: Rpc): string {
  return rpc.kind === 'other' ? rpc.name : rpcNames[rpc.kind];
}

/** Returns true for a reply that grants a vote or acknowledges entries. */
export function isAccepted(rpc: Rpc): boolean {
  return 'isGranted' in rpc ? rpc.isGranted : rpc.kind === 'append-reply' && rpc.isSuccess;
}

/** The last index that an AppendEntries covers. */
export function lastIndexIn({ prev, entries }: RpcOf<'append'>): number {
  return entries.at(-1)?.index ?? prev?.index ?? 0;
}

/** The message as the timeline shows it. A reply answers `request`. */
export function summarizeRpc(rpc: Rpc, request: Rpc | undefined): AnyMessage {
  const { term } = rpc;
  switch (rpc.kind) {
    case 'vote':
    case 'pre-vote': {
      const { index: lastLogIndex, term: lastLogTerm } = rpc.last ?? logStart;
      return { type: rpc.kind === 'vote' ? 'request-vote' : 'pre-vote', term, lastLogIndex, lastLogTerm };
    }
    case 'vote-reply':
      return { type: 'request-vote-reply', term, granted: rpc.isGranted };
    case 'pre-vote-reply':
      return { type: 'pre-vote-reply', term, forTerm: request?.term ?? term, granted: rpc.isGranted };
    case 'append': {
      const { entries, commit: leaderCommit = 0, prev = logStart } = rpc;
      return { type: 'append-entries', term, prevLogIndex: prev.index, prevLogTerm: prev.term, entries, leaderCommit };
    }
    case 'append-reply': {
      const append = request?.kind === 'append' ? request : undefined;
      const matchIndex = rpc.isSuccess ? (rpc.matchIndex ?? (append === undefined ? 0 : lastIndexIn(append))) : 0;
      const place = { matchIndex, prevLogIndex: append?.prev?.index ?? 0, conflictIndex: 0, conflictTerm: undefined };
      return { type: 'append-entries-reply', term, success: rpc.isSuccess, ...place };
    }
    case 'snapshot': {
      const size = { totalBytes: 0, offset: 0, bytes: 0, done: true, configuration: configurationOf([]) };
      return { type: 'install-snapshot', term, lastIndex: rpc.last.index, lastTerm: rpc.last.term, ...size };
    }
    case 'snapshot-reply':
      return { type: 'named', name: 'InstallSnapshotReply', term };
    case 'other':
      return { type: 'named', name: rpc.name, term };
  }
}
