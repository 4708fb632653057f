import { readStories } from './diagnosis/read-stories.ts';
import type { Evidence, LogFile } from './evidence.ts';
import type { FactsByLine } from './facts/read-facts.ts';

const STOPPED = 'its log has a fatal error about its data, and no later line shows that it works again.';

/** Marks the disks of members that have stopped because of their data. The readers of disks do not see every kind of damage. */
export function markDamaged<Group extends Evidence>(
  groups: readonly Group[],
  logs: readonly LogFile[],
  facts: FactsByLine,
): readonly Group[] {
  if (![...facts.values()].some(({ message }) => message?.isDataDamaged === true)) return groups;
  const labels = groups.flatMap(({ members }) => members.map(({ label }) => label));
  // If a server has several databases, the line does not tell which one is damaged.
  const isOfOneDisk = (name: string | undefined): boolean => labels.filter((label) => label === name).length === 1;
  return groups.map((group) => {
    const damaged = readStories(logs, facts, new Set(), group).flatMap((story) =>
      [...story.messages].flatMap(([{ isDataDamaged }, { last }]) => {
        if (isDataDamaged !== true || story.hasLeaderAfter(last)) return [];
        const { historyLabel, name, label, id } = story.self;
        const log = logs.find(({ lines }) => lines.includes(last.line));
        return [historyLabel, name, label, id, log?.label].find(isOfOneDisk) ?? [];
      }),
    );
    const members = group.members.map(({ label, disk }) => ({
      label,
      disk: disk && damaged.includes(label) ? { ...disk, isDamaged: true, danger: disk.danger ?? STOPPED } : disk,
    }));
    return { ...group, members };
  });
}
