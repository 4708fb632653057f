import { commandBytes } from '../kv/sizes.ts';
import type { StoreOptions } from '../kv/state-machine.ts';
import { type RaftConfig, type RaftTiming, SNAPSHOT_CHUNK_BYTES } from '../raft/config.ts';
import { rulesOf } from '../raft/rules.ts';
import type { DiskId, NodeId } from '../raft/types.ts';
import type { Timing } from '../timeline/run/action.ts';
import { microseconds } from '../timeline/run/links.ts';
import type { RunConfig } from '../timeline/run/run.ts';
import { nodeIds } from '../timeline/run/world.ts';

export function storeOptionsOf({ sessions, sabotages }: RunConfig): StoreOptions {
  return {
    sessionExpiryUs: sessions === undefined ? undefined : microseconds(sessions.expiryMs),
    rules: rulesOf(sabotages),
  };
}

export function raftTimingOf({ electionTimeoutMs, heartbeatMs }: Timing): RaftTiming {
  return {
    electionTimeoutMinUs: microseconds(electionTimeoutMs.min),
    electionTimeoutMaxUs: microseconds(electionTimeoutMs.max),
    heartbeatUs: microseconds(heartbeatMs),
  };
}

/** `disk` is the name of the node's disk. Undefined: its first disk. */
export function raftConfigOf(id: NodeId, config: RunConfig, disk?: DiskId): RaftConfig {
  const members = nodeIds(config.nodes);
  return {
    id,
    // A node that was started later or has lost its disk knows no members until a leader contacts it.
    members: members.includes(id) && disk === undefined ? members : [],
    disk,
    ...raftTimingOf(config),
    maxEntriesPerAppend: config.maxEntriesPerAppend,
    maxUncommittedEntries: config.maxUncommittedEntries,
    preVote: config.preVote ?? false,
    checkQuorum: config.checkQuorum ?? false,
    leaderStickiness: config.leaderStickiness ?? false,
    keepsMajority: true,
    ...flowConfigOf(config),
    keepEntries: config.snapshot?.keepEntries ?? 0,
    ...(config.snapshot?.keepBytes !== undefined && { keepBytes: config.snapshot.keepBytes, sizeOf: commandBytes }),
    snapshotChunkBytes: config.snapshot?.chunkBytes ?? SNAPSHOT_CHUNK_BYTES,
    ...(config.leases !== undefined && {
      lease: { durationUs: microseconds(config.leases.durationMs), driftPpm: config.leases.driftPpm },
    }),
    observe: true,
  };
}

/** The flow control options that the run sets. The core has defaults for the others. */
function flowConfigOf(config: RunConfig): Partial<RaftConfig> {
  const { pipelining, probeSilent, eagerCommit, maxInflightMessages } = config;
  const { maxInflightBytes, maxBytesPerAppend, maxUncommittedBytes } = config;
  const inBytes = { maxInflightBytes, maxBytesPerAppend, maxUncommittedBytes };
  const measures = Object.values(inBytes).some((limit) => limit !== undefined);
  const all = { pipelining, probeSilent, eagerCommit, maxInflightMessages, ...inBytes };
  return {
    ...Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)),
    // Entries are measured only if there is a limit in bytes.
    ...(measures && { sizeOf: commandBytes }),
  };
}
