import { expect, it } from 'vitest';
import { type ExperimentName, experiments } from '../../../../src/lab/experiments.ts';
import type { LabCase, LabSample } from '../../../../src/lab/lab-case.ts';
import { measureReal } from '../../../../src/lab/node/process-cluster.ts';
import { builtProgram, runWhitewater } from '../../../cli/run-whitewater.ts';
import { scaled } from '../../../support/scale.ts';

const listRows = (name: ExperimentName, nodes: number): readonly LabCase[] =>
  experiments[name].cases({ nodes, latencyMs: 0, syncMs: 0 });

/** Measures each row once, with a cluster of its own. */
async function measure(rows: readonly LabCase[], signal: AbortSignal): Promise<readonly LabSample[]> {
  const samples: LabSample[] = [];
  for (const row of rows) await measureReal(builtProgram, row, 1, (sample) => void samples.push(sample), signal);
  expect(samples).toHaveLength(rows.length);
  return samples;
}

it('the lab kills the leader of real processes, and waits for the next', async ({ signal }) => {
  const rows = listRows('timeouts', 3);
  expect(rows).toHaveLength(4);
  expect(rows.at(-1)?.series).toBe('300–500 ms');
  const samples = await measure(rows.slice(-scaled(4)), signal);
  expect(samples.at(-1)).toMatchObject({ type: 'failover', tookMs: expect.any(Number) as number });
});

it.for(['log', 'read-index', 'lease', 'follower'])(
  'the lab reads from real processes via %s',
  async (reads, { signal }) => {
    const rows = listRows('reads', 1).filter((row) => row.type === 'load' && row.settings.reads === reads);
    expect(rows).toHaveLength(4);
    // The rows in the middle have both reads and writes.
    const chosen = [...rows.slice(1), ...rows.slice(0, 1)].slice(0, scaled(4));
    for (const sample of await measure(chosen, signal)) expect(sample).toMatchObject({ type: 'load', failed: 0 });
  },
);

it('the lab slows down the disks of real processes', async () => {
  const { code, out, note } = await runWhitewater(['lab', 'disk', '--real', '--json', '--nodes=3', '--seeds=1']);
  expect(code, note).toBe(0);
  const lines = out.trim().split('\n');
  expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
    { series: 'sync without delay', crashes: 1 },
    { series: 'sync in 5 ms', crashes: 1 },
    { series: 'sync in 20 ms', crashes: 1 },
  ]);
});
