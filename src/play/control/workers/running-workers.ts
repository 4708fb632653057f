import { emptyReport, endReport, type Expected, type Grant, type Report } from '../../node-worker/protocol.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import type { Envelope } from '../../../core/driver/ports.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { Action } from '../../../core/run/action.ts';
import { readDatabases } from './database-access.ts';
import type { NodeWorkerHandle } from './node-worker-handle.ts';
import { askWorkers } from './start-nodes.ts';

export interface NodeReport {
  readonly id: NodeId;
  readonly report: Report;
}

interface RunningNode {
  readonly handle: NodeWorkerHandle;
  /** The time of its next event, which can be a message that is still on its way. */
  nextDueUs: number;
  expected: Expected;
  /** Messages from the page, for the next grant. None is due yet, so the clients' links and the waiting messages bound their number. */
  readonly envelopes: Envelope[];
}

/** A grant without what {@link RunningWorkers} adds to each. */
type GrantOf<Kind> = Kind extends Grant ? Omit<Kind, 'expected' | 'envelopes'> : never;

/**
 * Sends grants to the workers of the running nodes, and returns a report for each grant, also if the worker breaks.
 *
 * Messages go from worker to worker, and may arrive after the next grant. So each grant says how many messages the node must have
 * received from each peer. For example, n1 reports its 7th message to n2, due at 114 ms. After {@link confirm}, n2 gets a grant in
 * the window that contains 114 ms, and first waits for 7 messages of n1. It holds an 8th back until a report confirms that one.
 */
export class RunningWorkers {
  readonly #cluster: string;
  readonly #createWorker: (id: NodeId) => Worker;
  readonly #nodes = new Map<NodeId, RunningNode>();
  readonly #crashed = new Map<NodeId, NodeWorkerHandle>();

  constructor(cluster: string, createWorker: (id: NodeId) => Worker) {
    this.#cluster = cluster;
    this.#createWorker = createWorker;
  }

  get handles(): readonly NodeWorkerHandle[] {
    return [...this.#nodes.values()].map(({ handle }) => handle);
  }

  /** The crashed nodes whose workers are not terminated yet. */
  get crashed(): readonly NodeId[] {
    return [...this.#crashed.keys()];
  }

  has(id: NodeId): boolean {
    return this.#nodes.has(id);
  }

  nextDueUs(): number {
    let next = Infinity;
    for (const node of this.#nodes.values()) next = Math.min(next, node.nextDueUs);
    return next;
  }

  /** The reasons of the workers that answer no more calls. */
  findBroken(): ReadonlyMap<NodeId, string> {
    const reasons = new Map<NodeId, string>();
    for (const [id, { handle }] of this.#nodes) {
      if (handle.failure !== undefined) reasons.set(id, errorMessage(handle.failure));
    }
    return reasons;
  }

  add(id: NodeId, handle: NodeWorkerHandle): void {
    this.#nodes.set(id, { handle, nextDueUs: Infinity, expected: {}, envelopes: [] });
  }

  /** Its peers must have received what it has sent, as they have after {@link act} and {@link hold}. */
  stop(id: NodeId): void {
    this.#nodes.get(id)?.handle.terminate();
    this.#nodes.delete(id);
    this.forgetExpected([id]);
  }

  /** The node gets no more grants. Its worker stays until {@link terminateCrashed}, so that its messages can arrive. */
  markCrashed(id: NodeId): void {
    const node = this.#nodes.get(id);
    if (node !== undefined) this.#crashed.set(id, node.handle);
    this.#nodes.delete(id);
  }

  terminateCrashed(nodes: readonly NodeId[]): void {
    for (const id of nodes) {
      this.#crashed.get(id)?.terminate();
      this.#crashed.delete(id);
    }
    this.forgetExpected(nodes);
  }

  dispose(): void {
    for (const { handle } of this.#nodes.values()) handle.terminate();
    this.#nodes.clear();
  }

  /** No node waits any more for messages of these peers. */
  forgetExpected(peers: readonly NodeId[]): void {
    for (const node of this.#nodes.values()) {
      node.expected = Object.fromEntries(Object.entries(node.expected).filter(([peer]) => !peers.includes(peer)));
    }
  }

  /** Its receiver gets the message with its next grant. */
  send(envelope: Envelope): void {
    const node = this.#nodes.get(envelope.to);
    if (node === undefined) return;
    node.envelopes.push(envelope);
    node.nextDueUs = Math.min(node.nextDueUs, envelope.dueUs);
  }

  /** Notes the next event of a node, and what it has sent to its peers. */
  confirm(id: NodeId, report: Report): void {
    const node = this.#nodes.get(id);
    if (node !== undefined) node.nextDueUs = Math.min(node.nextDueUs, report.nextDueUs);
    for (const { to, count, dueUs } of report.posted) {
      const receiver = this.#nodes.get(to);
      if (receiver === undefined) continue;
      if (receiver.expected[id] !== count) receiver.expected = { ...receiver.expected, [id]: count };
      receiver.nextDueUs = Math.min(receiver.nextDueUs, dueUs);
    }
  }

  /** The nodes that have something to do before `untilUs` do it. */
  runWindow(nowUs: number, untilUs: number): Promise<readonly NodeReport[]> {
    const due = [...this.#nodes].filter(([, node]) => node.nextDueUs < untilUs);
    return askWorkers(due, ([id, node]) => this.#grant(id, node, { type: 'window', untilUs }, nowUs));
  }

  /** All nodes receive what was sent to them, and then do the action. */
  act(atUs: number, action: Action): Promise<readonly NodeReport[]> {
    return this.#grantAll({ type: 'act', atUs, action }, atUs);
  }

  /** All nodes receive what was sent to them. They wait only a short time for the peers in `gone`. */
  hold(nowUs: number, gone: readonly NodeId[]): Promise<readonly NodeReport[]> {
    return this.#grantAll({ type: 'hold', gone }, nowUs);
  }

  #grantAll(grant: GrantOf<Grant>, nowUs: number): Promise<readonly NodeReport[]> {
    return Promise.all([...this.#nodes].map(([id, node]) => this.#grant(id, node, grant, nowUs)));
  }

  async #grant(id: NodeId, node: RunningNode, grant: GrantOf<Grant>, nowUs: number): Promise<NodeReport> {
    const { handle, expected } = node;
    node.nextDueUs = Infinity;
    try {
      return { id, report: await handle.grant({ ...grant, expected, envelopes: node.envelopes.splice(0) }) };
    } catch (error) {
      const endUs = grant.type === 'window' ? grant.untilUs : nowUs;
      return { id, report: await this.#reportBroken(id, handle, errorMessage(error), nowUs, endUs) };
    }
  }

  /**
   * Finds out how far a node got whose worker broke during a grant. The worker sends its report before it writes to the disk. So
   * without a report the disk has nothing of the grant, and the node stopped before it. With a report the node stopped before the
   * first write that is not on the disk, or at the end of the grant if all are.
   *
   * For example, the grant is from 100 to 110 ms, and the report has writes at 102 and 107 ms. If the last write on the disk is that
   * of 102 ms, the node crashed at 107 ms. If it is that of 107 ms, the node crashed at 110 ms.
   */
  async #reportBroken(
    id: NodeId,
    handle: NodeWorkerHandle,
    message: string,
    startUs: number,
    endUs: number,
  ): Promise<Report> {
    handle.stop();
    // This has no time limit, because after a guess the node could return with other entries than in a replay. A disk that cannot be
    // read counts as one without new writes. The node will hardly start from it again.
    const disks = await readDatabases([id], this.#cluster, this.#createWorker, Infinity).catch(() => undefined);
    const lastWriteUs = disks?.get(id)?.atUs ?? -1;
    // Read after the disk, because by then a report that preceded the writes has arrived.
    const report = handle.lastReport;
    if (report === undefined) return endReport(emptyReport, { atUs: startUs, message });
    const missingUs = report.writes.find((writeUs) => writeUs > lastWriteUs);
    return endReport(report, { atUs: missingUs ?? endUs, message });
  }
}
