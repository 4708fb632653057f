import { fatalWords, spellInGlog, warningWords } from './alarms.ts';
import { WordSearch } from './word-search.ts';

/** Parts of the lines that are needed from a large log. */
export interface LogWords {
  /** Each line with one of these is needed. */
  readonly words: readonly string[];
  /** If one of these is in thousands of lines, a sample of them is enough. */
  readonly frequentWords: readonly string[];
}

/** A place in a line that is kept. */
export interface Choice {
  readonly at: number;
  /** It has one of the `words`. */
  readonly isNeeded: boolean;
  /** A stack of Go can follow. */
  readonly isGoCrash: boolean;
  /** How many warnings it stands for. */
  readonly weight: number;
}

/** Finds the records of journald whose message is a list of bytes. Their words can be read only then. */
const BYTE_LIST_WORD = '"MESSAGE":[';
/** A log up to this size is not sampled. */
const UNSAMPLED_BYTES = 4 * 1024 * 1024;
/** So many lines with a word are kept before the sampling begins, and about as many after that. */
const SAMPLE_LINES = 1000;
const MIN_SAMPLE_LINES_A_PART = 20;
/** So much of both ends of a part tells its loggers. */
const END_BYTES = 256 * 1024;

/** Chooses the lines of large logs that are read. */
export class LineChooser {
  readonly #kinds = new Map<string, 'needed' | 'frequent' | 'warning'>();
  /** With and without the words of glog. They are mostly digits, which slow the search of other logs. */
  readonly #searches = new Map<boolean, WordSearch>();

  constructor({ words, frequentWords }: LogWords) {
    const lists = [
      ['frequent', [...frequentWords, ...fatalWords, ...spellInGlog('F')]],
      ['warning', [...warningWords, ...spellInGlog('W'), ...spellInGlog('E')]],
      ['needed', [...words, BYTE_LIST_WORD]],
    ] as const;
    for (const [kind, list] of lists) {
      // An outer logger escapes the quotes.
      for (const word of list) this.#kinds.set(word, kind).set(word.replaceAll('"', '\\"'), kind);
    }
  }

  hasWord(bytes: Uint8Array): boolean {
    return this.#find(bytes).size > 0;
  }

  /**
   * Chooses from a part of a log of `sizeBytes`, in the order of the lines. `counts` holds how often each word was in the parts before.
   * `isSampled`: lines with a frequent word are left out.
   */
  choose(
    bytes: Uint8Array,
    sizeBytes: number,
    counts: Map<string, number>,
  ): { readonly choices: readonly Choice[]; readonly isSampled: boolean } {
    const share = Math.max(MIN_SAMPLE_LINES_A_PART, Math.ceil((SAMPLE_LINES * bytes.length) / sizeBytes));
    let isSampled = false;
    const choices = [...this.#find(bytes)].flatMap(([word, places]) => {
      const kind = this.#kinds.get(word);
      const isNeeded = kind === 'needed';
      const isGoCrash = word === 'panic: ' || word === 'fatal error: ';
      const before = counts.get(word) ?? 0;
      counts.set(word, before + places.length);
      const most = isNeeded || sizeBytes <= UNSAMPLED_BYTES ? Infinity : Math.max(share, SAMPLE_LINES - before);
      isSampled ||= kind === 'frequent' && places.length > most;
      return sample(places, most).map(([at, count]) => ({
        at,
        isNeeded,
        isGoCrash,
        weight: kind === 'warning' ? count : 1,
      }));
    });
    return { choices: choices.sort((one, other) => one.at - other.at), isSampled };
  }

  #find(bytes: Uint8Array): ReadonlyMap<string, readonly number[]> {
    const ends = [bytes.subarray(0, END_BYTES), bytes.subarray(-END_BYTES)];
    const isGlog = ends.some((end) => /[IWEF]\d{4,8} \d\d:/.test(new TextDecoder().decode(end)));
    const search =
      this.#searches.get(isGlog) ??
      new WordSearch([...this.#kinds.keys()].filter((word) => isGlog || !/^[WEF]\d{4}/.test(word)));
    this.#searches.set(isGlog, search);
    return search.find(bytes);
  }
}

/** Returns the first place, some from all over, and the last ones, each with the number of places that it stands for. */
function sample(places: readonly number[], most: number): readonly (readonly [number, number])[] {
  if (places.length <= most) return places.map((at) => [at, 1]);
  const half = Math.floor(most / 2);
  const startOf = (stretch: number): number => Math.floor((stretch * (places.length - half)) / half);
  const spread = Array.from({ length: half }, (_, stretch) => {
    const count = startOf(stretch + 1) - startOf(stretch);
    // Even steps would meet only one of several messages that take turns.
    const offset = Math.floor(((stretch * stretch * Math.SQRT2) % 1) * count);
    return [places[startOf(stretch) + offset] ?? 0, count] as const;
  });
  return [...spread, ...sample(places.slice(-half), half)];
}
