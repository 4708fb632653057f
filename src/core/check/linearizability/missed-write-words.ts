import { shown } from '../../base/text.ts';
import type { Operation } from '../../kv/command.ts';
import { nameOperation } from '../../timeline/describe/name-operation.ts';

/** Adds the write that a read has missed, if there is one, to the description of a violation of linearizability. */
export function withMissedWrite(description: string, write: Operation | undefined): string {
  if (write === undefined) return description;
  return `${description} A read missed ${nameOperation(write, shown)}, which was acknowledged before the read began.`;
}
