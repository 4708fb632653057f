import { afterEach, describe, expect, it } from 'vitest';
import { below, createRandom } from '../../../../src/core/raft/random.ts';
import { ProcessClients } from './process-clients.ts';
import { processConfig, ProcessCluster } from './process-cluster.ts';
import { scaled, seedOr } from '../../../support/scale.ts';

/** How often nodes are killed. TEST_SCALE=20 makes it a hundred times. */
const ROUNDS = scaled(5);
/** Enough to kill one, two and three nodes. */
const MIXED_ROUNDS = Math.max(3, ROUNDS);
const SIZES = [3, 5].slice(0, scaled(2));

let cluster: ProcessCluster;
afterEach(() => cluster.end());

/** Kills all of them before it restarts the first. */
async function killAndRevive(ids: readonly string[]): Promise<void> {
  await Promise.all(ids.map((id) => cluster.kill(id)));
  await Promise.all(ids.map((id) => cluster.start(id)));
}

describe('A cluster of processes', () => {
  it.each(SIZES)(
    `of size %i loses no acknowledged write when its leader is killed ${ROUNDS} times under load`,
    async (size) => {
      const ids = Array.from({ length: size }, (_, at) => `n${at + 1}`);
      cluster = new ProcessCluster(ids);
      await cluster.startAll();
      const clients = new ProcessClients(cluster);
      clients.start(8, seedOr(20_261_126) + size, ids);
      const leaders: string[] = [];
      for (let round = 0; round < ROUNDS; round++) {
        await clients.waitForCommits(100);
        const leader = await cluster.waitForLeader();
        leaders.push(leader.id);
        await cluster.kill(leader.id);
        await cluster.waitForLeader(leader.id);
        await clients.waitForCommits(20);
        await cluster.start(leader.id);
      }
      await clients.waitForCommits(100);
      await clients.verify(ids);
      await cluster.waitForAgreement();
      clients.report(`${size} processes, leaders killed: ${leaders.join(' ')}`);
      expect(clients.tally.committed).toBeGreaterThan(ROUNDS * 120);
    },
  );

  it(
    `loses no acknowledged write when one to three nodes are killed ${MIXED_ROUNDS} times during transfers and snapshots`,
    { tags: 'slow' },
    async () => {
      const ids = ['n1', 'n2', 'n3'];
      const random = createRandom(seedOr(3), 0);
      cluster = new ProcessCluster(ids, {
        config: { ...processConfig, snapshot: { everyEntries: 10, keepEntries: 3 } },
      });
      await cluster.startAll();
      const clients = new ProcessClients(cluster);
      clients.start(8, seedOr(83), ids);
      const killed: string[] = [];
      for (let round = 0; round < MIXED_ROUNDS; round++) {
        await clients.waitForCommits(40);
        // Does not wait for the transfer, so that the processes die during it.
        const leader = await cluster.waitForLeader();
        void leader.call({ type: 'transfer', to: ids[below(random, ids.length)] ?? 'n1' });
        const first = below(random, ids.length);
        const targets = [...ids, ...ids].slice(first, first + 1 + (round % ids.length));
        killed.push(targets.join(' and '));
        await killAndRevive(targets);
      }
      await clients.waitForCommits(40);
      await clients.verify(ids);
      await cluster.waitForAgreement();
      const snapshots = (await cluster.statuses()).map(({ firstIndex }) => firstIndex);
      expect(Math.min(...snapshots)).toBeGreaterThan(MIXED_ROUNDS * 20);
      clients.report(`3 processes, frequent snapshots, killed: ${killed.join(', ')}`);
    },
  );
});
