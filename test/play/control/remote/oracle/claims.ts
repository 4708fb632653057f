import type { Span } from './true-run.ts';
import type { Passage } from './watch.ts';

/** A duration that a sentence gives for outages that touch this span. */
export interface Claim extends Span {
  readonly sentence: string;
  readonly lengthMs: number;
  readonly isLowerBound: boolean;
  /** The number of outages whose total it is. */
  readonly count: number;
  /** It is said of the longest outage that there was, and not only of the longest that the page saw. */
  readonly isLongest: boolean;
}

const ABOUT_OUTAGES =
  /no working leader|longest outage|saw (?:an|\d+) outage|writes stopped|stopped all writes|no new write could commit/i;
const DURATION = /(\d[\d,]*(?:\.\d+)?) (ms|s)\b/;

/** Returns the first duration in the text. */
export function readDuration(text: string): Pick<Claim, 'lengthMs' | 'isLowerBound'> | undefined {
  const match = DURATION.exec(text);
  if (match === null) return undefined;
  const [, figure = '', unit] = match;
  const lengthMs = Number(figure.replaceAll(',', '')) * (unit === 's' ? 1_000 : 1);
  return { lengthMs, isLowerBound: /at least/i.test(text.slice(0, match.index)) };
}

export function readClaims(passages: readonly Passage[]): readonly Claim[] {
  return passages.flatMap(({ fromMs, toMs, text }) =>
    text.split(/(?<=\.) /).flatMap((sentence) => {
      const duration = ABOUT_OUTAGES.test(sentence) ? readDuration(sentence) : undefined;
      if (duration === undefined) return [];
      const count = /\btwice\b/.test(sentence) ? 2 : Number(/(\d+) (?:times|outages)/.exec(sentence)?.[1] ?? 1);
      const isLongest = /longest outage(?! that the page saw)/.test(sentence);
      return { fromMs, toMs, sentence, ...duration, count, isLongest };
    }),
  );
}
