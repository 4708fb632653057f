import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readConfiguredAccess } from '../../../src/cli/client/configured-access.ts';
import { checkListenName, findOwnNode, type Machine } from '../../../src/cli/commands/serve/own-node.ts';
import { formatHostPort } from '../../../src/adapter/server/config/addresses.ts';
import type { ClusterConfig } from '../../../src/adapter/server/config/cluster-config.ts';
import { checkExposure, parseConfig } from '../../../src/adapter/server/config/read-config.ts';
import { runInProcess } from '../run-in-process.ts';
import { expectPrivate } from '../../support/platform.ts';

let folder: string;
let path: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-init-'));
  path = join(folder, 'cluster.yml');
});
afterEach(() => rm(folder, { recursive: true }));

function parse(text: string): ClusterConfig {
  const read = parseConfig(text, path, {});
  if ('error' in read) throw new Error(read.error);
  return read.config;
}

async function init(args: readonly string[], file = path): Promise<{ out: string; config: ClusterConfig }> {
  const { code, out, note } = await runInProcess(['init', '--config', file, ...args]);
  expect({ code, note }).toEqual({ code: 0, note: '' });
  return { out, config: parse(await readFile(file, 'utf8')) };
}

describe('whitewater init', () => {
  it('writes a private file with new secrets, and prints the next steps without them', async () => {
    const { out, config } = await init(['10.0.0.1', '10.0.0.2', '10.0.0.3']);
    expect(checkExposure(config, 'n1')).toBeUndefined();
    expect(config.faults).toBe(false);
    await expectPrivate(path);
    const { config: other } = await init(['10.0.0.1', '--faults'], join(folder, 'other.yml'));
    expect(other.faults).toBe(true);
    const secrets = [config.token, config.peerSecret, other.token, other.peerSecret];
    expect(new Set(secrets).size).toBe(4);
    for (const secret of secrets) {
      expect(secret).toMatch(/^[\da-f]{32,}$/);
      expect(out).not.toContain(secret);
    }
    expect(out).toContain('on 10.0.0.2:  whitewater serve\n');
  });

  it('gives a repeated host the next port that no argument names', async () => {
    const { out, config } = await init([
      'a.example',
      'A.example',
      'a.example:4102',
      'fd00::1',
      '[fd00::1]',
      '[fd00::2]:80',
    ]);
    expect([...config.nodes.values()].map(({ addresses }) => formatHostPort(addresses[0]))).toEqual([
      'a.example:4101',
      'a.example:4103',
      'a.example:4102',
      '[fd00::1]:4101',
      '[fd00::1]:4102',
      '[fd00::2]:80',
    ]);
    expect(out).toContain('whitewater serve --id n2\n');
  });

  it('lists the nodes as JSON', async () => {
    const { out } = await init(['10.0.0.1', '--json']);
    expect(JSON.parse(out)).toEqual({ config: path, nodes: [{ node: 'n1', address: '10.0.0.1:4101' }] });
  });

  it('does not replace an existing file', async () => {
    await writeFile(path, 'mine');
    const { code, note } = await runInProcess(['init', '--config', path, '10.0.0.1']);
    expect({ code, note }).toEqual({ code: 2, note: `${path} exists already, so name another file with --config.\n` });
    expect(await readFile(path, 'utf8')).toBe('mine');
  });

  it.each([
    [['10.0.0.256'], 'is not a host'],
    [['3'], 'is not a host'],
    [['10.0.1'], 'is not a host'],
    [[''], 'is not a host'],
    [['a,b'], 'is not a host'],
    [['a\nb'], 'is not a host'],
    [['http://a.example'], 'is not a host'],
    [['a.example:0'], 'is not a host'],
    [['a.example:65536'], 'is not a host'],
    [['0.0.0.0'], 'cannot connect to 0.0.0.0'],
    [['a.example:1', 'a.example:1'], 'is given twice'],
    [['localhost', '10.0.0.2'], 'cannot reach a node at localhost'],
  ])('refuses %j in one line and writes nothing', async (hosts, reason) => {
    const { code, note } = await runInProcess(['init', '--config', path, ...hosts]);
    expect(code).toBe(2);
    expect(note).toContain(reason);
    expect(note).toMatch(/^.+\.\n$/);
    expect(await readdir(folder)).toEqual([]);
  });
});

describe('The node of a machine', () => {
  const names: Readonly<Record<string, readonly string[]>> = { here: ['10.0.0.2'], debian: ['127.0.1.1'] };
  const machine: Machine = {
    listAddresses: () => ['127.0.0.1', '10.0.0.2'],
    resolve: (name) => Promise.resolve(names[name] ?? []),
  };
  const withSecond = (node: string): ClusterConfig => parse(`nodes: { n1: 'unknown:1', n2: ${node} }`);

  it.each(['10.0.0.2:1', 'here:1', 'debian:1', '[10.1.0.2:1, 10.0.0.2:1]', '{ address: nat:1, listen: 10.0.0.2:1 }'])(
    'is the one at %s',
    async (node) => expect(await findOwnNode(withSecond(node), 'cluster.yml', machine)).toEqual({ id: 'n2' }),
  );

  it.each(['0.0.0.0:1', '127.0.0.1:1'])('is not chosen because it listens at %s', async (listen) => {
    expect(await findOwnNode(withSecond(`{ address: nat:1, listen: ${listen} }`), 'cluster.yml', machine)).toEqual({
      error:
        'No node of cluster.yml has an address of this machine, so correct the file or choose with --id among n1 (unknown:1) and n2 (nat:1).',
    });
  });

  it('gets a warning if its name resolves to loopback', async () => {
    expect(await checkListenName(withSecond('debian:1'), 'n2', machine)).toMatch(/^debian resolves to 127\.0\.1\.1 /);
    expect(await checkListenName(withSecond('here:1'), 'n2', machine)).toBeUndefined();
  });
});

describe('--config of a client command', () => {
  it('gives all addresses, the token and the CA that exists, but no secret of the nodes', async () => {
    await writeFile(join(folder, 'n2-ca.pem'), '');
    const secrets = 'token: token-of-the-clients\npeerSecret: secret-of-the-nodes';
    await writeFile(
      path,
      `nodes: { n1: [a:1, b:1], n2: c:1 }\n${secrets}\ntls: { cert: c, key: k, ca: '{id}-ca.pem' }`,
    );
    expect(await readConfiguredAccess(path)).toEqual({
      urls: ['https://a:1', 'https://b:1', 'https://c:1'],
      token: 'token-of-the-clients',
      ca: join(folder, 'n2-ca.pem'),
    });
  });

  it.each([['status'], ['member', 'list'], ['get', 'x'], ['shell'], ['watch']])(
    'reports a missing file to %s',
    async (...command) => {
      const { code, note } = await runInProcess([...command, '--config', path]);
      expect({ code, note }).toEqual({ code: 2, note: `There is no file ${path}.\n` });
    },
  );
});
