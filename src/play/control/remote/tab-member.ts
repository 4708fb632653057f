import type { TabRequest } from '../../../adapter/protocol/tab-requests.ts';
import { takeDatabaseLock } from '../browser/database-lock.ts';
import { NameTakenError } from './name-claim.ts';
import { DataLostError, type MemberPorts, type MemberStart } from './remote-member.ts';
import type { FromMember, MemberAnswer, ToMember } from '../../../../workers/member-protocol.ts';
import type { NodeEnvelope } from '../../../core/driver/node-event-loop.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { RunConfig } from '../../../core/timeline/run/run.ts';
import { canUseIndexedDb } from '../browser/indexed-db-check.ts';
import { takeLock } from '../browser/locks.ts';
import { readItem, writeItem } from '../browser/web-storage.ts';
import { ClusterError } from '../cluster-control.ts';
import { deleteDatabase } from '../workers/node-database.ts';

/** The prefix of the session storage key under which a tab remembers its node in a cluster. */
const STORAGE_PREFIX = 'whitewater.member.';

const NO_STORAGE = 'This tab cannot be a member, because the browser blocks the storage for its log.';

/**
 * A member of a real cluster in this tab: a worker with an IndexedDB database. After a reload, the tab is the same node again. The
 * database survives the tab and the browser, but in most browsers its last writes do not survive a power failure.
 */
export class TabMember {
  readonly node: NodeId;
  readonly #worker: Worker;
  readonly #releaseLock: () => void;
  /** Resolves when the worker has closed the database, or has failed. */
  readonly #stopped: Promise<void>;
  readonly #requests = new Map<number, (answer: MemberAnswer) => void>();
  #requestCount = 0;

  private constructor(node: NodeId, worker: Worker, releaseLock: () => void) {
    this.node = node;
    this.#worker = worker;
    this.#releaseLock = releaseLock;
    this.#stopped = new Promise((resolve) => {
      worker.addEventListener('error', () => resolve());
      worker.addEventListener('message', ({ data }: MessageEvent<FromMember>) => {
        if (data.type === 'stopped' || data.type === 'failed') resolve();
      });
    });
  }

  /** The node of that cluster that runs, or ran, in this tab. */
  static remembered(cluster: string): NodeId | undefined {
    const node = readItem('sessionStorage', STORAGE_PREFIX + cluster);
    return node === '' ? undefined : node;
  }

  /** Rejects with a ClusterError if the node cannot start. */
  static async start(
    node: NodeId,
    cluster: string,
    config: RunConfig,
    ports: MemberPorts,
    how?: MemberStart,
  ): Promise<TabMember> {
    const database = databaseName(cluster, node);
    if (!(await canUseIndexedDb())) throw new ClusterError(NO_STORAGE);
    // A duplicated tab remembers the same node. The lease of takeLock would outlive a tab that a phone has closed, and delay its return.
    const releaseLock = await (
      how === undefined || 'locks' in navigator ? takeLock(database) : takeDatabaseLock(`${database}/lock`)
    ).catch(() => {
      throw new ClusterError(NO_STORAGE);
    });
    if (releaseLock === undefined) throw new NameTakenError(`${node} runs in another tab already.`);
    const hasBegun = how?.isReturn ?? TabMember.remembered(cluster) === node;
    const worker = new Worker(new URL('../../../../workers/member-worker.ts', import.meta.url), {
      type: 'module',
      name: node,
    });
    const member = new TabMember(node, worker, releaseLock);
    try {
      await member.#start({ type: 'start', node, cluster, database, config, hasBegun }, ports);
    } catch (error) {
      member.#terminate();
      throw error;
    }
    writeItem('sessionStorage', STORAGE_PREFIX + cluster, node);
    return member;
  }

  receive(envelope: NodeEnvelope): void {
    this.#post({ type: 'receive', envelope });
  }

  ask(request: TabRequest): Promise<MemberAnswer> {
    this.#requestCount += 1;
    const id = this.#requestCount;
    const answered = new Promise<MemberAnswer>((resolve) => this.#requests.set(id, resolve));
    this.#post({ type: 'ask', id, request });
    return answered;
  }

  setSlowMotion(isOn: boolean): void {
    this.#post({ type: 'slow-motion', isOn });
  }

  reportState(): void {
    this.#post({ type: 'report-state' });
  }

  async stop(): Promise<void> {
    this.#post({ type: 'stop' });
    await this.#stopped;
    this.#terminate();
  }

  static async forget(node: NodeId, cluster: string): Promise<void> {
    writeItem('sessionStorage', STORAGE_PREFIX + cluster, '');
    await deleteDatabase(databaseName(cluster, node));
  }

  /** Also reports a failure to start to `ports`, like later failures. */
  #start(message: ToMember, ports: MemberPorts): Promise<void> {
    return new Promise((resolve, reject) => {
      const fail = (reason: string, isDataLost = false): void => {
        reject(new (isDataLost ? DataLostError : ClusterError)(reason));
        for (const answer of this.#requests.values()) answer({ type: 'refused', reason });
        this.#requests.clear();
        ports.onFailure(reason);
      };
      this.#worker.addEventListener('error', (error) => fail(`${this.node} stopped: ${error.message}`));
      this.#worker.addEventListener('message', ({ data }: MessageEvent<FromMember>) => {
        if (data.type === 'send') ports.onSend(data.envelope);
        else if (data.type === 'events') ports.onEvents(data.events);
        else if (data.type === 'failed') fail(data.message, data.isDataLost);
        else if (data.type === 'started') resolve();
        else if (data.type === 'answer') {
          this.#requests.get(data.id)?.(data.answer);
          this.#requests.delete(data.id);
        }
      });
      this.#post(message);
    });
  }

  #terminate(): void {
    this.#worker.terminate();
    this.#releaseLock();
  }

  #post(message: ToMember): void {
    this.#worker.postMessage(message);
  }
}

function databaseName(cluster: string, node: NodeId): string {
  return `whitewater-member/${cluster}/${node}`;
}
