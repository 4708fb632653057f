import { countOf, listed, pluralize } from '../../../core/base/text.ts';
import type { RuleId } from '../../../core/raft/rule-catalog.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { chanceOf, findCandidates, hasNoOp } from '../../cluster-state/elections.ts';
import { findRefusedVote, type VoteCast } from '../../cluster-state/refusals.ts';
import { hasStoppedTimers } from '../../../core/run/world.ts';
import { nodesOf } from '../../../core/timeline/view/selectors.ts';
import type { LeaderChange, NodeView } from '../../../core/timeline/view/view.ts';
import { type Fact, type FactOf, listFacts } from '../facts/fact.ts';
import type { NameNode } from '../names/devices.ts';
import { countWord, nameNodes, nameShare } from '../names/node-names.ts';
import { inOrder, listedFew, listNodes, nameNode, timesOf } from '../names/report-names.ts';
import { cite, REFUSAL_KEEPS_TIMER } from './rules.ts';
import { explainStalledDisks, findStallUs } from './stalled-disks.ts';
import { always, type Line, type Now, type Source, type Wordings } from './wording.ts';

const NO_OP =
  'A new leader writes a no-op, an entry without a command. When that commits, so do all entries before it (§5.4.2, §8).';

export const campaignRules: Readonly<Record<FactOf<'campaign'>['cause'], readonly RuleId[]>> = {
  timeout: ['election-timeout'],
  action: [],
  transfer: ['timeout-now'],
  'pre-vote': ['pre-vote-tally'],
  unknown: [],
};

export const electionWords: Wordings<'campaign' | 'split-vote' | 'election'> = {
  campaign: {
    category: 'progress',
    rank: 5,
    short: tellCampaign,
    long: (fact, source) =>
      `${nameNode(source, fact.node)} ${nameCampaign(fact)}${fact.isInMinority ? ', without a majority in reach' : ''}.`,
    together(facts, last, source) {
      const names = listNodes(
        source,
        facts.map(({ node }) => node),
        4,
      );
      if (facts.every(({ isInMinority }) => isInMinority)) {
        return `${names} ${nameJointDeed(facts, 'started pre-votes')} without a majority in reach.`;
      }
      // One of them may have won between two terms, so each keeps its place among the other facts.
      if (facts.some((fact) => wantedTermOf(fact) !== wantedTermOf(last))) return undefined;
      const cause = facts.every((fact) => fact.cause === 'timeout') ? 'timed out, and ' : '';
      return `${names} ${cause}${nameJointDeed(facts, 'started a pre-vote')} for term ${wantedTermOf(last)}.`;
    },
  },
  'split-vote': {
    category: 'milestone',
    rank: 8,
    short(fact, now) {
      // A voter that returned has decided it after all.
      if (now.view.leaderChanges.some(({ term }) => term === fact.term)) return undefined;
      return { text: `${tellSplit(fact, now.name)}.`, why: [...cite(now, 'vote-free'), explainNextRound(now)] };
    },
    long(fact, source) {
      const split = tellSplit(fact, (id) => nameNode(source, id));
      const most = pluralize(fact.shares[0]?.votes ?? 0, 'vote');
      return `${split} of term ${fact.term}. None of them had more than ${most}, and a leader needs ${nameNeeded(fact)}.`;
    },
    together: (facts, { term }) => `The vote was split ${timesOf(facts.length)}, last in term ${term}.`,
  },
  election: {
    category: 'milestone',
    rank: 10,
    short({ leader, term, votes }, now) {
      const { view, name } = now;
      const node = view.nodes[leader];
      if (now.leader?.term !== term || node === undefined) return undefined;
      const change = view.leaderChanges.find((one) => one.term === term);
      const old = findOldLeader(now);
      if (old !== undefined) {
        const text = `${name(leader)} won the election, but ${name(old)} still believes that it leads.`;
        return { text, why: cite(now, 'commit-majority', 'higher-term'), change };
      }
      const count =
        votes.length === 0 ? `for term ${term}` : `with ${nameShare(votes, (tally) => tally.count, 'votes')}`;
      const noOp = hasNoOp(node) ? [NO_OP] : [];
      const text = `${name(leader)} won the election ${count}${noOp.length > 0 ? ', and wrote a no-op' : ''}.`;
      return { text, why: [...cite(now, 'majority'), ...noOp], change };
    },
    long: tellWin,
    together: (facts, last, source) =>
      `${countWord(facts.length)} leaders were elected, and at last ${tellWin(last, source)}`,
  },
};

/** A node that has sent only pre-votes has not campaigned. */
function nameJointDeed(facts: readonly FactOf<'campaign'>[], preVoteDeed: string): string {
  const candidates = new Set(facts.flatMap(({ node, isPreVote }) => (isPreVote ? [] : node)));
  if (candidates.size === 0) return preVoteDeed;
  return facts.every(({ node }) => candidates.has(node)) ? 'campaigned' : 'asked for votes or pre-votes';
}

function wantedTermOf({ term, isPreVote }: FactOf<'campaign'>): number {
  return isPreVote ? term + 1 : term;
}

/** The cause of the campaign that this leader won. */
export function findCauseOfWin(facts: readonly Fact[], { leader, term }: LeaderChange): FactOf<'campaign'>['cause'] {
  const own = listFacts(facts, 'campaign').filter((one) => one.node === leader && one.term === term && !one.isPreVote);
  return own.at(-1)?.cause ?? 'unknown';
}

/** A running node that still leads an earlier term. */
export function findOldLeader({ leaders, view }: Pick<Now, 'leaders' | 'view'>): NodeId | undefined {
  return leaders.find(({ id, state }) => state === 'old' && view.world.machines[id]?.status === 'up')?.id;
}

function tellWin({ leader, term, voters, votes, oldLeaders }: FactOf<'election'>, source: Source): string {
  const whose = [
    ...(voters.includes(leader) ? ['its own'] : []),
    ...voters.flatMap((id) => (id === leader ? [] : [`${id}’s`])),
  ];
  const count =
    votes.length === 0 ? '' : ` with ${nameShare(votes, (tally) => tally.count, 'votes')}: ${listedFew(whose, 5)}`;
  const old = oldLeaders.length === 0 ? '' : ` ${listed(oldLeaders)} still led an earlier term.`;
  return `${nameNode(source, leader)} won term ${term}${count}.${old}`;
}

/** A candidate without a majority in reach is not among the rivals, so the words give no tally of the whole term. */
function tellSplit({ shares, spreadUs }: FactOf<'split-vote'>, name: NameNode): string {
  const rivals = nameNodes(inOrder(shares.map(({ candidate }) => candidate)).map((id) => name(id)));
  const when = spreadUs === 0 ? 'at once' : `within ${countOf(Math.ceil(spreadUs / 1_000))} ms`;
  return `${rivals} became candidates ${when}, and split the vote`;
}

function nameNeeded({ needed }: FactOf<'split-vote'>): string {
  return needed.length === 1 ? `${needed[0]} votes` : 'both majorities';
}

function explainNextRound({ view: { world } }: Now): string {
  if (hasStoppedTimers(world)) return 'The election timers are stopped, so the next election waits for you.';
  return 'Raft ends split votes with random timeouts. The more they differ, the likelier one node asks first in the next term (§5.2).';
}

/** It claims no requests: they leave only after a disk write, and a sole voter sends none. */
function nameCampaign({ cause, isPreVote, followsSplit }: FactOf<'campaign'>): string {
  const causes = {
    timeout: followsSplit ? 'timed out after the split vote, and ' : 'timed out, and ',
    action: '',
    transfer: 'was told to take over, and ',
    'pre-vote': 'won the pre-vote, and ',
    unknown: '',
  };
  return `${causes[cause]}started ${isPreVote ? 'a pre-vote' : 'an election'}`;
}

/** It is news only as the first consequence of an action, while a leader works on the other side. */
function tellMinority(fact: FactOf<'campaign'>, now: Now): Line | undefined {
  const previous = now.recentFacts[now.recentFacts.indexOf(fact) - 1];
  if (now.leader === undefined || previous?.type !== 'action' || fact.isPreVote || now.origin === 'program') {
    return undefined;
  }
  if (chanceOf(now, fact.node).type !== 'no-majority') return undefined;
  return {
    text: `${now.name(fact.node)} reaches no majority, so each election that it starts only raises its term.`,
    why: cite(now, ...campaignRules[fact.cause], 'majority', 'pre-vote'),
  };
}

/** Undefined once the campaign is over. */
function tellCampaign(fact: FactOf<'campaign'>, now: Now): Line | undefined {
  if (fact.isInMinority) return tellMinority(fact, now);
  const candidates = findCandidates(now);
  if (!candidates.some(({ id, term }) => id === fact.node && term === fact.term)) return undefined;
  if (fact.term < (now.leader?.term ?? 0) + (fact.isPreVote ? 0 : 1)) return undefined;
  const why = [
    ...explainStalledDisks(now),
    ...candidates.flatMap((node) => explainRefusals(now, node)),
    ...(fact.followsSplit ? [explainNextRound(now)] : []),
    ...cite(now, ...(fact.isPreVote ? (['pre-vote'] as const) : campaignRules[fact.cause]), 'vote-free', 'majority'),
  ];
  const names = nameNodes(candidates.map(({ id }) => now.name(id)));
  if (candidates.length > 1) {
    const rounds = new Set(candidates.map(({ role }) => (role === 'candidate' ? 'an election' : 'a pre-vote')));
    return { text: `${names} each started ${[...rounds].join(' or ')}.`, why, holds: always };
  }
  if (
    candidates.some(
      (one) => one.role === 'candidate' && one.disk.term < one.term && findStallUs(now, one) !== undefined,
    )
  ) {
    return { text: `${names} must save its vote first, and its disk takes longer than an election timeout.`, why };
  }
  return chanceOf(now, fact.node).type === 'log-behind'
    ? {
        text: `${names} cannot win, because too many voters have newer logs.`,
        why: [...why, ...cite(now, 'log-behind'), REFUSAL_KEEPS_TIMER],
      }
    : { text: `${names} ${nameCampaign(fact)}.`, why, holds: always };
}

/** Says why each voter that refused a candidate did so, with the values that the voter compared. */
export function explainRefusals(context: Pick<Now, 'timeline' | 'view'>, candidate: NodeView): readonly string[] {
  const request = candidate.role === 'pre-candidate' ? 'pre-vote request' : 'vote request';
  return nodesOf(context.view)
    .filter(({ id }) => candidate.votes[id] === false)
    .slice(0, 3)
    .map(({ id }) => {
      const cast = findRefusedVote(context, candidate, id);
      const reason = cast && nameRefusal(cast, id);
      return `${id} rejected ${candidate.id}’s ${request}${reason === undefined ? '' : `: ${reason}`}.`;
    });
}

function nameRefusal(cast: VoteCast, voter: NodeId): string | undefined {
  const { candidate, term, candidateLog, ownLog } = cast;
  switch (cast.rule) {
    case 'stale-term':
      return `the request was from before ${voter}’s term ${term} (§5.1)`;
    case 'leader-heard':
      return 'it still knew of a leader (thesis §4.2.3)';
    case 'vote-taken': {
      const choice = cast.type === 'vote-cast' ? cast.votedFor : undefined;
      if (choice === undefined) return `it had no vote left in term ${term} (§5.2)`;
      if (choice === candidate) return `it has voted for another disk of ${choice} in term ${term} (§5.2)`;
      return `it has voted for ${choice === voter ? 'itself' : choice} in term ${term} (§5.2)`;
    }
    case 'log-behind':
      if (ownLog.lastTerm > candidateLog.lastTerm) {
        return `${candidate}’s log ends in term ${candidateLog.lastTerm}, ${voter}’s in term ${ownLog.lastTerm} (§5.4.1)`;
      }
      // A broken rule can refuse a log that §5.4.1 accepts.
      return ownLog.lastTerm === candidateLog.lastTerm && ownLog.lastIndex > candidateLog.lastIndex
        ? `${candidate}’s log ends at index ${candidateLog.lastIndex}, ${voter}’s at ${ownLog.lastIndex} (§5.4.1)`
        : undefined;
    default:
      return undefined;
  }
}
