import type { NodeId } from '../../raft/types.ts';
import { type LeaderContact, type TimelineEvent, timeOf } from '../events/event.ts';
import type { Doubts } from '../events/outage-types.ts';
import { type Draft, nodeDraft, type Outage, outagesIn, type View } from './view.ts';
import { linkKey } from '../../run/links.ts';

// No action announces a pulled cable or a closed laptop. The view learns of such a fault from `leaderContact` and from
// `connections-changed`, which only real clusters have. Neither changes the world, because no command can undo the fault.

type Nodes = Pick<View, 'nodes' | 'world'>;

/** Returns true for a leader whose events are overdue, or that had fallen silent when others campaigned. Its role is unknown. */
export function isSilentLeader({ nodes, world }: Nodes, id: NodeId): boolean {
  const { role, silence, silentSinceUs } = nodes[id] ?? {};
  return (
    (silentSinceUs !== undefined || (silence !== undefined && role === 'leader')) && world.machines[id]?.status === 'up'
  );
}

/** Returns the ends of a link that report its connection as lost. Empty if a known stop of either end explains that. */
export function listLossReporters({ nodes, world }: Nodes, one: NodeId, other: NodeId): readonly NodeId[] {
  const mayRun = (id: NodeId): boolean =>
    world.machines[id]?.status === 'up' || world.machines[id]?.isUnreachable === true;
  if (!mayRun(one) || !mayRun(other)) return [];
  return [one, other].filter((id) => nodes[id]?.lostPeers?.includes(id === one ? other : one) === true);
}

export function isConnectionLost(view: Nodes, one: NodeId, other: NodeId): boolean {
  return listLossReporters(view, one, other).length > 0;
}

/** Returns the keys of the lost connections, from each node that reports one. */
export function listLostLinks(view: Nodes): readonly string[] {
  return Object.values(view.nodes).flatMap(({ id, lostPeers = [] }) =>
    lostPeers.filter((peer) => isConnectionLost(view, id, peer)).map((peer) => linkKey(id, peer)),
  );
}

/** Notes the connections that nodes have lost, and the silence of a leader. */
export function foldOutsideFaults(draft: Draft, timed: TimelineEvent): void {
  const { actor, event } = timed;
  const node = draft.nodes[actor];
  if (node === undefined || event.type === 'stream-changed') return;
  if (node.silentSinceUs !== undefined) changeNode(draft, actor, { silentSinceUs: undefined });
  if (event.type === 'connections-changed') changeNode(draft, actor, { lostPeers: event.lost });
  // A message proves the connection up to a second before the next report.
  if (event.type === 'message-received' && node.lostPeers?.includes(event.from) === true) {
    changeNode(draft, actor, { lostPeers: node.lostPeers.filter((id) => id !== event.from) });
  }
  const silent = findSilence(draft.world, timed);
  if (silent !== undefined && draft.nodes[silent.leader]?.role === 'leader') {
    changeNode(draft, silent.leader, { silentSinceUs: silent.heardUs });
  }
}

/** Returns the last contact with the newest leader, if this event is part of a campaign and that leader's events are overdue. */
export function findSilence(world: View['world'], timed: TimelineEvent): LeaderContact | undefined {
  const { event, leaderContact } = timed;
  if (leaderContact === undefined || !campaignEvents.has(event.type)) return undefined;
  const { leader, heardUs } = leaderContact;
  const isSilent = world.machines[leader]?.status === 'up' && isOverdue(world, leader, timeOf(timed) - heardUs);
  return isSilent ? leaderContact : undefined;
}

const campaignEvents: ReadonlySet<TimelineEvent['event']['type']> = new Set([
  'became-pre-candidate',
  'became-candidate',
  'term-advanced',
  'became-leader',
]);

function changeNode(draft: Draft, id: NodeId, change: Partial<View['nodes'][string]>): void {
  const node = nodeDraft(draft, id);
  if (node !== undefined) Object.assign(node, change);
}

/**
 * Finds the start of an outage that the view notices at this event. That is the event itself, such as a command to a leader that was in
 * contact until then, or else the leader's last contact with a majority. It is a lower bound if no event proves a contact near that time.
 */
export function findNewOutageStart(draft: Draft, timed: TimelineEvent): Doubts & { readonly atUs: number } {
  const { atUs, event, leaderContact } = timed;
  const { world, leadership, leaderChanges, interruptions, otherOutages } = draft;
  const wasUnknown = leadership.state === 'unknown';
  if (leaderContact === undefined) {
    // The page has seen no heartbeat of the leader, which may have lost its majority before the page opened.
    const isUnproven = wasUnknown || world.nodes.length > 1;
    return { atUs, ...(isUnproven && (draft.hasHearing ?? draft.isTrace) && { isLowerBound: true }) };
  }
  const { leader, majorityUs, provenUs } = leaderContact;
  const isOutsideKill = event.type === 'action' && event.action.type === 'kill' && event.command === undefined;
  // A majority out of sight may have worked until an action.
  const isEstimate =
    !(event.type === 'action' && wasUnknown) && (isOutsideKill || isOverdue(world, leader, atUs - majorityUs));
  const endsUs = [leaderChanges.at(-1)?.committedUs, interruptions.at(-1)?.toUs, otherOutages?.at(-1)?.toUs];
  const startUs = isEstimate ? Math.min(atUs, Math.max(majorityUs, ...endsUs.map((endUs) => endUs ?? 0))) : atUs;
  // An outage whose end was out of sight may never have ended.
  const mayContinue = (one: Outage): boolean => one.isLowerBound === true && one.toUs >= (provenUs ?? Infinity);
  // Without any proven contact, it may have begun before the page opened.
  const isLowerBound =
    provenUs !== undefined &&
    (provenUs === 0 || isOverdue(world, leader, startUs - provenUs) || outagesIn(draft, atUs).some(mayContinue));
  return { atUs: startUs, ...(isEstimate && { isEstimate }), ...(isLowerBound && { isLowerBound }) };
}

/** Returns true if the time between two heartbeats does not explain the gap. The limit is below any election timeout. */
export function isOverdue(world: View['world'], leader: NodeId, gapUs: number): boolean {
  const { heartbeatMs, electionTimeoutMs } = world.machines[leader]?.timing ?? world.newTiming;
  return gapUs > 1_000 * Math.min(3 * heartbeatMs, (heartbeatMs + electionTimeoutMs.min) / 2);
}
