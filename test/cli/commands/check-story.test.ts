import { describe, expect, it } from 'vitest';
import { detectFormat } from '../../../src/core/check/file-format.ts';
import { checkStory } from '../../../src/cli/commands/check/check-story.ts';
import type { OutputOptions } from '../../../src/cli/terminal/terminal.ts';
import { course } from '../../../src/learn/library.ts';
import { parseStory } from '../../../src/learn/stories/story.ts';
import { runWhitewater } from '../run-whitewater.ts';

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

describe('A line that the write box plays differently', () => {
  const story = `title: T
summary: S
seed: 1
start: |
  elections manual
  timeout 3
  wait 300ms
steps:
  - say: A
    do: |
      x=5 once
      pause 2
      timeout 2
      wait 100ms
  - say: B
  - say: C
    rewind: 2
`;

  it('gets one note, and the story still holds', () => {
    expect(check(story)).toEqual({
      code: 0,
      lines: [
        'Note on line 11, “x=5 once”: Here the write goes to n1, but the write box sends it to the leader n3. These lines mean the same everywhere: “x=5 on n1 once” and “x=5 on n3 once”.',
        'Note on line 13, “timeout 2”: This line is played here, but the write box refuses it: n2 is paused, and handles nothing until it is resumed. To force it, write “action {"type":"time-out-now","node":"n2"}”.',
        'The story holds: 3 steps with 0 checks.',
      ],
    });
  });

  it('is listed with --json, also if the story fails', () => {
    const { code, lines } = check(`${story}    check: n5 leads`, { json: true });
    expect(code).toBe(1);
    expect(JSON.parse(lines.join(''))).toMatchObject({
      notes: [{ line: 11 }, { line: 13, exception: 'refusal-ignored' }],
    });
  });
});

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
      wait 2h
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
        'Line 14: wait needs a duration such as 100ms, up to 3,600,000 ms, but has “2h”.',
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
      'Line 6: say must be a string, but is empty.',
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

  it('keeps show and hide until a later step has its own', () => {
    const steps =
      '  - say: A\n  - { say: B, show: data, hide: [terms], point: n1 }\n  - say: C\n  - { say: D, hide: [] }';
    expect(parseStory(head + steps).steps).toMatchObject([
      { show: ['stage', 'logs'], hide: [], point: [] },
      { show: ['data'], hide: ['terms'], point: [{ type: 'node', node: 'n1' }] },
      { show: ['data'], hide: ['terms'], point: [] },
      { show: ['data'], hide: [], point: [] },
    ]);
  });

  it('gets the errors of its pictures, labels and actions listed', () => {
    const steps = `  - say: A
    show: [stage, log]
    hide: timer
    point: [3, entri 2, entry 2 on 1 2, request-vot 1>2, the ring]
    scene:
      servers: [{ name: Left, state: dwon }, { name: Left, hold: x }]
      clients: [{ name: Ann, to: Lef }]
    do: |
      ann=5
      action kill
      action {"type":"kill","node":3}
    check: [entry 1 on n1 is not comitted, x=a b on all]
labels: { ann=5: Ann pays 5, an=5: Ann pays }`;
    expect(check(head + steps)).toMatchInlineSnapshot(`
      {
        "code": 2,
        "lines": [
          "Line 7: show[1] must be stage, map, logs, data, requests, diagram, headline or node, but is "log". Did you mean logs?",
          "Line 8: hide[0] must be roles, terms, timers or commits, but is "timer". Did you mean timers?",
          "Line 9: “3” is not a node, an entry or a message. Did you mean n3?",
          "Line 9: “entri 2” is not a node, an entry or a message. Did you mean entry 2?",
          "Line 9: “entry 2 on 1 2” is not a node, an entry or a message. Did you mean entry 2 on n1 n2?",
          "Line 9: “request-vot 1>2” is not a node, an entry or a message. Did you mean request-vote 1>2?",
          "Line 9: “the ring” is not a node, an entry or a message. Examples: n1, entry 2 on n1 n2, request-vote 3>1.",
          "Line 11: scene.servers[0].state must be up, down or wrong, but is "dwon". Did you mean down?",
          "Line 11: scene.servers[1].hold is not a known field. Did you mean holds?",
          "Line 11: The scene has two servers named Left.",
          "Line 12: to must be the server Left, but is Lef. Did you mean Left?",
          "Line 15: action needs JSON such as {"type":"kill","node":"n1"}, but has “kill”.",
          "Line 16: node must be a string, but is 3.",
          "Line 17: “entry 1 on n1 is not comitted” is not a known condition. Did you mean entry 1 on n1 is not committed?",
          "Line 17: “x=a b on all” is not a known condition. Did you mean x="a b" on all?",
          "Line 18: labels has “an=5”, but no command sets that key to that value. Did you mean ann=5?",
        ],
      }
    `);
  });

  it('refuses majorities without two names, or on too few servers', () => {
    const steps = `  - { say: A, scene: { servers: [{ name: A }, { name: B }], majorities: [One, Other] } }
  - { say: B, scene: { servers: [{ name: A }, { name: B }, { name: C }], majorities: [One] } }`;
    expect(check(head + steps)).toMatchInlineSnapshot(`
      {
        "code": 2,
        "lines": [
          "Line 6: scene.servers must have at least three servers for majorities.",
          "Line 7: scene.majorities must have two names.",
        ],
      }
    `);
  });

  it('fails if a target is missing at the start of its step', () => {
    const steps = `  - { say: A, point: [n3, n4, entry 1, request-vote], do: "timeout 1\\nwait 6ms" }
  - { say: B, point: [request-vote, request-vote 1>2, request-vote 2>1], do: until leader }
  - { say: C, point: [entry 1, entry 1 on n1, entry 1 on n1 n2] }`;
    expect(check(head + steps)).toMatchInlineSnapshot(`
      {
        "code": 1,
        "lines": [
          "The story does not hold.",
          "Line 6: “n4” fails in step 1. At the start of the step, there is no node n4.",
          "Line 6: “entry 1” fails in step 1. At the start of the step, no node has entry 1.",
          "Line 6: “request-vote” fails in step 1. At the start of the step, no message is in flight.",
          "Line 7: “request-vote 2>1” fails in step 2. At the start of the step, the messages in flight are request-vote n1>n2 and request-vote n1>n3.",
          "Line 8: “entry 1 on n1 n2” fails in step 3. At the start of the step, entry 1 is only on n1.",
        ],
      }
    `);
  });

  it('checks entries, terms and reads, with any key and value', () => {
    const checkAfterWrites = (conditions: readonly string[]) =>
      check(`${head}  - say: A
    do: |
      timeout 1
      until leader
      "user: 1"="a  \\"follower\\" on all"
      until answered
      set follower follower
      until follower=follower on all
      get follower via stale on follower
      until answered
      isolate 1
      y=1 on 1
      wait 40ms
      kill 3
    check: ${JSON.stringify(conditions)}`);
    const truths = [
      '"user: 1"="a  \\"follower\\" on all" on n1 n2',
      'follower=“follower” on all',
      'y= on all',
      'entry 1 on all is no-op',
      'entry 3 on n1 n3 is follower=follower',
      'entry 3 on n3 is of term 1',
      'entry 3 on n1 is committed',
      'entry 4 on n1 is not committed',
      'n1 n3 in term 1',
      'read follower=follower',
      'pending',
    ];
    expect(checkAfterWrites(truths).lines).toEqual(['The story holds: 1 step with 11 checks.']);
    const lies = ['y=2', 'no-op', 'of term 2', 'committed'].map((claim) => `entry 4 on n1 is ${claim}`);
    const others = ['entry 4 on n2 is not committed', 'n1 in term 2', 'read follower=n2', 'read y=1'];
    expect(checkAfterWrites([...lies, ...others]).lines).toMatchInlineSnapshot(`
      [
        "The story does not hold.",
        "Line 20: “entry 4 on n1 is y=2” fails in step 1. After the step, n1 has entry 4 of term 1 (set y to 1, not committed).",
        "Line 20: “entry 4 on n1 is no-op” fails in step 1. After the step, n1 has entry 4 of term 1 (set y to 1, not committed).",
        "Line 20: “entry 4 on n1 is of term 2” fails in step 1. After the step, n1 has entry 4 of term 1 (set y to 1, not committed).",
        "Line 20: “entry 4 on n1 is committed” fails in step 1. After the step, n1 has entry 4 of term 1 (set y to 1, not committed).",
        "Line 20: “entry 4 on n2 is not committed” fails in step 1. After the step, n2 has no entry 4.",
        "Line 20: “n1 in term 2” fails in step 1. After the step, n1 is in term 1.",
        "Line 20: “read follower=n2” fails in step 1. After the step, the last read of follower has ended (read at index 3, from one node's store, possibly out of date: the key holds follower).",
        "Line 20: “read y=1” fails in step 1. After the step, no client has read y.",
      ]
    `);
  });

  it('is recognised by its content, also with faults or as JSON', () => {
    const json = JSON.stringify({ title: 'A', summary: 'B', seed: 1, steps: [{ say: 'C' }] });
    const stories = [
      ...course.flatMap(({ chapters }) => chapters.map(({ yaml }) => yaml)),
      json,
      'title: Mine',
      `title: A\nsteps: ${'['.repeat(99)}`,
    ];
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
