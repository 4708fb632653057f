import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import {
  checkHistory,
  DEFAULT_SEARCH_LIMITS,
} from '../../../../src/core/check/linearizability/linearizability-checker.ts';
import type { MaelstromBody } from '../../../../src/adapter/server/maelstrom-node.ts';
import { eventually } from '../../../support/eventually.ts';
import { MaelstromClients } from './maelstrom-clients.ts';
import { MaelstromNet } from './maelstrom-net.ts';
import { seedOr } from '../../../support/scale.ts';

let net: MaelstromNet | undefined;
let folder: string | undefined;

afterEach(async () => {
  await net?.end();
  if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  net = undefined;
  folder = undefined;
});

describe('whitewater maelstrom', () => {
  it('answers each request, and uses definite errors only for requests that had no effect', async () => {
    // The client waits for each answer, however busy the machine is.
    net = new MaelstromNet({ nodes: 3, seed: 1, timeoutMs: 60_000, deadlineMs: 4_000 });
    await net.startAll();
    const started = net;
    const request = (node: string, body: MaelstromBody): Promise<MaelstromBody | undefined> =>
      started.request('c1', node, body);
    await eventually('a leader has committed the write', async () => {
      const answer = await request('n0', { type: 'write', key: 1, value: { any: ['JSON', null] } });
      return answer?.type === 'write_ok' ? true : undefined;
    });
    expect(await request('n1', { type: 'read', key: 1 })).toMatchObject({
      type: 'read_ok',
      value: { any: ['JSON', null] },
    });
    expect(await request('n2', { type: 'cas', key: 1, from: 5, to: 6 })).toMatchObject({ type: 'error', code: 22 });
    expect(await request('n2', { type: 'cas', key: 2, from: 5, to: 6 })).toMatchObject({ type: 'error', code: 20 });
    expect(await request('n1', { type: 'read', key: '1' })).toMatchObject({ type: 'error', code: 20 });
    await request('n0', { type: 'write', key: { k: 1, j: 2 }, value: { a: 1, b: [{ c: 2, d: 3 }] } });
    const reordered = { type: 'cas', key: { j: 2, k: 1 }, from: { b: [{ d: 3, c: 2 }], a: 1 }, to: 6 };
    expect(await request('n2', reordered)).toMatchObject({ type: 'cas_ok' });
    expect(await request('n1', { type: 'txn' })).toMatchObject({ type: 'error', code: 10 });
    expect(await request('n1', { type: 'write', key: 1 })).toMatchObject({ type: 'error', code: 12 });
    expect(await request('n1', { type: 'write', key: 'k'.repeat(300), value: 1 })).toMatchObject({ code: 12 });
    // A follower cannot accept the write. The old leader accepts it but cannot commit it, so its outcome is unknown.
    net.groups = [['n0'], ['n1'], ['n2']];
    const answers = await Promise.all(net.ids.map((node) => request(node, { type: 'write', key: 9, value: node })));
    for (const answer of answers) expect([0, 11]).toContain(answer?.['code']);
    expect(answers.some((answer) => answer?.['code'] === 0)).toBe(true);
    expect(await net.end()).toEqual([0, 0, 0]);
    net = undefined;
  });

  it('gives a definite error before the clients of lin-kv give up after a second', async () => {
    net = new MaelstromNet({ nodes: 3, seed: 1, timeoutMs: 60_000 });
    await net.start('n0');
    expect(await net.request('c1', 'n0', { type: 'write', key: 1, value: 1 })).toMatchObject({
      code: 11,
      text: expect.stringContaining('within 900 ms') as string,
    });
  });

  it('keeps the history linearizable under lost lines, delays, partitions and a killed process', async () => {
    folder = await mkdtemp(join(tmpdir(), 'whitewater-maelstrom-'));
    const faulty = new MaelstromNet({ nodes: 3, seed: seedOr(7), data: folder, timeoutMs: 600 });
    net = faulty;
    await faulty.startAll();
    const clients = new MaelstromClients(faulty);
    await clients.runDuring(6, seedOr(7), async () => {
      faulty.loss = 0.05;
      faulty.delayMs = 30;
      await clients.waitForRequests(40);
      faulty.groups = [['n0'], ['n1', 'n2']];
      await clients.waitForRequests(30);
      faulty.groups = [['n0', 'n1'], ['n2']];
      await clients.waitForRequests(30);
      faulty.groups = [];
      await faulty.kill('n1');
      await faulty.start('n1');
      await clients.waitForRequests(40);
    });
    const { history, tally } = clients;
    const counts = JSON.stringify({ tally, lines: faulty.counts });
    expect(tally.ok, counts).toBeGreaterThan(60);
    expect(tally.indefinite, counts).toBeGreaterThan(0);
    expect(Math.min(faulty.counts.lost, faulty.counts.cut), counts).toBeGreaterThan(10);
    const verdict = checkHistory(history, { initial: undefined, limits: DEFAULT_SEARCH_LIMITS });
    expect(verdict.type).toBe('linearizable');
  });
});
