import { logStart, type Rpc } from '../../../src/exam/core/program/rpc.ts';
import type { ExamRuleId } from '../../../src/exam/core/rules/exam-rules.ts';
import type { NodeId } from '../../../src/core/raft/types.ts';
import {
  accepts,
  append,
  applies,
  entry,
  installs,
  log,
  type Move,
  refuses,
  reports,
  sends,
  snapshot,
  vote,
} from './steps.ts';

/** What n1 and n2 keep doing while they should commit `x=1`. n3 is down. */
interface StallCase {
  readonly rule: ExamRuleId;
  readonly mistake: string;
  readonly moves: readonly Move[];
  readonly blamed: NodeId;
}

const x = entry(1, 1, 'x=1');

const isAccepted = (rpc: Rpc): Move[] => [sends('n1', 'n2', rpc), accepts('n2', 'n1', rpc)];
const isRefused = (rpc: Rpc): Move[] => [sends('n1', 'n2', rpc), refuses('n2', 'n1', rpc)];

export const stallCases: readonly StallCase[] = [
  { rule: 'no-election', mistake: 'no node asks for votes', moves: [], blamed: 'n1' },
  {
    rule: 'no-election',
    mistake: 'a candidate stays in its term',
    moves: [1, 1, 1].flatMap((term) => isRefused(vote(term))),
    blamed: 'n1',
  },
  { rule: 'never-leads', mistake: 'the winner sends no heartbeat', moves: isAccepted(vote(1)), blamed: 'n1' },
  { rule: 'no-answer', mistake: 'RequestVote gets no reply', moves: [sends('n1', 'n2', vote(1))], blamed: 'n2' },
  { rule: 'no-answer', mistake: 'AppendEntries gets no reply', moves: [sends('n1', 'n2', append(1))], blamed: 'n2' },
  {
    rule: 'split-votes',
    mistake: 'both nodes are candidates in every term',
    moves: [1, 2, 3].flatMap((term) => [
      sends('n2', 'n1', vote(term)),
      ...isRefused(vote(term)),
      refuses('n1', 'n2', vote(term)),
    ]),
    blamed: 'n1',
  },
  {
    rule: 'refuses-vote',
    mistake: 'the only candidate is refused in every term',
    moves: [1, 2, 3].flatMap((term) => isRefused(vote(term))),
    blamed: 'n2',
  },
  {
    rule: 'timer-not-reset',
    mistake: 'a follower starts an election against each leader',
    moves: [1, 3, 5].flatMap((term) => [...isAccepted(append(term)), sends('n2', 'n1', vote(term + 1))]),
    blamed: 'n2',
  },
  {
    rule: 'never-replicates',
    mistake: 'the leader sends only heartbeats',
    moves: isAccepted(append(1)),
    blamed: 'n1',
  },
  {
    rule: 'never-backs-off',
    mistake: 'the leader repeats what is refused',
    moves: [...isRefused(append(1, x)), ...isRefused(append(1, x))],
    blamed: 'n1',
  },
  {
    rule: 'never-sends-snapshot',
    mistake: 'the leader repeats a snapshot that is installed',
    moves: [1, 1].flatMap((term) => [
      sends('n1', 'n2', snapshot(term, x)),
      installs('n2', 'n1', snapshot(term, x), 'with x'),
    ]),
    blamed: 'n1',
  },
  {
    rule: 'refuses-matching-entries',
    mistake: 'a follower refuses what follows its snapshot, and gets that again',
    moves: [1, 1].flatMap((term) => [
      sends('n1', 'n2', snapshot(term, x)),
      installs('n2', 'n1', snapshot(term, x), 'with x', { commit: 1 }),
      ...isRefused(append(term, x, [entry(2, 1, 'x=2')])),
    ]),
    blamed: 'n2',
  },
  {
    rule: 'stuck-inside-snapshot',
    mistake: 'the leader repeats entries that begin inside the snapshot of the follower',
    moves: [
      installs('n2', 'n1', snapshot(1, entry(2, 1, 'x=2')), 'with x', { commit: 2 }),
      ...isRefused(append(1, x)),
      ...isRefused(append(1, x)),
    ],
    blamed: 'n2',
  },
  {
    rule: 'never-catches-up',
    mistake: 'the entries name another term than the snapshot before them',
    moves: [2, 2].flatMap((term) => [
      sends('n1', 'n2', snapshot(term, x)),
      installs('n2', 'n1', snapshot(term, x), 'with x', { commit: 1 }),
      ...isRefused(append(term, { index: 1, term }, [entry(2, term, 'x=2')])),
    ]),
    blamed: 'n2',
  },
  {
    rule: 'no-election',
    mistake: 'the node with the newer log rightly refuses, but never asks',
    moves: [reports('n2', { log: log([x]) }), ...[2, 3, 4].flatMap((term) => isRefused(vote(term)))],
    blamed: 'n2',
  },
  {
    rule: 'never-commits',
    mistake: 'a majority has the write, and the commit index stays',
    moves: [...isAccepted(append(1, logStart, [x])), ...isAccepted(append(1, x, [], 0))],
    blamed: 'n1',
  },
  {
    rule: 'never-applies',
    mistake: 'a follower ignores the commit index',
    moves: [...isAccepted(append(1, logStart, [x])), applies('n1', 1, 'x=1'), ...isAccepted(append(1, x, [], 1))],
    blamed: 'n2',
  },
];
