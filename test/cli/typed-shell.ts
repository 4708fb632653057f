import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { eventually } from '../support/eventually.ts';
import { program } from './run-whitewater.ts';
import { quoteForSh } from '../support/platform.ts';

/** The program that gives a command a terminal. Most Linux systems have it. */
const SCRIPT = '/usr/bin/script';

export const hasTerminal = process.platform === 'linux' && existsSync(SCRIPT);

/** `whitewater shell` on a terminal, with a history file of its own. */
export class TypedShell {
  readonly #child: ChildProcess;
  readonly #home: string;
  #shown = '';

  private constructor(url: string, token: string, home: string) {
    this.#home = home;
    const line = `${quoteForSh(process.execPath, program)} shell --url ${url}`;
    this.#child = spawn(SCRIPT, ['-qec', line, '/dev/null'], {
      env: { ...process.env, XDG_STATE_HOME: home, WHITEWATER_TOKEN: token },
    });
    this.#child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      this.#shown += text;
    });
  }

  /** Starts the shell and waits for its first prompt. The shell ends with the test at the latest. */
  static async start(url: string, token = ''): Promise<TypedShell> {
    const home = await mkdtemp(join(tmpdir(), 'whitewater-home-'));
    const shell = new TypedShell(url, token, home);
    onTestFinished(async () => {
      // The shell ends with its terminal.
      shell.#child.kill('SIGKILL');
      await rm(home, { recursive: true });
    });
    await shell.waitFor('whitewater> ');
    return shell;
  }

  /** Types the keys, and waits until the terminal shows the text. */
  async type(keys: string, text: string): Promise<void> {
    this.#shown = '';
    this.#child.stdin?.write(keys);
    await this.waitFor(text);
  }

  /** Waits until the terminal has shown the text since the last keys. */
  async waitFor(text: string): Promise<void> {
    await eventually(`the terminal shows ${text}`, () => (this.#shown.includes(text) ? true : undefined));
  }

  /** Types `exit`, and returns the history file. */
  async exit(): Promise<string> {
    this.#child.stdin?.write('exit\r');
    await once(this.#child, 'close');
    return readFile(join(this.#home, 'whitewater', 'shell-history'), 'utf8');
  }
}
