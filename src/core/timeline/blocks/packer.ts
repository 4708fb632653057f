import type * as packedEvents from '../events/packed-events.ts';

export type Packer = typeof packedEvents;

/** Returns undefined while there is no packer. That costs memory, and changes no event and no view. */
export type GetPacker = () => Packer | undefined;

/** Loads the packer in the background, because the first script of the page does without its code. */
export function loadPacker(): GetPacker {
  let packer: Packer | undefined;
  import('../events/packed-events.ts').then(
    (loaded) => (packer = loaded),
    () => undefined,
  );
  return () => packer;
}
