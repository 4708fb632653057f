import { spawn } from 'node:child_process';

const openers: Partial<Readonly<Record<NodeJS.Platform, string>>> = { darwin: 'open', win32: 'explorer.exe' };

/** Opens an address in the default browser. Does nothing on a machine without one, so print the address too. */
export function openBrowser(url: string): void {
  // Detached, so that Ctrl-C in the terminal does not close the browser.
  spawn(openers[process.platform] ?? 'xdg-open', [url], { detached: true, stdio: 'ignore' })
    .on('error', () => undefined)
    .unref();
}
