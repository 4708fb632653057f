import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../root.mjs';

const folders = {
  HOME: '',
  USERPROFILE: '',
  APPDATA: 'AppData/Roaming',
  LOCALAPPDATA: 'AppData/Local',
  XDG_CACHE_HOME: 'cache',
  XDG_CONFIG_HOME: 'config',
  XDG_DATA_HOME: 'data',
  XDG_STATE_HOME: 'state',
};

/**
 * Browsers, Go, vitest and our own command keep files in the user's home. This makes one inside the checkout, which keeps
 * their caches between runs.
 *
 * @returns the variables that lead there
 */
export function makeTestHome(): Record<string, string> {
  const home = join(root, 'node_modules/.cache/user');
  const variables = Object.fromEntries(Object.entries(folders).map(([name, path]) => [name, join(home, path)]));
  for (const path of Object.values(variables)) mkdirSync(path, { recursive: true });
  return variables;
}
