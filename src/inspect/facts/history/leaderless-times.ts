import { commonTimes, compareClocks } from '../clocks.ts';
import type { LogEvent } from '../../model/evidence.ts';

/** The time without a leader before an election. */
export interface LeaderlessTime {
  readonly ms: number;
  /** The last leader fell silent, and the winner waited for its election timeout. `ms` leaves this time out. */
  readonly isAfterTimeout: boolean;
}

/** Returns the time without a leader before each election, by the path and line of the winner: `n1.log:12`. */
export function leaderlessTimes(events: readonly LogEvent[]): ReadonlyMap<string, LeaderlessTime> {
  const times = commonTimes(events, compareClocks(events));
  const inOrder = events
    .map((event, at) => ({ ...event, atMs: times[at] ?? 0 }))
    .sort((one, other) => one.atMs - other.atMs);
  const found = new Map<string, LeaderlessTime>();
  let leader: string | undefined;
  let steppedDownMs: number | undefined;
  /** Since when each member has been a candidate. */
  let candidates = new Map<string, number>();
  for (const { member, path, line, atMs, precisionMs, change } of inOrder) {
    if (change.role === 'leader') {
      const sinceMs = steppedDownMs ?? candidates.get(member);
      // Lines can have whole seconds.
      if (leader !== undefined && sinceMs !== undefined && atMs - sinceMs >= precisionMs) {
        found.set(`${path}:${line}`, { ms: atMs - sinceMs, isAfterTimeout: steppedDownMs === undefined });
      }
      leader = member;
      steppedDownMs = undefined;
      candidates = new Map();
    } else if (change.role === 'candidate') {
      if (!candidates.has(member)) candidates.set(member, atMs);
    } else if (change.role === 'follower' && member === leader) steppedDownMs ??= atMs;
  }
  return found;
}
