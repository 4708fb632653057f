import { findOnPath, installPackage, isExecutable } from './apt.mjs';

/** The headless shell comes first, because it needs two thirds of the processor time: it draws no window around the page. */
const names = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'];

/**
 * Returns the path of the browser for the end-to-end tests: $CHROMIUM, or the Chromium of the system.
 *
 * @returns {string | undefined}
 */
export function findChromium() {
  const chosen = process.env['CHROMIUM'];
  if (chosen !== undefined && chosen !== '') return chosen;
  return names
    .flatMap((name) => [`/usr/bin/${name}`, findOnPath(name) ?? ''])
    .find((path) => path !== '' && isExecutable(path));
}

/**
 * Finds the browser, or installs the Debian package. Exits with a message if neither works.
 *
 * @returns {Promise<string>}
 */
export async function ensureChromium() {
  const found = findChromium();
  if (found !== undefined) {
    if (isExecutable(found)) return found;
    console.error(`CHROMIUM is ${found}, which is not an executable file.`);
    process.exit(1);
  }
  let errors = '';
  for (const name of ['chromium-headless-shell', 'chromium']) {
    errors = await installPackage('Chromium', name);
    const installed = findChromium();
    if (installed !== undefined) return installed;
  }
  if (errors !== '') console.error(errors);
  console.error('The end-to-end tests need Chromium: install your system’s chromium, or set CHROMIUM to its path.');
  process.exit(1);
}
