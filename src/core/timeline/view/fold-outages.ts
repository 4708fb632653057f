import { rulesOf } from '../../raft/rules.ts';
import type { NodeId } from '../../raft/types.ts';
import type { NodeStateReport, TimelineEvent } from '../events/event.ts';
import { doubtsOf, type Doubts, type OutageCorrection } from '../events/outage-types.ts';
import type { World } from '../../run/world.ts';
import { isOutOfSight, showsFormerLeader } from './contact.ts';
import { findLeadership, isMajorityOutOfSight } from './leadership.ts';
import { workingLeader } from './membership.ts';
import { findNewOutageStart } from './outside-faults.ts';
import {
  type Draft,
  type LeaderChange,
  MAX_LEADER_CHANGES,
  MAX_MISDIRECTED,
  MISDIRECTED_WINDOW_US,
  type Outage,
  termAt,
} from './view.ts';

// This fold decides the outages of a view. The narrator's `OutageWriter` derives a list of its own from the views, and can join,
// split or withdraw outages in it. See docs/internals/decisions/outages.md.
// The fold takes events in the order in which they happened, each at its own time.
// A late event of a live timeline is out of that order. It brings the result of this fold in the right order instead: see `LiveOutages`.

/** The events after which a node may have won or lost its majority, campaign, or refuse writes. So may a change of the world. */
export const leadershipEvents: ReadonlySet<TimelineEvent['event']['type']> = new Set([
  'started',
  'halted',
  'state-report',
  'became-leader',
  'became-follower',
  'leader-known',
  'became-pre-candidate',
  'became-candidate',
  'transfer-started',
  'transfer-timed-out',
  'term-advanced',
  'configuration-changed',
  'stream-changed',
  'role-unknown',
]);

/** Updates what the view says about leaders, after the event was folded in. `before` is the world before it. */
export function foldOutages(draft: Draft, timed: TimelineEvent, before: World): void {
  const { actor, event, correction, happenedUs } = timed;
  const { traffic } = draft;
  if (event.type === 'request-submitted') draft.traffic = { ...traffic, pending: traffic.pending + 1 };
  else if (event.type === 'request-ended') {
    const failures = event.outcome.type === 'committed' ? 0 : 1;
    draft.traffic = { ...traffic, pending: traffic.pending - 1, failed: traffic.failed + failures };
  } else if (event.type === 'request-attempted') countRetry(draft, event);
  else if (correction !== undefined) correct(draft, correction);
  else if (happenedUs !== undefined) return;
  else if (event.type === 'commit-advanced') endChange(draft, timed);
  else if (event.type === 'lease-wait-started') startLeaseWait(draft, actor, event.untilUs);
  else if (event.type === 'lease-wait-ended' && draft.lacksNoOp === true) endChange(draft, timed);
  else if (draft.world !== before || leadershipEvents.has(event.type)) {
    if (event.type === 'became-leader') addChange(draft, timed, event.term);
    if (event.type === 'became-follower' && event.rule === 'lease-lost') markLostLease(draft, event.term);
    updateState(draft, timed);
    if (event.type === 'state-report') endFirstWait(draft, event.report);
    if (event.type === 'state-report' && showsFirstCommit(draft, actor)) endChange(draft, timed);
    if (draft.hasHearing === true && draft.leadership.state === 'unknown') endUnseenChange(draft);
  }
}

/** A correction knows nothing of requests and of most commits, so those parts stay. */
function correct(
  draft: Draft,
  { fromUs, leadership, leaderChanges, interruptions, otherOutages }: OutageCorrection,
): void {
  const { pending, failed } = draft.traffic;
  const isKept = ({ toUs }: Outage): boolean => toUs < fromUs;
  const firstTerm = leaderChanges[0]?.term ?? Infinity;
  const changes = leaderChanges.map((change) => {
    const known = draft.leaderChanges.find(({ term }) => term === change.term);
    return {
      ...change,
      waiting: known?.waiting ?? pending,
      retried: known?.retried ?? 0,
      failed: known?.failed ?? failed,
    };
  });
  const stays = interruptions.map((outage) => {
    const known = draft.interruptions.find(({ toUs }) => toUs === outage.toUs);
    return { ...outage, waiting: known?.waiting ?? pending, failed: known?.failed ?? failed };
  });
  const earlier = draft.leaderChanges.filter(({ term, electedUs }) => term < firstTerm && electedUs < fromUs);
  const { proof } = draft.leadership;
  if (draft.leadership.lostUs === undefined && leadership.lostUs !== undefined && hasCommitted(draft)) {
    draft.traffic = { ...draft.traffic, failed: 0 };
  }
  draft.leadership = leadership.state === 'unknown' ? { ...leadership, proof } : leadership;
  draft.leaderChanges = [...earlier, ...changes].slice(-MAX_LEADER_CHANGES);
  draft.interruptions = [...draft.interruptions.filter(isKept), ...stays].slice(-MAX_LEADER_CHANGES);
  const others = [...(draft.otherOutages ?? []).filter(isKept), ...otherOutages];
  draft.otherOutages = others.length === 0 ? undefined : others.slice(-MAX_LEADER_CHANGES);
}

/** A cluster that has had a leader does not wait for its first one. Its outage began at an unknown time before this report. */
function endFirstWait(draft: Draft, report: NodeStateReport): void {
  const { leadership, atUs, hasHearing } = draft;
  if (hasHearing !== true || leadership.lostUs !== 0 || draft.leaderChanges.length > 0) return;
  // The page adds the nodes in tabs only after a report names them.
  if (!showsFormerLeader(report) || report.configuration.voters.some((id) => draft.nodes[id] === undefined)) return;
  const leaderlessUs = leadership.leaderlessUs === undefined ? undefined : atUs;
  draft.leadership = { state: leadership.state, sinceUs: atUs, lostUs: atUs, leaderlessUs, isLowerBound: true };
}

/** The page would miss the first commit of a leader that is out of sight, or of one that a majority out of sight elects. */
function endUnseenChange(draft: Draft): void {
  const last = draft.leaderChanges.at(-1);
  if (last === undefined || last.committedUs !== undefined) return;
  if (!isOutOfSight(draft, last.leader) && workingLeader(draft)?.id === last.leader && !isMajorityOutOfSight(draft)) {
    return;
  }
  draft.leaderChanges = [...draft.leaderChanges.slice(0, -1), { ...last, committedUs: draft.atUs, isLowerBound: true }];
}

/** Returns the start of the open outage, or else of one that the view notices at this event. */
function findOutageStart(draft: Draft, timed: TimelineEvent): Pick<LeaderChange, 'lostUs' | 'leaderlessUs'> & Doubts {
  const { lostUs, leaderlessUs = draft.atUs } = draft.leadership;
  if (lostUs !== undefined) return { lostUs, leaderlessUs, ...doubtsOf(draft.leadership) };
  const { atUs, ...doubts } = findNewOutageStart(draft, timed);
  return { lostUs: atUs, leaderlessUs: atUs, ...doubts };
}

function updateState(draft: Draft, timed: TimelineEvent): void {
  const { event } = timed;
  const { leadership, traffic, atUs } = draft;
  const state = findLeadership(draft);
  const isWritable = state === 'unknown' || (state === 'leader' && workingLeader(draft)?.transferTo === undefined);
  const wasWritable = leadership.lostUs === undefined;
  if (state === leadership.state && isWritable === wasWritable) return;
  if (wasWritable && hasCommitted(draft)) draft.traffic = { ...traffic, failed: 0 };
  const { lostUs: fromUs, leaderlessUs, ...doubts } = findOutageStart(draft, timed);
  const endedUs = leadership.state === 'no-quorum' ? atUs - leadership.sinceUs : 0;
  const noQuorumUs = (leadership.noQuorumUs ?? 0) + endedUs;
  const elected = draft.leaderChanges.at(-1);
  const endsWithoutElection = !wasWritable && isWritable && (elected?.electedUs ?? 0) < fromUs;
  // A busy node can drop the event of its election.
  const hasNewLeader =
    draft.hasHearing === true && event.type === 'state-report' && event.report.term > (elected?.term ?? 0);
  if (endsWithoutElection && state === 'leader' && elected !== undefined && !hasNewLeader) {
    const { pending: waiting, failed } = traffic;
    const outage = {
      fromUs,
      toUs: atUs,
      ...doubts,
      waiting,
      failed,
      ...(noQuorumUs > 0 && { noQuorumUs }),
      ...(event.type === 'transfer-timed-out' && { transferTo: event.to }),
    };
    draft.interruptions = [...draft.interruptions, outage].slice(-MAX_LEADER_CHANGES);
  } else if (endsWithoutElection && hasCommitted(draft)) {
    const outage = { fromUs, toUs: atUs, ...doubts, ...(state === 'unknown' && ({ isLowerBound: true } as const)) };
    draft.otherOutages = [...(draft.otherOutages ?? []), outage].slice(-MAX_LEADER_CHANGES);
  }
  draft.leadership = {
    ...(!isWritable && noQuorumUs > 0 && { noQuorumUs }),
    ...(!isWritable && doubts),
    state,
    sinceUs: state === leadership.state ? leadership.sinceUs : atUs,
    lostUs: isWritable ? undefined : fromUs,
    leaderlessUs: state === 'leader' || state === 'unknown' ? undefined : leaderlessUs,
  };
}

function markLostLease(draft: Draft, term: number): void {
  const last = draft.leaderChanges.at(-1);
  if (last?.term !== term || draft.leadership.state !== 'leader') return;
  draft.leaderChanges = [...draft.leaderChanges.slice(0, -1), { ...last, hasLostLease: true }];
}

/** Without a no-op the election has ended the change, but the leader cannot commit yet. */
function startLeaseWait(draft: Draft, node: string, untilUs: number): void {
  const last = draft.leaderChanges.at(-1);
  if (last?.leader !== node || last.committedUs !== draft.atUs) return;
  if (rulesOf(draft.sabotages).isEarlierLeaseOver(draft.atUs, untilUs)) return;
  draft.leaderChanges = [...draft.leaderChanges.slice(0, -1), { ...last, committedUs: undefined }];
}

function addChange(draft: Draft, timed: TimelineEvent, term: number): void {
  const { leaderChanges, leadership } = draft;
  // A node can win after the next leader, if its last vote arrives late.
  if ((leaderChanges.at(-1)?.term ?? 0) > term) return;
  const { pending: waiting, failed } = draft.traffic;
  const unfinished = hasCommitted(draft) ? undefined : leaderChanges.at(-1);
  // Members of unknown role hide the wait for the first leader, which is no outage.
  const isFirst = leaderChanges.length === 0 && Object.values(draft.nodes).some((node) => 'isRoleUnknown' in node);
  const start = unfinished ?? (isFirst ? { lostUs: 0, leaderlessUs: 0 } : findOutageStart(draft, timed));
  const { lostUs, leaderlessUs } = start;
  const electedUs = timed.atUs;
  // If the earlier leader never accepted writes, the state has counted on.
  const earlierUs = leadership.lostUs === lostUs ? 0 : (unfinished?.noQuorumUs ?? 0);
  const noQuorumUs = earlierUs + (leadership.noQuorumUs ?? 0);
  const change = {
    ...(noQuorumUs > 0 && { noQuorumUs }),
    ...doubtsOf(start),
    term,
    leader: timed.actor,
    lostUs,
    leaderlessUs,
    electedUs,
    committedUs: draft.lacksNoOp === true ? electedUs : undefined,
    waiting,
    retried: 0,
    failed,
  };
  draft.traffic = { ...draft.traffic, misdirected: [] };
  draft.leaderChanges = [...leaderChanges, change].slice(-MAX_LEADER_CHANGES);
}

/** Clients learn of an election only when the former leader refuses a request or does not answer. */
function countRetry(
  draft: Draft,
  event: Extract<TimelineEvent['event'], { readonly type: 'request-attempted' }>,
): void {
  const { leaderChanges, traffic, atUs } = draft;
  const last = leaderChanges.at(-1);
  // A later outage has its own requests.
  const hasLaterOutage =
    draft.leadership.lostUs !== undefined || (draft.interruptions.at(-1)?.toUs ?? 0) > (last?.electedUs ?? 0);
  if (last === undefined || hasLaterOutage) return;
  const isMisdirected = event.node !== last.leader && event.node === leaderChanges.at(-2)?.leader;
  if (event.attempt === 1 && isMisdirected && atUs < last.electedUs + MISDIRECTED_WINDOW_US) {
    draft.traffic = { ...traffic, misdirected: [...traffic.misdirected, event.requestId].slice(-MAX_MISDIRECTED) };
  } else if (event.attempt === 2 && traffic.misdirected.includes(event.requestId)) {
    draft.leaderChanges = [
      ...leaderChanges.slice(0, -1),
      { ...last, waiting: last.waiting + 1, retried: last.retried + 1 },
    ];
  }
}

/** A busy leader can drop the event of its first commit. Its next report shows that commit. */
function showsFirstCommit({ nodes, leaderChanges }: Draft, id: NodeId): boolean {
  const node = nodes[id];
  return node !== undefined && (termAt(node, node.commitIndex) ?? 0) >= (leaderChanges.at(-1)?.term ?? Infinity);
}

/** Returns false if the last elected leader has committed nothing. */
function hasCommitted({ leaderChanges }: Draft): boolean {
  const last = leaderChanges.at(-1);
  return last === undefined || last.committedUs !== undefined;
}

/** A leader commits only entries of its own term (§5.4.2), so its first commit is the first since its election. */
function endChange(draft: Draft, timed: TimelineEvent): void {
  const last = draft.leaderChanges.at(-1);
  if (last === undefined || last.committedUs !== undefined || last.leader !== timed.actor) return;
  const ended: LeaderChange = {
    ...last,
    committedUs: timed.atUs,
    failed: draft.traffic.failed,
  };
  draft.leaderChanges = [...draft.leaderChanges.slice(0, -1), ended];
}
