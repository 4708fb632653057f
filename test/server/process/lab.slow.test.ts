import { expect, it } from 'vitest';
import { RunningCommand } from '../../cli/run-whitewater.ts';

/** Measures an experiment with real processes, and returns the rows of its table. */
async function measure(experiment: string, ...options: readonly string[]): Promise<readonly unknown[]> {
  const { code, out, note } = await new RunningCommand(['lab', experiment, '--real', '--json', ...options]).ended;
  expect(code, note).toBe(0);
  return out
    .trim()
    .split('\n')
    .map((line): unknown => JSON.parse(line));
}

it('the lab kills the leader of real processes, and waits for the next', async () => {
  const rows = await measure('timeouts', '--nodes=3', '--seeds=1');
  expect(rows).toHaveLength(4);
  expect(rows.at(-1)).toMatchObject({ series: '300–500 ms', crashes: 1, 'no leader': 0 });
});

it('the lab reads from real processes through the log, by read index, by lease and from followers', async () => {
  const rows = await measure('reads', '--nodes=1');
  expect(rows).toHaveLength(16);
  expect(rows.at(-1)).toMatchObject({ series: 'follower', '% reads': 100 });
});

it('the lab slows down the disks of real processes', async () => {
  const rows = await measure('disk', '--nodes=3', '--seeds=1');
  expect(rows).toMatchObject([
    { series: 'sync without delay', crashes: 1 },
    { series: 'sync in 5 ms', crashes: 1 },
    { series: 'sync in 20 ms', crashes: 1 },
  ]);
});
