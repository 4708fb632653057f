import { afterEach, expect, it } from 'vitest';
import type { MembershipChange } from '../../../../src/core/raft/membership-change.ts';
import { eventually } from '../../../support/eventually.ts';
import { ProcessClients } from './process-clients.ts';
import { ProcessCluster } from './process-cluster.ts';
import { seedOr } from '../../../support/scale.ts';

const before = ['n1', 'n2', 'n3'];
const after = ['n4', 'n5', 'n6'];

let cluster: ProcessCluster;
afterEach(() => cluster.end());

/** Repeats the change with each leader until one has accepted it or it is no longer needed. */
async function changeMembership(wanted: MembershipChange): Promise<void> {
  await eventually(`a leader that accepts ${JSON.stringify(wanted)}`, async () => {
    const result = await (await cluster.waitForLeader()).changeMembership(wanted);
    if (result?.type === 'accepted') return true;
    // If the leader was lost, the change may be in effect already.
    return result?.reason === 'nothing-changes' || result?.reason === 'no-such-member' ? true : undefined;
  });
}

/** Waits until another node leads and the removal is committed. */
async function waitForRemoval(leaving: string): Promise<void> {
  await eventually(`${leaving} is no longer a member`, async () => {
    const statuses = await cluster.statuses();
    const leader = statuses.find(({ role, id }) => role === 'leader' && id !== leaving);
    const isGone = leader && !leader.configuration.voters.includes(leaving) && leader.commitIndex === leader.lastIndex;
    return isGone === true ? true : undefined;
  });
}

it('A cluster of processes loses no acknowledged write when all members are replaced under load, one by one', async () => {
  cluster = new ProcessCluster(before);
  await cluster.startAll();
  const clients = new ProcessClients(cluster);
  clients.start(6, seedOr(21), [...before, ...after]);
  for (const [at, id] of after.entries()) {
    // The running nodes learn of the new node when it dials them.
    await cluster.start(id);
    await changeMembership({ type: 'add-learner', node: id });
    await changeMembership({ type: 'promote', node: id });
    const leaving = before[at] ?? '';
    await changeMembership({ type: 'remove', node: leaving });
    await waitForRemoval(leaving);
    await cluster.node(leaving).stop();
    await clients.waitForCommits(30);
  }
  await clients.verify(after);
  await cluster.waitForAgreement();
  for (const { configuration } of await cluster.statuses()) {
    expect(configuration).toMatchObject({ voters: after, learners: [], outgoing: [] });
  }
  clients.report('3 processes, each replaced by a new one');
});
