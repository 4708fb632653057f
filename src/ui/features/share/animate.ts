import { GIFEncoder } from 'gifenc';
import type { Playground } from '../../state/store.ts';
import type { Drawer, Stretch } from './draw-picture.tsx';
import { rasterize } from '../../widgets/picture.ts';
import { spacingOf } from '../../../core/timeline/view/spacing.ts';
import { type Animated, listFrames } from './frames.ts';
import { encodeChanges } from './gif-colors.ts';
import { PastEvents } from './past-events.ts';

/** The last frame stays for a moment before the animation starts again. */
const LAST_FRAME_MS = 1_500;

/**
 * Draws the ring during a stretch of time as an animated GIF. `onProgress` gets the share that is done, 0 to 1. Rejects if the
 * animation would be too long, or if the page no longer knows its start. The remark says which events it lacks.
 */
export async function animateRing(
  drawer: Drawer,
  playground: Playground,
  stretch: Animated,
  onProgress: (share: number) => void,
  signal: AbortSignal,
): Promise<{ readonly file: Blob; readonly remark: string | undefined }> {
  const frames = listFrames(spacingOf(playground.liveTimeline), stretch);
  const past = new PastEvents(playground);
  const count = frames.length;
  const gif = GIFEncoder();
  let before: Uint32Array | undefined;
  let remark: string | undefined;
  onProgress(0);
  for (const [frame, { shownUs, lastsMs }] of frames.entries()) {
    const moment = await past.showMoment(shownUs, signal);
    remark ??= moment.remark;
    const { width, height, pixels } = await pixelsOf(drawer, moment.shown, stretch);
    const delay = frame === count - 1 ? LAST_FRAME_MS : lastsMs;
    const { indexes, palette } = encodeChanges(pixels, before);
    const transparentIndex = palette.length - 1;
    gif.writeFrame(indexes, width, height, { palette, delay, transparent: true, transparentIndex, dispose: 1 });
    before = pixels;
    onProgress((frame + 1) / count);
  }
  gif.finish();
  return { file: new Blob([gif.bytes()], { type: 'image/gif' }), remark };
}

async function pixelsOf(drawer: Drawer, moment: Playground, stretch: Stretch) {
  const canvas = await rasterize(drawer.draw('ring', moment, stretch), 1);
  const { width, height } = canvas;
  const data = canvas.getContext('2d')?.getImageData(0, 0, width, height).data;
  if (data === undefined) throw new Error('The browser cannot draw this picture.');
  return { width, height, pixels: new Uint32Array(data.buffer) };
}
