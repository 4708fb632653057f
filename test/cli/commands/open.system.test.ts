import { spawnSync } from 'node:child_process';
import { appendFile, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { findOnPath } from '../../../scripts/programs/find-program.ts';
import { eventually } from '../../support/eventually.ts';
import { program, RunningCommand, runWhitewater } from '../run-whitewater.ts';
import { quoteForSh, STOPPED_CODE } from '../../support/platform.ts';

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-open-'));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const elected = (term: number): string =>
  `2026-01-02 03:04:0${term}.000000 I | raft: a1 became leader at term ${term}\n`;

it('follows a log that grows, is rotated and truncated, and serves each report only with the token', async () => {
  const log = join(folder, 'n1.log');
  await writeFile(log, elected(2));
  const command = new RunningCommand(['open', '--follow', '--json', folder]);
  const { page } = await command.waitForFact('listening');
  const leaders = (terms: readonly number[]): Promise<unknown> =>
    eventually(`the leaders of the terms ${terms.join(', ')}`, () => {
      const expected = JSON.stringify(Object.fromEntries(terms.map((term) => [term, ['a1']])));
      return command.out.includes(`"leaders":${expected}`) ? true : undefined;
    });
  await leaders([2]);
  await appendFile(log, elected(3));
  await leaders([2, 3]);
  await rename(log, `${log}.1`);
  await writeFile(log, elected(4));
  await leaders([2, 3, 4]);
  await writeFile(`${log}.1`, '');
  await leaders([4]);
  const { origin, hash } = new URL(String(page));
  const ask = (token: string): Promise<Response> =>
    fetch(`${origin}/report?after=0`, { headers: { authorization: `Bearer ${token}` } });
  expect((await ask('guess')).status).toBe(401);
  expect(await (await ask(hash.replace('#token=', ''))).text()).toContain('term 4: ');
  expect((await command.end()).code).toBe(STOPPED_CODE);
});

it('reads logs in UTF-16 and after megabytes of NUL bytes, also packed, and names the file that it leaves out', async () => {
  await writeFile(join(folder, 'n1.log'), Buffer.concat([Buffer.alloc(5_000_001), Buffer.from(elected(2))]));
  await writeFile(join(folder, 'n2.log.gz'), gzipSync(Buffer.from(`\uFEFF${elected(3)}`, 'utf16le')));
  await writeFile(join(folder, 'n3.log'), '');
  const { out } = await runWhitewater(['open', folder, '--json']);
  expect(JSON.parse(out)).toMatchObject({
    summary: { leaders: { 2: ['a1'], 3: ['a1'] } },
    leftOut: [{ reason: 'empty', fileCount: 1, files: [`${basename(folder)}/n3.log`] }],
  });
  expect((await runWhitewater(['open', join(folder, 'n3.log')])).note).toContain('n3.log is empty');
});

it('never writes a report over another file', async () => {
  const log = join(folder, 'n1.log');
  await writeFile(log, elected(2));
  const { code, note } = await runWhitewater(['open', log, '--html', log]);
  expect({ code, note }).toEqual({ code: 2, note: expect.stringContaining('is an input') as unknown });
  expect(await readFile(log, 'utf8')).toBe(elected(2));
});

it('reads packed standard input beside a file, and leaves no temporary file', async () => {
  await writeFile(join(folder, 'n1.log'), elected(2));
  const { out } = await runWhitewater(['open', '-', folder, '--json'], { TMPDIR: folder }, gzipSync(elected(3)));
  expect(JSON.parse(out)).toMatchObject({ summary: { leaders: { 2: ['a1'], 3: ['a1'] } } });
  expect((await readdir(folder)).filter((name) => name.startsWith('whitewater-'))).toEqual([]);
});

it('reads megabytes of standard input to the end, and redacts the text and the HTML report', async () => {
  const html = join(folder, 'report.html');
  const input = 'a line of another program\n'.repeat(200_000) + elected(2).replace('a1', '7c3e91b04fd2a856');
  const { out } = await runWhitewater(['open', '-', '--redact', '--html', html], {}, input);
  for (const report of [out, await readFile(html, 'utf8')]) {
    expect(report).toContain(':200001');
    expect(report).not.toContain('7c3e91b0');
  }
});

it.each([
  ['empty input', [], '', 'Standard input is empty'],
  ['input without Raft', [], 'Dear all. Lunch is at noon.\nERROR: no soup\n', 'No line or data of a known Raft system'],
  ['a wrapped table', [], '+----------+---\n-+\n| ENDPOINT | ID\n |\n', 'stdin has a table whose rows are wrapped'],
  ['--follow on standard input', ['--follow'], '', '--follow cannot read standard input'],
])('answers %s with one sentence', async (_, flags, input, start) => {
  const { code, out, note } = await runWhitewater(['open', '-', ...flags], {}, input);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(note).toMatch(new RegExp(`^${start}[^.\n]*\\.\n$`));
});

it('does not wait for standard input that is a terminal', ({ skip }) => {
  if (process.platform !== 'linux' || findOnPath('script') === undefined) skip('It needs script of util-linux.');
  const line = `${quoteForSh(process.execPath, program)} open -`;
  const { status, stdout } = spawnSync('script', ['-qec', line, '/dev/null'], { encoding: 'utf8' });
  expect(stdout).toContain('Standard input is a terminal');
  expect(status).toBe(2);
});
