import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runInProcess } from '../cli/run-in-process.ts';
import { RunningCommand } from '../cli/run-whitewater.ts';
import { reservePorts } from '../support/free-ports.ts';
import { expected, fixturePath, parseLines, readFixture } from './fixtures.ts';
import { expectStoredKeys, send } from './http.ts';
import { STOPPED_CODE } from '../support/platform.ts';

it('a stored backup is restored, and served with a stored cluster.yml', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-promises-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const port = await reservePorts(3);
  const config = join(folder, 'cluster.yml');
  const withFreePorts = readFixture('cluster.yml').replaceAll(
    /:757(\d)/g,
    (_, n: string) => `:${port + Number(n) - 1}`,
  );
  await writeFile(config, withFreePorts, { mode: 0o600 });
  const target = ['--into', join(folder, 'restored'), '--node', 'n1', '--cluster', 'orders'];
  expect(await runInProcess(['restore', fixturePath('store.backup'), ...target, '--json'])).toMatchObject({ code: 0 });

  const node = new RunningCommand(['serve', '--config', config, '--id', 'n1', '--json']);
  onTestFinished(async () => void (await node.end()));
  await node.waitForFact('listening');
  await expectStoredKeys(port);
  expect((await send(port, 'GET /status')).json).toMatchObject({ cluster: 'orders', quotaBytes: 10_000_000 });
  expect((await send(port, 'GET /kv/k1')).headers).toMatchObject({ 'whitewater-via': 'read-index' });
  expect(await node.end()).toMatchObject({ code: STOPPED_CODE });
});

it.each([
  ['run.json', { valid: true }],
  ['timeline.ndjson', { valid: true, events: expected.timelineEvents }],
  ['trace.ndjson', { valid: true, events: expected.traceEvents }],
  ['history.edn', { linearizable: true }],
])('whitewater check accepts a stored %s', async (name, verdict) => {
  const { code, out } = await runInProcess(['check', fixturePath(name), '--no-html', '--json']);
  expect([code, JSON.parse(out)]).toMatchObject([0, verdict]);
});

it.each(['timeline.ndjson', 'run.json'])('a stored %s gives every event of the stored timeline', async (name) => {
  const { code, out } = await runInProcess(['export', fixturePath(name), '--format', 'ndjson']);
  expect(code).toBe(0);
  // The first line is the header.
  expect(parseLines(out).slice(1)).toMatchObject(parseLines(readFixture('timeline.ndjson')).slice(1));
});
