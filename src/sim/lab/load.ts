import type { ClientReadMode } from '../../kv/command.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import { newClusterConfig, type Run, RUN_VERSION, type RunConfig } from '../../timeline/run/run.ts';
import { Simulator } from '../simulator.ts';

/** The network and the disks of an experiment, virtual milliseconds. */
export interface LabMachines {
  /** How long a message takes on average, one way. */
  readonly latencyMs: number;
  /** How long a disk takes on average to sync a write. */
  readonly syncMs: number;
}

/** Machines in one data centre with fast disks. */
export const dataCentre: LabMachines = { latencyMs: 0.5, syncMs: 0.2 };

/** Delays vary by a fifth, because constant ones make nodes act in step. */
const SPREAD = 0.2;

export function configOf({ latencyMs, syncMs }: LabMachines, settings: Partial<RunConfig>): RunConfig {
  return {
    ...newClusterConfig,
    network: { latency: { meanMs: latencyMs, spreadMs: latencyMs * SPREAD }, loss: 0, duplication: 0 },
    disk: { meanMs: syncMs, spreadMs: syncMs * SPREAD },
    ...settings,
  };
}

/** Returns the value below which that share of the sorted values lies; undefined without values. */
export function quantile(sorted: readonly number[], share: number): number | undefined {
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))];
}

export interface LoadSettings extends LabMachines {
  readonly nodes: number;
  /** Each client sends its next request when it has the answer to the last one, at most one a millisecond. */
  readonly clients: number;
  /** 0 to 1. The other requests are writes. */
  readonly readShare: number;
  readonly reads: ClientReadMode;
  /** How long a node needs for each message, virtual milliseconds. It bounds the throughput. */
  readonly handlingMs: number;
  /** The number of followers that need {@link SLOWNESS} times as long. */
  readonly stragglers: number;
  /** False: each message carries one entry. */
  readonly batching: boolean;
}

/** How many times as long a straggler needs for each message. */
const SLOWNESS = 50;

/** How long a cluster is under load before and during the measurement, virtual microseconds. */
const WARM_US = 30_000;
const MEASURED_US = 100_000;
/** How long a cluster may take to elect its first leader, virtual microseconds. */
const ELECTION_LIMIT_US = 10_000_000;

/** The requests of one cluster. */
interface LoadResult {
  /** Requests that succeeded per virtual second. */
  readonly perSecond: number;
  /** The latency of half of them, and of 99 %, virtual milliseconds. Infinity if none succeeded. */
  readonly p50Ms: number;
  readonly p99Ms: number;
}

/** Puts a cluster under load. Returns undefined if it had no leader. The same settings and seed give the same result. */
export function playLoad(settings: LoadSettings, seed: number): LoadResult | undefined {
  const played = play(settings, seed);
  if (played === undefined) return undefined;
  const latenciesMs = latenciesIn(played.simulator.takeEvents(), played.fromUs);
  const quantileMs = (share: number): number => quantile(latenciesMs, share) ?? Infinity;
  return { perSecond: latenciesMs.length / (MEASURED_US / 1e6), p50Ms: quantileMs(0.5), p99Ms: quantileMs(0.99) };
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

/** Plays to the end of the measurement, which starts at `fromUs`. */
function play(
  settings: LoadSettings,
  seed: number,
): { readonly simulator: Simulator; readonly fromUs: number } | undefined {
  const { nodes, clients, readShare, handlingMs, stragglers } = settings;
  const simulator = new Simulator({ seed, config: loadConfig(settings) });
  let leader: string | undefined;
  while (leader === undefined && simulator.nowUs < ELECTION_LIMIT_US) {
    simulator.advance(simulator.nextDueUs() + 1);
    leader = simulator.takeEvents().find(({ event }) => event.type === 'became-leader')?.actor;
  }
  if (leader === undefined) return undefined;
  const handling = { meanMs: handlingMs, spreadMs: 0 };
  simulator.act({ type: 'set-handling', nodes: undefined, delay: handling });
  const slow = simulator.world.nodes.filter((node) => node !== leader).slice(0, Math.min(stragglers, nodes - 1));
  if (slow.length > 0) {
    simulator.act({ type: 'set-handling', nodes: slow, delay: { meanMs: handlingMs * SLOWNESS, spreadMs: 0 } });
  }
  simulator.act({ type: 'set-load', load: { clients, intervalMs: 1, readShare, maxPending: 1 } });
  const fromUs = simulator.nowUs + WARM_US;
  simulator.advance(fromUs + MEASURED_US);
  return { simulator, fromUs };
}

function loadConfig({ nodes, reads, batching, latencyMs, syncMs }: LoadSettings): RunConfig {
  return configOf(
    { latencyMs, syncMs },
    {
      nodes,
      reads,
      ...(reads === 'lease' && { leases: { durationMs: 100, driftPpm: 10_000 } }),
      ...(!batching && { maxEntriesPerAppend: 1 }),
    },
  );
}

/** The latencies of the requests that succeeded after `fromUs`, sorted. */
function latenciesIn(events: readonly TimelineEvent[], fromUs: number): readonly number[] {
  const submitted = new Map<string, number>();
  const latenciesMs: number[] = [];
  for (const { atUs, event } of events) {
    if (event.type === 'request-submitted') submitted.set(event.requestId, atUs);
    else if (event.type === 'request-ended' && event.outcome.type === 'committed' && atUs >= fromUs) {
      latenciesMs.push((atUs - (submitted.get(event.requestId) ?? atUs)) / 1_000);
    }
  }
  return latenciesMs.sort((one, other) => one - other);
}
