import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { root } from '../root.mjs';
import { isStopping, onStop, StoppedError } from './stop.ts';

export interface ProgramResult {
  /** Also false if the program could not be started. */
  readonly ok: boolean;
  readonly output: string;
}

/** Each with the signal that stops it. */
const running: Map<ChildProcess, NodeJS.Signals> = new Map();

onStop(() =>
  Promise.all(
    [...running].map(([child, signal]) => {
      const ended = once(child, 'close');
      child.kill(signal);
      return ended;
    }),
  ),
);

/** Colour codes are not readable in logs and captured output. */
const plainEnv = { NO_COLOR: '1', FORCE_COLOR: undefined };

/**
 * Runs a program without input and waits until it exits. The default folder is the root of the repository.
 * Rejects with a StoppedError if this process is stopping, because a program that Ctrl-C has ended has not failed.
 *
 * @param options `capture` collects the output
 */
export function runProgram(
  command: string,
  args: readonly string[],
  options: {
    capture?: boolean;
    cwd?: string;
    env?: NodeJS.ProcessEnv;
    shell?: boolean;
    stopSignal?: NodeJS.Signals;
  } = {},
): Promise<ProgramResult> {
  const { capture = false, cwd = root, env = process.env, shell = false, stopSignal = 'SIGTERM' } = options;
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      cwd,
      env: capture || !process.stdout.isTTY ? { ...env, ...plainEnv } : env,
      shell,
      stdio: ['ignore', capture ? 'pipe' : 'inherit', capture ? 'pipe' : 'inherit'],
    });
    running.set(child, stopSignal);
    let output = '';
    const collect = (text: string) => {
      output += text;
    };
    child.stdout?.setEncoding('utf8').on('data', collect);
    child.stderr?.setEncoding('utf8').on('data', collect);
    const end = (ok: boolean) => {
      running.delete(child);
      if (isStopping()) reject(new StoppedError());
      else resolve({ ok, output });
    };
    child.on('error', (error) => {
      output += `${command} could not be started: ${error.message}\n`;
      end(false);
    });
    child.on('close', (code) => end(code === 0));
  });
}

/**
 * Runs a JavaScript program of an installed package.
 *
 * @param path below node_modules
 */
export function runInstalled(
  path: string,
  args: readonly string[],
  options?: { capture?: boolean; env?: NodeJS.ProcessEnv },
): Promise<ProgramResult> {
  return runProgram(process.execPath, [`node_modules/${path}`, ...args], options);
}
