import { hasUnreadLog, mostUpToDate } from '../diagnosis/disks/compare-disks.ts';
import type { Diagnosis } from '../diagnosis/logs/diagnose.ts';
import type { Evidence } from '../model/evidence.ts';

/**
 * Marks the groups whose disks do not show which member to recover from. Members that found a cluster again count their terms from the
 * start, so their logs can look newer than that of the absent member with the data. `withOneName` must already have given
 * the absent members the labels of their disks.
 */
export function markUndecided<Group extends Evidence>(
  groups: readonly Group[],
  diagnosis: Diagnosis,
): readonly Group[] {
  return groups.map((group) => {
    const absent = diagnosis.groups
      .filter((answer) => groups.length === 1 || answer.group === group.group)
      .flatMap(({ steps }) => steps.flatMap((step) => (step.risk === 'changes' ? (step.absent ?? []) : [])));
    const labels = new Set(absent.flat().flatMap((name) => (typeof name === 'string' ? [] : name.value)));
    const isUndecided = absent.length > 0 && mostUpToDate(group.members).some(({ label }) => !labels.has(label));
    return isUndecided || hasUnreadLog(group.members) ? { ...group, isUndecided: true } : group;
  });
}
