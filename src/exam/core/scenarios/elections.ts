import type { NodeId } from '../../../core/raft/types.ts';
import { type Director, type Interception, type MessageFilter, NotApplicable } from '../director.ts';
import type { Send } from '../program/step.ts';
import {
  failedElections,
  firstLeader,
  halfOfTheVotes,
  lastingLeader,
  lostElection,
  lostLeader,
  newerLeader,
  oldCandidate,
  oldLeader,
  oldVotes,
  repeatedVote,
  rivalAfterElection,
  rivalWhileBehind,
  twoCandidates,
} from '../situations/elections.ts';
import { expectCalm } from './calm.ts';
import { expectProgress } from './expectations.ts';
import {
  campaign,
  carriesEntries,
  elect,
  exchange,
  forgetLeader,
  is,
  lead,
  need,
  receives,
  sends,
  settle,
  until,
  usesPreVote,
} from './moves.ts';
import type { Scenario } from './scenario.ts';

const isVote: MessageFilter = ({ rpc }) => rpc.kind === 'vote-reply' && rpc.isGranted;

/** The nodes become candidates of one term. Their requests are held. Returns a function that finds them. */
function campaignTogether(
  director: Director,
  candidates: readonly NodeId[],
): (from: NodeId, ...to: NodeId[]) => readonly Send[] {
  const requests: Interception = director.hold(is('vote'));
  // A candidate would answer a pre-vote with its term, and so move the next one beyond it.
  const preVotes = director.drop(is('pre-vote', undefined, candidates));
  const terms = new Set(candidates.map((node) => campaign(director, node)));
  requests.end();
  preVotes.end();
  need(terms.size === 1, 'the candidates had different terms');
  return (from, ...to) => requests.messages.filter(is('vote', from, to));
}

function untilLeads(director: Director, node: NodeId): void {
  director.runClocks(node);
  until(director, receives(is('append', node)), `${node} was not elected`);
  exchange(director);
}

/**
 * Cuts the leader off, and delivers a request of its own term when it seems to have stepped down. That must happen before
 * it campaigns again. Some programs report their role late or never, so the first request comes when the heartbeats stop.
 * A silent leader may also just wait for replies, so the second one comes when its role has changed.
 */
function askAfterGivingUp(director: Director, leader: NodeId, first: readonly Send[], second: readonly Send[]): void {
  const { play, subject } = director;
  const endUs = play.nowUs + 3_000 * subject.electionMs;
  const hasGivenUp = (): boolean => director.stateOf(leader).role !== 'leader';
  const beats = sends(is('append', leader));
  director.connect();
  director.runClocks(leader);
  while (play.nowUs < endUs && !hasGivenUp()) {
    if (!director.waitFor((step) => beats(step) || hasGivenUp(), 2 * subject.heartbeatMs)) break;
  }
  director.release(first);
  if (!hasGivenUp() && play.nowUs < endUs) director.waitFor(hasGivenUp, (endUs - play.nowUs) / 1_000);
  // With pre-vote it can ignore candidates for another timeout, and stay in its term.
  if (hasGivenUp()) forgetLeader(director, leader);
  director.release(second);
}

export const electionScenarios: readonly Scenario[] = [
  {
    id: 'elects-a-leader',
    title: 'Elects a leader',
    section: '§5.2',
    aim: 'never-leads',
    situation: firstLeader,
    nodes: 3,
    play: () => undefined,
  },
  {
    id: 'keeps-its-leader',
    title: 'Keeps a healthy leader',
    section: '§5.2',
    aim: 'timer-not-reset',
    situation: lastingLeader,
    nodes: 3,
    play: (director) => {
      elect(director, 'n1');
      expectCalm(director);
    },
  },
  {
    id: 'replaces-a-leader',
    title: 'Replaces a lost leader',
    section: '§5.2',
    aim: 'refuses-vote',
    situation: lostLeader,
    nodes: 3,
    afterCompaction: 'n1-leads',
    play: (director) => {
      lead(director, 'n1');
      // The first heartbeat can wait for the leader's next tick.
      const isHeard = receives(is('append', 'n1'));
      if (!director.play.steps.some(isHeard)) {
        director.waitFor(isHeard, director.subject.electionMs);
        exchange(director);
      }
      director.connect(['n2', 'n3']);
      expectProgress(director, ['n2', 'n3'], false);
    },
  },
  {
    id: 'retries-an-election',
    title: 'Repeats an election that fails',
    section: '§5.2',
    aim: 'no-election',
    situation: failedElections,
    nodes: 3,
    play: (director) => {
      director.connect();
      director.wait(2 * director.subject.electionMs);
      if (!usesPreVote(director)) return;
      // A node that is cut off wins no pre-vote, so no election has begun yet.
      director.connect(director.nodes);
      director.drop(is('vote'));
      for (const node of director.nodes) campaign(director, node);
    },
  },
  {
    id: 'needs-a-majority',
    title: 'Needs more than half of the votes',
    section: '§5.2',
    aim: 'leads-without-majority',
    situation: halfOfTheVotes,
    nodes: 4,
    play: (director) => {
      director.drop(is('vote', 'n1', ['n3', 'n4']));
      campaign(director, 'n1');
      until(director, receives(is('vote-reply', 'n2')), 'n2 did not answer n1');
      director.runClocks('n1');
      director.wait(director.subject.heartbeatMs);
    },
  },
  {
    id: 'votes-once',
    title: 'Votes once in a term',
    section: '§5.2',
    aim: 'votes-twice',
    situation: twoCandidates,
    nodes: 3,
    afterCompaction: 'no-leader',
    play: (director) => {
      const requests = campaignTogether(director, ['n1', 'n3']);
      const steps = director.watch();
      director.release([...requests('n1', 'n2', 'n3'), ...requests('n3', 'n2'), ...requests('n3', 'n1')]);
      exchange(director);
      if (steps().some(sends(isVote))) return;
      // Some nodes answer from a timer.
      director.runClocks('n2');
      director.waitFor(sends(isVote), director.subject.electionMs);
    },
  },
  {
    id: 'keeps-its-vote',
    title: 'Keeps its vote until the term ends',
    section: '§5.2',
    aim: 'votes-twice',
    situation: rivalAfterElection,
    nodes: 5,
    play: (director) => {
      const requests = campaignTogether(director, ['n1', 'n4', 'n5']);
      // A no-op would give n2 another reason to refuse n5.
      director.drop(carriesEntries('n1', 'n2'));
      director.release(requests('n1', 'n2', 'n3'));
      untilLeads(director, 'n1');
      forgetLeader(director, 'n2');
      if (usesPreVote(director)) {
        // n2 now asks for pre-votes, so the next heartbeat makes it step down within its term.
        director.runClocks('n1');
        settle(director);
        forgetLeader(director, 'n2');
      }
      director.release(requests('n5', 'n2', 'n4'));
      exchange(director);
      // A leader that steps down because it has lost its majority must keep its own vote, too.
      askAfterGivingUp(director, 'n1', requests('n5', 'n1'), requests('n4', 'n1'));
    },
  },
  {
    id: 'keeps-its-vote-when-behind',
    title: 'Keeps its vote while its log is behind',
    section: '§5.2',
    aim: 'votes-twice',
    situation: rivalWhileBehind,
    nodes: 5,
    afterCompaction: 'no-leader',
    play: (director) => {
      // Only n1 gets a no-op of n3. So n2 and n4 refuse that of n1, and their logs give them no reason to refuse n5.
      director.drop(is('append', 'n3', ['n2', 'n4', 'n5']));
      elect(director, 'n3');
      // The stage of elections has no writes. After compaction, a write takes the place of the no-op.
      if (director.stateOf('n3').log.base.index > 0) {
        director.write('n3');
        until(director, receives(carriesEntries('n3', 'n1')), 'n3 sent no entries');
      }
      const requests = campaignTogether(director, ['n4', 'n5', 'n1']);
      director.drop(is('append-reply'));
      director.release(requests('n1', 'n2', 'n3'));
      untilLeads(director, 'n1');
      forgetLeader(director, 'n2');
      director.release(requests('n5', 'n2', 'n4'));
      exchange(director);
    },
  },
  {
    id: 'counts-a-vote-once',
    title: 'Counts a repeated vote once',
    section: '§5.2',
    aim: 'leads-without-majority',
    situation: repeatedVote,
    nodes: 5,
    play: (director) => {
      director.drop(is('vote', 'n1', ['n3', 'n4', 'n5']));
      const steps = director.watch();
      director.repeat(isVote);
      campaign(director, 'n1');
      const isForCandidate = receives((message) => isVote(message) && message.to === 'n1');
      until(director, isForCandidate, 'n2 did not vote for n1');
      director.runClocks('n1');
      director.wait(director.subject.heartbeatMs + director.latencyMs);
      if (steps().filter(isForCandidate).length === 1) {
        throw new NotApplicable('an RPC returns only once, so a repeated reply does not reach the candidate');
      }
    },
  },
  {
    id: 'ignores-old-votes',
    title: 'Ignores votes of an earlier term',
    section: '§5.1',
    aim: 'leads-without-majority',
    situation: oldVotes,
    nodes: 3,
    play: (director) => {
      const votes = director.hold(isVote);
      campaign(director, 'n1');
      until(director, sends(isVote), 'no node voted for n1');
      director.drop(is('vote', 'n1'));
      campaign(director, 'n1');
      director.release(votes.messages);
      director.runClocks('n1');
      director.wait(director.subject.heartbeatMs);
    },
  },
  {
    id: 'refuses-an-old-candidate',
    title: 'Refuses a candidate of an earlier term',
    section: '§5.1',
    aim: 'stale-vote',
    situation: oldCandidate,
    nodes: 5,
    play: (director) => {
      const requests = campaignTogether(director, ['n1', 'n2', 'n3']);
      // n2 learns of the new term without a vote and without an entry, so the term is its only reason to refuse n1.
      director.drop(is('vote', 'n3', 'n2'));
      director.drop(carriesEntries('n3', 'n2'));
      const votes = director.drop(is('vote', 'n3'));
      const term = campaign(director, 'n3');
      votes.end();
      director.release(requests('n2', 'n3'));
      exchange(director);
      if (director.stateOf('n2').term < term) {
        // n3 need not answer an old request. Its heartbeats tell the term, too.
        elect(director, 'n3');
        settle(director);
        forgetLeader(director, 'n2');
      }
      need(director.stateOf('n2').term >= term, 'n2 learned of the new term only with a vote or an entry');
      director.release(requests('n1', 'n2'));
      exchange(director);
    },
  },
  {
    id: 'refuses-an-old-leader',
    title: 'Refuses a leader of an earlier term',
    section: '§5.1',
    aim: 'stale-append',
    situation: oldLeader,
    nodes: 3,
    afterCompaction: 'n1-leads',
    play: (director) => {
      lead(director, 'n1');
      // n3 only votes, so the term is its only reason to refuse n1.
      const appends = director.drop(is('append', 'n2'));
      elect(director, 'n2', ['n3']);
      appends.end();
      director.connect(['n1', 'n3']);
      director.runClocks('n1');
      until(director, receives(is('append', 'n1', 'n3')), 'the old leader n1 sent no heartbeat');
      director.wait(2 * director.subject.heartbeatMs + director.subject.electionMs / 5);
    },
  },
  {
    id: 'leader-steps-down',
    title: 'Steps down for a newer leader',
    section: '§5.1',
    aim: 'ignores-higher-term',
    situation: newerLeader,
    nodes: 3,
    play: (director) => {
      elect(director, 'n1');
      elect(director, 'n2', ['n3']);
      director.drop(is('append', 'n1'));
      director.connect(director.nodes);
      until(director, receives(is('append', 'n2', 'n1')), 'the new leader n2 sent no heartbeat');
      director.runClocks('n1', 'n2');
      director.wait(2 * director.subject.heartbeatMs + director.subject.electionMs / 5);
    },
  },
  {
    id: 'candidate-follows',
    title: 'Follows the winner of its election',
    section: '§5.2',
    aim: 'candidate-ignores-leader',
    situation: lostElection,
    nodes: 3,
    play: (director) => {
      const requests = campaignTogether(director, ['n1', 'n3']);
      director.release(requests('n1', 'n2'));
      untilLeads(director, 'n1');
      expectCalm(director);
    },
  },
];
