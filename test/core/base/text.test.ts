import { expect, it } from 'vitest';
import { byteRange, shownDelay } from '../../../src/core/timeline/describe/words.ts';
import {
  byteCount,
  countOf,
  durationOf,
  listFew,
  milliseconds,
  momentOf,
  oneLine,
  pluralize,
} from '../../../src/core/base/text.ts';

it('numbers in texts have commas between thousands, and are otherwise unchanged', () => {
  expect([0, 7, 999, 1_000, 12_345, 1_234_567, 1_000.5, 0.1234, 4_294_967_295].map(countOf)).toEqual([
    '0',
    '7',
    '999',
    '1,000',
    '12,345',
    '1,234,567',
    '1,000.5',
    '0.1234',
    '4,294,967,295',
  ]);
  expect(pluralize(1_016, 'message')).toBe('1,016 messages');
  expect(byteCount(65_536)).toBe('65,536 bytes');
  expect(byteRange(4_096, 1_024)).toBe('bytes 4,097 to 5,120');
  expect(milliseconds(1_250_000)).toBe('1,250 ms');
  expect(shownDelay({ meanMs: 2_000, spreadMs: 1_000 })).toBe('2,000 ± 1,000 ms');
});

it('a shortened list never hides a single item', () => {
  expect(listFew(['a', 'b'], 2)).toEqual(['a', 'b']);
  expect(listFew(['a', 'b', 'c'], 2)).toEqual(['a', 'b', 'c']);
  expect(listFew(['a', 'b', 'c', 'd'], 2)).toEqual(['a', 'b', '2 more']);
});

it.each(['😀', '🇫🇮', '👩‍🔬', 'e\u0301'])('a line is not cut inside %s', (letter) => {
  const text = `a${letter.repeat(9)}`;
  for (let most = 1; most < 9; most++) expect(oneLine(text, most)).toMatch(new RegExp(`^a(?:${letter})*…$`, 'u'));
});

it.each([
  [1.25, '1.25 s', '1.25 s'],
  [3_599.5, '3599.50 s', '3599.50 s'],
  [3_600, '1 h 0 min', '1 h 0 min 0.00 s'],
  [7_499.999, '2 h 4 min', '2 h 5 min 0.00 s'],
  [86_701.25, '1 day 0 h', '1 day 0 h 5 min 1.25 s'],
  [25_919_484.59, '299 days 23 h', '299 days 23 h 51 min 24.59 s'],
])('%d s are the duration “%s” and the moment “%s”', (seconds, duration, moment) => {
  const us = Math.round(seconds * 1e6);
  expect([durationOf(us), momentOf(us, 2)]).toEqual([duration, moment]);
});
