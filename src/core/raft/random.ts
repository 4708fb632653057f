/**
 * The state of a pseudo-random number generator: four 32-bit integers, which each draw changes. It is plain data, so
 * a copy continues with the same numbers.
 *
 * The generator is Chris Doty-Humphrey's sfc32, seeded through splitmix32. It uses only integer arithmetic, so that every
 * JavaScript engine draws the same numbers.
 */
export interface Random {
  a: number;
  b: number;
  c: number;
  d: number;
}

const TWO_TO_32 = 4_294_967_296;

/**
 * Creates a generator. The same seed with different salts gives unrelated numbers, so each purpose can have its own. `seed` is
 * an unsigned 32-bit integer; a salt is a string or an integer up to 2^53.
 */
export function createRandom(seed: number, ...salts: readonly (string | number)[]): Random {
  let state = seed >>> 0;
  for (const salt of salts) {
    if (typeof salt === 'number') {
      state = absorb(absorb(absorb(state, 1), salt >>> 0), Math.floor(salt / TWO_TO_32) >>> 0);
    } else {
      state = absorb(absorb(state, 2), salt.length);
      for (let position = 0; position < salt.length; position++) state = absorb(state, salt.charCodeAt(position));
    }
  }
  const word = (): number => {
    state = (state + 0x9e3779b9) >>> 0;
    return scramble(state) | 0;
  };
  const random: Random = { a: word(), b: word(), c: word(), d: 1 };
  // The author of sfc32 recommends 12 rounds before the first draw, so that every bit of the seed affects every word.
  for (let round = 0; round < 12; round++) nextUint32(random);
  return random;
}

/** The next number, uniform in [0, 2^32). */
export function nextUint32(random: Random): number {
  // The state is signed, because JavaScript engines compute fastest with signed integers.
  const sum = (random.a + random.b + random.d) | 0;
  random.d = (random.d + 1) | 0;
  random.a = random.b ^ (random.b >>> 9);
  random.b = (random.c + (random.c << 3)) | 0;
  random.c = (((random.c << 21) | (random.c >>> 11)) + sum) | 0;
  return sum >>> 0;
}

/** A uniform integer in [0, limit), without bias. `limit` is an integer from 1 to 2^32. Lower values count as 1. */
export function below(random: Random, limit: number): number {
  if (limit <= 1) return 0;
  if (limit >= TWO_TO_32) return nextUint32(random);
  let draw = nextUint32(random);
  // Draws below 2^32 mod limit are discarded, because they would favour small results.
  while (draw < limit && draw < TWO_TO_32 % limit) draw = nextUint32(random);
  return draw % limit;
}

/** A uniform integer in [min, max), or `min` if the range is empty. */
export function between(random: Random, min: number, max: number): number {
  return min + below(random, max - min);
}

/** Returns true with that probability. It always takes one draw, so that later numbers do not depend on it. */
export function chance(random: Random, probability: number): boolean {
  return nextUint32(random) < probability * TWO_TO_32;
}

function absorb(state: number, word: number): number {
  return scramble((Math.imul(state ^ word, 0x01000193) + 0x9e3779b9) >>> 0);
}

/** The finaliser of splitmix32: a bijection in which each input bit affects every output bit. */
function scramble(word: number): number {
  let mixed = Math.imul(word ^ (word >>> 16), 0x21f0aaad);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
  return (mixed ^ (mixed >>> 15)) >>> 0;
}
