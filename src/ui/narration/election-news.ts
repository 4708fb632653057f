import { describeTallies, neededIn } from '../../base/tally.ts';
import { capitalize, durationOf, pluralize } from '../../base/text.ts';
import { chanceOf, endOfLog, hasGivenUp } from '../../timeline/account/elections.ts';
import type { Leader } from '../../timeline/account/leaders.ts';
import { canPass, runningAmong } from '../../timeline/account/network.ts';
import { findLastAction } from '../../timeline/account/recent-actions.ts';
import type { Situation } from '../../timeline/account/situation.ts';
import { isUnseen } from '../../timeline/account/unseen.ts';
import { nodesOf } from '../../timeline/view/selectors.ts';
import type { NodeView, View } from '../../timeline/view/view.ts';
import type { NameNode } from './devices.ts';
import { type CaptionText, cite, nameNodes, type News } from './news.ts';
import { tallyVotes } from './node-status.ts';
import { rulesIn } from '../../timeline/view/quorum.ts';

export const NO_CAMPAIGN = 'No node campaigns until you start an election.';

/** The nodes that campaign and reach a majority. Others campaign too, but that is no election to wait for. */
export function findCandidates(situation: Situation): readonly NodeView[] {
  const { view } = situation;
  const campaigning = runningAmong(view, view.world.nodes).filter(
    (node) =>
      (node.role === 'candidate' || node.role === 'pre-candidate') &&
      chanceOf(situation, node.id).type !== 'no-majority' &&
      !hasGivenUp(situation, node),
  );
  const term = Math.max(...campaigning.map((node) => node.term));
  return campaigning.filter((node) => node.term === term);
}

/** The caption while no leader has a majority. */
export function tellLeaderless(situation: Situation, leaders: readonly Leader[], name: NameNode): CaptionText {
  const { view } = situation;
  const [first, ...others] = findCandidates(situation);
  if (first !== undefined) return tellCampaign(situation, first, others);
  const isManual = view.world.manualElections === true;
  const next = isManual ? NO_CAMPAIGN : 'The first node whose timer runs out asks for votes.';
  const why = isManual
    ? ['The election timers are stopped. Click a node, and choose Start election.', ...cite('election-timeout')]
    : cite('election-timeout');
  const term = Math.max(...nodesOf(view).map((node) => node.term));
  const losers = runningAmong(view, view.world.nodes).filter(
    (node) => node.term === term && hasGivenUp(situation, node),
  );
  if (losers.length > 0 && view.leaderChanges.at(-1)?.term !== term) {
    return {
      text: `${capitalize(nameNodes(losers.map(({ id }) => id)))} got too few votes. ${next}`,
      why: [...losers.flatMap((node) => explainRefusals(view, node)), ...why],
    };
  }
  const former = view.leaderChanges.at(-1)?.leader;
  // The page can attach to a real cluster after its election.
  if (former === undefined && nodesOf(view).some((node) => node.term > 0)) {
    return { text: `No node leads. ${next}`, why };
  }
  if (former === undefined || (leaders.length === 0 && findLastAction(situation)?.action.type === 'power-return')) {
    return { text: `The nodes have started, and none of them leads. ${next}`, why };
  }
  const status = view.world.machines[former]?.status;
  if (isUnseen(situation, former)) return { text: `The leader ${name(former)} has stopped answering. ${next}`, why };
  if (status !== 'up') {
    const effect = isManual ? '' : ', so its heartbeats have stopped';
    return { text: `The leader ${name(former)} is ${status ?? 'gone'}${effect}. ${next}`, why };
  }
  switch (leaders.find(({ id }) => id === former)?.state) {
    case 'stuck':
      return { text: `The leader ${name(former)} gets no answer from a majority any more. ${next}`, why };
    case 'outvoted':
      return {
        text: `Too many nodes are in a later term than the leader ${former}, so they reject its entries.`,
        why: cite('higher-term'),
      };
    default:
      return { text: `${former} has stopped leading. ${next}`, why };
  }
}

function tellCampaign(situation: Situation, first: NodeView, others: readonly NodeView[]): CaptionText {
  const candidates = [first, ...others];
  const votes = tallyVotes(first, rulesIn(situation.view));
  const single = votes.length === 1 ? votes[0] : undefined;
  const why = [
    ...candidates.flatMap((node) => explainRefusals(situation.view, node)),
    ...cite(first.role === 'candidate' ? 'election-timeout' : 'pre-vote', 'vote-free', 'majority'),
  ];
  if (others.length > 0) {
    const names = capitalize(nameNodes(candidates.map(({ id }) => id)));
    if (candidates.every(({ role }) => role === 'pre-candidate')) {
      return { text: `${names} ask whether the others would vote for them.`, why };
    }
    const goal = single === undefined ? 'a majority' : pluralize(neededIn(single), 'vote');
    return {
      text: `${names} ask for votes at the same time. The first with ${goal} wins.`,
      why,
    };
  }
  const question =
    first.role === 'candidate' ? 'asks the others to vote for it' : 'asks whether the others would vote for it';
  if (chanceOf(situation, first.id).type === 'log-behind') {
    return {
      text: `${first.id} ${question}. Too many of them have newer logs, and refuse.`,
      why: [...why, ...cite('log-behind')],
    };
  }
  const count =
    single === undefined
      ? describeTallies(votes, 'vote')
      : `${pluralize(single.count, 'vote')} and needs ${neededIn(single)}`;
  return { text: `${first.id} ${question}.${count === '' ? '' : ` It has ${count}.`}`, why };
}

/** Says why each voter that refused a candidate did so. */
function explainRefusals(view: View, candidate: NodeView): readonly string[] {
  const own = endOfLog(candidate);
  return nodesOf(view)
    .filter(({ id }) => candidate.votes[id] === false)
    .slice(0, 3)
    .map((voter) => {
      const other = endOfLog(voter);
      const start = `${voter.id} rejected ${candidate.id}’s vote request`;
      if (other.term > own.term) {
        return `${start}: ${candidate.id}’s log ends in term ${own.term}, ${voter.id}’s in term ${other.term} (§5.4.1).`;
      }
      if (other.term === own.term && other.index > own.index) {
        return `${start}: ${candidate.id}’s log ends at index ${own.index}, ${voter.id}’s at ${other.index} (§5.4.1).`;
      }
      const hasVoted = voter.term === candidate.term && voter.votedFor !== undefined && voter.votedFor !== candidate.id;
      return hasVoted ? `${start}: it has voted for ${voter.votedFor} in term ${voter.term} (§5.2).` : `${start}.`;
    });
}

/** The leader of a program need not commit anything before it gets a write, so its first commit does not end an outage. */
export function tellElection(
  { view, origin }: Situation,
  leaders: readonly Leader[],
  name: NameNode,
): News | undefined {
  const change = view.leaderChanges.at(-1);
  if (change === undefined) return undefined;
  const { leader, term, electedUs: atUs, lostUs, committedUs } = change;
  const old = leaders.find(({ id, state }) => state === 'old' && view.world.machines[id]?.status === 'up');
  if (old !== undefined) {
    const text = `${name(leader)} won the election for term ${term}. ${name(old.id)} has not heard of it, and still believes that it leads.`;
    return { atUs, text, why: cite('commit-majority', 'higher-term'), change, oldLeader: old.id };
  }
  if (lostUs === 0 && view.leaderChanges.length === 1) {
    const { world } = view;
    const hearers = world.nodes.every((id) => canPass(world, leader, id)) ? 'the others' : 'the nodes that it reaches';
    const calm =
      world.manualElections === true ? NO_CAMPAIGN : `Its heartbeats keep the timers of ${hearers} from running out.`;
    const rest = world.nodes.length === 1 ? 'It needed only its own vote.' : calm;
    return {
      atUs,
      text: `${name(leader)} won the election. ${rest}`,
      why: cite('majority', 'election-timeout'),
      change,
    };
  }
  const isSame = view.leaderChanges.at(-2)?.leader === leader;
  const cause = change.noQuorumUs === undefined ? (isSame ? 'The election' : 'The change of leader') : 'A lost quorum';
  const cost =
    committedUs === undefined || origin === 'program'
      ? ''
      : ` ${cause} stopped all writes for ${durationOf(committedUs - lostUs)}.`;
  return {
    atUs,
    text: `${name(leader)} won the election for term ${term}.${cost}`,
    why: cite('majority', 'log-behind'),
    change,
  };
}

/** An outage after which the leader stayed. */
export function tellInterruption({ interruptions }: View): News | undefined {
  const last = interruptions.at(-1);
  if (last === undefined) return undefined;
  const { fromUs, toUs: atUs, transferTo } = last;
  const cause = transferTo === undefined ? 'The outage' : `The failed transfer to ${transferTo}`;
  const text = `${cause} stopped all writes for ${durationOf(atUs - fromUs)}. The leader did not change.`;
  return { atUs, text, why: transferTo === undefined ? cite('commit-majority') : cite('transfer', 'transfer-timeout') };
}
