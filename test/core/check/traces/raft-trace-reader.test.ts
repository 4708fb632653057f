import { describe, expect, it } from 'vitest';
import { InvariantChecker } from '../../../../src/core/check/invariants/invariant-checker.ts';
import { raftTraceReader } from '../../../../src/core/check/traces/raft-trace-reader.ts';
import { findDirectCauses } from '../../../../src/core/timeline/causes/direct-causes.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import type { ReadOptions, Trace } from '../../../../src/core/check/traces/trace.ts';

type Line = Readonly<Record<string, unknown>>;

const json = (value: unknown): string => JSON.stringify(value);
const textOf = (lines: readonly Line[]): string => lines.map((line) => `${json(line)}\n`).join('');

function read(input: string | readonly Line[], options?: ReadOptions): Trace {
  const text = typeof input === 'string' ? input : textOf(input);
  expect(raftTraceReader.accepts(text)).toBe(true);
  const result = raftTraceReader.read(text, options);
  if ('error' in result) throw new Error(result.error);
  return result.trace;
}

function violationIn(lines: readonly Line[]): string | undefined {
  const { config, events, invariants: only } = read(lines);
  const checker = new InvariantChecker(config, { only, isPartial: false });
  for (const event of events) checker.see(event);
  return checker.violation?.invariant;
}

function ordersOf<Item>(items: readonly Item[]): readonly (readonly Item[])[] {
  if (items.length < 2) return [items];
  return items.flatMap((item) => ordersOf(items.filter((one) => one !== item)).map((rest) => [item, ...rest]));
}

const request = { id: 1, to: 'S2', type: 'RequestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 };
const clean = [
  { time: 0, node: 'S1', term: 1, role: 'candidate', vote: 'S1' },
  { time: 1, node: 'S1', send: request },
  { time: 8, node: 'S2', receive: 1, term: 1, vote: 'S1' },
  { time: 19, node: 'S1', role: 'leader' },
  { time: 25, node: 'S1', log: { from: 1, entries: [{ term: 1, command: 'a {b} c' }] }, commit: 1 },
  { time: 250, node: 'S3', term: 1, role: 'leader' },
];
const cleanText = textOf(clean);
const expected = read(clean);
const printed = (print: (line: string) => string): string => clean.map((line) => `${print(json(line))}\n`).join('');
/** Parts that end with a space, which must survive. */
const inParts = (line: string): readonly string[] => line.split(/(?<= )/);

describe('A Raft trace among other output', () => {
  it.each<[string, (line: string) => string]>([
    ["Go's log", (line) => `2026/03/03 10:00:00 ${line}`],
    ['go test -v', (line) => `    raft_test.go:12: ${line}`],
    ["Python's logging", (line) => `INFO:root:${line} (raft.py:3)`],
    ['docker compose', (line) => `\u001B[36mraft-1  | \u001B[0m${line}`],
    ['kubectl', (line) => `[pod/raft-0/raft] 2026-03-03T10:00:00Z ${line}`],
    ['a prefix with braces', (line) => `{main} {"pid":3} ${line}`],
    ['jq -C', (line) => line.replaceAll(/"\w+"/g, '\u001B[34;1m$&\u001B[0m')],
    ['slog as text', (line) => `level=INFO msg=${json(`trace ${line}`)}`],
    ['a JSON logger', (line) => json({ time: '2026-03-03T10:00:00Z', level: 'INFO', msg: line })],
    ['a field of a JSON logger', (line) => `{"level":"INFO","event":${line}}`],
    [
      'go test -json',
      (line) =>
        inParts(`${line}\n`)
          .map((Output) => json({ Action: 'output', Output }))
          .join('\n'),
    ],
    [
      "Docker's JSON log",
      (line) =>
        inParts(`${line}\n`)
          .map((log) => json({ log, stream: 'stdout', time: '' }))
          .join('\n'),
    ],
    [
      'CRI',
      (line) =>
        [...inParts(line).map((part) => `P ${part}`), 'F ']
          .map((part) => `2026-03-03T10:00:00Z stdout ${part}`)
          .join('\n'),
    ],
  ])('is read through %s', (_, print) => {
    expect(read(printed(print))).toEqual(expected);
  });

  it('can have several objects in a line', () => {
    expect(read(cleanText.replaceAll('\n', ''))).toEqual(expected);
  });

  it('can have indented objects, also in a list', () => {
    expect(read(clean.map((line) => JSON.stringify(line, undefined, '\t')).join('\n'))).toEqual(expected);
    const { events, remark } = read(JSON.stringify(clean.slice(0, 1), undefined, 2));
    expect(events).toEqual(read(clean.slice(0, 1)).events);
    expect(remark).toMatch(/^2 lines are left out.*: lines 1 and 9\. Times/);
  });

  it('counts the lines that it leaves out', () => {
    const logged = json({ time: '2026-03-03T10:00:00Z', node: 'S9', msg: 'listening' });
    expect(read(`=== RUN\n${logged}\n\n${cleanText}{"a":1}\nPASS\n`)).toEqual({
      ...expected,
      remark:
        '4 lines are left out, because they hold no JSON object with time, node and a change: lines 1, 2, 10 and 11. Times were read as milliseconds.',
    });
  });

  it('leaves out a last line, wherever it is cut off', () => {
    const last = '{"time": 300.5, "node": "S1", "running": false, "log": {"from": 1}}';
    for (let length = 7; length < last.length; length += 3) {
      for (const rest of ['', 'signal: killed\n', '{"time":250,"node":"S2"}\n']) {
        const trace = read(cleanText + last.slice(0, length) + rest);
        expect(trace.remark, last.slice(0, length) + rest).toBe(
          'Line 7 is left out, because it is cut off. Times were read as milliseconds.',
        );
        expect(trace.events).toEqual(expected.events);
      }
    }
  });

  it.each([
    ['x\nINFO {"time":1,"node":"a","term":"x"}', 'Line 2: term must be a number, but is "x".'],
    ['{"time":1,"node":"a"}\n{"node":"a","term":1}', 'Line 2: time is missing.'],
    ['{"time":1,"node":"a"}\nI {"time":1,"node":a}', 'Line 2 is not valid JSON at column 20.'],
    ['{"time":1,"node":"a"\n{"time":2,"node":"a"}', 'Line 1 is not valid JSON at column 21.'],
    ["{'time': 1, 'node': 'a'}", 'Line 1 is not valid JSON at column 2: print it with json.dumps.'],
    [
      '{"time":"2026-02-30T10:00:00Z","node":"a"}',
      'Line 1: time must be a number of 0 or more, or an ISO date, but is "2026-02-30T10:00:00Z".',
    ],
    [
      '{"time":"2026-03-03T10:00:00Z","node":"a"}\n{"time":5,"node":"a"}',
      'Line 2: time is a number, but line 1 has a date. Use one clock for all lines.',
    ],
    [
      '{"time":1772532000.5,"node":"a"}\n{"time":1772532000600,"node":"b"}',
      'Line 2: time is in milliseconds, but line 1 has seconds. Use one unit for all lines.',
    ],
  ])('is refused with the line of an error: %j', (text, error) => {
    expect(raftTraceReader.read(text)).toEqual({ error });
  });

  it.each(['hello', 'x\nnode {"node":1}', '{"time":1,"node":"a","msg":"up"}'])('is not found in %j', (text) => {
    expect(raftTraceReader.accepts(text)).toBe(false);
  });

  it.each(['{"', '{"time":', '"{\\"', '{ ', '\u001B[1', '{"a":}'])('is found after a long line of %j', (part) => {
    expect(read(`${part.repeat(5_000)}\n${cleanText}`).events).toEqual(expected.events);
  });
});

describe('The fields of a Raft trace', () => {
  it.each<[string, (key: string) => string]>([
    ['Go', (key) => key.replace(/\w/, (letter) => letter.toUpperCase())],
    ['snake_case', (key) => key.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)],
    ['capitals', (key) => key.toUpperCase()],
  ])('can be spelled as in %s, and so can roles and message types', (_, spell) => {
    expect(read(cleanText.replaceAll(/"\w+":|"(?:leader|candidate|RequestVote)"/g, spell))).toEqual(expected);
  });

  it('can have numbers as ids, of up to 64 bits', () => {
    const small = read(cleanText.replaceAll(/"S(\d)"/g, (_, id: string) => String(Number(id) - 1)));
    expect(small).toEqual({ ...expected, names: { n1: '0', n2: '1', n3: '2' } });
    expect(read(cleanText.replaceAll(/"S(\d)"/g, '1027665774393297543$1')).events).toEqual(expected.events);
  });

  const withAppend = (fields: Line): Trace =>
    read([
      ...clean,
      { time: 251, node: 'S1', send: { id: 2, to: 'S2', type: 'AppendEntries', entries: [], ...fields } },
    ]);
  const previous = { prevLogIndex: 1, prevLogTerm: 1 };

  it('of a message can have the other names that the exam reads', () => {
    const trace = withAppend({ prevIndex: 1, PreLogTerm: 1, leader_commit_index: 1 });
    expect(trace).toEqual(withAppend({ ...previous, leaderCommit: 1 }));
  });

  it.each<[string, Line]>([
    ['beside the name of the paper', { prevIndex: 0, PrevLogIndex: 1, PrevLogTerm: 1 }],
    ['with a value that does not fit', { ...previous, granted: 'maybe' }],
  ])('ignore such a name %s', (_, fields) => {
    const { events, remark } = withAppend(fields);
    expect(events).toEqual(withAppend(previous).events);
    expect(remark).toContain('1 unknown field ignored');
  });

  it('can have numbers in quotes', () => {
    expect(read(cleanText.replaceAll(/(?<=:)\d+/g, '"$&"'))).toEqual(expected);
  });

  it('that are unknown are ignored and named', () => {
    const text = printed((line) => line.replace('{', '{"level":"INFO",').replace('"command"', '"index":1,$&'));
    expect(read(text)).toEqual({
      ...expected,
      remark: '2 unknown fields ignored: level and log.entries.index. Times were read as milliseconds.',
    });
  });

  it.each([-1, '-1', '', null, 'None', 0])('read the vote %j as no vote', (vote) => {
    const lines = [
      { time: 0, node: 1, term: 1, role: 'candidate' },
      { time: 5, node: 2, term: 1, vote },
      { time: 6, node: 2, vote: 1 },
    ];
    expect(violationIn(lines)).toBeUndefined();
    expect(read(lines).names).toEqual({ n1: '1', n2: '2' });
  });

  it('can have the zero values of Go, or None of Python, on every line', () => {
    const lines = [...clean, { time: 260, node: 'S1', note: 'x' }, { time: 270, node: 'S2', running: false }];
    const nested = { log: { from: 0, entries: null }, send: { id: 0, to: '', type: '' } };
    const zeros = { term: 0, role: '', vote: '', commit: 0, running: false, receive: 0, note: '', ...nested };
    const nulls = Object.fromEntries(Object.keys(zeros).map((key) => [key, null]));
    expect(read(lines.map((line) => ({ ...nulls, ...line })))).toEqual(read(lines));
    expect(read(lines.map((line) => ({ ...zeros, ...line })))).toEqual({
      ...read(lines),
      remark:
        'Times were read as milliseconds. Every line has the same fields, so term 0, commit 0 and running false beside another change were read as not set.',
    });
  });

  it('count 0 as a vote for node 0 only if the program prints -1 or null for no vote', () => {
    const linesWith = (Vote: number | null): readonly Line[] => [
      { Time: 0, Node: 0, Term: 1, Role: 'candidate', Vote: 0 },
      { Time: 2, Node: 2, Term: 1, Role: 'candidate', Vote: 2 },
      { Time: 4, Node: 1, Term: 1, Role: '', Vote: 0 },
      { Time: 6, Node: 1, Term: 0, Role: '', Vote: 2 },
      { Time: 8, Node: 2, Term: 0, Role: 'leader', Vote },
    ];
    expect(violationIn(linesWith(-1))).toBe('one-vote');
    expect(violationIn(linesWith(null))).toBe('one-vote');
    expect(violationIn(linesWith(0))).toBeUndefined();
    expect(read(linesWith(0)).remark).toContain('Votes for node 0 were left out');
  });

  it('have true zeros if each line is the whole state', () => {
    const leader = { Time: 0, Node: 'a', Term: 1, Role: 'leader', Running: true };
    expect(violationIn([leader, { ...leader, Time: 5 }])).toBeUndefined();
    expect(violationIn([leader, { ...leader, Time: 5, Term: 0, Role: 'follower' }])).toBe('monotonic');
  });
});

describe('The times of a Raft trace', () => {
  const timed = (print: (ms: number) => string): string =>
    cleanText.replaceAll(/(?<="time":)\d+/g, (ms) => print(Number(ms)));
  const unixMs = 1_772_532_000_000;

  it.each<[string, (ms: number) => string, string | undefined]>([
    ['Unix seconds', (ms) => String((unixMs + ms) / 1_000), 'seconds'],
    ['Unix milliseconds', (ms) => String(unixMs + ms), undefined],
    ['Unix microseconds', (ms) => `${unixMs + ms}000`, 'microseconds'],
    ['Unix nanoseconds', (ms) => `${unixMs + ms}000123`, 'nanoseconds'],
    ['nanoseconds since the start', (ms) => String(ms * 1e6), 'nanoseconds'],
    ['nanoseconds that start like Unix seconds', (ms) => String(1.7e9 + ms * 1e6), 'nanoseconds'],
    ['ISO dates around a leap day', (ms) => json(new Date(Date.UTC(2028, 2, 1) - 10 + ms)), undefined],
    [
      'dates of two zones and Unix times',
      (ms) =>
        ms < 8 ? `"2026-03-03 11:30:00,00${ms}+01:30"` : ms < 20 ? json(new Date(unixMs + ms)) : String(unixMs + ms),
      undefined,
    ],
  ])('can be %s', (_, print, unit) => {
    const { events, remark } = read(timed(print));
    expect(events).toEqual(expected.events);
    expect(remark?.split('. ')[0]).toBe(unit && `Times were read as ${unit}, so the trace lasts 250 ms`);
  });

  it.each([
    ['s', 0.001],
    ['us', 1_000],
  ] as const)('get a note if they could be in %s, and take that unit from the option', (timeUnit, factor) => {
    const text = timed((ms) => String(ms * factor));
    expect(read(text).remark).toMatch(/^Times were read as milliseconds/);
    expect(read(text, { timeUnit })).toEqual({ ...expected, remark: undefined });
  });

  it('keep the order of nanoseconds that a double cannot tell apart', () => {
    const { events } = read(
      '{"time":1772532000000000002,"node":"a","note":"2"}\n{"time":1772532000000000001,"node":"a","note":"1"}',
    );
    expect(events.flatMap(({ event }) => (event.type === 'note' ? [event.text] : []))).toEqual(['1', '2']);
  });
});

describe('A Raft trace with one change a line', () => {
  const log = (...terms: readonly number[]): Line => ({ log: { from: 1, entries: terms.map((term) => ({ term })) } });
  /** a leads term 1 with the vote of b, and has committed an entry that b has not printed. */
  const start = [
    { time: 0, node: 'a', term: 1, role: 'candidate' },
    { time: 5, node: 'b', term: 1, vote: 'a' },
    { time: 9, node: 'a', role: 'leader' },
    { time: 20, node: 'a', ...log(1, 1), commit: 1 },
  ];
  const at = (node: string, stepMs: number, changes: readonly Line[]): readonly Line[] => [
    ...start,
    ...changes.map((change, place) => ({ time: 300 + place * stepMs, node, ...change })),
  ];

  it.each<[string, string, number, readonly Line[]]>([
    ['a candidacy', 'b', 2, [{ term: 2 }, { role: 'candidate' }, { vote: 'b' }]],
    ['a vote in a new term', 'b', 0.1, [{ term: 2 }, { role: 'follower' }, { vote: 'c' }]],
    ['an election', 'b', 0.1, [{ term: 2 }, { role: 'leader' }, log(1)]],
    ['an append', 'b', 0.1, [log(1), { commit: 1 }]],
    ['a step down', 'a', 0.1, [{ term: 2 }, { role: 'follower' }, log(1, 2), { commit: 2 }]],
  ])('has no violation in any order of %s', (_, node, stepMs, changes) => {
    for (const order of ordersOf(changes)) {
      for (const step of [0, stepMs]) expect(violationIn(at(node, step, order)), json(order)).toBeUndefined();
    }
  });

  it('finds a second vote after any order of a step', () => {
    for (const vote of ['b', 'c']) {
      for (const order of ordersOf<Line>([{ term: 2 }, { vote }, { role: vote === 'b' ? 'candidate' : 'follower' }])) {
        expect(violationIn([...at('b', 0, order), { time: 400, node: 'b', vote: 'a' }]), json(order)).toBe('one-vote');
      }
    }
  });

  it.each<[string, string, number, readonly Line[]]>([
    ['monotonic', 'b', 150, [{ term: 2 }, { role: 'candidate' }]],
    ['one-vote', 'b', 1, [{ vote: 'c' }, { term: 2 }]],
    ['one-vote', 'b', 0, [{ vote: 'c' }, { term: 2 }, { vote: 'a' }]],
    ['one-vote', 'b', 0.1, [{ vote: 'c' }, { receive: 1 }, { term: 2 }]],
    ['election-safety', 'b', 0, [log(1), { role: 'leader' }, { term: 2 }, { role: 'follower' }]],
    ['leader-completeness', 'b', 0, [{ term: 2 }, { role: 'leader' }, log(2)]],
    ['leader-append-only', 'a', 5, [log(1), { role: 'follower' }]],
    ['state-machine-safety', 'b', 0, [{ commit: 2 }, log(1)]],
  ])('still violates %s (%#)', (invariant, node, stepMs, changes) => {
    expect(violationIn(at(node, stepMs, changes))).toBe(invariant);
  });
});

it.each([
  [['n1', '91bc', '8e9e'], { n1: 'n1', n2: '8e9e', n3: '91bc' }],
  [['n5', 'n3', 'n1'], { n1: 'n1', n2: 'n5', n3: 'n3' }],
  [['n2', 'n1', 'n0'], { n1: 'n0', n2: 'n1', n3: 'n2' }],
])('the nodes %j are drawn as %j', (nodes, names) => {
  expect(read(nodes.map((node) => ({ time: 0, node, term: 1 }))).names).toEqual(names);
});

it('a new term has a sender only if the last message of the node had that term', () => {
  const { events } = read([...clean, { time: 300, node: 'S2', term: 2 }]);
  const senders = events.flatMap(({ actor, event }) =>
    event.type === 'term-advanced' ? [[actor, event.term, event.from]] : [],
  );
  expect(senders).toEqual([
    ['n2', 1, 'n1'],
    ['n3', 1, undefined],
    ['n2', 2, undefined],
  ]);
});

it('a message of an older term is not the cause of a new term', () => {
  const { config, events } = read([...clean.slice(0, 2), { time: 8, node: 'S2', receive: 1, term: 2 }]);
  const timeline = new Timeline(config);
  timeline.append(events);
  const index = events.findIndex(({ event }) => event.type === 'term-advanced');
  expect([events[index - 1]?.event.type, findDirectCauses(timeline, index, 0)]).toEqual(['message-received', {}]);
});
