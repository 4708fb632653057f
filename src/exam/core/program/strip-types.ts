import { transform } from 'sucrase';
import { errorMessage } from '../../../base/errors.ts';
import { isRecord } from '../../../base/guards.ts';
import { oneLine } from '../../../base/text.ts';

/** `place` is the file and the line: `raft.ts:12`. */
export interface CompileError {
  readonly error: string;
  readonly place?: string;
}

/** Turns a module in TypeScript or JavaScript into CommonJS. Every line keeps its number. */
export function stripTypes(source: string, name: string): { readonly code: string } | CompileError {
  try {
    return { code: transform(source, { transforms: ['typescript', 'imports'], disableESTransforms: true }).code };
  } catch (error) {
    const place = isRecord(error) && isRecord(error['loc']) ? error['loc']['line'] : undefined;
    const line = typeof place === 'number' ? `:${place}` : '';
    return {
      error: `${name}${line}: ${oneLine(errorMessage(error).replace(/ \(\d+:\d+\)$/, ''))}`,
      place: name + line,
    };
  }
}
