import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { findCenter, getRun, getStatus, playUntil, waitForStatus } from '../support/playground.ts';
import { measureScreen, settle } from '../support/screen-checks.ts';
import { sharePlayground } from '../support/shared-playground.ts';

const startOver = sharePlayground({ width: 1366, height: 650 });

async function openPaused(): Promise<Page> {
  const { page } = await startOver();
  await playUntil(page, ({ leader }) => leader !== undefined, 'a node leads');
  await findBox(page).waitFor();
  await findButton(page, 'Play').waitFor();
  return page;
}

const findBox = (page: Page) => page.getByRole('combobox', { name: /^Command line/ });
const findButton = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const listActions = async (page: Page) => (await getRun(page)).actions.map(({ action }) => action.type);

async function clickNode(page: Page, node: string): Promise<void> {
  const { x, y } = await findCenter(page, node);
  await page.mouse.click(x, y);
}

async function playAndPauseBySpace(page: Page): Promise<void> {
  for (const name of ['Pause', 'Play']) {
    await page.keyboard.press('Space');
    await page.locator('.clock-bar').getByRole('button', { name, exact: true }).waitFor();
  }
}

// This test comes first, because the others leave their traces on the screen.
it('the first screen has at most 32 controls beside its five nodes, and the first action brings Undo and Export', async () => {
  const page = await openPaused();
  await playUntil(page, ({ nodes }) => nodes.every(({ commitIndex }) => commitIndex > 0), 'all nodes follow');
  // Parts that load late must be counted too.
  for (const name of [/Write x=5/, /^Why\?$/, /^By hand$/, /^Time tools$/, /wins the first election/]) {
    await page.getByRole('button', { name }).waitFor();
  }
  await page.getByRole('slider', { name: 'Moment shown' }).waitFor();
  await page.getByRole('grid', { name: /^Logs/ }).waitFor();
  const { controls } = await measureScreen(page);
  expect(controls.length, controls.join(', ')).toBeLessThanOrEqual(32);
  expect(await page.locator('.stage [data-node]').count()).toBe(5);
  await page.evaluate(() => whitewater.kill('n2'));
  for (const name of ['Undo kill n2', 'Export the timeline', 'All events']) await findButton(page, name).waitFor();
});

it('a double click acts once, and the space bar then belongs to the clock', async () => {
  const page = await openPaused();
  await findButton(page, 'Partition').dblclick();
  expect(await findButton(page, 'Partition').getAttribute('aria-pressed')).toBe('true');
  await playAndPauseBySpace(page);
  await findButton(page, 'Cancel the partition').click();

  await clickNode(page, 'n2');
  await findButton(page, 'Kill').dblclick();
  await page.locator('.node-toolbar').waitFor({ state: 'detached' });
  await playAndPauseBySpace(page);

  await findButton(page, 'Faults').click();
  await page.getByRole('menuitem', { name: 'Try a split vote' }).hover();
  await playAndPauseBySpace(page);
  await page.keyboard.press('Escape');
  await playAndPauseBySpace(page);
  expect(await listActions(page)).toEqual(['kill']);
});

it('Search opens the time tools, which lead to the runs', async () => {
  const page = await openPaused();
  await findButton(page, 'Time tools').waitFor();
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByRole('dialog').getByRole('combobox').fill('time tools');
  await page.getByRole('option', { name: /^Time tools/ }).click();
  await page.getByRole('dialog', { name: 'Time tools' }).getByRole('button', { name: 'Runs' }).click();
  await page.getByRole('tabpanel', { name: 'Runs' }).waitFor();
});

it('New keeps the mode By hand, and starts the cluster that is nearest to the paper', async () => {
  const page = await openPaused();
  await findButton(page, 'By hand').click();
  await findButton(page, 'Deliver all').waitFor();
  await findButton(page, 'New cluster').click();
  const dialog = page.getByRole('dialog', { name: 'New cluster' });
  await dialog.getByLabel('Nodes (1 to 9)').fill('3');
  expect(await dialog.getByRole('checkbox').count()).toBe(0);
  await dialog.getByRole('radio', { name: 'Nearest to the paper' }).click();
  await findButton(page, 'Start').click();
  await expect
    .poll(() => getRun(page), { timeout: 10_000 })
    .toMatchObject({
      config: { nodes: 3, noOp: false, plainReplication: true },
      actions: [{ atUs: 0, action: { type: 'set-by-hand', isOn: true } }],
    });
});

it('Faults splits the vote, as one step of Undo and Redo', async () => {
  const page = await openPaused();
  await playUntil(page, ({ nodes }) => nodes.every(({ commitIndex }) => commitIndex > 0), 'all nodes follow');
  const split = page.locator('.caption').getByText(/split the vote/);
  await findButton(page, 'Faults').click();
  await page.getByRole('menuitem', { name: 'Try a split vote' }).click();
  await split.waitFor();
  await findButton(page, 'Undo try a split vote').click();
  await expect.poll(() => listActions(page)).toEqual([]);
  await findButton(page, 'Redo try a split vote').click();
  await split.waitFor();
  await expect.poll(() => listActions(page)).toHaveLength(6);
});

it('the stage offers a write to the old leader while there are two', async () => {
  const page = await openPaused();
  const { leader: node = '' } = await getStatus(page);
  const offer = findButton(page, `Write to ${node}`);
  await page.evaluate((id) => whitewater.isolate(id), node);
  await page.locator('.island').nth(1).waitFor();
  expect(await offer.count()).toBe(0);
  await playUntil(page, ({ leader }) => leader !== node, 'another node leads');
  await offer.click();
  await expect
    .poll(async () => (await getRun(page)).actions.at(-1)?.action)
    .toMatchObject({ operation: { key: 'x', value: '5', node } });
  await page.evaluate(() => whitewater.heal());
  await playUntil(page, ({ nodes }) => nodes.filter(({ role }) => role === 'leader').length === 1, 'one node leads');
  await offer.waitFor({ state: 'detached' });
});

it('a double click on Write sends only the typed line, and the space bar on a node belongs to the clock', async () => {
  const page = await openPaused();
  await findBox(page).fill('x=1');
  await findButton(page, 'Write').dblclick();
  await page.keyboard.press('Tab');
  await page.locator('.stage [data-node][tabindex="0"]').focus();
  await playAndPauseBySpace(page);
  expect(await listActions(page)).toEqual(['request']);
});

it('typing starts a line, also after a click on a node, and the empty box passes keys on', async () => {
  const page = await openPaused();
  await clickNode(page, 'n2');
  await page.keyboard.type('kill 1 3 4');
  expect(await findBox(page).inputValue()).toBe('kill 1 3 4');
  await page.keyboard.press('Enter');
  await page.locator('.stage [data-node=n4][data-status=down]').waitFor();
  await playAndPauseBySpace(page);

  await clickNode(page, 'n1');
  await findButton(page, 'More actions').click();
  await page.getByRole('menuitem', { name: 'Revive all' }).click();
  await waitForStatus(page, 'all nodes run', ({ nodes }) => nodes.every(({ status }) => status === 'up'));

  await page.keyboard.type('cut 1 2\n');
  await findButton(page, 'Heal').waitFor();
  await page.keyboard.press('Control+z');
  await findButton(page, 'Heal').waitFor({ state: 'detached' });
  await page.keyboard.press('Escape');
  expect(await page.locator('input:focus').count()).toBe(0);
});

it('a line that starts with a sign, an emoji or a character of AltGr or Option arrives whole', async () => {
  const page = await openPaused();
  // Playwright has keys only for the characters of a US keyboard.
  const session = await page.context().newCDPSession(page);
  for (const sign of ['$', '-', '@', '#', '+', '=', '🛶', '€']) {
    await clickNode(page, 'n2');
    await session.send('Input.dispatchKeyEvent', { type: 'keyDown', key: sign, text: sign });
    await page.keyboard.type('key=3');
    expect(await findBox(page).inputValue()).toBe(`${sign}key=3`);
    await findBox(page).fill('');
  }
  const presses = [
    [{ key: '@', ctrlKey: true, altKey: true }, 1],
    [{ key: 'å', altKey: true }, 1],
    [{ key: 'Dead' }, 1],
    [{ key: 'd', altKey: true }, 0],
    [{ key: '+', ctrlKey: true }, 0],
    [{ key: 'F5' }, 0],
  ] as const;
  for (const [press, focused] of presses) {
    await findBox(page).blur();
    await page.locator('body').dispatchEvent('keydown', press);
    expect(await findBox(page).and(page.locator(':focus')).count(), press.key).toBe(focused);
  }
});

it('a line that starts with a shortcut writes nothing, says so, and leads to the write box', async () => {
  const page = await openPaused();
  for (const line of ['.env=3', ',a.b = 3', '..kill 2']) {
    await clickNode(page, 'n2');
    await page.keyboard.type(line);
    expect(await findBox(page).inputValue()).toBe('');
    await page.getByText(`“${line[0]}” is a shortcut, so`).first().waitFor();
    await page.keyboard.press('Enter');
  }
  expect(await listActions(page)).toEqual([]);
  await page.keyboard.type('.env=3');
  expect(await findBox(page).inputValue()).toBe('.env=3');
  await findBox(page).fill('');
  await findBox(page).blur();

  for (const key of ['.', 'Escape']) await page.keyboard.press(key);
  await page.keyboard.type('x=1');
  expect(await findBox(page).inputValue()).toBe('x=1');
  await findBox(page).fill('');
});

it('a line that starts with a comma is written in the present when it is typed again', async () => {
  const page = await openPaused();
  await clickNode(page, 'n2');
  await page.keyboard.type(',a=1\n');
  await page.getByText('the playhead is back where it was').first().waitFor();
  await findButton(page, 'Back to live').waitFor({ state: 'detached' });
  const { nowUs } = (await getStatus(page)).clock;
  await page.keyboard.type(',a=1\n');
  await expect.poll(async () => (await getRun(page)).actions.map(({ atUs }) => atUs)).toEqual([nowUs]);
});

it('the keyboard goes from Partition to the nodes and on to Heal, which keeps its place', async () => {
  const page = await openPaused();
  const cutOffNext = async (heal: string) => {
    await findButton(page, 'Partition').press('Enter');
    await page.locator('.stage [data-node]:focus').waitFor();
    for (const key of ['ArrowRight', 'Enter', 'Tab', 'Enter']) await page.keyboard.press(key);
    return findButton(page, heal)
      .and(page.locator(':focus'))
      .evaluate((button) => {
        const { top, right } = button.getBoundingClientRect();
        return { top, right };
      });
  };
  expect(await cutOffNext('Heal')).toEqual(await cutOffNext('Heal all'));
  await page.keyboard.press('Enter');
  await page.locator('.stage [data-node]:focus').waitFor();
  expect(await listActions(page)).toEqual(['split', 'split', 'heal']);
});

it('the rows of the menu Add stay in place when an election ends', async () => {
  const { page } = await startOver();
  await findButton(page, 'Add').click();
  const menu = page.getByRole('menu');
  const measureRows = () =>
    menu
      .getByRole('menuitem')
      .evaluateAll((rows) =>
        rows
          .map((row) => row.getBoundingClientRect())
          .map(({ top, left, width, height }) => [top, left, width, height]),
      );
  await menu.getByText('No leader.').first().waitFor();
  await settle(page);
  const before = await measureRows();
  await playUntil(page, ({ leader }) => leader !== undefined, 'a node leads');
  await menu.getByRole('menuitem', { name: 'Add a node', disabled: false }).waitFor();
  await settle(page);
  expect(await measureRows()).toEqual(before);
});
