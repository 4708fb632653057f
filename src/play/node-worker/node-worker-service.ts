import { isClientActor } from '../../core/run/client-actor.ts';
import { NodeHost } from '../../core/driver/simulated/node-host.ts';
import {
  type Envelope,
  type NodeStorage,
  type Recovered,
  StorageError,
  type StorageWrite,
} from '../../core/driver/ports.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { playInParts, Simulator } from '../../core/sim/simulator.ts';
import type { MemoryDisk } from '../../core/storage/memory-storage.ts';
import type { DiskDamage } from '../../core/run/action.ts';
import type { Run } from '../../core/run/run.ts';
import type { TimelineEvent } from '../../core/timeline/events/event.ts';
import { PeerLinks } from './peer-links.ts';
import {
  type Answer,
  type CopyOptions,
  type DamageOptions,
  emptyReport,
  endReport,
  type Failure,
  type Grant,
  type NodeWorkerControl,
  type OpenOptions,
  type OpenResult,
  type Report,
  type SimulationOptions,
  type StartOptions,
  type StoreOptions,
  type Stretch,
} from './protocol.ts';
import { errorMessage } from '../../core/base/errors.ts';
import { isWaiting } from '../../core/run/waiting.ts';

/** Simulated events are dropped after this much virtual time, in microseconds, so that they need little memory. */
const SLICE_US = 100_000;
/** The least number of events between two posts of their count. */
const COUNT_STEP = 4_096;

export interface NodeDatabase {
  /** Rejects if the database is empty although the node has stored something before. */
  load(hasBegun: boolean): Promise<Recovered>;
  write: NodeStorage['write'];
  damage(damage: DiskDamage): void | Promise<void>;
  /** Makes an empty database the same as a disk in memory. Load it before you write to it. */
  fill(disk: MemoryDisk): void | Promise<void>;
}

export interface NodeWorkerServiceOptions {
  readonly openDatabase: (options: OpenOptions) => Promise<NodeDatabase>;
  readonly deleteDatabase: (name: string) => Promise<void>;
  readonly copyDatabase: (options: CopyOptions) => Promise<void>;
  /** Takes errors that break the worker itself. The page then learns of them. */
  readonly onBroken: (error: unknown) => void;
}

interface RunningNode {
  readonly host: NodeHost;
  readonly disk: BufferedDisk;
  readonly database: NodeDatabase;
  /** Set when the node's code threw or its disk failed. The node then does nothing any more. */
  failure: Failure | undefined;
}

/** Runs one node in a worker, with its own database and ports to its peers, in virtual time that the page grants. */
export class NodeWorkerService implements NodeWorkerControl {
  readonly #options: NodeWorkerServiceOptions;
  readonly #links: PeerLinks;
  #id: NodeId = '';
  #opened: { readonly database: NodeDatabase; readonly recovered: Recovered } | undefined;
  #simulator: Simulator | undefined;
  /** The node's events since the last report, and its messages to peers and clients. */
  #events: TimelineEvent[] = [];
  #sent: Envelope[] = [];

  constructor(options: NodeWorkerServiceOptions) {
    this.#options = options;
    this.#links = new PeerLinks(options.onBroken);
  }

  async open(options: OpenOptions): Promise<OpenResult> {
    this.#id = options.id;
    try {
      return await this.#load(await this.#options.openDatabase(options), options.hasBegun);
    } catch (error) {
      return openFailure(options.id, error);
    }
  }

  async read(options: OpenOptions): Promise<Recovered> {
    const database = await this.#options.openDatabase(options);
    return database.load(options.hasBegun);
  }

  async damage({ damage, ...options }: DamageOptions): Promise<void> {
    const database = await this.#options.openDatabase(options);
    await database.damage(damage);
  }

  async empty(options: OpenOptions): Promise<OpenResult> {
    await this.#options.deleteDatabase(options.databaseName);
    return this.open(options);
  }

  copy(options: CopyOptions): Promise<void> {
    return this.#options.copyDatabase(options);
  }

  async start({ config, seed, world, nowUs }: StartOptions, port: MessagePort): Promise<Report> {
    if (this.#opened === undefined) throw new Error(`${this.#id}'s database is not open.`);
    const { database, recovered } = this.#opened;
    const disk = new BufferedDisk(recovered);
    const ports = {
      storage: disk,
      deliver: (envelope: Envelope) => this.#sent.push(envelope),
      emit: (event: TimelineEvent) => this.#events.push(event),
    };
    const simulated = this.#simulator?.nodes.get(this.#id);
    simulated?.moveTo(ports);
    this.#simulator = undefined;
    const host =
      simulated ?? new NodeHost({ id: this.#id, config, seed, world, nowUs, recovered, recordsTurns: true, ...ports });
    const node: RunningNode = { host, disk, database, failure: undefined };
    let last: Promise<void> = Promise.resolve();
    const reply = (answer: Answer): void => port.postMessage(answer);
    port.onmessage = (message: MessageEvent<Grant>) => {
      last = last.then(() => this.#answer(node, message.data, reply)).catch(this.#options.onBroken);
    };
    return this.#report(node, []).report;
  }

  async connect(peer: NodeId, port: MessagePort): Promise<void> {
    this.#links.connect(peer, port);
  }

  async startSimulation(options: SimulationOptions): Promise<void> {
    // The node that continues here needs the numbers of its turns, and the causes of what waits for its disk.
    this.#simulator = new Simulator({ ...options, recordsTurns: true });
  }

  async simulate(stretch: Stretch): Promise<void> {
    const simulator = this.#simulator;
    if (simulator === undefined) throw new Error('No simulation has been started.');
    for (const _ of simulator.replay(stretch, SLICE_US)) simulator.takeEvents();
    simulator.takeEvents();
    simulator.takePerformed();
  }

  async countEvents(run: Run, port: MessagePort): Promise<void> {
    let count = 0;
    let posted = 0;
    for (const { length } of playInParts(run)) {
      count += length;
      if (count - posted < COUNT_STEP) continue;
      port.postMessage(count);
      posted = count;
    }
  }

  async storeSimulated({ id, owner, cluster, databaseName, copyName }: StoreOptions): Promise<OpenResult> {
    this.#id = id;
    const disk = this.#simulator?.disks.get(owner);
    const copy = this.#simulator?.backups.get(owner);
    const options = { id: owner, cluster, hasBegun: false };
    try {
      if (copy !== undefined) {
        const backup = await this.#options.openDatabase({ ...options, databaseName: copyName });
        await backup.fill(copy);
      }
      const database = await this.#options.openDatabase({ ...options, databaseName });
      if (disk !== undefined) await database.fill(disk);
      const isUp = this.#simulator?.nodes.has(id) === true;
      return isUp ? await this.#load(database, true) : { type: 'opened' };
    } catch (error) {
      return openFailure(id, error);
    }
  }

  async #load(database: NodeDatabase, hasBegun: boolean): Promise<OpenResult> {
    const recovered = await database.load(hasBegun);
    this.#opened = { database, recovered };
    return { type: 'opened' };
  }

  async #answer(node: RunningNode, grant: Grant, reply: (answer: Answer) => void): Promise<void> {
    await this.#links.waitFor(grant.expected, grant.type === 'hold' ? grant.gone : []);
    const { report, writes } = this.#report(node, await this.#carryOut(node, grant));
    reply({ type: 'report', report });
    if (writes.length === 0) return;
    for (const write of writes) {
      try {
        await node.database.write(write);
      } catch (error) {
        const message =
          error instanceof StorageError ? error.message : `${this.#id}'s disk failed: ${errorMessage(error)}`;
        node.failure = { atUs: write.atUs, message };
        break;
      }
    }
    reply({ type: 'written', failure: node.failure });
  }

  /** Returns the peers whose messages are missing. Stops the node if its code throws: an invariant is broken. */
  async #carryOut(node: RunningNode, grant: Grant): Promise<readonly NodeId[]> {
    const { host } = node;
    // Nothing has happened in this grant before its first moment.
    let atUs = grant.type === 'act' ? grant.atUs : -Infinity;
    try {
      const missing = this.#links.admit(grant.expected, (envelope) => host.receive(envelope));
      for (const envelope of grant.envelopes) host.receive(envelope);
      if (grant.type === 'hold' || node.failure !== undefined) return missing;
      if (grant.type === 'act') host.act(grant.atUs, grant.action);
      else {
        // Moment by moment, so that the moment is known at which the code throws.
        for (let dueUs = host.nextDueUs(); dueUs < grant.untilUs; dueUs = host.nextDueUs()) {
          atUs = dueUs;
          await host.advance(dueUs + 1);
        }
      }
      return missing;
    } catch (error) {
      node.failure = { atUs, message: `${this.#id} stopped: ${errorMessage(error)}` };
      return [];
    }
  }

  /** Sends the messages to peers, and returns the report with the writes to do after it. */
  #report(
    node: RunningNode,
    missing: readonly NodeId[],
  ): { readonly report: Report; readonly writes: readonly StorageWrite[] } {
    const { host, disk } = node;
    if (host.failure !== undefined) {
      node.failure ??= { atUs: host.failure.atUs, message: errorMessage(host.failure.error) };
    }
    for (const envelope of this.#sent) if (!isForPage(envelope)) this.#links.post(envelope);
    const writes = disk.takeWrites();
    const complete: Report = {
      ...emptyReport,
      events: this.#events,
      nextDueUs: host.nextDueUs(),
      posted: this.#links.takePosted(),
      envelopes: this.#sent.filter(isForPage),
      writes: writes.map(({ atUs }) => atUs),
      missing,
    };
    this.#events = [];
    this.#sent = [];
    const report = node.failure === undefined ? complete : endReport(complete, node.failure);
    return { report, writes: writes.slice(0, report.writes.length) };
  }
}

function isForPage(envelope: Envelope): boolean {
  return isClientActor(envelope.to) || isWaiting(envelope);
}

function openFailure(id: NodeId, error: unknown): OpenResult {
  const message =
    error instanceof StorageError ? error.message : `${id}'s database cannot be opened: ${errorMessage(error)}`;
  return { type: 'failed', message };
}

/**
 * The disk of a running node. It keeps the writes of a window until the node has run the window and reported it. Then
 * the service does them on the real disk. So the page knows the cause of a write before the disk holds it. If the
 * worker breaks, its last report and its disk together tell how far the node got.
 *
 * The buffer is bounded: a disk does at most one write at a moment, so a window has at most one for each of its
 * microseconds.
 */
export class BufferedDisk implements NodeStorage {
  readonly #recovered: Recovered;
  #writes: StorageWrite[] = [];

  constructor(recovered: Recovered) {
    this.#recovered = recovered;
  }

  load(): Recovered {
    return this.#recovered;
  }

  write(write: StorageWrite): void {
    this.#writes.push(write);
  }

  close(): void {
    // The service holds the real disk.
  }

  /** Returns the writes since the last call, in order. */
  takeWrites(): readonly StorageWrite[] {
    const writes = this.#writes;
    this.#writes = [];
    return writes;
  }
}
