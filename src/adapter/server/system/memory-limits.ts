import { getHeapStatistics } from 'node:v8';
import type { RunConfig } from '../../../core/run/run.ts';
import { byteCount } from '../../../core/base/text.ts';
import { computeMaxPendingAppends, MAX_QUOTA_BYTES, STORE_SHARE } from '../../../core/driver/real-node-config.ts';

/** The limit of the heap includes its young generation of up to 96 MiB, and the program needs 32 MiB. */
const RESERVED_HEAP_BYTES = 128 * 1_048_576;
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
const CONTAINER_BYTES = process.constrainedMemory();

export const DATA_HEAP_BYTES = computeDataHeapBytes(HEAP_BYTES, CONTAINER_BYTES / nodesInContainer);

/** The most characters in a queue of requests: a twentieth of the heap, at two bytes a character. */
export const MAX_WAITING_CHARACTERS = DATA_HEAP_BYTES / 40;

export const MAX_PENDING_APPENDS = computeMaxPendingAppends(DATA_HEAP_BYTES);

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
