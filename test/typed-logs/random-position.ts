import { beginsWith, type Log } from '../../src/typed-logs/position.ts';
import { below, between, chance, type Random } from '../../src/raft/random.ts';

/** Logs whose terms rise and that obey Log Matching. Each term continues some earlier entry, and each node has some path. */
export function drawLogs(random: Random, nodes: number, maxEntries: number, terms: number): readonly Log[] {
  const paths: Log[] = [[]];
  for (let term = 1; term <= terms; term += 1) {
    if (chance(random, 0.15)) continue;
    let path = paths[below(random, paths.length)] ?? [];
    for (let count = between(random, 1, 3); count > 0 && path.length < maxEntries; count -= 1) {
      path = [...path, term];
      paths.push(path);
    }
  }
  // Logs that end in different branches make elections hard.
  const tips = paths.filter((path) => !paths.some((other) => other.length > path.length && beginsWith(other, path)));
  return Array.from({ length: nodes }, (_, node) => {
    const tip = chance(random, 0.8) ? tips[node] : undefined;
    return tip ?? paths[below(random, paths.length)] ?? [];
  });
}
