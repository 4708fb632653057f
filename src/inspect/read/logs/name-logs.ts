import type { LogFile } from '../../model/evidence.ts';
import { FIRST_LINES } from './scan-log.ts';

/** Servers often give their logs the same name. Then the first folder that differs names the member. */
export function nameByFolder(logs: readonly LogFile[]): readonly LogFile[] {
  const starts = new Map<string, number>();
  const placed = logs.map((log) => {
    const text = startOf(log);
    const start = starts.get(text) ?? starts.size;
    starts.set(text, start);
    return { log, start, folders: log.path.split('/').slice(0, -1) };
  });
  // The logs are counted, not compared in pairs, because a data folder can have thousands of text files.
  const counts = new Map<string, number>();
  const count = (...key: readonly unknown[]): number => counts.get(JSON.stringify(key)) ?? 0;
  const add = (...key: readonly unknown[]): unknown => counts.set(JSON.stringify(key), count(...key) + 1);
  for (const { log, start, folders } of placed) {
    add(log.label);
    add(log.label, start);
    for (const [at, name] of folders.entries()) {
      add(log.label, at, name);
      add(log.label, at, name, start);
    }
  }
  return placed.map(({ log, start, folders }) => {
    const others = count(log.label) - count(log.label, start);
    const folder = folders.find((name, at) => count(log.label, at, name) - count(log.label, at, name, start) < others);
    return folder === undefined ? log : { ...log, label: folder };
  });
}

/** A second copy of a log starts like the first one. Different logs can start with the same banner, but not with the same time. */
function startOf({ lines }: LogFile): string {
  const timed = lines.find(({ text }) => /\d:\d\d:\d\d|\d{16}/.test(text));
  return [...lines.slice(0, FIRST_LINES), ...(timed === undefined ? [] : [timed])].map(({ text }) => text).join('\n');
}
