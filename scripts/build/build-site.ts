import { runInstalled } from '../programs/run-program.ts';
import { findObstacle } from './obstacles.ts';

/**
 * Builds the site in a process of its own.
 *
 * @returns the failure. An obstacle is not an error in the sources.
 */
export async function buildSite(): Promise<{ message: string; isObstacle: boolean } | undefined> {
  const obstacle = findObstacle();
  if (obstacle !== undefined) return { message: obstacle, isObstacle: true };
  console.log('Building the site (vite build)');
  const { ok, output } = await runInstalled('vite/bin/vite.js', ['build'], { capture: true });
  if (ok) return undefined;
  return { message: `${output.trimEnd()}\nThe site could not be built. See the output above.`, isObstacle: false };
}
