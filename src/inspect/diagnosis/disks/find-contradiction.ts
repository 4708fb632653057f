import { baseOf, type MemberDisk, type MemberEvidence, storedMembers } from '../../model/evidence.ts';
import { isSameEntry } from './compare-disks.ts';

interface Difference {
  readonly index: number;
  /** The term of both entries. Undefined: their terms differ, and both are committed. */
  readonly term: number | undefined;
}

export interface Contradiction extends Difference {
  readonly label: string;
  /** The members that have another entry there. */
  readonly others: readonly string[];
}

/**
 * Finds disks that cannot be of one history. A leader writes one entry for an index in its term (§5.3), and a committed entry never
 * changes (§5.4.3). Members that found a cluster again count terms and indexes from the start, so only the contents may show it. All
 * common entries are compared, because an old member accepts the later entries of the new leader. Where a system uses terms again, such
 * differences follow from a restart, and `withNewestLog` decides by the majority.
 */
export function findContradiction(members: readonly MemberEvidence[]): Contradiction | undefined {
  const stored = storedMembers(members).filter(({ disk }) => disk.reusesTerms !== true);
  for (const [place, { label, disk }] of stored.entries()) {
    const rivals = stored.slice(place + 1).flatMap((other) => {
      const difference = compareContents(disk, other.disk) ?? compareCommitted(disk, other.disk);
      return difference === undefined ? [] : [{ ...difference, label: other.label }];
    });
    const [first] = rivals;
    if (first === undefined) continue;
    const alike = rivals.filter(({ index, term }) => index === first.index && term === first.term);
    return { ...first, label, others: alike.map((other) => other.label) };
  }
  return undefined;
}

function compareContents(one: MemberDisk, other: MemberDisk): Difference | undefined {
  for (const [index, term] of one.terms) {
    if (other.terms.get(index) === term && !isSameEntry(one, other, index)) return { index, term };
  }
  return undefined;
}

/**
 * Only the last common committed entry counts, because earlier ones can be left from before a snapshot. If a member has compacted that
 * entry, its term was at most that of a later one.
 */
function compareCommitted(one: MemberDisk, other: MemberDisk): Difference | undefined {
  const [behind, ahead] = (one.commit ?? 0) <= (other.commit ?? 0) ? [one, other] : [other, one];
  const index = behind.commit ?? 0;
  const term = index < firstReliable(behind) ? undefined : behind.terms.get(index);
  const place = Math.max(index, firstReliable(ahead));
  const otherTerm = place > (ahead.commit ?? 0) ? undefined : ahead.terms.get(place);
  if (term === undefined || otherTerm === undefined) return undefined;
  return (place === index ? term !== otherTerm : term > otherTerm) ? { index, term: undefined } : undefined;
}

const firstReliable = (disk: MemberDisk): number => Math.max(baseOf(disk), disk.snapshotIndex ?? 0) + 1;
