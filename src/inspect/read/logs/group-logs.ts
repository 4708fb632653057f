import type { LogFile, LogLine } from '../../model/evidence.ts';

interface PlacedLine {
  readonly place: number;
  readonly line: LogLine;
}

/**
 * Splits logs that have the lines of many Raft groups. Returns a function that gives the lines about a group and about the whole server, in
 * their order.
 */
export function splitByGroup(
  logs: readonly LogFile[],
  groupOf: (line: string) => string | undefined,
): (group: string | undefined) => readonly LogFile[] {
  const split = logs.map((log) => {
    const groups = new Map<string | undefined, PlacedLine[]>();
    for (const [place, line] of log.lines.entries()) {
      const group = groupOf(line.text);
      const lines = groups.get(group) ?? [];
      groups.set(group, lines);
      lines.push({ place, line });
    }
    return { log, groups };
  });
  return (group) =>
    split.map(({ log, groups }) => {
      const own = group === undefined ? [] : (groups.get(group) ?? []);
      const lines = [...own, ...(groups.get(undefined) ?? [])].sort((one, other) => one.place - other.place);
      return { ...log, lines: lines.map(({ line }) => line) };
    });
}

/**
 * Puts the sources that share an ID into one group, such as the files of the servers of one cluster. Those without an ID, such as damaged
 * files, are of the same group if there is only one.
 */
export function groupById<Source extends { readonly ids: ReadonlySet<string> }>(
  sources: readonly Source[],
): readonly (readonly Source[])[] {
  let groups: readonly { readonly ids: ReadonlySet<string>; readonly members: readonly Source[] }[] = [];
  for (const source of sources.filter(({ ids }) => ids.size > 0)) {
    const isRelated = ({ ids }: { readonly ids: ReadonlySet<string> }): boolean =>
      [...source.ids].some((id) => ids.has(id));
    const related = groups.filter(isRelated);
    const joined = {
      ids: new Set([...related.flatMap(({ ids }) => [...ids]), ...source.ids]),
      members: [...related.flatMap(({ members }) => members), source],
    };
    groups = [...groups.filter((group) => !related.includes(group)), joined];
  }
  if (groups.length < 2) return sources.length === 0 ? [] : [sources];
  const unknown = sources.filter(({ ids }) => ids.size === 0);
  return [...groups.map(({ members }) => members), ...(unknown.length === 0 ? [] : [unknown])];
}
