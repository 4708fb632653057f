import fc from 'fast-check';
import { expect, test } from 'vitest';
import { isPlain, shortenCommand } from '../../../../src/play/narration/names/shorten.ts';

test('a shortened command keeps the end of its key and the start of its value', () => {
  expect(shortenCommand('grade=A', 7)).toBe('grade=A');
  expect(shortenCommand('temperature-sensor-2=21', 12)).toBe('temp…or-2=21');
  expect(shortenCommand('k=a value of some length', 12)).toBe('k=a value o…');
  expect(shortenCommand('del temperature-2', 9)).toBe('del …re-2');
});

test('a shortened command fits, and no character is cut in two', () => {
  const text = fc.string({ unit: 'grapheme', maxLength: 30 });
  fc.assert(
    fc.property(text, text, fc.integer({ min: 5, max: 20 }), (key, value, letters) => {
      const short = shortenCommand(`${key}=${value}`, letters);
      expect(Array.from(short).length).toBeLessThanOrEqual(letters);
      expect(() => encodeURIComponent(short)).not.toThrow();
    }),
  );
});

test('a text whose letters differ in width is left to the browser to clip', () => {
  expect(['k1=v…', '鍵=値', 'a\tb'].map(isPlain)).toEqual([true, false, false]);
});
