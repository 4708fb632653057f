import { MAX_VALUE_BYTES } from '../src/core/kv/command.ts';
import { KvStateMachine } from '../src/core/kv/state-machine.ts';
import { readSnapshot, SnapshotWriter } from '../src/core/kv/store-snapshot.ts';
import { Cluster } from './core-cluster.ts';
import type { Report } from './report.ts';

const KEYS = 100_000;
const ROUNDS = 15;
/** A window of a run is at least as long as the smallest latency of a link. A node may block for that time. */
const WINDOW_MS = 12;

/**
 * Measures how long a snapshot of 100,000 keys blocks a node: at its start, and for each slice between which the node continues.
 * Also measures how long it takes to restore it.
 */
export function run(report: Report): void {
  const store = createStore();
  const rounds = Array.from({ length: ROUNDS }, () => takeSnapshot(store)).slice(1);
  // The best of several rounds, because other processes can interrupt a slice.
  const best = (of: (round: Round) => number): number => Math.min(...rounds.map(of));
  const start = best(({ startMs }) => startMs);
  const longest = best(({ longestSliceMs }) => longestSliceMs);
  report('100,000 keys, start', Number(start.toFixed(2)), 'ms');
  report('100,000 keys, longest slice', Number(longest.toFixed(2)), 'ms');
  report('100,000 keys, all slices', Number(best(({ allMs }) => allMs).toFixed(1)), 'ms');
  const { data } = rounds[0] ?? { data: new Uint8Array() };
  report('100,000 keys, size', data.length, 'bytes');
  reportProposals(store, report);
  const started = performance.now();
  const read = readSnapshot(data);
  if ('error' in read || read.state.keys.length !== KEYS) throw new Error('The snapshot does not hold the store.');
  KvStateMachine.restore(read.state);
  report('100,000 keys, restored', Number((performance.now() - started).toFixed(1)), 'ms');
  console.error(`  blocks for at most ${Math.max(start, longest).toFixed(2)} ms; a window is ${WINDOW_MS} ms long`);
}

/**
 * Reports the longest latency of a proposal on three nodes while a snapshot of the store is written in slices between the
 * proposals. The best of several rounds.
 */
export function reportProposals(store: KvStateMachine, report: Report): void {
  const waits = Array.from({ length: ROUNDS }, () => measureLongestProposal(store));
  const longest = Math.min(...waits);
  report('snapshot of 100,000 keys, longest latency of a proposal', Number(longest.toFixed(2)), 'ms');
  report('snapshot of 100,000 keys, that latency / window', Number((longest / WINDOW_MS).toFixed(3)), 'ratio');
}

function measureLongestProposal(store: KvStateMachine): number {
  const cluster = new Cluster(3);
  const leader = cluster.elect();
  let longest = 0;
  let writer: SnapshotWriter | undefined;
  for (let proposed = 0; ; proposed++) {
    const before = performance.now();
    writer ??= new SnapshotWriter(store.save());
    const done = writer.step() !== undefined;
    cluster.propose(leader, proposed, 1);
    cluster.deliverAll();
    const operation = { type: 'set', key: `key ${proposed + 1}`, value: `value ${proposed + 1}` } as const;
    const sequence = store.lastApplied + 1;
    const command = { client: 'c1', sequence, firstUnanswered: sequence, operation };
    store.apply({ type: 'command', index: sequence, term: 1, command });
    longest = Math.max(longest, performance.now() - before);
    if (done) return longest;
  }
}

interface Round {
  readonly startMs: number;
  readonly longestSliceMs: number;
  readonly allMs: number;
  readonly data: Uint8Array;
}

function takeSnapshot(store: KvStateMachine): Round {
  const started = performance.now();
  const writer = new SnapshotWriter(store.save());
  const startMs = performance.now() - started;
  let longestSliceMs = 0;
  for (;;) {
    const before = performance.now();
    const data = writer.step();
    const now = performance.now();
    longestSliceMs = Math.max(longestSliceMs, now - before);
    if (data !== undefined) return { startMs, longestSliceMs, allMs: now - started, data };
  }
}

/** Creates a store with 100,000 keys. */
export function createStore(): KvStateMachine {
  const store = new KvStateMachine();
  for (let index = 1; index <= KEYS; index++) {
    // Some values have the maximum length, most are short.
    const value = index % 20_000 === 0 ? 'x'.repeat(MAX_VALUE_BYTES) : `value ${index}`;
    const operation = { type: 'set', key: `key ${index}`, value } as const;
    const command = { client: 'c1', sequence: index, firstUnanswered: index, operation };
    store.apply({ type: 'command', index, term: 1, command });
  }
  return store;
}
