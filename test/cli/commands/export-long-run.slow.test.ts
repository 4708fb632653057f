import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Run } from '../../../src/core/timeline/run/run.ts';
import { runInProcess } from '../run-in-process.ts';

const example = JSON.parse(readFileSync('examples/failover.run.json', 'utf8')) as Run;
/** It has about 1.2 million events. */
const run = JSON.stringify({ ...example, config: { ...example.config, nodes: 5 }, untilUs: 40 * 60_000_000 });
const exportAs = (...flags: readonly string[]) => runInProcess(['export', '-', '--format=csv', ...flags], run);

it('a run with too many events is refused, and --from and --to reach both of its parts', async () => {
  const { code, out, note } = await exportAs();
  expect([code, out]).toEqual([2, '']);
  const [, fromMs = ''] = /--from and --to\. The last part that fits begins at --from (\d+)\./.exec(note) ?? [];
  expect((await exportAs('--to', fromMs)).out).toContain('became-leader');
  expect((await exportAs('--from', fromMs)).code).toBe(0);
});
