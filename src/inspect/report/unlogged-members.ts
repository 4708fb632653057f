import { type Evidence, type LogEvent, parseTime, storedMembers } from '../model/evidence.ts';

/** A line of a Raft trace (docs/reference/trace-format.md). */
interface StateLine {
  readonly time: number;
  readonly node: string;
  readonly role: 'leader' | 'unknown';
  readonly term?: number;
  readonly note?: string | undefined;
}

/** A line of a log has a term, and maybe its leader. */
interface TermNews {
  readonly time: number;
  readonly term: number;
  readonly leader?: string;
  readonly note?: string;
}

/**
 * Returns the members that the evidence names. Logs can know one server by names that no line links. So a leader of which a log has
 * only heard counts as a further member only beside a single log.
 */
export function listMembers({ events, elections, members, peers = [] }: Evidence): ReadonlySet<string> {
  const writers = new Set([...events.map(({ member }) => member), ...storedMembers(members).map(({ label }) => label)]);
  return new Set([
    ...writers,
    ...peers,
    ...events.flatMap(({ change: { vote, send } }) => [vote ?? [], send?.to ?? []].flat()),
    ...elections.flatMap(({ label, isHeard }) => (isHeard === true && writers.size === 1 ? label : [])),
  ]);
}

/**
 * Returns the lines of the members without a log. Such a member is unknown, except while the others know it as their leader: from the
 * line that says so until a later term begins. `times` has the time of each event on the common clock.
 */
export function traceUnlogged(
  evidence: Evidence,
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
  const terms = events.map(({ change: { term = 0 } }, at) => ({ time: times[at] ?? 0, term }));
  const changes: readonly TermNews[] = [...terms, ...heard].sort((one, other) => one.time - other.time);
  const startMs = changes[0]?.time ?? 0;
  const lines: StateLine[] = [...unlogged].map((node) => ({ time: startMs, node, role: 'unknown' }));
  let highestTerm = 0;
  let leader: string | undefined;
  for (const change of changes) {
    const { time, term } = change;
    if (term < highestTerm) continue;
    if (term > highestTerm && leader !== undefined) {
      lines.push({ time, node: leader, role: 'unknown' });
      leader = undefined;
    }
    highestTerm = term;
    if (change.leader === undefined) continue;
    leader = change.leader;
    lines.push({ time, node: leader, role: 'leader', term, note: change.note });
  }
  return lines;
}
