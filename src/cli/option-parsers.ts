import { InvalidArgumentError } from 'commander';

/** Parses the argument of an option. */
export function parsePositiveInteger(text: string): number {
  const number = Number(text);
  if (/^\d+$/.test(text) && Number.isSafeInteger(number) && number > 0) return number;
  throw new InvalidArgumentError('It must be a whole number above 0.');
}

/** Returns a parser for a range of timeouts in milliseconds, such as 150-300, that ends at `maxMs` at most. */
export function parseTimeoutRange(maxMs: number): (text: string) => { readonly min: number; readonly max: number } {
  return (text) => {
    const match = /^(\d+)-(\d+)$/.exec(text);
    // No timer is shorter than a millisecond.
    const [min, max] = [Math.max(1, Number(match?.[1])), Number(match?.[2])];
    if (min <= max && max <= maxMs) return { min, max };
    throw new InvalidArgumentError('It must be a range such as 150-300.');
  };
}

/** Returns a parser for a whole number from 1 to `max`. */
export function parseUpTo(max: number): (text: string) => number {
  return (text) => {
    const number = parsePositiveInteger(text);
    if (number <= max) return number;
    throw new InvalidArgumentError(`It must be at most ${max}.`);
  };
}

/** Reads `2` as `n2`, as the playground does. Leaves other names as they are. */
export function expandNodeNumber(text: string): string {
  return /^[1-9]\d*$/.test(text) ? `n${text}` : text;
}
