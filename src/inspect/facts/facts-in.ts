import type { LogFile } from '../model/evidence.ts';
import type { Fact, Server } from '../model/fact.ts';
import type { FactsByLine } from './read-facts.ts';

/** Returns the facts of one type in a log, in their order. */
export function* factsIn<Type extends Fact['type']>(
  { lines }: LogFile,
  facts: FactsByLine,
  type: Type,
): Generator<Extract<Fact, { readonly type: Type }>> {
  const isWanted = (fact: Fact): fact is Extract<Fact, { readonly type: Type }> => fact.type === type;
  if (facts.size === 0) return;
  for (const line of lines) for (const fact of facts.get(line)?.facts ?? []) if (isWanted(fact)) yield fact;
}

/** Returns the last names that the writer of a log gives itself. */
export function ownNamesIn(log: LogFile, facts: FactsByLine): Server {
  let own: Server = {};
  for (const { id = own.id, name = own.name, address = own.address } of factsIn(log, facts, 'self')) {
    own = { id, name, address };
  }
  return own;
}
