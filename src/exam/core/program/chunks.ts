import { isRecord } from '../../../core/base/guards.ts';
import type { Send } from './step.ts';

/** The field `done` of Figure 13, at any depth of a message. */
export function doneIn(body: unknown): boolean | undefined {
  if (!isRecord(body)) return undefined;
  return Object.entries(body)
    .map(([name, value]) => (typeof value === 'boolean' && /^(?:is_?)?done$/i.test(name) ? value : doneIn(value)))
    .find((isDone) => isDone !== undefined);
}

/** Many programs have `done` and never set it, so only both values show chunks. */
export function hasChunks(sends: readonly Send[]): boolean {
  const values = new Set(sends.filter(({ rpc }) => rpc.kind === 'snapshot').map(({ body }) => doneIn(body)));
  return values.has(true) && values.has(false);
}
