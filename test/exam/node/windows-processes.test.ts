import { EventEmitter } from 'node:events';
import { resolve } from 'node:path';
import { PassThrough } from 'node:stream';
import { beforeEach, describe, expect, it, vi } from 'vitest';

const system = vi.hoisted(() => ({
  spawn: vi.fn(),
  spawnSync: vi.fn(),
  execFile: vi.fn(),
  spawnBatch: vi.fn(),
  find: vi.fn(),
}));
vi.mock('node:child_process', () => system);
vi.mock('cross-spawn', () => ({ spawn: system.spawnBatch }));
vi.mock('which', () => ({ default: { sync: system.find } }));

const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
const { ProcessHost } = await import('../../../src/exam/node/maelstrom/process-host.ts');
platform.mockRestore();

class FakeChild extends EventEmitter {
  readonly pid = 2 ** 30;
  readonly stdin = new PassThrough();
  readonly stdout = new PassThrough();
  readonly stderr = new PassThrough();
  readonly kill = vi.fn();
  exitCode: number | null = null;
}

describe('On a simulated Windows, the exam', () => {
  const listener = { onOutput: vi.fn(), onPrint: vi.fn(), onEnd: vi.fn() };
  let child = new FakeChild();
  beforeEach(() => {
    vi.resetAllMocks();
    child = new FakeChild();
    system.spawn.mockReturnValue(child);
    system.spawnBatch.mockReturnValue(child);
  });

  it('starts a batch file from the PATH', () => {
    system.find.mockReturnValue('npm.CMD');
    new ProcessHost(['npm', 'start']).start('n1', listener);
    expect(system.spawnBatch).toHaveBeenCalledWith(resolve('npm.CMD'), ['start']);
  });

  it('suggests the interpreter of a script that Windows cannot start, and does not open it', () => {
    new ProcessHost(['raft.py']).start('n1', listener);
    child.emit('error', Object.assign(new Error('EFTYPE'), { code: 'EFTYPE' }));
    expect(listener.onEnd).toHaveBeenCalledWith(expect.stringContaining('-- python raft.py"'));
    expect(system.spawnBatch).not.toHaveBeenCalled();
  });

  it('ends the children of a wrapper before the wrapper can exit', () => {
    const seen: unknown[] = [];
    system.spawnSync.mockImplementation((_file: string, args: string[]) =>
      seen.push(args.join(' '), child.stdin.destroyed),
    );
    const host = new ProcessHost(['go', 'run', '.']);
    host.start('n1', listener);
    host.close();
    expect(seen).toEqual([`/f /t /pid ${child.pid}`, false]);
    expect(child.kill).toHaveBeenCalled();
  });

  it.each([
    [null, 1],
    [1, 0],
  ])('waits for a killed node only if it still runs at its restart (exit code %s)', (exitCode, waits) => {
    const host = new ProcessHost(['node']);
    host.start('n1', listener).kill();
    expect(system.execFile).toHaveBeenCalledOnce();
    expect(system.spawnSync).not.toHaveBeenCalled();
    child.exitCode = exitCode;
    host.start('n1', listener);
    expect(system.spawnSync).toHaveBeenCalledTimes(waits);
  });
});
