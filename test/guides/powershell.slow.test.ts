import { spawnSync } from 'node:child_process';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import cmdShim from 'cmd-shim';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { root } from '../../scripts/root.mjs';
import { type CommandResult, RunningCommand, runWhitewater, startCluster } from '../cli/run-whitewater.ts';
import { extractPackage } from '../support/installed-package.ts';
import { isPosix } from '../support/platform.ts';
import { findBlocks, findCommands, guides } from './guide-blocks.ts';

const env = { POWERSHELL_TELEMETRY_OPTOUT: '1', POWERSHELL_UPDATECHECK: 'Off' };
const hasPowerShell = spawnSync('pwsh', ['-Version'], { env: { ...process.env, ...env } }).status === 0;
const blocksOf = (guide: string) => findBlocks(guides.find(({ name }) => name === guide)?.markdown ?? '');

let folder: string;

/** Runs the lines with a global prefix of npm that is in the temporary folder. */
async function paste(...lines: readonly string[]): Promise<CommandResult> {
  const prefix = join(folder, 'prefix');
  await writeFile(
    join(folder, 'pasted.ps1'),
    ["$ErrorActionPreference = 'Stop'", ...lines, 'exit $LASTEXITCODE'].join('\n'),
  );
  const settings = {
    ...env,
    PATH: prefix + delimiter + process.env['PATH'],
    npm_config_prefix: prefix,
    npm_config_prefer_offline: 'true',
    // Other commands of the tests run without it, but npm can need it to reach its registry.
    NODE_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] ?? '',
  };
  const args = ['-NoProfile', '-ExecutionPolicy', 'RemoteSigned', '-File', 'pasted.ps1'];
  return new RunningCommand(args, settings, '', folder, ['pwsh']).ended;
}

/** Keeps only the launcher that PowerShell prefers on Windows. */
async function writeLauncher(program: string, name: string): Promise<void> {
  await cmdShim(program, join(folder, 'prefix', name));
  await rm(join(folder, 'prefix', name));
}

describe.runIf(hasPowerShell)('In PowerShell, with the launcher of npm (needs pwsh)', () => {
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'white water '));
    // The first lines of the guide take minutes. The built checkout gives the same archive.
    await runWhitewater(['--version']);
    await extractPackage(folder);
    const install = blocksOf('install.md')[0]?.text.trim().split('\n').at(-1) ?? '';
    expect(await paste(install)).toMatchObject({ code: 0 });
    const installed = join(folder, 'prefix', isPosix ? 'lib' : '', 'node_modules/whitewater');
    await writeLauncher(join(installed, 'bin/whitewater.mjs'), 'whitewater');
    await cp(join(installed, 'examples'), join(folder, 'examples'), { recursive: true });
  });
  afterAll(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }));

  it('the install guide gives the command', async () => {
    const { out } = await paste('(Get-Command whitewater).Name', 'whitewater --version');
    expect(out).toMatch(/^whitewater\.ps1\s+\d+\.\d+\.\d+\s+$/);
  });

  it('the examples of the help and the guides lose only commas and --', async () => {
    const pages = [
      await readFile(join(root, 'docs/reference/commands.md'), 'utf8'),
      ...guides.map(({ markdown }) => markdown),
    ];
    const lines = pages.join('\n').match(/(?<=^(?: {2}|\$ )whitewater )[^\n*>]+$/gm) ?? [];
    expect(lines.length).toBeGreaterThan(60);
    await writeFile(
      join(folder, 'words.mjs'),
      '#!/usr/bin/env node\nconsole.log(JSON.stringify(process.argv.slice(2)));',
    );
    await writeLauncher(join(folder, 'words.mjs'), 'words');
    const { out } = await paste(...lines.map((line) => `words ${line}`));
    const expected = lines.map((line) =>
      [...line.replace(' -- ', ' ').matchAll(/"([^"]*)"|\S+/g)].map(
        ([word, quoted]) => quoted ?? word.replaceAll(',', ' '),
      ),
    );
    expect(
      out
        .trim()
        .split('\n')
        .map((line): unknown => JSON.parse(line)),
    ).toEqual(expected);
  });

  it('the exam finds the bug of its guide', async () => {
    const [copy] = blocksOf('exam.md')
      .filter(({ exitCode }) => exitCode === 1)
      .flatMap(findCommands);
    const { out } = await paste(copy?.command ?? '', 'whitewater test raft.ts --only votes-once,keeps-its-vote');
    expect(out).toMatch(/votes-twice[^]*0 passed, 2 failed/);
  });

  it.each([
    ['whitewater lab regions --regions London,"Sao Paulo",Tokyo --json', '"São Paulo"'],
    ['echo "1 2 4 | 1 2 | 1 2 | 1 | 1 3" | whitewater analyze - --json', '"possible":true'],
    ['whitewater test --only votes-once -- node -e "process.exit(37)"', '37'],
    // On Linux, PowerShell itself expands a star, but no braces.
    ['whitewater open "examples/etcd-outage.{txt,log}" --json', '"diagnosis"'],
  ])('%s works', async (line, expected) => {
    const { out, note } = await paste(line);
    expect(out + note).toContain(expected);
  });

  it('the store takes a list of addresses, quoted values and scripts', async () => {
    const { command, pages } = await startCluster(1);
    onTestFinished(async () => void (await command.end()));
    const [page = ''] = pages;
    const url = `--url ${page},${page}`;
    const pasted = await paste(`whitewater put ${url} "--" a "-x, @y & #z"`, `echo "get a" | whitewater shell ${url}`);
    expect(pasted.out).toContain('-x, @y & #z');
    const saved = Buffer.from('\uFEFFb=Zoë\r\n"get b" \r\n', 'utf16le');
    expect((await runWhitewater(['shell', '--url', page], {}, saved)).out).toContain('Zoë');
  });
});
