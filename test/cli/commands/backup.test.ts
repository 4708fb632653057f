import { once } from 'node:events';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runInProcess } from '../run-in-process.ts';

it('two backups to the same file write separate drafts, and delete them', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-backup-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const responses: ServerResponse[] = [];
  const server = createServer((_request, response) => responses.push(response)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const args = ['backup', join(folder, 'backup'), `--url=127.0.0.1:${(server.address() as AddressInfo).port}`];
  const first = runInProcess(args);
  await once(server, 'request');
  const second = runInProcess(args);
  await once(server, 'request');
  const drafts = await readdir(folder);
  for (const response of responses) response.end();
  await Promise.all([first, second]);
  expect([drafts.length, await readdir(folder)]).toEqual([2, []]);
});
