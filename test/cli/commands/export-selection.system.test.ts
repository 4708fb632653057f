import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { runInProcess } from '../run-in-process.ts';

const run = fileURLToPath(new URL('../../../examples/failover.run.json', import.meta.url));
const exportAs = (flags: string): ReturnType<typeof runInProcess> =>
  runInProcess(['export', run, '--format', ...flags.split(' ')]);

it.each([
  ['markdown --from 900 --to 100', 'from 0 to 2000 ms'],
  ['markdown --from 900 --to 900', 'from 0 to 2000 ms'],
  ['html --from 2000', 'from 0 to 2000 ms'],
  ['csv --from 600000', 'from 0 to 2000 ms'],
  ['csv --to=-1', 'from 0 to 2000 ms'],
  ['csv --actors n9', 'has no n9, only n1, n2, n3 and c1'],
  ['csv --actors c7', 'has no c7'],
])('the export %s is refused, because it selects nothing', async (flags, words) => {
  expect(await exportAs(flags)).toEqual({ code: 2, out: '', note: expect.stringContaining(words) as unknown });
});

it.each([
  ['csv --from 600 --to 600', 'Kill n1'],
  ['csv --from=-5 --to 9000', 'Kill n1'],
  ['markdown --from 900 --to 901', 'n1 was down'],
  ['csv --actors n1,n9', 'Note: The run has no n9'],
])('the export %s is written', async (flags, words) => {
  const { code, out, note } = await exportAs(flags);
  expect(note + out).toContain(words);
  expect(code).toBe(0);
});
