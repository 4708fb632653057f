import { type Election, parseTime } from '../../model/evidence.ts';

/**
 * Lists each leadership of a group once, the oldest first. The log of a leader counts most, then `stored`, the leaders by term that the
 * disks show, and then what other members have heard.
 */
export function listLeaders(
  told: readonly Election[],
  stored: Iterable<readonly [term: number, leader: string]> = [],
  nameOf: (member: string) => string = (member) => member,
): readonly Election[] {
  const inferred = Array.from(stored, ([term, label]): Election => ({ term, label, seen: undefined, time: undefined }));
  const all = [...inferred, ...told].map((election) => ({ ...election, label: nameOf(election.label) }));
  const own = new Set(all.filter(({ seen, isHeard }) => seen !== undefined && isHeard !== true));
  const terms = new Set([...own].map(({ term }) => term));
  const paths = new Map([...own].map(({ label, seen }) => [label, seen?.path]));
  // Only clocks could place hearsay without a term among the terms of other files.
  const canPlace = all.every(({ term }) => term === undefined) || new Set(all.map(({ seen }) => seen?.path)).size === 1;
  return inOrder(
    all.filter((election) => {
      const { term, label, seen } = election;
      if (own.has(election)) return true;
      if (term !== undefined) return !terms.has(term) && terms.add(term).has(term);
      // Without a term, only one log can tell that a member has led twice.
      if (!paths.has(label)) paths.set(label, seen?.path);
      return canPlace && paths.get(label) === seen?.path;
    }),
  );
}

/** Terms count more than clocks. An election without a term follows the one before it in time. */
function inOrder(elections: readonly Election[]): readonly Election[] {
  const timed = elections.map((election) => ({ election, ms: parseTime(election.time)?.writtenMs ?? 0 }));
  let last = 0;
  return timed
    .sort((one, other) => one.ms - other.ms)
    .map(({ election }) => {
      if (election.seen !== undefined) last = election.term ?? last;
      return { election, rank: election.term ?? last };
    })
    .sort((one, other) => one.rank - other.rank)
    .map(({ election }) => election);
}
