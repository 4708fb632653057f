import type { FromMember, ToMember } from '../../../workers/member-protocol.ts';
import type { NodeEnvelope } from '../../host/node-event-loop.ts';
import type { NodeId } from '../../raft/types.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import type { RunConfig } from '../../timeline/run/run.ts';
import { canUseIndexedDb } from '../browser/indexed-db-check.ts';
import { takeLock } from '../browser/locks.ts';
import { readItem, writeItem } from '../browser/web-storage.ts';
import { ClusterError } from '../cluster-control.ts';
import { deleteDatabase } from '../workers/node-database.ts';

/** The prefix of the session storage key under which a tab remembers its node in a cluster. */
const STORAGE_PREFIX = 'whitewater.member.';

const NO_STORAGE = 'This tab cannot be a member, because the browser blocks the storage for its log.';

export interface MemberPorts {
  readonly onSend: (envelope: NodeEnvelope) => void;
  readonly onEvents: (events: readonly TimelineEvent[]) => void;
  readonly onFailure: (message: string) => void;
}

/**
 * A member of a real cluster in this tab: a worker with an IndexedDB database. After a reload, the tab is the same node again. The
 * database survives the tab and the browser, but in most browsers its last writes do not survive a power failure.
 */
export class TabMember {
  readonly node: NodeId;
  readonly #cluster: string;
  readonly #worker: Worker;
  readonly #releaseLock: () => void;
  /** Resolves when the worker has closed the database, or has failed. */
  readonly #stopped: Promise<void>;

  private constructor(node: NodeId, cluster: string, worker: Worker, releaseLock: () => void) {
    this.node = node;
    this.#cluster = cluster;
    this.#worker = worker;
    this.#releaseLock = releaseLock;
    this.#stopped = new Promise((resolve) => {
      worker.addEventListener('error', () => resolve());
      worker.addEventListener('message', ({ data }: MessageEvent<FromMember>) => {
        if (data.type === 'stopped') resolve();
      });
    });
  }

  /** The node of that cluster that runs, or ran, in this tab. */
  static remembered(cluster: string): NodeId | undefined {
    const node = readItem('sessionStorage', STORAGE_PREFIX + cluster);
    return node === '' ? undefined : node;
  }

  /** Rejects with a ClusterError if the node cannot start. */
  static async start(node: NodeId, cluster: string, config: RunConfig, ports: MemberPorts): Promise<TabMember> {
    const database = databaseName(cluster, node);
    if (!(await canUseIndexedDb())) throw new ClusterError(NO_STORAGE);
    // A duplicated tab remembers the same node.
    const releaseLock = await takeLock(database).catch(() => {
      throw new ClusterError(NO_STORAGE);
    });
    if (releaseLock === undefined) throw new ClusterError(`${node} runs in another tab already.`);
    const hasBegun = TabMember.remembered(cluster) === node;
    const worker = new Worker(new URL('../../../workers/member-worker.ts', import.meta.url), {
      type: 'module',
      name: node,
    });
    const member = new TabMember(node, cluster, worker, releaseLock);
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

  reportState(): void {
    this.#post({ type: 'report-state' });
  }

  async stop(): Promise<void> {
    this.#post({ type: 'stop' });
    await this.#stopped;
    this.#terminate();
  }

  async forget(): Promise<void> {
    await this.stop();
    writeItem('sessionStorage', STORAGE_PREFIX + this.#cluster, '');
    await deleteDatabase(databaseName(this.#cluster, this.node));
  }

  /** Also reports a failure to start to `ports`, like later failures. */
  #start(message: ToMember, ports: MemberPorts): Promise<void> {
    return new Promise((resolve, reject) => {
      const fail = (reason: string): void => {
        reject(new ClusterError(reason));
        ports.onFailure(reason);
      };
      this.#worker.addEventListener('error', (error) => fail(`${this.node} stopped: ${error.message}`));
      this.#worker.addEventListener('message', ({ data }: MessageEvent<FromMember>) => {
        if (data.type === 'send') ports.onSend(data.envelope);
        else if (data.type === 'events') ports.onEvents(data.events);
        else if (data.type === 'failed') fail(data.message);
        else if (data.type === 'started') resolve();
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
