import { beginsWith, type Log, type TypedLogs, rankOf } from '../../../src/learn/typed-logs/typed-logs.ts';
import { below, between, chance, type Random } from '../../../src/core/raft/random.ts';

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

/** Plays random terms of Raft, and tells the logs and most facts at their end. So the result is possible. */
export function drawState(random: Random, count: number): TypedLogs {
  const nodes = Array.from({ length: count }, () => ({ log: [] as Log, term: 0, commitIndex: 0, isLeader: false }));
  for (let term = 1, last = between(random, 1, 9); term <= last; term += 1) {
    const leader = nodes[below(random, count)];
    if (leader === undefined) continue;
    const present = nodes.filter((node) => node === leader || chance(random, 0.65));
    for (const node of present) Object.assign(node, { term, isLeader: false });
    if (present.filter(({ log }) => rankOf(log) <= rankOf(leader.log)).length <= count / 2) continue;
    leader.isLeader = true;
    leader.log = [...leader.log, ...Array.from({ length: below(random, 3) }, () => term)];
    const sent = present.map((node) => ({
      node,
      log: node === leader ? leader.log : leader.log.slice(0, below(random, leader.log.length + 2)),
    }));
    const stored = sent.map(({ log }) => log.length).sort((one, other) => other - one)[Math.floor(count / 2)] ?? 0;
    if (leader.log[stored - 1] === term) leader.commitIndex = stored;
    for (const { node, log } of sent) {
      if (!beginsWith(node.log, log)) node.log = log;
      node.commitIndex = Math.max(node.commitIndex, Math.min(leader.commitIndex, log.length));
    }
  }
  return {
    nodes: nodes.map(({ log, term, commitIndex, isLeader }, node) => ({
      name: `n${node + 1}`,
      log,
      isDown: false,
      ...(chance(random, 0.8) && { term, ...(isLeader && { isLeader }) }),
      ...(chance(random, 0.6) && { commitIndex }),
    })),
  };
}
