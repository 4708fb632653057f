import type { Command } from 'commander';

// Spellings that people know from other programs, or from the playground.

const LEADING_OPTION = /^--(?:json$|(?:url|config|token-file|ca|cert|key|endpoints?|token|host|port)(?:=|$))/;

/** Rewrites `version`, `-v`, and options of clients that stand before the command. */
export function normalizeArguments(args: readonly string[]): readonly string[] {
  if (args[0] === 'version' || args[0] === '-v') return ['--version'];
  let at = 0;
  for (let word = args[0] ?? ''; LEADING_OPTION.test(word); word = args[at] ?? '') {
    at += word === '--json' || word.includes('=') ? 1 : 2;
  }
  // `member` is the only command with subcommands.
  const end = at + (args[at] === 'member' ? 2 : 1);
  return [...args.slice(at, end), ...args.slice(0, at), ...args.slice(end)];
}

/** Returns advice for a word that `command` does not know, where the most similar name would mislead. */
export function findHint(command: Command, words: readonly string[]): string | undefined {
  if (command.parent === null) {
    return words[0] === 'learn' ? 'Learn is a part of the playground. Open that with whitewater play.' : undefined;
  }
  const has = (name: string): boolean => command.options.some(({ long }) => long === name);
  if (!has('--url')) return undefined;
  const unknown = words.map((word) => word.replace(/=.*/s, '')).find((word) => word.startsWith('--') && !has(word));
  switch (unknown ?? '') {
    case '--endpoint':
    case '--endpoints':
    case '--host':
    case '--port':
      return 'Name the nodes with --url HOST:PORT, with commas between several.';
    case '--token':
      return 'Set WHITEWATER_TOKEN or use --token-file, because other users of a machine can read command lines.';
    case '--prefix':
      return 'To list the keys that start with a prefix, run whitewater keys PREFIX.';
    default:
      return undefined;
  }
}

/** Commander would read `-only=x`, as Go spells options, as an output with the name `nly=x`. */
export function refuseJoinedOutput(command: Command, words: readonly string[]): void {
  const takesValue = (word = ''): boolean =>
    command.options.some(({ short, long, required }) => required && [short, long].includes(word));
  const joined = words.find((word, at) => /^-o./.test(word) && !takesValue(words[at - 1]));
  if (joined !== undefined && takesValue('-o')) command.error(`error: unknown option '${joined}'`);
}
