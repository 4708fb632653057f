import * as v from 'valibot';
import { recall, remember } from '../../widgets/memory.ts';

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
  const stored = v.safeParse(storedSchema, recall(`build.earlier.${draft}`));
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
  return remember(`build.earlier.${draft}`, JSON.stringify(versions.slice(0, MAX_VERSIONS)));
}

/** Whether one edit removes much of the code, as a paste over all of it does. */
export function isReplacement(before: string, after: string): boolean {
  const shorter = Math.min(before.length, after.length);
  let [head, tail] = [0, 0];
  while (head < shorter && before[head] === after[head]) head += 1;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail += 1;
  const removed = before.slice(head, before.length - tail);
  return removed.length >= MIN_REPLACED_LENGTH || (removed.includes('\n') && 2 * removed.length > before.length);
}
