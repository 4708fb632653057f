import * as v from 'valibot';
import { isRecord } from '../../../core/base/guards.ts';
import { listed } from '../../../core/base/text.ts';
import { type FieldName, fieldNames } from '../../../core/check/traces/field-names.ts';
import { type Layout, layoutByNames, type OwnField, readOwnField } from './layout.ts';
import { quoted } from './protocol.ts';

const typeNames = [
  'RequestVote',
  'RequestVoteReply',
  'PreVote',
  'PreVoteReply',
  'AppendEntries',
  'AppendEntriesReply',
  'InstallSnapshot',
  'InstallSnapshotReply',
] as const;

/** From the names of the paper to those of a program. */
export interface Mapping {
  /** A field can have several names, such as one in each kind of message. */
  readonly fields?: Readonly<Record<string, string | readonly string[]>>;
  readonly types?: Readonly<Record<string, string>>;
}

/** The offsets that are added to the indexes of a program, so that its first entry has index 1. Programs can count differently in each place. */
export interface Shifts {
  readonly log: number;
  readonly vote: number;
  readonly apply: number;
  /** The number of entries with which all logs start. They come before index 1. */
  readonly shared?: number;
  /** By the form of a message, the fields that it leaves out when they are 0 or false. */
  readonly omitted?: Readonly<Record<string, readonly string[]>>;
}

export const noShifts: Shifts = { log: 0, vote: 0, apply: 0 };

const names = v.exactOptional(v.record(v.string(), v.string()));
const nameLists = v.exactOptional(v.record(v.string(), v.union([v.string(), v.array(v.string())])));
export const mappingSchema: v.GenericSchema<unknown, Mapping> = v.strictObject({ fields: nameLists, types: names });

export function parseMapping(value: unknown): Mapping | { readonly error: string } {
  const parsed = v.safeParse(mappingSchema, value);
  if (!parsed.success) {
    return { error: 'A mapping is an object with "fields" and "types", each from a name to a name.' };
  }
  for (const [part, known] of [
    ['fields', Object.keys(fieldNames)],
    ['types', typeNames],
  ] as const) {
    const other = Object.keys(parsed.output[part] ?? {}).find((name) => !known.some((one) => one === name));
    if (other !== undefined) return { error: `${quoted(other)} is none of the ${part} ${listed(known, 'or')}.` };
  }
  return parsed.output;
}

function plain(name: string): string {
  return name
    .toLowerCase()
    .replaceAll(/[^\p{L}\d]/gu, '')
    .replace(/idx$/, 'index');
}

export type Fields = Partial<Record<FieldName, unknown>>;

/** The names and the numbering of one program. */
export class Dialect {
  readonly shifts: Shifts;
  readonly layout: Layout;
  /** By plain name. `rank` decides between two fields of one object: the lower one wins. */
  readonly #fields = new Map<string, { readonly field: FieldName; readonly rank: number }>();
  readonly #plainNames = new Map<string, string>();
  readonly #types: ReadonlyMap<string, string>;

  constructor({ fields = {}, types = {} }: Mapping, shifts: Shifts, layout: Layout = layoutByNames) {
    this.layout = layout;
    this.shifts = shifts;
    const all = Object.keys(fieldNames).filter((name): name is FieldName => name in fieldNames);
    for (const field of all) {
      for (const [rank, name] of [field, ...fieldNames[field]].entries()) {
        this.#fields.set(plain(name), { field, rank });
      }
    }
    for (const field of all) {
      for (const own of [fields[field] ?? []].flat()) this.#fields.set(plain(own), { field, rank: -1 });
    }
    this.#types = new Map(
      Object.entries(types)
        .filter(([, own]) => plain(own) !== '')
        .map(([ours, own]) => [plain(own), plain(ours)]),
    );
  }

  /** The known fields of an object. */
  fieldsOf(value: unknown): Fields {
    const fields: Fields = {};
    if (!isRecord(value)) return fields;
    const ranks: Partial<Record<FieldName, number>> = {};
    for (const name of Object.keys(value)) {
      const known = this.#fields.get(this.#plain(name));
      if (known === undefined || known.rank > (ranks[known.field] ?? Infinity)) continue;
      ranks[known.field] = known.rank;
      fields[known.field] = value[name];
    }
    return fields;
  }

  /** The fields of an object, of which `inferred` are not read by their names. */
  fieldsWith(value: unknown, inferred: readonly OwnField[]): Fields {
    if (inferred.length === 0 || !isRecord(value)) return this.fieldsOf(value);
    const named = Object.entries(value).filter(([name]) => !inferred.some((own) => own.name === name));
    const fields = this.fieldsOf(Object.fromEntries(named));
    for (const own of inferred) {
      if (own.name in value || own.values !== undefined) fields[own.field] = readOwnField(own, value);
    }
    for (const { field, empty } of inferred) {
      const term = field === 'prevLogIndex' ? fields.prevLogTerm : fields.lastLogTerm;
      if (empty !== undefined && fields[field] === empty.mark && Number(term) <= 0) fields[field] = empty.index;
    }
    return fields;
  }

  /** Returns true if the mapping file has that name. */
  isMapped(name: string): boolean {
    return this.#fields.get(this.#plain(name))?.rank === -1;
  }

  /** The field that a program means by that name. */
  fieldOf(name: string): FieldName | undefined {
    return this.#fields.get(this.#plain(name))?.field;
  }

  /** The name of a type of message, in small letters without separators. */
  typeOf(name: string): string {
    return this.#types.get(this.#plain(name)) ?? this.#plain(name);
  }

  #plain(name: string): string {
    const cached = this.#plainNames.get(name);
    if (cached !== undefined) return cached;
    const known = plain(name);
    if (this.#plainNames.size < MAX_CACHED_NAMES) this.#plainNames.set(name, known);
    return known;
  }
}

const MAX_CACHED_NAMES = 1_000;
