import { expect, it } from 'vitest';
import { openPage } from '../support/browser.ts';
import {
  chooseForNode,
  getEvents,
  getRun,
  openPausedPlayground,
  playUntil,
  readLink,
  stopClock,
  toPlainData,
  waitForStatus,
} from '../support/playground.ts';

it('a person kills the leader, finds that in the events, branches before it, compares both, and sends a link', async () => {
  const { page, pageErrors } = await openPausedPlayground({ viewport: { width: 1440, height: 900 } });
  const { leader = '' } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
  await chooseForNode(page, leader, 'Kill');
  await playUntil(page, (now) => now.leader !== undefined && now.leader !== leader, 'another node leads');
  const parent = await getEvents(page);
  const killed = parent.findIndex(({ event }) => event.type === 'action');

  await page.getByRole('tab', { name: 'Timeline' }).click();
  await page.getByRole('button', { name: 'All events' }).click();
  await page.getByRole('searchbox', { name: 'Search events' }).fill('kill');
  await page.getByRole('option', { name: `You kill ${leader}` }).click();
  const chosen = page.locator('.explained');
  await chosen.getByText(`You kill ${leader}.`).waitFor();
  await chosen.getByRole('button', { name: 'What if…' }).click();
  await page.getByRole('menuitem', { name: `What if without “kill ${leader}”?` }).click();
  const branch = await waitForStatus(page, 'the branch runs', ({ clock, nodes }) => {
    return clock.playing && nodes.every(({ status }) => status === 'up');
  });
  expect(branch.leader).toBe(leader);
  await stopClock(page);
  expect(toPlainData((await getEvents(page)).slice(0, killed))).toEqual(toPlainData(parent.slice(0, killed)));

  await page.getByRole('tab', { name: 'Runs' }).click();
  const runs = page.getByRole('region', { name: 'Saved runs' });
  await runs.getByText(`Kill ${leader}`, { exact: true }).waitFor();
  await runs.getByText(new RegExp(`^Branch at [\\d.]+ s: without “kill ${leader}”$`)).waitFor();
  await runs.getByRole('button', { name: 'Compare' }).last().click();
  const comparison = page.getByRole('dialog', { name: 'Compare two runs' });
  await comparison.getByText(`only the first run has the action “kill ${leader}”`).waitFor();
  const row = comparison.getByRole('row', { name: new RegExp(`^${leader} `) });
  await expect.poll(() => row.textContent()).toMatch(/down.*leader/);
  await comparison.getByRole('slider', { name: 'Moment shown of both runs' }).press('Home');
  await expect.poll(() => row.textContent()).not.toMatch(/down|leader/);
  await page.keyboard.press('Escape');

  await page.getByRole('button', { name: 'Time tools' }).click();
  await page.getByRole('button', { name: 'Maximise the diagram' }).click();
  await page.getByRole('button', { name: 'Step back one event' }).click();
  const link = await readLink(page);
  const moment = await page.locator('.clock-time').textContent();
  const visitor = await openPage({ path: link, viewport: { width: 1440, height: 900 } });
  await visitor.page.getByRole('button', { name: 'Back to live' }).waitFor();
  await expect.poll(() => visitor.page.locator('.clock-time').textContent()).toBe(moment);
  expect(toPlainData((await getRun(visitor.page)).actions)).toEqual(toPlainData((await getRun(page)).actions));
  await visitor.page.getByRole('button', { name: 'Restore the diagram' }).waitFor();
  await visitor.page.locator('[data-maximized] .diagram-panel').waitFor();

  // Nothing is lost: the first run can be opened again, also after a reload.
  await page.reload();
  await page.getByRole('tab', { name: 'Runs' }).click();
  await runs.getByRole('button', { name: 'Open' }).click();
  const before = parent.at(-1)?.atUs ?? 0;
  // The clock of the branch runs until then, and can come as far. No node is down in it.
  await waitForStatus(page, 'the first run is open', ({ clock, nodes }) => {
    return clock.nowUs >= before && nodes.some(({ status }) => status === 'down');
  });
  expect(toPlainData((await getEvents(page)).slice(0, parent.length))).toEqual(toPlainData(parent));
  expect([...pageErrors, ...visitor.pageErrors]).toEqual([]);
});
