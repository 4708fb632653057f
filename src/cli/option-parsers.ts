import { InvalidArgumentError } from 'commander';

/** Parses the argument of an option. */
export function parsePositiveInteger(text: string): number {
  const number = Number(text);
  if (/^\d+$/.test(text) && Number.isSafeInteger(number) && number > 0) return number;
  throw new InvalidArgumentError('It must be a whole number above 0.');
}
