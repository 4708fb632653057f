import type { NodeId, Role } from '../../../core/raft/types.ts';
import type { Provenance } from '../../../core/timeline/export/provenance.ts';
import { isOutOfSight } from '../../../core/timeline/view/contact.ts';
import { lastIndexOf, type NodeView, tellsLog, tellsVotes, type View } from '../../../core/timeline/view/view.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';

/** Each field is `unknown` where the events do not tell it. */
type Told<Fields> = { readonly [Name in keyof Fields]: Fields[Name] | 'unknown' };

interface Persistent {
  currentTerm: number;
  votedFor: NodeId | undefined;
  lastIndex: number;
  /** The last index of the snapshot. */
  snapshot: number | undefined;
}

interface Volatile extends Pick<NodeView, 'commitIndex' | 'lastApplied' | 'votes' | 'progress'> {
  role: Role;
}

/** The state of Figure 2. The persistent state is also in memory, where it is ahead of the disk until a write is durable. */
export interface NodeState {
  readonly disk: Told<Persistent>;
  /** Undefined if the node is down. */
  readonly memory: Told<Persistent & Volatile> | undefined;
}

const unknownDisk = { currentTerm: 'unknown', votedFor: 'unknown', lastIndex: 'unknown', snapshot: 'unknown' } as const;

const unknownMemory = {
  ...unknownDisk,
  role: 'unknown',
  commitIndex: 'unknown',
  lastApplied: 'unknown',
  votes: 'unknown',
  progress: 'unknown',
} as const;

/**
 * A view has a value for every field, also where no event has told one. Only our own nodes report their writes; the real ones among
 * them name their disks, and members of etcd do not. A node that is out of sight may be running, so it has a memory.
 */
export function readNodeState(
  view: View,
  id: NodeId,
  { origin, invariants, isPartial = false }: Provenance,
): NodeState {
  const node = view.nodes[id];
  if (node === undefined || node.isRoleUnknown === true || isOutOfSight(view, id) || invariants?.length === 0) {
    return { disk: unknownDisk, memory: unknownMemory };
  }
  const isOurs = origin === 'simulator' || (origin === 'real' && node.diskId !== undefined);
  const disk = isOurs && !isPartial ? readPersistent(node.disk) : unknownDisk;
  if (view.world.machines[id]?.status === 'down') return { disk, memory: undefined };
  // The events that tell a term also tell the role in it.
  if (isPartial) {
    return { disk, memory: { ...unknownMemory, ...(node.term > 0 && { currentTerm: node.term, role: node.role }) } };
  }
  const { role, commitIndex, lastApplied, votes, progress } = node;
  const memory = { ...readPersistent(node), role, commitIndex, lastApplied, votes, progress };
  if (isOurs) return { disk, memory };
  return { disk, memory: { ...memory, ...(origin === 'program' ? readProgram(node) : readEtcd(node)) } };
}

/** False for a later part of a run that opens with the state of its nodes. A file of chosen events can check only two invariants. */
export function hasPartialState(timeline: Timeline, { isPartial = false, invariants }: Provenance): boolean {
  if (!isPartial) return false;
  if (invariants?.every((name) => name === 'election-safety' || name === 'no-halt') === true) return true;
  const opening = timeline.slice(0, timeline.indexAt(timeline.at(0)?.atUs ?? 0) + 1);
  return !opening.some(({ event }) => event.type === 'state-report');
}

function readPersistent(state: NodeView['disk']): Persistent {
  const { term, votedFor, snapshot } = state;
  return { currentTerm: term, votedFor, lastIndex: lastIndexOf(state), snapshot: snapshot?.index };
}

type Corrections = Partial<Told<Persistent & Volatile>>;

/** A trace can leave out any field, so a first value proves nothing. No program tells its matchIndex and nextIndex. */
function readProgram(node: NodeView): Corrections {
  const lastIndex = lastIndexOf(node);
  return {
    votedFor: node.votedFor ?? 'unknown',
    lastIndex: lastIndex > 0 && tellsLog(node) ? lastIndex : 'unknown',
    snapshot: node.snapshot?.index ?? 'unknown',
    commitIndex: node.commitIndex > 0 ? node.commitIndex : 'unknown',
    lastApplied: node.lastApplied > 0 ? node.lastApplied : 'unknown',
    votes: Object.keys(node.votes).length > 1 ? node.votes : 'unknown',
    progress: 'unknown',
  };
}

/** The status of a member has its term, vote, commit index and progress. The rest comes from its files, if they can be read. */
function readEtcd(node: NodeView): Corrections {
  return {
    snapshot: 'unknown',
    votes: tellsVotes(node) ? node.votes : 'unknown',
    ...(!tellsLog(node) && { lastIndex: 'unknown', lastApplied: 'unknown' }),
  };
}
