/** The bytes that the search compares at once. */
const BLOCK = 4;
const HASH_BITS = 18;
/** From this size on, it pays to find out first which blocks are rare in the text. */
const LARGE_BYTES = 1024 * 1024;
const SAMPLED_BLOCKS = 30_000;

interface Word {
  readonly text: string;
  /** The block at each of its places. */
  readonly blocks: Int32Array;
}

interface Index {
  /** For each hash, 1 if a word is listed under it. */
  readonly marks: Uint8Array;
  /** For each hash, a place in `lists`, or 0. */
  readonly slots: Uint16Array;
  readonly lists: readonly (readonly { readonly word: Word; readonly offset: number }[])[];
}

/**
 * Finds many words in bytes. It looks up a block of the text every few bytes, in steps so short that it cannot pass a word. Each word is
 * listed under those of its blocks that are rarest in the text. So the time hardly depends on how many words there are.
 */
export class WordSearch {
  readonly #words: readonly Word[];
  readonly #step: number;
  readonly #candidates = new Int32Array(8192);
  #index: Index | undefined;
  #isTuned = false;

  /** The longer the shortest word is, the faster is the search. */
  constructor(words: readonly string[]) {
    const encoder = new TextEncoder();
    this.#words = [...new Set(words)].map((text) => {
      const bytes = encoder.encode(text);
      if (bytes.length < BLOCK) throw new RangeError(`"${text}" is shorter than ${BLOCK} bytes.`);
      const view = viewOf(bytes);
      const blocks = Int32Array.from({ length: bytes.length - BLOCK + 1 }, (_, at) => view.getInt32(at, true));
      return { text, blocks };
    });
    this.#step = Math.min(...this.#words.map(({ blocks }) => blocks.length));
  }

  /** Returns the places where each word begins. Words that are not there are absent. */
  find(bytes: Uint8Array): ReadonlyMap<string, readonly number[]> {
    const view = viewOf(bytes);
    if (this.#index === undefined || (bytes.length >= LARGE_BYTES && !this.#isTuned)) {
      this.#index = this.#buildIndex(view);
      this.#isTuned = bytes.length >= LARGE_BYTES;
    }
    const { marks } = this.#index;
    const step = this.#step;
    const found = new Map<string, number[]>();
    const end = bytes.length - BLOCK + 1;
    const stretch = this.#candidates.length * step;
    for (let from = 0; from < end; from += stretch) {
      const count = findCandidates(view, marks, from, Math.min(end, from + stretch), step, this.#candidates);
      addWords(view, this.#index, this.#candidates.subarray(0, count), found);
    }
    return found;
  }

  #buildIndex(text: DataView): Index {
    const counts = new Uint16Array(2 ** HASH_BITS);
    const distance = Math.ceil(text.byteLength / SAMPLED_BLOCKS);
    for (let at = 0; at + BLOCK <= text.byteLength; at += distance) {
      const hash = hashOf(text.getInt32(at, true));
      counts[hash] = (counts[hash] ?? 0) + 1;
    }
    const marks = new Uint8Array(2 ** HASH_BITS);
    const slots = new Uint16Array(2 ** HASH_BITS);
    const lists: Index['lists'][number][number][][] = [[]];
    for (const word of this.#words) {
      const countAt = (offset: number): number => counts[hashOf(word.blocks[offset] ?? 0)] ?? 0;
      // Wherever the word begins, the search sees all blocks of one of these series.
      for (let first = 0; first < this.#step; first += 1) {
        let offset = first;
        for (let at = first; at < word.blocks.length; at += this.#step) if (countAt(at) < countAt(offset)) offset = at;
        const block = word.blocks[offset] ?? 0;
        const hash = hashOf(block);
        marks[hash] = 1;
        if (slots[hash] === 0) slots[hash] = lists.push([]) - 1;
        lists[slots[hash] ?? 0]?.push({ word, offset });
      }
    }
    return { marks, slots, lists };
  }
}

/** Collects the places whose block can be that of a word, and returns their number. Most of the time is spent in this loop. */
function findCandidates(
  view: DataView,
  marks: Uint8Array,
  from: number,
  to: number,
  step: number,
  places: Int32Array,
): number {
  let count = 0;
  for (let at = from; at < to; at += step) {
    // This is `hashOf`. The call would make the loop half as fast.
    if (marks[Math.imul(view.getInt32(at, true), 0x2c1b3c6d) >>> 14] === 0) continue;
    places[count] = at;
    count += 1;
  }
  return count;
}

function addWords(view: DataView, { slots, lists }: Index, candidates: Int32Array, found: Map<string, number[]>): void {
  const size = view.byteLength;
  for (const at of candidates) {
    for (const { word, offset } of lists[slots[hashOf(view.getInt32(at, true))] ?? 0] ?? []) {
      const start = at - offset;
      if (start < 0 || start + word.blocks.length + BLOCK - 1 > size || !isAt(view, start, word.blocks)) continue;
      const places = found.get(word.text);
      if (places === undefined) found.set(word.text, [start]);
      else places.push(start);
    }
  }
}

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
const hashOf = (block: number): number => Math.imul(block, 0x2c1b3c6d) >>> (32 - HASH_BITS);

function isAt(view: DataView, start: number, blocks: Int32Array): boolean {
  for (let at = blocks.length - 1; at > 0; at -= BLOCK) {
    if (view.getInt32(start + at, true) !== blocks[at]) return false;
  }
  return view.getInt32(start, true) === blocks[0];
}
