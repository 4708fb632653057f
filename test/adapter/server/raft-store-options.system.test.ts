import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { RaftStore } from '../../../src/adapter/server/raft-store.ts';
import { reservePorts } from '../../support/free-ports.ts';

it('RaftStore refuses a write with a condition or an expiry, and ignores other extra arguments', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-options-'));
  const nodes = { n1: `127.0.0.1:${await reservePorts(1)}` };
  const store = await RaftStore.start({ id: 'n1', nodes, folder, client: { deadlineMs: 30_000 } });
  onTestFinished(() => store.close().then(() => rm(folder, { recursive: true })));
  const untyped = store as unknown as Record<'set' | 'delete' | 'append' | 'cas', (...all: unknown[]) => Promise<void>>;
  for (const extra of [0, null, ['ttl'], { ttl: undefined, trace: 1 }]) await untyped.set('k', 'old', extra);
  await expect(untyped.set('k', 'new', { ttl: 1 })).rejects.toThrow('Keys do not expire');
  await expect(untyped.delete('k', { prevValue: 'x' })).rejects.toThrow('cas(key, expected, value)');
  const refusal = { code: 'WHITEWATER_INVALID_ARGUMENT' };
  await expect(untyped.append('k', 'new', { prevExist: false })).rejects.toMatchObject(refusal);
  await expect(untyped.cas('k', 'old', 'new', { lease: 1 })).rejects.toMatchObject(refusal);
  expect(await store.get('k')).toBe('old');
});

it.each(['24.9.0', '26.5.1'])('RaftStore does not start on Node.js %s, and writes nothing', async (version) => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-options-'));
  const nodes = { n1: `127.0.0.1:${await reservePorts(1)}` };
  const { node } = process.versions;
  Object.defineProperty(process.versions, 'node', { value: version });
  const starting = RaftStore.start({ id: 'n1', nodes, folder });
  Object.defineProperty(process.versions, 'node', { value: node });
  onTestFinished(async () => {
    await (await starting.catch(() => undefined))?.close();
    await rm(folder, { recursive: true });
  });
  await expect(starting.then(() => 'started')).rejects.toMatchObject({
    code: 'WHITEWATER_START_FAILED',
    message: `Whitewater needs Node.js 26.6 or newer; this is ${version}.`,
  });
  expect(await readdir(folder)).toEqual([]);
});
