import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { quoteWord } from '../../../src/cli/terminal/shell-words.ts';
import { readFile } from '../../../src/core/check/read-file.ts';
import { checks } from '../../../src/exam/core/checks.ts';
import { stripTypes } from '../../../src/exam/core/program/strip-types.ts';
import { edited, example } from '../../exam/subjects.ts';
import { eventually } from '../../support/eventually.ts';
import { runInProcess } from '../run-in-process.ts';
import { type CommandResult, isRunning, RunningCommand } from '../run-whitewater.ts';
import { isPosix } from '../../support/platform.ts';

const slow = { tags: ['slow'] };
const folder = mkdtempSync(join(tmpdir(), 'whitewater-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

let files = 0;
function write(name: string, text: string): string {
  files += 1;
  const path = join(folder, `${files}-${name}`);
  writeFileSync(path, text);
  return path;
}

const start = (...args: string[]): RunningCommand => new RunningCommand(['test', '--out', folder, ...args]);
const exam = (...args: string[]): Promise<CommandResult> => start(...args).ended;
const first = checks[0]?.id ?? '';
const examFirst = (...args: string[]): Promise<CommandResult> => exam('--json', '--only', first, ...args);

function linesOf({ out }: CommandResult): Record<string, unknown>[] {
  return out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);
}

/** A class that runs `code` in line 5 when its timer ends. */
function scriptWith(code: string): string {
  const lines = [
    'interface Host { setTimer(ms: number): void }',
    'export class Raft {',
    '  constructor(readonly host: Host) { host.setTimer(100); }',
    '  onTimer(): void {',
    `    ${code}`,
    '  }',
    '}',
  ];
  return write('raft.ts', lines.join('\n'));
}

interface TestProcess {
  /** With the leading `--`. */
  readonly args: readonly string[];
  readonly pids: () => readonly number[];
}

/** A process that records its id, and ignores the end of its input. `code` gets each `input`, and has `answer`. */
function processOf(code: string, prelude = ''): TestProcess {
  const pidFile = write('pids', '');
  const path = write(
    'node.cjs',
    `const fs = require('node:fs');
    const record = (pid) => fs.appendFileSync(${JSON.stringify(pidFile)}, pid + '\\n');
    const answer = (value) => console.log(JSON.stringify(value));
    record(process.pid);
    setInterval(() => {}, 1000);
    ${prelude}
    require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const input = JSON.parse(line);
      ${code}
    });`,
  );
  const pids = (): number[] => readFileSync(pidFile, 'utf8').split('\n').filter(Boolean).map(Number);
  return { args: ['--', process.execPath, path], pids };
}

const processWith = (onWake: string): TestProcess =>
  processOf(`if (input.start) return answer({ wakeAt: input.now + 100 });\n${onWake}`);

/** A killed process keeps its id until its new parent has collected it. */
async function expectNoneLeft({ pids }: TestProcess): Promise<void> {
  expect(pids()).not.toEqual([]);
  await expect.poll(() => pids().filter(isLive), { timeout: 10_000 }).toEqual([]);
}

function isLive(pid: number): boolean {
  try {
    return !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ');
  } catch {
    return isRunning(pid);
  }
}

const votesTwice = edited([['isCurrent && isFree && isUpToDate', 'isCurrent && isUpToDate']]);

describe('whitewater test', () => {
  it('passes the example in the chosen stage, and exits with 0', async () => {
    const result = await exam('examples/raft.ts', '--only', 'elections', '--json');
    const chosen = checks.filter(({ stage }) => stage === 'elections');
    expect(linesOf(result)).toEqual([
      ...chosen.map(({ id, stage, title }) => ({ type: 'result', id, stage, title, outcome: 'passed' })),
      { type: 'totals', passed: chosen.length, failed: 0, notReached: 0, notBegun: 0, notRun: 0, warnings: 0 },
    ]);
    expect(result).toMatchObject({ code: 0, note: '' });
  });

  it('explains a broken rule and how to repeat it, saves a run that opens without the program, and exits with 1', async () => {
    const mapping = write('names.json', '{}');
    const { code, out } = await exam(write('raft.ts', votesTwice), '--only', 'votes-once', '--mapping', mapping);
    expect(out).toMatch(/FAILED[^]*The rule \([^]*The usual cause: [^]*The shortest run[^]* 1\. /);
    expect(out).toContain(`--only votes-once --seed 1 --mapping ${quoteWord(mapping)}`);
    expect(code).toBe(1);
    const [, file = ''] = /drop (.+) on the playground/.exec(out) ?? [];
    expect(readFile(readFileSync(file))).toMatchObject({ type: 'trace' });
  });

  it('names the line of a syntax error, and exits with 2', async () => {
    const path = scriptWith('const = 1;');
    const result = await examFirst(path);
    expect(result.note).toContain(`${path}:5: `);
    expect(linesOf(result)).toEqual([{ error: result.note.trim() }]);
    expect(result.code).toBe(2);
  });

  it('gives each stage that is not begun one line, and exits with 3 if all are', slow, async () => {
    const { code, out } = await exam(write('raft.js', 'export default class {}'));
    expect(out.match(/not begun {3}No node asks for votes\./g)).toHaveLength(5);
    expect(code).toBe(3);
  });

  it('exits with 3 for a Raft that never saves, and with 0 for the choice that it suggests', async () => {
    const path = write('raft.ts', edited([['this.host.save({ currentTerm, votedFor, log, snapshot });', '']]));
    const { code, out } = await exam(path, '--only', `${first},crashes`);
    expect(out).toContain('The program has not begun the crashes stage.');
    expect(code).toBe(3);
    const [, fewer = ''] = /use --only (\S+)/.exec(out) ?? [];
    expect(await exam(path, '--only', fewer)).toMatchObject({ code: 0 });
  });

  it('counts the scenarios of a stage that lack only the writes', slow, async () => {
    const path = write('raft.ts', edited([['onPropose(command', 'unused(command']]));
    const { code, out } = await exam(path, '--only', 'crashes');
    expect(out).toMatch(/\d+ of \d+ checks in the crashes stage need a stage that the program has not begun/);
    expect(code).toBe(3);
    expect(out).toMatch(/\d passed, (\d+) not begun\n {2}not begun {3}\1 checks: /);
  });

  it('repeats a failure with the same seed, and plays another run with another seed', slow, async () => {
    const path = write('raft.ts', votesTwice);
    const failureWith = async (seed: string, only: string): Promise<Record<string, unknown> | undefined> =>
      linesOf(await exam(path, '--json', '--seed', seed, '--only', only)).find((line) => 'steps' in line);
    const failure = await failureWith('7', 'elections');
    expect(failure).toMatchObject({ outcome: 'failed', rule: 'votes-twice', seed: 7 });
    const id = String(failure?.['id']);
    expect(await failureWith('7', id)).toEqual(failure);
    const other = await failureWith('8', id);
    expect(other).toMatchObject({ outcome: 'failed', seed: 8 });
    expect(other?.['steps']).not.toEqual(failure?.['steps']);
  });

  it('says which field it has inferred, and also passes with a mapping', slow, async () => {
    const path = write('raft.ts', example.replaceAll(/\bterm\b/g, 'epoch'));
    const without = await examFirst(path);
    expect(String(linesOf(without).at(-1)?.['notes'])).toContain('epoch');
    expect(without.code).toBe(0);
    const mapping = write('names.json', '{"fields":{"term":"epoch"}}');
    expect(await examFirst(path, '--mapping', mapping)).toMatchObject({ code: 0 });
  });

  it('passes the example as a process that speaks JSON lines', slow, async () => {
    const stripped = stripTypes(example, 'raft.ts');
    const program = processOf(
      `const out = (last = { do: [] });
      now = input.now;
      if (input.start) {
        let { id, nodes, seed, disk } = input.start;
        const add = (effect) => last.do.push(structuredClone(effect));
        node = new exports.Raft({
          id, disk, peers: nodes.filter((one) => one !== id), print: console.error,
          random: () => (seed = (seed * 48271 + 1) % 2147483647) / 2147483647,
          setTimer: (ms) => (last.wakeAt = now + ms),
          send: (to, body) => add({ send: { to, body } }),
          save: (save) => add({ save }),
          apply: (index, command) => add({ apply: { index, command } }),
          restore: (index, data) => add({ restore: { index, data } }),
        });
      } else if (input.message) node.onMessage(input.message.from, input.message.body);
      else if (input.wake) node.onTimer();
      else if (input.propose) node.onPropose(input.propose);
      else node.onSnapshot(input.snapshot.index, input.snapshot.data);
      answer({ ...out, state: node.state() });`,
      `let node, last, now; ${'code' in stripped ? stripped.code : ''}`,
    );
    const result = await exam('--json', '--only', 'snapshots', ...program.args);
    const notReached = checks.filter(({ stage, scenario }) => stage === 'snapshots' && scenario?.holdsService).length;
    expect(linesOf(result).at(-1)).toMatchObject({ failed: 0, notReached, notBegun: 0, notRun: 0 });
    expect(result.code).toBe(0);
    await expectNoneLeft(program);
  });

  it.each([
    [[], 'Name your program'],
    [['raft.ts', '--only', 'votes'], 'There is no stage or scenario'],
    [['raft.ts', '--seed', '-1'], 'It must be a whole number'],
    [['raft.ts', '--mapping', join(folder, 'absent.json')], 'absent.json'],
    [['raft.ts', '--mapping', write('names.json', '{\n"fields": }')], 'Line 2 is not valid JSON.'],
    [['raft.ts', '--mapping', write('names.json', '{"fields":{"epoch":"term"}}')], '"epoch" is none of the fields'],
  ])('refuses invalid options with exit code 2 (%#)', async (args, words) => {
    const { code, note } = await runInProcess(['test', ...args]);
    expect(note).toContain(words);
    expect(code).toBe(2);
  });
});

async function expectFailure(args: readonly string[], rule: string, words: RegExp): Promise<void> {
  // On a busy machine, a flood can reach the default limit of time before that of size.
  const result = await examFirst('--step-timeout', rule === 'program-hangs' ? '1000' : '60000', ...args);
  const [line] = linesOf(result);
  expect(line).toMatchObject({ outcome: 'failed', rule });
  expect(line?.['what']).toMatch(/^When the timer of n\d ends, it /);
  expect(line?.['what']).toMatch(words);
  expect(result).toMatchObject({ code: 1, note: '' });
}

async function expectRefusal(args: readonly string[], code: number, words: RegExp): Promise<void> {
  const result = await exam('--only', first, ...args);
  expect(result.note).toMatch(words);
  expect(result.note.trim()).not.toContain('\n');
  expect(result).toMatchObject({ code, out: '' });
}

describe('a bad script', slow, () => {
  it.each([
    ['throws', 'throw new RangeError("no quorum");', 'program-fails', /throws "RangeError: no quorum" at .*raft\.ts:5/],
    ['overflows its stack', 'this.onTimer();', 'program-fails', /Maximum call stack.*raft\.ts:\d/],
    ['exits', 'process.exit(4);', 'program-fails', /exits with code 4 at .*raft\.ts:5/],
    ['hangs', 'for (;;);', 'program-hangs', /gives no answer within 1/],
    ['floods', 'for (;;) console.log("again");', 'program-floods', /10,000 times in one step at .*raft\.ts:5/],
    ['sends to no node', 'this.host.send("n9", {});', 'answers-nonsense', /sends a message to "n9"/],
    ['leaves work to a promise', 'Promise.resolve().then(() => {});', 'program-fails', /work for later.*raft\.ts:5/],
    ['awaits', '(async () => { await 1; })();', 'program-fails', /work for later.*raft\.ts:5/],
    ['queues a microtask', 'queueMicrotask(() => {});', 'program-fails', /work for later.*raft\.ts:5/],
    ['uses a real timer', 'setTimeout(() => {}, 1);', 'program-fails', /in place of host\.setTimer at .*raft\.ts:5/],
  ])('fails if it %s', (_, code, rule, words) => expectFailure([scriptWith(code)], rule, words));

  it('has its writes to standard output and error among its prints', async () => {
    const result = await examFirst(
      scriptWith('process.stdout.write("a\\n"); console.log("b"); process.stderr.write("c"); throw 1;'),
    );
    expect(linesOf(result)[0]).toMatchObject({
      prints: ['a', 'b', 'c'].map((text) => ({ node: 'n1', text })),
    });
    expect(result.note).toBe('');
  });

  it('gets a sentence and the totals if the thread ends between two steps', async () => {
    const result = await examFirst(
      scriptWith('require("node:worker_threads").parentPort.postMessage = () => { throw new Error("gone"); };'),
    );
    expect(result.note).toMatch(
      /^The exam ends early, because its thread throws "gone" between two steps of the program\.\n$/,
    );
    expect(linesOf(result).at(-1)).toMatchObject({ type: 'totals', notRun: 1 });
    expect(result.code).toBe(3);
  });

  it.each([
    'for (const all = []; ; ) all.push(new Array(1e6).fill(0));',
    'const all = []; while (all.length < 100) all.push(new Uint8Array(1e7).fill(1)); for (;;) all.reverse();',
    '(this.all ??= []).push(Buffer.alloc(2e7, 1)); this.host.setTimer(10);',
  ])('fails if it uses up its memory, and the exam ends there: %s', async (code) => {
    const path = scriptWith(code);
    const result = await exam('--json', '--step-timeout', '60000', path);
    expect(linesOf(result)).toMatchObject([
      { rule: 'program-fails', what: expect.stringMatching(/it uses more than 400 MB of memory/) as unknown },
      { type: 'totals', failed: 1, notRun: checks.length - 1 },
    ]);
  });

  it('is refused if it is not deterministic', () =>
    expectRefusal([scriptWith('this.host.save(String(process.hrtime.bigint()));')], 3, /^n\d is not deterministic/));

  it.each([
    ['is missing', join(folder, 'absent.ts'), /absent\.ts/],
    ['exports no class', write('raft.ts', 'class Raft {}'), /no exported class Raft/],
    ['throws while it loads', write('raft.ts', '\nthrow new Error("early");'), /When n1 starts.*early.*raft\.ts:2/],
    ['imports a missing file', write('raft.ts', 'import "./absent.ts";'), /absent\.ts/],
  ])('does not start if it %s', (_, path, words) => expectRefusal([path], 2, words));

  it.runIf(isPosix)('ends at Ctrl-C while it hangs', async () => {
    const marker = join(folder, 'hangs');
    const command = start(scriptWith(`require("node:fs").writeFileSync(${JSON.stringify(marker)}, ""); for (;;);`));
    await eventually('the script hangs', () => existsSync(marker) || undefined);
    expect(await command.end()).toMatchObject({ code: 3, note: '' });
  });
});

describe('a bad process', slow, () => {
  it.each([
    ['throws', 'throw new RangeError("no quorum");', 'program-fails', /code 1 after it prints "RangeError: no quorum"/],
    ['exits', 'process.exit(0);', 'program-fails', /exits with code 0/],
    ['hangs', 'fs.writeSync(1, "waiting\\n"); for (;;);', 'program-hangs', /no answer within 1.*"waiting"/],
    ['floods', 'setInterval(() => console.log("x".repeat(1e6)));', 'program-floods', /more than 16 MiB/],
    ['floods with short lines', 'console.log("y\\n".repeat(1e5));', 'program-floods', /more than 10,000 lines/],
    ['cuts its answer short', 'console.log(\'{"do":[\');', 'answers-nonsense', /not JSON: \{"do":\[/],
    ['answers with another field', 'answer({ send: [] });', 'answers-nonsense', /the field "send"/],
    ['answers twice', 'console.log("{}\\n{}");', 'answers-nonsense', /a second answer/],
  ])('fails if it %s', async (_, code, rule, words) => {
    const program = processWith(code);
    await expectFailure(program.args, rule, words);
    await expectNoneLeft(program);
  });

  it('is told that an answer is one line', () =>
    expectRefusal(processOf('console.log(JSON.stringify({ do: [] }, null, 2));').args, 2, /an answer is one line/));

  it('is told to flush if it never answers', () =>
    expectRefusal(['--step-timeout=50', ...processOf('').args], 2, /must flush its standard output/));

  it.each([
    ['a Python file', write('raft.py', ''), /"whitewater test -- python3 .*raft\.py"/],
    ['a Python file that is not there', 'raft.py', /"whitewater test -- python3 raft\.py"/],
    ['a folder', folder, /is not a lab of MIT 6.5840.*whitewater test -- COMMAND/],
  ])('is told how to name %s', (_, path, words) => expectRefusal([path], 2, words));

  it('is refused if its answers differ from process to process', async () => {
    const program = processWith('answer({ do: [{ save: process.pid }] });');
    await expectRefusal(program.args, 3, /^n\d is not deterministic: in step \d+/);
    await expectNoneLeft(program);
  });

  it('does not start if its command is missing', () =>
    expectRefusal(['--', join(folder, 'absent')], 2, /there is no command .*absent/));

  it('does not start if it has a syntax error', () => expectRefusal(processOf('const = 1;').args, 2, /SyntaxError/));

  it('does not start if it never answers', async () => {
    const program = processOf('');
    await expectRefusal(['--step-timeout', '200', ...program.args], 2, /When n1 starts, it gives no answer within/);
    await expectNoneLeft(program);
  });

  it.runIf(isPosix).each(['SIGINT', 'SIGTERM'] as const)('ends with its own children at %s', async (signal) => {
    const child = `require('node:child_process').spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'])`;
    const program = processOf(`record(${child}.pid);`);
    const command = start(...program.args);
    await eventually('the process has a child', () => program.pids()[1]);
    expect(await command.end(signal)).toMatchObject({ code: 3, note: '' });
    await expectNoneLeft(program);
  });
});

it('is partial for a correct Raft that evades most of the selected checks of a stage', async () => {
  const onlyLeadersCompact = edited([
    [
      'if (index <= this.snapshot.index) return;',
      "if (index <= this.snapshot.index || this.role !== 'leader') return;",
    ],
  ]);
  const only = 'votes-once,sends-a-snapshot,compacts-only-applied,entries-before-a-snapshot';
  const { code, out } = await exam(write('raft.ts', onlyLeadersCompact), '--only', only);
  expect(code).toBe(3);
  expect(out).toMatch(/\nThe exam is partial\n +It could not reach 2 of 3 checks in the snapshots stage/);
});
