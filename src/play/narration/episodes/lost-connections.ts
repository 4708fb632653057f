import { membersOf, type NodeId } from '../../../core/raft/types.ts';
import { timeOf } from '../../../core/timeline/events/event.ts';
import type { Row } from '../../../core/timeline/export/excerpt.ts';
import { isConnectionLost } from '../../../core/timeline/view/outside-faults.ts';
import { inOrder } from '../names/report-names.ts';
import { findContactChange } from './contact.ts';

/** A connection between two real nodes that a fault from outside has ended, or its return. */
export interface ConnectionChange {
  /** The two nodes, in order. */
  readonly ends: readonly NodeId[];
  readonly isLoss: boolean;
  /** The time of the report. Nodes report once a second, and need some time to notice a loss. */
  readonly atUs: number;
}

/** A node needs up to this long to connect after it has started, resumed or joined. That is not a fault. */
const CONNECTING_US = 5_000_000;

/** Finds the connections that real nodes report as lost, unless an action or a change of members explains that. */
export class LostConnections {
  /** The ends of the losses that were returned as changes. */
  readonly #lost = new Map<string, readonly NodeId[]>();
  /** When each node last had a known reason to open or close connections. */
  readonly #changedUs = new Map<NodeId, number>();
  readonly #fromUs: number;

  constructor(fromUs: number) {
    this.#fromUs = fromUs;
  }

  /** Call it for each event. Returns the changes that the event reports. */
  see(row: Row): readonly ConnectionChange[] {
    const { event } = row.event;
    if (event.type === 'connections-changed') return this.#readReport(row, event.lost);
    for (const node of listAffected(row)) {
      this.#changedUs.set(node, timeOf(row.event));
      // A later connection to this node is no return from the fault.
      for (const [key, ends] of this.#lost) if (ends.includes(node)) this.#lost.delete(key);
    }
    return [];
  }

  #readReport({ event: timed, before, after }: Row, lost: readonly NodeId[]): readonly ConnectionChange[] {
    const { actor } = timed;
    const atUs = timeOf(timed);
    const isSettled = (id: NodeId): boolean => atUs - (this.#changedUs.get(id) ?? this.#fromUs) >= CONNECTING_US;
    const changes: ConnectionChange[] = [];
    for (const peer of after.world.nodes) {
      const ends = inOrder([actor, peer]);
      const key = ends.join();
      const isLost = isConnectionLost(after, actor, peer);
      if (this.#lost.has(key)) {
        if (isLost || lost.includes(peer)) continue;
        this.#lost.delete(key);
        changes.push({ ends, isLoss: false, atUs });
      } else if (isLost && !isConnectionLost(before, actor, peer) && ends.every(isSettled)) {
        this.#lost.set(key, ends);
        changes.push({ ends, isLoss: true, atUs });
      }
    }
    return changes;
  }
}

/** The nodes that start, stop, join or leave with this event. */
function listAffected(row: Row): readonly NodeId[] {
  const { actor, event } = row.event;
  if (event.type === 'started' || event.type === 'halted' || event.type === 'node-left') return [actor];
  if (event.type === 'configuration-changed') {
    const own = row.before.nodes[actor]?.configuration;
    const [was, is] = [own === undefined ? [] : membersOf(own), membersOf(event.configuration)];
    return was.length === 0 ? [actor] : [...was, ...is].filter((id) => was.includes(id) !== is.includes(id));
  }
  if (event.type !== 'action' || event.action.type === 'request') return [];
  const { before, after } = row;
  if (findContactChange(event.action, before) !== undefined) return [];
  return after.world.nodes.filter((id) => before.world.machines[id]?.status !== after.world.machines[id]?.status);
}
