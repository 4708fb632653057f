import { uptime } from 'node:os';

/** A process id in a file from before the last start of the machine can belong to another process by now. */
export function isBeforeBoot(timeMs: number): boolean {
  return timeMs < Date.now() - uptime() * 1_000;
}
