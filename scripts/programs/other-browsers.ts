// Finds Firefox and WebKit, in which the tests of test/e2e/engines run besides Chromium.
import { findOnPath, isExecutable } from './find-program.ts';

const usualPaths = [
  '/Applications/Firefox.app/Contents/MacOS/firefox',
  'C:\\Program Files\\Mozilla Firefox\\firefox.exe',
];

const NO_FIREFOX = 'The tests in Firefox are skipped, because it is not installed, and FIREFOX is not set.';
const NO_WEBKIT =
  'The tests in WebKit are skipped. They need the Debian packages webkit2gtk-driver, xvfb, xauth and dbus-x11.';

export function findFirefox(): string | undefined {
  return process.env['FIREFOX'] ?? findOnPath('firefox-esr') ?? findOnPath('firefox') ?? usualPaths.find(isExecutable);
}

export function hasWebKit(): boolean {
  return ['WebKitWebDriver', 'xvfb-run', 'xauth', 'dbus-run-session'].every((name) => findOnPath(name) !== undefined);
}

export function describeMissingBrowsers(): readonly string[] {
  return [...(findFirefox() === undefined ? [NO_FIREFOX] : []), ...(hasWebKit() ? [] : [NO_WEBKIT])];
}
