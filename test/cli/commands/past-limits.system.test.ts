import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateSync } from 'node:zlib';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { MAX_INPUT_LINE_LENGTH, MAX_SCRIPT_LINE_LENGTH } from '../../../src/cli/terminal/limit-lines.ts';
import type { TimedAction } from '../../../src/core/run/action.ts';
import { MAX_RUN_US, newClusterConfig, type Run } from '../../../src/core/run/run.ts';
import { decodeStory, encodeLink, encodeStory, MAX_LINKED_BYTES } from '../../../src/play/control/run/run-link.ts';
import { formatNames } from '../../../src/play/reports/formats.ts';
import { startServer } from '../../adapter/server/api/running-server.ts';
import { runInProcess } from '../run-in-process.ts';
import { runWhitewater } from '../run-whitewater.ts';

const folder = mkdtempSync(join(tmpdir(), 'whitewater-past-limits-'));
afterAll(() => rmSync(folder, { recursive: true }));

function runOf(untilUs: number, actions: readonly TimedAction[] = []): Run {
  return { format: 'whitewater-run', version: 2, seed: 7, config: { ...newClusterConfig, nodes: 1 }, untilUs, actions };
}

function write(requestId: string, key: string, value: string): TimedAction {
  return {
    atUs: 500_000,
    action: { type: 'request', client: 'c1', requestId, operation: { type: 'set', key, value } },
  };
}

/** Nothing happens after it, so a long replay is quick. */
const kill: TimedAction = { atUs: 0, action: { type: 'kill', node: 'n1' } };
const pack = (content: string): string => `${deflateSync(content).toString('base64url')}.2`;

describe('A virtual week', () => {
  it.each(['steps:\n  - say: Hi\n', 'goal: two leaders\nsolution: kill 1\n'])(
    'is the limit of all waits of a story or a challenge (%#)',
    async (rest) => {
      const start = `start: |\n  kill 1\n${'  wait 3600000ms\n'.repeat(200)}`;
      const { code, note } = await runInProcess(
        ['check', '-'],
        `title: T\nsummary: S\nseed: 7\nconfig: { nodes: 1 }\n${start}${rest}`,
      );
      expect(note).toMatch(
        /^Line 175: The waits up to this line add up to more than the limit of one virtual week\.\n$/,
      );
      expect(code).toBe(2);
    },
  );
});

describe('A virtual year', () => {
  const late = runOf(MAX_RUN_US + 1, [kill]);

  it.each([
    ['check', JSON.stringify(late)],
    ['export --format metadata', JSON.stringify(late)],
    ['check', `http://localhost/#run=${pack(JSON.stringify({ run: late }))}`],
  ])('is the limit of a run for %s (%#)', async (command, input) => {
    const { code, note } = await runInProcess([...command.split(' '), '-'], input);
    expect(note).toMatch(/untilUs is 31536000000001, past the limit of one virtual year \(31536000000000\)\.\n$/);
    expect(code).toBe(2);
  });

  it('is no limit for a timeline', async () => {
    const { out } = await runInProcess(['export', '-', '--format', 'ndjson'], JSON.stringify(runOf(1_000)));
    const [header = '', first = ''] = out.split('\n');
    for (const origin of ['simulator', 'real', 'program']) {
      const timeline = `${JSON.stringify({ ...JSON.parse(header), origin })}\n${JSON.stringify({ ...JSON.parse(first), atUs: 2 * MAX_RUN_US })}\n`;
      expect(await runInProcess(['check', '-'], timeline)).toMatchObject({ code: 0 });
    }
  });
});

describe('A run of 300 days', () => {
  const laterUs = 300 * 86_400_000_000;
  const long = JSON.stringify(
    runOf(laterUs + 2e6, [
      write('r1', 'x', 'early'),
      { ...kill, atUs: 1e6 },
      { atUs: laterUs, action: { type: 'revive', node: 'n1' } },
      { ...write('r2', 'x', 'late'), atUs: laterUs + 1e6 },
    ]),
  );
  const exportAs = (format: string) => runInProcess(['export', '-', '--format', format], long);

  it.each(formatNames)('is exported in the format %s', async (format) => {
    expect(await exportAs(format)).toMatchObject({ code: 0, out: expect.stringMatching(/\S/) as string });
  });

  it.each(['ndjson', 'markdown', 'html'])('opens whole from the format %s', async (format) => {
    const { out } = await runInProcess(['export', '-', '--format', 'ndjson'], (await exportAs(format)).out);
    expect(out).toContain('"late"');
  });

  it('has valid dates in the chart of Markdown, and days on its axis', async () => {
    const { out } = await exportAs('markdown');
    expect(out).toContain('down :crit, done, 1970-01-01T00:00:01.000, 1970-10-28T00:00:00.000');
    expect(out).toContain('axisFormat day %-j, %-H:%M\n');
  });
});

describe('A link that unpacks to more than its limit', () => {
  const large = runOf(
    1e6,
    Array.from({ length: 33 }, (_, at) => write(`r${at}`, 'x', 'x'.repeat(65_000))),
  );
  const story = 'x'.repeat(MAX_LINKED_BYTES + 1);

  it.each([Infinity, 70])('is marked with that limit, also in lines of %d characters', async (width) => {
    const task = join(folder, 'task.yaml');
    writeFileSync(task, 'title: T\nsummary: S\nseed: 7\ngoal: two leaders\n');
    const link = `http://localhost/#run=${pack(JSON.stringify({ run: large }))}`;
    const wrapped = width === Infinity ? link : link.replaceAll(/.{70}(?=.{3})/g, '$&\n');
    const { out } = await runInProcess(['check', task, '-', '--json'], wrapped);
    expect(out).toContain('The run in the link is larger than 2,097,152 bytes, so send it as a file.');
    expect(out).not.toMatch(/cut off|whole link/);
  });

  it('is refused with that limit if it holds a story', async () => {
    expect(decodeStory(`story=${pack(story)}`)).toMatchObject({
      error: 'The story in the link is larger than 2,097,152 bytes, so send it as a file.',
    });
  });

  it('is never created', async () => {
    expect([encodeLink(large), encodeStory(story)]).toEqual([undefined, undefined]);
  });
});

describe('analyze', () => {
  it('refuses a large file by its size, and looks only at its start for a hint', async () => {
    const line = '{"time":1,"node":"a","role":"leader","term":1}\n';
    const { code, note } = await runInProcess(['analyze', '-'], `${'1 2 3\n'.repeat(200_000)}${line}`);
    expect(note).toMatch(/^The text has 1,200,047 bytes, and the limit is 20,000 characters\.\n$/);
    expect(code).toBe(2);
  });

  it('names the command for a large run', async () => {
    const actions = Array.from({ length: 20 }, (_, at) => write(`r${at}`, 'x', 'x'.repeat(65_000)));
    const { note } = await runInProcess(['analyze', '-'], JSON.stringify(runOf(1e6, actions)));
    expect(note).toContain('This is a saved run, which whitewater analyze does not read.');
  });
});

describe('A line past its limit', () => {
  it('ends maelstrom', async () => {
    expect(await runWhitewater(['maelstrom'], {}, 'x'.repeat(MAX_INPUT_LINE_LENGTH + 1))).toMatchObject({
      code: 2,
      note: 'Line 1 of the input is longer than the limit of 16,777,216 characters.\n',
    });
  });

  it('ends the shell after the commands before it', async () => {
    const { url, close } = await startServer();
    onTestFinished(close);
    const script = `help\n${'x'.repeat(MAX_SCRIPT_LINE_LENGTH + 1)}`;
    const { code, out, note } = await runWhitewater(['shell', '--url', url], {}, script);
    expect(note).toBe('Line 2 of the input is longer than the limit of 1,048,576 characters.\n');
    expect(out).toContain('get');
    expect(code).toBe(2);
  });
});

describe('Control codes in the input', () => {
  const codes = '\u001b]0;TITLE\u0007\u009b2J\u007f\r\b';
  const RAW = /[^\P{Cc}\t\r\n]|\r(?!\n)/u;
  const run = runOf(1e6, [
    write(codes, codes, codes),
    { atUs: 900_000, action: { type: 'crash', node: 'n1', reason: codes } },
  ]);

  it.each(formatNames)('are escaped in the format %s', async (format) => {
    const { code, out } = await runInProcess(['export', '-', '--format', format], JSON.stringify(run));
    expect(out).not.toMatch(RAW);
    expect(code).toBe(0);
  });

  it('keep their value in a timeline', async () => {
    const { out } = await runInProcess(['export', '-', '--format', 'ndjson'], JSON.stringify(run));
    const line = out.split('\n').find((one) => one.includes('"crash"')) ?? '';
    expect(JSON.parse(line)).toMatchObject({ event: { action: { reason: codes } } });
  });

  it('are escaped in a message that goes to a pipe', async () => {
    const twice = runOf(1e6, [write(codes, 'x', '1'), write(codes, 'x', '2')]);
    const { out, note } = await runWhitewater(['check', '-', '--json'], {}, JSON.stringify(twice));
    expect(note).toContain('TITLE');
    expect(out + note).not.toMatch(RAW);
  });
});
