import type { Call, HistoryOperation, Outcome, Value } from '../linearizability/compiled-history.ts';
import { brief, type EdnMap, type EdnValue, type Literals, printEdn } from './edn.ts';
import * as v from 'valibot';
import { describeSchemaError } from '../../run/run-schema.ts';
import { countOf } from '../../base/text.ts';

/** A register has read, write and compare-and-set. A key-value store has get, put, append, delete and compare-and-set. */
export type ModelName = 'register' | 'kv';

/**
 * The meaning of `:fail`. `no-effect`: the operation did not take effect. `mismatch`: the same, and a failed compare-and-set found another
 * value than it expected. `unknown`: the operation may have taken effect.
 */
export type FailMeaning = 'no-effect' | 'mismatch' | 'unknown';

export const FAIL_MEANINGS: readonly FailMeaning[] = ['no-effect', 'mismatch', 'unknown'];
export const MODELS: readonly ModelName[] = ['register', 'kv'];

export const MAX_HISTORY_OPERATIONS = 200_000;

const CALLS: Readonly<Record<string, Call['type']>> = {
  read: 'read',
  get: 'read',
  write: 'write',
  put: 'write',
  set: 'write',
  append: 'append',
  delete: 'delete',
  del: 'delete',
  remove: 'delete',
  cas: 'compare-and-set',
  'compare-and-set': 'compare-and-set',
};
const NAMES: Readonly<Record<ModelName, readonly string[]>> = {
  register: ['read', 'write', 'cas'],
  kv: ['get', 'put', 'append', 'delete', 'cas'],
};

export interface ReadHistory {
  readonly model: ModelName;
  readonly operations: readonly HistoryOperation[];
  readonly initial: Value;
  /** By time of the history: the line in the file. */
  readonly lines: readonly number[];
  /** The number of failed compare-and-sets, whose meaning depends on {@link FailMeaning}. */
  readonly failedSwaps: number;
}

export interface BuildOptions {
  readonly model: ModelName | undefined;
  readonly fail: FailMeaning;
  readonly literals: Literals;
  readonly initial: { readonly edn: EdnValue; readonly text: string } | undefined;
}

/** Joins each invocation with its return. */
export function buildHistory(
  events: readonly HistoryEvent[],
  options: BuildOptions,
): { readonly history: ReadHistory } | { readonly error: string } {
  const builder = new HistoryBuilder(events, options);
  for (const event of events) {
    const error = builder.add(event);
    if (error !== undefined) return { error: `Line ${event.line}: ${error}` };
  }
  return builder.build();
}

interface Draft {
  readonly event: HistoryEvent;
  readonly key: string;
  readonly call: Call;
  readonly invokedAt: number;
  outcome: Outcome;
  returnedAt: number;
}

class HistoryBuilder {
  readonly #options: BuildOptions;
  readonly #model: ModelName;
  /** True if values are pairs of a key and a value, as in Jepsen's histories of independent keys. */
  readonly #isKeyInValue: boolean;
  readonly #isKeyField: boolean;
  readonly #drafts: Draft[] = [];
  readonly #open = new Map<string, Draft>();
  readonly #lines: number[] = [];
  #failedSwaps = 0;

  constructor(events: readonly HistoryEvent[], options: BuildOptions) {
    this.#options = options;
    const onlyRegister = events.every(({ name }) => NAMES.register.includes(name));
    this.#model = options.model ?? (onlyRegister ? 'register' : 'kv');
    this.#isKeyField = events.some(({ key }) => key !== undefined);
    const invoked = events.filter(({ type }) => type === 'invoke');
    const reads = invoked.filter(({ name }) => CALLS[name] === 'read');
    const samples = reads.length > 0 ? reads : invoked.filter(({ name }) => CALLS[name] !== 'compare-and-set');
    this.#isKeyInValue =
      !this.#isKeyField && samples.length > 0 && samples.every(({ value }) => itemsOf(value)?.length === 2);
  }

  /** Returns an error message if the event does not fit. */
  add(event: HistoryEvent): string | undefined {
    const moment = this.#lines.push(event.line) - 1;
    const { process, type, name } = event;
    const open = this.#open.get(process);
    if (type === 'invoke') {
      if (open !== undefined) {
        return `process ${process} starts an operation, but its operation of line ${open.event.line} has not ended.`;
      }
      return this.#invoke(event, moment);
    }
    if (open === undefined) return `process ${process} has no open operation that could end with :${type}.`;
    if (open.event.name !== name) {
      return `:f is :${name}, but process ${process} invoked :${open.event.name} on line ${open.event.line}.`;
    }
    this.#open.delete(process);
    // The outcome is unknown, so the operation stays open.
    if (type === 'info') return undefined;
    open.returnedAt = moment;
    if (type === 'ok') return this.#succeed(open, event);
    this.#fail(open);
    return undefined;
  }

  build(): { readonly history: ReadHistory } | { readonly error: string } {
    const { initial } = this.#options;
    const error = this.#findOtherType();
    if (error !== undefined) return { error };
    const seen = new Set(this.#drafts.flatMap(valuesIn));
    const normalize = this.#normalizeAbsence(seen);
    const operations = this.#drafts.map(({ event, key, call, outcome, invokedAt, returnedAt }) => ({
      client: event.process,
      key,
      call: normalize(call),
      outcome: normalize(outcome),
      invokedAt,
      returnedAt,
    }));
    return {
      history: {
        model: this.#model,
        operations,
        initial: initial === undefined ? normalize({ value: undefined }).value : this.#initial(initial, seen),
        lines: this.#lines,
        failedSwaps: this.#failedSwaps,
      },
    };
  }

  #invoke(event: HistoryEvent, moment: number): string | undefined {
    if (this.#drafts.length >= MAX_HISTORY_OPERATIONS) {
      return `a history may have at most ${countOf(MAX_HISTORY_OPERATIONS)} operations.`;
    }
    const { key, value } = this.#keyed(event);
    if (key === undefined) {
      return this.#isKeyField
        ? ':key is missing.'
        : `:value must be a key and a value, such as [0 nil], but is ${shown(event.value)}.`;
    }
    const call = this.#callOf(event.name, value);
    if (typeof call === 'string') return call;
    const draft: Draft = { event, key, call, invokedAt: moment, outcome: { type: 'unknown' }, returnedAt: Infinity };
    this.#drafts.push(draft);
    this.#open.set(event.process, draft);
    return undefined;
  }

  #succeed(draft: Draft, event: HistoryEvent): string | undefined {
    if (draft.call.type !== 'read') {
      draft.outcome = { type: 'ok' };
      return undefined;
    }
    const { key, value } = this.#keyed(event);
    if (key === undefined) return `:value must be a key and a value, such as [0 nil], but is ${shown(event.value)}.`;
    if (key !== draft.key) {
      return `:key is ${brief(key)}, but process ${event.process} invoked it for ${brief(draft.key)} on line ${draft.event.line}.`;
    }
    draft.outcome = { type: 'saw', value: this.#valueOf(value) };
    return undefined;
  }

  #fail(draft: Draft): void {
    const isSwap = draft.call.type === 'compare-and-set';
    if (isSwap) this.#failedSwaps += 1;
    if (this.#options.fail === 'unknown') {
      draft.returnedAt = Infinity;
      return;
    }
    draft.outcome = { type: isSwap && this.#options.fail === 'mismatch' ? 'mismatch' : 'none' };
  }

  #keyed({ key, value }: HistoryEvent): { readonly key: string | undefined; readonly value: EdnValue } {
    if (this.#isKeyField) return { key: key === undefined ? undefined : printEdn(key.value), value };
    if (!this.#isKeyInValue) return { key: '', value };
    const [first, second] = itemsOf(value) ?? [];
    return { key: itemsOf(value)?.length === 2 ? printEdn(first) : undefined, value: second };
  }

  /** Returns the call, or an error message. */
  #callOf(name: string, value: EdnValue): Call | string {
    const type = Object.hasOwn(CALLS, name) ? CALLS[name] : undefined;
    const isKnown = type !== undefined && (this.#model === 'kv' || (type !== 'append' && type !== 'delete'));
    if (!isKnown) {
      const known = NAMES[this.#model].map((each) => `:${each}`).join(', ');
      return `:f is ${brief(`:${name}`)}, but a ${this.#model} has only ${known}.`;
    }
    switch (type) {
      case 'read':
      case 'delete':
        return { type };
      case 'write':
        return { type, value: this.#valueOf(value) };
      case 'append':
        return typeof value === 'string'
          ? { type, value }
          : `:value must be a string to append, but is ${shown(value)}.`;
      case 'compare-and-set': {
        const items = itemsOf(value);
        if (items?.length !== 2) {
          return `:value must be the expected and the new value, such as [1 2], but is ${shown(value)}.`;
        }
        return { type, expected: this.#valueOf(items[0]), value: this.#valueOf(items[1]) };
      }
    }
  }

  /** Lists and maps are compared by their text. */
  #valueOf(value: EdnValue): Value {
    if (typeof value !== 'object' || 'literal' in value) return value;
    return this.#options.literals.of(printEdn(value));
  }

  /** In a history with appends, all values must be strings. */
  #findOtherType(): string | undefined {
    if (!this.#drafts.some(({ call }) => call.type === 'append')) return undefined;
    for (const draft of this.#drafts) {
      const other = valuesIn(draft).find((value) => value !== undefined && typeof value !== 'string');
      if (other === undefined) continue;
      return `Line ${draft.event.line}: :value or its result is ${shown(other)}, but with :append all values must be strings.`;
    }
    return undefined;
  }

  /**
   * Returns a function that replaces absent values. Some stores return nil for an absent key and others the empty string. Unless a client
   * wrote the empty string, both mean the same.
   */
  #normalizeAbsence(seen: ReadonlySet<Value>): <T extends object>(part: T) => T {
    const wroteEmpty = this.#drafts.some(({ call }) => 'value' in call && call.value === '');
    if (this.#model === 'register' || (seen.has(undefined) && wroteEmpty)) return (part) => part;
    return (part) => {
      if ('type' in part && part.type === 'delete') return { ...part, type: 'write', value: '' };
      const filled = 'value' in part && part.value === undefined ? { ...part, value: '' } : part;
      return 'expected' in filled && filled.expected === undefined ? { ...filled, expected: '' } : filled;
    };
  }

  #initial(initial: { readonly edn: EdnValue; readonly text: string }, seen: ReadonlySet<Value>): Value {
    const value = this.#valueOf(initial.edn);
    return seen.has(initial.text) && !seen.has(value) ? initial.text : value;
  }
}

function valuesIn({ call, outcome }: Draft): Value[] {
  const values: Value[] = [];
  if ('value' in call) values.push(call.value);
  if (call.type === 'compare-and-set') values.push(call.expected);
  if (outcome.type === 'saw') values.push(outcome.value);
  return values;
}

function itemsOf(value: EdnValue): readonly EdnValue[] | undefined {
  return typeof value === 'object' && 'items' in value ? value.items : undefined;
}

function shown(value: EdnValue): string {
  return brief(printEdn(value));
}

/** One line of a history: an invocation or a return. */
export interface HistoryEvent {
  readonly line: number;
  readonly process: string;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  /** The function, without its colon. */
  readonly name: string;
  readonly value: EdnValue;
  /** Undefined if the line has no field for the key. */
  readonly key: { readonly value: EdnValue } | undefined;
}

const nameOf = (message: string): v.GenericSchema<unknown, string> =>
  v.pipe(
    v.string(message),
    v.regex(/^:[^/]/, message),
    v.transform((keyword) => keyword.slice(1)),
  );

const eventSchema = v.object({
  ':process': v.union(
    [
      v.pipe(v.number(), v.integer(), v.minValue(0), v.transform(String)),
      v.pipe(v.string(), v.minLength(1)),
      v.pipe(
        v.object({ literal: v.string() }),
        v.transform(({ literal }) => literal),
      ),
    ],
    'must be a number or a name, such as 3 or :nemesis',
  ),
  ':type': v.pipe(
    v.picklist([':invoke', ':ok', ':fail', ':info'], 'must be :invoke, :ok, :fail or :info'),
    v.transform((type) => type.slice(1)),
    v.picklist(['invoke', 'ok', 'fail', 'info']),
  ),
  ':f': nameOf('must be a keyword, such as :read'),
});

/** Returns false for a nemesis, which injects faults. */
export function isClient(process: string): boolean {
  return !process.startsWith(':nemesis');
}

type Heading = Pick<HistoryEvent, 'process' | 'type' | 'name'>;

/** Converts maps to events. A history has few different headings, so each is validated only once. */
export class EventReader {
  readonly #headings = new Map<string, Heading>();

  eventOf({ entries }: EdnMap, line: number): { readonly event: HistoryEvent } | { readonly error: string } {
    const name = `${printEdn(entries.get(':process'))} ${printEdn(entries.get(':type'))} ${printEdn(entries.get(':f'))}`;
    let heading = this.#headings.get(name);
    if (heading === undefined) {
      const parsed = parseHeading(entries);
      if (typeof parsed === 'string') return { error: `Line ${line}: ${parsed}` };
      heading = parsed;
      this.#headings.set(name, heading);
    }
    const key = entries.has(':key') ? { value: entries.get(':key') } : undefined;
    return { event: { line, ...heading, value: entries.get(':value'), key } };
  }
}

/** Returns the heading, or an error message. */
function parseHeading(entries: EdnMap['entries']): Heading | string {
  const text = (key: string): string | undefined => (entries.has(key) ? plain(entries.get(key)) : undefined);
  const given = { ':process': entries.get(':process'), ':type': text(':type'), ':f': text(':f') };
  const parsed = v.safeParse(eventSchema, given, { abortEarly: true });
  if (!parsed.success) return describeSchemaError(parsed.issues, 'the operation');
  return { process: parsed.output[':process'], type: parsed.output[':type'], name: parsed.output[':f'] };
}

/** Some systems write strings instead of keywords. */
function plain(value: EdnValue): string {
  return typeof value === 'string' ? `:${value}` : printEdn(value);
}
