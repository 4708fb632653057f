import { isFirst } from '../model/step.ts';
import { hasUnreadLog, mostUpToDate } from '../diagnosis/disks/compare-disks.ts';
import type { Diagnosis } from '../diagnosis/logs/diagnose.ts';
import type { Evidence } from '../model/evidence.ts';

/**
 * Marks the groups whose disks do not show which member to recover from. Members that found a cluster again count their terms from the
 * start, so their logs can look newer than that of the absent member with the data. The first step names the absent members. It must
 * already call them by the labels of their disks.
 */
export function markUndecided<Group extends Evidence>(
  groups: readonly Group[],
  diagnosis: Diagnosis,
): readonly Group[] {
  return groups.map((group) => {
    const copies = diagnosis.groups
      .filter((answer) => groups.length === 1 || answer.group === group.group)
      .flatMap(({ steps }) => steps.filter(isFirst));
    const absent = copies.flatMap(({ text }) => text.flatMap((part) => (typeof part === 'string' ? [] : part.value)));
    const isUndecided = copies.length > 0 && mostUpToDate(group.members).some(({ label }) => !absent.includes(label));
    return isUndecided || hasUnreadLog(group.members) ? { ...group, isUndecided: true } : group;
  });
}
