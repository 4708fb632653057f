import { durationOf, percent } from '../../../core/base/text.ts';
import { below, between, chance, createRandom, type Random } from '../../../core/raft/random.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { ClientRequest } from './clients.ts';
import type { Cluster } from './cluster.ts';
import { othersThan } from './envelope.ts';
import { answers, read, serve, start, write } from './moves.ts';

export interface Faults {
  readonly canPause: boolean;
  readonly canRestart: boolean;
}

const PHASES = 6;
/** Few requests for each key keep the search for a linearization short, and the values small. */
const REQUESTS_PER_KEY = 30;

export function randomSize(seed: number): number {
  return seed % 2 === 0 ? 3 : 5;
}

/** Changes the fault a few times while clients use all nodes. Then it ends the faults, and reads all keys. */
export async function playRandomFaults(cluster: Cluster, seed: number, faults: Faults): Promise<void> {
  const { electionMs } = cluster.traits;
  const [random, requests] = [createRandom(seed, 'faults'), createRandom(seed, 'requests')];
  let count = 0;
  const load = async (forMs: number): Promise<void> => {
    for (const endMs = cluster.nowMs + forMs; cluster.nowMs < endMs; count += 1) {
      askAtRandom(cluster, requests, Math.floor(count / REQUESTS_PER_KEY));
      await cluster.wait(between(requests, 1, Math.ceil(Math.max(40, electionMs / 8))));
    }
  };
  await serve(cluster, write);
  for (let phase = 0; phase < PHASES; phase += 1) {
    const end = await inject(cluster, random, faults, seed + phase);
    await load((electionMs * between(random, 50, 200)) / 100);
    end();
    if (chance(random, 0.5)) {
      cluster.heal();
      await load(electionMs / 2);
    }
  }
  cluster.heal();
  await serve(cluster, read);
  const keys = new Set(cluster.clients.requests.map(({ operation }) => operation.key));
  await answers(cluster, ...[...keys].flatMap((key) => cluster.nodes.map((node) => read(cluster, node, key))));
}

function pick(random: Random, nodes: readonly NodeId[]): NodeId {
  return nodes[below(random, nodes.length)] ?? '';
}

function askAtRandom(cluster: Cluster, random: Random, key: number): ClientRequest {
  const { clients, nodes } = cluster;
  const [node, kind] = [pick(random, nodes), below(random, 5)];
  if (kind < 2) return read(cluster, node, key);
  const value = clients.newValue(key);
  if (kind < 4 || value === 1) return clients.ask(node, { type: 'write', key, value });
  return clients.ask(node, { type: 'cas', key, from: Math.max(1, value - between(random, 1, 2)), to: value });
}

/** Returns a function that ends a pause. The faults of the network stay. */
async function inject(cluster: Cluster, random: Random, faults: Faults, salt: number): Promise<() => void> {
  const { nodes, recording, traits } = cluster;
  const leader = nodes
    .filter((node) => recording.stateOf(node).role === 'leader')
    .sort((one, other) => recording.stateOf(other).term - recording.stateOf(one).term)[0];
  const [anyNode, hitsLeader, kind] = [
    pick(random, nodes),
    chance(random, 0.7),
    below(random, faults.canRestart ? 7 : 5),
  ];
  const target = hitsLeader ? (leader ?? anyNode) : anyNode;
  if (kind >= 5) await start(cluster, [target]);
  else if (kind === 4 && faults.canPause) {
    cluster.setPaused(target, true);
    return () => cluster.setPaused(target, false);
  } else if (kind === 3) {
    const delays = createRandom(salt, 'delays');
    const [maxMs, loss] = [Math.ceil(traits.electionMs / between(random, 2, 8)), between(random, 0, 3) / 10];
    recording.say(
      `Messages take up to ${durationOf(maxMs * 1_000)} and overtake each other. ${percent(loss)} are lost.`,
    );
    cluster.drawDelayMs = () => (chance(delays, loss) ? undefined : between(delays, 1, maxMs));
  } else {
    const partner = pick(random, othersThan(nodes, target));
    const minority = nodes.length > 3 && kind > 0 ? [target, partner] : [target];
    cluster.connect(minority, othersThan(nodes, ...minority));
  }
  return () => undefined;
}
