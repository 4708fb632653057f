import { describe, expect, it } from 'vitest';
import { examples } from '../../../src/learn/typed-logs/examples.ts';
import { runInProcess } from '../../cli/run-in-process.ts';

async function ask(logs: string, ...flags: readonly string[]): Promise<Record<string, unknown>> {
  const { code, out } = await runInProcess(['analyze', '-', '--json', ...flags], logs);
  return { code, ...(JSON.parse(out) as object) };
}

describe('The questions of courses get their known answers', () => {
  it.each([
    [examples[0]?.text ?? '', { possible: true, canWin: ['a', 'c', 'd'] }],
    ['1 2 4 | 1 2 | 1 2 | 1 | 1 3', { code: 0, possible: true, canWin: ['n1', 'n2', 'n3', 'n5'], safe: 1 }],
    ['1 2 4 | 1 2 4 | 1 2 4 | 1 | 1 3', { possible: true, safe: 3 }],
    ['1 1 2 2 2 2 4 | 1 1 1 3 | 1 1 2 2 2 | 1 | 1 1 2 2 2 2', { possible: true, safe: 2 }],
    ['5 6 7 | 5 8 | 5 8', { possible: true, canWin: ['n2', 'n3'] }],
    ['1 | 2 | 3', { code: 1, possible: false, canWin: null, safe: null }],
    ['1 | 1 | 3 4', { possible: true }],
    ['1 1 3 | 1 4 | 1 4 | 2 | -', { possible: true, safe: 0 }],
    ['1 | 1 down | 1 down', { possible: true, canWin: [], safe: 1 }],
  ])('%j', async (logs, expected) => {
    expect(await ask(logs)).toMatchObject(expected);
  });

  it.each([
    ['1 1 3 2 2', false],
    ['1 1 3 3 5', true],
    ['1 1 3 3 3 5 | 1 1 2 2 3', false],
    ['1 1 3 3 3 5 | 1 1 2 2 4 5', false],
    ['1 1 3 3 3 5 | 1 1 6 6 6 6 6', true],
    ['1 1 3 3 3 5 | 1 1 3 3 2 2', false],
    ['1 1 3 3 3 5 | 1 1 1 1 1 1', true],
  ])('%j among five logs', async (logs, possible) => {
    expect(await ask(logs, '--nodes', '5')).toMatchObject({ possible, canWin: null, safe: null });
  });
});

it('a limit on the terms forbids leaders that leave no entry', async () => {
  expect(await ask('1 | 1 | 3 4', '--max-term', '4')).toMatchObject({ code: 1, possible: false });
  expect(await ask('1 | 1 | 3 4', '--max-term', '5')).toMatchObject({ code: 0, possible: true });
});

it('a "no" names the limit on the terms only if a history needs later ones', async () => {
  expect((await ask('1 | 1 | 3 4', '--max-term', '4'))['reason']).toContain('no term is above 4');
  expect((await ask('1 | 2 | 3', '--max-term', '4'))['reason']).not.toContain('no term is above');
});

it('"safe" names its assumption where a deposed leader could still undo it', async () => {
  // n3 wins term 3. n1 wins term 4, and copies entry 2 to n2. Only then n3 appends an entry, with which it wins term 5.
  const tell = async (logs: string): Promise<string> => (await runInProcess(['analyze', '-'], logs)).out;
  expect(await tell('1 2 | 1 2 | 1')).toContain('no deposed leader');
  expect(await tell('1 2 | 1 2 | 1 2 3')).not.toContain('no deposed leader');
});

it('logs are possible even if their history needs an entry that no log has any more', async () => {
  // The writer of term 1 appends an entry in term 3. With it, it wins after term 5, and copies entry 1 to two nodes.
  const { possible, reason } = await ask('4 | 2 | 4 4 | 4 5 | 1 | 1');
  expect(possible).toBe(true);
  expect(reason).toContain('That overwrites entries of');
});

it('an unreadable text exits with 2', async () => {
  expect(await ask('n1: 1 x')).toMatchObject({
    code: 2,
    error: expect.stringMatching(/^Line 1: x is not a term/) as unknown,
  });
});

it('the answers have the words of the transcript', async () => {
  const texts = [
    ...examples.map(({ text }) => text),
    '1 3 2 | 1 | 1',
    '1 1 3 | 1 2 3 | 1',
    '1 3 | 1 1 3 | 1',
    '1 | 1 | 3 4',
    '1 3 | 2 2 2 | 1 1 | 2 2',
    '2 | 2 4 4 | 1',
    '4 | 2 | 4 4 | 4 5 | 1 | 1',
    '1 1 2 | ? | ?',
    '1 2 | 1 2 | 1 2',
    '1 | 1 down | 1 down',
    '- | - | -',
    '1 2',
  ];
  let transcript = '';
  for (const text of texts) {
    transcript += `${(await runInProcess(['analyze', '-'], text)).out.replace(/Assumes .*\n$/, '')}=====\n\n`;
  }
  await expect(transcript).toMatchFileSnapshot('../../transcripts/typed-logs.txt');
});
