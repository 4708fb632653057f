import { errorMessage } from '../../core/base/errors.ts';
import { type Program, ProgramError, quoted } from '../core/program/protocol.ts';
import { scriptGlobals, ScriptProgram } from '../core/program/script-program.ts';
import { type CompileError, explainSyntaxError, META_NAME, stripTypes } from '../core/program/strip-types.ts';
import { firstWhere } from '../../core/base/first-where.ts';
import { AWAIT_NAME, LaterWork } from './later-work.ts';
import { placeInCode } from '../core/program/script-locator.ts';
import { addGuards } from './add-guards.ts';
import { BufferGuard, exposeVariables } from './buffer-guard.ts';
import { LineTracker, TRACKER_NAME } from './line-tracker.ts';
import { EndlessLoop, GUARD_NAME, RoundCounter } from './loop-guard.ts';
import { SOURCE_NAME } from './sandbox-protocol.ts';

/** Compiles the editor's code. An error names its line. Only the policy of the sandbox allows this. */
export function compileSource(source: string, nowMs = (): number => performance.now()): Program | CompileError {
  const stripped = stripTypes(source, SOURCE_NAME);
  if ('error' in stripped) return stripped;
  const [rounds, lines, buffers] = [new RoundCounter(nowMs), new LineTracker(), new BufferGuard()];
  const later = new LaterWork(() => placeAt(lines.line) ?? SOURCE_NAME);
  const own = {
    require: refuseImport,
    queueMicrotask: later.see,
    [AWAIT_NAME]: later.see,
    [GUARD_NAME]: rounds.count,
    [TRACKER_NAME]: lines,
    [META_NAME]: { url: `file:///${SOURCE_NAME}`, main: false },
    ...buffers.globals,
  };
  const compiled = compileGuarded(stripped.code, ['module', 'exports', ...Object.keys(own), ...scriptGlobals]);
  if ('error' in compiled) return compiled;
  const { run } = compiled;
  const program = new ScriptProgram({
    load: (globals) =>
      buffers.watchLoad(() => {
        const loaded = { exports: {} };
        const args = [loaded, loaded.exports, ...Object.values(own), ...scriptGlobals.map((name) => globals[name])];
        if (typeof run === 'function') Reflect.apply(run, undefined, args);
        lines.reset();
        return loaded.exports;
      }),
    placeOf: (error) => placeAt(error instanceof EndlessLoop ? error.line : lines.lineOf(error)),
    placeOfCode: (text) => placeInCode(SOURCE_NAME, String(run), text),
  });
  return {
    step: (node, line, shouldLocate) => {
      for (const guard of [rounds, lines]) guard.reset();
      buffers.beginStep(node);
      const { result, place } = later.watch(() => program.step(node, line, shouldLocate));
      if (place === undefined) return result;
      const message = `leaves work for later at ${place}, but a step must be complete when it returns`;
      throw new ProgramError('program-fails', message, result.prints, false, {
        place,
        details: 'Do the work at once, or call host.setTimer and do it in onTimer.',
      });
    },
  };
}

function compileGuarded(code: string, names: readonly string[]): { readonly run: unknown } | CompileError {
  // The inner function lets the code declare these names itself.
  const wrap = (body: string): string =>
    `(function(${names.join()}){(()=>{${body}\n})()})\n//# sourceURL=${SOURCE_NAME}`;
  try {
    evaluate(wrap(code));
  } catch (error) {
    const place = `${SOURCE_NAME}:${findLine(wrap(code), errorMessage(error))}`;
    return { error: `${place}: ${explainSyntaxError(error)}`, place };
  }
  try {
    return { run: evaluate(wrap(addGuards(code, true) + exposeVariables(code))) };
  } catch {
    // Tracking makes a block of each function's body, and a block may not declare a function twice.
    return { run: evaluate(wrap(addGuards(code, false) + exposeVariables(code))) };
  }
}

/** Unlike `Function`, it adds no lines before the code. */
const { eval: evaluate } = globalThis;

function refuseImport(name: string): never {
  throw new ProgramError('program-fails', `imports ${quoted(name)}, but the editor has only one file,`, [], false, {
    details: 'Put all code into this file.',
  });
}

function placeAt(line: number): string | undefined {
  return line === 0 ? undefined : `${SOURCE_NAME}:${line}`;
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
