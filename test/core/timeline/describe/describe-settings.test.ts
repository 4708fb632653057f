import { expect, it } from 'vitest';
import { switchGroups } from '../../../../src/core/run/named-settings.ts';
import { newClusterConfig, type Run, type RunConfig, RUN_VERSION } from '../../../../src/core/run/run.ts';
import { describeDifferentSettings } from '../../../../src/core/timeline/describe/describe-settings.ts';

function compare(one: Partial<RunConfig>, other: Partial<RunConfig> = {}): readonly string[] {
  const runOf = (changes: Partial<RunConfig>): Run => {
    const config = { ...newClusterConfig, ...changes };
    return { format: 'whitewater-run', version: RUN_VERSION, seed: 1, config, actions: [], untilUs: 0 };
  };
  return describeDifferentSettings(runOf(one), runOf(other)).map((texts) => texts.join(' | '));
}

it('each switch has the name that New cluster gives it', () => {
  expect(switchGroups.flatMap(([, group]) => group.flatMap(({ on }) => compare(on)))).toEqual([
    'Pre-vote on | Pre-vote off',
    'Check quorum on | Check quorum off',
    'Leader stickiness on | Leader stickiness off',
    '“Without the no-op” on | “Without the no-op” off',
    'Plain replication on | Plain replication off',
    '“No pipelining” on | “No pipelining” off',
    'Narrow window of 4 appends | Narrow window off',
    'Probe silent nodes on | Probe silent nodes off',
    'Eager commit on | Eager commit off',
    'Forwarding on | Forwarding off',
    'Snapshots on | Snapshots off',
    'Leases of 200 ms | Leases off',
    'reads via lease | reads via log',
    'sessions that expire after 10 idle seconds | no expiry of sessions',
  ]);
});

it('the number fields have the names that New cluster gives them', () => {
  expect(compare({ quotaBytes: 2_000, client: { ...newClusterConfig.client, attemptTimeoutMs: 900 } })).toEqual([
    'attempt timeout of clients 900 ms | attempt timeout of clients 400 ms',
    'at most 2,000 bytes in the store | no size limit in the store',
  ]);
});

it('a switch that is spelled out as its default is no difference', () => {
  expect(compare({ preVote: false, noOp: true, pipelining: true, reads: 'log', batchesInputs: false })).toEqual([]);
});

it('a setting that New cluster lacks has the name of the reference', () => {
  const snapshot = { keepEntries: 4 };
  expect(compare({ batchesInputs: true, snapshot: { ...snapshot, chunkBytes: 9 } }, { snapshot })).toEqual([
    'batchesInputs on | batchesInputs off',
    'snapshot.chunkBytes 9 | the default snapshot.chunkBytes',
  ]);
});

it('names reordering and replay', () => {
  const late = { chance: 0.5, delay: { meanMs: 100, spreadMs: 0 } };
  expect(compare({ network: { ...newClusterConfig.network, reordering: late, replay: late } })).toEqual([
    'reordering of 50 % by 100 ms | no reordering',
    'replay of 50 % after 100 ms | no replay',
  ]);
});
