import { below, type Random } from '../../raft/random.ts';

/** Draws a uniform integer from `min` to `max`, both included. */
export function drawInteger(random: Random, min: number, max: number): number {
  return min + below(random, max - min + 1);
}

/** Throws if there are no items. */
export function pick<Item>(random: Random, items: readonly Item[]): Item {
  const item = items[below(random, items.length)];
  if (item === undefined) throw new RangeError('There is nothing to pick from.');
  return item;
}

/** Picks `min` to `max` items, or all if there are fewer, and keeps their order. */
export function pickSome<Item>(random: Random, items: readonly Item[], min: number, max: number): Item[] {
  let missing = Math.min(items.length, drawInteger(random, min, Math.max(min, max)));
  return items.filter((_, position) => {
    const isPicked = below(random, items.length - position) < missing;
    if (isPicked) missing -= 1;
    return isPicked;
  });
}

/** Distributes the items over groups, of which some may be empty. */
export function distribute<Item>(random: Random, items: readonly Item[], count: number): Item[][] {
  const groups = Array.from({ length: count }, (): Item[] => []);
  for (const item of items) groups[below(random, count)]?.push(item);
  return groups;
}

export function shuffle<Item>(random: Random, items: readonly Item[]): Item[] {
  const left = [...items];
  return items.flatMap(() => left.splice(below(random, left.length), 1));
}
