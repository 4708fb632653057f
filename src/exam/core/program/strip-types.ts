import { transform } from 'sucrase';
import { errorMessage } from '../../../core/base/errors.ts';
import { isRecord } from '../../../core/base/guards.ts';
import { oneLine } from '../../../core/base/text.ts';

/** `place` is the file and the line: `raft.ts:12`. */
export interface CompileError {
  readonly error: string;
  readonly place?: string;
}

/** The name under which stripped code expects `import.meta`. */
export const META_NAME = '__importMeta';

/** Turns a module in TypeScript or JavaScript into CommonJS. Every line keeps its number. */
export function stripTypes(source: string, name: string): { readonly code: string } | CompileError {
  const dot = findOpenDot(source);
  if (dot !== undefined) {
    const place = `${name}:${source.slice(0, dot).split('\n').length}`;
    return { error: `${place}: A name is missing after the dot.`, place };
  }
  try {
    const code = toCommonJs(source);
    const namespace = findLostNamespace(source, code);
    if (namespace === undefined) return { code: replaceMeta(code) };
    const place = `${name}:${source.slice(0, namespace).split('\n').length}`;
    return { error: `${place}: A namespace with values is not supported. Use an object or plain constants.`, place };
  } catch (error) {
    const place = isRecord(error) && isRecord(error['loc']) ? error['loc']['line'] : undefined;
    const line = typeof place === 'number' ? `:${place}` : '';
    return {
      error: `${name}${line}: ${oneLine(errorMessage(error).replace(/ \(\d+:\d+\)$/, ''))}`,
      place: name + line,
    };
  }
}

/** A parser notices an unfinished `this.host.` only in a later line. Returns the offset after such a dot. */
function findOpenDot(source: string): number | undefined {
  const ends = [...source.matchAll(/^[^/*\n]*[a-z)\]]\.$/gim)].map(({ 0: line, index }) => index + line.length);
  return ends.find((at) => {
    const parsesWith = (text: string): boolean =>
      withoutTypes(source.slice(0, at) + text + source.slice(at)) !== undefined;
    // The `this` of the next statement would pass for the name.
    const isWrong = /^(\s|\/\/.*$)*this\./my.test(source.slice(at)) || !parsesWith('');
    const isCode = !parsesWith('two names');
    return isWrong && isCode && parsesWith('name;');
  });
}

/** Explains a syntax error that the engine finds in stripped code, which is no module any more. */
export function explainSyntaxError(error: unknown): string {
  const message = errorMessage(error);
  return message.startsWith('await is only valid') ? 'await is not supported outside an async function.' : message;
}

function toCommonJs(source: string): string {
  return transform(source, { transforms: ['typescript', 'imports'], disableESTransforms: true }).code;
}

/** Returns undefined for a syntax error. */
function withoutTypes(source: string): string | undefined {
  try {
    return transform(source, { transforms: ['typescript'], disableESTransforms: true }).code;
  } catch {
    return undefined;
  }
}

/** Only in code does a stray operator cause an error. So strings and comments stay as they are. */
function replaceMeta(code: string): string {
  return code.replaceAll(/(?<![\w$])import\.meta\b/g, (words, at: number) =>
    withoutTypes(`${code.slice(0, at)}%%${code.slice(at)}`) === undefined ? META_NAME : words,
  );
}

function countDeclarations(source: string): number {
  const code = withoutTypes(source)?.replaceAll(/\/\*[^]*?\*\/|\/\/.*/g, '');
  return code?.match(/\b(?:const|let|var|function|class)\b/g)?.length ?? 0;
}

/** Sucrase removes each namespace like a type. Returns the offset of one that is in use, and declares values if it is read as a block. */
function findLostNamespace(source: string, code: string): number | undefined {
  const head = /\b(export\s+)?(declare\s+)?(?:namespace|module) +([\w$]+)[\w$.]*\s*\{/g;
  const openedFrom = (at: number): number =>
    countDeclarations(
      source.slice(0, at) + source.slice(at).replaceAll(head, (words) => (/\bdeclare\s/.test(words) ? words : ';{')),
    );
  return [...source.matchAll(head)].find(
    ({ 0: words, 1: exported, 3: name = '', index }) =>
      (exported !== undefined || code.includes(name)) && openedFrom(index) > openedFrom(index + words.length),
  )?.index;
}
