import type { LogEvent } from '../model/evidence.ts';

/** The fields of a line of a trace that tell who leads. */
export interface RoleLine extends Pick<LogEvent['change'], 'running' | 'term' | 'lostLeaderOf' | 'regainedLeaderOf'> {
  readonly time: number;
  readonly node: string;
  readonly role?: LogEvent['change']['role'] | 'unknown';
  readonly note?: string | undefined;
}

interface OpenLeadership {
  readonly term: number;
  /** When another member first doubted it, after the last sign that it lasted. */
  doubtedMs: number | undefined;
}

/**
 * Returns a line for each member that would still lead at the end of the trace, although the report does not name it as the leader.
 *
 * A leader that is killed logs nothing, so only the diagnosis can tell from all logs whether it still leads. If the diagnosis names
 * no leader, each leadership ends. Otherwise only the newest one lasts. The member may still run, so its role becomes unknown. That
 * happens when another member loses it or is in a later term, or else at `endMs`.
 */
export function endOpenLeaderships(
  lines: readonly RoleLine[],
  hasLeaderAtEnd: boolean | undefined,
  endMs: number,
): readonly RoleLine[] {
  const open = new Map<string, OpenLeadership>();
  let newestTerm = 0;
  for (const line of lines.toSorted((one, other) => one.time - other.time)) {
    const { time, node, role, running, term = 0 } = line;
    for (const [leader, leadership] of open) {
      if (leader === node || line.regainedLeaderOf === leadership.term) leadership.doubtedMs = undefined;
      else if (line.lostLeaderOf === leadership.term || term > leadership.term) leadership.doubtedMs ??= time;
    }
    if (role === 'leader') {
      newestTerm = line.term ?? newestTerm;
      open.set(node, { term: newestTerm, doubtedMs: undefined });
    } else if (role !== undefined || running !== undefined) open.delete(node);
  }
  return [...open]
    .filter(([, { term }]) => hasLeaderAtEnd === false || term < newestTerm)
    .map(([node, { doubtedMs = endMs }]): RoleLine => {
      return { time: doubtedMs, node, role: 'unknown', note: 'The logs do not show that it still leads' };
    });
}
