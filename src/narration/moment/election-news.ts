import { capitalize, durationOf } from '../../base/text.ts';
import { type Deposal, findDeposal, hasNoOp, hasTimedOut } from '../../timeline/account/election-causes.ts';
import { chanceOf, endOfLog, hasGivenUp } from '../../timeline/account/elections.ts';
import { findLeader, type Leader } from '../../timeline/account/leaders.ts';
import { runningAmong } from '../../timeline/account/network.ts';
import { findLastAction } from '../../timeline/account/recent-actions.ts';
import type { Situation } from '../../timeline/account/situation.ts';
import { isUnseen } from '../../timeline/account/unseen.ts';
import { nodesOf } from '../../timeline/view/selectors.ts';
import type { NodeView, View } from '../../timeline/view/view.ts';
import type { NameNode } from '../names/devices.ts';
import { always, type CaptionText, cite, nameNodes, type News } from './news.ts';

export const NO_CAMPAIGN = 'No node campaigns until you start an election.';
const NO_OP =
  'A new leader writes a no-op, an entry without a command. When that commits, so do all entries before it (§8).';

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
  const deposal = findDeposal(situation);
  if (deposal !== undefined && isUndisturbed(situation, deposal)) return tellDeposal(situation, deposal);
  const [first, ...others] = findCandidates(situation);
  if (first !== undefined) return tellCampaign(situation, first, others);
  const isManual = view.world.manualElections === true;
  const next = isManual ? 'so the nodes wait for you to start an election' : 'so the nodes wait for a timer to run out';
  const why = isManual
    ? ['The election timers are stopped. Click a node, and choose Start election.', ...cite('election-timeout')]
    : cite('election-timeout');
  const term = Math.max(...nodesOf(view).map((node) => node.term));
  const losers = runningAmong(view, view.world.nodes).filter(
    (node) => node.term === term && hasGivenUp(situation, node),
  );
  if (losers.length > 0 && view.leaderChanges.at(-1)?.term !== term) {
    return {
      text: `${capitalize(nameNodes(losers.map(({ id }) => id)))} got too few votes, ${next}.`,
      why: [...losers.flatMap((node) => explainRefusals(view, node)), ...why],
    };
  }
  const former = view.leaderChanges.at(-1)?.leader;
  // The page can attach to a real cluster after its election.
  if (former === undefined && nodesOf(view).some((node) => node.term > 0)) {
    return { text: `No node leads, ${next}.`, why };
  }
  if (former === undefined || (leaders.length === 0 && findLastAction(situation)?.action.type === 'power-return')) {
    return {
      text: isManual ? NO_CAMPAIGN : 'The first node whose timer runs out asks for votes.',
      why,
      holds: () => !isManual,
    };
  }
  const status = view.world.machines[former]?.status;
  if (isUnseen(situation, former)) return { text: `The leader ${name(former)} has stopped answering.`, why };
  if (status !== 'up') {
    const holds = (later: Situation): boolean =>
      !isManual &&
      later.view.world.machines[former]?.status === status &&
      later.view.leaderChanges.at(-1)?.leader === former;
    const effect = isManual ? next : 'so its heartbeats have stopped';
    return { text: `The leader ${name(former)} is ${status ?? 'gone'}, ${effect}.`, why, holds };
  }
  switch (leaders.find(({ id }) => id === former)?.state) {
    case 'stuck':
      return {
        text: `The leader ${name(former)} gets no answer from a majority any more.`,
        why,
        holds: (later) => findLeader(later, former)?.state === 'stuck',
      };
    case 'outvoted':
      return {
        text: `Too many nodes are in a later term than the leader ${former}, so they reject its entries.`,
        why: cite('higher-term'),
      };
    default:
      return { text: `${former} has stopped leading, ${next}.`, why };
  }
}

/** Returns true if no action has followed, which could be the cause of what happens now. */
function isUndisturbed(situation: Situation, { atUs }: Deposal): boolean {
  return (findLastAction(situation)?.atUs ?? 0) <= atUs;
}

function tellDeposal({ config }: Situation, deposal: Deposal): CaptionText {
  const { node, term, leader } = deposal;
  return {
    text: `${node} came back with term ${term}, so ${leader} had to step down.`,
    why: [`While ${node} was away, each failed election raised its term.`, ...cite('higher-term', 'pre-vote')],
    holds: always,
    ...(config.preVote !== true && { deposal }),
  };
}

function tellCampaign(situation: Situation, first: NodeView, others: readonly NodeView[]): CaptionText {
  const candidates = [first, ...others];
  const why = [
    ...candidates.flatMap((node) => explainRefusals(situation.view, node)),
    ...cite(first.role === 'candidate' ? 'election-timeout' : 'pre-vote', 'vote-free', 'majority'),
  ];
  const say = (text: string): CaptionText => ({ text, why, holds: always });
  const names = capitalize(nameNodes(candidates.map(({ id }) => id)));
  if (others.length === 0 && chanceOf(situation, first.id).type === 'log-behind') {
    return {
      text: `${names} cannot win, because too many voters have newer logs.`,
      why: [...why, ...cite('log-behind')],
    };
  }
  if (candidates.every(({ role }) => role === 'pre-candidate')) {
    return say(`${names} asked whether the others would vote for ${others.length > 0 ? 'them' : 'it'}.`);
  }
  if (others.length > 0) return say(`${names} each asked for votes.`);
  return say(`${names} ${hasTimedOut(situation, first) ? 'timed out, and ' : ''}asked for votes.`);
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
export function tellElection(situation: Situation, leaders: readonly Leader[], name: NameNode): News | undefined {
  const { view, origin } = situation;
  const change = view.leaderChanges.at(-1);
  if (change === undefined) return undefined;
  const { leader, term, electedUs: atUs, lostUs, committedUs } = change;
  const old = leaders.find(({ id, state }) => state === 'old' && view.world.machines[id]?.status === 'up');
  if (old !== undefined) {
    const text = `${name(leader)} won the election, but ${name(old.id)} still believes that it leads.`;
    const holds = (later: Situation): boolean => findLeader(later, old.id)?.state === 'old';
    return { atUs, text, holds, why: cite('commit-majority', 'higher-term'), change, oldLeader: old.id };
  }
  const deposal = findDeposal(situation, term);
  if (deposal !== undefined && isUndisturbed(situation, deposal)) {
    return { ...tellDeposal(situation, deposal), atUs, change };
  }
  const node = view.nodes[leader];
  const wroteNoOp = node?.term === term && hasNoOp(node);
  const why = [...cite('majority'), ...(wroteNoOp ? [NO_OP] : [])];
  if (lostUs === 0 || committedUs === undefined || origin === 'program') {
    const rest = wroteNoOp ? ', and wrote a no-op to learn what is committed' : ` for term ${term}`;
    return { atUs, text: `${name(leader)} won the election${rest}.`, why, change, holds: always };
  }
  const isSame = view.leaderChanges.at(-2)?.leader === leader;
  const cause = change.noQuorumUs === undefined ? (isSame ? 'The election' : 'The change of leader') : 'A lost quorum';
  // The page does not see when a leader that is out of sight stops.
  const bound = view.world.nodes.some((id) => isUnseen(situation, id)) ? 'at least ' : '';
  const text = `${cause} stopped all writes for ${bound}${durationOf(committedUs - lostUs)}.`;
  return { atUs, text, why, change, holds: always };
}

/** An outage after which the leader stayed. */
export function tellInterruption({ interruptions }: View): News | undefined {
  const last = interruptions.at(-1);
  if (last === undefined) return undefined;
  const { fromUs, toUs: atUs, transferTo } = last;
  const cause = transferTo === undefined ? 'The outage' : `The failed transfer to ${transferTo}`;
  const text = `${cause} stopped all writes for ${durationOf(atUs - fromUs)}, but the leader stayed.`;
  return {
    atUs,
    text,
    holds: always,
    why: transferTo === undefined ? cite('commit-majority') : cite('transfer', 'transfer-timeout'),
  };
}
