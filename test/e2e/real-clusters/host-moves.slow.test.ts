import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Room } from '../../adapter/hosted/room.ts';
import { NetworkNamespaces, whyNoNamespaces } from '../../adapter/server/process/network-namespaces.ts';
import { builtProgram } from '../../cli/run-whitewater.ts';
import { eventually } from '../../support/eventually.ts';
import { closeBrowser } from '../support/browser.ts';
import { saveShared, writeUntilCommitted } from '../support/playground.ts';
import { prefixBrowser } from '../support/prefixed-browser.ts';
import { openCalmPlayground, waitForStatus } from './calm-page.ts';
import { chooseInMenu, moveClocks, showEntries, waitUntilStored } from './stored-lessons.ts';
import { WITHOUT_DESKTOP } from './without-desktop.ts';

const WEEK_MS = 7 * 24 * 3_600_000;
const spaces: Readonly<Record<string, string>> = { lectern: 'n1', 'lab-07': 'n2', 'lab-12': 'n3' };

const waitForNodes = (page: Page, count: number) =>
  waitForStatus(
    page,
    `${count} nodes run`,
    ({ nodes }) => nodes.filter(({ status }) => status === 'up').length === count,
  );

it.runIf(whyNoNamespaces() === undefined)(
  'the host’s page follows each move, and exports the lesson a week later, at another address',
  async () => {
    const network = new NetworkNamespaces(Object.values(spaces));
    const room = new Room();
    onTestFinished(async () => {
      vi.unstubAllEnvs();
      await closeBrowser();
      await room.end().finally(() => network.end());
    });
    const preload = join(room.folder, 'without-desktop.cjs');
    await writeFile(preload, WITHOUT_DESKTOP);
    room.launcherOf = (machine) => [
      ...network.prefixOf(spaces[machine] ?? ''),
      process.execPath,
      '--require',
      preload,
      builtProgram,
    ];
    await prefixBrowser(network.prefixOf('n1'), room.folder);
    const listOpened = (): readonly string[] => room.commands.get('lectern')?.note.match(/http:\S+&host=\w+/g) ?? [];
    const startHost = async (...args: readonly string[]): Promise<string> => {
      const host = await room.start('lectern', ['host', ...args]);
      room.invitation = String((await host.waitForFact('hosting'))['invitation']);
      return eventually('a browser is opened', () => listOpened()[0]);
    };
    const moveHost = async (lastByte: number): Promise<void> => {
      network.move('n1', lastByte);
      room.invitation = `http://${network.addressOf('n1')}:4101/#join=${room.secret}`;
      await room.waitForText('lectern', `"invitation":"${room.invitation}"`);
    };

    const link = await startHost('--election-timeout=2000-4000');
    expect(new URL(link).origin).toBe('http://127.0.0.1:4301');
    const { page: lesson, context, pageErrors } = await openCalmPlayground({ path: link });
    await writeUntilCommitted(lesson, 'alone');
    // No guest can tell the page of this move.
    await moveHost(51);
    await expect.poll(() => lesson.getByLabel('Command to join').inputValue()).toContain(room.invitation);
    await Promise.all([room.join('lab-07'), room.join('lab-12')]);
    await lesson.getByRole('button', { name: 'Close the invitation' }).click();
    await waitForNodes(lesson, 3);
    await writeUntilCommitted(lesson, 'together');
    await moveHost(52);
    await writeUntilCommitted(lesson, 'moved');
    await waitForNodes(lesson, 3);
    await waitUntilStored(lesson);
    expect([listOpened(), pageErrors]).toEqual([[link], []]);
    await lesson.close();
    for (const machine of Object.keys(spaces)) await room.stop(machine);

    network.move('n1', 53);
    await startHost();
    const { page } = await openCalmPlayground({
      context,
      path: 'http://127.0.0.1:4301/',
      initScript: moveClocks(WEEK_MS),
    });
    await page.getByRole('button', { name: 'Start over' }).first().waitFor();
    await chooseInMenu(await showEntries(page), 'Export');
    const report = (await saveShared(page.getByRole('dialog', { name: 'Share and export' }))).toString();
    const phrases = ['x to alone', 'x to together', 'x to moved', 'lab-07', 'lab-12', 'restarts at a new address'];
    expect(phrases.filter((phrase) => !report.includes(phrase))).toEqual([]);
  },
);
