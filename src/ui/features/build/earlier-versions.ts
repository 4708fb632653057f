import * as v from 'valibot';
import { webStorage } from '../../../play/control/browser/stored-names.ts';

/** For each draft. */
export const MAX_VERSIONS = 10;
/** The characters of a draft's versions, without the newest. A browser stores about five million for the whole site. */
const MAX_OLDER_LENGTH = 300_000;
/** An edit of so many characters counts as a replacement, however long the code is. */
const MIN_REPLACED_LENGTH = 1_000;

const versionSchema = v.object({
  code: v.string(),
  /** The place of the hidden mistake at that time. */
  mistake: v.pipe(v.number(), v.integer(), v.minValue(0)),
  replacedAtMs: v.number(),
});
const storedSchema = v.pipe(v.string(), v.parseJson(), v.array(versionSchema));

export type Version = v.InferOutput<typeof versionSchema>;

/** The replaced code of a draft, newest first. */
export function readVersions(draft: string): readonly Version[] {
  const stored = v.safeParse(storedSchema, webStorage.buildEarlier(draft).read());
  return stored.success ? stored.output : [];
}

/** Returns false if a reload will forget it. A version that is too long goes alone, so that a wrong file pushes out no Raft. */
export function storeVersion(draft: string, version: Version): boolean {
  const versions = [version];
  let room = MAX_OLDER_LENGTH;
  for (const older of readVersions(draft)) {
    if (older.code === version.code || older.code.length > room) continue;
    versions.push(older);
    room -= older.code.length;
  }
  // The longest stays, so that scraps push out no Raft either.
  const longest = versions.reduce((best, one) => (one.code.length > best.code.length ? one : best));
  const newest = versions.filter((one) => one !== longest).slice(0, MAX_VERSIONS - 1);
  return webStorage
    .buildEarlier(draft)
    .write(JSON.stringify(versions.filter((one) => one === longest || newest.includes(one))));
}

/** Whether one edit removes much of the code, as a paste over all of it does. Lines that move or become comments are not removed. */
export function isReplacement(before: string, after: string): boolean {
  const kept = new Set(bareLinesOf(after));
  const lines = bareLinesOf(before);
  const removed = lines.filter((line) => !kept.has(line));
  const { length } = removed.join('');
  // Typing changes a line, or joins two, without making the code much shorter.
  const isTyping = removed.length <= 2 && Math.abs(before.length - after.length) <= 2;
  return !isTyping && (length >= MIN_REPLACED_LENGTH || (removed.length > 1 && 2 * length > lines.join('').length));
}

function bareLinesOf(code: string): readonly string[] {
  return code
    .split('\n')
    .map((line) => line.replace(/^[\s/]+/, ''))
    .filter((line) => line !== '');
}
