import type { Envelope, Recovered } from '../../core/driver/ports.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { Action, DiskDamage, TimedAction } from '../../core/run/action.ts';
import type { ActorId, TimelineEvent } from '../../core/timeline/events/event.ts';
import type { Run, RunConfig } from '../../core/run/run.ts';
import type { World } from '../../core/run/world.ts';

/**
 * The number of messages from each peer, over its present channel, that have really been sent: those in confirmed
 * reports. A node waits until it has received that many, and handles no more than that.
 */
export type Expected = Readonly<Record<ActorId, number>>;

interface GrantBase {
  readonly expected: Expected;
  /** Messages from the page: those of clients, and those that have waited there. */
  readonly envelopes: readonly Envelope[];
}

/** A request to a running node over its grant port. There is one at a time. */
export type Grant =
  /** Handle everything that is due before `untilUs`. */
  | (GrantBase & { readonly type: 'window'; readonly untilUs: number })
  /** Do an action at a moment at which nothing has been handled yet. */
  | (GrantBase & { readonly type: 'act'; readonly atUs: number; readonly action: Action })
  /**
   * Only receive what is expected. The workers of the peers in `gone` have ended or are about to: messages of theirs
   * that do not arrive in time are reported as missing.
   */
  | (GrantBase & { readonly type: 'hold'; readonly gone: readonly NodeId[] });

/**
 * The answer to a grant is a report. If the report has `writes`, the worker does them after it has sent the report, and
 * then sends `written`. Nothing in the report counts before that.
 */
export type Answer =
  | { readonly type: 'report'; readonly report: Report }
  /** All writes are done, or one failed and none after it was tried. */
  | { readonly type: 'written'; readonly failure: Failure | undefined };

/** A node stopped at that moment, before it handled anything due then: its disk failed, or its code threw. */
export interface Failure {
  readonly atUs: number;
  readonly message: string;
}

/** A message on the channel to a peer, the `count`th since the channel was opened. */
export interface Posted {
  readonly to: NodeId;
  readonly count: number;
  readonly sentUs: number;
  readonly dueUs: number;
}

/** The events and messages of a worker since its last report. Each list is in order of time. */
export interface Report {
  readonly events: readonly TimelineEvent[];
  readonly nextDueUs: number;
  readonly posted: readonly Posted[];
  /** Messages to clients, and messages that wait. */
  readonly envelopes: readonly Envelope[];
  /** The moments of the writes to the disk. */
  readonly writes: readonly number[];
  readonly failure: Failure | undefined;
  /** Peers that are gone and whose messages did not all arrive. */
  readonly missing: readonly NodeId[];
}

export interface OpenOptions {
  readonly id: NodeId;
  readonly databaseName: string;
  readonly cluster: string;
  /** True if the node has stored something before. An empty database is then a lost one. */
  readonly hasBegun: boolean;
  /** How long the worker waits for the database, in real milliseconds. Infinity if the page has its own limit. */
  readonly limitMs?: number;
}

export type OpenResult = { readonly type: 'opened' } | { readonly type: 'failed'; readonly message: string };

export interface StartOptions extends SimulationOptions {
  readonly world: World;
  readonly nowUs: number;
}

export interface DamageOptions extends OpenOptions {
  readonly damage: DiskDamage;
}

/** Copies the database `from` over the database `to`. Both belong to one node. */
export interface CopyOptions {
  readonly id: NodeId;
  readonly cluster: string;
  readonly from: string;
  readonly to: string;
}

export interface SimulationOptions {
  readonly config: RunConfig;
  readonly seed: number;
}

/** The next part of a run: its actions in order, and the virtual moment at which it ends, in microseconds. */
export interface Stretch {
  readonly actions: readonly TimedAction[];
  readonly untilUs: number;
}

/** Empty databases for the state of a simulated node. */
export interface StoreOptions {
  readonly id: NodeId;
  /** The node to which the disk in this machine belongs. Another one after a swap of disks. */
  readonly owner: NodeId;
  readonly cluster: string;
  readonly databaseName: string;
  /** For the backup of the disk, if there is one. */
  readonly copyName: string;
}

/** The control calls of a node's worker, over comlink. */
export interface NodeWorkerControl {
  open(options: OpenOptions): Promise<OpenResult>;
  /** The content of a database that no node uses. Rejects if it cannot be read. */
  read(options: OpenOptions): Promise<Recovered>;
  /** Damages a database that no node uses. Rejects if it cannot be opened. */
  damage(options: DamageOptions): Promise<void>;
  /** Replaces a database that no node uses by an empty one, and opens it. */
  empty(options: OpenOptions): Promise<OpenResult>;
  /** Copies a database that no node uses. Rejects if one cannot be opened, or if there is nothing to copy. */
  copy(options: CopyOptions): Promise<void>;
  /** Starts the node on its open database. `port` then carries grants. */
  start(options: StartOptions, port: MessagePort): Promise<Report>;
  /** Opens a channel to a peer. It replaces the channel to the peer's former worker. */
  connect(peer: NodeId, port: MessagePort): Promise<void>;
  /** Starts to simulate a run from its beginning, with all its nodes. */
  startSimulation(options: SimulationOptions): Promise<void>;
  simulate(stretch: Stretch): Promise<void>;
  /** Simulates a run, and posts the number of its events so far to the port from time to time. */
  countEvents(run: Run, port: MessagePort): Promise<void>;
  /** Writes the disk of a simulated node. If the node is up, {@link NodeWorkerControl.start} then continues it. */
  storeSimulated(options: StoreOptions): Promise<OpenResult>;
}

export const emptyReport: Report = {
  events: [],
  nextDueUs: Infinity,
  posted: [],
  envelopes: [],
  writes: [],
  failure: undefined,
  missing: [],
};

/**
 * Ends a report at a failure. The run records the failure as a crash, which comes before everything else at its moment.
 * So only what the node did before that moment has happened.
 */
export function endReport(report: Report, failure: Failure): Report {
  if (report.failure !== undefined && report.failure.atUs <= failure.atUs) return report;
  const { atUs } = failure;
  return {
    events: report.events.filter((event) => event.atUs < atUs),
    nextDueUs: Infinity,
    posted: report.posted.filter(({ sentUs }) => sentUs < atUs),
    envelopes: report.envelopes.filter(({ sentUs }) => sentUs < atUs),
    writes: report.writes.filter((writeUs) => writeUs < atUs),
    failure,
    missing: report.missing,
  };
}

/** `blocked`: IndexedDB has said that another tab has the database open. `slow`: it has given no reason. */
export type StorageDelay = 'slow' | 'blocked';

/** A message of a node's worker to the page. */
export interface StorageIsDelayed {
  readonly storageDelay: StorageDelay;
}
