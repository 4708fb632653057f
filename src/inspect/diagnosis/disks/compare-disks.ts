import {
  hasUnknownEnd,
  type MemberDisk,
  type MemberEvidence,
  type StoredMember,
  storedMembers,
} from '../../model/evidence.ts';

/** The members to recover from: those with the newest log among the intact ones, unless a database is ahead of that log. */
export function mostUpToDate(members: readonly MemberEvidence[]): readonly StoredMember[] {
  const intact = storedMembers(members).filter(({ disk }) => disk.isDamaged !== true);
  const newest = withNewestLog(intact);
  // A log that is damaged in its middle ends early, but its database has the later entries.
  const applied = Math.max(0, ...intact.map(({ disk }) => disk.applied ?? 0));
  return applied > (newest[0]?.disk.lastIndex ?? 0) ? intact.filter(({ disk }) => disk.applied === applied) : newest;
}

/**
 * By the rule of elections: the term of the last entry first, then its index (§5.4.1). If a system uses terms again, its entries are compared
 * by their contents, and the longest log counts.
 */
export function withNewestLog(members: readonly MemberEvidence[]): readonly StoredMember[] {
  const stored = storedMembers(members).filter(({ disk }) => disk.lastIndex > 0);
  const highest = (rank: (disk: MemberDisk) => number, of: readonly StoredMember[]): readonly StoredMember[] => {
    const most = Math.max(...of.map(({ disk }) => rank(disk)));
    return of.filter(({ disk }) => rank(disk) === most);
  };
  if (stored.some(({ disk }) => disk.reusesTerms === true)) {
    const copied = withoutRivals(stored, (copies) => copies.length * 2 ** 40 + committedBy(copies));
    return highest(({ lastIndex }) => lastIndex, copied);
  }
  const best = highest(({ lastTerm, lastIndex }) => lastTerm * 2 ** 40 + lastIndex, stored);
  // These have the same entries, unless the system has a bug. An entry of an older term was not committed (§5.4.3).
  const rightful = withoutRivals(best, ([first], index) => first?.disk.terms.get(index) ?? 0);
  const safe = rightful.filter(({ disk }) => disk.danger === undefined);
  return safe.length === 0 ? rightful : safe;
}

/** Where entries differ, keeps only the members with the best one. `valueOf` rates an entry by the members that hold it. */
function withoutRivals(
  members: readonly StoredMember[],
  valueOf: (copies: readonly StoredMember[], index: number) => number,
): readonly StoredMember[] {
  let left = members;
  if (members.length < 2) return left;
  const indexes = new Set(members.flatMap(({ disk }) => [...disk.terms.keys()]));
  for (const index of [...indexes].sort((one, other) => one - other)) {
    const holders = left.filter(({ disk }) => disk.terms.has(index));
    const copiesOf = ({ disk }: StoredMember): readonly StoredMember[] =>
      holders.filter((other) => isSameEntry(disk, other.disk, index));
    const [first] = holders;
    if (first === undefined || copiesOf(first).length === holders.length) continue;
    const [best = []] = holders.map(copiesOf).sort((one, other) => valueOf(other, index) - valueOf(one, index));
    left = left.filter((member) => best.includes(member) || !holders.includes(member));
  }
  return left;
}

/** Returns true if a member that may be intact cannot be ranked, because its log is missing or encrypted. */
export function hasUnreadLog(members: readonly MemberEvidence[]): boolean {
  const intact = storedMembers(members).filter(({ disk }) => disk.isDamaged !== true);
  return (
    intact.length > 1 &&
    intact.some(({ disk }) => hasUnknownEnd(disk) && disk.terms.size === 0 && (disk.applied ?? 0) === 0)
  );
}

export const committedBy = (members: readonly MemberEvidence[]): number =>
  Math.max(0, ...members.flatMap(({ disk }) => [disk?.commit ?? 0, disk?.applied ?? 0]));

/** Entries that one of the disks does not hold count as equal. */
export function isSameEntry(one: MemberDisk, other: MemberDisk, index: number): boolean {
  const [term, otherTerm] = [one.terms.get(index), other.terms.get(index)];
  if (term === undefined || otherTerm === undefined) return true;
  if (term !== otherTerm) return false;
  const [digest, otherDigest] = [one.digestAt?.(index), other.digestAt?.(index)];
  return digest === undefined || otherDigest === undefined || digest === otherDigest;
}
