import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import jsQR from 'jsqr';
import type { Page } from 'playwright-core';
import UPNG from 'upng-js';
import { expect } from 'vitest';
import type { Room } from '../../adapter/hosted/room.ts';
import { eventually } from '../../support/eventually.ts';
import { chooseForNode, getStatus, runCommand, saveExport, waitForAllParts } from '../support/playground.ts';
import { openCalmPage, openCalmPlayground, waitForStatus } from './calm-page.ts';

const LAPTOP = { width: 1366, height: 650 };
const PHONE = { width: 390, height: 664 };

async function scanInvitation(page: Page): Promise<string> {
  const code = page.getByRole('img', { name: 'QR code of the invitation' });
  if (!(await code.isVisible())) await page.getByRole('button', { name: 'Invite' }).click();
  return eventually('the code is read', async () => {
    const picture = UPNG.decode(new Uint8Array(await code.screenshot()).buffer);
    return jsQR(new Uint8ClampedArray(UPNG.toRGBA8(picture)[0] ?? []), picture.width, picture.height)?.data;
  });
}

const waitUntil = (page: Page, id: string, wanted: string) =>
  waitForStatus(page, `${id} is ${wanted}`, ({ nodes }) =>
    nodes.some((node) => node.id === id && node.status === wanted),
  );

/** Three machines and a phone go through a lesson. `loseHost` takes the host's machine off the network, and `findHost` brings it back. */
export async function walkThroughLesson(room: Room, loseHost: () => unknown, findHost: () => unknown): Promise<void> {
  await room.host();
  const { page, pageErrors } = await openCalmPlayground({
    path: room.hostPage,
    viewport: LAPTOP,
  });
  const [left] = await Promise.all([room.join('lab-07'), room.join('lab-12')]);
  await waitForStatus(
    page,
    'three nodes vote',
    ({ configuration, leader }) => configuration.voters.length === 3 && leader !== undefined,
  );
  await page.locator('.stage').getByText('lab-07').filter({ visible: true }).first().waitFor();
  const acknowledged: string[] = [];
  const write = async (key: string): Promise<void> => {
    await eventually(
      `${key} is committed`,
      async () => (await page.evaluate((name) => whitewater.set(name, 'yes'), key)).type === 'committed' || undefined,
    );
    acknowledged.push(key);
  };
  await write('first');

  const invitation = await scanInvitation(page);
  expect(invitation).toBe(room.invitation);
  await page.getByRole('button', { name: 'Close the invitation' }).click();
  const phone = await openCalmPlayground({ path: invitation, viewport: PHONE });
  await phone.page.getByRole('button', { name: 'Join as a node' }).click();
  const { clock } = await waitForStatus(
    phone.page,
    'the phone has the key',
    ({ nodes }) => nodes.filter(({ store }) => store['first'] === 'yes').length === 4,
  );
  const tab = clock.real?.member ?? '';
  await phone.page.getByRole('tab', { name: 'My node' }).waitFor();
  await eventually(
    'the host has taken the phone in',
    () => room.commands.get('lectern')?.out.includes('"learner"') === true || undefined,
  );
  await phone.page.waitForFunction(() => Object.keys(localStorage).some((key) => key.startsWith('whitewater.seats.')));

  await phone.page.close();
  await waitUntil(page, tab, 'down');
  const reopened = await openCalmPage({ path: new URL(invitation).origin, context: phone.context });
  await reopened.page.waitForFunction(() => 'whitewater' in globalThis);
  await waitForStatus(reopened.page, 'the phone is the same node', (now) => now.clock.real?.member === tab);

  await chooseForNode(page, left, 'Kill');
  await waitUntil(page, left, 'down');
  await write('killed');
  await chooseForNode(page, left, 'Revive');
  await waitUntil(page, left, 'up');
  const { leader: before } = await waitForStatus(page, 'a node leads', ({ leader }) => leader !== undefined);
  await chooseForNode(page, before, 'Isolate');
  await waitForStatus(page, 'another node leads', ({ leader }) => leader !== undefined && leader !== before);
  await write('partitioned');
  await runCommand(page, 'heal');
  await waitForStatus(page, 'all nodes have the keys', ({ nodes }) =>
    nodes.every(({ store }) => store['partitioned'] === 'yes'),
  );

  await waitForAllParts(page);
  await loseHost();
  await page
    .locator('.stage')
    .getByText(/^Unreachable/)
    .filter({ visible: true })
    .first()
    .waitFor();
  // The stage calls a silent leader unreachable before the page gives it up.
  await waitUntil(page, 'n1', 'down');
  await write('hostless');
  expect(await saveExport(page, 'ndjson')).toMatch(/"isUnreachable":true.*hostless/s);
  await findHost();

  await Promise.all([...room.commands.keys()].map((machine) => room.stop(machine, 'SIGKILL')));
  await waitForStatus(page, 'no machine answers', ({ nodes }) =>
    nodes.every(({ id, status }) => id === tab || status === 'down'),
  );
  // A killed parent's node stops by itself, and its folder is locked until then.
  const retry = (start: () => Promise<unknown>) =>
    eventually('the machine has restarted', () => start().then(() => true));
  await Promise.all([retry(() => room.host()), retry(() => room.join('lab-07')), retry(() => room.join('lab-12'))]);
  await write('restarted');
  await waitForStatus(page, 'all nodes have every acknowledged write', ({ nodes }) =>
    nodes.every(({ store }) => acknowledged.every((key) => store[key] === 'yes')),
  );
  expect((await getStatus(page)).nodes).toHaveLength(4);

  const exported = await saveExport(page, 'ndjson');
  for (const secret of room.hostPage.match(/[\da-f]{32}/g) ?? []) expect(exported).not.toContain(secret);
  const file = join(room.folder, 'lesson.ndjson');
  await writeFile(file, exported);
  const { code, out } = await room.run('lab-07', 'check', file);
  expect(code, out).toBe(0);
  expect([...pageErrors, ...reopened.pageErrors]).toEqual([]);
}
