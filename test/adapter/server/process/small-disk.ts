import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A small file system. */
export interface SmallDisk {
  readonly path: string;
  readonly unmount: () => void;
}

/** Returns undefined, and prints the reason, if this machine cannot mount a file system. */
export function mountSmallDisk(bytes: number): SmallDisk | undefined {
  const path = mkdtempSync(join(tmpdir(), 'whitewater-small-'));
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${bytes}`, 'tmpfs', path], { stdio: 'pipe' });
  } catch (error) {
    rmSync(path, { recursive: true });
    const reason = String(error).split('\n')[0] ?? '';
    process.stdout.write(`Tests of full disks are skipped: this machine cannot mount a file system (${reason}).\n`);
    return undefined;
  }
  const unmount = (): void => {
    // After a failed start, a file can stay open for a moment.
    execFileSync('umount', ['--lazy', path]);
    rmSync(path, { recursive: true });
  };
  return { path, unmount };
}
