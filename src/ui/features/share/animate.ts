import { applyPalette, GIFEncoder, quantize } from 'gifenc';
import type { Playground } from '../../state/store.ts';
import type { Drawer, Stretch } from './draw-picture.tsx';
import { rasterize } from '../../widgets/picture.ts';
import { spacingOf } from '../../../core/timeline/view/spacing.ts';
import { type Animated, listFrames } from './frames.ts';

/** The last frame stays for a moment before the animation starts again. */
const LAST_FRAME_MS = 1_500;
/** The most colours of a GIF, without the transparent one. */
const MAX_COLORS = 255;

/**
 * Draws the ring during a stretch of time as an animated GIF. `onProgress` gets the share that is done, 0 to 1. Rejects if the
 * animation would be too long.
 */
export async function animateRing(
  drawer: Drawer,
  playground: Playground,
  stretch: Animated,
  onProgress: (share: number) => void,
  signal: AbortSignal,
): Promise<Blob> {
  const { timeline } = playground;
  const frames = listFrames(spacingOf(timeline), stretch);
  const count = frames.length;
  const gif = GIFEncoder();
  let before: Uint32Array | undefined;
  for (const [frame, { shownUs, lastsMs }] of frames.entries()) {
    signal.throwIfAborted();
    const cursor = Math.max(timeline.first, timeline.indexAt(shownUs));
    const moment = { ...playground, cursor, view: timeline.viewAfter(cursor), shownUs };
    const { width, height, pixels } = await pixelsOf(drawer, moment, stretch);
    const delay = frame === count - 1 ? LAST_FRAME_MS : lastsMs;
    const { indexes, palette } = encodeChanges(pixels, before);
    const transparentIndex = palette.length - 1;
    gif.writeFrame(indexes, width, height, { palette, delay, transparent: true, transparentIndex, dispose: 1 });
    before = pixels;
    onProgress((frame + 1) / count);
  }
  gif.finish();
  return new Blob([gif.bytes()], { type: 'image/gif' });
}

async function pixelsOf(drawer: Drawer, moment: Playground, stretch: Stretch) {
  const canvas = await rasterize(drawer.draw('ring', moment, stretch), 1);
  const { width, height } = canvas;
  const data = canvas.getContext('2d')?.getImageData(0, 0, width, height).data;
  if (data === undefined) throw new Error('The browser cannot draw this picture.');
  return { width, height, pixels: new Uint32Array(data.buffer) };
}

/** Pixels that are the same as before get the last colour of the palette, which is transparent. */
function encodeChanges(pixels: Uint32Array, before: Uint32Array | undefined) {
  const places: number[] = [];
  for (let place = 0; place < pixels.length; place += 1) if (pixels[place] !== before?.[place]) places.push(place);
  const changed = new Uint8Array(Uint32Array.from(places, (place) => pixels[place] ?? 0).buffer);
  const colors = places.length === 0 ? [] : quantize(changed, MAX_COLORS);
  const colorIndexes = places.length === 0 ? [] : applyPalette(changed, colors);
  const indexes = new Uint8Array(pixels.length).fill(colors.length);
  for (const [position, place] of places.entries()) indexes[place] = colorIndexes[position] ?? 0;
  return { indexes, palette: [...colors, [0, 0, 0]] };
}
