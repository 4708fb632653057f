import type { LogPlace, NodeId } from '../../../../src/core/raft/types.ts';
import { Simulator } from '../../../../src/core/sim/simulator.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import type { Action } from '../../../../src/core/run/action.ts';
import { CLIENTS, linksAmong } from '../../../../src/core/run/links.ts';
import type { Run } from '../../../../src/core/run/run.ts';

// The oracle: it continues a copy of a run in the simulator, and watches what the nodes do. It uses neither the view nor the account.

const TIMEOUTS = 50;

/** A copy of the run at that moment, after its actions and before its events. A run by hand continues on the running clock. */
export function copyAt({ seed, config, actions }: Run, atUs: number): Simulator {
  const simulator = new Simulator({ seed, config });
  for (const timed of actions.filter((one) => one.atUs <= atUs)) {
    simulator.advance(timed.atUs);
    simulator.act(timed.action);
  }
  simulator.advance(atUs);
  if (simulator.world.byHand === true) simulator.act({ type: 'set-by-hand', isOn: false });
  simulator.takeEvents();
  return simulator;
}

/** The longest election timeout of the nodes, in true microseconds. */
function timeoutUsOf({ world }: Simulator): number {
  const all = Object.values(world.machines).map(
    ({ timing, clock }) => timing.electionTimeoutMs.max / Math.max(0.5, 1 + clock.driftPpm / 1e6),
  );
  return Math.round(Math.max(...all) * 1_000);
}

/** Plays in short steps for that many election timeouts, or until `step` returns true. */
function play(simulator: Simulator, timeouts: number, step: (events: readonly TimelineEvent[]) => boolean): void {
  const timeoutUs = timeoutUsOf(simulator);
  const endUs = simulator.nowUs + timeouts * timeoutUs;
  while (!step(simulator.takeEvents()) && simulator.nowUs < endUs) {
    simulator.advance(simulator.nowUs + Math.ceil(timeoutUs / 30));
  }
}

/** The outcome of writes to every node that leads. */
export interface Probed {
  /** The leaders that committed a command which they got during the probe. */
  readonly writers: ReadonlySet<NodeId>;
  /** The highest index that each node committed as the leader that it was at the start. */
  readonly commits: ReadonlyMap<NodeId, number>;
  readonly elections: number;
}

/** Keeps sending writes to all leaders, until `isEnough`. They are deletes, because a full store still takes those. */
export function probe(simulator: Simulator, isEnough: (probed: Probed) => boolean): Probed {
  const { nodes } = simulator.world;
  const toClients = nodes.flatMap((node) => [
    { from: node, to: CLIENTS },
    { from: CLIENTS, to: node },
  ]);
  simulator.act({ type: 'heal', links: toClients });
  const firstTerms = new Map(
    [...simulator.nodes].flatMap(([id, { core }]) => (core.role === 'leader' ? [[id, core.term] as const] : [])),
  );
  const probed = { writers: new Set<NodeId>(), commits: new Map<NodeId, number>(), elections: 0 };
  const appended = new Map<NodeId, number>();
  const sent = new Map<NodeId, { term: number; atUs: number }>();
  let count = 0;
  play(simulator, TIMEOUTS, (events) => {
    for (const { actor, event } of events) {
      if (event.type === 'became-leader') probed.elections += 1;
      if (event.type === 'became-follower' || event.type === 'started') {
        appended.delete(actor);
        firstTerms.delete(actor);
      }
      const own = event.type === 'entries-appended' && event.from === undefined ? event.entries : [];
      const command = own.find(({ type }) => type === 'command');
      if (command !== undefined && !appended.has(actor)) appended.set(actor, command.index);
      if (event.type !== 'commit-advanced') continue;
      if (event.commitIndex >= (appended.get(actor) ?? Infinity)) probed.writers.add(actor);
      if (firstTerms.has(actor)) probed.commits.set(actor, event.commitIndex);
    }
    for (const [node, { core }] of simulator.nodes) {
      const last = sent.get(node);
      const isDue = last?.term !== core.term || simulator.nowUs > last.atUs + 2 * timeoutUsOf(simulator);
      if (core.role !== 'leader' || !isDue || appended.has(node)) continue;
      sent.set(node, { term: core.term, atUs: simulator.nowUs });
      count += 1;
      const operation = { type: 'delete', key: 'probe', node } as const;
      simulator.act({ type: 'request', client: `c${40 + (count % 20)}`, requestId: `probe-${count}`, operation });
    }
    return isEnough(probed);
  });
  return probed;
}

/** Cuts all links that do not end at that node, so that no other node reaches a majority of four or more. */
function favour(simulator: Simulator, node: NodeId): void {
  const links = linksAmong(simulator.world.nodes).filter(({ from, to }) => from !== node && to !== node);
  if (links.length > 0) simulator.act({ type: 'cut', links });
}

/** Lets that node campaign again and again. Returns the first node that is elected. */
export function campaign(simulator: Simulator, node: NodeId): NodeId | undefined {
  favour(simulator, node);
  const intervalUs = timeoutUsOf(simulator) / 2;
  let [winner, nextUs]: [NodeId | undefined, number] = [undefined, 0];
  play(simulator, TIMEOUTS, (events) => {
    winner = events.find(({ event }) => event.type === 'became-leader')?.actor;
    if (winner !== undefined) return true;
    if (simulator.nowUs >= nextUs) {
      simulator.act({ type: 'time-out-now', node });
      nextUs = simulator.nowUs + intervalUs;
    }
    return false;
  });
  return winner;
}

export function lacks({ nodes }: Simulator, node: NodeId, { index, term }: LogPlace): boolean {
  const log = nodes.get(node)?.core.log;
  return log !== undefined && index >= log.base.index && log.termAt(index) !== term;
}

/** Crashes all nodes, and tries to elect the best one that lacks the entry. Returns the leader that lacks it, if that succeeds. */
export function tryToLose(simulator: Simulator, entry: LogPlace): NodeId | undefined {
  const { nodes } = simulator.world;
  const restart: readonly Action[] = [
    { type: 'power-failure', nodes, clients: true },
    { type: 'heal', links: undefined },
    { type: 'set-links', links: undefined, quality: { loss: 0, latency: { meanMs: 2, spreadMs: 0 } } },
    { type: 'power-return', nodes },
  ];
  for (const action of restart) simulator.act(action);
  const [rival] = [...simulator.nodes.values()]
    .filter(({ id }) => lacks(simulator, id, entry))
    .sort(
      ({ core: { log: one } }, { core: { log: other } }) =>
        other.lastTerm - one.lastTerm || other.lastIndex - one.lastIndex,
    );
  const winner = rival && campaign(simulator, rival.id);
  return winner !== undefined && lacks(simulator, winner, entry) ? winner : undefined;
}

/** Counts the elections in 30 election timeouts, after 20 in which the cluster can settle. */
export function countLateElections(simulator: Simulator): number {
  let elections = 0;
  play(simulator, 20, () => false);
  play(simulator, 30, (events) => {
    elections += events.filter(({ event }) => event.type === 'became-leader').length;
    return false;
  });
  return elections;
}

/** Returns true if another node becomes leader while nobody acts. */
export function electsAnother(simulator: Simulator, leader: NodeId): boolean {
  let isElected = false;
  play(simulator, TIMEOUTS, (events) => {
    isElected = events.some(({ actor, event }) => event.type === 'became-leader' && actor !== leader);
    return isElected;
  });
  return isElected;
}
