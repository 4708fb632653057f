import { expect, test } from 'vitest';
import { fixturePath } from '../../promises/fixtures.ts';
import { runInProcess } from '../run-in-process.ts';

/** n1 leads, commits x=5, crashes, and returns as a follower of n2. */
const exportRun = (...args: readonly string[]) => runInProcess(['export', 'examples/failover.run.json', ...args]);

test('a simulated node has the three files of a dump', async () => {
  const read = async (format: string): Promise<string> => (await exportRun(`--format=${format}`, '--node=n3')).out;
  expect(await read('logs')).toBe('NO-OP 1\nSET x 5 1\nNO-OP 2\n');
  expect(await read('metadata')).toBe('3 2 n2\n');
  const events = await read('dump');
  expect(events).toContain('\nn3 votes for n2 in term 2\n');
  expect(events).not.toContain('n2 becomes the leader');
});

test('a node that is down has the state of its disk, and a lower bound of its commit length', async () => {
  const { out, note } = await exportRun('--format=metadata', '--to=1000');
  expect(out).toMatch(/^0 1 n1\n# .*lower bound/);
  expect(note).toContain('n1 is down');
});

test.each([
  ['logs', '--node=n9', 'no node n9, only n1, n2 and n3'],
  ['logs', '--from=5', 'neither --from nor --kinds'],
  ['dump', '--actors=n2', 'takes --node'],
  ['csv', '--node=n1', '--node needs'],
])('the format %s refuses %s', async (format, flag, sentence) => {
  const { code, note } = await exportRun(`--format=${format}`, flag);
  expect(code).toBe(2);
  expect(note).toContain(sentence);
});

test.each(['trace.ndjson', 'real-failover.ndjson'])('no state is guessed from %s', async (name) => {
  const { code, note } = await runInProcess(['export', fixturePath(name), '--format=metadata']);
  expect(code).toBe(2);
  expect(note).toContain('needs a whole simulated run');
});
