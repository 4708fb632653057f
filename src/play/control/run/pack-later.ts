import type { Timeline } from '../../../core/timeline/timeline.ts';

/** The pause between two steps, in real milliseconds. A full timeline needs about 25 steps. */
const PACK_EVERY_MS = 250;

/** A replay packs no block, because a person waits for it. That happens here afterwards, in steps that leave the picture smooth. */
export function packLater(timeline: Timeline): void {
  const step = (): void => void setTimeout(() => timeline.packOlder() && step(), PACK_EVERY_MS);
  // A timeline does without its packer until that has loaded.
  import('../../../core/timeline/events/packed-events.ts').then(step, () => undefined);
}
