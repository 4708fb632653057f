import { neededIn } from '../../../core/base/tally.ts';
import { capitalize, listed, oneLine } from '../../../core/base/text.ts';
import type { HostedStatus } from '../../control/hosted-cluster.ts';
import { type Configuration, membersOf, type NodeId } from '../../../core/raft/types.ts';
import { judgeSides } from '../../cluster-state/account.ts';
import { findPendingChange } from '../../cluster-state/configurations.ts';
import { findCommittedEnd } from '../../cluster-state/copies.ts';
import { canTalk } from '../../cluster-state/network.ts';
import { hasKeptLead } from '../../cluster-state/recent-actions.ts';
import type { ViewContext } from '../../cluster-state/view-context.ts';
import { listHoldersOfCuts, listUnhealedNodes } from '../../cluster-state/unhealed-nodes.ts';
import { ignoresDiskOf } from '../../cluster-state/unknown-disk.ts';
import { isRecent } from '../../cluster-state/unseen.ts';
import { ABSENCE_MEANING, CONTACT_MEANING, explainAction } from '../../../core/timeline/describe/describe-action.ts';
import { describe } from '../../../core/timeline/describe/describe.ts';
import { listedLinks, shownDelay } from '../../../core/timeline/describe/words.ts';
import { type Action, isShutdown } from '../../../core/run/action.ts';
import { isLinkCut, linksAmong } from '../../../core/run/links.ts';
import { hasStoppedTimers } from '../../../core/run/world.ts';
import { addedBy, membershipIn, presentConfiguration } from '../../../core/timeline/view/membership.ts';
import { isQuorum, tally } from '../../../core/timeline/view/quorum.ts';
import type { ActionFact, FactOf, Harm } from '../facts/fact.ts';
import type { NameNode } from '../names/devices.ts';
import { UNREACHABLE_MEANING } from '../names/event-words.ts';
import { nameNodes, nameShare, verbFor } from '../names/node-names.ts';
import { listNodes, nameNode, nameQuorum } from '../names/report-names.ts';
import { NO_CAMPAIGN, tellFixedEffect } from './action-effects.ts';
import { cite, markIfBroken } from './rules.ts';
import type { Line, Now, Source, Wordings } from './wording.ts';
import { describeOpenLinks, explainOpenLinks } from '../../../core/timeline/describe/describe-open-links.ts';

/** A longer reason for a crash, such as a panic, would cover the nodes on a phone. */
const MAX_REASON_LENGTH = 60;

const RESTART_RULE =
  'A node keeps its term, its vote and its log on disk. It learns again from a leader what is committed (Figure 2).';

export const actionWords: Wordings<ActionFact['type']> = {
  action: {
    category: 'progress',
    rank: 4,
    short: (fact, now) => now.leader && tellAction(fact, now, now.leader.id),
    long({ action, harm, isPageAway }, source) {
      if (isPageAway === true) return undefined;
      if (action.type !== 'crash') return harm && tellHarm(harm, source);
      if (action.isUnreachable !== true) return action.reason;
      return `The page did not hear ${nameNode(source, action.node)}.`;
    },
    together(all, last, source) {
      const facts = all.filter(({ isPageAway }) => isPageAway !== true);
      const harm = facts.find((fact) => fact.harm?.reach === 'stopped')?.harm ?? last.harm;
      if (harm !== undefined) return tellHarm(harm, source);
      const silent = facts.flatMap(({ action }) =>
        action.type === 'crash' && action.isUnreachable === true ? action.node : [],
      );
      if (
        new Set(silent).size < 2 ||
        facts.some(({ action }) => action.type === 'crash' && action.isUnreachable !== true)
      ) {
        return undefined;
      }
      return `The page did not hear ${listNodes(source, [...new Set(silent)], 5)}.`;
    },
  },
  'open-links': {
    category: 'milestone',
    rank: 9,
    short: (fact, now) =>
      fact.peers.some((peer) => isLinkCut(now.view.world, fact.node, peer))
        ? undefined
        : { text: `${describeOpenLinks(fact, now.name)}.`, why: [explainOpenLinks(fact)] },
    long: (fact, source) => tellOpenLinks([fact], source),
    together: (facts, _last, source) => tellOpenLinks(facts, source),
  },
  'restart-of-all': {
    category: 'milestone',
    rank: 9,
    short: ({ isReload }, { view, config }) => ({
      text: isReload
        ? 'Reloading the page restarted the nodes, like a power failure.'
        : 'All nodes restarted from their disks, and none of them as the leader.',
      why: [
        markIfBroken({ config }, RESTART_RULE, ['vote-not-on-disk', 'term-not-on-disk', 'log-committed-at-start']),
        ...(hasStoppedTimers(view.world) ? [NO_CAMPAIGN] : []),
      ],
    }),
    long: (_fact, { provenance }) =>
      `The nodes started again from their disks${provenance.origin === 'simulator' ? ', as followers that had to learn again what is committed' : ''}.`,
  },
  refusal: {
    category: 'result',
    rank: 9,
    short: (fact, now) => ({ text: tellRefusal(fact), why: cite(now, fact.event.rule) }),
    long: tellRefusal,
  },
  halt: {
    category: 'result',
    rank: 10,
    short: ({ node, reason }, now) => ({
      text: `${now.name(node)} has halted, because it cannot trust its state.`,
      why: [reason],
    }),
    long: ({ node, reason }) => `${node} halted: ${oneLine(reason).replace(/\.$/, '')}.`,
    together: (facts, _last, source) =>
      `${listNodes(
        source,
        facts.map(({ node }) => node),
        4,
      )} halted.`,
  },
};

function tellOpenLinks(facts: readonly FactOf<'open-links'>[], source: Source): string {
  if (facts.every(({ reason }) => reason === 'restart')) {
    const nodes = [...new Set(facts.map(({ node }) => node))];
    return `${listNodes(source, nodes, 5)} started without ${nodes.length === 1 ? 'its' : 'their'} cuts.`;
  }
  return `The page found ${listedLinks(facts.flatMap(({ node, peers }) => peers.map((to) => ({ from: node, to }))))} open.`;
}

function tellRefusal({ atUs, node, event }: FactOf<'refusal'>): string {
  return `${describe({ atUs, actor: node, event }).text}.`;
}

function tellHarm({ leader, term, reach }: Harm, source: Source): string {
  const name = nameNode(source, leader);
  if (reach === 'stopped') return `The leader ${name} stopped, and so did the heartbeats of term ${term}.`;
  const voters = nameShare(reach, ({ count }) => count, 'voters');
  return isQuorum(reach)
    ? `The leader ${name} still had a ${nameQuorum(source)} on its side: ${voters}.`
    : `The leader ${name} had only ${voters} on its side, too few to commit.`;
}

/** Tells what an action means now, for a cluster that has a leader. */
function tellAction(fact: FactOf<'action'>, now: Now, leader: NodeId): Line | undefined {
  const { action, isContact } = fact;
  const { view, name, hosted } = now;
  if ('node' in action && view.world.machines[action.node] === undefined) return undefined;
  if (fact.isPageAway === true) {
    return { text: 'The page was away, and hears the cluster again.', why: [ABSENCE_MEANING] };
  }
  if (action.type === 'crash' && action.isUnreachable === true) {
    const text = isRecent(now, view.nodes[action.node]?.silence?.answer, leader)
      ? `This page cannot reach ${name(action.node)}, but it still answers the leader.`
      : `${name(action.node)} is unreachable, but ${explainHarmless(now, action.node)}.`;
    return { text, why: [action.reason, UNREACHABLE_MEANING] };
  }
  if (action.type === 'revive' && isContact) {
    // The node may have run all the time, so it is not said to be back.
    const rest = action.node === leader ? `, which ${nameLead(now, leader)}` : '';
    return { text: `This page hears ${name(action.node)} again${rest}.`, why: [CONTACT_MEANING] };
  }
  const told = (hosted && tellHosted(now, action, hosted)) ?? tellEffect(now, action, leader);
  if (told !== undefined) return told;
  // A real node that is paused or silent has not got the heal yet, and the links of an unreachable one may carry nothing.
  const isAnyAway = view.world.nodes.some((id) => view.world.machines[id]?.isUnreachable === true);
  if (action.type === 'heal' && (isAnyAway || listHoldersOfCuts(view.world, action).length > 0)) return undefined;
  const effect = tellFixedEffect(action.type, action, fact);
  return effect === undefined ? undefined : { text: `${effect}.`, why: [explainAction(action)] };
}

function tellEffect(now: Now, action: Action, leader: NodeId): Line | undefined {
  const { view, name } = now;
  const { world } = view;
  switch (action.type) {
    case 'kill':
    case 'pause': {
      if (isShutdown(action) && world.machines[action.node]?.isShutDown === true) {
        return { text: `${name(action.node)} is shut down after its removal.`, why: [explainAction(action)] };
      }
      const text = `${name(action.node)} is ${world.machines[action.node]?.status}, but ${explainHarmless(now, action.node)}.`;
      return world.machines[action.node]?.status === 'up' ? undefined : { text, why: cite(now, 'commit-majority') };
    }
    case 'crash':
      return action.reason.length <= MAX_REASON_LENGTH
        ? { text: `${name(action.node)} crashed: ${action.reason}`, why: [] }
        : { text: `${name(action.node)} stopped with an error.`, why: [action.reason] };
    case 'power-failure':
      return {
        text: `${action.region ?? nameNodes(action.nodes)} lost power, but ${nameMajority(now)} are enough to go on.`,
        why: cite(now, 'commit-majority'),
      };
    case 'power-return':
      return { text: `The power is back for ${nameNodes(action.nodes)}.`, why: [] };
    case 'revive':
    case 'restart':
    case 'resume':
      return tellReturn(now, action.node, leader, name);
    case 'time-out-now':
      if (action.node === leader) {
        return { text: `${name(leader)} leads, so it has no election timer that could run out.`, why: [] };
      }
      return view.nodes[action.node]?.role.endsWith('candidate') === true
        ? { text: `${name(action.node)} campaigns, but ${name(leader)} still leads.`, why: cite(now, 'majority') }
        : undefined;
    case 'transfer':
      if (view.nodes[leader]?.transferTo !== action.to) return undefined;
      return {
        text: `${name(leader)} takes no writes while it hands its leadership to ${name(action.to)}.`,
        why: cite(now, 'transfer'),
      };
    case 'start-node':
      return tellNewcomer(now, action.node);
    case 'change-membership':
      return tellNewcomer(now, addedBy(action.change)[0]);
    case 'cut':
    case 'split':
    case 'isolate':
      return tellLinks(now, action.type, leader);
    case 'heal':
      return tellUnhealed(now, action) ?? tellLinks(now, action.type, leader);
    default:
      return undefined;
  }
}

/** A new node starts before the leader is asked to add it. */
function tellNewcomer(now: Now, id: NodeId | undefined): Line | undefined {
  if (id === undefined || now.view.world.machines[id]?.status !== 'up') return undefined;
  if (membersOf(configurationOfLeader(now)).includes(id)) return undefined;
  return { text: `${now.name(id)} is running, but is not a member yet.`, why: cite(now, 'membership') };
}

function tellUnhealed({ view, name }: Now, heal: Extract<Action, { readonly type: 'heal' }>): Line | undefined {
  const nodes = listUnhealedNodes(view.world, heal);
  if (nodes.length === 0) return undefined;
  return {
    text: `This page cannot reach ${listed(nodes.map(name))}, so the links from there stay cut.`,
    why: ['Each node holds the cuts of its own links, so these stay cut until it gets the heal.'],
    holds: (later) => listUnhealedNodes(later.view.world, heal).length === nodes.length,
  };
}

function tellLinks(now: Now, type: Action['type'], leader: NodeId): Line | undefined {
  const { world } = now.view;
  // A node that the page cannot reach may hold cuts of which the page knows nothing.
  const isKnown = world.nodes.every((id) => world.machines[id]?.isUnreachable !== true);
  if (isKnown && world.cuts.size === 0 && linksAmong(world.nodes).every(({ from, to }) => canTalk(world, from, to))) {
    return { text: 'The links work again.', why: [], holds: ({ view }) => view.world.cuts.size === 0 };
  }
  const partial =
    type === 'split'
      ? { text: `Some links are cut, but ${leader} keeps its majority.`, why: cite(now, 'commit-majority') }
      : undefined;
  return type === 'heal' ? undefined : (tellCut(now, leader) ?? partial);
}

/** The working leader decides what is enough, so its own configuration counts. */
function configurationOfLeader({ view, leader }: Now): Configuration {
  return view.nodes[leader?.id ?? '']?.configuration ?? presentConfiguration(view);
}

/** Says why the leader does not count a node that its configuration lacks. */
function explainOutsider({ view }: Now, id: NodeId): string {
  return findPendingChange(view)?.changed.includes(id) === true ? 'is being removed' : 'is not a member';
}

function nameMajority(context: Now): string {
  return nameShare(
    tally(context, configurationOfLeader(context), () => true),
    neededIn,
  );
}

function nameLead(context: ViewContext, id: NodeId): string {
  return hasKeptLead(context, id) ? 'still leads' : `leads term ${context.view.nodes[id]?.term}`;
}

/** In a hosted cluster a node starts when a device joins, and slow motion sets the latency of all links. */
function tellHosted(context: Now, action: Action, hosted: HostedStatus): Line | undefined {
  if (action.type === 'start-node' && membersOf(configurationOfLeader(context)).includes(action.node)) {
    const isLearner = membershipIn(configurationOfLeader(context), action.node) === 'learner';
    const effect = isLearner ? ' as a learner, which has no vote' : `, so a majority is ${nameMajority(context)}`;
    return {
      text: `${context.name(action.node)} has joined${effect}.`,
      why: cite(context, 'majority'),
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
function explainHarmless(context: Now, id: NodeId): string {
  const membership = membershipIn(configurationOfLeader(context), id);
  if (membership === 'outsider') return `it ${explainOutsider(context, id)}`;
  return membership === 'learner' ? 'a learner has no vote' : `${nameMajority(context)} are enough to go on`;
}

function tellReturn(context: Now, id: NodeId, leader: NodeId, name: NameNode): Line | undefined {
  const { view, origin } = context;
  const node = view.nodes[id];
  if (node === undefined || view.world.machines[id]?.status !== 'up') return undefined;
  if (id === leader) {
    return {
      text: `${name(id)} is back, and ${nameLead(context, id)}.`,
      why: [],
    };
  }
  const configuration = configurationOfLeader(context);
  if (!membersOf(configuration).includes(id)) {
    return { text: `${name(id)} is back, but ${explainOutsider(context, id)}.`, why: [] };
  }
  if (ignoresDiskOf(view, leader, id)) {
    return { text: `${name(id)} is back with another disk, so it does not count.`, why: cite(context, 'other-disk') };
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
  if (node.term > (view.nodes[leader]?.term ?? 0)) {
    return {
      text: `${name(id)} is back with term ${node.term}, which is higher than the leader’s.`,
      why: cite(context, 'higher-term'),
    };
  }
  const say = (state: string): Line => ({
    text: `${name(id)} is back, and ${state}.`,
    why: cite(context, 'log-matches'),
  });
  // Under a load, each follower lacks the latest commits. The page does not know the load of a real cluster.
  if (node.leader === leader && (!lacksCommits || view.world.load !== undefined || origin === 'real')) {
    return { ...say(`follows ${name(leader)}`), holds: (later) => later.view.nodes[id]?.leader === leader };
  }
  const hasMissed = findCommittedEnd(view, node) < (view.committed.at(-1)?.to ?? 0);
  return say(hasMissed ? 'waits for the leader to send what it missed' : 'waits to hear from the leader');
}

function tellCut(context: ViewContext, leader: NodeId): Line | undefined {
  const others = judgeSides(context).filter(({ nodes }) => !nodes.includes(leader));
  const away = context.view.world.nodes.filter((id) => others.some(({ nodes }) => nodes.includes(id)));
  if (away.length === 0) return undefined;
  const subject = `${capitalize(nameNodes(away))} ${verbFor(away, 'is', 'are')} cut off`;
  const why = cite(context, 'majority', 'commit-majority');
  if (others.some(({ voters }) => isQuorum(voters))) return { text: `${subject} from the leader ${leader}.`, why };
  return { text: `${subject}, but ${leader} keeps its majority.`, why };
}
