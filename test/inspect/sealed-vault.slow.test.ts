import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { mapAnswer, type GroupAnswer } from '../../src/inspect/model/answer.ts';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { wordsOf } from '../../src/inspect/model/phrase.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';
import { findFreePorts } from '../../src/adapter/server/net/free-ports.ts';
import { eventually, VaultServer } from './vault-servers.ts';

interface Cluster {
  readonly servers: readonly [VaultServer, VaultServer, VaultServer];
  readonly key: string;
}

async function startCluster(): Promise<Cluster> {
  const root = mkdtempSync(join(tmpdir(), 'whitewater-vault-'));
  const port = await findFreePorts(6);
  const create = (at: number): VaultServer => new VaultServer(root, `v${at + 1}`, port + 2 * at);
  const servers = [create(0), create(1), create(2)] as const;
  onTestFinished(async () => {
    await Promise.all(servers.map((server) => server.kill()));
    rmSync(root, { recursive: true, force: true });
  });
  await Promise.all(servers.map((server) => server.start()));
  const [first] = servers;
  const founded = await first.ask<{ keys: [string]; root_token: string }>('sys/init', {
    secret_shares: 1,
    secret_threshold: 1,
  });
  const [key] = founded.keys;
  for (const server of servers) server.token = founded.root_token;
  await first.ask('sys/unseal', { key });
  await first.ask('sys/mounts/secret', { type: 'kv' });
  await first.ask('sys/storage/raft/autopilot/configuration', { server_stabilization_time: '1s' });
  for (const server of servers.slice(1)) {
    await server.ask('sys/storage/raft/join', { leader_api_addr: first.url });
    await server.ask('sys/unseal', { key });
  }
  await eventually(async () => {
    const { data } = await first.ask<{ data: { config: { servers: { voter: boolean }[] } } }>(
      'sys/storage/raft/configuration',
    );
    expect(data.config.servers.filter(({ voter }) => voter)).toHaveLength(3);
  });
  return { servers, key };
}

function inspect(...servers: readonly VaultServer[]): GroupAnswer {
  const report = readEvidence(servers.map((server) => memoryFile(`${server.name}.log`, server.readLog())));
  const answer = report && mapAnswer(report.diagnosis, wordsOf).groups[0];
  if (answer === undefined) throw new Error('The logs get no answer.');
  return answer;
}

/** Runs the commands of the steps in their order, on each server that runs. The cluster must be back before a step that destroys. */
function follow({ steps }: GroupAnswer, { servers, key }: Cluster): void {
  const recovery = steps.findIndex(({ risk }) => risk === 'destroys');
  const lines = (recovery === -1 ? steps : steps.slice(0, recovery)).flatMap(({ commands = [] }) => commands);
  for (const line of lines.filter((one) => one.startsWith('vault '))) {
    for (const { url, env, token } of servers.filter(({ isRunning }) => isRunning)) {
      const words = line.replace('ADDRESS', url).split(' ').slice(1);
      // A person types the key at a prompt.
      spawnSync('vault', words.includes('unseal') ? [...words, key] : words, {
        env: { ...env, VAULT_ADDR: url, VAULT_TOKEN: token },
      });
    }
  }
}

async function write(server: VaultServer, from: number, to: number): Promise<void> {
  for (let at = from; at < to; at++) await server.ask(`secret/s${at}`, { value: at });
}

async function expectSecrets(server: VaultServer, count: number): Promise<void> {
  for (let at = 0; at < count; at++) expect(await server.ask(`secret/s${at}`)).toMatchObject({ data: { value: at } });
}

/** Follows the advice for the log of `witness`, which tells the least. The other inputs must begin with one of its steps. */
async function repair(cluster: Cluster, witness: VaultServer, sealed: VaultServer): Promise<void> {
  await witness.waitForLine(/requestVote RPC.*refused/, witness.readLog().length);
  const [fromPeer, fromSealed, fromBoth] = [inspect(witness), inspect(sealed), inspect(witness, sealed)];
  expect([fromSealed.state.id, fromSealed.cause?.id, fromBoth.cause?.id]).toEqual(['sealed', 'sealed', 'sealed']);
  for (const { steps } of [fromSealed, fromBoth]) {
    expect(fromPeer.steps).toContainEqual(steps[0]);
    expect(steps.map(({ risk }) => risk)).not.toContain('destroys');
  }
  follow(fromPeer, cluster);
  expect(await sealed.ask('sys/seal-status')).toMatchObject({ sealed: false });
  expect(inspect(sealed).state.id).not.toBe('sealed');
}

it('keeps every secret if the advice for sealed servers is followed', { timeout: 400_000 }, async ({ skip }) => {
  skip(spawnSync('vault', ['version']).status !== 0, 'There is no Vault: put it on the PATH.');
  const cluster = await startCluster();
  const [v1, v2, v3] = cluster.servers;

  // Two of three are restarted, and so are sealed.
  await write(v1, 0, 50);
  await Promise.all([v2.kill(), v3.kill()]);
  await Promise.all([v2.start(), v3.start()]);
  await repair(cluster, v1, v2);
  await expectSecrets(v3, 50);

  // v1 is lost, v2 is sealed, and v3 lacks the last 30 secrets.
  await v3.kill();
  await write(v1, 50, 80);
  await Promise.all([v1.kill(), v2.kill()]);
  await Promise.all([v2.start(), v3.start()]);
  await v3.ask('sys/unseal', { key: cluster.key });
  await repair(cluster, v3, v2);
  await expectSecrets(v3, 80);
});
