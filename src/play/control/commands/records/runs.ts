import { type Arguments, CommandParseError, quoteWord, usageError, withoutArguments } from '../arguments.ts';
import type { Command } from '../command.ts';
import { type CommandRecord, inPage } from '../command-record.ts';
import { printType } from '../printed-words.ts';
import { resetCommand } from './reset.ts';

const common = { group: 'runs', places: inPage } as const;

export const runCommands: readonly CommandRecord[] = [
  {
    name: 'undo',
    usage: 'undo',
    example: 'undo',
    summary: 'undo the last action that can be undone',
    ...common,
    parse: withoutArguments({ type: 'undo' }),
    print: printType('undo'),
  },
  {
    name: 'branch',
    usage: 'branch [SECONDS]',
    example: 'branch 1.234',
    summary: 'continue from the moment shown, or from another one, as a new run',
    group: 'runs',
    places: ['simulator'],
    parse: parseBranch,
    print: printType('branch', ({ atUs }) => (atUs === undefined ? [] : [atUs / 1_000_000])),
  },
  {
    name: 'runs',
    usage: 'runs',
    example: 'runs',
    summary: 'list the saved runs and the recordings of real clusters',
    ...common,
    parse: withoutArguments({ type: 'runs' }),
    print: printType('runs'),
  },
  {
    name: 'fuzz',
    usage: 'fuzz',
    example: 'fuzz',
    summary: 'look for bugs with random runs',
    aliases: ['hunt'],
    ...common,
    parse: withoutArguments({ type: 'fuzz' }),
    print: printType('fuzz'),
  },
  resetCommand,
  {
    name: 'attach',
    usage: 'attach ADDRESS [TOKEN]',
    example: 'attach 127.0.0.1:4101',
    summary: 'show and control a real cluster',
    ...common,
    parse: parseAttach,
    print: printType('attach', ({ address, token }) =>
      [address, token].map((text) => (text === undefined ? undefined : quoteWord(text))),
    ),
  },
  {
    name: 'detach',
    usage: 'detach',
    example: 'detach',
    summary: 'return to the playground’s own cluster',
    group: 'runs',
    places: ['real-cluster'],
    parse: withoutArguments({ type: 'detach' }),
    print: printType('detach'),
  },
];

/** The moment is in virtual seconds, as the clock shows it. */
function parseBranch(given: Arguments): Command {
  const [moment, more] = given.words;
  if (moment === undefined) return { type: 'branch', atUs: undefined };
  const match = /^(\d{1,9}(?:\.\d{1,6})?)s?$/i.exec(moment.text);
  if (match === null && /^-?\d+(?:\.\d+)?s?$/i.test(moment.text)) {
    throw new CommandParseError('A moment is a number of seconds from 0 to 999,999,999, with at most six decimals.');
  }
  if (match === null || more !== undefined) throw usageError(given, 'takes a moment in seconds, such as 1.234');
  return { type: 'branch', atUs: Math.round(Number(match[1]) * 1_000_000) };
}

function parseAttach(given: Arguments): Command {
  const [address, token, more] = given.words;
  if (address === undefined || more !== undefined) {
    throw usageError(given, 'needs the address of a node, and its token if it has one');
  }
  return { type: 'attach', address: address.text, token: token?.text };
}
