import type { Log, TypedLogs, TypedLogsNode } from './typed-logs.ts';
import { judgeFirstRow } from './read-headings.ts';

/** Writes typed logs as `readLogs` reads them. */
export function printLogs({ nodes }: TypedLogs): string {
  const kind = judgeFirstRow(nodes.map(({ name, log }) => ({ name, numbers: log })));
  const isLikeIndexes = kind === 'indexes' || kind === 'unclear';
  return nodes.map((node, place) => printNode(node, place === 0 && isLikeIndexes)).join('\n');
}

function printNode({ name, log, isDown, isLeader, term, commitIndex }: TypedLogsNode, isList: boolean): string {
  const facts = [
    ...(isLeader === true ? ['leader'] : []),
    ...(term === undefined ? [] : [`term ${term}`]),
    ...(commitIndex === undefined ? [] : [`commit ${commitIndex}`]),
  ];
  return `${name}${facts.length > 0 ? ` (${facts.join(', ')})` : ''}: ${printLog(log, isList)}${isDown ? ' down' : ''}`;
}

function printLog(log: Log | undefined, isList: boolean): string {
  if (log === undefined) return '?';
  if (log.length === 0) return '-';
  // A lone 12 could be two entries.
  return isList || (log.length === 1 && log.join().length > 1) ? `[${log.join(' ')}]` : log.join(' ');
}
