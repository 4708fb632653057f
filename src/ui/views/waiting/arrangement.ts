import type { Emphasis } from '../../state/emphasis.ts';
import type { Point, Scene } from '../stage/geometry.ts';
import { faceOf, measureFace } from './chip-face.ts';
import { assignSlots, NARROW_WIDTH, placeCount, type Slots } from './chip-slots.ts';
import type { Waiting } from './use-waiting.ts';

/** The badge of the messages to one receiver that have no chip. */
export interface Count {
  readonly to: string;
  readonly at: Point;
  /** `+2` beside chips, otherwise `2`. */
  readonly label: string;
  readonly total: number;
}

/** The places of all waiting messages on a stage. */
export interface Arrangement {
  readonly scene: Scene;
  readonly waiting: readonly Waiting[];
  readonly slots: Slots;
  readonly counts: readonly Count[];
}

interface ArrangeOptions {
  readonly before?: Arrangement | undefined;
  readonly pointer?: Point | undefined;
  readonly labels?: Emphasis['labels'];
  /** True if the list is at hand, so that a narrow stage needs only badges. */
  readonly hasList?: boolean;
}

export function arrange(
  scene: Scene,
  waiting: readonly Waiting[],
  { before, pointer, labels, hasList = false }: ArrangeOptions = {},
): Arrangement {
  const hasChips =
    scene.signs === undefined && scene.isGliding !== true && !(hasList && scene.box.width < NARROW_WIDTH);
  const requests = (hasChips ? waiting : []).map(({ sent, change }) => ({
    messageId: sent.messageId,
    to: sent.to,
    width: measureFace(faceOf(sent, labels, change)),
  }));
  const slots = assignSlots(scene, requests, before?.scene === scene ? before.slots : undefined, pointer);
  const counts = [...scene.places.keys()].flatMap((to) => {
    const all = waiting.filter(({ sent }) => sent.to === to);
    const rest = all.filter(({ sent }) => !slots.has(sent.messageId)).length;
    const at = placeCount(scene, to);
    return rest === 0 || at === undefined
      ? []
      : { to, at, label: `${rest < all.length ? '+' : ''}${rest}`, total: all.length };
  });
  return { scene, waiting, slots, counts };
}
