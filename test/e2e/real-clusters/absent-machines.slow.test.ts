import { afterAll, expect, it } from 'vitest';
import { Room } from '../../adapter/hosted/room.ts';
import { eventually, eventuallyStatus } from '../../support/eventually.ts';
import { attachPage } from '../../support/hosted-page.ts';
import { openCalmPlayground, waitForStatus } from './calm-page.ts';

const room = new Room();
afterAll(() => room.end());

it('the host removes an absent machine and an absent voting tab with one click, and they stay out', async () => {
  await room.host('--nodes=3');
  const machine = await room.join('lab-07');
  const phone = await attachPage(room.invitation);
  await eventuallyStatus(phone, 'a node leads', ({ leader }) => leader !== undefined);
  const tab = await phone.join(false, 'Blue phone');
  await eventually('the tab votes', () => phone.promote(tab).then(() => true));
  await room.stop('lab-07');
  const { page, pageErrors } = await openCalmPlayground({
    path: room.hostPage,
    viewport: { width: 1366, height: 650 },
  });
  await page.getByRole('button', { name: 'Remove lab-07' }).waitFor();
  const warning = page.getByRole('heading', { name: 'One more loss would end the majority' });
  expect(await warning.count()).toBe(0);

  await phone.dispose();
  await warning.waitFor();
  // The invitation covers the side panel.
  await page.getByRole('button', { name: 'Invite' }).click();
  await page.locator('.invite-panel').getByRole('button', { name: 'Remove 2 absent devices' }).click();
  await waitForStatus(page, 'only the host is left', ({ nodes }) => nodes.length === 3);
  await page.getByText('A real cluster on 1 device').waitFor();
  await warning.waitFor({ state: 'detached' });
  expect(pageErrors).toEqual([]);
  await page.close();

  const host = await attachPage(room.hostPage);
  await host.hosted().setClosed(true);
  await host.dispose();
  const { origin, hash } = new URL(room.invitation);
  const headers = { authorization: `Bearer ${hash.split('=')[1]}` };
  for (const node of [machine, 'n900']) {
    const response = await fetch(`${origin}/members`, { method: 'POST', headers, body: JSON.stringify({ node }) });
    expect(await response.json()).toMatchObject({ reason: 'not-admitted' });
  }
});
