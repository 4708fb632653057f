import { describe, expect, it } from 'vitest';
import { type GroupAnswer, mapAnswer } from '../../src/inspect/model/answer.ts';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { wordsOf } from '../../src/inspect/model/phrase.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';
import { stepsText } from './steps-text.ts';

/** The lines are a second apart. A banner has no time. */
function inspect(...logs: readonly (readonly string[])[]): GroupAnswer | undefined {
  const stamp = (line: string, at: number): string =>
    line.startsWith('[') ? `${new Date(Date.UTC(2026, 0, 2, 3, 0, at)).toISOString()} ${line}` : line;
  const report = readEvidence(
    logs.map((lines, at) => memoryFile(`s${at}.log`, new TextEncoder().encode(lines.map(stamp).join('\n')))),
  );
  return report && mapAnswer(report.diagnosis, wordsOf).groups[0];
}

describe('a restart', () => {
  const banner = '==> Starting Nomad agent...';
  const raft = '[INFO]  nomad.raft: initial configuration: index=0 servers=[]';
  const alone = '[WARN]  nomad.raft: no known peers, aborting election';
  const fails = '[ERROR] nomad: failed to start Raft: error="a new error"';
  const noAddress = '[ERROR] nomad: failed to start Raft: error="local bind address is not advertisable"';
  const noSnapshot = '[ERROR] nomad.raft: failed to take snapshot: error="denied"';
  const campaigns = '[INFO]  nomad.raft: entering candidate state: node="Node at 192.0.2.1:4647 [Candidate]" term=5';
  const leads = '[INFO]  nomad.raft: entering leader state: leader="Node at 192.0.2.1:4647 [Leader]"';

  it.each<readonly [string, readonly string[], string | undefined]>([
    ['ends a cause', [raft, alone, banner, fails], 'crash'],
    ['needs no banner', [raft, alone, raft], undefined],
    ['is not the second line of one start', [banner, noSnapshot, raft], 'snapshot-not-taken'],
    ['keeps a cause that returns', [raft, alone, banner, raft, alone], 'no-known-peers'],
    ['keeps the cause of a loop', [raft, alone, banner, raft, alone, banner], 'no-known-peers'],
    ['alone does not end a crash', [noAddress, banner], 'not-advertisable'],
    ['ends a crash if the next lifetime gets further', [noAddress, banner, raft, campaigns], undefined],
    ['ends a crash if the next lifetime fails otherwise', [noAddress, banner, fails], 'crash'],
    ['keeps damage', [raft, 'panic: log not found', banner, fails], 'log-has-gap'],
    ['keeps a wrong identity', [raft, '[ERROR] nomad: a has conflicting node ID', banner, raft], 'node-id-conflict'],
    [
      'keeps a second founding',
      [raft, '[ERROR] nomad: a and b are both in bootstrap mode', banner, raft, campaigns, leads],
      'two-bootstrap-servers',
    ],
  ])('%s', (_, lines, cause) => {
    const answer = inspect(lines);
    expect(answer?.cause?.id).toBe(cause);
    expect(answer?.health).toMatch(/down|degraded|unknown/);
  });

  it('at the end of a log does not make the cluster healthy', () => {
    expect(inspect([campaigns, leads], [raft, noSnapshot, banner, raft])?.health).toBe('unknown');
  });
});

describe('a server of Vault', () => {
  const banner = ['   Storage: raft (HA available)', '==> Vault server started! Log data will stream in below:'];
  const start = [...banner, '[INFO]  core: Initializing version history cache for core'];
  const unseals = [
    '[INFO]  storage.raft: initial configuration: index=0 servers=[]',
    '[INFO]  core: vault is unsealed',
  ];
  const seals = ['[INFO]  core: marked as sealed', '[INFO]  core: vault is sealed'];
  const leads = '[INFO]  storage.raft: entering leader state: leader="Node at 192.0.2.1:8201 [Leader]"';
  const stop = ['==> Vault shutdown triggered', ...seals];
  const fetches = '[INFO]  core: stored unseal keys supported, attempting fetch';
  const failed = (error: string): string => `[WARN]  failed to unseal core: error="${error}"`;
  const UNSEAL = 'vault operator unseal -address=ADDRESS';

  it.each([
    ['a restart', [...stop, ...start]],
    ['a kill', [...unseals, ...start]],
    ['a kill, in a log file that has no banners', [...unseals, leads, ...start.slice(banner.length)]],
    ['a start with retry_join', [...unseals, ...start, '[INFO]  core: raft retry join initiated']],
    ['a start whose banner comes last', [...unseals, ...start.slice(banner.length), ...banner]],
    ['the command', [...unseals, ...seals]],
    ['a failed auto-unseal', [...start, fetches, failed('fetching stored unseal keys failed: denied'), fetches]],
  ])('is sealed after %s', (_, lines) => {
    const answer = inspect(lines);
    expect(answer).toMatchObject({ health: 'down', state: { id: 'sealed' }, cause: { id: 'sealed' } });
    expect(answer?.steps[0]?.commands).toContain(UNSEAL);
  });

  it.each([
    ['is unsealed', [...stop, ...start, ...unseals], 'started'],
    [
      'has joined in an earlier lifetime',
      [...start, '[INFO]  core: attempting to join possible raft leader node', ...unseals, ...start, ...unseals],
      'started',
    ],
    ['has stopped', [...unseals, ...stop], 'stopped'],
    ['is unsealed in a log file without banners', [...unseals, ...start.slice(banner.length), ...unseals], 'started'],
    ['can be new', start, 'started'],
    ['logs only warnings', [...unseals, ...banner], 'started'],
    ['is unsealing itself', [...unseals, ...start, fetches], 'started'],
  ])('is not called sealed if it %s', (_, lines, state) => {
    expect(inspect(lines)).toMatchObject({ state: { id: state }, cause: undefined });
  });

  it.each([
    ['was emptied', [...unseals, ...start, '[INFO]  core: security barrier not initialized']],
    ['has no stored keys', [...start, failed('stored unseal keys are supported, but none were found')]],
  ])('is not sealed but uninitialized if it %s', (_, lines) => {
    expect(inspect(lines)).toMatchObject({ state: { id: 'started' }, cause: { id: 'uninitialized' } });
  });

  const call = (logger: string, error: string): string =>
    `[ERROR] ${logger}: failed to make requestVote RPC: target="{Voter b 192.0.2.2:9000}" error="dial tcp 192.0.2.2:9000: ${error}"`;

  it.each(['connect: connection refused', 'i/o timeout'])('is unsealed before a recovery after "%s"', (error) => {
    const steps = inspect([call('storage.raft', error)])?.steps ?? [];
    const before = steps.slice(
      0,
      steps.findIndex(({ risk }) => risk === 'destroys'),
    );
    expect(before.flatMap(({ commands = [] }) => commands)).toContain(UNSEAL);
    expect(stepsText(inspect([call('nomad.raft', error)]))).not.toContain('seal');
  });
});
