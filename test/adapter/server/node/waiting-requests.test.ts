import { expect, it, onTestFinished } from 'vitest';
import { AsyncClient } from '../../../../src/adapter/server/node/async-client.ts';
import { MAX_WAITING_CHARACTERS } from '../../../../src/adapter/server/system/memory-limits.ts';
import { ListeningNodes } from './listening-nodes.ts';

const operation = { type: 'set', key: 'k', value: 'v'.repeat(65_535) } as const;
/** So many requests of one client reach the limit. */
const filling = Array.from({ length: Math.ceil(MAX_WAITING_CHARACTERS / 65_536) }, () => 'a');

it('a client refuses requests while too much data waits, and calls no repeated write failed', async () => {
  const sent: string[] = [];
  const client = new AsyncClient({
    client: 'c',
    nodes: ['n1'],
    attemptTimeoutUs: 60_000_000,
    deadlineUs: 120_000_000,
    retryDelayUs: 1_000,
    send: (_to, { requestId }) => void sent.push(requestId),
  });
  const submit = async (name: string): Promise<string> =>
    (await client.submit(operation, { client: name, sequence: 1, firstUnanswered: 1 })).type;
  const outcomes = [...filling, 'a', 'b'].map(submit).slice(-3);
  const outcome = { type: 'applied', index: 1, result: { type: 'ok', value: '' } } as const;
  client.handleReply('n1', { type: 'client-reply', requestId: 'a#1', outcome });
  void submit('d');
  client.close();
  expect(await Promise.all(outcomes)).toEqual(['committed', 'unknown', 'failed']);
  expect(sent).toEqual(['a#1', 'd#1']);
});

it('a node is busy until its next turn if too much data arrives at once', async () => {
  // Without a leader, so that nothing is written.
  const cluster = new ListeningNodes(['n1', 'n2']);
  onTestFinished(() => cluster.end());
  await cluster.open();
  await cluster.start('n1');
  const isBusy = (client: string): Promise<boolean> =>
    new Promise((resolve) => {
      const command = { client, sequence: 1, firstUnanswered: 1, operation };
      const request = { type: 'client-request', requestId: client, command } as const;
      cluster.nodes.get('n1')?.request(request, ({ type }) => resolve(type === 'busy'));
    });
  expect(await Promise.all([...filling, 'b'].map(isBusy).slice(-2))).toEqual([false, true]);
  expect(await isBusy('c')).toBe(false);
});
