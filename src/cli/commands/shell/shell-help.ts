import { commandRecords, findCommand } from '../../../cluster/commands/catalog.ts';
import { completeLine } from '../../../cluster/commands/complete.ts';
import type { Members } from '../../connection.ts';

const shellRecords = commandRecords.filter(({ places }) => places.includes('shell'));

/** The commands that the playground does not have. */
export const ownCommands = [
  { name: 'keys', usage: 'keys [PREFIX]', summary: 'list the keys that start with a text' },
  { name: 'status', usage: 'status', summary: 'show the state of all nodes' },
  { name: 'exit', usage: 'exit', summary: 'end the shell' },
] as const;

interface HelpRow {
  readonly usage: string;
  readonly summary: string;
}

/** Help on all commands of the shell, or on one of them. Empty if the shell cannot run it. */
export function helpRows(topic: string | undefined): readonly HelpRow[] {
  if (topic === undefined) return [...shellRecords, ...ownCommands].map(({ usage, summary }) => ({ usage, summary }));
  const record = shellRecords.find(({ name }) => name === topic);
  if (record === undefined) return [];
  return [[record.usage, record.summary] as const, ...(record.options ?? [])].map(([usage, summary]) => ({
    usage,
    summary,
  }));
}

/** One indented line for each group of commands. */
export function listVerbs(): string {
  const all = [...shellRecords, ...ownCommands.map(({ name }) => ({ name, group: 'shell only' }))];
  const groups = [...new Set(all.map(({ group }) => group))];
  const width = Math.max(...groups.map(({ length }) => length));
  const verbsOf = (group: string): string => all.flatMap((one) => (one.group === group ? [one.name] : [])).join(', ');
  return groups.map((group) => `  ${group.padEnd(width)}  ${verbsOf(group)}`).join('\n');
}

export function completeShellLine(line: string, { members, leader }: Members): string[] {
  const nodes = members.map(({ node }) => node);
  const offered = completeLine(line, nodes, { leader: leader ?? undefined }).map((one) => one.line);
  const own = ownCommands.map(({ name }) => name).filter((name) => line !== '' && name.startsWith(line));
  return [...offered.filter((one) => findCommand(one.split(/\s/)[0] ?? '')?.places.includes('shell')), ...own];
}
