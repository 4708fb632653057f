// The known reasons why nothing can be built in this checkout. Vite reports them with a page of errors.
import { spawnSync } from 'node:child_process';
import { root } from '../root.mjs';

/**
 * Vite reads these characters in a path as parts of a URL or of a pattern.
 *
 * @returns the cause and the cure
 */
export function findPathObstacle(): string | undefined {
  const [character] = /[#?*]/.exec(root) ?? [];
  if (character === undefined) return undefined;
  return `Whitewater cannot be built in ${root}, because Vite fails on the "${character}" in that path: rename or move the folder.`;
}

export function exitOnPathObstacle(): void {
  const obstacle = findPathObstacle();
  if (obstacle === undefined) return;
  console.error(obstacle);
  process.exit(1);
}

/**
 * Call only before a due build, because this starts a process. After a failure it is too late: Vite empties `dist` before it loads
 * Lightning CSS.
 *
 * @returns the cause and the cure
 */
export function findObstacle(): string | undefined {
  const inPath = findPathObstacle();
  if (inPath !== undefined) return inPath;
  // Both have native code, of which npm installs only that for its own system. Windows would lock it in a process that loads it.
  const load = ['--input-type=module', '--eval', "import 'vite'; import 'lightningcss';"];
  if (spawnSync(process.execPath, load, { cwd: root, stdio: 'ignore' }).status !== 1) return undefined;
  return `Whitewater cannot be built, because the installed bundler does not load on this system: run npm ci in ${root}.`;
}
