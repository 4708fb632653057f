import { capitalize } from '../../../core/base/text.ts';

/** A part of a title. It is spelled as in the middle of a sentence, so it fits any position. */
export interface Clause {
  readonly text: string;
  /** It has the same spelling at the start of a title, as the name of a node, device, region or key does. */
  readonly isVerbatim: boolean;
}

/** `the network is repaired`. */
export function plainClause(text: string): Clause {
  return { text, isVerbatim: false };
}

/** For a text that starts with a name: `n1 is killed`. */
export function namedClause(text: string): Clause {
  return { text, isVerbatim: true };
}

/** Leaves out the clauses that are undefined. Without any clause, the text is empty. */
export function joinClauses(
  separator: '; ' | ': ' | ', and ' | ' and ',
  ...all: readonly (Clause | undefined)[]
): Clause {
  const clauses = all.filter((clause) => clause !== undefined);
  return { text: clauses.map(({ text }) => text).join(separator), isVerbatim: clauses[0]?.isVerbatim === true };
}

export function formatTitle({ text, isVerbatim }: Clause): string {
  return isVerbatim ? text : capitalize(text);
}

/** A clause with the moment of what it names. */
export interface TimedClause {
  readonly clause: Clause;
  readonly atUs: number;
  /** How it goes on if it comes directly after that other clause: `, and n2 takes over`. */
  readonly sequel?: { readonly after: TimedClause; readonly text: string };
}

/** Joins clauses in the order of their moments. Those of one moment keep their order. */
export function joinInOrder(all: readonly TimedClause[]): Clause | undefined {
  const sorted = all.toSorted((one, other) => one.atUs - other.atUs);
  const texts = sorted.map(({ clause, sequel }, place) => {
    if (place === 0) return clause.text;
    return sequel !== undefined && sequel.after === sorted[place - 1] ? sequel.text : `; ${clause.text}`;
  });
  return sorted[0] && { text: texts.join(''), isVerbatim: sorted[0].clause.isVerbatim };
}

/** Two clauses that read as one if nothing happened between them. */
export function linkClauses(first: TimedClause, link: string, second: TimedClause): readonly TimedClause[] {
  return [first, { ...second, sequel: { after: first, text: link + second.clause.text } }];
}
