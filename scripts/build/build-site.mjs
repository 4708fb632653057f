import { runInstalled } from '../programs/run-program.mjs';
import { findObstacle } from './obstacles.mjs';

/**
 * Builds the site in a process of its own.
 *
 * @returns {Promise<{ message: string, isObstacle: boolean } | undefined>} the failure. An obstacle is not an error in the sources.
 */
export async function buildSite() {
  const obstacle = findObstacle();
  if (obstacle !== undefined) return { message: obstacle, isObstacle: true };
  console.log('Building the site (vite build)');
  const { ok, output } = await runInstalled('vite/bin/vite.js', ['build'], { capture: true });
  if (ok) return undefined;
  return { message: `${output.trimEnd()}\nThe site could not be built. See the output above.`, isObstacle: false };
}
