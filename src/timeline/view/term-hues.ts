import { OrderedMap } from 'immutable';

/** The number of hues. */
export const TERM_HUES = 8;

/** The most terms that keep their hue. Beyond it the first ones are dropped. */
export const MAX_COLORED_TERMS = 10_000;

export interface TermHues {
  /** The hue of each term, from 0, in the order in which the terms appeared. */
  readonly byTerm: OrderedMap<number, number>;
  /** All hues, the one that is unused for the longest time first. */
  readonly unused: readonly number[];
}

export const noTermHues: TermHues = {
  byTerm: OrderedMap(),
  unused: Array.from({ length: TERM_HUES }, (_, hue) => hue),
};

/** The hue of a term; undefined before any election. */
export function hueOf(term: number, { byTerm }: TermHues): number | undefined {
  return term <= 0 ? undefined : (byTerm.get(term) ?? (term - 1) % TERM_HUES);
}

/** Returns the colour of a term as a CSS value. */
export function termColor(term: number, hues: TermHues): string {
  const hue = hueOf(term, hues);
  return hue === undefined ? 'var(--ink-soft)' : `var(--term-${hue})`;
}

/**
 * Gives a term that appears for the first time the hue that is unused for the longest time and that no term of `shownTerms` has.
 * Those start with the most important one. If they have all hues, the new term shares the hue that comes last among them.
 */
export function colorTerm(hues: TermHues, term: number, shownTerms: readonly number[]): TermHues {
  if (term <= 0 || hues.byTerm.has(term)) return hues;
  const taken = new Set(shownTerms.flatMap((one) => hues.byTerm.get(one) ?? []));
  const hue = hues.unused.find((one) => !taken.has(one)) ?? [...taken].at(-1) ?? 0;
  const byTerm = hues.byTerm.set(term, hue);
  const oldest = byTerm.keySeq().first();
  return {
    byTerm: byTerm.size > MAX_COLORED_TERMS && oldest !== undefined ? byTerm.delete(oldest) : byTerm,
    unused: [...hues.unused.filter((one) => one !== hue), hue],
  };
}

/** Notes that a node left a term, so that the hue of that term counts as used until now. */
export function leaveTerm(hues: TermHues, term: number): TermHues {
  const hue = hues.byTerm.get(term);
  if (hue === undefined || hues.unused.at(-1) === hue) return hues;
  return { ...hues, unused: [...hues.unused.filter((one) => one !== hue), hue] };
}
