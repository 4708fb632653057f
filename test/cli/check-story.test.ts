import { describe, expect, it } from 'vitest';
import { detectFormat } from '../../src/check/file-format.ts';
import { checkStory } from '../../src/cli/check-story.ts';
import type { OutputOptions } from '../../src/cli/terminal.ts';
import { storyFiles } from '../../src/cluster/stories/library.ts';
import { parseStory } from '../../src/cluster/stories/story.ts';
import { runWhitewater } from './run-whitewater.ts';

const head = 'title: A story\nsummary: Short.\nseed: 13\nconfig: { nodes: 3 }\nsteps:\n';

function check(text: string, options: OutputOptions = {}): { readonly code: number; readonly lines: string[] } {
  let printed = '';
  const print = (part: string): void => void (printed += part);
  const readInput = (): Promise<Uint8Array> => Promise.resolve(new Uint8Array());
  const code = checkStory(text, options, {
    out: print,
    note: print,
    dim: String,
    progress: () => undefined,
    readInput,
  });
  return { code, lines: printed.trimEnd().split('\n') };
}

describe('A story', () => {
  it.each(['"becomes a candidate"', "'becomes a candidate'", '“becomes a candidate”', '„becomes a candidate“'])(
    'can wait for the event %s',
    (words) => {
      expect(check(`${head}  - say: A\n    do: until event ${words}\n    check: no leader`)).toEqual({
        code: 0,
        lines: ['The story holds: 1 step with 1 check.'],
      });
    },
  );

  it('takes numbers and booleans as the texts that were typed', () => {
    const ask = '{ question: 1e3, choices: [1, 2.50, 007, True], answer: 2.50, because: false }';
    expect(parseStory(`${head}  - say: 1984\n    ask: ${ask}`).steps[0]).toMatchObject({
      say: '1984',
      ask: { question: '1e3', choices: ['1', '2.50', '007', 'True'], answer: ['2.50'], because: 'false' },
    });
  });

  it('gets all its faults listed before it plays', () => {
    const steps = `  - say: A
    checks: [leader]
    aks: 1
    do: | # kil 1
      kil 1

      until n1 lead
      kill 7
      wait 2s
      undo
  - sai: B
    ask: { question: Q, choices: [1, 2], answer: 3, because: B }
    check:
      - leader
      - x=5`;
    expect(check(`${head.replace('13', 'soon')}${steps}`)).toEqual({
      code: 2,
      lines: [
        'Line 3: seed must be a whole number from 0 to 4,294,967,295, but is "soon".',
        'Line 7: checks is not a known field. Did you mean check?',
        'Line 8: aks is not a known field. Did you mean ask?',
        'Line 10: “kil” is not a known command. Did you mean kill?',
        'Line 12: “n1 lead” is not a known condition. Did you mean n1 leads?',
        'Line 13: There is no node “7”: the nodes are n1 to n3.',
        'Line 14: wait needs a duration such as 100ms, up to 3,600,000 ms, but has “2s”.',
        'Line 15: “undo” controls the page, so a story cannot use it.',
        'Line 16: sai is not a known field. Did you mean say?',
        'Line 17: ask.answer must have one of the choices 1 or 2, but has 3.',
        'Line 20: “x=5” is not a known condition. Did you mean x=5 on all?',
      ],
    });
    expect(check(`${head.replace('nodes: 3', 'node: 7')}  - { say: A, do: kill 7 }`).lines).toEqual([
      'Line 4: config.node is not a known field. Did you mean nodes?',
    ]);
  });

  it('is refused if a value is empty, or beyond what a run can hold', () => {
    expect(check(`${head}  - say:\n    do: |\n      c99: x=5\n      jump 9999999 on 1`).lines).toEqual([
      'Line 6: say must be a text, but is empty.',
      'Line 8: There is no client c99: the clients are c1 to c64.',
      expect.stringMatching(/^Line 9: .*600,000/),
    ]);
  });

  it('fails with the step, the line and what was found', () => {
    const story = `${head}  - say: A
    do: |
      timeout 1
      until leader
      x=5
      until x=5 on all
    check: [n2 leads, x=6 on n1, leader]
  - say: B
    do: |
      kill 1
      kill 2
      until leader`;
    expect(check(story)).toEqual({
      code: 1,
      lines: [
        'The story does not hold.',
        'Line 12: “n2 leads” fails in step 1. After the step, n2 is a follower.',
        'Line 12: “x=6 on n1” fails in step 1. After the step, n1 has x=5.',
        'Line 17: “until leader” fails in step 2. After a minute of virtual time, no node leads.',
      ],
    });
  });

  it('is recognised by its content, also with faults or as JSON', () => {
    const json = JSON.stringify({ title: 'A', summary: 'B', seed: 1, steps: [{ say: 'C' }] });
    const stories = [...Object.values(storyFiles), json, 'title: Mine', `title: A\nsteps: ${'['.repeat(99)}`];
    expect(stories.filter((text) => detectFormat(text) !== 'story')).toEqual([]);
    const event = '{"time":1,"node":"a","title":"x"}\n';
    const others = ['', event, `title: Run 3\nseed: 5\nsteps: 100\n${event}`, 'title: Run\n[3 :invoke :write 4]\n'];
    expect(others.filter((text) => detectFormat(text) === 'story')).toEqual([]);
  });

  it('is played by whitewater check', async () => {
    const { code, out } = await runWhitewater(['check', '-', '--json'], {}, `${head}  - { say: A, check: leader }`);
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({
      valid: false,
      failures: [{ step: 1, line: 6, text: 'leader', found: 'After the step, no node leads.' }],
    });
  });
});
