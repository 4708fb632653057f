import { isRecord } from '../../core/base/guards.ts';
import { capitalize, listed, oneLine } from '../../core/base/text.ts';
import type { FieldName } from '../../core/check/traces/field-names.ts';
import type { Dialect, Shifts } from './program/dialect.ts';
import { type Rpc, rpcNames, type Shape } from './program/rpc.ts';

// Conclusions from the fields of all messages in the survey.

type Kind = Exclude<Rpc['kind'], 'other'>;

const fieldsByKind: Readonly<Record<Rpc['kind'], readonly FieldName[]>> = {
  vote: ['lastLogIndex', 'lastLogTerm'],
  'pre-vote': ['lastLogIndex', 'lastLogTerm'],
  'vote-reply': ['voteGranted'],
  'pre-vote-reply': ['voteGranted'],
  append: ['entries', 'prevLogIndex', 'prevLogTerm', 'leaderCommit'],
  'append-reply': ['success'],
  snapshot: ['lastIncludedIndex', 'lastIncludedTerm'],
  'snapshot-reply': [],
  other: [],
};

/** Fields that cannot be another one under an unknown name. */
const commonFields: readonly FieldName[] = ['type', 'term', 'candidateId', 'leaderId', 'preVote', 'matchIndex'];

/** A field that some messages of a form have, but none as 0 or false, is taken to be left out then. Go's `omitempty` does that. */
export function omittedFields(shapes: readonly Shape[]): NonNullable<Shifts['omitted']> {
  const forms = new Map(shapes.map(({ form, kind }) => [form, kind]));
  const entries = [...forms].map(([form, kind]) => {
    const omitted = fieldsByKind[kind].filter((field) => {
      const values = new Set(shapes.filter((shape) => shape.form === form).map(({ fields }) => fields[field]));
      values.delete(undefined);
      const isCoded = shapes.some(
        (shape) => shape.form === form && shape.inferred?.some((own) => own.field === field && own.values),
      );
      return field !== 'entries' && !isCoded && values.size > 0 && !values.has(0) && !values.has(false);
    });
    return [form, omitted] as const;
  });
  return Object.fromEntries(entries.filter(([, omitted]) => omitted.length > 0));
}

export interface Observed {
  readonly shapes: readonly Shape[];
  /** The number of nodes that have applied a write. */
  readonly appliers: number;
  /** An error of the program has ended the survey, so a field may only have had no occasion. */
  readonly isCutShort: boolean;
  /** No values are inferred, so a result must be true or false. */
  readonly isReadByNames?: boolean;
}

/** Something in the messages that the exam cannot read. */
export interface Unknown {
  /** One or two sentences. */
  readonly reason: string;
  /** The message that it concerns, if only one. */
  readonly kind?: Kind;
  /** The entries of a mapping file that could help. */
  readonly fields?: readonly FieldName[];
  readonly types?: readonly string[];
}

/** As {@link findUnknown}, in words. */
export function explainUnknownName(observed: Observed, dialect: Dialect): string | undefined {
  const unknown = findUnknown(observed, dialect);
  if (unknown?.fields === undefined) return unknown?.reason;
  return `${unknown.reason} A mapping file can name ${unknown.types === undefined ? 'it' : 'them'}.`;
}

/**
 * Says which field or message the program uses under a name that the exam does not know. A verdict would be wrong then. A field is needed
 * only once the program does what it is for, so that a node can be written stage by stage.
 */
export function findUnknown(observed: Observed, dialect: Dialect): Unknown | undefined {
  const { shapes, appliers, isCutShort } = observed;
  const ofKind = (kind: Rpc['kind']): readonly Shape[] => shapes.filter((shape) => shape.kind === kind);
  const replicates = appliers > 1 || ofKind('append').some(carriesWrites);
  const kinds = Object.keys(rpcNames).filter((kind): kind is Kind => kind in rpcNames);
  for (const kind of kinds) {
    const messages = ofKind(kind);
    const own = fieldsByKind[kind];
    const written = messages.flatMap(({ args }) => (isRecord(args) ? Object.entries(args) : []));
    const inferred = new Map(messages.flatMap((shape) => shape.inferred ?? []).map(({ name, field }) => [name, field]));
    const spare = written.filter(([name]) => {
      const field = inferred.get(name) ?? dialect.fieldOf(name);
      return field === undefined || !(own.includes(field) || commonFields.includes(field));
    });
    if (messages.length === 0 || (isCutShort && spare.length === 0)) continue;
    const hasSpareNumber = spare.some(([name, value]) => typeof value === 'number' && !namesNode(name));
    const isNeeded = (field: FieldName): boolean => {
      if (field === 'leaderCommit') return appliers > 1 && hasSpareNumber;
      if (kind === 'vote' || kind === 'pre-vote') return replicates && hasSpareNumber;
      // A node that leaves out `false` may only have refused every vote.
      if (field === 'voteGranted') {
        return spare.length > 0 || ofKind('append').length > 0 || messages.some(({ fields }) => field in fields);
      }
      return replicates || (kind !== 'append' && kind !== 'append-reply');
    };
    const [missing, ...more] = own.filter((field) => isNeeded(field) && !messages.some((shape) => shows(shape, field)));
    if (missing === undefined) continue;
    const subject = capitalize(rpcNames[kind]);
    if (messages.some(({ fields }) => fields[missing] !== undefined)) {
      return { kind, reason: `${subject} has ${missing}, but not as ${typeOf(missing).words}.` };
    }
    const names = [...new Set(written.map(([name]) => oneLine(name)))].slice(0, MAX_NAMES);
    return {
      kind,
      reason: `${subject} has no ${missing}. Its fields are ${listed(names)}.`,
      ...(canName([missing, ...more], spare, observed) && { fields: [missing, ...more] }),
    };
  }
  const others = [...new Set(ofKind('other').map(({ name }) => oneLine(name ?? 'a message')))].slice(0, 3);
  if (others.length === 0 || isCutShort || ofKind('vote').length === 0) return undefined;
  const expected = ['vote-reply', 'append', ...(appliers > 0 ? (['append-reply'] as const) : [])] as const;
  const unseen = expected.find((kind) => ofKind(kind).length === 0);
  // Without votes, only a leader shows that there must have been some.
  if (unseen === undefined || (ofKind('vote-reply').length + ofKind('append').length === 0 && others.length < 2)) {
    return undefined;
  }
  const reason = `No message is recognised as ${rpcNames[unseen]}. The nodes also send ${listed(others)}.`;
  return { reason, ...(hasNumbers(ofKind('other')) && { fields: ['term'], types: [typeNames[unseen]] }) };
}

/** A mapping only renames. So it helps only if each missing field has a spare one of its type. */
function canName(
  missing: readonly FieldName[],
  spare: readonly (readonly [string, unknown])[],
  { isReadByNames }: Observed,
): boolean {
  const types = missing.map((field) => typeOf(field).type);
  return types.every((type) => {
    const fits = (value: unknown): boolean => {
      if (type === 'object') return Array.isArray(value);
      return typeof value === type || (type === 'boolean' && isReadByNames !== true && typeof value !== 'object');
    };
    const names = new Set(spare.filter(([name, value]) => !ENVELOPE.test(name) && fits(value)).map(([name]) => name));
    return names.size >= types.filter((other) => other === type).length;
  });
}

/** Returns true if some message has that many numbers that a mapping could name. Each message needs one for its term. */
export function hasNumbers(shapes: readonly Pick<Shape, 'args'>[], count = 1): boolean {
  const numbersIn = (value: unknown): number =>
    Object.entries(isRecord(value) ? value : {}).filter(
      ([name, one]) => typeof one === 'number' && !ENVELOPE.test(name),
    ).length;
  return shapes.some(({ args }) =>
    [args, ...(isRecord(args) ? Object.values(args) : [])].some(
      (part) => !Array.isArray(part) && numbersIn(part) >= count,
    ),
  );
}

/** Returns true if some message has a list of objects with a number, which a mapping could name as entries with a term. */
export function hasEntryList(shapes: readonly Pick<Shape, 'args'>[]): boolean {
  const values = shapes.flatMap(({ args }) => (isRecord(args) ? Object.values(args) : []));
  return values.some((list) => Array.isArray(list) && hasNumbers(list.map((entry: unknown) => ({ args: entry }))));
}

const ENVELOPE = /^(?:from|to|src|dest|msg_id|in_reply_to)$/i;

const typeNames = { 'vote-reply': 'RequestVoteReply', append: 'AppendEntries', 'append-reply': 'AppendEntriesReply' };

const MAX_NAMES = 12;

function namesNode(name: string): boolean {
  return /^(?:from|to|src|source|dest|dst|sender)$|id$/i.test(name);
}

/** The message has the first write of the survey, or a list that looks like entries. */
function carriesWrites({ args }: Shape): boolean {
  const values = isRecord(args) ? Object.values(args) : [];
  return JSON.stringify(values).includes('x=1') || values.some((value) => Array.isArray(value) && isRecord(value[0]));
}

function typeOf(field: FieldName): { readonly type: string; readonly words: string } {
  if (field === 'entries') return { type: 'object', words: 'a list' };
  const isResult = field === 'success' || field === 'voteGranted';
  return isResult ? { type: 'boolean', words: 'true or false' } : { type: 'number', words: 'a number' };
}

function shows({ fields }: Shape, field: FieldName): boolean {
  const other = field === 'voteGranted' ? fields.success : field === 'leaderCommit' ? fields.commit : undefined;
  return typeof (fields[field] ?? other) === typeOf(field).type;
}
