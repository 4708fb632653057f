import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { NodeFailure } from '../../../../src/core/driver/node-event-loop.ts';
import type { ClusterNode } from '../../../../src/adapter/server/node/cluster-node.ts';
import { eventually } from '../../../support/eventually.ts';
import { ListeningNodes, writeKey } from './listening-nodes.ts';

let cluster: ListeningNodes;
/** A second machine for n3, with a copy of its folder. */
let other: ListeningNodes;

beforeEach(async () => {
  cluster = new ListeningNodes(['n1', 'n2', 'n3']);
  other = new ListeningNodes(['n3']);
  await Promise.all([cluster.startAll(), other.open()]);
  await writeOnAll('before');
  await cluster.stop('n2');
  await cluster.stop('n3');
  await cp(join(cluster.folder, 'n3'), join(other.folder, 'n3'), { recursive: true });
});
afterEach(() => Promise.all([cluster.end(), other.end()]));

const addressOf = (nodes: ListeningNodes, id: string): string => nodes.ports.get(id)?.address ?? '';
const n3AsSeenByN1 = (): ReturnType<ClusterNode['status']>['peers'][number] | undefined =>
  cluster.nodes
    .get('n1')
    ?.status()
    .peers.find(({ id }) => id === 'n3');

function startCopy(): Promise<ClusterNode> {
  const addresses = new Map([
    ['n1', [addressOf(cluster, 'n1')]],
    ['n3', [addressOf(other, 'n3')]],
  ]);
  return other.start('n3', { members: ['n1', 'n2', 'n3'], addresses });
}

async function writeOnAll(key: string, nodes = [...cluster.nodes.values()]): Promise<void> {
  await eventually(`${key} is written`, async () => {
    const leader = nodes.find(({ core }) => core.role === 'leader');
    return leader && (await writeKey(leader, key)).type === 'applied' ? true : undefined;
  });
  await eventually(`all have ${key}`, () => nodes.every(({ store }) => store.get(key) !== undefined) || undefined);
}

it('A clone that starts beside its original stops, and the peer names both addresses and blames only the clone', async () => {
  const original = await cluster.start('n3');
  await writeOnAll('after the copy');
  const clone = await startCopy();
  const { message } = await new Promise<NodeFailure>((resolve) => clone.onFailure(resolve));
  expect(message).toContain('another process runs as n3');
  const [kept, refused] = [addressOf(cluster, 'n3'), addressOf(other, 'n3')];
  const seen = n3AsSeenByN1();
  expect(seen).toMatchObject({ connected: true, addresses: [kept], problem: undefined });
  expect(seen?.duplicate).toMatch(new RegExp(`keeps the one at ${kept} .* refuses the one at ${refused} `));
  await writeOnAll('after the refusal');
  expect(original.isStopped).toBe(false);
});

it('A node that has moved to another address with its folder takes part again', async () => {
  const moved = await startCopy();
  await writeOnAll('after the move', [...cluster.nodes.values(), moved]);
  expect(n3AsSeenByN1()).toMatchObject({ addresses: [addressOf(other, 'n3')], problem: undefined });
  expect(n3AsSeenByN1()?.duplicate).toBeUndefined();
});
