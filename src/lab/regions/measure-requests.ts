import { type ClientReadMode, type Operation, READ_MODES } from '../../core/kv/command.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { configForRegions } from '../../core/run/region-presets.ts';
import { nodesIn } from '../../core/regions/regions.ts';
import type { RunConfig } from '../../core/run/run.ts';
import { MIN_P99_VALUES, quantile } from '../../core/base/quantile.ts';
import { findNearestNode, type PlacedConfig } from './placement.ts';
import { type Answer, ProbedCluster, probeWrite } from './probed-cluster.ts';

export const requestKinds = ['write', ...READ_MODES, 'write-peer-down'] as const;
export type RequestKind = (typeof requestKinds)[number];

/** The requests behind each figure. */
export const REQUESTS = MIN_P99_VALUES;

/** Requests that do not delay each other overlap, so that the simulator plays fewer heartbeats. */
const MAX_OVERLAP = 8;

/** The latency of one kind of request, virtual milliseconds. */
export interface Latency {
  /** The measurement ends early if the leader changes. */
  readonly answered: number;
  /** Undefined without answers. */
  readonly p50Ms: number | undefined;
  /** Undefined with fewer than {@link REQUESTS} answers. */
  readonly p99Ms: number | undefined;
  /** Lease reads that found no lease, and used read index. */
  readonly leaseMisses: number;
}

export interface LatencyRow {
  readonly type: 'requests';
  readonly leader: string;
  readonly clients: string;
  /** Undefined if the cluster has too few nodes for that kind. */
  readonly latencies: Readonly<Record<RequestKind, Latency | undefined>>;
}

/** Measures all kinds of requests with the leader and the client in these regions. */
export function measureRequests(placed: PlacedConfig, leader: string, clients: string): LatencyRow {
  const regions = { ...placed.regions, clients };
  const config = { ...placed, regions };
  const [node] = nodesIn(regions, leader);
  if (node === undefined) throw new RangeError(`${leader} has no node.`);
  // With leases, a read with read index also waits for the renewal in flight. That would overstate what a lease saves.
  const { leases = configForRegions(regions).leases, ...withoutLeases } = config;
  const write = { ...probeWrite, node };
  const read = (settings: RunConfig, mode: ClientReadMode, at: NodeId | undefined): Latency | undefined =>
    at === undefined ? undefined : measure(settings, node, { type: 'get', key: write.key, mode, node: at });
  const latencies = {
    write: measure(config, node, write),
    log: read(config, 'log', node),
    'read-index': read(withoutLeases, 'read-index', node),
    lease: read({ ...config, ...(leases && { leases }) }, 'lease', node),
    follower: read(withoutLeases, 'follower', findNearestNode(regions, clients, node)),
    stale: read(config, 'stale', findNearestNode(regions, clients)),
    'write-peer-down':
      config.nodes < 3 ? undefined : measure(config, node, write, findNearestNode(regions, leader, node)),
  };
  return { type: 'requests', leader, clients, latencies };
}

function measure(config: RunConfig, leader: NodeId, operation: Operation, down?: NodeId): Latency {
  const cluster = new ProbedCluster(config, 1);
  const mode = operation.type === 'get' ? operation.mode : 'log';
  const answers: Answer[] = [];
  if (cluster.elect(leader)) {
    if (down !== undefined) cluster.simulator.act({ type: 'kill', node: down });
    // The first request is not counted, because a follower may still wait for the commit index of the write before it.
    cluster.send(operation);
    cluster.awaitAnswers();
    for (let sent = 0; sent < REQUESTS && cluster.isLeader(leader); sent += 1) {
      cluster.rest();
      cluster.send(operation);
      answers.push(...cluster.awaitAnswers(canOverlap(config, mode) ? MAX_OVERLAP : 0));
    }
    answers.push(...cluster.awaitAnswers());
  }
  const served = answers.flatMap(({ outcome, tookMs }) =>
    outcome.type === 'committed' ? { via: outcome.via, tookMs } : [],
  );
  const sortedMs = served.map(({ tookMs }) => tookMs).sort((one, other) => one - other);
  return {
    answered: served.length,
    p50Ms: quantile(sortedMs, 0.5),
    p99Ms: served.length < REQUESTS ? undefined : quantile(sortedMs, 0.99),
    leaseMisses: mode === 'lease' ? served.filter(({ via }) => via !== 'lease').length : 0,
  };
}

/** A read index waits for the round of an earlier read. An entry waits for an earlier one only in a narrow window. */
function canOverlap(config: RunConfig, mode: ClientReadMode | undefined): boolean {
  if (mode !== 'log') return mode === 'lease' || mode === 'stale';
  if (config.plainReplication === true) return true;
  return config.pipelining !== false && (config.maxInflightMessages ?? config.maxInflightBytes) === undefined;
}
