import { quantile } from '../core/base/quantile.ts';
import type { ClientReadMode } from '../core/kv/command.ts';
import type { NodeId } from '../core/raft/types.ts';
import { fitTiming } from '../core/run/fit-timing.ts';
import { microseconds } from '../core/run/links.ts';
import type { Load } from '../core/run/load.ts';
import { type Run, RUN_VERSION, type RunConfig } from '../core/run/run.ts';
import { Simulator } from '../core/sim/simulator.ts';
import { leaderLimitUs, LeaderWatch } from './failover.ts';
import { broadcastMs, configOf, type LabMachines, writeMs } from './machines.ts';

export interface LoadSettings extends LabMachines {
  /** Each client sends its next request when it has the answer to the last one, at most one a millisecond. */
  readonly clients: number;
  /** 0 to 1. The other requests are writes. */
  readonly readShare: number;
  readonly reads: ClientReadMode;
  /** How long a node needs for each message, virtual milliseconds. It bounds the throughput. */
  readonly handlingMs: number;
  /** The number of followers that need {@link SLOWNESS} times as long. */
  readonly stragglers: number;
  /** The leader needs {@link SLOWNESS} times as long. */
  readonly hasSlowLeader: boolean;
  /** False: each message carries one entry. */
  readonly batching: boolean;
  /** The most unanswered appends to one follower. Left out: more than there are clients, so each entry leaves at once. */
  readonly appendsInFlight?: number;
}

/** The mean time between two requests of a client whose answers come at once. */
export const INTERVAL_MS = 1;

/** How many times as long a straggler needs for each message. */
export const SLOWNESS = 50;

/** A phase lasts until it has reached all of these, so that its length follows the latency and the disks. */
interface Phase {
  readonly ms: number;
  readonly requests: number;
  readonly requestsPerClient: number;
  /** A few slow writes among many fast reads decide the throughput. */
  readonly writesPerClient: number;
}

const warmUp: Phase = { ms: 30, requests: 0, requestsPerClient: 4, writesPerClient: 1 };
const measurement: Phase = { ms: 100, requests: 200, requestsPerClient: 20, writesPerClient: 6 };

/** The requests of one cluster. */
export interface LoadResult {
  /** How many of the measured requests succeeded, and how many did not. */
  readonly requests: number;
  readonly failed: number;
  /** Requests that succeeded per virtual second. */
  readonly perSecond: number;
  /** The latency of half of them, and of 99 %, virtual milliseconds. Infinity if none succeeded. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Only the simulator measures it. */
  readonly leaderWork?: LeaderWork;
  /** The mean number of entries in the appends that had any. Only the simulator measures it. */
  readonly entriesPerAppend?: number;
  /** Lease reads that found no lease, and used read index. Only the simulator counts them. */
  readonly leaseMisses?: number;
  /** The node that led at the start lost its role. */
  readonly hasLostLeader?: boolean;
}

export interface LeaderWork {
  /** The messages that the leader handled for each request that succeeded. */
  readonly messages: number;
  /** The share of the time that it spent on them, 0 to 1. */
  readonly busyShare: number;
}

/** `latenciesMs` are those of the requests that succeeded within `tookMs`. */
export function loadResultOf(latenciesMs: readonly number[], failed: number, tookMs: number): LoadResult {
  const sorted = latenciesMs.toSorted((one, other) => one - other);
  const quantileMs = (share: number): number => quantile(sorted, share) ?? Infinity;
  const requests = sorted.length;
  return { requests, failed, perSecond: (requests * 1_000) / tookMs, p50Ms: quantileMs(0.5), p99Ms: quantileMs(0.99) };
}

/** Puts a cluster under load. Returns undefined if it had no leader. The same settings and seed give the same result. */
export function playLoad(settings: LoadSettings, seed: number): LoadResult | undefined {
  return play(settings, seed)?.result;
}

/** Returns the run that {@link playLoad} measures. */
export function loadRun(settings: LoadSettings, seed: number): Run | undefined {
  const simulator = play(settings, seed)?.simulator;
  if (simulator === undefined) return undefined;
  return {
    format: 'whitewater-run',
    version: RUN_VERSION,
    seed,
    config: loadConfig(settings),
    actions: simulator.takePerformed(),
    untilUs: simulator.nowUs,
  };
}

export function loadOf({ clients, readShare }: LoadSettings): Load {
  return { clients, intervalMs: INTERVAL_MS, readShare, maxPending: 1 };
}

/** Plays to the end of the measurement. */
function play(
  settings: LoadSettings,
  seed: number,
): { readonly simulator: Simulator; readonly result: LoadResult } | undefined {
  const { nodes, handlingMs, stragglers } = settings;
  const config = loadConfig(settings);
  const simulator = new Simulator({ seed, config });
  // Rows can be compared only if their leaders are in the same region.
  if (settings.regions !== undefined) simulator.act({ type: 'time-out-now', node: 'n1' });
  const leader = new LeaderWatch(simulator).next(leaderLimitUs(config))?.actor;
  if (leader === undefined) return undefined;
  const handling = { meanMs: handlingMs, spreadMs: 0 };
  simulator.act({ type: 'set-handling', nodes: undefined, delay: handling });
  const slow = simulator.world.nodes.filter((node) => node !== leader).slice(0, Math.min(stragglers, nodes - 1));
  if (settings.hasSlowLeader) slow.push(leader);
  if (slow.length > 0) {
    simulator.act({ type: 'set-handling', nodes: slow, delay: { meanMs: handlingMs * SLOWNESS, spreadMs: 0 } });
  }
  // The leader commits its first entry, and all nodes learn of it.
  simulator.advance(simulator.nowUs + microseconds(2 * broadcastMs(settings)));
  simulator.act({ type: 'set-load', load: loadOf(settings) });
  const pending: Pending = new Map();
  const warm = playPhase(simulator, settings, warmUp, pending, leader);
  const result = playPhase(simulator, settings, measurement, pending, leader);
  return { simulator, result: { ...result, hasLostLeader: warm.hasLostLeader || result.hasLostLeader } };
}

/** The requests without an outcome, by their id. */
type Pending = Map<string, { readonly atUs: number; readonly isWrite: boolean }>;

/** Also ends on a cluster that answers nothing, because requests fail at their deadline. */
function playPhase(
  simulator: Simulator,
  { clients, readShare, reads, handlingMs, hasSlowLeader }: LoadSettings,
  phase: Phase,
  pending: Pending,
  leader: NodeId,
): Required<LoadResult> {
  const fromUs = simulator.nowUs;
  const requests = Math.max(phase.requests, phase.requestsPerClient * clients);
  const latenciesMs: number[] = [];
  let missingWrites = readShare < 1 ? phase.writesPerClient * clients : 0;
  let failed = 0;
  let handled = 0;
  let appends = 0;
  let entries = 0;
  let leaseMisses = 0;
  let hasLostLeader = false;
  while (simulator.nowUs < fromUs + phase.ms * 1_000 || latenciesMs.length + failed < requests || missingWrites > 0) {
    simulator.advance(simulator.nextDueUs() + 1_000);
    for (const { atUs, actor, event } of simulator.takeEvents()) {
      if (actor === leader && event.type === 'message-received') handled += 1;
      if (actor === leader && event.type === 'became-follower') hasLostLeader = true;
      if (event.type === 'message-sent' && event.message.type === 'append-entries') {
        entries += event.message.entries.length;
        if (event.message.entries.length > 0) appends += 1;
      }
      if (event.type === 'request-submitted') {
        pending.set(event.requestId, { atUs, isWrite: event.operation.type !== 'get' });
      }
      if (event.type !== 'request-ended') continue;
      const request = pending.get(event.requestId);
      pending.delete(event.requestId);
      if (request?.isWrite === true) missingWrites -= 1;
      if (request !== undefined && event.outcome.type === 'committed') latenciesMs.push((atUs - request.atUs) / 1_000);
      else failed += 1;
      const isLeaseRead = reads === 'lease' && request?.isWrite === false;
      if (isLeaseRead && event.outcome.type === 'committed' && event.outcome.via !== 'lease') leaseMisses += 1;
    }
  }
  const tookMs = (simulator.nowUs - fromUs) / 1_000;
  const busyMs = handled * handlingMs * (hasSlowLeader ? SLOWNESS : 1);
  const leaderWork = { messages: handled / latenciesMs.length, busyShare: busyMs / tookMs };
  const entriesPerAppend = entries / Math.max(1, appends);
  return { ...loadResultOf(latenciesMs, failed, tookMs), leaderWork, entriesPerAppend, leaseMisses, hasLostLeader };
}

/** The settings of nodes under load, with timeouts that fit the machines. */
export function loadSettings(settings: LoadSettings): Pick<
  RunConfig,
  'electionTimeoutMs' | 'heartbeatMs' | 'leases' | 'client'
> & {
  readonly maxEntriesPerAppend?: number;
  readonly maxInflightMessages?: number;
} {
  const { leases, ...timing } = fitTiming(broadcastMs(settings));
  return {
    ...timing,
    client: fitTiming(writeMs(settings)).client,
    ...(settings.reads === 'lease' && { leases }),
    ...(!settings.batching && { maxEntriesPerAppend: 1 }),
    ...(settings.appendsInFlight !== undefined && { maxInflightMessages: settings.appendsInFlight }),
  };
}

function loadConfig(settings: LoadSettings): RunConfig {
  return configOf(settings, { reads: settings.reads, ...loadSettings(settings) });
}
