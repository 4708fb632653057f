import { expect, it } from 'vitest';
import { MemberKeys } from '../../../src/inspect/etcd/member-keys.ts';
import { MemberState } from '../../../src/inspect/etcd/member-state.ts';
import type { RaftLine } from '../../../src/inspect/systems/etcd/raft-line.ts';

const lines: readonly RaftLine[] = [
  { type: 'started', member: 'a', term: 0, commit: 0, lastIndex: 0, lastTerm: 0 },
  { type: 'role', member: 'a', term: 1, role: 'follower' },
  { type: 'role', member: 'a', term: 1, role: 'pre-candidate' },
  { type: 'role', member: 'a', term: 2, role: 'candidate' },
  { type: 'role', member: 'a', term: 2, role: 'leader' },
];

it.each([0, 1, 2, 3, 4, 5])(
  'a single member becomes ready if its disk shows its commit after %i log lines',
  (count) => {
    const keys = new MemberKeys(undefined);
    const state = new MemberState({ id: 'n1', keys, nowUs: () => 0, nodeOf: () => 'n1', emit: () => undefined });
    for (const line of lines.slice(0, count)) state.addLine(line);
    state.addEntries([1, 2].map((index) => ({ entry: { type: 'no-op', index, term: index }, request: undefined })));
    state.advanceCommit(2);
    for (const line of lines.slice(count)) state.addLine(line);
    state.addStatus({
      term: 2,
      role: 'leader',
      votedFor: 'n1',
      leader: 'n1',
      knowsLeader: true,
      commitIndex: 2,
      lastApplied: 2,
      progress: {},
      transferTo: undefined,
    });
    expect([state.role, state.isNewLeader]).toEqual(['leader', false]);
  },
);
