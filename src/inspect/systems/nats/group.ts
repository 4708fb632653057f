/** The group that decides which servers hold which stream. */
export const META = '_meta_';

/** Returns the group that a line is about. Undefined: it is about the whole server. */
export function groupOf(line: string): string | undefined {
  return /\] RAFT \[\w{8} - ([^\]]+)\] /.exec(line)?.[1] ?? (/meta(?:data)? leader/.test(line) ? META : undefined);
}
