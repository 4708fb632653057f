import type { Log, Position, PositionNode } from './position.ts';

/** Writes a position as `readLogs` reads it. */
export function printLogs({ nodes }: Position): string {
  return nodes.map(printNode).join('\n');
}

function printNode({ name, log, isDown, isLeader, term, commitIndex }: PositionNode): string {
  const facts = [
    ...(isLeader === true ? ['leader'] : []),
    ...(term === undefined ? [] : [`term ${term}`]),
    ...(commitIndex === undefined ? [] : [`commit ${commitIndex}`]),
  ];
  return `${name}${facts.length > 0 ? ` (${facts.join(', ')})` : ''}: ${printLog(log)}${isDown ? ' down' : ''}`;
}

function printLog(log: Log | undefined): string {
  if (log === undefined) return '?';
  if (log.length === 0) return '-';
  // A lone 12 could be two entries.
  return log.length === 1 && log.join().length > 1 ? `[${log.join()}]` : log.join(' ');
}
