import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { root } from '../root.mjs';
import { isStopping, onStop, StoppedError } from './stop.mjs';

/** @type {Map<import('node:child_process').ChildProcess, NodeJS.Signals>} each with the signal that stops it */
const running = new Map();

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
 * @param {string} command
 * @param {readonly string[]} args
 * @param {{ capture?: boolean, cwd?: string, env?: NodeJS.ProcessEnv, shell?: boolean, stopSignal?: NodeJS.Signals }} [options]
 *   `capture` collects the output
 * @returns {Promise<{ ok: boolean, output: string }>} `ok` is also false if the program could not be started
 */
export function runProgram(command, args, options = {}) {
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
    const collect = (/** @type {string} */ text) => {
      output += text;
    };
    child.stdout?.setEncoding('utf8').on('data', collect);
    child.stderr?.setEncoding('utf8').on('data', collect);
    const end = (/** @type {boolean} */ ok) => {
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
 * @param {string} path below node_modules
 * @param {readonly string[]} args
 * @param {{ capture?: boolean, env?: NodeJS.ProcessEnv }} [options]
 * @returns {Promise<{ ok: boolean, output: string }>}
 */
export function runInstalled(path, args, options) {
  return runProgram(process.execPath, [`node_modules/${path}`, ...args], options);
}
