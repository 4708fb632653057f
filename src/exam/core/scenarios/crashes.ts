import type { NodeId } from '../../../core/raft/types.ts';
import { type Director, NotApplicable } from '../director.ts';
import {
  crashInSaveOfEntries,
  crashInSaveOfVote,
  restartAfterCampaign,
  restartAfterCommit,
  restartAfterRepair,
  restartAfterVote,
  restartInNewTerm,
  restartWithEntries,
  restartWithUncommitted,
} from '../situations/restarts.ts';
import { acknowledgementScenarios } from './acknowledgements.ts';
import {
  applies,
  campaign,
  commit,
  crashInSave,
  elect,
  exchange,
  is,
  need,
  receives,
  restart,
  sends,
  settle,
  showLogs,
  until,
  writeAlone,
} from './moves.ts';
import { untilRepaired } from './repair.ts';
import { divergeLogs } from './replication.ts';
import type { Scenario } from './scenario.ts';

/** n1 asks only n2 for its vote. Returns the term. */
function askOneVoter(director: Director): number {
  director.drop(is('vote', 'n1', ['n3', 'n4', 'n5']));
  // Some nodes campaign as soon as they restart. n4 must not learn a term from that.
  director.drop(is('vote', 'n2', 'n4'));
  director.drop(is('append', 'n2', 'n4'));
  return campaign(director, 'n1');
}

/** n4 has not heard of that term yet, and asks the voter for its vote in it. */
function askAgain(director: Director, voter: NodeId, term: number): void {
  director.drop(is('pre-vote', 'n4', voter));
  director.connect([voter, 'n3', 'n4', 'n5']);
  need(campaign(director, 'n4') === term, 'n4 became a candidate in another term');
  until(director, receives(is('vote', 'n4', voter)), `n4 did not ask ${voter}`);
  exchange(director);
}

export const crashScenarios: readonly Scenario[] = [
  {
    id: 'remembers-its-term',
    title: 'Remembers its term',
    section: 'Figure 2',
    aim: 'term-not-saved',
    situation: restartInNewTerm,
    nodes: 5,
    afterCompaction: 'no-leader',
    play: (director) => {
      elect(director, 'n1');
      elect(director, 'n2', ['n4', 'n5']);
      // n3 learns of the term without a vote.
      director.connect(['n2', 'n3', 'n4', 'n5']);
      until(director, sends(is('append-reply', 'n3')), 'n3 did not answer the new leader');
      restart(director, 'n3');
      director.connect(['n1', 'n3']);
      director.runClocks('n1');
      until(director, receives(is('append', 'n1', 'n3')), 'the old leader n1 sent no heartbeat');
      exchange(director);
    },
  },
  {
    id: 'remembers-its-vote',
    title: 'Remembers its vote',
    section: 'Figure 2',
    aim: 'vote-not-saved',
    situation: restartAfterVote,
    nodes: 5,
    afterCompaction: 'no-leader',
    play: (director) => {
      const term = askOneVoter(director);
      until(director, sends(is('vote-reply', 'n2')), 'n2 did not answer n1');
      restart(director, 'n2');
      askAgain(director, 'n2', term);
    },
  },
  {
    id: 'remembers-its-candidacy',
    title: 'Remembers the vote for itself',
    section: 'Figure 2',
    aim: 'vote-not-saved',
    situation: restartAfterCampaign,
    nodes: 5,
    play: (director) => {
      elect(director, 'n1', ['n2', 'n3']);
      const { term } = director.stateOf('n1');
      director.runClocks();
      restart(director, 'n1');
      director.drop(is('pre-vote', 'n4', 'n3'));
      askAgain(director, 'n1', term);
    },
  },
  {
    id: 'saves-before-it-votes',
    title: 'Saves its vote before it answers',
    section: 'Figure 2',
    aim: 'answers-before-saving',
    situation: crashInSaveOfVote,
    nodes: 5,
    play: (director) => {
      const term = askOneVoter(director);
      crashInSave(director, 'n2')();
      askAgain(director, 'n2', term);
    },
  },
  {
    id: 'remembers-its-log',
    title: 'Remembers its log',
    section: 'Figure 2',
    aim: 'log-not-saved',
    situation: restartWithEntries,
    nodes: 3,
    needsWrites: true,
    play: (director) => {
      elect(director, 'n1', ['n2']);
      commit(director, 'n1', 3);
      restart(director, 'n1', 'n2');
      showLogs(director, 'n1', 'n2');
    },
  },
  {
    id: 'saves-before-it-acknowledges',
    title: 'Saves entries before it answers',
    section: 'Figure 2',
    aim: 'answers-before-saving',
    situation: crashInSaveOfEntries,
    nodes: 3,
    needsWrites: true,
    play: (director) => {
      elect(director, 'n1', ['n2']);
      settle(director);
      const awaitCrash = crashInSave(director, 'n2');
      director.write('n1');
      awaitCrash();
      settle(director);
    },
  },
  {
    id: 'saves-before-it-commits',
    title: 'Saves its own entries before it counts them',
    section: 'Figure 2',
    aim: 'log-not-saved',
    situation: restartAfterCommit,
    nodes: 3,
    needsWrites: true,
    play: (director) => {
      elect(director, 'n1', ['n2']);
      settle(director);
      // A leader may save while it sends (thesis 10.2.1). Here its majority needs its own copy.
      until(director, applies('n1', director.write('n1')), 'n1 did not commit a write');
      restart(director, 'n1');
      showLogs(director, 'n1');
    },
  },
  {
    id: 'remembers-a-repair',
    title: 'Remembers overwritten entries',
    section: '§5.3',
    aim: 'log-not-saved',
    situation: restartAfterRepair,
    nodes: 3,
    needsWrites: true,
    afterCompaction: 'n1-leads',
    play: (director) => {
      // Its replay after compaction belongs to another stage.
      if (!director.subject.has.crashes) throw new NotApplicable('no node saves anything, so none can restart');
      divergeLogs(director, 1, 2, 2);
      director.connect(director.nodes);
      untilRepaired(director, 'n2', 'n1');
      settle(director);
      restart(director, 'n1');
      settle(director);
    },
  },
  ...acknowledgementScenarios,
  {
    id: 'forgets-its-commit-index',
    title: 'Takes nothing for committed after a restart',
    section: 'Figure 2',
    aim: 'commit-at-start',
    situation: restartWithUncommitted,
    nodes: 3,
    needsWrites: true,
    play: (director) => {
      elect(director, 'n1');
      commit(director, 'n1', 1);
      writeAlone(director, 'n1', 1);
      restart(director, 'n1');
      director.wait(director.subject.heartbeatMs);
      elect(director, 'n2', ['n3']);
      commit(director, 'n2', 1);
    },
  },
];
