import type { KvStateMachine } from '../kv/state-machine.ts';
import { type LogPlace, membersOf, type NodeId } from '../raft/types.ts';
import type { RaftNode } from '../raft/raft-node.ts';
import type { ListedKeys, NodeStateReport, PeerView } from '../timeline/events/event.ts';

/** The most entries, from the end of the log, and the most keys in a report. */
export const MAX_REPORT_ENTRIES = 1_000;
export const MAX_REPORT_KEYS = 1_000;
/** The approximate limit for the characters of commands, keys and values in a report. */
export const MAX_REPORT_CHARACTERS = 4_000_000;

/** A node between two turns. `momentOf` converts a reading of the node's clock to a moment. */
export interface StateReportSource {
  readonly core: RaftNode;
  readonly store: KvStateMachine;
  readonly momentOf: (readingUs: number) => number;
  /** Left out: {@link MAX_REPORT_CHARACTERS}. */
  readonly maxCharacters?: number;
}

/** Reports the state of a node as plain data of a bounded size. Assumes that its term and vote are on its disk. */
export function stateReportOf({
  core,
  store,
  momentOf,
  maxCharacters = MAX_REPORT_CHARACTERS,
}: StateReportSource): NodeStateReport {
  const { term, votedFor, role, lease, receiving, snapshot } = core;
  const moment = (readingUs: number): number | undefined => (readingUs === 0 ? undefined : momentOf(readingUs));
  const { base, entries } = endOfLog(core, maxCharacters / 2);
  const keys = firstKeysOf(store, maxCharacters / 2);
  return {
    role,
    term,
    votedFor,
    leader: core.leader,
    votes: Object.fromEntries(core.votes),
    configuration: core.configuration,
    ...(core.disk !== undefined && { diskId: core.disk }),
    ...(core.removedAt !== undefined && { isRemoved: true }),
    base,
    entries,
    snapshot: snapshot && { index: snapshot.index, term: snapshot.term, bytes: snapshot.data.length },
    receiving: receiving && {
      from: receiving.from,
      index: receiving.index,
      heldBytes: receiving.heldBytes,
      totalBytes: receiving.totalBytes,
    },
    durableIndex: core.durableIndex,
    disk: { term, votedFor },
    commitIndex: core.commitIndex,
    lastApplied: core.lastApplied,
    progress: progressOf(core),
    deadlineUs: core.halted === undefined ? momentOf(core.deadlineUs) : 0,
    transferTo: core.transfer?.to,
    waitingReads: core.waitingReads,
    lease: {
      heldUntilUs: moment(lease.heldUntilUs),
      promisedUntilUs: moment(lease.promisedUntilUs),
      waitUntilUs: role === 'leader' ? moment(lease.waitUntilUs) : undefined,
    },
    store: keys,
    halted: core.halted,
    omitted: { entries: base.index - core.log.base.index, keys: store.size - keys.length },
  };
}

/** The end of the log, as much as fits. */
function endOfLog({ log }: RaftNode, maxCharacters: number): Pick<NodeStateReport, 'base' | 'entries'> {
  let first = log.lastIndex + 1;
  const least = Math.max(log.base.index, log.lastIndex - MAX_REPORT_ENTRIES) + 1;
  for (let room = maxCharacters; first > least && room > 0; first -= 1) {
    const entry = log.entryAt(first - 1);
    room -= entry === undefined ? 0 : JSON.stringify(entry).length;
  }
  const base: LogPlace = { index: first - 1, term: log.termAt(first - 1) ?? 0 };
  return { base, entries: log.slice(first, log.lastIndex) };
}

/** Lists as many keys as a report does. An event with all of them would keep a replaced store in memory. */
export function listFirstKeys(store: KvStateMachine): ListedKeys {
  const entries = firstKeysOf(store, MAX_REPORT_CHARACTERS / 2);
  const omitted = store.size - entries.length;
  return omitted > 0 ? { entries, omitted } : { entries };
}

function firstKeysOf(store: KvStateMachine, maxCharacters: number): NodeStateReport['store'] {
  const entries: (readonly [string, string])[] = [];
  let room = maxCharacters;
  for (const [key, value] of store.entries()) {
    room -= key.length + value.length;
    if (entries.length >= MAX_REPORT_KEYS || room < 0) break;
    entries.push([key, value]);
  }
  return entries;
}

function progressOf(core: RaftNode): Readonly<Record<NodeId, PeerView>> {
  const known: Record<NodeId, PeerView> = {};
  for (const peer of membersOf(core.configuration)) {
    const progress = core.progress(peer);
    if (progress === undefined) continue;
    const { nextIndex, matchIndex, state, inFlight, sending } = progress;
    const { messages, bytes } = inFlight;
    known[peer] = {
      nextIndex,
      matchIndex,
      state,
      inFlight: { messages, bytes },
      ...(sending && {
        sending: {
          index: sending.snapshot.index,
          heldBytes: sending.heldBytes,
          totalBytes: sending.snapshot.data.length,
        },
      }),
    };
  }
  return known;
}
