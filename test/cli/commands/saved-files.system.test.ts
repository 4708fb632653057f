import { describe, expect, it, vi } from 'vitest';
import { readFile } from '../../../src/core/check/read-file.ts';
import { readContent } from '../../../src/core/check/traces/read-content.ts';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { exportTimeline } from '../../../src/play/reports/formats.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../../../src/core/run/run.ts';
import { formatRun } from '../../../src/core/run-input/run-file.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { runInProcess } from '../run-in-process.ts';

const config = { ...defaultRunConfig, nodes: 3 };
const run: Run = { format: 'whitewater-run', version: RUN_VERSION, seed: 1, config, actions: [], untilUs: 400_000 };
const played = new Timeline(config);
played.append(playRun(run));

const operations = ['0 :invoke :write 1', '0 :ok :write 1', '1 :invoke :read nil', '1 :ok :read 2'];
const maps = operations.map((line) => line.replace(/(.+) (.+) (.+) (.+)/, '{:process $1, :type $2, :f $3, :value $4}'));
const linesOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');

const files = {
  run: formatRun(run),
  timeline: [...exportTimeline(played, { format: 'ndjson', seed: 1, filter: {} })].map(({ text }) => text).join(''),
  trace: linesOf(['a', 'b'].map((node, at) => JSON.stringify({ time: at * 250, node, term: 1, role: 'leader' }))),
  shiviz: linesOf(['sends', 'b {"b":1}', 'receives', 'a {"a":1, "b":1}']),
  log: linesOf(operations.map((line) => `INFO  jepsen.util - ${line}`)),
  maps: linesOf(maps),
  list: `[${maps.join('\n ')}]\n`,
  vectors: linesOf(operations.map((line) => `[${line}]`)),
};
const story = 'title: A story\nsummary: Short.\nsteps:\n  - say: Hello.\n';

async function check(input: string | Uint8Array, ...flags: readonly string[]): Promise<Record<string, unknown>> {
  const { code, out } = await runInProcess(['check', '-', '--json', '--no-html', ...flags], input);
  const { valid, linearizable, events, atUs, note, error } = JSON.parse(out) as Record<string, unknown>;
  return { code, valid, linearizable, events, atUs, note, error };
}

/** Formats JSON as `jq -S` does. */
function sortKeys(json: string, indent: number): string {
  const sort = (_: string, value: unknown): unknown =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
      : value;
  return JSON.stringify(JSON.parse(json), sort, indent);
}

const containing = (text: string): unknown => expect.stringContaining(text);

describe.each(Object.entries(files))('A file of the kind %s', (_, text) => {
  it('gives the same result in every encoding and with every line end', async () => {
    const clean = await check(text);
    expect(clean['error']).toBeUndefined();
    const utf16 = Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le');
    for (const saved of [utf16, Buffer.from(utf16).swap16(), `\0\0\0${text}`, text.replaceAll('\n', '\r')]) {
      expect(await check(saved)).toEqual(clean);
    }
  });

  it('gives the same result within other output, and counts those lines', async () => {
    const before = `Run of 3 March é\n${'[main] starts\n'.repeat(400)}=== RUN   TestRaft\n`;
    const saved = `${before}${text}--- PASS: TestRaft (0.1s)\nPASS\n`;
    expect(await check(saved)).toEqual({ ...(await check(text)), note: containing('404 ') });
  });
});

describe('whitewater check', () => {
  it('reads runs and timelines with sorted keys', async () => {
    const actions = Array.from(
      { length: 40 },
      () => ({ atUs: 0, action: { type: 'heal', links: undefined } }) as const,
    );
    const long = formatRun({ ...run, actions });
    expect(await check(sortKeys(long, 2))).toEqual({ ...(await check(long)), code: 0 });
    for (const indent of [0, 2]) {
      const sorted = files.timeline.replaceAll(/.+/g, (line) => sortKeys(line, indent));
      expect(await check(sorted)).toEqual(await check(files.timeline));
    }
  });

  it.each([
    ['timeline', '{"atUs":400000,"act'],
    ['log', 'INFO  jepsen.util - 2 :invoke :wri'],
    ['maps', '{:process 2, :type :inv'],
    ['vectors', '[2 :invoke :wri'],
  ] as const)('leaves out a last line that is cut off, but refuses it elsewhere: %s', async (kind, cut) => {
    const text = files[kind];
    const line = text.split('\n').length;
    const note = `Line ${line} is left out, because the file ends in the middle of it.`;
    expect(await check(text + cut)).toEqual({ ...(await check(text)), note });
    expect(await check(`${text}${cut}\n`)).toMatchObject({
      code: 2,
      error: expect.stringMatching(new RegExp(`line ${line}`, 'i')) as unknown,
    });
  });

  it('reads maps of EDN after the prefix of a logger', async () => {
    expect(await check(linesOf(maps.map((map) => `[main] INFO ${map}`)))).toEqual(await check(files.maps));
  });

  it('reads vectors of EDN after the prefix of a logger, or after output without a line end', async () => {
    const clean = await check(files.vectors);
    expect(await check(files.vectors.replaceAll('[', 'n1 | ['))).toEqual(clean);
    expect(await check(files.vectors.replace('[1 :ok', 'reading...[1 :ok'))).toEqual(clean);
  });

  it('refuses an operation whose process is joined to other output, and does not leave it out', async () => {
    const text = linesOf(operations).replace('1 :ok', '...1 :ok');
    expect(await check(text)).toMatchObject({ code: 2, error: containing('Line 4') });
  });

  it.each(['follower', 'candidate', 'leader'])(
    'finds that the term of a %s falls on a line without a role',
    async (role) => {
      const lines = [
        { time: 0, node: 'a', term: 2, role },
        { time: 50, node: 'a', term: 1 },
      ];
      const { out } = await runInProcess(['check', '-'], linesOf(lines.map((line) => JSON.stringify(line))));
      expect(out).toContain('a moves from term 2 to term 1.');
    },
  );

  it('reads a history after many lines of a JSON logger', async () => {
    const logged = '{"time":"2026-03-03T10:00:00Z","level":"info","msg":"starts"}\n'.repeat(60);
    expect(await check(logged + files.log)).toMatchObject({ linearizable: false, note: containing('60 lines') });
  });

  it('says in text which lines it left out', async () => {
    expect(await runInProcess(['check', '-', '--no-html'], `Run of 3 March\n${files.log}`)).toMatchObject({
      code: 1,
      note: containing('Note: 1 line is left out, because it holds no operation: line 1.\n'),
    });
  });

  it('refuses bytes that are no text except in a ShiViz log, but not a U+FFFD that is text', async () => {
    expect(await check('0 :invoke :write "\uFFFD"\n')).toMatchObject({ code: 0 });
    const { shiviz, ...others } = files;
    for (const text of [...Object.values(others), story]) {
      expect(await check(Buffer.from(`# é\n${text}`, 'latin1'))).toMatchObject({
        code: 2,
        error: 'This file is not UTF-8 text: save it as UTF-8.',
      });
    }
    expect(await check(Buffer.from(shiviz.replace('sends', 'é sends'), 'latin1'))).toMatchObject({
      code: 0,
      note: containing('Bytes that are not UTF-8 text are shown as \uFFFD.'),
    });
  });

  it('takes the unit of a trace from --time-unit', async () => {
    expect(await check(files.trace, '--time-unit', 'us')).toMatchObject({ code: 1, atUs: 250 });
    expect(await check(files.run, '--time-unit', 's')).toMatchObject({ note: containing('only to Raft traces') });
  });

  it.each([
    ['hello', 'This is neither a run, a timeline'],
    ['{"name": "whitewater"}', 'This is neither a run, a timeline'],
    ['2024-01-01 10:00:00 INFO became leader\n', 'use whitewater open'],
    [Buffer.from(files.log, 'utf16le'), 'UTF-16 without a byte order mark'],
  ])('says what an unknown file is not: %#', async (input, error) => {
    expect(await check(input)).toMatchObject({ code: 2, error: containing(error) });
  });

  it('shows progress while a run takes long, and removes it', async () => {
    let nowMs = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 1_000));
    const shown: string[] = [];
    await runCommandLine(['check', '-'], '1.2.3', {
      out: () => undefined,
      note: () => undefined,
      dim: (text) => text,
      progress: (text) => void shown.push(text),
      readInput: () => Promise.resolve(Buffer.from(files.run)),
    }).finally(() => clock.mockRestore());
    expect(shown[0]).toMatch(/^Playing the run: \d+ ms of 400 ms\. Ctrl-C stops\.$/);
    expect(shown.at(-1)).toBe('');
  });

  /** Plays a run of a minute on a machine that needs `stepMs` between two looks at its clock. Returns the notes on the time. */
  async function listTimeNotes(args: readonly string[], stepMs: number): Promise<readonly string[]> {
    let nowMs = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += stepMs));
    const notes: string[] = [];
    const run = JSON.stringify({ ...(JSON.parse(files.run) as object), untilUs: 60_000_000 });
    await runCommandLine([...args, '-'], '1.2.3', {
      out: () => undefined,
      note: (text) => void notes.push(text),
      dim: (text) => text,
      progress: () => undefined,
      readInput: () => Promise.resolve(Buffer.from(run)),
    }).finally(() => clock.mockRestore());
    return notes.filter((note) => note.includes('At this speed'));
  }

  it.each(['check', 'export --format=csv'])('%s says once how long a replay of minutes takes', async (command) => {
    expect(await listTimeNotes(command.split(' '), 2_500)).toEqual([
      expect.stringMatching(/^Note: Playing 60\.00 s of virtual time\. .* the rest takes about \d+ minutes\.\n$/),
    ]);
    expect(await listTimeNotes(command.split(' '), 300)).toEqual([]);
  });

  it('export counts only the time up to --to', async () => {
    expect(await listTimeNotes(['export', '--format=csv', '--to=5000'], 2_500)).toEqual([]);
  });
});

it.each([
  ['two empty lines', `\n\n${files.shiviz}`],
  ['an expression', `(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n${files.shiviz}`],
  [
    'an expression for clocks first, and a title',
    '(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)\n\nTitle\nb {"b":1}\nsends\na {"a":1, "b":1}\nreceives\n',
  ],
  ['go test, and clocks first', '=== RUN   Test\nb {"b":1}\nsends\na {"a":1, "b":1}\nreceives\nPASS\n'],
])('A ShiViz log that starts with %s gives each event its text', (_, text) => {
  const read = readFile(Buffer.from(text));
  const events = read.type === 'trace' ? read.trace.events : [];
  expect(events.flatMap(({ actor, event }) => (event.type === 'note' ? [`${actor} ${event.text}`] : []))).toEqual([
    'n2 sends',
    'n1 receives',
  ]);
});

it.each([
  [files.log, 'This is a history of clients'],
  [story, 'This is a story'],
])('The page and export name a file that belongs elsewhere: %#', async (text, error) => {
  expect([...readContent(Buffer.from(text))]).toEqual([{ type: 'error', error: containing(error) }]);
  expect(await runInProcess(['export', '-', '--format', 'csv'], text)).toMatchObject({
    code: 2,
    note: containing(error),
  });
});
