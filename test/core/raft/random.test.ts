import { expect, test } from 'vitest';
import { below, between, chance, createRandom, nextUint32 } from '../../../src/core/raft/random.ts';
import type { Random } from '../../../src/core/raft/random.ts';

const draws = (random: Random, count: number): number[] => Array.from({ length: count }, () => nextUint32(random));

test('the same seed and salts give the same numbers on every machine', () => {
  expect(draws(createRandom(1), 4)).toEqual(draws(createRandom(1), 4));
  // Pinned: a change here changes every recorded run.
  expect(draws(createRandom(42, 'n1', 7), 4)).toMatchInlineSnapshot(`
    [
      1199768657,
      2429545737,
      2985974465,
      1098477035,
    ]
  `);
});

test('another seed or salt gives other numbers', () => {
  const firsts = [
    createRandom(1),
    createRandom(2),
    createRandom(1, 'a'),
    createRandom(1, 'b'),
    createRandom(1, 'a', 'b'),
    createRandom(1, 'ab'),
    createRandom(1, 1),
    createRandom(1, '1'),
    createRandom(1, 1 + 2 ** 32),
  ].map(nextUint32);
  expect(new Set(firsts).size).toBe(firsts.length);
});

test('a copy of a generator continues like the original', () => {
  const random = createRandom(3);
  draws(random, 10);
  const copy = structuredClone(random);
  expect(draws(copy, 10)).toEqual(draws(random, 10));
});

test('below returns uniform numbers under its limit', () => {
  const random = createRandom(4);
  const counts = [0, 0, 0, 0, 0];
  for (let draw = 0; draw < 50_000; draw++) {
    const value = below(random, 5);
    counts[value] = (counts[value] ?? 0) + 1;
  }
  expect(counts).toHaveLength(5);
  for (const count of counts) expect(Math.abs(count - 10_000)).toBeLessThan(400);
});

test('below covers the whole range of 2^32 and returns 0 for an empty one', () => {
  const random = createRandom(5);
  expect(below(random, 2 ** 32)).toBe(nextUint32(createRandom(5)));
  expect(below(random, 1)).toBe(0);
  expect(below(random, 0)).toBe(0);
});

test('between includes its minimum, excludes its maximum, and returns the minimum for an empty range', () => {
  const random = createRandom(6);
  const seen = new Set(Array.from({ length: 200 }, () => between(random, 3, 6)));
  expect([...seen].sort((a, b) => a - b)).toEqual([3, 4, 5]);
  expect(between(random, 9, 9)).toBe(9);
});

test('chance is never true at 0, always at 1, and as often as expected in between', () => {
  const random = createRandom(7);
  let hits = 0;
  for (let draw = 0; draw < 10_000; draw++) {
    expect(chance(random, 0)).toBe(false);
    expect(chance(random, 1)).toBe(true);
    if (chance(random, 0.3)) hits++;
  }
  expect(Math.abs(hits - 3_000)).toBeLessThan(200);
});
