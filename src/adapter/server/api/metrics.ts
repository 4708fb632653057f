import type { FastifyInstance } from 'fastify';
import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from '@prometheus-io/client';
import type { AsyncClient } from '../node/async-client.ts';
import type { ServedNode } from '../node/served-node.ts';

/** Seconds, from a local read to a request that reaches its deadline. */
const buckets = [0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

/**
 * The library adds a sample for each interval that it has missed, and blocks the node meanwhile. With its default of 100 ms, that takes
 * a second for each day of sleep or pause.
 */
const UTILIZATION_INTERVAL_MS = 5_000;

type Reading = readonly [name: string, help: string, read: () => number];

/** All nodes of a process share these metrics, because the library can never stop the observers that it starts for them. */
let processRegistry: Registry | undefined;

export function startProcessMetrics(): Registry {
  const register = new Registry();
  collectDefaultMetrics({ register, eventLoopUtilizationTimeout: UTILIZATION_INTERVAL_MS });
  return register;
}

/** `GET /metrics`: metrics of the node and its process, for Prometheus. */
export function addMetrics(app: FastifyInstance, node: ServedNode, client: AsyncClient): void {
  processRegistry ??= startProcessMetrics();
  const registry = Registry.merge([processRegistry]);
  registry.setDefaultLabels({ node: node.id });
  const registers = [registry];
  const duration = new Histogram({
    name: 'whitewater_http_request_duration_seconds',
    help: 'Duration of HTTP requests.',
    labelNames: ['route', 'method', 'status'] as const,
    buckets,
    registers,
  });
  const gauges: readonly Reading[] = [
    ['term', 'Current term.', () => node.status().term],
    ['is_leader', '1 if the node is the leader.', () => Number(node.status().role === 'leader')],
    ['has_leader', '1 if the node knows a leader.', () => Number(node.status().leader !== undefined)],
    ['commit_index', 'Commit index.', () => node.status().commitIndex],
    ['last_applied', 'Index of the last applied entry.', () => node.status().lastApplied],
    ['last_index', 'Index of the last log entry.', () => node.status().lastIndex],
    ['first_index', 'Index of the first log entry since the last snapshot.', () => node.status().firstIndex],
    ['keys', 'Keys in the store.', () => node.status().keys],
    ['sessions', 'Client sessions in the store.', () => node.status().sessions],
    ['store_bytes', 'Approximate memory of the store that counts towards the quota.', () => node.status().storeBytes],
    ['quota_bytes', 'Beyond this size of the store the leader refuses writes.', () => node.status().quotaBytes],
    ['free_disk_bytes', 'Free space on the disk of the node.', () => node.status().freeDiskBytes ?? Number.NaN],
    ['waiting_requests', 'Client requests in progress.', () => client.pendingCount],
  ];
  for (const [name, help, read] of gauges) {
    const gauge: Gauge = new Gauge({
      name: `whitewater_${name}`,
      help,
      registers,
      collect: (): void => gauge.set(read()),
    });
  }
  // The names lack the usual `_total`, because dashboards and alerts refer to them.
  const counters: readonly Reading[] = [
    ['elections', 'Elections that the node started since its start.', () => node.status().counts.elections],
    ['elections_won', 'Elections that the node won since its start.', () => node.status().counts.electionsWon],
    ['disk_writes', 'Synced disk writes since the start.', () => node.status().counts.writes],
    ['messages_sent', 'Messages to peers since the start.', () => node.status().counts.messagesSent],
    ['messages_lost', 'Messages to peers that this node dropped.', () => node.status().counts.messagesLost],
  ];
  for (const [name, help, read] of counters) {
    const counter: Counter = new Counter({
      name: `whitewater_${name}`,
      help,
      registers,
      collect: (): void => {
        counter.reset();
        counter.inc(read());
      },
    });
  }
  const connected: Gauge<'peer'> = new Gauge({
    name: 'whitewater_peer_connected',
    help: '1 if the node is connected to the peer.',
    labelNames: ['peer'] as const,
    registers,
    collect: (): void => {
      connected.reset();
      for (const peer of node.status().peers) connected.set({ peer: peer.id }, Number(peer.connected));
    },
  });
  app.addHook('onClose', () => registry.clear());
  app.addHook('onResponse', ({ routeOptions, method }, reply, done) => {
    duration.observe(
      { route: routeOptions.url ?? 'none', method, status: reply.statusCode },
      reply.elapsedTime / 1_000,
    );
    done();
  });
  app.get('/metrics', async (_request, reply) => reply.type(registry.contentType).send(await registry.metrics()));
}
