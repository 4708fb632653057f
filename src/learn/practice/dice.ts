import { below, between, createRandom, type Random } from '../../core/raft/random.ts';

/** The random draws of questions. Shared links depend on them, so they do not use the fuzzer's, which may change. */
export class Dice {
  readonly #random: Random;

  constructor(seed: number, ...salts: readonly (string | number)[]) {
    this.#random = createRandom(seed, 'practice', ...salts);
  }

  /** Both limits are included. */
  roll(min: number, max: number): number {
    return between(this.#random, min, max + 1);
  }

  pick<Item>(one: Item, other: Item): Item {
    return this.roll(0, 1) === 0 ? one : other;
  }

  shuffle<Item>(items: readonly Item[]): readonly Item[] {
    const shuffled: Item[] = [];
    for (const item of items) shuffled.splice(below(this.#random, shuffled.length + 1), 0, item);
    return shuffled;
  }
}
