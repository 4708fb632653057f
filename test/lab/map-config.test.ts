import { isDeepStrictEqual } from 'node:util';
import { assert, expect, it } from 'vitest';
import { experimentNames, settingsOf } from '../../src/lab/experiments.ts';
import { mapConfig } from '../../src/lab/map-config.ts';

const own = { ownTimeoutMs: { min: 3_000, max: 6_000 }, ownHeartbeatMs: 700, ownLeaseMs: 2_500 };
const settings = { ...settingsOf('regions'), syncMs: 100, ...own };
const { regions } = settings;
assert(regions !== undefined);

it.each(experimentNames)(
  'the cluster of %s has the measured disks, and own times only if they were measured',
  (name) => {
    const config = mapConfig(name, regions, settings);
    expect(config).toMatchObject({ regions, nodes: settings.nodes, disk: { meanMs: 100 } });
    const times = {
      ownTimeoutMs: config.electionTimeoutMs,
      ownHeartbeatMs: config.heartbeatMs,
      ownLeaseMs: config.leases?.durationMs,
    };
    expect(isDeepStrictEqual(times, own)).toBe(name === 'timeouts' || name === 'regions');
  },
);
