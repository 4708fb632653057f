import { runCommandLine } from '../../src/cli/command-line.ts';
import type { CommandResult } from './run-whitewater.ts';

const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Runs a command in this process, which is faster than a process of its own. Its version is 1.2.3. With `columns`, it writes to a terminal of that width. */
export async function runInProcess(
  args: readonly string[],
  input: string | Uint8Array = '',
  columns?: number,
): Promise<CommandResult> {
  let out = '';
  let note = '';
  const listeners = new Set(STOP_SIGNALS.flatMap((signal) => process.listeners(signal)));
  const code = await runCommandLine(args, '1.2.3', {
    out: (text) => {
      out += text;
    },
    note: (text) => {
      note += text;
    },
    dim: (text) => text,
    columns,
    progress: () => undefined,
    readInput: () => Promise.resolve(typeof input === 'string' ? new TextEncoder().encode(input) : input),
  });
  // A command listens until its process ends.
  for (const signal of STOP_SIGNALS) {
    for (const listener of process.listeners(signal)) if (!listeners.has(listener)) process.off(signal, listener);
  }
  return { code, out, note };
}

/** Runs a client of a cluster in this process, without the user's settings and with these variables. Calls must not overlap. */
export async function runClient(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<CommandResult> {
  const names = ['WHITEWATER_URL', 'WHITEWATER_TOKEN', ...Object.keys(env)];
  const before = { ...process.env };
  const setVariables = (values: NodeJS.ProcessEnv): void => {
    for (const name of names) {
      if (values[name] === undefined) delete process.env[name];
      else process.env[name] = values[name];
    }
  };
  setVariables(env);
  return runInProcess(args).finally(() => setVariables(before));
}
