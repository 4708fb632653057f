import { once } from 'node:events';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runInProcess } from '../../cli/run-in-process.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { isPosix } from '../../support/platform.ts';

it.runIf(isPosix)('cluster names the version of etcd that it needs, and creates nothing', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-etcd-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const etcd = join(folder, 'etcd');
  const script = `[ "$1" = --version ] && echo 'etcd Version: 3.3.25' && exit
    echo 'flag provided but not defined: -logger' >&2; exit 2`;
  await writeFile(etcd, `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  const flags = [`--etcd=${etcd}`, `--data=${join(folder, 'data')}`, `--port=${await reservePorts(3)}`];
  const { code, note } = await runInProcess(['cluster', '--engine=etcd', ...flags]);
  expect(note).toContain(`Whitewater needs etcd 3.4 or newer; ${etcd} is 3.3.25. Name another program with --etcd.`);
  expect([code, await readdir(folder)]).toEqual([2, ['etcd']]);
});

it.each([
  ['{"etcdserver":"3.3.25","etcdcluster":"3.3.0"}', 'Whitewater needs etcd 3.4 or newer; this member is 3.3.25'],
  ['{"etcdserver":"2.3.8","etcdcluster":"2.3.0"}', 'Whitewater needs etcd 3.4 or newer; this member is 2.3.8'],
  ['{"etcdserver":"3.4.0","etcdcluster":"3.3.0"}', 'no JSON gateway'],
  ['{"etcdserver":"3.10.1","etcdcluster":"3.10.0"}', 'no JSON gateway'],
  ['<html>', 'no JSON gateway'],
])('attach to a server without /v3 whose version is %s says: %s', async (version, words) => {
  const server = createServer((request, response) => {
    if (request.url === '/version') response.end(version);
    else response.writeHead(404).end('404 page not found\n');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const { note } = await runInProcess(['attach', `--etcd=http://127.0.0.1:${(server.address() as AddressInfo).port}`]);
  expect(note).toContain(words);
});
