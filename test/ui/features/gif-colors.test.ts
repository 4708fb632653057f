import { expect, it } from 'vitest';
import { encodeChanges } from '../../../src/ui/features/share/gif-colors.ts';

const colorOf = (red: number, green: number, blue: number): number =>
  new Uint32Array(Uint8Array.of(red, green, blue, 255).buffer)[0] ?? 0;

it('a label that has gone leaves the exact colour of a pale ground, beside white and hundreds of other colours', () => {
  const [ground, white, ink] = [colorOf(249, 250, 252), colorOf(255, 255, 255), colorOf(20, 20, 20)];
  const edges = Array.from({ length: 600 }, (_, place) => colorOf(place % 200, (place * 7) % 251, place % 97));
  const fill = (count: number, color: number): number[] => Array.from({ length: count }, () => color);
  const before = Uint32Array.from([ground, ...fill(50, ink), ...fill(1_100, ground)]);
  const after = Uint32Array.from([ground, ...fill(50, ground), ...fill(500, white), ...edges]);
  const { indexes, palette } = encodeChanges(after, before);
  const shownAt = (place: number): readonly number[] => palette[indexes[place] ?? -1] ?? [];
  expect(palette.length).toBeLessThanOrEqual(256);
  expect(indexes[0]).toBe(palette.length - 1);
  expect([shownAt(1), shownAt(51)]).toEqual([
    [249, 250, 252],
    [255, 255, 255],
  ]);
  const redErrors = edges.map((_, place) => Math.abs((shownAt(551 + place)[0] ?? Infinity) - (place % 200)));
  expect(Math.max(...redErrors)).toBeLessThan(24);
});
