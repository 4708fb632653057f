import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isRunning, RunningCommand, runWhitewater } from '../../cli/run-whitewater.ts';
import { isPosix } from '../../support/platform.ts';

const script = join(import.meta.dirname, 'kv-process.mjs');
const node = [process.execPath, script];
const maelstrom = ['test', '--maelstrom'];

function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'whitewater-maelstrom-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

describe('whitewater test --maelstrom', () => {
  it('exits with 0 if the chosen scenario passes', async () => {
    const { code, out } = await runWhitewater([...maelstrom, '--only', 'elects-a-leader', '--', ...node]);
    expect(out).toContain('1 passed, 0 failed');
    expect(code).toBe(0);
  });

  it('does not choose the crashes stage without --restarts, and says so', async () => {
    const { code, out } = await runWhitewater([...maelstrom, '--runs', '1', '--', ...node]);
    expect(out).toContain('The crashes stage is left out, because nodes are restarted only with --restarts.');
    expect(out).not.toMatch(/^Crashes|not begun|not run/m);
    expect(code, out).toBe(0);
  });

  it('exits with 1 after a broken rule, and saves the run in the folder of --out', async () => {
    const folder = emptyFolder();
    const flags = ['--only', 'needs-a-majority', '--json', '--out', folder];
    const { code, out } = await runWhitewater([...maelstrom, ...flags, '--', ...node, '-', 'half-is-majority']);
    const file = join(folder, 'needs-a-majority.ndjson');
    expect(JSON.parse(`[${out.trim().replaceAll('\n', ',')}]`)).toMatchObject([
      { type: 'result', outcome: 'failed', rule: 'leads-without-majority', file },
      { type: 'totals', passed: 0, failed: 1 },
    ]);
    expect(existsSync(file)).toBe(true);
    expect(code).toBe(1);
  });

  it.each([
    ['no command', [], 'Name your node'],
    ['a limit for steps', ['--step-timeout', '9', '--', 'node'], '--step-timeout does not work'],
    ['restarts without a folder', ['--restarts', '--', 'node'], '--restarts needs {data}'],
    ['the crashes stage without restarts', ['--only', 'elections,crashes', '--', 'node'], 'crashes needs --restarts'],
    ['a crash without restarts', ['--only', 'remembers-its-log', '--', 'node'], 'remembers-its-log needs --restarts'],
    ['an empty command', ['--', ''], 'Name your node'],
    ['a command that does not exist', ['--', 'no-such-node'], 'there is no command no-such-node'],
    ['a path that leads through a file', ['--', join(script, 'node')], 'there is no command'],
    [
      'a file without its interpreter',
      ['--', 'raft.py'],
      `"whitewater test --maelstrom -- ${process.platform === 'win32' ? 'python' : 'python3'} raft.py"`,
    ],
    ['an unknown scenario', ['--only', 'snapshots', '--', ...node], 'There is no stage or scenario'],
    ['--watch', ['--watch', '--', ...node], '--watch and --port do not work with --maelstrom'],
  ])('exits with 2 and one line for %s', async (_, args, words) => {
    const { code, note } = await runWhitewater([...maelstrom, ...args]);
    expect(note.trimEnd().split('\n')).toEqual([expect.stringContaining(words)]);
    expect(code).toBe(2);
  });

  it.runIf(isPosix)('exits with 3 at Ctrl-C, and leaves no process and no folder', async () => {
    const folder = emptyFolder();
    const [temporary, ids] = [join(folder, 'temporary'), join(folder, 'ids')];
    mkdirSync(temporary);
    // A wrapper whose child never answers init.
    const silent = ['sh', '-c', 'sleep 600 & echo $! >> "$0"; wait', ids, '{data}'];
    const command = new RunningCommand([...maelstrom, '--restarts', '--', ...silent], { TMPDIR: temporary });
    onTestFinished(async () => void (await command.end()));
    const pids = (): number[] => readFileSync(ids, 'utf8').trim().split('\n').map(Number);
    await expect.poll(pids).toHaveLength(3);
    expect(readdirSync(temporary)).toHaveLength(1);

    expect((await command.end()).code).toBe(3);
    expect(readdirSync(temporary)).toEqual([]);
    await expect.poll(() => pids().filter(isRunning)).toEqual([]);
  });
});
