import { entryAt, lastIndexOf, type NodeView, termAt, type View } from '../../../core/timeline/view/view.ts';
import { firstWhere } from '../../../core/base/first-where.ts';
import { findTermEnds } from '../../../core/timeline/view/term-ends.ts';
import type { Entry } from '../../../core/raft/types.ts';
import { isCommitted } from './log-details.tsx';

/** The part of a node that decides how its log is drawn. */
export interface ShownLog extends Pick<NodeView, 'id' | 'base' | 'log' | 'commitIndex'> {
  /** The entries that the cluster has committed, for a stopped node, which has no commit index. */
  readonly committed: View['committed'] | undefined;
  /** The overwritten entries that are still shown, by index. */
  readonly struck: ReadonlyMap<number, Entry>;
}

/** The indexes that matter in the logs of a cluster. Each list starts with its highest index. */
export interface LogPlaces {
  /** The end of the longest log. */
  readonly newest: number;
  /** The first index at which two logs have different entries. */
  readonly partings: readonly number[];
  readonly commits: readonly number[];
  readonly ends: readonly number[];
  readonly overwritten: readonly number[];
  /** The last index of each snapshot. */
  readonly bases: readonly number[];
  /** The last index of the latest few terms that are over, in the longest log. */
  readonly termEnds: readonly number[];
}

/** A broken rule can make logs differ and then agree again. That is found within this many entries of their common end. */
const CHECKED_ENTRIES = 32;
const MAX_TERM_ENDS = 8;

/** Finds all places by bisection, so it reads few entries of a long log. */
export function findLogPlaces(logs: readonly ShownLog[]): LogPlaces {
  const longestFirst = logs.toSorted((one, other) => lastIndexOf(other) - lastIndexOf(one));
  const ends = highestFirst(logs.map(lastIndexOf));
  return {
    newest: ends[0] ?? 0,
    partings: highestFirst(findPartings(longestFirst)),
    commits: highestFirst(logs.map(findLastCommitted)),
    ends,
    overwritten: highestFirst(logs.flatMap(({ struck }) => [...struck.keys()])),
    bases: highestFirst(logs.map(({ base }) => base.index)),
    termEnds: longestFirst.slice(0, 1).flatMap((log) => findTermEnds(log, MAX_TERM_ENDS + 1).slice(1)),
  };
}

function highestFirst(indexes: readonly number[]): readonly number[] {
  return [...new Set(indexes)].filter((index) => index > 0).sort((one, other) => other - one);
}

/** The first index in `from..to` that passes a test which all later ones pass too, or `to + 1`. */
function bisect(from: number, to: number, passes: (index: number) => boolean): number {
  return from + firstWhere(to + 1 - from, (place) => passes(from + place));
}

/**
 * Two logs that agree at an index agree at all earlier ones (Log Matching, §5.3). So the logs form a tree, and n logs part at
 * no more than n - 1 places. A log that is contained in a longer one adds no place, and is compared with no further log.
 */
function findPartings(longestFirst: readonly ShownLog[]): readonly number[] {
  const partings: number[] = [];
  const branches: ShownLog[] = [];
  for (const log of longestFirst) {
    let isContained = false;
    for (const branch of branches) {
      const from = Math.max(log.base.index, branch.base.index);
      const index = findFirstDifference(log, branch, from);
      // Logs that differ at `from` have parted inside a snapshot.
      if (index !== undefined && index > from) partings.push(index);
      isContained = index === undefined && branch.base.index <= log.base.index;
      if (isContained) break;
    }
    if (!isContained) branches.push(log);
  }
  return partings;
}

function findFirstDifference(shorter: ShownLog, longer: ShownLog, from: number): number | undefined {
  const differs = (index: number): boolean => termAt(shorter, index) !== termAt(longer, index);
  const end = lastIndexOf(shorter);
  for (let index = Math.max(from, end - CHECKED_ENTRIES); index <= end; index += 1) {
    if (differs(index)) return bisect(from, index, differs);
  }
  return undefined;
}

/** The last entry that is drawn as committed. */
function findLastCommitted(log: ShownLog): number {
  const { base, commitIndex, committed } = log;
  if (committed === undefined) return Math.min(commitIndex, lastIndexOf(log));
  const isOpen = (index: number): boolean => {
    const entry = entryAt(log, index);
    return entry === undefined || !isCommitted(entry, commitIndex, committed);
  };
  return bisect(base.index + 1, lastIndexOf(log), isOpen) - 1;
}
