import type { Page } from 'playwright-core';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { OpenedPage } from '../support/browser.ts';
import { findCenter, getRun, getStatus, openPausedPlayground, playUntil, runCommand } from '../support/playground.ts';
import { settle } from '../support/screen-checks.ts';

const wide = { width: 1440, height: 900 };

/** The event that the list marks as selected, if it is visible. */
function selectedEvent(page: Page): Promise<string | undefined> {
  return page.evaluate(() => {
    const list = document.querySelector('.events')?.getBoundingClientRect();
    const row = document.querySelector('.event.shown');
    const at = row?.getBoundingClientRect();
    const isInSight = list !== undefined && at !== undefined && at.top >= list.top - 1 && at.bottom <= list.bottom + 1;
    return isInSight ? (row?.textContent ?? undefined) : undefined;
  });
}

describe('The screen', () => {
  let opened: OpenedPage;
  let page: Page;
  // The tests share the page, and each gets a new cluster with a leader.
  beforeAll(async () => {
    opened = await openPausedPlayground({ viewport: wide });
    ({ page } = opened);
  });
  beforeEach(async () => {
    await page.evaluate(async () => {
      await whitewater.reset({ seed: 77, nodes: 5 });
      await whitewater.advanceTo(400);
    });
    await page.locator('.clock-time', { hasText: '0.400' }).waitFor();
    await settle(page);
  });
  afterEach(() => {
    expect(opened.consoleErrors).toEqual([]);
    expect(opened.pageErrors).toEqual([]);
  });

  it('adds a node to the running cluster, which catches up and votes', async () => {
    await runCommand(page, 'x=5');
    await playUntil(page, ({ nodes }) => nodes.every((node) => node.store['x'] === '5'), 'all nodes store x');
    await page.getByRole('button', { name: 'Add', exact: true }).click();
    await page.getByRole('menuitem', { name: 'Add a node' }).click();
    await playUntil(
      page,
      ({ nodes }) =>
        nodes.length === 6 && nodes.every((node) => node.store['x'] === '5' && node.membership === 'voter'),
      'the new node stores x and is a voter',
    );
    await expect.poll(() => page.locator('.stage [data-node=n6][data-membership=voter]').count()).toBe(1);
    // The leader makes no change while the last one is not committed.
    await playUntil(
      page,
      ({ nodes }) => nodes.every(({ commitIndex, lastLogIndex }) => commitIndex === lastLogIndex),
      'all entries are committed',
    );
    // Undo removes the node again.
    await runCommand(page, 'undo');
    await playUntil(
      page,
      ({ configuration, leader, nodes }) =>
        configuration.voters.length === 5 &&
        nodes.some(({ id, commitIndex, lastLogIndex }) => id === leader && commitIndex === lastLogIndex),
      'its removal is committed',
    );
    await expect.poll(() => page.locator('.stage [data-node=n6][data-membership=removed]').count()).toBe(1);
  });

  it('kills a node with the context menu, revives it with a key, and undoes with Ctrl-Z', async () => {
    const at = await findCenter(page, 'n3');
    await page.mouse.click(at.x, at.y, { button: 'right' });
    await page.getByRole('menuitem', { name: 'Kill' }).click();
    await expect.poll(async () => (await getStatus(page)).nodes[2]?.status).toBe('down');
    // The key acts on what the screen shows.
    await page.locator('.stage [data-node=n3][data-status=down]').waitFor();
    await page.locator('.stage [data-node=n2]').press('ArrowRight');
    await page.keyboard.press('Enter');
    await page.locator('.node-toolbar :focus').press('k');
    await expect.poll(async () => (await getStatus(page)).nodes[2]?.status).toBe('up');
    await page.keyboard.press('Control+z');
    await expect.poll(async () => (await getStatus(page)).nodes[2]?.status).toBe('down');
  });

  it('shows the whole menu of a node at the bottom of the ring', async () => {
    const at = await findCenter(page, 'n3');
    await page.mouse.click(at.x, at.y);
    await page.getByRole('button', { name: 'More actions' }).click();
    const menu = page.getByRole('menu');
    await menu.getByRole('menuitem', { name: 'More' }).waitFor();
    expect(await menu.evaluate((element) => element.scrollHeight - element.clientHeight)).toBe(0);
    await page.keyboard.press('Escape');
  });

  it('slows a clock with the context menu, and marks the node', async () => {
    const at = await findCenter(page, 'n3');
    await page.mouse.click(at.x, at.y, { button: 'right' });
    await page.getByRole('menuitem', { name: 'More', exact: true }).click();
    await page.getByRole('menuitem', { name: 'Clock' }).click();
    // A submenu stays open only for a pointer that moves towards it.
    await page.getByRole('menuitem', { name: 'Run 10 % slow' }).click({ steps: 10 });
    await expect.poll(() => page.locator('.stage [data-node=n3] .clock-mark[data-clock=slow]').count()).toBe(1);
    expect(await page.locator('.stage [data-node=n3] desc').textContent()).toContain('its clock 10 % slow');
  });

  it('sets the time of disk writes and of message handling with one form', async () => {
    const openForm = async (): Promise<void> => {
      await page.getByRole('button', { name: 'Faults' }).click();
      await page.getByRole('menuitem', { name: 'Disks…' }).click();
      await page.getByLabel('On nodes', { exact: true }).click();
      await page.getByRole('option', { name: 'n2' }).click();
    };
    await openForm();
    await page.getByLabel('Message delay (ms)').fill('40');
    await page.getByRole('button', { name: 'Set', exact: true }).click();
    const done = async (): Promise<unknown> => (await getRun(page)).actions.map(({ action }) => action);
    const slow = { type: 'set-handling', nodes: ['n2'], delay: { meanMs: 40, spreadMs: 20 } };
    await expect.poll(done).toEqual([slow]);
    await openForm();
    expect(await page.getByLabel('Message delay (ms)').inputValue()).toBe('40');
    await page.getByRole('button', { name: 'Back to normal' }).click();
    await expect.poll(done).toEqual([slow, { ...slow, delay: { meanMs: 0, spreadMs: 0 } }]);
  });

  it('splits the ring along a line that is dragged across it, without a tool', async () => {
    const stage = await page.locator('.stage').boundingBox();
    const [n1, n2, n5] = [await findCenter(page, 'n1'), await findCenter(page, 'n2'), await findCenter(page, 'n5')];
    if (stage === null) throw new Error('There is no stage.');
    // A horizontal line between n1 and the other nodes.
    const y = (n1.y + n2.y) / 2;
    await page.mouse.move(n5.x - 60, y);
    await page.mouse.down();
    await page.mouse.move(n1.x, y, { steps: 5 });
    await page.mouse.move(n2.x + 60, y, { steps: 5 });
    await page.mouse.up();
    await expect.poll(async () => (await getStatus(page)).cuts.length).toBe(8);
    const done = (await getRun(page)).actions.map(({ action }) => action);
    expect(done).toHaveLength(1);
    expect(done[0]).toMatchObject({ type: 'split' });
    expect(done[0]?.type === 'split' && done[0].groups).toContainEqual(['n1']);
  });

  it('kills a node and cuts the network with the keyboard alone', async () => {
    await page.locator('.stage [data-node=n1]').press('ArrowRight');
    await page.keyboard.press('Enter');
    await page.locator('.node-toolbar :focus').getByText('Kill').waitFor();
    await page.keyboard.press('Enter');
    await page.locator('.stage [data-node=n2][data-status=down]:focus').waitFor();
    await page.getByRole('button', { name: 'Partition', exact: true }).press('Enter');
    await page.locator('.stage [data-node]:focus').waitFor();
    for (const node of ['n1', 'n3']) await page.locator(`.stage [data-node=${node}]`).press('Enter');
    await page.getByRole('button', { name: 'Cut off n1 and n3' }).press('Enter');
    await expect
      .poll(async () => (await getRun(page)).actions.at(-1)?.action)
      .toEqual({
        type: 'split',
        groups: [
          ['n2', 'n4', 'n5'],
          ['n1', 'n3'],
        ],
      });
  });

  it('explains a change of leader behind Why?, and leads from there to the list and to the timeouts', async () => {
    // Before the first commit there are no writes that a crash could stop.
    await playUntil(page, (now) => now.leaderChanges[0]?.committedUs !== undefined, 'the first leader commits');
    await page.evaluate(async () => whitewater.kill((await whitewater.status()).leader ?? ''));
    await playUntil(page, (now) => now.leaderChanges[1]?.committedUs !== undefined, 'the next leader commits');
    await page.locator('.caption').getByText('stopped all writes for').waitFor();
    await page.getByRole('button', { name: 'Why?' }).click();
    await page.getByText(/The election timeout of n\d was 150 to 300 ms/).waitFor();
    await page.getByRole('button', { name: 'All leader changes' }).click();
    await page.getByRole('button', { name: 'Timeouts…' }).click();
    await page.getByRole('dialog').getByLabel('Election timeout, from (ms)').press('Escape');
  });

  it('opens no tooltip when the focus returns from the menu of a message', async () => {
    await page.evaluate(() => whitewater.setLoad({ clients: 10, intervalMs: 10, readShare: 0 }));
    await page.evaluate(async () => whitewater.advanceTo((await whitewater.status()).clock.nowUs / 1_000 + 300));
    await page.locator('.stage [data-node=n1]').press('ArrowRight');
    await page.locator('.stage-tooltip').waitFor();
    await page.keyboard.press('Enter');
    await page.locator('.node-toolbar :focus').press('m');
    await page.getByRole('menuitem', { name: /^Drop/ }).press('Enter');
    await page.locator('.stage [data-node]:focus').waitFor();
    await page.evaluate(() => new Promise(requestAnimationFrame));
    expect(await page.locator('.stage-tooltip').count()).toBe(0);
  });

  it('removes the highlight of a link together with its menu', async () => {
    // A message on the link would be chosen instead of it. There is none at the start of a run.
    await page.evaluate(() => whitewater.reset());
    await expect.poll(() => page.locator('.clock-time').textContent()).toMatch(/^0.000/);
    const [from, to] = [await findCenter(page, 'n1'), await findCenter(page, 'n2')];
    await page.mouse.click((from.x + to.x) / 2, (from.y + to.y) / 2);
    await page.getByRole('menu').waitFor();
    await expect.poll(() => page.locator('.link[data-selected]').count()).toBe(1);
    await page.keyboard.press('Escape');
    await expect.poll(() => page.locator('.link[data-selected]').count()).toBe(0);
  });

  it('lists the keys for a question mark, and opens the legend from the More menu', async () => {
    await page.locator('body').press('?');
    await expect.poll(() => page.getByRole('dialog').textContent()).toMatch(/Play or pause.*KKill/s);
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'More', exact: true }).click();
    await page.getByRole('menuitem', { name: 'Legend of the stage' }).click();
    await page.getByRole('dialog', { name: 'Legend' }).getByText('Vote request', { exact: true }).waitFor();
    await page.keyboard.press('Escape');
  });

  it('keeps the selected event visible when the search is cleared', async () => {
    await page.evaluate(async () => {
      for (const [place, key] of ['a', 'b', 'c', 'd', 'e'].entries()) {
        void whitewater.set(key, '1');
        await whitewater.advanceTo(550 + 150 * place);
      }
    });
    await page.getByRole('tab', { name: 'Timeline' }).click();
    await page.getByRole('button', { name: 'All events' }).click();
    const search = page.getByRole('searchbox', { name: 'Search events' });
    await search.fill('commits entry 4');
    // The leader's commit. Those of followers are details, which the list folds without a search.
    await page.locator('.event', { hasText: 'commits entry 4' }).first().click();
    const selected = await selectedEvent(page);
    expect(selected).toContain('commits entry 4');
    await search.fill('');
    await expect.poll(() => selectedEvent(page)).toBe(selected);
  });

  it('shows keys and values as text, never as markup', async () => {
    const hostile = '<img src=x onerror=document.title=1><script>document.title=1</script>';
    const written = page.evaluate((value) => whitewater.set(value, value), hostile);
    await playUntil(
      page,
      ({ nodes }) => nodes.every((node) => node.store[hostile] === hostile),
      'all nodes store the key',
    );
    await written;
    await expect.poll(() => page.locator('.key-row').innerText()).toContain('<img');
    expect(await page.locator('img, #root script').count()).toBe(0);
    await page.locator('.key-row').getByRole('button').click();
    await expect.poll(() => page.getByRole('rowheader', { name: '<img' }).count()).toBeGreaterThan(0);
    expect(await page.locator('img, #root script').count()).toBe(0);
    expect(await page.title()).toMatch(/^Whitewater/);
  });
});
