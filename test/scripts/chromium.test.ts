import { expect, it } from 'vitest';
import { chooseInstallCommand, listBrowserPaths } from '../../scripts/programs/chromium.ts';

it('looks for Chrome and Edge among the applications of macOS, also those of the user', () => {
  expect(listBrowserPaths('darwin', { HOME: '/Users/ada' })).toEqual(
    expect.arrayContaining([
      '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
      '/Users/ada/Applications/Microsoft Edge.app/Contents/MacOS/Microsoft Edge',
    ]),
  );
});

it('looks for Chrome and Edge in the program folders of Windows', () => {
  const env = { 'PROGRAMFILES(X86)': 'C:\\Program Files (x86)', LOCALAPPDATA: 'C:\\Users\\ada\\AppData\\Local' };
  expect(listBrowserPaths('win32', env)).toEqual(
    expect.arrayContaining([
      'C:\\Program Files (x86)\\Microsoft\\Edge\\Application\\msedge.exe',
      'C:\\Users\\ada\\AppData\\Local\\Google\\Chrome\\Application\\chrome.exe',
    ]),
  );
});

it('names the command of this system that installs a browser', () => {
  expect(chooseInstallCommand('linux', (program) => program === 'dnf')).toBe('sudo dnf install chromium');
  expect(chooseInstallCommand('linux', (program) => program === 'apt-get')).toBe('sudo apt-get install chromium');
  expect(chooseInstallCommand('darwin', () => false)).toBe('brew install --cask google-chrome');
});
