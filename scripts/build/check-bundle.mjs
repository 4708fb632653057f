import { readFile } from 'node:fs/promises';
import { lastModifiedMs } from './last-modified.mjs';
import { root } from '../root.mjs';

export const bundleFolder = `${root}dist-node`;
/** The scripts take this file as proof of a whole build. */
export const bundleName = 'whitewater.mjs';
/** The list of source files of the bundle. */
export const sourceList = 'sources.json';

/** Returns whether the command is built from the current sources. */
export async function isBundleFresh() {
  const builtMs = await lastModifiedMs(`${bundleFolder}/${bundleName}`);
  const text = await readFile(`${bundleFolder}/${sourceList}`, 'utf8').catch(() => undefined);
  if (builtMs === 0 || text === undefined) return false;
  const sources = /** @type {string[]} */ (JSON.parse(text));
  const modifiedMs = await Promise.all(sources.map((path) => lastModifiedMs(root + path)));
  // A source that no longer exists has the time 0.
  return modifiedMs.every((ms) => ms > 0 && ms <= builtMs);
}
