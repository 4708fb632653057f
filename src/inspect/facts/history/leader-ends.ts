import { fatalKindOf } from '../../read/logs/alarms.ts';
import type { Election, LogFile, LogLine, SystemReader } from '../../model/evidence.ts';
import type { Fact } from '../../model/fact.ts';
import { factsIn } from '../facts-in.ts';
import { isRestart } from '../is-restart.ts';
import type { FactsByLine } from '../read-facts.ts';

/** The reason why a leadership ended, as far as the leader's own log tells. */
export interface LeaderEnd {
  /** A sentence about the member. */
  readonly reason: string;
  /** The line that says so, or from which it is inferred. */
  readonly line: number;
  readonly isInferred: boolean;
  /** The process of the leader ended. */
  readonly hasStopped: boolean;
  /** It has not ended: the member leads at the end of its log. */
  readonly isOpen?: boolean;
}

/** The lines of one start are at most this far apart. */
export const START_LINES = 4;
/** A slow write is logged when it returns, so its line can follow the loss that it caused. */
const LINES_AFTER = 8;
/** An earlier delay does not explain a loss. */
const SLOW_BEFORE_MS = 60_000;
const SILENT_ENDS = 'a crash or SIGKILL';

/** A leadership whose end has not been found yet, with the lines since then that can explain the end. */
interface Leadership {
  readonly election: Election;
  readonly sinceMs: number;
  slowLine?: LogLine;
  transferLine?: number;
  /** It says that it has no leader. A request that has waited for long can fail with these words, too. */
  doubtLine?: number | undefined;
  /** It can be of another program in the same log, so it counts only if the process is seen to end. */
  fatalLine?: number;
  /** The process was paused before this line. */
  stall?: { readonly line: number; readonly seconds: number };
  /** When it last logged that it does not hear from a member, by the member. */
  readonly silentMs: Map<string | undefined, number>;
}

/** The log of a leader. */
interface Source {
  readonly lines: readonly LogLine[];
  readonly factsOf: (line: LogLine | undefined) => readonly Fact[];
  readonly isFatal: (line: LogLine) => boolean;
  readonly silentEnds: string;
  /** A leader that runs logs a silent member after this time at the latest, about twice its lease. */
  readonly usualSilenceMs: number;
}

/** Finds out how each leadership of a Raft group ended, from the facts after its election in the log of the leader. `logs` are of one group. */
export function findLeaderEnds(
  { silentEnds = SILENT_ENDS }: SystemReader,
  elections: readonly Election[],
  logs: readonly LogFile[],
  facts: FactsByLine,
): ReadonlyMap<Election, LeaderEnd> {
  const ends = new Map<Election, LeaderEnd>();
  const own = elections.filter(({ isHeard }) => isHeard !== true);
  if (own.length === 0) return ends;
  const factsOf = (line: LogLine | undefined): readonly Fact[] => (line && facts.get(line)?.facts) ?? [];
  const isFatal = (line: LogLine): boolean =>
    has(factsOf(line), 'fatal') || facts.get(line)?.message?.isFatal === true || fatalKindOf(line.text) !== undefined;
  const usualSilenceMs = shortestSilenceMs(logs, facts);
  for (const { path, lines } of logs) {
    const source = { lines, factsOf, isFatal, silentEnds, usualSilenceMs };
    const byLine = new Map(own.filter(({ seen }) => seen?.path === path).map((one) => [one.seen?.line, one]));
    let leadership: Leadership | undefined;
    for (const [at, line] of lines.entries()) {
      if (leadership !== undefined) noteSigns(source, leadership, line);
      const end = leadership && endAt(source, leadership, at);
      if (leadership !== undefined && end !== undefined) {
        ends.set(leadership.election, end);
        leadership = undefined;
      }
      const election = byLine.get(line.number);
      if (election !== undefined) leadership = { election, sinceMs: line.time?.ms ?? Number.NaN, silentMs: new Map() };
    }
    const end = leadership && endWithLog(source, leadership, elections);
    if (leadership !== undefined && end !== undefined) ends.set(leadership.election, end);
  }
  return ends;
}

const has = (facts: readonly Fact[], type: Fact['type']): boolean => facts.some((fact) => fact.type === type);
const isSlow = (fact: Fact): boolean => fact.type === 'slow' && (fact.what === 'disk' || fact.what === 'heartbeat');

function shortestSilenceMs(logs: readonly LogFile[], facts: FactsByLine): number {
  let shortest = Infinity;
  for (const log of logs) {
    for (const { ms = Infinity } of factsIn(log, facts, 'unreachable')) shortest = Math.min(shortest, ms);
  }
  return shortest;
}

/** How much longer than usual a leader must have been late to log a silent member, before it counts as paused. */
const STALL_FACTOR = 4;

/** Notes what can explain a later end. */
function noteSigns({ factsOf, isFatal, usualSilenceMs }: Source, leadership: Leadership, line: LogLine): void {
  const { number, time } = line;
  if (isFatal(line)) leadership.fatalLine ??= number;
  for (const fact of factsOf(line)) {
    if (isSlow(fact)) leadership.slowLine = line;
    else if (fact.type === 'hands-over' || (fact.type === 'steps-down' && fact.reason === 'transfer')) {
      leadership.transferLine = number;
    } else if (fact.type === 'no-leader' && fact.isPassedOn !== true) leadership.doubtLine ??= number;
    else if (fact.type === 'learns-leader' || fact.type === 'leads') leadership.doubtLine = undefined;
    else if (fact.type === 'unreachable' && fact.ms !== undefined && time !== undefined) {
      // The process was paused if the first line about a silent member comes much too late.
      const isFirst = (leadership.silentMs.get(fact.peer) ?? -Infinity) < time.ms - fact.ms;
      if (isFirst && fact.ms > STALL_FACTOR * usualSilenceMs) {
        leadership.stall = { line: number, seconds: fact.ms / 1000 };
      }
      leadership.silentMs.set(fact.peer, time.ms);
    }
  }
}

/** Returns how the facts of a line take the leadership away, if they do. */
function lossIn(
  facts: readonly Fact[],
  { term = Infinity }: Election,
): 'stopped' | 'turned-off' | 'removed' | 'no-majority' | 'deposed' | 'campaigns' | undefined {
  for (const fact of facts) {
    if (fact.type === 'stops') return 'stopped';
    if (fact.type === 'turns-off') return 'turned-off';
    if (fact.type === 'no-leader' && fact.isOwnState === true) return 'deposed';
    if (fact.type === 'learns-leader' && (fact.isOther === true || (fact.term ?? 0) > term)) return 'deposed';
    if (fact.type === 'campaigns' && (fact.term ?? 0) > term) return 'campaigns';
    if (fact.type !== 'steps-down' || fact.reason === 'transfer') continue;
    if (fact.reason === 'shutdown') return 'stopped';
    if (fact.reason === 'removed' || fact.reason === 'no-majority') return fact.reason;
    // Only a leader without a majority campaigns at once.
    return has(facts, 'campaigns') ? 'no-majority' : 'deposed';
  }
  return undefined;
}

/** Returns the end if a line shows it. */
function endAt(source: Source, leadership: Leadership, at: number): LeaderEnd | undefined {
  const { lines, factsOf } = source;
  const { election, transferLine } = leadership;
  const facts = factsOf(lines[at]);
  const loss = lossIn(facts, election);
  const ledMs = (lines[at]?.time?.ms ?? Number.NaN) - leadership.sinceMs;
  if (loss === undefined && !facts.some((fact) => isRestart(fact, ledMs))) return undefined;
  const seen = { line: lines[at]?.number ?? 0, isInferred: false, hasStopped: false };
  if (loss === 'stopped') return { ...seen, reason: 'It was told to stop.', hasStopped: true };
  if (loss === 'turned-off') return { ...seen, reason: 'It turned Raft off.', hasStopped: true };
  if (loss === 'removed') return { ...seen, reason: 'It was removed from the cluster.' };
  if (loss === 'campaigns') return { ...seen, reason: 'It was a candidate again later. No line tells why.' };
  // After a pause, the lines about silent members can follow the loss.
  const later = { ...leadership };
  for (const line of lines.slice(at + 1, at + LINES_AFTER)) noteSigns(source, later, line);
  const stall = leadership.stall ?? later.stall;
  if (stall !== undefined && loss !== undefined) {
    const reason = `It was paused or overloaded for about ${Number(stall.seconds.toPrecision(2))} s, and lost the majority meanwhile.`;
    return { ...seen, reason, line: stall.line, isInferred: true };
  }
  if (loss === 'no-majority') {
    return missedElection(source, at)
      ? { ...seen, reason: 'It lost the connection to the others, which elected another leader.', isInferred: true }
      : { ...seen, reason: 'It did not hear from a majority in time, so it stepped down.' };
  }
  // At its start a member also says that it becomes a follower.
  const startLine = findNear(lines, at, START_LINES, (line) => has(factsOf(line), 'starts'));
  if (startLine !== undefined) return restartAt(source, leadership, at, startLine);
  if (transferLine !== undefined) return { ...seen, reason: 'It handed its leadership over.', line: transferLine };
  const isSlowPast =
    (lines[at]?.time?.ms ?? Number.NaN) - (leadership.slowLine?.time?.ms ?? Number.NaN) > SLOW_BEFORE_MS;
  const slowLine =
    findNear(lines, at, LINES_AFTER, (line) => factsOf(line).some(isSlow)) ??
    (isSlowPast ? undefined : leadership.slowLine?.number);
  if (slowLine === undefined) return { ...seen, reason: describeLoss(facts, election) };
  return {
    ...seen,
    reason: 'It was too slow: its disk or its machine was overloaded.',
    line: slowLine,
    isInferred: true,
  };
}

/** Tells only what the line says. A leader also steps down in its own term, and a healthy one can be deposed by a member that returns. */
function describeLoss(facts: readonly Fact[], { term = Infinity }: Election): string {
  const hasNewerTerm = (fact: Fact): boolean =>
    (fact.type === 'steps-down' && fact.reason === 'newer-term') || ('term' in fact && (fact.term ?? 0) > term);
  if (facts.some(hasNewerTerm)) return 'It learned of a newer term.';
  return has(facts, 'learns-leader') ? 'It learned of another leader.' : 'It stepped down.';
}

function restartAt({ lines, silentEnds }: Source, { fatalLine }: Leadership, at: number, line: number): LeaderEnd {
  if (fatalLine !== undefined) return crashAt(fatalLine);
  const near = lines.slice(Math.max(0, at + 1 - START_LINES), at + START_LINES);
  const reason = near.some(({ isAfterGap }) => isAfterGap === true)
    ? 'It was started again. The lines before that are cut out.'
    : `Its process ended without a message, as after ${silentEnds}, and was started again.`;
  return { reason, line, isInferred: false, hasStopped: true };
}

/** No line has ended the leadership. */
function endWithLog(
  { lines, silentEnds }: Source,
  { election, fatalLine, transferLine, doubtLine }: Leadership,
  elections: readonly Election[],
): LeaderEnd | undefined {
  if (fatalLine !== undefined) return crashAt(fatalLine);
  const seen = { isInferred: false, hasStopped: false };
  if (transferLine !== undefined) {
    return { ...seen, reason: 'It began to hand its leadership over.', line: transferLine };
  }
  if (doubtLine !== undefined) {
    return { ...seen, reason: 'A later line says that there was no leader.', line: doubtLine };
  }
  const { term } = election;
  // A log without terms does not always say that another member leads.
  if (term === undefined && election !== elections.at(-1)) return undefined;
  const wasReplaced = elections.some((other) => (other.term ?? 0) > (term ?? Infinity));
  const reason = `Its log ends while it leads${wasReplaced ? `, as after ${silentEnds}` : ''}.`;
  return { reason, line: lines.at(-1)?.number ?? 0, isInferred: true, hasStopped: wasReplaced, isOpen: true };
}

function crashAt(line: number): LeaderEnd {
  return { reason: 'Its process ended with a fatal error.', line, isInferred: false, hasStopped: true };
}

/** Returns true if the process ran on while the others elected a leader without it. */
function missedElection({ lines, factsOf }: Source, at: number): boolean {
  for (let next = at + 1; next < lines.length; next += 1) {
    for (const fact of factsOf(lines[next])) {
      if (fact.type === 'starts' || fact.type === 'leads') return false;
      if (fact.type === 'steps-down' && fact.reason === 'newer-term') return fact.isPeerLeader === true;
    }
  }
  return false;
}

/** Returns the number of the first line that fits, among the `count` lines of the file from `at` on. */
function findNear(
  lines: readonly LogLine[],
  at: number,
  count: number,
  fits: (line: LogLine) => boolean,
): number | undefined {
  const from = lines[at]?.number ?? 0;
  // Numbers fall if the file has the newest line first.
  return lines.slice(at, at + count).find((line) => Math.abs(line.number - from) < count && fits(line))?.number;
}
