import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { findOnPath } from '../../../scripts/programs/find-program.ts';
import { findEtcd } from '../../../scripts/programs/etcd.ts';
import { EtcdClient } from '../../../src/inspect/etcd/etcd-client.ts';
import { LocalEtcdCluster } from '../../../src/inspect/etcd/local-cluster.ts';
import { Supervisor } from '../../../src/adapter/supervisor/supervisor.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { program, startCluster } from '../../cli/run-whitewater.ts';
import { isPosix } from '../../support/platform.ts';

const etcd = findEtcd();

it.runIf(isPosix)('copies all keys to etcd with the commands in docs/operating/outgrow.md', async ({ skip }) => {
  if (etcd === undefined) return skip('There is no etcd: install it, or Debian’s package etcd-server.');
  if (findOnPath('curl') === undefined) return skip('The commands need curl.');
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-outgrow-'));
  const port = await reservePorts(1);
  const timing = { electionTimeoutMs: 1_000, heartbeatMs: 100 };
  const common = { port, defaultPort: port, token: undefined, onEnded: () => undefined };
  const [target, source] = await Promise.all([
    LocalEtcdCluster.start({
      etcd,
      supervise: (options) => new Supervisor(options),
      folder,
      nodes: 1,
      ...timing,
      ...common,
    }),
    startCluster(1),
  ]);
  try {
    const keys = new Map(Array.from({ length: 300 }, (_, at) => [`key ${at}`, `"value" of \\ ${at}\n'é'`]));
    for (const [key, body] of keys) {
      const url = `${source.urls[0]}/kv/${encodeURIComponent(key)}`;
      expect((await fetch(url, { method: 'PUT', headers: source.authorized, body })).status).toBe(204);
    }
    const page = await readFile(join(program, '../../docs/operating/outgrow.md'), 'utf8');
    const commands = /^ {4}set -o pipefail\n(?: {4}.*\n)+/m.exec(page)?.[0] ?? '';
    const script = commands
      .replace('/srv/shop/node_modules/.bin/whitewater', `"${process.execPath}" "${program}"`)
      .replace('127.0.0.1:2379', target.endpoints[0] ?? '');
    const env = { ...process.env, WHITEWATER_URL: source.urls[0], WHITEWATER_TOKEN: source.token };
    await promisify(execFile)('bash', ['-c', script], { env });
    const client = new EtcdClient({ urls: [`http://${target.endpoints[0]}`] });
    for (const [key, value] of keys) expect(await client.run({ type: 'get', key })).toEqual({ type: 'ok', value });
    client.close();
  } finally {
    await Promise.all([target.stop(), source.command.end()]);
    await rm(folder, { recursive: true, force: true });
  }
});
