import type { KvCommand } from '../../../../src/core/kv/command.ts';
import type { Entry, NodeId, Role } from '../../../../src/core/raft/types.ts';
import { Simulator } from '../../../../src/core/sim/simulator.ts';
import type { Run } from '../../../../src/core/run/run.ts';

// The state of the nodes, read from the nodes of a simulator. It uses neither events nor their fold, which the screen is drawn from.

export interface TrueEntry {
  readonly index: number;
  readonly term: number;
  /** As a person types it. Undefined for an entry that no client asked for. */
  readonly command: string | undefined;
}

/** A node that is down has only its disk, so it has no role, no commit index and no keys. */
export interface TrueNode {
  readonly status: 'up' | 'paused' | 'down';
  readonly role: Role | undefined;
  readonly term: number;
  readonly baseIndex: number;
  readonly log: readonly TrueEntry[];
  readonly commitIndex: number;
  readonly lastApplied: number;
  readonly store: Readonly<Record<string, string>>;
}

/** A node maps to undefined if it changes in the span, because the screen can then show half a step of it. */
export type TrueState = ReadonlyMap<NodeId, TrueNode | undefined>;

/** The state at the end of a run. */
export function findFinalState(run: Run): TrueState {
  const simulator = new Simulator(run);
  play(simulator, run, 0, Infinity);
  simulator.advance(run.untilUs);
  return readNodes(simulator);
}

/** The state from `fromUs` to `toUs`. */
export function findStateDuring(run: Run, fromUs: number, toUs: number): TrueState {
  const state = new Map<NodeId, TrueNode | undefined>();
  const afterStep = (simulator: Simulator): void => {
    if (state.size === 0) return;
    for (const [id, node] of readNodes(simulator)) {
      if (JSON.stringify(node) !== JSON.stringify(state.get(id))) state.set(id, undefined);
    }
  };
  const simulator = new Simulator({ ...run, afterStep });
  play(simulator, run, 0, fromUs);
  for (const [id, node] of readNodes(simulator)) state.set(id, node);
  play(simulator, run, fromUs, toUs);
  return state;
}

function play(simulator: Simulator, { actions, untilUs }: Run, fromUs: number, toUs: number): void {
  for (const { atUs, action } of actions) {
    if (atUs < fromUs || atUs >= toUs) continue;
    simulator.advance(atUs);
    simulator.act(action);
  }
  simulator.advance(toUs === Infinity ? untilUs : toUs);
}

function readNodes({ world, nodes, disks }: Simulator): Map<NodeId, TrueNode | undefined> {
  const read = (id: NodeId): TrueNode => {
    const host = nodes.get(id);
    if (host === undefined) {
      const { term = 0, base, entries = [] } = disks.get(id)?.load() ?? {};
      const lost = { role: undefined, commitIndex: 0, lastApplied: 0, store: {} };
      return { status: 'down', term, baseIndex: base?.index ?? 0, log: entries.map(readEntry), ...lost };
    }
    const { role, term, log, lastIndex, commitIndex, lastApplied } = host.core;
    return {
      status: world.machines[id]?.status ?? 'up',
      role,
      term,
      baseIndex: log.base.index,
      log: log.slice(log.base.index + 1, lastIndex).map(readEntry),
      commitIndex,
      lastApplied,
      store: Object.fromEntries(host.store.entries()),
    };
  };
  return new Map(world.nodes.map((id) => [id, read(id)]));
}

function readEntry(entry: Entry): TrueEntry {
  const { index, term } = entry;
  const operation = entry.type === 'command' ? (entry.command as Partial<KvCommand>).operation : undefined;
  if (operation?.type === 'set') return { index, term, command: `${operation.key}=${operation.value}` };
  return { index, term, command: operation?.type === 'delete' ? `del ${operation.key}` : undefined };
}
