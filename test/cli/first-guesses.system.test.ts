import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { createProgram } from '../../src/cli/command-line.ts';
import { loadCommands } from '../../src/cli/command-table.ts';
import { runInProcess } from './run-in-process.ts';

const commands = await loadCommands();
const folder = mkdtempSync(join(tmpdir(), 'whitewater-guesses-'));
copyFileSync('examples/failover.run.json', join(folder, 'run.json'));
afterAll(() => rmSync(folder, { recursive: true }));

const ignore = (): void => undefined;
/** `@name` is a file in the folder. */
const run = (line: string) =>
  runInProcess(line.split(' ').map((word) => (word.startsWith('@') ? join(folder, word.slice(1)) : word)));

it.each([
  ['init a', 'config', '-o', '2'],
  ['restore a', 'into', '-o', '2'],
  ['recover a', 'into', '--output', '2'],
  ['test a', 'out', '-o', '2'],
  ['analyze a', 'out', '-o', '2'],
  ['open a', 'html', '-o', '2'],
  ['check a', 'html', '-o', '2'],
  ['serve', 'id', '--node', 'n2'],
  ['restore a --into b', 'node', '--id', 'n2'],
  ['recover a', 'node', '--id', 'n2'],
  ['export a', 'node', '--id', 'n2'],
])('%s takes --%s or %s, but not both', async (line, name, alias, value) => {
  const words = line.split(' ');
  const readInput = () => Promise.resolve(new Uint8Array());
  for (const flag of [`--${name}`, alias]) {
    const program = createProgram(
      commands,
      '',
      { out: ignore, note: ignore, progress: ignore, dim: String, readInput },
      ignore,
    );
    const command = program.commands.find((one) => one.name() === words[0])?.action(ignore);
    await program.parseAsync([...words, flag, '2'], { from: 'user' });
    expect(command?.getOptionValue(name)).toBe(value);
  }
  expect((await run(`${line} --${name} 1 ${alias} 2`)).note).toContain('cannot be used with');
});

it.each([
  ['version', '--version'],
  ['-v', '--version'],
  ['help set', 'put --help'],
  ['inspect --help', 'open --help'],
  ['exam -o a --list python3 -u raft.py', 'test --list'],
  ['help member add', 'member add --help'],
  ['--url , status', 'status --url ,'],
  ['--json --url=, member list', 'member list --url , --json'],
  ['export @run.json --format md', 'export @run.json --format markdown'],
])('%s does the same as %s', async (guess, line) => {
  expect(await run(guess)).toEqual(await run(line));
});

it.each([
  ['put', 'missing required argument'],
  ['backup', 'missing required argument'],
  ['restore a', '--into'],
  ['analyze a --nodes x', 'whole number'],
  ['learn', 'whitewater play'],
  ['get x --port 1', '--url HOST:PORT'],
  ['--endpoints=a get x', '--url HOST:PORT'],
  ['set x 1 --token a', '--token-file'],
  ['get x --prefix', 'keys PREFIX'],
  ['backup a -o b --url ,', 'not both'],
  ['dump a -o b --url ,', 'not both'],
  ['open a -o a.md', 'writes HTML'],
  ['export @run.json -o @a.json', 'Choose a format'],
  ['export @run.json --format csv -o @run.json', 'is an input'],
  ['lab regions --round-trips @run.json -o @run.json', 'is an input'],
  ['lab regions --nodes 3 -o @table', 'cannot be used with regions'],
])('%s is refused with "%s", also as JSON', async (line, message) => {
  const { code, out, note } = await run(`${line} --json`);
  expect([code, JSON.parse(out)]).toEqual([2, { error: expect.stringContaining(message) as unknown }]);
  expect(note).toContain(message);
  expect(note).not.toMatch(/PowerShell|Did you mean/);
});

it.each([
  ['a.MD', 'markdown'],
  ['a.csv', 'csv'],
  ['a.raft.ndjson', 'raft'],
])('export writes %s as %s', async (name, format) => {
  await run(`export @run.json -o @${name}`);
  expect(readFileSync(join(folder, name), 'utf8')).toBe((await run(`export @run.json --format ${format}`)).out);
});

it('lab writes its table in the format of the name, and prints it if that fails', async () => {
  const line = 'lab timeouts --nodes 3 --seeds 1';
  expect(await run(`${line} -o @table.csv`)).toMatchObject({ code: 0, out: '' });
  const table = readFileSync(join(folder, 'table.csv'), 'utf8');
  expect(table).toContain('series,');
  expect(await run(`${line} --csv -o @nowhere/table`)).toMatchObject({ code: 2, out: table });
});

it('check says that it writes no report of a run', async () => {
  const { code, note } = await run('check @run.json -o @report.html');
  expect([code, note]).toEqual([0, expect.stringMatching(/report\.html is not written.*whitewater export/)]);
});

it('help runs no command', async () => {
  expect((await run('help -- check @run.json')).out).not.toContain('No violation');
});
