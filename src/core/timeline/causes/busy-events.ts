// Searches that skip the packed blocks in which an actor has only idle heartbeats, without unpacking them.
import type { Block } from '../blocks/block.ts';
import { isIdle } from '../events/idle.ts';
import type { Timeline } from '../timeline.ts';

/** The index of the actor's nearest event that is not of an idle heartbeat, from `start` on towards earlier (-1) or later (1) events. */
export function findBusy({ blocks }: Timeline, actor: string, start: number, direction: -1 | 1): number | undefined {
  for (const block of direction < 0 ? blocks.all.toReversed() : blocks.all) {
    const offset = start - block.first;
    const isBehind = direction < 0 ? offset < 0 : offset >= blocks.blockEvents;
    if (isBehind || isKnownIdle(block, actor)) continue;
    // These events lack at most an idle end.
    const events = blocks.read(block, block.first);
    let place = direction < 0 ? Math.min(offset, events.length - 1) : Math.max(offset, 0);
    for (; place >= 0 && place < events.length; place += direction) {
      const timed = events[place];
      if (timed?.actor === actor && !isIdle(timed.event)) return block.first + place;
    }
  }
  return undefined;
}

/** The packed block with that index, if the actor has only idle heartbeats in it. */
export function findIdlePart(
  { blocks }: Timeline,
  index: number,
  actor: string,
): { readonly first: number; readonly last: number } | undefined {
  const block = blocks.blockOf(index);
  if (block === undefined || !isKnownIdle(block, actor)) return undefined;
  return { first: block.first, last: block.first + blocks.blockEvents - 1 };
}

function isKnownIdle({ events }: Block, actor: string): boolean {
  return !Array.isArray(events) && !events.busyActors.has(actor);
}
