import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { InvariantChecker } from '../../../../src/core/check/invariants/invariant-checker.ts';
import type { Violation } from '../../../../src/core/check/invariants/invariant-catalog.ts';
import { readContent, readTrace } from '../../../../src/core/check/traces/read-content.ts';
import type { Trace } from '../../../../src/core/check/traces/trace.ts';
import { below, createRandom } from '../../../../src/core/raft/random.ts';
import { playRun } from '../../../../src/core/sim/simulator.ts';
import { drawRun } from '../../../../src/core/sim/fuzz/draw-run.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { describe as describeEvent } from '../../../../src/core/timeline/describe/describe.ts';
import type { ExportFilter } from '../../../../src/core/timeline/export/excerpt.ts';
import { exportTimeline, type FormatName } from '../../../../src/play/reports/formats.ts';
import { defaultRunConfig, type Run, type RunConfig } from '../../../../src/core/run/run.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { listSeeds, seedOr } from '../../../support/scale.ts';

function read(text: string): Trace {
  const result = readTrace(text);
  if (result === undefined || 'error' in result) throw new Error(result?.error ?? 'unknown format');
  return result.trace;
}

function errorOf(text: string): string | undefined {
  const result = readTrace(text);
  return result !== undefined && 'error' in result ? result.error : undefined;
}

function firstViolation({ config, events, invariants: only, isPartial }: Trace): Violation | undefined {
  const checker = new InvariantChecker(config, { only, isPartial });
  for (const event of events) checker.see(event);
  return checker.violation;
}

function timelineOf(config: RunConfig, events: readonly TimelineEvent[]): Timeline {
  const timeline = new Timeline(config);
  timeline.append(events);
  return timeline;
}

const write = (format: FormatName, timeline: Timeline, filter: ExportFilter = {}): string =>
  [...exportTimeline(timeline, { format, seed: 1, filter: { heartbeats: true, ...filter } })]
    .map(({ text }) => text)
    .join('');

const lines = (...values: readonly object[]): string => values.map((value) => `${JSON.stringify(value)}\n`).join('');

const run: Run = {
  format: 'whitewater-run',
  version: 2,
  seed: 5,
  config: defaultRunConfig,
  actions: [
    {
      atUs: 700_000,
      action: { type: 'request', client: 'c1', requestId: 'r1', operation: { type: 'set', key: 'x', value: '5' } },
    },
    { atUs: 800_000, action: { type: 'split', groups: [['n1', 'n2']] } },
    { atUs: 1_400_000, action: { type: 'heal', links: undefined } },
    { atUs: 1_500_000, action: { type: 'kill', node: 'n3' } },
    { atUs: 1_900_000, action: { type: 'revive', node: 'n3' } },
  ],
  untilUs: 2_500_000,
};
const timeline = timelineOf(run.config, playRun(run));

describe('A Raft trace', () => {
  it.each([0, 900, 1_600])(
    'gives the terms, roles, votes, logs and commit indexes of the run, from %d ms on',
    (fromMs) => {
      const { config, events } = read(write('raft', timeline, { fromUs: fromMs * 1_000 }));
      const statesIn = ({ view }: Timeline): unknown =>
        Object.values(view.nodes).map(({ id, term, role, votedFor, commitIndex, log }) => {
          const terms = log.toArray().map((entry) => entry.term);
          return { id, term, role, votedFor, commitIndex, terms, machine: view.world.machines[id]?.status };
        });
      expect(statesIn(timelineOf(config, events))).toEqual(statesIn(timeline));
    },
  );

  it('can have a line with very many entries', () => {
    const entries = Array.from({ length: 200_000 }, () => ({ term: 1 }));
    const { config, events } = read(lines({ time: 1, node: 'a', log: { from: 1, entries } }));
    expect(timelineOf(config, events).view.nodes['n1']?.log.size).toBe(200_000);
  });

  it('can begin after billions of entries, which a snapshot has replaced', () => {
    const log = { from: 3_000_000_000, previousTerm: 7, entries: [{ term: 7 }, { term: 8 }] };
    const { config, events } = read(lines({ time: 1, node: 'a', term: 8, log }));
    const { base, log: shown } = timelineOf(config, events).view.nodes['n1'] ?? {};
    expect(base).toEqual({ index: 2_999_999_999, term: 7 });
    expect(shown?.map(({ index, term }) => [index, term]).toArray()).toEqual([
      [3_000_000_000, 7],
      [3_000_000_001, 8],
    ]);
  });

  it('of chosen nodes has no changes of others', () => {
    const { events } = read(write('raft', timeline, { actors: ['n1', 'n2'] }));
    const appended = events.flatMap(({ actor, event }) => (event.type === 'entries-appended' ? [actor] : []));
    expect(new Set(appended)).toEqual(new Set(['n1', 'n2']));
  });

  it(
    'of a correct run with faults violates no invariant, also if it begins later and has only some nodes',
    { tags: 'slow' },
    () => {
      // The format cannot express that a node has another disk, on which it may vote again.
      const ofDisks = new Set(['empty-disk', 'swap-disks', 'restore-copy', 'damage-disk', 'set-disk']);
      for (const seed of listSeeds(20)) {
        const { actions, ...rest } = drawRun(seed);
        const drawn = { ...rest, actions: actions.filter(({ action }) => !ofDisks.has(action.type)) };
        const played = timelineOf(drawn.config, playRun(drawn));
        for (const filter of [{}, { fromUs: drawn.untilUs / 2, actors: ['n1', 'n3'] }]) {
          const written = write('raft', played, filter);
          expect(firstViolation(read(written)), `seed ${seed}, ${JSON.stringify(filter)}`).toBeUndefined();
        }
      }
    },
  );

  it('names its nodes as it likes, and can be joined from the files of several nodes', () => {
    const trace = read(
      lines(
        { time: 5, node: 'server-10', term: 1, vote: 'server-2' },
        { time: 1, node: 'server-2', term: 1, role: 'candidate' },
        { time: 9, node: 'server-2', role: 'leader' },
      ),
    );
    expect(trace.names).toEqual({ n1: 'server-2', n2: 'server-10' });
    const texts = trace.events.map((event) => describeEvent(event).text);
    expect(texts.slice(2)).toEqual([
      'n1 becomes a candidate in term 1 and votes for itself',
      'n2 moves to term 1',
      'n2 votes for n1 in term 1',
      "n1 counts n2's vote: has 2 votes, needs 2",
      'n1 becomes the leader of term 1',
    ]);
  });

  it.each([
    [
      'election-safety',
      [
        { time: 1, node: 'a', term: 1, role: 'leader' },
        { time: 2, node: 'b', term: 1, role: 'leader' },
      ],
    ],
    [
      'one-vote',
      [
        { time: 1, node: 'a', term: 1, vote: 'b' },
        { time: 2, node: 'a', vote: 'c' },
      ],
    ],
    [
      'one-vote',
      [
        { time: 1, node: 'a', term: 1, vote: 'b' },
        { time: 1, node: 'a', send: { id: 1, to: 'b', type: 'RequestVoteReply', voteGranted: true } },
        { time: 2, node: 'a', running: false },
        { time: 3, node: 'a', running: true, vote: null },
        { time: 4, node: 'a', vote: 'c' },
        { time: 4, node: 'a', send: { id: 2, to: 'c', type: 'RequestVoteReply', voteGranted: true } },
      ],
    ],
    [
      'leader-append-only',
      [
        { time: 1, node: 'a', term: 1, role: 'leader', log: { from: 1, entries: [{ term: 1, command: 'x' }] } },
        { time: 2, node: 'a', log: { from: 1, entries: [] } },
      ],
    ],
    [
      'state-machine-safety',
      [
        { time: 1, node: 'a', term: 1, log: { from: 1, entries: [{ term: 1, command: 'x' }] } },
        { time: 2, node: 'a', commit: 2 },
      ],
    ],
    [
      'monotonic',
      [
        { time: 1, node: 'a', term: 2 },
        { time: 2, node: 'a', term: 1 },
      ],
    ],
  ] as const)('with a bug violates %s', (name, values) => {
    expect(firstViolation(read(lines(...values)))?.invariant).toBe(name);
  });

  it.each([
    [{ time: 1 }, 'Line 1: node is missing.'],
    [{ time: 1, node: 'a', commit: -2 }, 'Line 1: commit must be 0 or more, but is -2.'],
    [{ time: 1, node: 'a', role: 'Boss' }, 'Line 1: role must be "follower", "candidate" or "leader", but is "Boss".'],
    [
      { time: 1, node: 'a', log: { from: 3, entries: [] } },
      'Line 1: the log of a ends at index 0, so entries from index 3 on leave a gap.',
    ],
  ])('is refused with its first wrong line: %j', (value, error) => {
    expect(errorOf(lines(value))).toBe(error);
  });
});

describe('docs/reference/trace-format.md', () => {
  const page = readFile(new URL('../../../../docs/reference/trace-format.md', import.meta.url), 'utf8');
  const exampleIn = async (language: string): Promise<string> =>
    new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, 's').exec(await page)?.[1] ?? '';

  it('has an example that is read', async () => {
    expect(read(await exampleIn('json')).events.length).toBeGreaterThan(5);
  });

  it.for([
    ['go', 'trace.go', 'go', ['version'], ['run']],
    ['python', 'trace.py', 'python3', ['--version'], []],
  ] as const)(
    'has a program in %s that prints a trace',
    { tags: 'slow' },
    async ([language, file, program, version, args], { skip }) => {
      const runProgram = promisify(execFile);
      const folder = await mkdtemp(join(tmpdir(), 'whitewater-trace-'));
      try {
        await writeFile(join(folder, file), await exampleIn(language));
        const isInstalled = await runProgram(program, version).then(
          () => true,
          () => false,
        );
        if (!isInstalled) skip(`${program} is not installed, so the example in ${language} is not run.`);
        const { stdout } = await runProgram(program, [...args, file], { cwd: folder });
        const trace = read(stdout);
        expect(firstViolation(trace)).toBeUndefined();
        const { view } = timelineOf(trace.config, trace.events);
        expect(view.nodes['n1']).toMatchObject({ role: 'leader', term: 1, commitIndex: 1 });
        expect(view.messages.size).toBe(0);
      } finally {
        await rm(folder, { recursive: true });
      }
    },
  );
});

describe('A ShiViz log', () => {
  it('that Whitewater wrote has the same events, each after its causes', () => {
    const text = write('shiviz', timeline);
    const trace = read(text);
    const notes = trace.events.filter(({ event }) => event.type === 'note');
    expect(notes).toHaveLength(text.match(/^\S+ \{".*\}$/gm)?.length ?? -1);
    expect(new Set(notes.map(({ actor }) => actor))).toEqual(new Set(['cluster', 'c1', ...timeline.view.world.nodes]));
    const sent = new Set<string>();
    for (const { event } of trace.events) {
      if (event.type === 'message-sent') sent.add(event.messageId);
      if (event.type === 'message-received') expect(sent).toContain(event.messageId);
    }
    expect(sent.size).toBeGreaterThan(100);
  });

  it('can have the order of GoVector, in which the clock comes first', () => {
    const { events, names } = read('b {"b":1}\nsends\na {"a":1, "b":1}\nreceives\n');
    expect(names).toEqual({ n1: 'a', n2: 'b' });
    expect(events.map((event) => describeEvent(event).text)).toEqual([
      'n2: sends',
      'n2 sends n1 a message',
      'n1 receives a message from n2',
      'n1: receives',
    ]);
  });

  it.each([
    ['x\na {"a":2}\n', 'Line 2: the clock of a counts 2, but this is its event 1.'],
    ['x\na {"b":1}\n', 'Line 2: the clock of a has no count of its own, but this is its event 1.'],
    ['x\na {"a":1,"b":3}\ny\nb {"b":1}\n', 'Line 2: the clock names event 3 of b, which has 1.'],
    ['x\na {"a":1,"b":1}\ny\nb {"b":1,"a":1}\n', 'Line 4: this event of b and others each happened before the other.'],
  ])('is refused if ShiViz would refuse it, or if it contradicts itself: %j', (text, error) => {
    expect(errorOf(text)).toBe(error);
  });

  it('that was cut off is shown up to there, and says where', () => {
    const { events, remark } = read('x\na {"a":1}\ny\na {"a":');
    expect(events).toHaveLength(1);
    expect(remark).toMatch(/^Line 4 has no clock: the file seems to be cut off there\. 1 line is left out/);
    expect(read('x\na {"a":1}\n').remark).toMatch(/^A ShiViz log has no times/);
  });
});

/** Changes a valid file as a bad disk, an editor or an attacker would. */
const damages: readonly ((text: string, at: number) => string)[] = [
  (text, at) => text.slice(0, at),
  (text, at) => text.slice(at),
  (text, at) => text.slice(0, at) + text.slice(at + 40),
  (text, at) => `${text.slice(0, at)}\u0000\uD800${text.slice(at)}`,
  (text, at) => text.slice(0, at) + text.slice(at).replace(/\d+/, '9007199254740991'),
  (text, at) => text.slice(0, at) + text.slice(at).replace(/\d+/, '-1'),
  (text, at) => text.slice(0, at) + text.slice(at).replace(/"[^"]*"/, '"__proto__"'),
  (text, at) => text.slice(0, at) + text.slice(at).replace(/"n\d"/, '"n64"'),
  (text, at) => text.slice(0, at) + text.slice(at).replace(/\[[^\]]*\]/, '[]'),
  (text, at) => `${text.slice(0, at)}${'[{"a":'.repeat(5_000)}${text.slice(at)}`,
  (text, at) => {
    const all = text.split('\n');
    const line = Math.floor((at / text.length) * all.length);
    return [...all.slice(0, line), ...all.slice(line + 1), all[line]].join('\n');
  },
];

describe('A damaged file', () => {
  it.each<FormatName>(['ndjson', 'raft', 'shiviz'])(
    'is refused with one sentence, or shown and checked without a failure: %s',
    (format) => {
      const text = write(format, timeline);
      const random = createRandom(seedOr(7));
      const errors = new Set<string>();
      for (let round = 0; round < 60; round += 1) {
        const damage = damages[round % damages.length] ?? ((whole: string) => whole);
        const damaged = damage(text, below(random, text.length));
        const opened = { events: [] as TimelineEvent[], trace: undefined as Omit<Trace, 'events'> | undefined };
        for (const content of readContent(Buffer.from(damaged))) {
          if (content.type === 'error') errors.add(content.error);
          else if (content.type === 'trace') opened.trace = content.trace;
          else if (content.type === 'events') opened.events.push(...content.events);
        }
        if (opened.trace === undefined) continue;
        const shown = timelineOf(opened.trace.config, opened.events);
        for (const event of opened.events.slice(-50)) expect(describeEvent(event, shown.view).text).not.toBe('');
        firstViolation({ ...opened.trace, events: opened.events });
      }
      expect(errors.size).toBeGreaterThan(5);
      for (const error of errors) expect(error).toMatch(/^[A-Z][^\n]{10,400}\.$/);
    },
  );

  it.each([
    ['', 'This file is empty.'],
    [
      'hello',
      'This is neither a log or data file of a known Raft system, nor a run, a timeline, a ShiViz log or a Raft trace.',
    ],
    [
      '\u0089PNG\r\n',
      'This is neither a log or data file of a known Raft system, nor a run, a timeline, a ShiViz log or a Raft trace.',
    ],
    [
      '{"untilUs":1,"actions":[\n{"action":{"node":"n1"}}\n]}',
      'This is not a run file: it has no field "format" that says "whitewater-run".',
    ],
    [
      '{"format":"whitewater-timeline","version":3}',
      'Line 1 says that this is version 3 of the timeline format; this program reads up to version 2.',
    ],
    ['{"format":"whitewater-timeline","version":1}', 'Line 1: seed is missing.'],
  ])('or a foreign one is named as what it is not: %j', (text, error) => {
    expect([...readContent(Buffer.from(text))]).toEqual([{ type: 'error', error }]);
  });
});
