import { type Election, type Evidence, type LogEvent, parseTime, storedMembers } from '../model/evidence.ts';
import type { GroupReport } from './report.ts';

/** A line of a Raft trace (docs/reference/trace-format.md). */
interface StateLine {
  readonly time: number;
  readonly node: string;
  readonly role: 'leader' | 'unknown';
  readonly term?: number;
  readonly note?: string | undefined;
}

/** A line of a log has a term, and maybe its leader. */
interface TermNews extends Pick<LogEvent['change'], 'lostLeaderOf' | 'regainedLeaderOf'> {
  readonly time: number;
  readonly term: number;
  readonly leader?: string;
  readonly note?: string;
}

/**
 * Returns the members that the evidence names. Logs can know one server by names that no line links. So a leader of which a log has
 * only heard counts as a further member only if no writer can be that leader: the log is the only one, or all writers follow in
 * that term.
 */
export function listMembers({ events, elections, members, peers = [] }: Evidence): ReadonlySet<string> {
  const writers = new Set([...events.map(({ member }) => member), ...storedMembers(members).map(({ label }) => label)]);
  const follows = (member: string, term: number | undefined): boolean =>
    term !== undefined &&
    events.some((one) => one.member === member && one.change.term === term && one.change.role === 'follower');
  const isFurther = ({ label, term, isHeard }: Election): boolean =>
    isHeard === true &&
    !writers.has(label) &&
    (writers.size === 1 || [...writers].every((member) => follows(member, term)));
  return new Set([
    ...writers,
    ...peers,
    ...events.flatMap(({ change: { vote, send } }) => [vote ?? [], send?.to ?? []].flat()),
    ...elections.filter(isFurther).map(({ label }) => label),
  ]);
}

/**
 * Returns the lines of the members without a log. Such a member is unknown, except while the others know it as their leader: from the
 * line that says so until a later term begins, or until a member says that it has lost this leader. With pre-vote, no later term
 * begins while the quorum is lost. `times` has the time of each event on the common clock.
 */
export function traceUnlogged(
  evidence: GroupReport,
  events: readonly LogEvent[],
  times: readonly number[],
): readonly StateLine[] {
  const writers = new Set(events.map(({ member }) => member));
  const unlogged = new Set([...listMembers(evidence)].filter((member) => !writers.has(member)));
  if (writers.size === 0 || unlogged.size === 0) return [];
  const shiftsMs = new Map(events.map(({ path, writtenMs }, at) => [path, (times[at] ?? 0) - writtenMs]));
  const winners = new Map<number | undefined, number>();
  for (const { term } of evidence.elections) winners.set(term, (winners.get(term) ?? 0) + 1);
  const heard = evidence.elections.flatMap(({ label, term, seen, time }) => {
    const [writtenMs, shiftMs] = [parseTime(time)?.writtenMs, shiftsMs.get(seen?.path ?? '')];
    // Two winners of one term can be two names of one server, so the trace has neither.
    if (!unlogged.has(label) || term === undefined || winners.get(term) !== 1) return [];
    if (writtenMs === undefined || shiftMs === undefined) return [];
    return { time: writtenMs + shiftMs, term, leader: label, note: `${seen?.path}:${seen?.line}` };
  });
  const terms = events.map(({ change, path, line }, at) => ({
    ...change,
    time: times[at] ?? 0,
    term: change.term ?? 0,
    note: `${path}:${line}`,
  }));
  const changes: readonly TermNews[] = [...terms, ...heard].sort((one, other) => one.time - other.time);
  const startMs = changes[0]?.time ?? 0;
  return [
    ...[...unlogged].map((node): StateLine => ({ time: startMs, node, role: 'unknown' })),
    ...followLeaders(changes, evidence.hasLeaderAtEnd === true),
  ];
}

/** Returns a line for each start and each end of a leadership. `changes` are in the order of their times. */
function followLeaders(changes: readonly TermNews[], hasLeaderAtEnd: boolean): readonly StateLine[] {
  const lines: StateLine[] = [];
  let highestTerm = 0;
  /** The leader of `highestTerm`, and whether a member has lost it. */
  let leader: string | undefined;
  let isLost = false;
  for (const { time, term, note, lostLeaderOf, regainedLeaderOf, leader: elected } of changes) {
    if (term > highestTerm) {
      if (leader !== undefined && !isLost) lines.push({ time, node: leader, role: 'unknown' });
      [highestTerm, leader] = [term, undefined];
    }
    if (elected !== undefined && term === highestTerm) {
      [leader, isLost] = [elected, false];
      lines.push({ time, node: leader, role: 'leader', term, note });
    } else if (leader !== undefined && !isLost && lostLeaderOf === highestTerm) {
      isLost = true;
      lines.push({ time, node: leader, role: 'unknown', note });
    } else if (leader !== undefined && isLost && regainedLeaderOf === highestTerm) {
      isLost = false;
      lines.push({ time, node: leader, role: 'leader', term: highestTerm, note });
    }
  }
  // The diagnosis has weighed the last loss against the other logs, in which members can still follow that leader.
  return leader !== undefined && isLost && hasLeaderAtEnd ? lines.slice(0, -1) : lines;
}
