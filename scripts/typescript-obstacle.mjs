import { root } from './root.mjs';

/**
 * Returns why Node.js cannot load the scripts of this checkout that are TypeScript.
 *
 * @param {boolean} [hasOwnLoader] true if the caller strips the types itself below node_modules
 * @returns {string | undefined}
 */
export function findTypeScriptObstacle(hasOwnLoader = false) {
  if (process.features.typescript === false) {
    return 'Whitewater needs a Node.js that runs TypeScript; this one is built without that, or has it turned off.';
  }
  if (hasOwnLoader || !import.meta.url.includes('/node_modules/')) return undefined;
  return `Whitewater cannot run its scripts in ${root}, because Node.js runs no TypeScript below node_modules: move the folder.`;
}
