import { capitalize } from '../../../core/base/text.ts';
import { commandRecords, findCommand, groupCommands } from '../../../play/control/commands/catalog.ts';
import { completeLine } from '../../../play/control/commands/complete.ts';
import type { Members } from '../../client/connection.ts';

const shellRecords = commandRecords.filter(({ places }) => places.includes('shell'));

/** The commands that the playground does not have. */
export const ownCommands = [
  { name: 'keys', usage: 'keys [PREFIX]', summary: 'list the keys that start with a prefix' },
  { name: 'status', usage: 'status', summary: 'show the state of all nodes' },
  { name: 'exit', usage: 'exit', summary: 'end the shell' },
] as const;

const allCommands = [...shellRecords, ...ownCommands.map((command) => ({ ...command, group: 'shell only' }))];

interface HelpRow {
  readonly usage: string;
  readonly summary: string;
  /** Only in the list of all commands. */
  readonly group?: string;
}

/** Help on all commands of the shell, or on one of them. Empty if the shell cannot run it. */
export function helpRows(topic: string | undefined): readonly HelpRow[] {
  if (topic === undefined) return allCommands.map(({ usage, summary, group }) => ({ usage, summary, group }));
  const record = shellRecords.find(({ name }) => name === topic);
  if (record === undefined) return [];
  return [[record.usage, record.summary] as const, ...(record.options ?? [])].map(([usage, summary]) => ({
    usage,
    summary,
  }));
}

/** The rows in two columns, with a heading for each group. */
export function formatHelp(rows: readonly HelpRow[]): string {
  const width = Math.max(...rows.map(({ usage }) => usage.length));
  const sections = groupCommands(rows.map((row) => ({ group: '', ...row }))).map(([group, members]) => {
    const lines = members.map(({ usage, summary }) => `  ${usage.padEnd(width)}  ${summary}\n`).join('');
    return group === '' ? lines : `${capitalize(group)}:\n${lines}`;
  });
  return sections.join('\n');
}

/** One indented line for each group of commands. */
export function listVerbs(): string {
  const groups = groupCommands(allCommands);
  const width = Math.max(...groups.map(([group]) => group.length));
  return groups
    .map(([group, members]) => `  ${group.padEnd(width)}  ${members.map(({ name }) => name).join(', ')}`)
    .join('\n');
}

export function completeShellLine(line: string, { members, leader }: Members): string[] {
  const nodes = members.map(({ node }) => node);
  const offered = completeLine(line, nodes, { leader: leader ?? undefined }).map((one) => one.line);
  const own = ownCommands.map(({ name }) => name).filter((name) => line !== '' && name.startsWith(line));
  return [...offered.filter((one) => findCommand(one.split(/\s/)[0] ?? '')?.places.includes('shell')), ...own];
}
