import { getHeapStatistics } from 'node:v8';
import { MAX_VALUE_BYTES } from '../../kv/command.ts';
import type { RunConfig } from '../../timeline/run/run.ts';
import { byteCount } from '../../base/text.ts';

/** The limit of the heap includes its young generation of 48 MiB, and the program needs 32 MiB. */
const RESERVED_HEAP_BYTES = 80 * 1_048_576;
const MIN_HEAP_BYTES = 8 * 1_048_576;

/** The memory of a process beside its data: the program, LevelDB and the buffers of sockets. */
const RESERVED_PROCESS_BYTES = 200 * 1_048_576;

/**
 * The part of the heap that is left for data. Snapshots take about as much again outside the heap, so a container's `limitBytes` can
 * reduce it. 0 means no limit.
 */
export function computeDataHeapBytes(heapBytes: number, limitBytes = 0): number {
  const withinLimit = limitBytes > 0 ? (limitBytes - RESERVED_PROCESS_BYTES) / 2 : Infinity;
  return Math.max(MIN_HEAP_BYTES, Math.min(heapBytes - RESERVED_HEAP_BYTES, withinLimit));
}

const nodesInContainer = Math.max(1, Number(process.env['WHITEWATER_NODES_IN_CONTAINER']) || 1);

const HEAP_BYTES = getHeapStatistics().heap_size_limit;
/** Early releases of Node.js 20 return undefined without a limit. */
const CONTAINER_BYTES = process.constrainedMemory() || 0;

export const DATA_HEAP_BYTES = computeDataHeapBytes(HEAP_BYTES, CONTAINER_BYTES / nodesInContainer);

/** The most characters in a queue of requests: a twentieth of the heap, at two bytes a character. */
export const MAX_WAITING_CHARACTERS = DATA_HEAP_BYTES / 40;

/**
 * The shares of the heap that a node uses at most for its store, for uncommitted entries and for the log. Uncommitted entries and
 * those behind a snapshot count UTF-8, and a text can need four times as much in the heap.
 */
const STORE_SHARE = 1 / 3;
const UNCOMMITTED_SHARE = 1 / 40;
const LOG_SHARE = 1 / 20;
/** A snapshot is one buffer, which holds at most 4 GiB in Node.js 20. Sessions and accepted writes can exceed the quota. */
const MAX_QUOTA_BYTES = 2 * 1_073_741_824;
/** The memory that an `append` operation may need, however short it is: a copy of the value, with two bytes a character. */
const APPEND_COPY_BYTES = 2 * MAX_VALUE_BYTES;
export const MAX_PENDING_APPENDS = Math.ceil((2 * DATA_HEAP_BYTES * UNCOMMITTED_SHARE) / APPEND_COPY_BYTES);

/**
 * Adds the limits that a real node always has: 64 KiB per append, 1 MiB per snapshot chunk, 8 MiB in flight, 64 MiB uncommitted, and the quota. With a small heap
 * the node takes snapshots more often and keeps a shorter log.
 */
export function withMemoryLimits(config: RunConfig, heapBytes: number): RunConfig & { readonly quotaBytes: number } {
  const within = (share: number, limit = Infinity): number => Math.min(limit, Math.floor(heapBytes * share));
  const { snapshot } = config;
  return {
    maxBytesPerAppend: 65_536,
    ...config,
    maxInflightBytes: within(UNCOMMITTED_SHARE, config.maxInflightBytes ?? 8_388_608),
    maxUncommittedBytes: within(UNCOMMITTED_SHARE, config.maxUncommittedBytes ?? 67_108_864),
    quotaBytes: Math.min(MAX_QUOTA_BYTES, within(STORE_SHARE, config.quotaBytes)),
    ...(snapshot && {
      snapshot: {
        chunkBytes: 1_048_576,
        ...snapshot,
        everyBytes: within(LOG_SHARE, snapshot.everyBytes),
        keepBytes: within(LOG_SHARE / 2, snapshot.keepBytes),
      },
    }),
  };
}

/** Returns a warning if {@link withMemoryLimits} has reduced the quota of the configuration to `quotaBytes`. */
export function quotaWarning(config: RunConfig, quotaBytes: number): string | undefined {
  if (quotaBytes >= (config.quotaBytes ?? 0)) return undefined;
  const advice = 'Raise --max-old-space-size and the memory limit of the container, if there is one.';
  return quotaBytes < MAX_QUOTA_BYTES
    ? `The memory of the process limits the quota to ${byteCount(quotaBytes)}. ${advice}`
    : `The quota is ${byteCount(quotaBytes)}, because a node cannot take a snapshot of a larger store.`;
}

/** Returns a warning if that many nodes in one container have so little memory that it limits their quota. */
export function containerWarning(nodes: number, limitBytes = CONTAINER_BYTES): string | undefined {
  const heapBytes = computeDataHeapBytes(HEAP_BYTES, limitBytes / nodes);
  if (heapBytes === computeDataHeapBytes(HEAP_BYTES)) return undefined;
  return `The memory limit of the container allows a store of ${byteCount(Math.floor(heapBytes * STORE_SHARE))}. For more, raise it or run fewer nodes.`;
}
