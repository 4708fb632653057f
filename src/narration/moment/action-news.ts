import { neededIn } from '../../base/tally.ts';
import { capitalize, pluralize } from '../../base/text.ts';
import type { MembershipChange } from '../../raft/membership-change.ts';
import { isJoint, membersOf, type NodeId } from '../../raft/types.ts';
import { judgeSides } from '../../timeline/account/account.ts';
import { listHeldBack, listYielded } from '../../timeline/account/election-causes.ts';
import type { Leader } from '../../timeline/account/leaders.ts';
import { canTalk } from '../../timeline/account/network.ts';
import { isQuorum, tally } from '../../timeline/view/quorum.ts';
import { findLastAction, hasKeptLead, wasLastChangeRefused } from '../../timeline/account/recent-actions.ts';
import type { Situation } from '../../timeline/account/situation.ts';
import { CONTACT_MEANING, describeAction, explainAction } from '../../timeline/describe/describe-action.ts';
import { shownDelay } from '../../timeline/describe/words.ts';
import type { Action } from '../../timeline/run/action.ts';
import { linksAmong } from '../../timeline/run/links.ts';
import { hasOtherDisk, membershipIn, presentConfiguration } from '../../timeline/view/membership.ts';
import { entryAt, lastIndexOf, type NodeView } from '../../timeline/view/view.ts';
import type { HostedStatus } from '../../cluster/cluster-control.ts';
import { type NameNode, namesIn } from '../names/devices.ts';
import { NO_CAMPAIGN } from './election-news.ts';
import { UNREACHABLE_MEANING } from '../names/event-words.ts';
import { always, type CaptionText, cite, nameNodes, type News, verbFor } from './news.ts';
import { isRecent } from '../../timeline/account/unseen.ts';

/** A longer reason for a crash, such as a panic, would cover the nodes on a phone. */
const MAX_REASON_LENGTH = 60;

/** Tells what the last action means for a cluster that has a leader. */
export function tellAction(situation: Situation, leader: Leader, hosted: HostedStatus | undefined): News | undefined {
  const last = findLastAction(situation);
  if (last === undefined) return undefined;
  const { action, atUs } = last;
  if ('node' in action && situation.view.world.machines[action.node] === undefined) return undefined;
  const name = namesIn(hosted);
  if (action.type === 'crash' && action.isUnreachable === true) {
    const text = isRecent(situation, situation.view.nodes[action.node]?.silence?.answer, leader.id)
      ? `This page cannot reach ${name(action.node)}, but it still answers the leader.`
      : `${name(action.node)} is unreachable, but ${explainHarmless(situation, action.node)}.`;
    return { atUs, text, why: [action.reason, UNREACHABLE_MEANING] };
  }
  const told = (hosted && tellHosted(situation, action, hosted)) ?? tellEffect(situation, action, leader.id, name);
  if (action.type === 'revive' && last.isContact === true) {
    // A follower may never have been behind, so it is not said to catch up.
    const isFollowing = action.node !== leader.id && situation.view.nodes[action.node]?.leader === leader.id;
    const news = (isFollowing ? undefined : told) ?? { text: `This page hears ${name(action.node)} again.`, why: [] };
    return { ...news, atUs, why: [CONTACT_MEANING, ...news.why] };
  }
  return {
    ...told,
    atUs,
    text: told?.text ?? `Last action: ${describeAction(action)}.`,
    why: [explainAction(action), ...(told?.why ?? [])],
  };
}

/** In a hosted cluster a node starts when a device joins, and slow motion sets the latency of all links. */
function tellHosted(situation: Situation, action: Action, hosted: HostedStatus): CaptionText | undefined {
  if (action.type === 'start-node' && membersOf(presentConfiguration(situation.view)).includes(action.node)) {
    return {
      text: `${namesIn(hosted)(action.node)} has joined, so a majority is ${nameQuorum(situation)}.`,
      why: cite('majority'),
    };
  }
  const latency = action.type === 'set-links' && action.links === undefined ? action.quality.latency : undefined;
  if (latency?.meanMs === 0 && !hosted.isSlowMotion) {
    return { text: 'Messages travel at the speed of the network again.', why: [] };
  }
  if (latency === undefined || latency.meanMs === 0 || !hosted.isSlowMotion) return undefined;
  return { text: `Slow motion: each message takes ${shownDelay(latency)}, and the timeouts are longer.`, why: [] };
}

/** Says why the cluster goes on without a node. */
function explainHarmless(situation: Situation, id: NodeId): string {
  const membership = membershipIn(presentConfiguration(situation.view), id);
  if (membership === 'outsider') return 'it is not a member';
  return membership === 'learner' ? 'a learner has no vote' : `${nameQuorum(situation)} are enough to go on`;
}

function tellEffect(situation: Situation, action: Action, leader: NodeId, name: NameNode): CaptionText | undefined {
  const { world } = situation.view;
  switch (action.type) {
    case 'kill':
    case 'pause': {
      const text = `${name(action.node)} is ${world.machines[action.node]?.status}, but ${explainHarmless(situation, action.node)}.`;
      return world.machines[action.node]?.status === 'up' ? undefined : { text, why: cite('commit-majority') };
    }
    case 'crash':
      if (action.reason.length <= MAX_REASON_LENGTH) return undefined;
      return { text: `${name(action.node)} stopped with an error.`, why: [action.reason] };
    case 'revive':
    case 'restart':
    case 'resume':
      return tellReturn(situation, action.node, leader, name);
    case 'split':
    case 'isolate':
      return tellCut(situation, leader);
    case 'heal':
      if (!linksAmong(world.nodes).every(({ from, to }) => canTalk(world, from, to))) return undefined;
      return tellHeal(situation, leader);
    case 'change-membership':
      return wasLastChangeRefused(situation) ? undefined : tellMembership(situation, action.change, leader);
    case 'set-elections':
      return {
        text: action.isManual ? NO_CAMPAIGN : 'The election timers run again.',
        why: [],
      };
    case 'set-load':
      if (action.load === undefined) return { text: 'The load has stopped.', why: [] };
      return {
        text: `The load of ${pluralize(action.load.clients, 'client')} keeps the cluster busy.`,
        why: [],
      };
    default:
      return undefined;
  }
}

function tellHeal(situation: Situation, leader: NodeId): CaptionText {
  const healedUs = findLastAction(situation)?.atUs ?? 0;
  const term = situation.view.nodes[leader]?.term;
  const yielded = listYielded(situation, leader, healedUs);
  if (yielded.length > 0) {
    const text = `${nameNodes(yielded)} learned of ${leader}’s newer term ${term}, and stepped down.`;
    return { text, why: cite('higher-term', 'overwrite-conflict'), holds: always };
  }
  const held = listHeldBack(situation, leader, healedUs);
  if (held.length === 0) {
    return {
      text: 'The links work again.',
      why: cite('higher-term', 'overwrite-conflict'),
      holds: ({ view }) => view.world.cuts.size === 0,
    };
  }
  return {
    text: `Pre-vote kept ${nameNodes(held)} in term ${term}, so ${leader} still leads.`,
    why: cite('pre-vote', 'higher-term'),
  };
}

/** `3 of 5`, in a joint configuration for both sets. */
function nameQuorum(situation: Situation): string {
  const tallies = tally(situation, presentConfiguration(situation.view), () => true);
  return tallies
    .map((one, row) => `${neededIn(one)} of ${one.voters}${tallies.length === 1 ? '' : [' old', ' new voters'][row]}`)
    .join(' and ');
}

function tellReturn(situation: Situation, id: NodeId, leader: NodeId, name: NameNode): CaptionText | undefined {
  const { view, origin } = situation;
  const node = view.nodes[id];
  if (node?.halted !== undefined) {
    return { text: `${name(id)} refuses to start, because it cannot trust its state.`, why: [node.halted] };
  }
  if (node === undefined || view.world.machines[id]?.status !== 'up') return undefined;
  if (id === leader) {
    return {
      text: `${name(id)} is back, and ${hasKeptLead(situation, id) ? 'still leads' : `leads term ${node.term}`}.`,
      why: [],
    };
  }
  const configuration = presentConfiguration(view);
  if (!membersOf(configuration).includes(id)) return { text: `${name(id)} is back, but is not a member.`, why: [] };
  if (hasOtherDisk(view, configuration, id)) {
    return { text: `${name(id)} is back with another disk, so it does not count.`, why: [] };
  }
  if (!canTalk(view.world, id, leader)) return { text: `${name(id)} is back, but cut off from the leader.`, why: [] };
  const lacksCommits = node.commitIndex < (view.nodes[leader]?.commitIndex ?? 0);
  // Another author's program need not tell which leader a node follows.
  if (origin === 'program' && node.leader === undefined && !lacksCommits) {
    return {
      text: `${name(id)} is back${node.commitIndex > 0 ? ', and has committed as much as the leader' : ''}.`,
      why: [],
    };
  }
  const isBehind = node.leader !== leader || lacksCommits;
  const state = isBehind ? 'waits for the leader to send what it missed' : `has caught up with ${name(leader)}`;
  return {
    text: `${name(id)} is back, and ${view.world.load === undefined ? state : 'receives the log again'}.`,
    why: cite('next-index-back-off'),
  };
}

function tellCut(situation: Situation, leader: NodeId): CaptionText | undefined {
  const others = judgeSides(situation).filter(({ nodes }) => !nodes.includes(leader));
  const away = situation.view.world.nodes.filter((id) => others.some(({ nodes }) => nodes.includes(id)));
  if (away.length === 0) return undefined;
  const subject = `${capitalize(nameNodes(away))} ${verbFor(away, 'is', 'are')} cut off`;
  const why = cite('majority', 'commit-majority');
  if (others.some(({ voters }) => isQuorum(voters))) return { text: `${subject} from the leader ${leader}.`, why };
  return { text: `${subject}, but ${leader} keeps its majority.`, why };
}

/** Undefined if the configuration does not show the change yet, or if it is of another kind. */
function tellMembership(situation: Situation, change: MembershipChange, leaderId: NodeId): CaptionText | undefined {
  const { view } = situation;
  const leader = view.nodes[leaderId];
  if (leader === undefined || !('node' in change) || isJoint(leader.configuration)) return undefined;
  const { configuration } = leader;
  const { node, type } = change;
  const membership = membershipIn(configuration, node);
  const majority = hasUncommittedChange(leader)
    ? 'but the change is not committed yet.'
    : `and a majority is now ${nameQuorum(situation)}.`;
  const say = (text: string): CaptionText => ({ text, why: [] });
  if (configuration.joining?.includes(node) === true) {
    return say(`${node} is a new learner, and gets a vote once it has caught up.`);
  }
  if (type === 'remove') return membership === 'outsider' ? say(`${node} is removed, ${majority}`) : undefined;
  if (type === 'add-learner' || type === 'demote') {
    return membership === 'learner' ? say(`${node} is a learner without a vote, ${majority}`) : undefined;
  }
  if (membership !== 'voter') return undefined;
  const hasCaughtUp = (leader.progress[node]?.matchIndex ?? 0) > 0 && change.force !== true;
  return say(`${node} ${hasCaughtUp ? 'has caught up and votes' : 'votes'}, ${majority}`);
}

function hasUncommittedChange(leader: NodeView): boolean {
  for (let index = lastIndexOf(leader); index > leader.commitIndex; index -= 1) {
    if (entryAt(leader, index)?.type === 'configuration') return true;
  }
  return false;
}
