import { applyPalette, quantize } from 'gifenc';

/** The most colours of a GIF, without the transparent one. */
const MAX_COLORS = 255;
/** The most colours that stay exact. */
const MAX_EXACT_COLORS = 64;

/**
 * Returns the palette of a frame, and the place of each pixel in it. Pixels that are the same as before get the last colour, which is
 * transparent.
 *
 * The quantizer joins similar colours, such as white and a pale ground, and their mean differs from frame to frame. A label that has
 * gone would then stay as a ghost in another shade. So the most frequent colours, which are those of areas, stay exact.
 */
export function encodeChanges(
  pixels: Uint32Array,
  before: Uint32Array | undefined,
): { readonly indexes: Uint8Array; readonly palette: number[][] } {
  const changed: number[] = [];
  const counts = new Map<number, number>();
  for (let place = 0; place < pixels.length; place += 1) {
    const color = pixels[place] ?? 0;
    if (color === before?.[place]) continue;
    changed.push(place);
    counts.set(color, (counts.get(color) ?? 0) + 1);
  }
  const frequent = [...counts].sort(([, one], [, other]) => other - one).slice(0, MAX_EXACT_COLORS);
  const exact = new Map(frequent.map(([color], index) => [color, index]));
  const colors = changed.map((place) => pixels[place] ?? 0);
  const rare = toBytes(colors.filter((color) => !exact.has(color)));
  const joined = rare.length === 0 ? [] : quantize(rare, MAX_COLORS - exact.size);
  const joinedIndexes = applyPalette(rare, joined);
  const palette = [...frequent.map(([color]) => [...toBytes([color]).subarray(0, 3)]), ...joined, [0, 0, 0]];
  const indexes = new Uint8Array(pixels.length).fill(palette.length - 1);
  let nextRare = 0;
  for (const place of changed) {
    indexes[place] = exact.get(pixels[place] ?? 0) ?? exact.size + (joinedIndexes[nextRare++] ?? 0);
  }
  return { indexes, palette };
}

function toBytes(colors: readonly number[]): Uint8Array {
  return new Uint8Array(Uint32Array.from(colors).buffer);
}
