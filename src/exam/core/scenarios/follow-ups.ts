import type { NodeId } from '../../../core/raft/types.ts';
import { type Director, NotReached } from '../director.ts';
import type { WarningId } from '../rules/exam-rules.ts';
import { ask, commit, forgetLeader, need, restart, settle } from './moves.ts';

/** An attempt to turn a warning into a failure. It begins right after the step in which the node has departed from the paper. */
interface FollowUp {
  /** Continues "the exam". It names no node, because the run that is shown is shrunk and can have other roles. */
  readonly attempt: string;
  readonly play: (director: Director, node: NodeId) => void;
}

const othersOf = ({ nodes }: Director, node: NodeId): readonly NodeId[] => nodes.filter((other) => other !== node);

/** A node that is wrong about the end of its log may vote for a candidate that lacks a committed entry. */
const askForItsVote: FollowUp = {
  attempt: 'made other nodes ask this one for its vote',
  play: (director, node) => {
    // A leader would repair the log of the node before the next candidate asks.
    director.drop(({ rpc }) => rpc.kind === 'append' || rpc.kind === 'snapshot');
    const askers = othersOf(director, node).filter((candidate) => {
      try {
        director.connect();
        forgetLeader(director, node);
        ask(director, candidate, node);
        return true;
      } catch (error) {
        if (error instanceof NotReached) return false;
        throw error;
      }
    });
    need(askers.length > 0, `no node asked ${node} for its vote`);
  },
};

/** A node that is wrong about the term or the leader may let an old leader commit, or confirm entries that it lacks. */
const writeToEachLeader: FollowUp = {
  attempt: 'gave a write to each node that took itself for the leader',
  play: (director, node) => {
    const leaders = director.nodes
      .filter((leader) => director.stateOf(leader).role === 'leader')
      .sort((first, second) => director.stateOf(first).term - director.stateOf(second).term);
    need(leaders.length > 0, 'no node led');
    for (const leader of leaders) {
      // A node of a later term would depose the leader at once.
      const { term } = director.stateOf(leader);
      director.connect(director.nodes.filter((other) => other === node || director.stateOf(other).term <= term));
      director.runClocks(leader);
      director.write(leader);
      settle(director);
    }
  },
};

/** A leader that goes on after a restart may reuse the index of an entry that it has sent but not saved. */
const restartBetweenWrites: FollowUp = {
  attempt: 'restarted the node between two writes',
  play: (director, node) => {
    director.runClocks(node);
    director.write(node);
    restart(director, node);
    commit(director, node, 1);
  },
};

/** A warning without a follow-up makes no claim about harm. */
export const followUps: Readonly<Record<WarningId, readonly FollowUp[]>> = {
  'understates-log': [askForItsVote],
  'snapshot-keeps-conflict': [askForItsVote],
  'stale-snapshot': [askForItsVote, writeToEachLeader],
  'keeps-old-term': [writeToEachLeader],
  'term-saved-late': [writeToEachLeader],
  'stale-heartbeat': [writeToEachLeader],
  'unchecked-heartbeat': [writeToEachLeader],
  'wrong-entry-in-heartbeat': [writeToEachLeader],
  'leads-after-restart': [restartBetweenWrites],
  // Harm needs votes that were held before the warning. The scenarios of elections hold them, and the referee counts them.
  'outdated-vote': [],
  'forgets-spent-vote': [],
  'asks-after-voting': [],
  'candidate-ignores-leader': [],
  // Harm needs an election by half of the nodes, which needs-a-majority tries.
  'commits-on-half': [],
  // These cost time.
  'refusal-lacks-term': [],
  'needless-election': [],
  'timer-reset-by-refusal': [],
  // These concern the tester and the encoding of the Go lab.
  'applies-again': [],
  'no-op-in-lab': [],
  'unexported-field': [],
  'reused-reply': [],
};
