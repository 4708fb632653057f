import { spawn } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

const START_MS = 180_000;

export interface BrowserProcess {
  /** Repeats `attempt` until it succeeds. It gets the error output so far. Fails if the program ends. */
  readonly waitFor: <T>(attempt: (output: string) => Promise<T>) => Promise<T>;
  /** Ends the program and its children, and deletes its home folder. */
  readonly stop: () => Promise<void>;
}

export const createHome = (): string => mkdtempSync(join(tmpdir(), 'whitewater-browser-'));

/** Starts a program that writes only into `home`. */
export function startBrowser(program: string, args: readonly string[], home: string, env = {}): BrowserProcess {
  const folders = { HOME: home, TMPDIR: home, XDG_CACHE_HOME: home, XDG_CONFIG_HOME: home, XDG_DATA_HOME: home };
  const hasGroups = process.platform !== 'win32';
  const child = spawn(program, args, {
    env: { ...process.env, ...folders, ...env },
    detached: hasGroups,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let output = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => void (output += text));
  const ended = new Promise((resolve) => child.once('exit', resolve).once('error', resolve));
  const isRunning = (): boolean => child.exitCode === null && child.signalCode === null;
  const kill = (): void => {
    if (child.pid !== undefined && isRunning()) process.kill(hasGroups ? -child.pid : child.pid);
  };
  process.once('exit', kill);
  return {
    async waitFor(attempt) {
      const endMs = Date.now() + START_MS;
      for (;;) {
        try {
          return await attempt(output);
        } catch (cause) {
          if (!isRunning() || Date.now() > endMs) throw new Error(`${program} did not start. ${output}`, { cause });
        }
        await setTimeout(100);
      }
    },
    async stop() {
      process.off('exit', kill);
      kill();
      await ended;
      await rm(home, { recursive: true, force: true, maxRetries: 10 });
    },
  };
}
