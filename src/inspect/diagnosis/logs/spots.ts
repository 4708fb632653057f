import { quoteLine } from '../../model/quote-line.ts';
import type { LogLine } from '../../model/evidence.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import type { Quote } from '../../model/answer.ts';
import { type Phrase, say } from '../../model/phrase.ts';

/** A line in the log of a server. */
export interface Spot {
  readonly path: string;
  readonly line: LogLine;
  readonly message: KnownMessage | undefined;
  /** Grows from line to line of one server. */
  readonly order: number;
  /** The time of the line, or of the last one before it that has one. NaN without any, so that every comparison fails. */
  readonly ms: number;
}

/** Lines that say the same. */
export interface Run {
  readonly first: Spot;
  readonly last: Spot;
  readonly count: number;
}

export function extend(run: Run | undefined, spot: Spot): Run {
  return { first: run?.first ?? spot, last: spot, count: (run?.count ?? 0) + (run?.last === spot ? 0 : 1) };
}

const MAX_QUOTES = 4;

export function quote(...sources: readonly (Spot | Run | undefined)[]): readonly Quote[] {
  const runs = sources.flatMap((source) =>
    source === undefined ? [] : 'last' in source ? source : extend(undefined, source),
  );
  return [...new Map(runs.map((run) => [run.last.line, run])).values()]
    .slice(0, MAX_QUOTES)
    .map(({ last, count }) => quoteLine(last.path, last.line, count));
}

/** Puts words before the time of a line: ` at 11:04:02`. Empty if it has none. */
export function when(words: string, { line }: Spot): Phrase {
  return line.time === undefined ? [] : [`${words} ${line.time.clock}`];
}

const DAY_MS = 86_400_000;

/** Like {@link when}, with the days that have passed until `end`. */
export function since(words: string, spot: Spot, end: Spot): Phrase {
  const days = Math.floor((end.ms - spot.ms) / DAY_MS);
  return say`${when(words, spot)}${days > 0 && say` (${days} ${[days === 1 ? 'day' : 'days']} before the log ends)`}`;
}
