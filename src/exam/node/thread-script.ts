import { promiseHooks } from 'node:v8';
import { isRecord } from '../../core/base/guards.ts';
import { type Program, ProgramError, type ProgramOutput } from '../core/program/protocol.ts';
import { type Script, ScriptProgram } from '../core/program/script-program.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { OUT_OF_MEMORY, watchBuffers } from './buffer-memory.ts';
import { readScript } from './script-file.ts';

/** A script as a program. Only for a thread, because it replaces parts of `process` and other globals. Throws a `BuildError`. */
export function loadScriptProgram(path: string): Program {
  const script = readScript(path);
  const consoles = new Map<NodeId, unknown>();
  let present: NodeId = '';
  let laterAt: string | undefined;
  const program = new ScriptProgram({
    ...script,
    load: (globals) => {
      consoles.set(present, globals.console);
      return script.load(globals);
    },
  });
  const holdsTooMuch = watchBuffers();
  let isInStep = false;
  const exit = process.exit.bind(process);
  // An error keeps the thread alive, and has the line of the call. Between steps, Node.js itself calls this to end the thread.
  process.exit = (code = 0): never => {
    if (!isInStep) exit(code);
    throw new ProgramError('program-fails', `exits with code ${code}`);
  };
  printWrites(() => consoles.get(present));
  watchLaterWork(script, (place) => (laterAt ??= place));
  const takeLater = (): string | undefined => {
    const place = laterAt;
    laterAt = undefined;
    return place;
  };
  return {
    step: (node, line, shouldLocate) => {
      present = node;
      takeLater();
      let output: ProgramOutput;
      try {
        isInStep = true;
        output = program.step(node, line, shouldLocate);
      } finally {
        isInStep = false;
      }
      // The end of the thread frees the memory, and the next thread fails at this same step.
      if (holdsTooMuch()) exit(OUT_OF_MEMORY);
      const place = takeLater();
      if (place === undefined) return output;
      const message = `leaves work for later at ${place}, but a step must be complete when it returns`;
      throw new ProgramError('program-fails', message, output.prints, false, { place });
    },
  };
}

/** Gives each line for standard output and standard error to the `console` of the present node. */
function printWrites(presentConsole: () => unknown): void {
  const write = (chunk: string | Uint8Array): boolean => {
    const target = presentConsole();
    const log = isRecord(target) ? target['log'] : undefined;
    for (const line of Buffer.from(chunk).toString().split(/\r?\n/)) {
      if (line !== '' && typeof log === 'function') Reflect.apply(log, target, [line]);
    }
    return true;
  };
  process.stdout.write = write;
  process.stderr.write = write;
}

/** Reports where the script asks for work after its step. The exam never pauses, so that work would not be done. */
function watchLaterWork(script: Script, report: (place: string) => void): void {
  const see = (): void => {
    const error = new Error('later');
    // A package may prepare things while it loads.
    const place = error.stack?.includes('node:internal/modules') === true ? undefined : script.placeOf(error);
    if (place !== undefined) report(place);
  };
  // Only the promise of `then` or `await` has a parent.
  promiseHooks.onInit((_, parent: unknown) => (parent === undefined ? undefined : see()));
  for (const name of ['queueMicrotask', 'setImmediate'] as const) {
    const apply = (real: (typeof globalThis)[typeof name], self: unknown, args: unknown[]): unknown => {
      see();
      return Reflect.apply(real, self, args);
    };
    Reflect.set(globalThis, name, new Proxy(globalThis[name], { apply }));
  }
}
