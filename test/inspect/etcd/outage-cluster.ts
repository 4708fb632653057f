import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, vi } from 'vitest';
import { findEtcd } from '../../../scripts/programs/etcd.ts';
import { eventually, WAIT_MS } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';

const programs = [findEtcd(), findEtcd('etcdctl')].filter((path) => path !== undefined);
export const hasEtcd = programs.length === 2;

const env = {
  PATH: [...programs.map((path) => dirname(path)), process.env['PATH']].join(delimiter),
  // etcd 3.4 starts on Arm only with this variable.
  ...(process.arch === 'arm64' && { ETCD_UNSUPPORTED_ARCH: 'arm64' }),
};

/** Resolves to the output of a line for a shell. Rejects if it fails. */
export async function shell(command: string): Promise<string> {
  return (await promisify(execFile)('sh', ['-c', command], { env })).stdout;
}

/** Repeats a line until it succeeds. It pauses, because each attempt starts a process. */
export function retryInShell(command: string): Promise<string> {
  return vi.waitFor(() => shell(command), { timeout: WAIT_MS, interval: 500 });
}

const urlOf = (port: number): string => `http://127.0.0.1:${port}`;

/** A process of etcd. A change of `settings` counts from its next start. */
export class EtcdMember {
  readonly name: string;
  readonly log: string;
  readonly clientUrl: string;
  readonly spareUrl: string;
  peerUrl: string;
  dataDir: string;
  readonly settings: Record<string, string> = {};
  #running: { readonly kill: () => void; readonly closed: Promise<unknown> } | undefined;

  constructor(name: string, folder: string, port: number) {
    this.name = name;
    this.log = join(folder, `${name}.log`);
    this.dataDir = join(folder, name);
    [this.peerUrl, this.clientUrl, this.spareUrl] = [urlOf(port), urlOf(port + 1), urlOf(port + 2)];
  }

  start(): void {
    const own = {
      ETCD_NAME: this.name,
      ETCD_DATA_DIR: this.dataDir,
      ETCD_LISTEN_PEER_URLS: this.peerUrl,
      ETCD_INITIAL_ADVERTISE_PEER_URLS: this.peerUrl,
      ETCD_LISTEN_CLIENT_URLS: this.clientUrl,
      ETCD_ADVERTISE_CLIENT_URLS: this.clientUrl,
    };
    const log = openSync(this.log, 'a');
    const child = spawn('etcd', { env: { ...env, ...own, ...this.settings }, stdio: ['ignore', log, log] });
    closeSync(log);
    this.#running = { kill: () => void child.kill('SIGKILL'), closed: once(child, 'close') };
  }

  async ended(): Promise<void> {
    await this.#running?.closed;
  }

  async kill(): Promise<void> {
    this.#running?.kill();
    await this.ended();
  }

  /** Tries a command of etcdctl until it works. */
  ask(command: string): Promise<string> {
    return retryInShell(`etcdctl --endpoints=${this.clientUrl} ${command}`);
  }

  /** Tries a write until it works. It needs no process of etcdctl. */
  async put(key: string, value: string): Promise<void> {
    const request = { method: 'POST', body: JSON.stringify({ key: btoa(key), value: btoa(value) }) };
    await eventually(
      `${key} is written`,
      async () => (await fetch(`${this.clientUrl}/v3/kv/put`, request)).ok || undefined,
    );
  }

  /** Resolves when lines that it writes from now on match. */
  async logs(pattern: RegExp): Promise<void> {
    const { length } = await readFile(this.log, 'utf8');
    await eventually(String(pattern), async () => pattern.exec((await readFile(this.log, 'utf8')).slice(length))?.[0]);
  }
}

export interface OutageCluster {
  /** The logs and data folders. */
  readonly evidence: string;
  /** A folder for copies. Its file `last-backup` has every key. */
  readonly spare: string;
  readonly members: readonly [EtcdMember, EtcdMember, EtcdMember];
}

const KEYS = Array.from({ length: 30 }, (_, at) => `key-${at + 10}`);

export const listOf = (members: readonly EtcdMember[]): string =>
  members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');

/** Starts three members, each with every key in its database. */
export async function startCluster(
  settings: Readonly<Record<string, string>>,
  peerScheme = 'http',
): Promise<OutageCluster> {
  const spare = await mkdtemp(join(tmpdir(), 'whitewater-outage-'));
  const evidence = join(spare, 'evidence');
  await mkdir(evidence);
  const port = await reservePorts(9);
  const memberAt = (at: number): EtcdMember => new EtcdMember(`m${at + 1}`, evidence, port + 3 * at);
  const members = [memberAt(0), memberAt(1), memberAt(2)] as const;
  for (const member of members) member.peerUrl = member.peerUrl.replace('http', peerScheme);
  onTestFinished(async () => {
    await Promise.all(members.map((member) => member.kill()));
    await rm(spare, { recursive: true });
  });
  for (const member of members) {
    Object.assign(member.settings, settings, { ETCD_INITIAL_CLUSTER: listOf(members) });
    member.start();
  }
  for (const key of KEYS) await members[0].put(key, `value-of-${key}`);
  const cluster = { evidence, spare, members };
  await expectEveryKey(cluster);
  // A snapshot makes the database commit what it has applied.
  for (const member of members) await member.ask(`snapshot save ${join(spare, 'last-backup')}`);
  return cluster;
}

/** The members must be one cluster that accepts writes. */
export async function expectEveryKey({ members }: OutageCluster): Promise<void> {
  for (const member of members) {
    await member.ask(`put writer ${member.name}`);
    expect(await members[0].ask('get writer')).toBe(`writer\n${member.name}\n`);
    expect(await member.ask('get --prefix key-')).toBe(KEYS.map((key) => `${key}\nvalue-of-${key}\n`).join(''));
    const listed = (await member.ask('member list'))
      .trim()
      .split('\n')
      .map((row) => row.split(', ')[3]);
    expect(new Set(listed)).toEqual(new Set(members.map(({ peerUrl }) => peerUrl)));
  }
}
