import { expect, it } from 'vitest';
import { parseRaftLine } from '../../src/inspect/systems/etcd/raft-line.ts';

it.each([
  [
    'newRaft 2e1 [peers: [], term: 3, commit: 7, applied: 0, lastindex: 9, lastterm: 2]',
    { type: 'started', term: 3, commit: 7, lastIndex: 9, lastTerm: 2 },
  ],
  ['2e1 became pre-candidate at term 3', { type: 'role', role: 'pre-candidate', term: 3 }],
  [
    '2e1 [logterm: 2, index: 9] sent MsgPreVote request to 74a at term 3',
    { type: 'vote-requested', isPreVote: true, to: '74a', log: { lastIndex: 9, lastTerm: 2 } },
  ],
  [
    '2e1 [logterm: 2, index: 9, vote: 0] cast MsgVote for 74a [logterm: 3, index: 8] at term 4',
    { type: 'vote-answered', isPreVote: false, candidate: '74a', granted: true, candidateLog: { lastIndex: 8 } },
  ],
  ['2e1 received MsgVoteResp rejection from 74a at term 4', { type: 'vote-counted', from: '74a', granted: false }],
  ['raft.node: 2e1 changed leader from 74a to 1c1 at term 4', { type: 'leader', leader: '1c1', term: 4 }],
  ['raft.node: 2e1 lost leader 74a at term 4', { type: 'leader', leader: undefined }],
])('reads the line of etcd “%s”', (line, expected) => {
  expect(parseRaftLine(`{"level":"info","msg":"${line}"}`)).toMatchObject({ member: '2e1', ...expected });
});
