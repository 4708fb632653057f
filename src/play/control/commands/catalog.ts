import { closestWord } from '../../../core/base/closest-word.ts';
import { CommandParseError, passOver, truncate, type Word } from './arguments.ts';
import { type CommandRecord, inPage } from './command-record.ts';
import { type Choice, offerWords } from './offers.ts';
import { printType } from './printed-words.ts';
import { byHandCommands } from './records/by-hand.ts';
import { dataCommands } from './records/data.ts';
import { membershipCommands } from './records/membership.ts';
import { networkCommands } from './records/network.ts';
import { nodeCommands } from './records/nodes.ts';
import { machineCommands } from './records/machines.ts';
import { regionCommands } from './records/regions.ts';
import { runCommands } from './records/runs.ts';
import { timeCommands } from './records/time.ts';
import { loadCommand } from './records/load.ts';

/** It is defined here, because it reads the list of all commands. */
const helpCommand: CommandRecord = {
  name: 'help',
  usage: 'help [COMMAND]',
  example: 'help cut',
  summary: 'list the commands, or explain one',
  aliases: ['?'],
  group: 'help',
  places: [...inPage, 'shell'],
  parse: (given) => {
    const [topic, ...more] = given.words;
    if (topic === undefined) return { type: 'help', topic: undefined };
    const record = findCommand(topic.text);
    if (record === undefined) throw new CommandParseError(describeUnknownCommand(topic.text));
    passOver(given, more);
    return { type: 'help', topic: record.name };
  },
  print: printType('help', ({ topic }) => [topic]),
  complete: (typing) => {
    const topics = listByName().map(({ name, summary }): Choice => [name, summary]);
    return typing.named.length === 0 ? offerWords(typing, topics) : [];
  },
};

/** All commands, in reading order. A new command is a record in one of these lists. */
export const commandRecords: readonly CommandRecord[] = [
  ...dataCommands,
  ...nodeCommands,
  ...membershipCommands,
  ...networkCommands,
  ...byHandCommands,
  ...machineCommands,
  ...regionCommands,
  ...timeCommands,
  loadCommand,
  ...runCommands,
  helpCommand,
];

/** Finds a command by its name or alias, ignoring case. */
export function findCommand(word: string): CommandRecord | undefined {
  const lower = word.toLowerCase();
  return commandRecords.find(({ name, aliases }) => name === lower || aliases?.includes(lower) === true);
}

/** One record for each name. */
export function listByName(): readonly CommandRecord[] {
  return commandRecords.filter((record) => commandRecords.find(({ name }) => name === record.name) === record);
}

/** The command of a verb, and then the second meanings of its verbs: `drop 10%` and `drop 1>2`. */
export function listMeanings(verb: string): readonly CommandRecord[] {
  const first = findCommand(verb);
  return commandRecords.filter(({ name }) => findCommand(name) === first);
}

/** Finds the command that a line starts with, and its arguments. `x=5` is a `set` without the verb. */
export function findCommandOfLine(
  line: readonly Word[],
): { readonly record: CommandRecord; readonly words: readonly Word[] } | undefined {
  const [first, second] = line;
  const isAssignment = second?.text === '=' && !second.quoted;
  const verb = isAssignment ? 'set' : first?.quoted === false ? first.text.toLowerCase() : '';
  const words = isAssignment ? line : line.slice(1);
  const record =
    commandRecords.find(({ name, claims }) => name === verb && claims?.(words) === true) ?? findCommand(verb);
  return record && { record, words };
}

/** The names of all commands, and then their aliases. */
export function listVerbs(): readonly string[] {
  return [...commandRecords.map(({ name }) => name), ...commandRecords.flatMap(({ aliases = [] }) => aliases)];
}

/** Sorts the entries of a help text into their groups, in the order in which these first appear. */
export function groupCommands<Entry extends { readonly group: string }>(
  entries: readonly Entry[],
): readonly (readonly [group: string, entries: readonly Entry[]])[] {
  const groups = new Set(entries.map(({ group }) => group));
  return [...groups].map((group) => [group, entries.filter((entry) => entry.group === group)]);
}

export function describeUnknownCommand(word: string): string {
  const meant = closestWord(word, listVerbs());
  const hint = meant === undefined ? 'Type help to list the commands.' : `Did you mean ${meant}?`;
  return `Unknown command “${truncate(word)}”. ${hint}`;
}
