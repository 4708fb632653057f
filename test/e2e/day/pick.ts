import { below, type Random } from '../../../src/core/raft/random.ts';

export function pick<Item>(random: Random, items: readonly Item[]): Item | undefined {
  return items[below(random, items.length)];
}

export function pickByWeight<Item>(
  random: Random,
  choices: readonly (readonly [number, Item | false | '' | undefined])[],
): Item {
  const lots = choices.flatMap(([weight, item]) => (item ? Array.from({ length: weight }, () => item) : []));
  const item = pick(random, lots);
  if (item === undefined) throw new Error('No step is possible.');
  return item;
}
