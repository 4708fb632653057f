import type { Locator, Page } from 'playwright-core';
import { expect, it } from 'vitest';
import type { Point } from '../../../src/ui/views/stage/geometry.ts';
import { openPage } from '../support/browser.ts';
import {
  getStatus,
  openMap,
  openPlayground,
  openShare,
  reloadPage,
  saveShared,
  stopClock,
} from '../support/playground.ts';
import { findViolations } from '../support/screen-checks.ts';
import { sharePlayground } from '../support/shared-playground.ts';

const startOver = sharePlayground({ width: 1280, height: 800 });

const mapOf = (page: Page): Locator => page.getByRole('group', { name: 'Map of nodes' });
const signOf = (page: Page, name: string): Locator => mapOf(page).getByRole('button', { name, exact: true });

async function findMiddle(part: Locator): Promise<Point> {
  const box = await part.boundingBox();
  if (box === null) throw new Error('The part is not visible.');
  return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
}

async function startPreset(page: Page, name: RegExp): Promise<void> {
  await openMap(page);
  await page.getByRole('button', { name }).click();
  await mapOf(page).waitFor();
  await page.locator('.map-route[data-kind=majority]').waitFor({ state: 'attached' });
  await stopClock(page);
}

it('a person starts a preset on the map, moves a node and the clients, and fails and cuts off a city', async () => {
  const { page, pageErrors, consoleErrors } = await startOver();
  await startPreset(page, /^Three cities/);
  const trips = await page.locator('.map-trip:not([data-kind=clients]) text').allTextContents();
  expect(trips.sort()).toEqual(['13 ms', '27 ms', '29 ms']);
  const { leader } = await getStatus(page);
  expect(await page.locator('.map-trip[data-kind=majority] text').textContent()).toBe(
    leader === 'n3' ? '27 ms' : '13 ms',
  );
  expect(await mapOf(page).textContent()).toContain('IBM Cloud');
  expect(await findViolations(page)).toEqual([]);

  const from = await findMiddle(mapOf(page).locator('[data-node=n3] .node-hull'));
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(from.x + 20, from.y);
  const to = await findMiddle(page.locator('.map-drops').getByText('Sydney'));
  await page.mouse.move(to.x, to.y);
  await page.mouse.up();
  for (const [name, item] of [
    ['Sydney', 'Fail'],
    ['Sydney, failed', 'Revive'],
    ['Sydney', 'Cut off'],
    ['Sydney, cut off', 'Reconnect'],
  ] as const) {
    await signOf(page, name).click();
    await page.getByRole('menuitem', { name: item }).click();
  }
  await signOf(page, 'Sydney').waitFor();

  await signOf(page, 'Clients in London').press('Enter');
  await page.getByRole('menuitem', { name: 'Move to' }).press('Enter');
  await page.getByRole('menuitem', { name: 'Toronto' }).press('Enter');
  await signOf(page, 'Clients in Toronto').and(page.locator(':focus')).waitFor();
  await page.getByRole('slider', { name: 'Moment shown' }).press('Home');
  await signOf(page, 'Madrid').waitFor();
  expect([...pageErrors, ...consoleErrors]).toEqual([]);
});

it('a picture, a link and a reload keep the view of the stage', async () => {
  const { page } = await startOver();
  await startPreset(page, /^Three cities/);
  const picture = await openShare(page, 'Picture');
  await picture.getByRole('radio', { name: 'SVG' }).click();
  expect(String(await saveShared(picture))).toMatch(/IBM Cloud.*29 ms.*Madrid/s);

  await page.getByRole('radio', { name: 'Ring' }).click();
  const field = (await openShare(page, 'Link')).getByRole('textbox', { name: 'Link to this moment' });
  await expect.poll(() => field.inputValue()).toContain('#run=');
  const { page: linked } = await openPlayground({ path: new URL(await field.inputValue()).hash });
  await linked.locator('.headline').getByText('leads from').waitFor();
  await linked.getByRole('group', { name: 'Ring of nodes' }).waitFor();
  await reloadPage(page);
  await page.locator('.stage [data-node=n5]').waitFor({ state: 'detached' });
  await page.getByRole('group', { name: 'Ring of nodes' }).waitFor();
  expect(await page.locator('.stage [data-node]').count()).toBe(3);
});

it('a frame with the map and without a run shows three continents', async () => {
  const { page } = await openPage({ path: '?embed=map', viewport: { width: 800, height: 500 } });
  await page.locator('.map-sign').first().waitFor();
  expect(await page.locator('.map-sign').allTextContents()).toEqual(['Washington', 'London', 'Tokyo']);
});

it('the clients have a way to an old leader, too', async () => {
  const { page } = await startOver();
  await startPreset(page, /^Three continents/);
  await page.evaluate(async () => {
    const { leader } = await whitewater.status();
    // A paused leader cannot step down.
    await whitewater.act({ type: 'pause', node: leader ?? 'n1' });
    await whitewater.play();
  });
  await expect.poll(() => page.locator('.map-route[data-kind=clients]').count()).toBe(2);
});

it('a finger drags a node up the map without scrolling the page', async () => {
  const { page } = await startOver({ width: 390, height: 844 });
  await startPreset(page, /^Three cities/);
  const session = await page.context().newCDPSession(page);
  await session.send('Emulation.setTouchEmulationEnabled', { enabled: true });
  const touch = (type: 'touchStart' | 'touchMove' | 'touchEnd', ...touchPoints: Point[]): Promise<unknown> =>
    session.send('Input.dispatchTouchEvent', { type, touchPoints });
  const from = await findMiddle(mapOf(page).locator('[data-node=n3] .node-hull'));
  // Together, because a finger that rests opens the menu.
  await Promise.all([touch('touchStart', from), touch('touchMove', { x: from.x, y: from.y - 40 })]);
  await touch('touchMove', await findMiddle(page.locator('.map-drops').getByText('Toronto')));
  await touch('touchEnd');
  await signOf(page, 'Toronto').waitFor();
  expect(await page.evaluate(() => scrollY)).toBe(0);
});
