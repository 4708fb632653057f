import type { NodeId } from '../../core/raft/types.ts';
import { nodesIn } from '../../core/regions/regions.ts';
import { microseconds } from '../../core/run/links.ts';
import { quantile } from '../../core/base/quantile.ts';
import type { PlacedConfig } from './placement.ts';
import { ProbedCluster } from './probed-cluster.ts';

/** Writes count as not resuming after this many of the longest election timeouts and leases. */
const MAX_TIMEOUTS = 30;

/** The time without writes after a region fails. */
export type Outage =
  | { readonly type: 'no-majority' }
  /** No leader committed a write even before the failure. */
  | { readonly type: 'no-leader' }
  /** Virtual milliseconds. 0: the leader went on. Infinity: writes did not resume. */
  | { readonly type: 'measured'; readonly failures: number; readonly medianMs: number; readonly worstMs: number };

export interface OutageRow {
  readonly type: 'outage';
  readonly region: string;
  readonly withLeader: Outage;
  /** The leader is in each of the other regions in turn. */
  readonly withoutLeader: Outage;
}

/** Fails the region in `seeds` clusters while it has the leader, and in as many while it does not. */
export function measureOutage(config: PlacedConfig, region: string, seeds: number): OutageRow {
  const failing = nodesIn(config.regions, region);
  const others = Object.keys(config.regions.nodes).filter((node) => !failing.includes(node));
  const measure = (leaders: readonly NodeId[]): Outage => {
    if (others.length <= failing.length) return { type: 'no-majority' };
    const tookMs = Array.from({ length: seeds }, (_, index) => leaders[index % leaders.length])
      .flatMap((leader, index) => (leader === undefined ? [] : (playFailure(config, leader, failing, index + 1) ?? [])))
      .sort((one, other) => one - other);
    const [medianMs, worstMs] = [quantile(tookMs, 0.5), tookMs.at(-1)];
    if (medianMs === undefined || worstMs === undefined) return { type: 'no-leader' };
    return { type: 'measured', failures: tookMs.length, medianMs, worstMs };
  };
  return { type: 'outage', region, withLeader: measure(failing), withoutLeader: measure(others) };
}

/** Returns the time until a leader commits again. Undefined if the node never led. */
function playFailure(config: PlacedConfig, leader: NodeId, nodes: readonly NodeId[], seed: number): number | undefined {
  const cluster = new ProbedCluster(config, seed);
  if (!cluster.elect(leader)) return undefined;
  cluster.rest();
  const { simulator } = cluster;
  const timeoutUs = microseconds(config.electionTimeoutMs.max + (config.leases?.durationMs ?? 0));
  simulator.act({ type: 'power-failure', nodes, clients: false });
  // A leader that has lost its near followers can still lose its lease or its term a little later.
  if (!cluster.playUntil(() => !cluster.takesWrites(), timeoutUs)) return 0;
  const stoppedUs = simulator.nowUs;
  const hasResumed = cluster.playUntil(() => cluster.takesWrites(), MAX_TIMEOUTS * timeoutUs);
  return hasResumed ? (simulator.nowUs - stoppedUs) / 1_000 : Infinity;
}
