import { neededIn, type Tallies } from '../../../core/base/tally.ts';
import type { Rules } from '../../../core/raft/rules.ts';
import { type Configuration, membersOf, type NodeId } from '../../../core/raft/types.ts';
import {
  hasOtherDisk,
  type Membership,
  membershipIn,
  presentConfiguration,
} from '../../../core/timeline/view/membership.ts';
import { findPendingChange } from '../../cluster-state/configurations.ts';
import { findLeader } from '../../cluster-state/leaders.ts';
import type { ViewContext } from '../../cluster-state/view-context.ts';
import { type NodeView, tellsLog, tellsVotes, type View } from '../../../core/timeline/view/view.ts';
import { shownDrift } from '../../../core/timeline/describe/drift-words.ts';
import type { Machine } from '../../../core/run/world.ts';
import type { Detail } from '../names/story-terms.ts';
import { tallyVoters } from '../../../core/timeline/view/quorum.ts';

/** The role of a node that runs, or why it does not run. */
type NodeStatus = 'leader' | 'candidate' | 'pre-candidate' | 'follower' | 'unknown' | 'paused' | 'down' | 'halted';

export function statusOf(node: NodeView, machine: Machine | undefined): NodeStatus {
  if (node.halted !== undefined) return 'halted';
  if (machine === undefined || machine.status === 'down') return 'down';
  if (node.isRoleUnknown === true) return 'unknown';
  return machine.status === 'paused' ? 'paused' : node.role;
}

/** While roles are hidden, all nodes that run look the same. */
export function shownStatusOf(
  node: NodeView,
  machine: Machine | undefined,
  hide: readonly Detail[],
): NodeStatus | 'running' {
  const status = statusOf(node, machine);
  return status === node.role && hide.includes('roles') ? 'running' : status;
}

/** Returns the description for screen readers: "n3, leader of term 2, commit index 4". */
export function nodeLabel(
  node: NodeView,
  machine: Machine | undefined,
  membership: MembershipNow,
  hide: readonly Detail[] = [],
): string {
  const driftPpm = machine?.clock.driftPpm ?? 0;
  const parts = [
    node.id,
    hide.includes('roles') || hide.includes('terms') ? shownStatusOf(node, machine, hide) : roleText(node, machine),
    membershipWord(membership),
    hide.includes('commits') || node.isRoleUnknown === true ? undefined : `commit index ${node.commitIndex}`,
    driftPpm === 0 ? undefined : `its clock ${shownDrift(driftPpm)}`,
  ];
  return parts.filter((part) => part !== undefined).join(', ');
}

/** Describes the status of a node: `leader of term 2`. */
export function roleText(node: NodeView, machine: Machine | undefined): string {
  const role = node.role === 'leader' ? `leader of term ${node.term}` : `${node.role} in term ${node.term}`;
  switch (statusOf(node, machine)) {
    case 'unknown':
      return 'role unknown';
    case 'halted':
      return `halted in term ${node.term}`;
    case 'down':
      return `down, its disk holds term ${node.disk.term}`;
    case 'paused':
      return `paused as ${role}`;
    default:
      return role;
  }
}

/** Returns the collected share of the votes that a candidate needs, 0 to 1; in a joint configuration the smaller share. */
export function voteShare(votes: Tallies): number {
  return Math.min(1, ...votes.map((one) => one.count / neededIn(one)));
}

/**
 * `starting`: no node has reported a configuration yet. `new-disk`: a member whose disk the cluster does not know, so that it does not
 * count. `joining`: a learner that gets a vote once it has caught up. `removed`: an outsider that was a member. `leaving`: only an
 * uncommitted entry removes it.
 */
export type MembershipNow = Membership | 'starting' | 'new-disk' | 'joining' | 'removed' | 'leaving';

/** The cluster's configuration says whether a node is a member. Its own says which kind, because it acts by that (thesis §4.1). */
export function membershipNow(view: View, id: NodeId): MembershipNow {
  const node = view.nodes[id];
  const membership = membershipOf(node, id, presentConfiguration(view));
  if (membership === 'removed' || membership === 'outsider') {
    return findPendingChange(view)?.changed.includes(id) === true ? 'leaving' : membership;
  }
  if (node === undefined || membership === 'starting' || membership === 'new-disk') return membership;
  const isDown = view.world.machines[id]?.status === 'down';
  const own = !isDown && tellsLog(node) ? membershipOf(undefined, id, node.configuration) : 'starting';
  return own === 'starting' || own === 'outsider' ? membership : own;
}

/** Returns true for a node whose removal is committed. */
export function isRemoved(view: View, id: NodeId): boolean {
  return membershipNow(view, id) === 'removed';
}

/** `present` is the cluster's configuration. */
function membershipOf(node: NodeView | undefined, id: NodeId, present: Configuration): MembershipNow {
  if (present.voters.length === 0) return 'starting';
  if (node !== undefined && hasOtherDisk({ nodes: { [id]: node } }, present, id)) return 'new-disk';
  if (present.joining?.includes(id) === true) return 'joining';
  const membership = membershipIn(present, id);
  // Only members receive a configuration. That of a removed leader no longer names it.
  const wasMember = node !== undefined && (node.isRemoved || membersOf(node.configuration).length > 0);
  return membership === 'outsider' && wasMember ? 'removed' : membership;
}

/** Returns the word for a membership that the role does not imply. */
export function membershipWord(membership: MembershipNow): string | undefined {
  const words: Partial<Record<MembershipNow, string>> = {
    starting: 'starting',
    'new-disk': 'other disk',
    joining: 'joining',
    removed: 'removed',
    leaving: 'leaving',
    learner: 'learner',
    outsider: 'not a member',
  };
  return words[membership];
}

/** Says why a node that believes that it leads cannot commit new writes; undefined for all other nodes. */
export function leaderTrouble(shown: Pick<ViewContext, 'view' | 'config'>, id: NodeId): 'old' | 'stuck' | undefined {
  const state = findLeader(shown, id)?.state;
  return state === 'old' || state === 'stuck' ? state : undefined;
}

/** The votes that a candidate has. Empty if they are unknown. */
export function tallyVotes(node: NodeView, rules: Rules): Tallies {
  return tellsVotes(node) ? tallyVoters(rules, node.configuration, (id) => node.votes[id] === true) : [];
}
