import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { expect, it, onTestFinished, vi } from 'vitest';
import { driverSettingsOf, raftConfigOf } from '../../../../src/core/driver/node-config.ts';
import { defaultRealNodeConfig, realNodeSettings } from '../../../../src/core/driver/real-node-config.ts';
import { parseConfig } from '../../../../src/adapter/server/config/read-config.ts';
import { NodeServer } from '../../../../src/adapter/server/node-server.ts';
import { DATA_HEAP_BYTES } from '../../../../src/adapter/server/system/memory-limits.ts';
import { REAL_HEAP_BYTES } from '../../../../src/core/sim/fuzz/draw-real-settings.ts';
import { drawRun } from '../../../../src/core/sim/fuzz/draw-run.ts';
import { NodeDriver } from '../../../../src/core/driver/node-driver.ts';
import type { RunConfig } from '../../../../src/core/run/run.ts';
import { reservePorts } from '../../../support/free-ports.ts';

vi.mock('../../../../src/core/driver/node-driver.ts', { spy: true });

const configs = Array.from({ length: 200 }, (_, seed) => drawRun(seed).config);

/** Links, disks and regions are the surroundings of a node, not its settings. */
function settingsOf(config: RunConfig): object {
  const { network: _network, disk: _disk, orderedLinks: _ordered, regions: _regions, ...settings } = config;
  return settings;
}

it('every fourth seed has exactly the settings of a real node', () => {
  for (const config of configs.filter((_, seed) => seed % 4 === 3)) {
    expect(settingsOf(config)).toEqual(settingsOf(defaultRealNodeConfig(config.nodes, REAL_HEAP_BYTES)));
  }
});

it('a real node with a default cluster.yml gives its driver those settings, and no others', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-settings-'));
  const text = `nodes: { n1: "127.0.0.1:${await reservePorts(1)}" }`;
  const read = parseConfig(text, join(folder, 'cluster.yml'), {});
  if ('error' in read) throw new Error(read.error);
  const options = { id: 'n1', joins: false, version: '', supervision: undefined };
  const server = await NodeServer.start({ ...options, config: read.config, logger: pino({ level: 'silent' }) });
  onTestFinished(async () => {
    await server.close();
    await rm(folder, { recursive: true });
  });
  const real = vi.mocked(NodeDriver).mock.lastCall?.[0];
  const config = defaultRealNodeConfig(1, DATA_HEAP_BYTES);
  const { members, disks, disk } = real?.raft ?? {};
  expect(real).toEqual({
    ...driverSettingsOf(config),
    raft: { ...raftConfigOf('n1', config), members, disks, disk },
    seed: real?.seed,
    nowUs: real?.nowUs,
    recovered: real?.recovered,
  });
});

it.each([...Object.keys(realNodeSettings), 'quotaBytes', 'maxPendingAppends'])(
  'some of the other seeds have %s, and some do not',
  (name) => {
    const others = configs.filter((_, seed) => seed % 4 !== 3);
    expect(new Set(others.map((config) => name in config))).toEqual(new Set([true, false]));
  },
);
