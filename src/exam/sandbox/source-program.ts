import { errorMessage } from '../../base/errors.ts';
import { type Program, ProgramError, quoted } from '../core/program/protocol.ts';
import { scriptGlobals, ScriptProgram } from '../core/program/script-program.ts';
import { type CompileError, stripTypes } from '../core/program/strip-types.ts';
import { firstWhere } from '../../timeline/view/outline.ts';
import { AWAIT_NAME, LaterWork } from './later-work.ts';
import { addGuards, EndlessLoop, GUARD_NAME, RoundCounter } from './loop-guard.ts';
import { SOURCE_NAME } from './sandbox-protocol.ts';

/** Compiles the editor's code. An error names its line. Only the policy of the sandbox allows this. */
export function compileSource(source: string): Program | CompileError {
  const stripped = stripTypes(source, SOURCE_NAME);
  if ('error' in stripped) return stripped;
  const names = ['module', 'exports', 'require', GUARD_NAME, AWAIT_NAME, 'queueMicrotask', ...scriptGlobals].join();
  // The inner function lets the code declare these names itself.
  const code = `(function(${names}){(()=>{${addGuards(stripped.code)}\n})()})\n//# sourceURL=${SOURCE_NAME}`;
  let run: unknown;
  try {
    run = evaluate(code);
  } catch (error) {
    const place = `${SOURCE_NAME}:${findLine(code, errorMessage(error))}`;
    return { error: `${place}: ${errorMessage(error)}`, place };
  }
  const rounds = new RoundCounter();
  const later = new LaterWork(placeOf);
  const program = new ScriptProgram({
    load: (globals) => {
      const loaded = { exports: {} };
      const own = [loaded, loaded.exports, refuseImport, rounds.count, later.see, later.see];
      const args = [...own, ...scriptGlobals.map((name) => globals[name])];
      if (typeof run === 'function') Reflect.apply(run, undefined, args);
      return loaded.exports;
    },
    placeOf,
  });
  return {
    step: (node, line) => {
      rounds.reset();
      const { result, place } = later.watch(() => program.step(node, line));
      if (place === undefined) return result;
      const message = `leaves work for later at ${place}, but a step must be complete when it returns`;
      throw new ProgramError('program-fails', message, result.prints, false, { place });
    },
  };
}

/** Unlike `Function`, it adds no lines before the code. */
const { eval: evaluate } = globalThis;

function refuseImport(name: string): never {
  throw new ProgramError('program-fails', `imports ${quoted(name)}, but the editor has only one file,`);
}

function placeOf(error: unknown): string | undefined {
  if (error instanceof EndlessLoop) return `${SOURCE_NAME}:${error.line}`;
  return error instanceof Error ? /\braft\.ts:\d+(?=:\d)/.exec(error.stack ?? '')?.[0] : undefined;
}

/** The types are gone, but the engine still finds a syntax error. It tells no line, so this looks for the shortest start that has it. */
function findLine(code: string, message: string): number {
  const lines = code.split('\n');
  const hasError = (count: number): boolean => {
    try {
      evaluate(lines.slice(0, count).join('\n'));
      return false;
    } catch (error) {
      return errorMessage(error) === message;
    }
  };
  return firstWhere(lines.length, hasError);
}
