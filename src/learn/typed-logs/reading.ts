import { oneLine } from '../../core/base/text.ts';
import type { Facts, Statement } from './read-facts.ts';
import type { LogLine } from './read-log-line.ts';

/** A node with the number of its line, from 1. */
export type TypedNode = LogLine & { readonly line: number };
export type TypedStatement = Statement & { readonly line: number; readonly text: string };

/** What a text says, before it is checked as a whole. The readers of lines and of JSON fill it. */
export interface Reading {
  readonly nodes: TypedNode[];
  readonly statements: TypedStatement[];
  readonly notes: string[];
  /** The first number in a row of indexes. */
  firstIndex: number;
}

/** Ends the reading at the first error. `readLogs` returns its message. */
export class Refusal extends Error {}

export function refuse(line: number, message: string): never {
  throw new Refusal(`Line ${line}: ${message}`);
}

/** A part of the text, for a note or a refusal. */
export function quote(text: string): string {
  return `“${oneLine(text.replaceAll(/\s+/g, ' ').trim(), 40)}”`;
}

const FACT_NAMES = [
  ['term', 'current terms'],
  ['commitIndex', 'commit indexes'],
  ['role', 'roles'],
] as const;

/** Joins what several places say about one node, and refuses a contradiction. */
export function joinFacts(line: number, all: readonly Facts[]): Facts {
  for (const [key, name] of FACT_NAMES) {
    const [one, other] = new Set(all.flatMap((facts) => facts[key] ?? []));
    if (other !== undefined) refuse(line, `one node has two ${name}, ${one} and ${other}.`);
  }
  const joined: Facts = {};
  for (const facts of all) Object.assign(joined, facts);
  return joined;
}
