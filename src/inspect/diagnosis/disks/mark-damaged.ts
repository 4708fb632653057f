import { readLoggedServers } from '../logs/read-logged-servers.ts';
import type { Evidence, LogFile, MemberDisk } from '../../model/evidence.ts';
import type { FactsByLine } from '../../facts/read-facts.ts';

const STOPPED = 'its log has a fatal error about its data, and no later line shows that it works again.';
const LOG_DAMAGED = 'its write-ahead log is damaged. Its database can still be restored.';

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
    const damaged = readLoggedServers(logs, facts, new Set(), group).flatMap((server) =>
      [...server.messages].flatMap(([{ isDataDamaged, isOnlyLogDamaged = false }, { last }]) => {
        if (isDataDamaged !== true || server.hasLeaderAfter(last)) return [];
        const { historyLabel, name, label, id } = server.self;
        const log = logs.find(({ lines }) => lines.includes(last.line));
        return [{ label: [historyLabel, name, label, id, log?.label].find(isOfOneDisk), isOnlyLogDamaged }];
      }),
    );
    const members = group.members.map(({ label, disk }) => {
      const own = damaged.filter((damage) => damage.label === label);
      if (disk === undefined || own.length === 0) return { label, disk };
      return {
        label,
        disk: markDisk(
          disk,
          own.every(({ isOnlyLogDamaged }) => isOnlyLogDamaged),
        ),
      };
    });
    return { ...group, members };
  });
}

function markDisk(disk: MemberDisk, isOnlyLogDamaged: boolean): MemberDisk {
  const hasIntactDatabase = isOnlyLogDamaged && disk.isDamaged !== true && (disk.applied ?? 0) > 0;
  return hasIntactDatabase
    ? { ...disk, danger: LOG_DAMAGED }
    : { ...disk, isDamaged: true, danger: disk.danger ?? STOPPED };
}
