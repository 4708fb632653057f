import {
  copyFileSync,
  existsSync,
  linkSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { isPosix } from '../support/platform.ts';
import { runInProcess } from './run-in-process.ts';
import { builtProgram, RunningCommand } from './run-whitewater.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'whitewater-output-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const at = (name: string): string => join(folder, name);
const textOf = (name: string): string => readFileSync(at(name), 'utf8');
const example = (name: string): string => readFileSync(new URL(`../../examples/${name}`, import.meta.url), 'utf8');
const log = ['2', '3'].map((term) => `raft2024/01/01 10:00:0${term} INFO: a1 became leader at term ${term}\n`).join('');
const staleRead = '[0 :invoke :write 1]\n[0 :ok :write 1]\n[0 :invoke :read nil]\n[0 :ok :read 2]\n';

describe.each([
  ['export --format=csv --output', example('failover.run.json'), 2],
  ['analyze --out', 'S1: 1 1\nS2: 1\nS3: 1\n', 2],
  ['check --html', staleRead, 1],
  ['open --html', log, 2],
  ['open --trace', log, 2],
])('%s', (command, input, code) => {
  const writeTo = (path: string): Promise<unknown> => runInProcess([...command.split(' '), path, at('input')]);
  const refusal = (words: string): object => ({ code, note: expect.stringContaining(words) as unknown });
  beforeEach(() => writeFileSync(at('input'), input));

  it('keeps its input, under any name', async () => {
    linkSync(at('input'), at('hard'));
    if (isPosix) symlinkSync(at('input'), at('soft'));
    for (const path of [at('input'), [folder, '.', 'input'].join(sep), at('hard'), ...(isPosix ? [at('soft')] : [])]) {
      expect(await writeTo(path)).toMatchObject(refusal('is an input of this command'));
      expect(textOf('input')).toBe(input);
    }
  });

  it('replaces what it wrote before', async () => {
    const first = await writeTo(at('output'));
    const written = textOf('output');
    writeFileSync(at('output'), written + written);
    expect(await writeTo(at('output'))).toEqual(first);
    expect(textOf('output')).toBe(written);
  });

  it.runIf(isPosix).each([1, 2])('keeps an earlier file with %i names if the disk is full', async (names) => {
    await writeTo(at('output'));
    if (names > 1) linkSync(at('output'), at('hard'));
    const before = [readdirSync(folder), textOf('output')];
    const limited = ['sh', '-c', `trap '' XFSZ; ulimit -f 0; exec "$0" "$@"`, process.execPath, builtProgram] as const;
    const { ended } = new RunningCommand([...command.split(' '), at('output'), at('input')], {}, '', folder, limited);
    expect(await ended).toMatchObject(refusal('file too large'));
    expect([readdirSync(folder), textOf('output')]).toEqual(before);
  });

  it('says in words why it cannot write', async () => {
    expect(await writeTo(at('no/output'))).toMatchObject(refusal(`there is no folder ${at('no')}.`));
    expect(await writeTo(at('input/output'))).toMatchObject(refusal(`there is no folder ${at('input')}.`));
    expect(await writeTo(folder)).toMatchObject(refusal('it is a folder'));
  });
});

it.runIf(isPosix)('Ctrl-C during a write ends the command, and leaves a whole file and no draft', async () => {
  writeFileSync(at('input'), example('failover.run.json'));
  const interrupt = `import fs from 'node:fs';
    import { syncBuiltinESMExports } from 'node:module';
    fs.fsyncSync = () => process.kill(process.pid, 'SIGINT');
    syncBuiltinESMExports();`;
  const node = [
    process.execPath,
    `--import=data:text/javascript,${encodeURIComponent(interrupt)}`,
    builtProgram,
  ] as const;
  const args = ['export', '--format=csv', at('input')];
  const { child, ended } = new RunningCommand([...args, '--output', at('output')], {}, '', folder, node);
  await ended;
  expect([child.signalCode, readdirSync(folder).sort()]).toEqual(['SIGINT', ['input', 'output']]);
  expect(textOf('output')).toBe((await runInProcess(args)).out);
});

it.each([[[]], [['--html', 'history.edn.html']]])('check %j keeps a page that it did not draw', async (flags) => {
  const page = '<!doctype html>\n<title>My notes</title>\n';
  writeFileSync(at('history.edn'), staleRead);
  writeFileSync(at('history.edn.html'), page);
  const { code, out, note } = await new RunningCommand(['check', 'history.edn', ...flags], {}, '', folder).ended;
  expect(textOf('history.edn.html')).toBe(page);
  expect(note).toContain(
    'The drawing is not saved. history.edn.html exists already, and is not a drawing of whitewater check. Name another file with --html.',
  );
  expect([code, out.includes('history.edn.html')]).toEqual([1, false]);
});

describe('open', () => {
  beforeEach(() => writeFileSync(at('b.log'), log));

  it('replaces its files in the folder that it reads', async () => {
    const args = ['open', folder, '--html', at('report'), '--trace', at('trace')];
    expect([(await runInProcess(args)).code, (await runInProcess(args)).code]).toEqual([0, 0]);
  });

  it('marks its trace with a field that needs no note', async () => {
    await runInProcess(['open', at('b.log'), '--trace', at('trace')]);
    expect(textOf('trace')).toContain('"writer":"whitewater open"');
    const { code, out, note } = await runInProcess(['check', at('trace')]);
    expect([code, (out + note).includes('writer')]).toEqual([0, false]);
  });

  it('keeps a log, another program’s trace and its own other format, and then writes nothing', async () => {
    await runInProcess(['open', at('b.log'), '--html', at('report'), '--trace', at('trace')]);
    copyFileSync(at('b.log'), at('a.log'));
    writeFileSync(at('foreign'), '{"time":1,"node":"a","role":"leader","term":1,"note":"raft.go:123"}\n');
    for (const [flag, other, own] of [
      ['--html', '--trace', 'trace'],
      ['--trace', '--html', 'report'],
    ] as const) {
      for (const name of ['a.log', 'foreign', own]) {
        const before = textOf(name);
        const { code, note } = await runInProcess(['open', flag, at(name), other, at('new'), at('b.log')]);
        expect(note).toContain('exists already, and is not a');
        expect([code, textOf(name), existsSync(at('new'))]).toEqual([2, before, false]);
      }
    }
  });
});
