import type { FieldName } from '../../../core/check/traces/field-names.ts';
import type { Dialect } from '../program/dialect.ts';
import type { OwnField } from '../program/layout.ts';

export type Args = Readonly<Record<string, unknown>>;

/** An object, and the value that the wanted field must have in it. Undefined if that is not known. */
export type Expectation = readonly [args: Args, expected: number | undefined];

/** Words that decide between two fields with the same values. */
const hints: Partial<Record<FieldName, RegExp>> = {
  term: /term|epoch/i,
  lastLogIndex: /last.*(?:index|idx)|len/i,
  lastLogTerm: /last.*term/i,
  prevLogIndex: /pre/i,
  prevLogTerm: /pre/i,
  leaderCommit: /commit/i,
  lastIncludedIndex: /incl|snap/i,
  lastIncludedTerm: /incl|snap/i,
  voteGranted: /grant|vote/i,
  success: /succ|ok|accept/i,
};

/** A hint for the next try can also differ between yes and no. So the more usual a value is as a yes, the better its field fits. */
const answerFits = { true: 1, false: 0.9, text: 0.7, number: 0.5 };

function fitAsYes(value: unknown): number {
  if (typeof value === 'boolean') return value ? answerFits.true : answerFits.false;
  return typeof value === 'number' ? answerFits.number : answerFits.text;
}

/**
 * Finds the fields of one type of object by their values.
 *
 * The caller knows which value a field of the paper must have had in each object. The fit of a name is the share of the objects in which
 * it has that value. For example, a node sends `{"E":4,"N":1}` in term 4 and `{"E":5,"N":1}` in term 5. As the term, `E` has fit 1 and `N`
 * has fit 0.
 *
 * A wrong field would accuse a correct program, while an unknown one only makes the exam partial. So a tie that no name decides leaves
 * the field unknown. Each name gets at most one job, so callers ask for the surest fields first.
 */
export class FieldFinder {
  readonly #objects: readonly Args[];
  readonly #dialect: Dialect;
  readonly #names: readonly string[];
  readonly #found = new Map<FieldName, OwnField>();

  constructor(objects: readonly Args[], dialect: Dialect) {
    this.#objects = objects;
    this.#dialect = dialect;
    this.#names = [...new Set(objects.flatMap((args) => Object.keys(args)))];
  }

  /** The fields that their names would not have given. */
  get inferred(): readonly OwnField[] {
    return [...this.#found.values()].filter(
      ({ field, name, ...reading }) => name !== this.#named(field) || Object.keys(reading).length > 0,
    );
  }

  has(field: FieldName): boolean {
    return this.#found.has(field);
  }

  read(field: FieldName, args: Args): unknown {
    return args[this.#found.get(field)?.name ?? this.#named(field) ?? ''];
  }

  readNumber(field: FieldName, args: Args): number | undefined {
    const value = this.read(field, args);
    return typeof value === 'number' ? value : undefined;
  }

  /** Takes a field that another type of message has shown, if this one has its name and no such field yet. */
  adopt(own: OwnField): void {
    if (!this.#found.has(own.field) && this.#candidates(own.field).includes(own.name)) this.#found.set(own.field, own);
  }

  /**
   * Takes the name with the highest fit, from 0 to 1. A field with the paper's name gives way only to a perfect fit, because its wrong
   * values are more likely a mistake that the exam should report. If two other names fit equally, the field stays unknown.
   */
  find(field: FieldName, fitOf: (name: string) => number, minFit = 1): string | undefined {
    const fits = new Map(this.#candidates(field).map((name) => [name, fitOf(name)]));
    const named = [...fits.keys()].find((name) => name === this.#named(field));
    const needed = Math.max(named === undefined ? minFit : 1, ...fits.values());
    const best = [...fits.keys()].filter((name) => fits.get(name) === needed);
    const hinted = best.length > 1 ? best.filter((name) => hints[field]?.test(name)) : best;
    const name = hinted.length === 1 && !best.some((one) => one === named) ? hinted[0] : named;
    if (name !== undefined) this.#found.set(field, { field, name });
    return name;
  }

  /** Finds the field with the expected values, plus one of the `distances`. Returns that distance if the field fits. */
  findNumber(
    field: FieldName,
    expectations: readonly Expectation[],
    { minFit = 1, distances = [0] } = {},
  ): number | undefined {
    const known = expectations.filter(([, expected]) => expected !== undefined);
    const fitsOf = (name: string): readonly number[] =>
      distances.map((distance) => shareOf(known, ([args, expected = 0]) => (args[name] ?? 0) === expected + distance));
    const name = this.find(field, (one) => Math.max(...fitsOf(one)), minFit);
    const fits = name === undefined ? [] : fitsOf(name);
    return distances[fits.indexOf(Math.max(minFit, ...fits))];
  }

  /** The terms of the entries can be a list beside that of their commands. Each case has a place in that list, and its term. */
  findTermList(cases: readonly (readonly [args: Args, place: number, term: number | undefined])[]): void {
    const own = this.#found.get('entries');
    const termsIn = this.#names.find((name) =>
      cases.every(([{ [name]: list }, place, term]) => Array.isArray(list) && list[place] === term),
    );
    if (own !== undefined && termsIn !== undefined) this.#found.set('entries', { ...own, termsIn });
  }

  setOffset(field: FieldName, offset: number): void {
    const own = this.#found.get(field);
    if (own !== undefined && offset !== 0) this.#found.set(field, { ...own, offset });
  }

  /** `args` names the end of an empty log, whose index should be `index`. Many programs write -1 there and count from 1. */
  findEmptyMark(place: 'prevLog' | 'lastLog', args: Args | undefined, index: number | undefined): void {
    const own = this.#found.get(`${place}Index`);
    if (own === undefined || args === undefined || index === undefined) return;
    const [mark = index, term = 1] = [this.readNumber(own.field, args), this.readNumber(`${place}Term`, args)];
    if (mark !== index && mark <= 0 && term <= 0) this.#found.set(own.field, { ...own, empty: { mark, index } });
  }

  /** Finds the field that has one value in all of `yes`, and never that value in `no`. */
  findAnswer(
    field: FieldName,
    yes: readonly Args[],
    no: readonly Args[],
    isPossible: (name: string, value: unknown) => boolean = () => true,
  ): void {
    const named = this.#named(field);
    if (named !== undefined && this.#objects.some((args) => typeof args[named] === 'boolean')) {
      return this.adopt({ field, name: named });
    }
    const fitOf = (name: string): number => {
      const [value, ...others] = valuesOf(name, yes);
      if (value === undefined || others.length > 0 || valuesOf(name, no).includes(value)) return 0;
      if (!isPossible(name, value)) return 0;
      if (no.length === 0) return value === true || name === named ? 1 : 0;
      return fitAsYes(value);
    };
    const name = this.find(field, fitOf, answerFits.number);
    if (name === undefined || fitOf(name) === 0) return void this.#found.delete(field);
    const values = { yes: valuesOf(name, yes), no: valuesOf(name, no) };
    if (values.yes[0] !== true) this.#found.set(field, { field, name, values });
  }

  /** A mapping file wins: its name is the only candidate for its field, and none for another. */
  #candidates(field: FieldName): readonly string[] {
    const named = this.#named(field);
    if (named !== undefined && this.#dialect.isMapped(named)) return [named];
    const taken = [...this.#found.values()].map(({ name }) => name);
    const free = this.#names.filter((name) => !taken.includes(name) && !this.#dialect.isMapped(name));
    // If two fields of the paper have each other's values, the sender has swapped them by mistake.
    return free.filter((name) => named === undefined || name === named || this.#dialect.fieldOf(name) === undefined);
  }

  #named(field: FieldName): string | undefined {
    const fields = this.#dialect.fieldsOf(Object.fromEntries(this.#names.map((name) => [name, name])));
    const name =
      fields[field] ??
      (field === 'voteGranted' ? fields.success : field === 'leaderCommit' ? fields.commit : undefined);
    return typeof name === 'string' ? name : undefined;
  }
}

function valuesOf(name: string, objects: readonly Args[]): readonly unknown[] {
  return [...new Set(objects.map((args) => args[name] ?? null))];
}

export function shareOf<Item>(items: readonly Item[], isMet: (item: Item) => boolean): number {
  return items.length === 0 ? 0 : items.filter(isMet).length / items.length;
}
