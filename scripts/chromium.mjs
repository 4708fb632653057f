import { posix, win32 } from 'node:path';
import { findOnPath, installPackage, isExecutable } from './apt.mjs';
import { runProgram } from './run-program.mjs';

/** It needs two thirds of the processor time of a full browser, because it draws no window around the page. */
const HEADLESS_SHELL = 'chromium-headless-shell';

const names = [HEADLESS_SHELL, 'chromium', 'chromium-browser', 'google-chrome', 'microsoft-edge'];

export const NO_BROWSER = 'There is no browser. Install Chrome, Edge or Chromium, or set CHROMIUM to its path.';

/**
 * Returns where the installers of macOS and Windows put Chrome, Edge and Chromium. These folders are not on the PATH.
 *
 * @param {NodeJS.Platform} platform
 * @param {NodeJS.ProcessEnv} env
 * @returns {readonly string[]}
 */
export function listBrowserPaths(platform, env) {
  if (platform === 'darwin') {
    const folders = ['/', env['HOME']].filter((folder) => folder !== undefined);
    return ['Google Chrome', 'Microsoft Edge', 'Chromium'].flatMap((name) =>
      folders.map((folder) => posix.join(folder, `Applications/${name}.app/Contents/MacOS/${name}`)),
    );
  }
  if (platform !== 'win32') return [];
  const folders = [env['PROGRAMFILES'], env['PROGRAMFILES(X86)'], env['LOCALAPPDATA']].filter(
    (folder) => folder !== undefined,
  );
  return [
    'Google/Chrome/Application/chrome.exe',
    'Microsoft/Edge/Application/msedge.exe',
    'Chromium/Application/chrome.exe',
  ].flatMap((program) => folders.map((folder) => win32.join(folder, program)));
}

/**
 * Returns the path of the browser for the end-to-end tests: $CHROMIUM, or the Chromium, Chrome or Edge of the system.
 *
 * @returns {string | undefined}
 */
export function findChromium() {
  const chosen = process.env['CHROMIUM'];
  if (chosen !== undefined && chosen !== '') return chosen;
  return [
    ...names.flatMap((name) => [`/usr/bin/${name}`, findOnPath(name) ?? '']),
    ...listBrowserPaths(process.platform, process.env),
  ].find((path) => path !== '' && isExecutable(path));
}

/**
 * Finds the browser, or installs the Debian package. Resolves to undefined if neither works. Exits if $CHROMIUM is wrong.
 *
 * @returns {Promise<string | undefined>}
 */
export async function ensureChromium() {
  const found = findChromium();
  if (found === undefined) return installChromium();
  if (!isExecutable(found)) {
    console.error(`CHROMIUM is ${found}, which is not an executable file.`);
    process.exit(1);
  }
  if (found === process.env['CHROMIUM'] || found.endsWith(HEADLESS_SHELL)) return found;
  // Only Debian has the package. Other systems must not try to install it in each run.
  const isOffered = (await runProgram('apt-cache', ['show', HEADLESS_SHELL], { capture: true })).ok;
  if (isOffered) await installPackage('the headless shell of Chromium', HEADLESS_SHELL);
  return findChromium();
}

/** @returns {Promise<string | undefined>} */
async function installChromium() {
  let errors = '';
  for (const name of [HEADLESS_SHELL, 'chromium']) {
    errors = await installPackage('Chromium', name);
    const installed = findChromium();
    if (installed !== undefined) return installed;
  }
  if (errors !== '') console.error(errors);
  return undefined;
}
