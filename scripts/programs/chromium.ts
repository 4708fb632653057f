import { rmSync, writeFileSync } from 'node:fs';
import { join, posix, win32 } from 'node:path';
import { findOnPath, isExecutable } from './find-program.ts';
import { runProgram } from './run-program.ts';
import { folderOfPackage, unpackPackage } from './unpack-package.ts';

/** It needs two thirds of the processor time of a full browser, because it draws no window around the page. */
const HEADLESS_SHELL = 'chromium-headless-shell';

const names = [HEADLESS_SHELL, 'chromium', 'chromium-browser', 'google-chrome', 'microsoft-edge'];

const unpackedFolder = folderOfPackage(HEADLESS_SHELL);
const launcher = join(unpackedFolder, HEADLESS_SHELL);

/** Starts the unpacked browser with the libraries and fonts beside it. */
const LAUNCHER_SCRIPT = `#!/bin/sh
here=$(dirname "$0")
for folder in "$here"/lib/*-linux-* "$here"/usr/lib/*-linux-* "$here"/usr/lib/*-linux-*/pulseaudio; do
  export LD_LIBRARY_PATH="$folder\${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
done
export FONTCONFIG_FILE="$here/fonts.conf"
exec "$here/usr/lib/chromium/${HEADLESS_SHELL}" "$@"
`;

const FONT_CONFIG = `<fontconfig>
  <include ignore_missing="yes">/etc/fonts/fonts.conf</include>
  <dir prefix="relative">usr/share/fonts</dir>
  <cachedir prefix="xdg">fontconfig</cachedir>
</fontconfig>
`;

export const NO_BROWSER = `There is no browser. Set CHROMIUM to the path of one, or install one: ${chooseInstallCommand(process.platform, (name) => findOnPath(name) !== undefined)}`;

/** Returns the one command that installs a browser where {@link findChromium} looks for it. */
export function chooseInstallCommand(platform: NodeJS.Platform, has: (program: string) => boolean): string {
  if (platform === 'darwin') return 'brew install --cask google-chrome';
  if (platform === 'win32') return 'winget install Google.Chrome';
  if (has('dnf')) return 'sudo dnf install chromium';
  if (has('pacman')) return 'sudo pacman -S chromium';
  if (has('apk')) return 'sudo apk add chromium';
  if (has('zypper')) return 'sudo zypper install chromium';
  return 'sudo apt-get install chromium';
}

/** Returns where the installers of macOS and Windows put Chrome, Edge and Chromium. These folders are not on the PATH. */
export function listBrowserPaths(platform: NodeJS.Platform, env: NodeJS.ProcessEnv): readonly string[] {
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
 * Returns the path of the browser for the end-to-end tests: $CHROMIUM, the Chromium, Chrome or Edge of the system, or the
 * one that {@link ensureChromium} has unpacked.
 */
export function findChromium(): string | undefined {
  const chosen = process.env['CHROMIUM'];
  if (chosen !== undefined && chosen !== '') return chosen;
  return [
    ...names.flatMap((name) => [`/usr/bin/${name}`, findOnPath(name) ?? '']),
    ...listBrowserPaths(process.platform, process.env),
    launcher,
  ].find((path) => path !== '' && isExecutable(path));
}

/** Finds the browser, or unpacks Debian's inside the checkout. Resolves to undefined if neither works. Exits if $CHROMIUM is wrong. */
export async function ensureChromium(): Promise<string | undefined> {
  const found = findChromium();
  if (found === undefined) return unpackChromium();
  if (isExecutable(found)) return found;
  console.error(`CHROMIUM is ${found}, which is not an executable file.`);
  process.exit(1);
}

async function unpackChromium(): Promise<string | undefined> {
  if (!(await unpackPackage(HEADLESS_SHELL, 'No browser is installed.'))) return undefined;
  writeFileSync(join(unpackedFolder, 'fonts.conf'), FONT_CONFIG);
  writeFileSync(launcher, LAUNCHER_SCRIPT, { mode: 0o755 });
  const { ok, output } = await runProgram(launcher, ['--version'], { capture: true });
  if (ok) return launcher;
  console.log(`The unpacked browser does not start: ${output.trim()}`);
  rmSync(unpackedFolder, { recursive: true });
  return undefined;
}
