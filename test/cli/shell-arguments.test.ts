import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { Command } from 'commander';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { root } from '../../scripts/root.mjs';
import { restoreDashes } from '../../src/cli/commands/exam/restore-dashes.ts';
import { decodeScript, withoutEchoQuotes } from '../../src/cli/commands/shell/piped-script.ts';
import { expandPatterns } from '../../src/cli/files/file-patterns.ts';
import { regionsOfFlags } from '../../src/cli/commands/lab/region-flags.ts';
import { describeOtherShells, quoteWord, splitNames } from '../../src/cli/terminal/shell-words.ts';
import { linkFolder } from '../support/platform.ts';
import { runInProcess } from './run-in-process.ts';

describe('A list whose commas PowerShell has replaced', () => {
  it('names the same regions', () => {
    expect(regionsOfFlags({ regions: 'London Sao Paulo Tokyo' })).toMatchObject({
      regions: { nodes: { n1: 'London', n2: 'São Paulo', n3: 'Tokyo' } },
    });
  });

  it('prefers the longest name, and keeps an unknown one whole', () => {
    const isKnown = (name: string): boolean => ['East US', 'East US 2'].includes(name);
    expect(splitNames('East US 2 El Dorado East US', isKnown)).toEqual(['East US 2', 'El Dorado', 'East US']);
  });

  it('names the same scenarios', async () => {
    expect((await runInProcess(['test', 'raft.ts', '--only', 'votes-once nope'])).note).toMatch(/scenario nope\./);
  });

  it('selects the same events', async () => {
    const run = (actors: string) =>
      runInProcess(['export', join(root, 'examples/failover.run.json'), '--format=csv', '--actors', actors]);
    expect(await run('n1 n2')).toEqual({ ...(await run('n1,n2')), code: 0 });
  });
});

describe('Without the -- that PowerShell removes', () => {
  it.each(['python3 -u raft.py', '--seed 2 --runs=1 java -jar raft.jar --fast'])('test takes %s', async (line) => {
    expect(await runInProcess(['test', '--list', ...line.split(' ')])).toMatchObject({ code: 0, note: '' });
  });

  it('test gives the program all its words, and keeps its own', () => {
    const test = new Command().option('--seed <number>').option('--json');
    const words = restoreDashes(test, '--json --seed 2 java -jar raft.jar --fast'.split(' '));
    expect(words.join(' ')).toBe('--json --seed 2 -- java -jar raft.jar --fast');
  });

  it.each(['-seed 2', '-only=elections', '-json', '-help'])('our %s with one hyphen stays an error', async (option) => {
    const { code, note } = await runInProcess(['test', '--list', './raft', ...option.split(' ')]);
    expect([code, note]).toEqual([2, expect.stringContaining('unknown option')]);
  });

  it('--version stays ours', async () => {
    const line = 'test --list python3 -u raft.py --version';
    expect(await runInProcess(line.split(' '))).toEqual(await runInProcess(['--version']));
  });

  it.each(['test raft.ts -w', 'test python3 raft.py --onyl x', 'test python3 -u raft.py --seed 2', 'put key -x'])(
    '%s is refused with a hint',
    async (line) => {
      const { code, note } = await runInProcess(line.split(' '));
      expect(code).toBe(2);
      expect(note).toMatch(/unknown option[^]*put "--" before it/);
    },
  );
});

describe('A pattern', () => {
  const folder = mkdtempSync(join(tmpdir(), 'whitewater [a] (b) '));
  for (const name of ['n1.log', 'n2.log', 'n[1].log', 'copy (1).txt', 'cp-1/a.txt']) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), 'hello\n');
  }
  beforeAll(() => linkFolder(join(folder, 'cp-1'), join(folder, 'cp-2')));
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each([
    ['n?.log', ['n1.log', 'n2.log']],
    ['n[1].log', ['n[1].log']],
    ['* (1).txt', ['copy (1).txt']],
    ['*(1).txt', ['copy (1).txt']],
    ['cp-*', ['cp-1', 'cp-2']],
    ['*/', ['cp-1', 'cp-2']],
    ['*/a.txt', ['cp-1/a.txt', 'cp-2/a.txt']],
    ['**', ['copy (1).txt', 'cp-1', 'cp-2', 'n1.log', 'n2.log', 'n[1].log']],
  ])('%s names %j', async (pattern, names) => {
    const paths = await expandPatterns([join(folder, pattern)]);
    expect(paths.map((path) => relative(folder, path).replaceAll(sep, '/'))).toEqual(names);
  });

  it('is expanded by open', async () => {
    expect((await runInProcess(['open', join(folder, '*.log')])).note).toContain('these 3 files');
  });

  it('is reported if it matches nothing, even beside one that does', async () => {
    const missing = join(folder, '*.gz');
    expect(await runInProcess(['open', join(folder, '*.log'), missing])).toMatchObject({
      code: 2,
      note: `There is no file ${missing}.\n`,
    });
  });
});

describe('Piped text', () => {
  const script = 'name=Zoë\r\nget name';
  const utf16 = (): Buffer => Buffer.from(`\uFEFF${script}`, 'utf16le');

  it.each([Buffer.from(script), Buffer.from(`\uFEFF${script}`), utf16(), utf16().swap16()])(
    'is decoded byte by byte (%#)',
    async (bytes) => {
      expect(await text(decodeScript(Readable.from([...bytes].map((byte) => Uint8Array.of(byte)))))).toBe(script);
    },
  );

  it('is refused if it is in Windows-1252', async () => {
    const chunks = Readable.from([Buffer.from(script, 'latin1')]);
    await expect(text(decodeScript(chunks))).rejects.toThrow('is not UTF-8 text: save it as UTF-8');
  });

  it('can have the quotes that the echo of cmd keeps', async () => {
    expect(['"kill leader"', '"a b"="c d"'].map(withoutEchoQuotes)).toEqual(['kill leader', '"a b"="c d"']);
    expect(await runInProcess(['analyze', '-'], '"1 2 | 1 2 | 1" \r\n')).toEqual(
      await runInProcess(['analyze', '-'], '1 2 | 1 2 | 1'),
    );
  });
});

describe('An argument that we print', () => {
  it.each([String.raw`C:\Zoë Müller\a.yml`, "it's", '@a', 'a,b', '#a&b'])('has one form for %s', (word) => {
    expect(quoteWord(word) + describeOtherShells(word)).toBe(`"${word}"`);
  });

  it('comes with the other form if a shell needs one', () => {
    expect(quoteWord('$a') + describeOtherShells('$a')).toBe(`'$a'\nIn cmd, write "$a" instead of '$a'.`);
  });
});
