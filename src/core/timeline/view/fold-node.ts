import { List, Map as ImmutableMap } from 'immutable';
import { type Configuration, configurationOf, type LogPlace, membersOf } from '../../raft/types.ts';
import type { RaftEvent } from '../../raft/event.ts';
import type { RuleId } from '../../raft/rule-catalog.ts';
import {
  type Draft,
  entryAt,
  lastIndexOf,
  type LeaseView,
  MAX_COMMITTED_SPANS,
  MAX_OVERWRITTEN,
  nodeDraft,
  type NodeDraft,
  type NodeView,
  opened,
  own,
  termAt,
} from './view.ts';
import type { ActorId, HostEvent, NodeStateReport, PeerView } from '../events/event.ts';
import { foldApplied } from './fold-applied.ts';
import { rulesIn } from './quorum.ts';
import { findTermEnds } from './term-ends.ts';
import { colorTerm, leaveTerm, MAX_COLORED_TERMS, TERM_HUES } from './term-hues.ts';

/** The events that change only the node that they happen to. */
export type NodeEvent =
  | RaftEvent
  | Extract<
      HostEvent,
      {
        readonly type:
          | 'role-unknown'
          | 'disk-write-started'
          | 'applied'
          | 'store-restored'
          | 'clock-changed'
          | 'read-answered'
          | 'state-report';
      }
    >;

const none: List<never> = List();
const nothing = {};
const logStart: LogPlace = { index: 0, term: 0 };

const noLeases: LeaseView = {
  heldUntilUs: undefined,
  extendedUs: 0,
  promisedUntilUs: undefined,
  promisedTo: undefined,
  waitUntilUs: undefined,
};

/** The state that a node loses when it stops. */
const volatileState = {
  role: 'follower',
  formerRole: undefined,
  leader: undefined,
  votes: nothing,
  receiving: undefined,
  installs: undefined,
  commitIndex: 0,
  lastApplied: 0,
  progress: nothing,
  transferTo: undefined,
  waitingReads: 0,
  lease: noLeases,
  store: ImmutableMap<string, string>(),
  omittedKeys: 0,
  diskWrite: undefined,
  unsynced: [],
} satisfies Partial<NodeView>;

/** A node with an empty disk, before its first start. */
export function initialNode(id: ActorId): NodeView {
  const disk = { term: 0, votedFor: undefined, base: logStart, log: none, snapshot: undefined };
  return {
    id,
    ...volatileState,
    ...disk,
    configuration: configurationOf([]),
    durableIndex: 0,
    deadlineUs: 0,
    timerSetUs: 0,
    overwritten: none,
    halted: undefined,
    diskId: undefined,
    isRemoved: false,
    disk,
    diskCopy: undefined,
  };
}

/** Resets the node to the state on its disk. It applies its log again after the next start. */
export function losePower(node: NodeDraft): void {
  Object.assign(node, volatileState, node.disk satisfies Partial<NodeView>);
  if (node.lostPeers !== undefined) node.lostPeers = undefined;
  node.durableIndex = lastIndexOf(node);
}

/** A halted node reports nothing, but its disk still completes the write that it has begun. */
export function completeSilentWrite(node: NodeDraft, draft: Draft): void {
  const { halted, diskWrite, term, votedFor, durableIndex } = node;
  if (halted === undefined || diskWrite === undefined || diskWrite.dueUs > draft.atUs) return;
  foldDurable(node, { type: 'durable', sequence: diskWrite.sequence, term, votedFor, durableIndex }, draft);
}

type NodeEventByType = { readonly [Event in NodeEvent as Event['type']]: Event };
type NodeFold<Event> = (node: NodeDraft, event: Event, draft: Draft) => void;

const roleEvents: ReadonlySet<NodeEvent['type']> = new Set([
  'started',
  'became-follower',
  'became-candidate',
  'became-leader',
]);

export function foldNodeEvent<Type extends NodeEvent['type']>(
  draft: Draft,
  actor: ActorId,
  type: Type,
  event: NodeEventByType[Type],
): void {
  if (draft.nodes[actor]?.isRemoved === true) foldReturn(draft, actor, event);
  // Most accepted appends change nothing, and the node must then keep its identity.
  if (type === 'append-accepted' && draft.nodes[actor]?.installs === undefined) return;
  const foldInto = nodeFolds[type];
  const node = foldInto && nodeDraft(draft, actor);
  if (node === undefined) return;
  const { term } = node;
  if (node.isRoleUnknown === true && roleEvents.has(type)) node.isRoleUnknown = false;
  foldInto?.(node, event, draft);
  if (node.term !== term) colorTerms(draft, [node.term], term);
  const last = Math.min(node.commitIndex, lastIndexOf(node));
  const known = draft.committed.at(-1)?.to ?? 0;
  if (last <= known) return;
  noteCommitted(draft, node, last);
  noteCommittedConfiguration(draft, node, known, last);
}

const followerRules: ReadonlySet<RuleId | undefined> = new Set([
  'log-matches',
  'log-too-short',
  'log-conflict',
  'snapshot-chunk',
  'snapshot-stale',
] as const);

/** A node no longer counts itself as removed once it follows a leader, also one that it knew before. */
function foldReturn(draft: Draft, actor: ActorId, event: NodeEvent): void {
  const follows = 'rule' in event && followerRules.has(event.rule);
  const node = follows ? nodeDraft(draft, actor) : undefined;
  if (node !== undefined) node.isRemoved = false;
}

/** A stopped node has no commit index, so the view remembers which entries were committed, up to `last`. */
function noteCommitted(draft: Draft, node: NodeView, last: number): void {
  const spans = [...draft.committed];
  for (let index = Math.max((spans.at(-1)?.to ?? 0) + 1, node.base.index); index <= last; index += 1) {
    const term = termAt(node, index) ?? 0;
    const from = spans.at(-1)?.term === term ? spans.pop()?.from : undefined;
    spans.push({ term, from: from ?? index, to: index });
  }
  draft.committed = spans.slice(-MAX_COMMITTED_SPANS);
}

/** No event tells the members in a snapshot, so the view remembers them. The entries after `known`, up to `last`, are newly committed. */
function noteCommittedConfiguration(draft: Draft, node: NodeView, known: number, last: number): void {
  // Entries that the view has not seen may have changed the members.
  if (node.base.index > known) draft.committedConfiguration = undefined;
  for (let index = Math.max(known, node.base.index) + 1; index <= last; index += 1) {
    const entry = entryAt(node, index);
    if (entry?.type !== 'configuration') continue;
    const { configuration } = entry;
    const earlier = draft.committedConfiguration;
    const former = earlier === undefined ? [] : [...(earlier.removed ?? []), ...membersOf(earlier.configuration)];
    const removed = former.filter((id) => !membersOf(configuration).includes(id));
    draft.committedConfiguration = { index, configuration, ...(removed.length > 0 && { removed }) };
  }
  if (draft.committedConfiguration !== undefined || node.role !== 'leader') return;
  if (node.log.some(({ type }) => type === 'configuration')) return;
  draft.committedConfiguration = { index: node.base.index, configuration: node.configuration };
}

/**
 * Gives new terms their hues. `left` is the term that the node was in before. Failed elections use up terms that leave no entry, so
 * their hues are reused before those of the terms in a log.
 */
function colorTerms(draft: Draft, terms: readonly number[], left: number): void {
  draft.termHues = leaveTerm(draft.termHues, left);
  if (terms.every((term) => term <= 0 || draft.termHues.byTerm.has(term))) return;
  const nodes = draft.world.nodes.flatMap((id) => draft.nodes[id] ?? []);
  const live = nodes.flatMap(({ id, term }) => (draft.world.machines[id]?.status === 'down' ? [] : term));
  const logged = [...new Set(nodes.flatMap(listLoggedTerms))].sort((one, other) => other - one);
  // The leader of a new term appends to the end of its log, and any node can become that leader.
  const last = nodes.flatMap((node) => termAt(node, lastIndexOf(node)) ?? []).sort((one, other) => other - one);
  const distinct = [...new Set(terms)];
  for (const [place, term] of distinct.entries()) {
    // Terms that arrive together are in no log yet.
    const before = distinct.slice(Math.max(0, place - TERM_HUES), place).reverse();
    const beside = [...before.slice(0, 1), ...distinct.slice(place + 1, place + 2), ...last];
    draft.termHues = colorTerm(draft.termHues, term, [...live, left, ...before, ...logged], beside);
  }
}

function listLoggedTerms(node: NodeView): readonly number[] {
  return [node.base.term, ...findTermEnds(node, TERM_HUES).flatMap((index) => termAt(node, index) ?? [])];
}

/** For each type of event how it changes its node; undefined if it changes nothing. */
const nodeFolds: { readonly [Type in NodeEvent['type']]: NodeFold<NodeEventByType[Type]> | undefined } = {
  started: foldStarted,
  'role-unknown': (node) => Object.assign(node, volatileState, { isRoleUnknown: true }),
  'timer-set': (node, { deadlineUs }, { atUs }) => {
    node.deadlineUs = deadlineUs;
    node.timerSetUs = atUs;
  },
  halted: (node, { reason }) => {
    node.halted = reason;
  },
  'state-report': (node, { report }, draft) => {
    foldStateReport(node, report, draft.atUs);
    const terms = new Set([report.base.term, ...report.entries.map(({ term }) => term)]);
    colorTerms(draft, [...terms], 0);
  },

  // A node leads or campaigns only in its own term, so it is a follower before `became-follower` says so.
  'term-advanced': (node, { term }) => {
    if (node.role !== 'follower') node.formerRole = node.role;
    stepDown(node);
    node.term = term;
    node.votedFor = undefined;
    node.leader = undefined;
    node.receiving = undefined;
  },
  'became-pre-candidate': (node, { term, forTerm }, draft) => {
    colorTerms(draft, [forTerm], term);
    if (term > node.term) node.votedFor = undefined;
    node.term = term;
    node.role = 'pre-candidate';
    node.votes = { [node.id]: true };
    node.leader = undefined;
  },
  'became-candidate': (node, { term }, draft) => {
    if (rulesIn(draft).compareTerms(node.term, term) === 'stale') node.receiving = undefined;
    node.term = term;
    node.role = 'candidate';
    node.votedFor = node.id;
    node.votes = { [node.id]: true };
    node.leader = undefined;
    node.progress = nothing;
  },
  'became-follower': (node, { term, leader }, draft) => {
    // A member of etcd enters a term without the event `term-advanced`.
    node.votedFor = rulesIn(draft).voteAfterStepDown(node.votedFor, node.term, term);
    node.term = term;
    node.leader = leader;
    node.formerRole = undefined;
    stepDown(node);
  },
  'became-leader': (node, { term, lastIndex, peers }) => {
    const start = initialProgress(lastIndex);
    if (term > node.term) node.votedFor = node.id;
    node.term = term;
    node.role = 'leader';
    node.leader = node.id;
    node.progress = Object.fromEntries(peers.map((peer) => [peer, start]));
  },
  'leader-known': (node, { leader }) => {
    node.leader = leader;
    node.isRemoved = false;
  },
  removed: (node) => {
    node.isRemoved = true;
  },
  'pre-vote-cast': undefined,
  'vote-cast': (node, { granted, candidate }) => {
    if (granted) node.votedFor = candidate;
  },
  'vote-counted': (node, { from, granted }, draft) => {
    const votes = own<Record<string, boolean>>(draft, node.votes);
    votes[from] = granted;
    node.votes = votes;
  },
  'transfer-started': (node, { to }) => {
    node.transferTo = to;
  },
  'transfer-timed-out': (node) => {
    node.transferTo = undefined;
  },
  'transfer-refused': undefined,
  'configuration-changed': (node, { configuration }) => foldConfiguration(node, configuration),
  'membership-refused': undefined,

  'entries-appended': (node, { entries }, draft) => {
    const newTerms = new Set<number>();
    for (const { term } of entries) if (term > 0 && !draft.termHues.byTerm.has(term)) newTerms.add(term);
    if (newTerms.size > 0) colorTerms(draft, [...newTerms].slice(-MAX_COLORED_TERMS), 0);
    // Hostile files have more entries in one event than a call can have arguments.
    node.log = opened(node.log).concat(entries);
  },
  'entries-truncated': foldTruncated,
  'append-accepted': (node) => {
    node.installs = undefined;
  },
  'append-refused': undefined,
  'progress-changed': (node, { peer, nextIndex, matchIndex, state, inFlight }, draft) => {
    const progress = own<Record<string, PeerView>>(draft, node.progress);
    const sending = state === 'snapshot' ? progress[peer]?.sending : undefined;
    progress[peer] = { nextIndex, matchIndex, state, inFlight, ...(sending && { sending }) };
    node.progress = progress;
  },
  'commit-advanced': (node, { commitIndex }) => {
    node.commitIndex = commitIndex;
    if ((node.receiving?.index ?? Infinity) <= commitIndex) node.receiving = undefined;
  },
  'message-ignored': undefined,

  'disk-write-started': (node, { sequence, dueUs }, draft) => {
    completeSilentWrite(node, draft);
    node.log = node.log.asImmutable();
    const { base, log, snapshot } = node;
    node.diskWrite = { sequence, startedUs: draft.atUs, dueUs, base, log, snapshot };
  },
  durable: foldDurable,

  applied: (node, event, draft) => {
    const { entry, change, more = [] } = event;
    draft.applied = foldApplied(draft.applied, event);
    node.lastApplied = entry.index;
    if (change === undefined) return;
    let store = opened(node.store);
    for (const { key, value } of [change, ...more]) {
      // Immutable allows `delete` on a map that changes in place.
      store = value === undefined ? store.delete(key) : store.set(key, value);
    }
    node.store = store;
  },
  'store-restored': (node, { entries, omitted = 0 }) => {
    node.store = storeOf(entries);
    node.omittedKeys = omitted;
  },
  'read-answered': undefined,

  'snapshot-taken': (node, { index, term, bytes }) => {
    node.snapshot = { index, term, bytes };
  },
  'snapshot-refused': undefined,
  'log-compacted': (node, { index, term }) => {
    // A state report may hold only the end of the log.
    if (index <= node.base.index) return;
    node.log = node.log.asImmutable().slice(index - node.base.index);
    node.base = { index, term };
  },
  'snapshot-progress': (node, { peer, index, heldBytes, totalBytes }, draft) => {
    const progress = own<Record<string, PeerView>>(draft, node.progress);
    const known = progress[peer];
    if (known === undefined) return;
    progress[peer] = { ...known, sending: { index, heldBytes, totalBytes } };
    node.progress = progress;
  },
  'snapshot-chunk-received': (node, { from, index, heldBytes, totalBytes }) => {
    node.receiving = { from, index, heldBytes, totalBytes };
  },
  'snapshot-installed': (node, { index, term, bytes, keepsLog }, { atUs }) => {
    node.receiving = undefined;
    node.snapshot = { index, term, bytes };
    if (keepsLog) return;
    node.installs = { count: (node.installs?.count ?? 0) + 1, lastUs: atUs };
    node.base = { index, term };
    node.log = none;
    node.durableIndex = 0;
    node.commitIndex = index;
    node.lastApplied = index;
  },

  'read-queued': foldWaitingReads,
  'read-round-started': foldWaitingReads,
  'reads-ready': foldWaitingReads,
  'reads-refused': foldWaitingReads,
  'lease-extended': (node, { untilUs }, { atUs }) => {
    node.lease = { ...node.lease, heldUntilUs: untilUs, extendedUs: atUs };
  },
  'lease-promised': (node, { untilUs, leader }) => {
    node.lease = { ...node.lease, promisedUntilUs: untilUs, promisedTo: leader };
  },
  'lease-wait-started': (node, { untilUs }) => {
    node.lease = { ...node.lease, waitUntilUs: untilUs };
  },
  'lease-wait-ended': (node) => {
    node.lease = { ...node.lease, waitUntilUs: undefined };
  },
  'lease-shortened': (node, { untilUs }) => {
    node.lease = { ...node.lease, heldUntilUs: untilUs };
  },
  'lease-released': (node) => {
    node.lease = { ...node.lease, heldUntilUs: undefined };
  },
  'clock-changed': (node, { deadlineUs, heldUntilUs, promisedUntilUs, waitUntilUs }) => {
    node.deadlineUs = deadlineUs;
    node.lease = { ...node.lease, heldUntilUs, promisedUntilUs, waitUntilUs };
  },
};

function stepDown(node: NodeDraft): void {
  node.role = 'follower';
  node.transferTo = undefined;
  node.lease = { ...node.lease, heldUntilUs: undefined, waitUntilUs: undefined };
  node.votes = nothing;
  node.progress = nothing;
}

function foldWaitingReads(node: NodeDraft, { waiting }: { readonly waiting: number }): void {
  node.waitingReads = waiting;
}

/** The `started` event gives what the node read from its disk. If the view holds a longer log, it is cut. */
function foldStarted(node: NodeDraft, event: NodeEventByType['started'], { atUs }: Draft): void {
  losePower(node);
  const { term, votedFor, lastIndex, snapshot, base = logStart } = event;
  if (node.base.index !== base.index) node.log = none;
  node.base = base;
  if (lastIndexOf(node) > lastIndex) node.log = node.log.slice(0, lastIndex - base.index);
  node.snapshot = snapshot;
  node.durableIndex = lastIndexOf(node);
  // A snapshot replaces only entries that are committed and applied.
  node.commitIndex = snapshot?.index ?? 0;
  node.lastApplied = node.commitIndex;
  node.term = term;
  node.votedFor = votedFor;
  node.disk = { term, votedFor, base, log: node.log, snapshot };
  node.configuration = event.configuration;
  node.deadlineUs = event.deadlineUs;
  node.timerSetUs = atUs;
  node.halted = undefined;
  node.diskId = event.disk;
  node.isRemoved = false;
}

/** The progress of a peer of which a new leader knows nothing. */
function initialProgress(lastIndex: number): PeerView {
  return { nextIndex: lastIndex + 1, matchIndex: 0, state: 'replicate', inFlight: { messages: 0, bytes: 0 } };
}

/** A leader keeps the progress of the members that stay with the same disk. */
function foldConfiguration(node: NodeDraft, configuration: Configuration): void {
  const { disks } = node.configuration;
  node.configuration = configuration;
  if (node.role !== 'leader') return;
  const peers = membersOf(configuration).filter((id) => id !== node.id);
  const start = initialProgress(lastIndexOf(node));
  node.progress = Object.fromEntries(
    peers.map((id) => [id, disks?.[id] === configuration.disks?.[id] ? (node.progress[id] ?? start) : start]),
  );
}

/** Changes the log in memory only: the disk holds the deleted entries until the next write is durable. */
function foldTruncated(node: NodeDraft, { fromIndex }: { readonly fromIndex: number }, { atUs }: Draft): void {
  const log = node.log.asImmutable();
  const kept = Math.max(0, fromIndex - 1 - node.base.index);
  node.overwritten = node.overwritten.concat(log.slice(kept).map((entry) => ({ entry, atUs }))).slice(-MAX_OVERWRITTEN);
  if (fromIndex <= node.durableIndex) node.durableIndex = fromIndex - 1;
  node.log = log.slice(0, kept);
}

/**
 * The disk now holds the log as it was when the write started, which may include entries deleted since. The last `unsynced`
 * writes are only acknowledged, not durable.
 */
function foldDurable(node: NodeDraft, event: NodeEventByType['durable'], draft: Draft): void {
  const unsynced = draft.world.machines[node.id]?.unsynced ?? 0;
  const write = node.diskWrite;
  const { base, snapshot } = write?.sequence === event.sequence ? write : node;
  const log =
    write?.sequence === event.sequence
      ? write.log
      : node.log.asImmutable().slice(0, Math.max(0, event.durableIndex - base.index));
  node.durableIndex = event.durableIndex;
  // The event has the term and the vote in memory, which a broken rule leaves out of the write.
  const rules = rulesIn(draft);
  const term = rules.termToPersist(event.term, (log.last() ?? base).term);
  const acknowledged = [...node.unsynced, { term, votedFor: rules.voteToPersist(event.votedFor), base, log, snapshot }];
  const synced = acknowledged.splice(0, Math.max(0, acknowledged.length - unsynced)).at(-1);
  if (synced !== undefined) node.disk = synced;
  if (acknowledged.length > 0 || node.unsynced.length > 0) node.unsynced = acknowledged;
  if (write !== undefined && write.sequence <= event.sequence) node.diskWrite = undefined;
}

/** Replaces everything but the overwritten entries, which no report holds. */
function foldStateReport(node: NodeDraft, report: NodeStateReport, atUs: number): void {
  const { entries, store, lease, disk, omitted, ...fields } = report;
  Object.assign(node, { diskId: undefined, isRemoved: false }, fields satisfies Partial<NodeView>);
  node.log = List(entries);
  node.store = storeOf(store);
  node.omittedKeys = omitted.keys;
  node.lease = { ...noLeases, ...lease, extendedUs: lease.heldUntilUs === undefined ? 0 : atUs };
  node.timerSetUs = atUs;
  node.diskWrite = undefined;
  const { base, snapshot } = report;
  const log = node.log.slice(0, Math.max(0, report.durableIndex - base.index));
  node.disk = { ...disk, base, log, snapshot };
}

function storeOf(entries: NodeStateReport['store']): NodeView['store'] {
  return ImmutableMap<string, string>(entries.map(([key, value]): [string, string] => [key, value]));
}
