import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { CommandResult } from '../run-whitewater.ts';
import { runInProcess } from '../run-in-process.ts';

const head = 'title: A\nsummary: B\nseed: 13\n';

function check(text: string, ...flags: readonly string[]): Promise<CommandResult> {
  return runInProcess(['check', '-', ...flags], text);
}

describe('whitewater check of a challenge', () => {
  it('prints what the manual says for its example', async () => {
    const manual = readFileSync(new URL('../../../docs/learn/challenges.md', import.meta.url), 'utf8');
    const [, example = '', out] = /```yaml\n(.*?)```.*?```text\n(.*?)```/s.exec(manual) ?? [];
    expect(await check(example)).toMatchObject({ code: 0, out });
  });

  it.each([
    ['no steps', `${head}goal: two leaders\nsolution: |\n  until leader\n  isolate leader\n`],
    ['steps', `${head}steps:\n  - say: C\n    do: until leader\ngoal: two leaders\nsolution: isolate leader\n`],
    ['JSON', JSON.stringify({ title: 'A', summary: 'B', seed: 1, goal: 'n2 down', solution: ['kill 2'] })],
  ])('takes a minimal file with %s, whose par is the moves of the solution', async (_, text) => {
    const { code, out } = await check(text, '--json');
    expect([code, JSON.parse(out)]).toMatchObject([0, { valid: true, moves: 1, par: 1 }]);
  });

  it('warns if the solution needs more moves than the par', async () => {
    const text = `${head}goal: n2 down\npar: 1\nsolution: [kill 1, kill 2]`;
    const warning =
      'The solution misses the par, so nothing shows that 1 move is enough. Shorten the solution, or set par to 2.';
    const { code, out, note } = await check(text, '--json');
    expect([code, JSON.parse(out), note]).toMatchObject([
      0,
      { moves: 2, par: 1, note: warning },
      `Warning: ${warning}\n`,
    ]);
  });

  it('exits with 1 and what it found if the solution misses the goal', async () => {
    const { code, out } = await check(`${head}goal: n2 leads\nsolution: kill 2`, '--json');
    const failures = [{ line: 4, text: 'n2 leads', found: 'After the solution, n2 is down.' }];
    expect([code, JSON.parse(out)]).toMatchObject([1, { valid: false, violated: 'challenge', failures }]);
  });

  it('exits with 1 if there is no solution', async () => {
    const { code, out } = await check(`${head}goal: two leaders`);
    expect([code, out]).toEqual([1, expect.stringContaining('The file has no solution to play.')]);
  });

  it('exits with 2 and lists all faults with line and value', async () => {
    const fields = 'goal:\n  - two leeders\n  - no leader for ever\npar: few\nforbid: kil\nsolution: isolat 1';
    const { code, note } = await check(head + fields);
    expect(code).toBe(2);
    expect(note).toMatch(
      /Line 5: “two leeders”.*mean two leaders\?\nLine 6: .*for ever.*\nLine 7: .*few.*\nLine 8: .*\bkil\b.*\nLine 9: “isolat”/,
    );
  });
});
