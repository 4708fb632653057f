import type { Log, Position } from './position.ts';

/** Writes a position as `readLogs` reads it. */
export function printLogs({ nodes }: Position): string {
  return nodes.map(({ name, log, isDown }) => `${name}: ${printLog(log)}${isDown ? ' down' : ''}`).join('\n');
}

function printLog(log: Log | undefined): string {
  if (log === undefined) return '?';
  if (log.length === 0) return '-';
  // A lone 12 could be two entries.
  return log.length === 1 && log.join().length > 1 ? `[${log.join()}]` : log.join(' ');
}
