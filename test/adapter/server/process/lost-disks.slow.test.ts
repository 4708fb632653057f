import { rm } from 'node:fs/promises';
import { afterEach, describe, expect, it } from 'vitest';
import type { MembershipChange } from '../../../../src/core/raft/membership-change.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { eventually } from '../../../support/eventually.ts';
import { ProcessClients } from './process-clients.ts';
import { ProcessCluster, processConfig } from './process-cluster.ts';
import { seedOr } from '../../../support/scale.ts';
import type { ProcessStatus } from './process-messages.ts';

const ids = ['n1', 'n2', 'n3'];

let cluster: ProcessCluster;
afterEach(() => cluster.end());

/** Starts a cluster under load that keeps only the last entries in its log, so that a new disk needs a snapshot. */
async function startUnderLoad(seed: number, members: readonly NodeId[] = ids): Promise<ProcessClients> {
  cluster = new ProcessCluster(members, {
    config: { ...processConfig, snapshot: { everyEntries: 50, keepEntries: 5 } },
  });
  await cluster.startAll();
  const clients = new ProcessClients(cluster);
  clients.start(4, seedOr(seed), members);
  await clients.waitForCommits(100);
  return clients;
}

/** Kills a node and starts it again with an empty disk. */
async function emptyDisk(id: NodeId): Promise<void> {
  await cluster.kill(id);
  await rm(cluster.folderOf(id), { recursive: true });
  await cluster.start(id);
}

/** Repeats the change with each leader until it is in effect. */
async function changeMembership(change: MembershipChange): Promise<void> {
  await eventually(`a leader accepts ${JSON.stringify(change)}`, async () => {
    const result = await (await cluster.waitForLeader()).changeMembership(change);
    return result?.type === 'accepted' || result?.reason === 'nothing-changes' ? true : undefined;
  });
}

async function statusOf(id: NodeId): Promise<ProcessStatus | undefined> {
  return (await cluster.statuses()).find((status) => status.id === id);
}

/** Takes the node in with its new disk, and waits until it votes again. */
async function replace(id: NodeId): Promise<void> {
  await changeMembership({ type: 'replace', node: id });
  await eventually(`${id} votes again`, async () => {
    const { disk, configuration } = (await statusOf(id)) ?? {};
    const isVoter = configuration?.voters.includes(id) === true && configuration.disks?.[id] === disk;
    return isVoter ? true : undefined;
  });
}

describe('A cluster of processes', () => {
  it('loses no acknowledged write when the disks of all members are replaced under load, one by one', async () => {
    const clients = await startUnderLoad(31);
    const before = new Set((await cluster.statuses()).map(({ disk }) => disk));
    for (const id of ids) {
      await emptyDisk(id);
      await clients.waitForCommits(30);
      await replace(id);
    }
    await clients.verify(ids);
    await cluster.waitForAgreement();
    for (const { disk, term, keys } of await cluster.statuses()) {
      expect(before).not.toContain(disk);
      expect([term, keys]).not.toContain(0);
    }
    clients.report('3 processes, each of which lost its disk');
  });

  it('counts no node that lost its disk, also if that was the leader, or if it lost the next disk while it caught up', async () => {
    const clients = await startUnderLoad(32, [...ids, 'n4', 'n5']);
    const { id: leader } = await cluster.waitForLeader();
    const [follower = '', third = ''] = [...ids, 'n4', 'n5'].filter((id) => id !== leader);
    await emptyDisk(leader);
    await emptyDisk(follower);
    // Three of five have their disks. Without one of them no majority is left, whatever the empty ones answer.
    await clients.waitForCommits(30);
    await cluster.kill(third);
    const { committed } = clients.tally;
    const empty = await Promise.all([statusOf(leader), statusOf(follower)]);
    expect(empty).toMatchObject([
      { term: 0, votedFor: undefined },
      { term: 0, votedFor: undefined },
    ]);
    await cluster.start(third);
    await clients.waitForCommits(30);
    expect(clients.tally.committed).toBeGreaterThan(committed);
    await changeMembership({ type: 'replace', node: leader });
    await emptyDisk(leader);
    await replace(leader);
    await replace(follower);
    await clients.verify([...ids, 'n4', 'n5']);
    await cluster.waitForAgreement();
  });

  it('re-admits a node after a joint change during which it lost its disk', async () => {
    const clients = await startUnderLoad(33);
    await cluster.start('n4');
    await changeMembership({ type: 'add-learner', node: 'n4' });
    await changeMembership({ type: 'set-voters', voters: ['n1', 'n2', 'n4'], autoLeave: false });
    await emptyDisk('n2');
    await clients.waitForCommits(30);
    expect(await (await cluster.waitForLeader()).changeMembership({ type: 'replace', node: 'n2' })).toMatchObject({
      reason: 'in-joint',
    });
    await changeMembership({ type: 'leave-joint' });
    await cluster.node('n3').stop();
    await replace('n2');
    await clients.verify(['n1', 'n2', 'n4']);
    const { configuration } = (await statusOf('n2')) ?? {};
    expect([...(configuration?.voters ?? [])].sort()).toEqual(['n1', 'n2', 'n4']);
  });
});
