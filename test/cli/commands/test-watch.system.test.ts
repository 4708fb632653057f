import { once } from 'node:events';
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import type { ExamUpdate, WatchExaminer } from '../../../src/exam/browser/examiner.ts';
import { connectWatchExaminer } from '../../../src/exam/browser/watch-examiner.ts';
import { checks } from '../../../src/exam/core/checks.ts';
import { MAX_NODES } from '../../../src/exam/node/watch/page-session.ts';
import { example } from '../../exam/subjects.ts';
import { isRunning, RunningCommand, runWhitewater } from '../run-whitewater.ts';
import { isPosix } from '../../support/platform.ts';

const slow = { tags: ['slow'] };
const first = checks[0]?.id ?? '';
const startOf = (id: string): string => JSON.stringify({ now: 0, start: { id, nodes: [id], seed: 1, disk: null } });
const WAKE = '{"now":1,"wake":true}';

interface Watch {
  readonly command: RunningCommand;
  readonly address: string;
  readonly token: string;
  readonly examiner: WatchExaminer;
  /** Saves by renaming, as many editors do. */
  readonly save: (name: string, text: string) => void;
  /** The process ids that the program has recorded. */
  readonly pids: () => readonly number[];
}

async function watch(files: Readonly<Record<string, string>>, ...args: string[]): Promise<Watch> {
  const folder = mkdtempSync(join(tmpdir(), 'whitewater-watch-'));
  const save = (name: string, text: string): void => {
    writeFileSync(join(folder, '.draft'), text);
    renameSync(join(folder, '.draft'), join(folder, name));
  };
  for (const [name, text] of Object.entries(files)) save(name, text);
  const command = new RunningCommand(['test', '--watch', '--json', '--only', first, ...args], {}, '', folder);
  vi.stubGlobal('WebSocket', WebSocket);
  onTestFinished(async () => {
    vi.unstubAllGlobals();
    await command.end();
    rmSync(folder, { recursive: true });
  });
  const page = new URL(String((await command.waitForFact('listening'))['page']));
  const [address, token] = [`ws://${page.host}`, page.hash.replace('#token=', '')];
  const pids = (): number[] => readFileSync(join(folder, 'pids.txt'), 'utf8').trim().split('\n').map(Number);
  return { command, address, token, save, pids, examiner: await connectWatchExaminer(address, token) };
}

/** Waits until the updates of the present exam contain this one. */
async function expectUpdate(examiner: WatchExaminer, wanted: object): Promise<void> {
  const present = (): ExamUpdate[] => {
    const updates: ExamUpdate[] = [];
    examiner.subscribe((update) => updates.push(update))();
    return updates;
  };
  await expect.poll(present).toContainEqual(expect.objectContaining(wanted));
}

const passed = { type: 'result', id: first, outcome: { type: 'passed' } };
const refused = (words: RegExp): object => ({ type: 'refused', message: expect.stringMatching(words) as unknown });
const startsOf = ({ out }: RunningCommand): readonly string[] => out.match(/"started".*/g) ?? [];

/** A command that records its id in the working folder, and ignores the end of its input. */
const nodeWith = (code = ''): Record<string, string> => ({
  'node.cjs': `const fs = require('node:fs');
  fs.appendFileSync('pids.txt', process.pid + '\\n');
  setInterval(() => {}, 1000);
  ${code}
  require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
    console.log('{}');
  });`,
});
const nodeCommand = ['--', process.execPath, 'node.cjs'];

describe('whitewater test --watch', () => {
  it.runIf(isPosix)(
    'reports an import that does not build, examines its repair, and tells the page when it ends',
    async () => {
      const files = { 'raft.ts': 'export * from "./node.ts";', 'node.ts': '\nclass {' };
      const { command, examiner, save } = await watch(files, 'raft.ts');
      expect(examiner).toMatchObject({ name: 'raft.ts', kind: 'TypeScript' });
      await expectUpdate(examiner, refused(/node\.ts:2/));
      save('node.ts', example);
      await expectUpdate(examiner, passed);
      expect(await command.waitForFact('totals')).toMatchObject({ passed: 1 });
      expect((await command.end()).code).toBe(0);
      await expectUpdate(examiner, { type: 'broken', message: expect.stringContaining('Start it again') as unknown });
      await expect(examiner.explain(first)).rejects.toThrow('has ended');
    },
  );

  it('gives a later page the results, a picture, and another exam', slow, async () => {
    const { command, address, token } = await watch({ 'raft.ts': example }, 'raft.ts');
    await command.waitForFact('totals');
    const later = await connectWatchExaminer(address, token);
    await expectUpdate(later, passed);
    expect(await later.explain(first)).toHaveProperty('picture.timeline');
    await expect(later.explain('random-faults')).rejects.toThrow('has no scenario');
    later.runAgain();
    await expect.poll(() => startsOf(command)).toHaveLength(2);
  });

  it('ends an exam that hangs when the file changes', slow, async () => {
    const hanging = 'require("node:fs").writeFileSync("pids.txt", "1"); for (;;);';
    const { examiner, save, pids } = await watch({ 'raft.ts': hanging }, '--step-timeout=600000', 'raft.ts');
    await expect.poll(pids).toEqual([1]);
    save('raft.ts', example);
    await expectUpdate(examiner, passed);
  });

  it('refuses a wrong token, another host or origin, a request with an option, and a port in use', slow, async () => {
    const { address, token } = await watch({ 'raft.ts': '' }, 'raft.ts');
    await expect(connectWatchExaminer(address, 'wrong')).rejects.toThrow('It contains a token');
    for (const headers of [{ origin: 'http://localhost:1' }, { host: 'other.test' }]) {
      expect(String(await once(new WebSocket(`${address}/watch`, { headers }), 'error'))).toContain('403');
    }
    const socket = new WebSocket(`${address}/watch`);
    await once(socket, 'open');
    socket.send(JSON.stringify({ type: 'hello', token }));
    socket.send(JSON.stringify({ type: 'run-again', seed: 2 }));
    expect(await once(socket, 'close')).toContain(1008);
    const second = await runWhitewater(['test', 'raft.ts', '--watch', '--port', new URL(address).port]);
    expect(second).toMatchObject({ code: 2, note: expect.stringContaining('is in use') as unknown });
  });

  it('runs each node of a script in its own thread, with a limit of time', slow, async () => {
    const script = 'export class Raft { constructor(host) { console.log(host.id); } onTimer() { for (;;); } }';
    const { examiner } = await watch({ 'raft.ts': script }, '--step-timeout=1000', 'raft.ts');
    const program = (await examiner.keepProgram())();
    expect((await program.step('n1', startOf('n1'))).prints).toEqual(['n1']);
    const hanging = program.step('n1', WAKE).catch((error: unknown) => error);
    expect((await program.step('n2', startOf('n2'))).prints).toEqual(['n2']);
    expect(await hanging).toMatchObject({ kind: 'program-hangs' });
    expect((await program.step('n1', startOf('n1'))).prints).toEqual(['n1']);
  });

  it.runIf(isPosix)('limits the processes of a page, and ends them with it and at Ctrl-C', slow, async () => {
    const { command, examiner, address, token, pids } = await watch(nodeWith(), ...nodeCommand);
    const living = (): number => pids().filter(isRunning).length;
    await command.waitForFact('totals');
    const program = (await examiner.keepProgram())();
    for (let at = 0; at < MAX_NODES; at += 1) await program.step(`n${at}`, startOf('n1'));
    await expect(program.step('more', startOf('n1'))).rejects.toThrow(`runs ${MAX_NODES} nodes already`);
    program.stop('n1');
    await expect.poll(living).toBe(MAX_NODES - 1);
    program.dispose();
    await expect.poll(living).toBe(0);
    const socket = new WebSocket(`${address}/watch`);
    await once(socket, 'open');
    socket.send(JSON.stringify({ type: 'hello', token }));
    socket.send(JSON.stringify({ type: 'step', call: 1, program: 1, node: 'n1', line: WAKE }));
    await expect.poll(living).toBe(1);
    socket.terminate();
    await expect.poll(living).toBe(0);
    await (await examiner.keepProgram())().step('n1', startOf('n1'));
    expect((await command.end()).code).toBe(0);
    await expect.poll(living).toBe(0);
    expect(startsOf(command)).toHaveLength(1);
  });

  it('comes to rest with a command that writes source code, and still sees an edit', slow, async () => {
    const files = nodeWith('fs.writeFileSync("made.js", String(process.pid));');
    const { command, save } = await watch(files, ...nodeCommand);
    await expect.poll(() => command.note).toContain('made.js starts no exam');
    expect(command.note).toContain('pids.txt starts no exam');
    save('helper.py', 'pass');
    await expect.poll(() => startsOf(command).at(-1)).toContain('helper.py');
  });
});
