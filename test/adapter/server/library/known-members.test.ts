import { expect, it } from 'vitest';
import { KnownMembers } from '../../../../src/adapter/server/library/known-members.ts';

const urlOf = (id: string): string => `http://${id}.test:7000`;

function hearLeader(members: KnownMembers, id: string, commitIndex: number, voters: string[]): void {
  members.learn(urlOf(id), {
    id,
    clusterId: 'c',
    leader: id,
    commitIndex,
    configuration: { voters, learners: [], outgoing: [], autoLeave: false },
    peers: voters.map((voter) => ({ id: voter, addresses: [new URL(urlOf(voter)).host] })),
  });
}

it('a node that lags does not bring back the old members or the old leader', () => {
  const members = new KnownMembers();
  hearLeader(members, 'n1', 5, ['n1', 'n2', 'n3']);
  expect(members.has('n1')).toBe(true);
  hearLeader(members, 'n2', 9, ['n2', 'n3', 'n4']);
  hearLeader(members, 'n1', 5, ['n1', 'n2', 'n3']);
  expect(members.urls).toEqual(['n2', 'n3', 'n4'].map((id) => urlOf(id)));
  expect(members.leader).toBe('n2');
});

it('a client learns of a new leader that has committed nothing further', () => {
  const members = new KnownMembers();
  hearLeader(members, 'n1', 5, ['n1', 'n2', 'n3']);
  hearLeader(members, 'n2', 5, ['n1', 'n2', 'n3']);
  expect(members.leader).toBe('n2');
});
