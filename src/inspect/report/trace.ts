import { START_LINES } from '../facts/history/leader-ends.ts';
import { OWN_WRITER } from '../../core/check/traces/raft-trace-fields.ts';
import { commonTimes, compareClocks } from '../facts/clocks.ts';
import { baseOf, type LogEvent, type MemberDisk, storedMembers } from '../model/evidence.ts';
import { endOpenLeaderships, type RoleLine } from './open-leaderships.ts';
import type { GroupReport } from './report.ts';
import { traceUnlogged } from './unlogged-members.ts';

/** The ring has no room for more, and the ends of the logs are what differs. */
const MAX_ENTRIES = 200;

const MICROSECOND_MS = 0.001;

/**
 * Returns what the logs tell, and after it the state of the disks, as a Raft trace (docs/reference/trace-format.md). Each line has a note that names
 * its source.
 */
export function traceOf(report: GroupReport): string {
  const { members } = report;
  const events = joinStarts(withoutCopies(report.events));
  const times = commonTimes(events, compareClocks(events));
  const unlogged = traceUnlogged(report, events, times);
  const logged = events.map(({ member, change, path, line }, at) => ({
    time: times[at] ?? 0,
    node: member,
    ...change,
    note: `${path}:${line}`,
  }));
  const told = [...unlogged, ...logged];
  // After the events, so that a stop at the same time comes last.
  const history: readonly RoleLine[] = [...told, ...stopsOf(report, events, times)];
  const endMs = told.reduce((latest, { time }) => Math.max(latest, time), 0) + 1;
  const lines: object[] = [
    ...history.map((line) => ({ ...line, lostLeaderOf: undefined, regainedLeaderOf: undefined })),
    ...endOpenLeaderships(history, report.hasLeaderAtEnd, endMs),
  ];
  const terms = new Map<string, number>();
  for (const { node, term = 0 } of told) terms.set(node, Math.max(terms.get(node) ?? 0, term));
  const disks = storedMembers(members);
  const from = Math.max(1, Math.min(...disks.map(({ disk }) => disk.lastIndex)) - MAX_ENTRIES);
  for (const { label, disk } of disks) {
    // A leader that hears of a newer term steps down.
    const term = disk.term ?? disk.lastTerm;
    const isNewer = term > (terms.get(label) ?? 0);
    const state = { ...(isNewer && { term, role: 'follower' }), ...logOf(disk, from) };
    lines.push({ time: endMs, node: label, ...state, note: 'The log on the disk' });
  }
  return lines.map((line, at) => `${JSON.stringify(at === 0 ? { ...line, writer: OWN_WRITER } : line)}\n`).join('');
}

/** Tells a text of {@link traceOf} from the traces of other programs, by the writer in its first line. Without events it is empty. */
export function isTraceOfReport(start: string): boolean {
  const [first = ''] = start.split(/\r?\n/, 1);
  return start === '' || first.endsWith(`,"writer":"${OWN_WRITER}"}`);
}

/**
 * Returns a line for each leader whose process ended, because no log says when. The member is drawn as stopped from the latest possible
 * moment on: just before another member requests votes, or when it starts again.
 */
function stopsOf(
  { elections, ends }: GroupReport,
  events: readonly LogEvent[],
  times: readonly number[],
): readonly RoleLine[] {
  const places = new Map(events.map(({ path, line }, at) => [`${path}:${line}`, at]));
  const candidacies = events.flatMap(({ member, change: { role, term = 0 } }, at) =>
    role === 'candidate' ? [{ member, term, ms: times[at] ?? 0 }] : [],
  );
  return elections.flatMap(({ seen, term = 0 }, place) => {
    const end = ends[place];
    let last = places.get(`${seen?.path}:${seen?.line}`);
    if (end?.hasStopped !== true || last === undefined) return [];
    const { member: node = '', path } = events[last] ?? {};
    let startMs = Infinity;
    for (let at = last + 1; startMs === Infinity && events[at]?.path === path; at += 1) {
      if (events[at]?.member !== node) continue;
      if (events[at]?.change.running === true) startMs = times[at] ?? 0;
      else last = at;
    }
    const lastMs = times[last] ?? 0;
    const later = candidacies.filter(({ member, ms, ...other }) => member !== node && other.term > term && ms > lastMs);
    const stopMs = later.reduce((earliest, { ms }) => Math.min(earliest, ms - MICROSECOND_MS), startMs);
    // A start ends the process before it.
    if (stopMs === startMs && startMs !== Infinity) return [];
    const note = `The process had ended by now (${path}:${end.line})`;
    return [{ time: stopMs === Infinity ? lastMs : stopMs, node, running: false, note }];
  });
}

/** Leaves out the events of a second copy of a log, such as one in an archive. */
function withoutCopies(events: readonly LogEvent[]): readonly LogEvent[] {
  const paths = new Map<string, string>();
  return events.filter(({ path, member, writtenMs, change }) => {
    const key = JSON.stringify([member, writtenMs, change]);
    const first = paths.get(key) ?? path;
    paths.set(key, first);
    return first === path;
  });
}

/**
 * A starting etcd says that it became a follower, and only then that it has started. Makes one event of the two, because the first
 * alone would show the former process as it steps down.
 */
function joinStarts(events: readonly LogEvent[]): readonly LogEvent[] {
  const joined: LogEvent[] = [];
  for (const event of events) {
    const { path, member, line, change } = event;
    const last = joined.at(-1);
    const isNear = last?.path === path && last.member === member && line - last.line <= START_LINES;
    const isOfStart = isNear && last.change.role === 'follower' && last.change.term === (change.term ?? -1);
    if (change.running === true && isOfStart) joined[joined.length - 1] = { ...last, change };
    else joined.push(event);
  }
  return joined;
}

/** The end of the log without gaps, and what is committed of it, if the disk tells that. */
function logOf(disk: MemberDisk, from: number): object {
  const { lastIndex, lastTerm, terms, commit, commandAt } = disk;
  let first = Math.max(from, baseOf(disk) + 1);
  // If the log does not begin with the first entry of all, the trace needs the term of the entry before.
  const previousTerm = first === 1 ? undefined : (terms.get(first) ?? lastTerm);
  if (first > 1 && first <= lastIndex) first += 1;
  const entries = Array.from({ length: lastIndex + 1 - first }, (_, place) => ({
    term: terms.get(first + place),
    command: commandAt(first + place),
  }));
  const log = { from: first, previousTerm, entries };
  return commit === undefined ? { log } : { log, commit: Math.max(first - 1, Math.min(commit, lastIndex)) };
}
