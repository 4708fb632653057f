import type { Fact, FactPattern } from '../model/fact.ts';

/** A row for lines whose words alone tell the facts. */
export function rowOfWords(words: readonly string[], ...facts: readonly Fact[]): FactPattern {
  return { words, read: () => facts };
}

/** A row for lines that match `pattern`. `read` gets its groups and the line. */
export function rowOfPattern(
  words: readonly string[],
  pattern: RegExp,
  read: (groups: readonly (string | undefined)[], text: string) => readonly Fact[],
): FactPattern {
  return {
    words,
    read: (text) => {
      const match = pattern.exec(text);
      return match === null ? [] : read(match.slice(1), text);
    },
  };
}

export function toNumber(digits: string | undefined): number | undefined {
  return digits === undefined ? undefined : Number(digits);
}

/** Names a server whose ID is a number, which would read as a count in a sentence. */
export const nameServer = (id = ''): string => `server ${id}`;
