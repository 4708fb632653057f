import * as v from 'valibot';
import { type FieldName, fieldNames } from '../../../core/check/traces/field-names.ts';

// How a program writes its messages, as far as their names do not say it. The folder `inference` finds it out.

const messageKinds = [
  'vote',
  'vote-reply',
  'pre-vote',
  'pre-vote-reply',
  'append',
  'append-reply',
  'snapshot',
  'snapshot-reply',
] as const;

export type MessageKind = (typeof messageKinds)[number];

/** The field of a program that does the job of a field of the paper. */
export interface OwnField {
  readonly field: FieldName;
  readonly name: string;
  /** Added to an index that does not count like prevLogIndex. */
  readonly offset?: number;
  /** Beside a term of 0 or less, `mark` stands for an empty log. The program's other indexes would give `index` for that. */
  readonly empty?: { readonly mark: number; readonly index: number };
  /** Of entries that are only commands: the field with the list of their terms. */
  readonly termsIn?: string;
  /** The values that mean true and false. `null` stands for a missing field. */
  readonly values?: { readonly yes: readonly unknown[]; readonly no: readonly unknown[] };
}

export interface MessageLayout {
  /** As in `Unwrapped`. */
  readonly key: string;
  readonly kind: MessageKind;
  readonly fields: readonly OwnField[];
}

/** It is JSON. */
export interface Layout {
  readonly messages: readonly MessageLayout[];
  /** The fields of an entry of the log. */
  readonly entry: readonly OwnField[];
  /** No-ops have no index for the service, so it counts differently from the log. */
  readonly hidesNoOps?: boolean;
  /** No message is read. */
  readonly isOpaque?: boolean;
}

export const layoutByNames: Layout = { messages: [], entry: [] };
export const opaqueLayout: Layout = { ...layoutByNames, isOpaque: true };

const ownFields = v.array(
  v.object({
    field: v.custom<FieldName>((name) => typeof name === 'string' && Object.hasOwn(fieldNames, name)),
    name: v.string(),
    offset: v.exactOptional(v.number()),
    empty: v.exactOptional(v.object({ mark: v.number(), index: v.number() })),
    termsIn: v.exactOptional(v.string()),
    values: v.exactOptional(v.object({ yes: v.array(v.unknown()), no: v.array(v.unknown()) })),
  }),
);

export const layoutSchema: v.GenericSchema<unknown, Layout> = v.object({
  messages: v.array(v.object({ key: v.string(), kind: v.picklist(messageKinds), fields: ownFields })),
  entry: ownFields,
  hidesNoOps: v.exactOptional(v.boolean()),
  isOpaque: v.exactOptional(v.boolean()),
});

/** The value in the paper's terms. A result that the exam has never seen is undefined. */
export function readOwnField(
  { name, offset = 0, values, termsIn }: OwnField,
  args: Readonly<Record<string, unknown>>,
): unknown {
  const value = args[name];
  const terms = termsIn === undefined ? undefined : args[termsIn];
  if (Array.isArray(value) && Array.isArray(terms)) {
    return value.map((command: unknown, place): unknown[] => [terms[place], command]);
  }
  if (values === undefined) return typeof value === 'number' ? value + offset : value;
  if (values.yes.includes(value ?? null)) return true;
  return typeof value === 'boolean' || values.no.includes(value ?? null) ? false : undefined;
}
