import { runCommandLine } from '../../src/cli/command-line.ts';
import type { CommandResult } from './run-whitewater.ts';

/** Runs a command in this process, which is faster than a process of its own. Its version is 1.2.3. */
export async function runInProcess(args: readonly string[], input: string | Uint8Array = ''): Promise<CommandResult> {
  let out = '';
  let note = '';
  const code = await runCommandLine(args, '1.2.3', {
    out: (text) => {
      out += text;
    },
    note: (text) => {
      note += text;
    },
    dim: (text) => text,
    progress: () => undefined,
    readInput: () => Promise.resolve(typeof input === 'string' ? new TextEncoder().encode(input) : input),
  });
  return { code, out, note };
}
