import { type ChildProcess, spawn } from 'node:child_process';
import { appendFile, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findEtcd } from '../../../scripts/programs/etcd.ts';
import { EtcdClient } from '../../../src/inspect/etcd/etcd-client.ts';
import { WatchedEtcdCluster } from '../../../src/inspect/etcd/watched-cluster.ts';
import { reservePorts } from '../../support/free-ports.ts';
import type { PeerTls } from '../../../src/adapter/server/peers/dialer.ts';
import { eventually, eventuallyStatus } from '../../support/eventually.ts';
import { readToken, runWhitewater, RunningCommand } from '../../cli/run-whitewater.ts';
import { createCertificates } from '../../adapter/server/peers/certificates.ts';
import { attachTo } from './attach-to.ts';
import { isPosix, quoteForSh } from '../../support/platform.ts';

const etcd = findEtcd();
const PASSWORD = 'the-password-of-root';

describe('whitewater attach', () => {
  let folder: string;
  let url: string;
  let member: ChildProcess;
  let id: string;
  let tls: PeerTls;
  const files = (): readonly string[] => ['ca', 'cert', 'key'].map((name) => `--${name}=${join(folder, name)}`);

  /** One member that wants a certificate and a password. */
  beforeAll(async () => {
    if (etcd === undefined) return;
    folder = await mkdtemp(join(tmpdir(), 'whitewater-attach-'));
    // With a name in the certificate, the JSON gateway refuses users with passwords.
    ({ nameless: tls } = await createCertificates());
    for (const name of ['ca', 'cert', 'key'] as const) await writeFile(join(folder, name), tls[name]);
    const port = await reservePorts(2);
    url = `https://127.0.0.1:${port}`;
    const peer = `http://127.0.0.1:${port + 1}`;
    member = spawn(
      etcd,
      [
        '--name=infra0',
        `--data-dir=${join(folder, 'data')}`,
        `--listen-client-urls=${url}`,
        `--advertise-client-urls=${url}`,
        `--listen-peer-urls=${peer}`,
        `--initial-advertise-peer-urls=${peer}`,
        `--initial-cluster=infra0=${peer}`,
        `--cert-file=${join(folder, 'cert')}`,
        `--key-file=${join(folder, 'key')}`,
        `--trusted-ca-file=${join(folder, 'ca')}`,
        '--client-cert-auth',
      ],
      { stdio: 'ignore' },
    );
    const client = new EtcdClient({ urls: [url], tls });
    ({
      header: { member_id: id },
    } = await eventually('etcd answers', () => client.details().catch(() => undefined)));
    const memberID = BigInt(`0x${id}`).toString();
    await client.call('maintenance/alarm', { action: 'ACTIVATE', memberID, alarm: 'NOSPACE' });
    await client.call('auth/user/add', { name: 'root', password: PASSWORD });
    await client.call('auth/user/grant', { user: 'root', role: 'root' });
    await client.call('auth/enable', {});
    client.close();
  });

  afterAll(async () => {
    if (etcd === undefined) return;
    member.kill('SIGKILL');
    await rm(folder, { recursive: true, force: true });
  });

  it.runIf(isPosix)(
    'shows a cluster that wants a certificate and a password, and changes nothing',
    async ({ skip }) => {
      if (etcd === undefined) return skip('There is no etcd: install it, or Debian’s package etcd-server.');
      const log = join(folder, 'infra0.log');
      await writeFile(log, '');
      // Few test machines have systemd.
      const journal = join(folder, 'journal');
      await writeFile(journal, '');
      await writeFile(join(folder, 'journalctl'), `#!/bin/sh\nexec tail -n0 -F ${quoteForSh(journal)}\n`, {
        mode: 0o755,
      });
      const args = ['attach', `--etcd=${url}`, '--user=root', `--logs=${log}`, '--journal=etcd', '--json', ...files()];
      const PATH = `${folder}${delimiter}${process.env['PATH']}`;
      const command = new RunningCommand(args, { WHITEWATER_ETCD_PASSWORD: PASSWORD, PATH });
      const { url: address } = await command.waitForFact('listening');
      const page = await attachTo(String(address).replace('http:', 'ws:'), await readToken(command));
      const { clock, nodes } = await eventuallyStatus(page, 'the leader is known', ({ leader }) => leader === 'n1');
      expect(clock.real?.nodes[0]?.facts?.join('; ')).toMatch(
        /^infra0 at https:.*; etcd 3\..*, database .* in use; answers in .* ms; Alarm: NOSPACE$/,
      );
      expect(nodes[0]?.commitIndex).toBeGreaterThan(3);
      expect(await page.get('x')).toMatchObject({ type: 'committed', result: { type: 'ok' } });
      await expect(page.set('x', '5')).rejects.toThrow('To change it, start whitewater attach with --write.');
      await expect(page.kill('n1')).rejects.toThrow('Only processes that whitewater cluster has started');
      // Lines that this member would log. The last one in the old file is cut off.
      await appendFile(log, `raft2026/01/02 03:04:05 INFO: ${id} became follower at term 7`);
      await rename(log, `${log}.1`);
      await writeFile(log, `raft2026/01/02 03:04:05 INFO: ${id} became candidate at term 77\n`);
      await eventuallyStatus(page, 'the election in the new log is shown', ({ term }) => term === 77);
      await appendFile(journal, `{"level":"info","msg":"${id} became candidate at term 78"}\n`);
      await eventuallyStatus(page, 'the election in the journal is shown', ({ term }) => term === 78);
      await page.dispose();
      const stranger = await runWhitewater(['attach', `--etcd=${url}`]);
      expect(stranger.note).toContain('Name its CA certificate with --ca.');
      const { code, out, note } = await command.end();
      expect(code).toBe(0);
      expect(out + note).not.toContain(PASSWORD);
    },
  );

  it('refuses writes even if a page sends them to a cluster that is only watched', async ({ skip }) => {
    if (etcd === undefined) return skip('There is no etcd: install it, or Debian’s package etcd-server.');
    const login = { name: 'root', password: PASSWORD };
    const access = { urls: [url], tls, login, token: 'any', port: undefined } as const;
    const cluster = await WatchedEtcdCluster.open({ ...access, canWrite: false });
    const [node] = cluster.nodes;
    await eventually('it leads', () => (node?.state.role === 'leader' ? true : undefined));
    const command = {
      client: 'page',
      sequence: 1,
      firstUnanswered: 1,
      operation: { type: 'set', key: 'x', value: '6' },
    } as const;
    const outcome = new Promise((resolve) => {
      node?.request({ type: 'client-request', requestId: 'page 1', command }, resolve);
    });
    expect(await outcome).toMatchObject({ result: { type: 'refused' } });
    cluster.close();
  });
});

describe('A cluster of etcd without passwords', () => {
  let folder: string;
  let url: string;
  let member: ChildProcess;
  let client: EtcdClient;
  const readCommitIndex = async (): Promise<number> => (await client.status(() => undefined)).commitIndex;
  const base64 = (text: string, encoding?: 'hex'): string => Buffer.from(text, encoding).toString('base64');

  beforeAll(async () => {
    if (etcd === undefined) return;
    folder = await mkdtemp(join(tmpdir(), 'whitewater-attach-'));
    const port = await reservePorts(2);
    url = `http://127.0.0.1:${port}`;
    const peer = `http://127.0.0.1:${port + 1}`;
    const args = [
      `--data-dir=${folder}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=default=${peer}`,
    ];
    member = spawn(etcd, args, { stdio: 'ignore' });
    client = new EtcdClient({ urls: [url] });
    // A new cluster sets its version with an entry of its own.
    await eventually('etcd has its version', async () => {
      const text = await fetch(`${url}/version`).then((response) => response.text(), String);
      return /"etcdcluster":"3\.[1-9]/.test(text) ? true : undefined;
    });
    await client.run({ type: 'set', key: 'ready', value: 'yes' });
  });

  afterAll(async () => {
    if (etcd === undefined) return;
    client.close();
    member.kill('SIGKILL');
    await rm(folder, { recursive: true, force: true });
  });

  it('gets no log entry from being watched', async ({ skip }) => {
    if (etcd === undefined) return skip('There is no etcd: install it, or Debian’s package etcd-server.');
    const before = await readCommitIndex();
    const cluster = await WatchedEtcdCluster.open({ urls: [url], token: 'any', port: undefined, canWrite: false });
    cluster.close();
    expect(await readCommitIndex()).toBe(before);
  });

  it('keeps the bytes of a value that is not UTF-8 when text is appended', async ({ skip }) => {
    if (etcd === undefined) return skip('There is no etcd: install it, or Debian’s package etcd-server.');
    const key = base64('binary');
    await client.call('kv/put', { key, value: base64('ff01', 'hex') });
    await client.run({ type: 'append', key: 'binary', value: 'Aä' });
    expect(await client.call('kv/range', { key })).toMatchObject({ kvs: [{ value: base64('ff0141c3a4', 'hex') }] });
  });
});
