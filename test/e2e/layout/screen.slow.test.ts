import type { Page } from 'playwright-core';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { readTrace } from '../../../src/core/check/traces/read-content.ts';
import { formatRun, parseRun } from '../../../src/core/timeline/input/run-file.ts';
import type { OpenedPage } from '../support/browser.ts';
import {
  findCenter,
  getEvents,
  getRun,
  getStatus,
  openPausedPlayground,
  openShare,
  playUntil,
  runCommand,
  saveExport,
  saveShared,
  stopClock,
  toPlainData,
  writeKey,
} from '../support/playground.ts';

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
  beforeEach(async () => {
    opened = await openPausedPlayground({ viewport: wide });
    ({ page } = opened);
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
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

  it('shows the leader, the logs, the stores, the requests, and the events with their sections', async () => {
    const { leader } = await getStatus(page);
    await expect.poll(() => page.getByRole('button', { name: new RegExp(`^${leader} term 1 Leader`) }).count()).toBe(1);
    await runCommand(page, 'x=5');
    await playUntil(page, ({ nodes }) => nodes.every((node) => node.store['x'] === '5'), 'all hold x');
    await page.getByRole('region', { name: 'Write box' }).getByTitle('x=5 is safe').waitFor();
    await expect.poll(() => page.locator('.key-row').innerText()).toMatch(/^x\s+5\s+on all nodes$/);
    await expect.poll(() => page.getByRole('row', { name: /2 entries, 2 committed/ }).count()).toBe(5);
    await page.getByRole('tab', { name: 'Timeline' }).click();
    await page.getByRole('button', { name: 'All events' }).click();
    const events = page.getByRole('listbox', { name: /^Events/ });
    await expect.poll(() => events.textContent()).toMatch(/commits entry 2.*§5\.3/s);
  });

  it('runs commands of the command line, and reports an unknown one with a message', async () => {
    await runCommand(page, 'kill 3');
    await expect.poll(async () => (await getStatus(page)).nodes[2]?.status).toBe('down');
    await runCommand(page, 'kill 3');
    await expect
      .poll(() => page.getByRole('status').allTextContents())
      .toContainEqual(expect.stringMatching(/n3 is down/));
    await runCommand(page, 'revive 3');
    await expect.poll(async () => (await getStatus(page)).nodes[2]?.status).toBe('up');
    await runCommand(page, 'split 1 2 | 3 4 5');
    await expect.poll(async () => (await getStatus(page)).cuts.length).toBe(12);
    await runCommand(page, 'heal');
    await expect.poll(async () => (await getStatus(page)).cuts.length).toBe(0);
    await runCommand(page, 'kil 3');
    await expect
      .poll(() => page.getByRole('status').allTextContents())
      .toContainEqual(expect.stringMatching(/kil.*kill/));
    await runCommand(page, `${'k'.repeat(300)}=1`);
    await expect
      .poll(() => page.getByRole('status').allTextContents())
      .toContainEqual(expect.stringMatching(/256 bytes/));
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

  it('kills a node with the context menu, revives it with a key, and undoes with Ctrl-Z', async () => {
    const at = await findCenter(page, 'n3');
    await page.mouse.click(at.x, at.y, { button: 'right' });
    await page.getByRole('menuitem', { name: 'Kill' }).click();
    await expect.poll(async () => (await getStatus(page)).nodes[2]?.status).toBe('down');
    // The key acts on what the screen shows.
    await page.locator('.stage [data-node=n3][data-status=down]').waitFor();
    await page.locator('.stage [data-node=n2]').press('ArrowRight');
    await page.keyboard.press('k');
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
    await page.getByRole('dialog').getByLabel('Election timeout, from (ms)').waitFor();
  });

  it('opens no tooltip when the focus returns from the menu of a message', async () => {
    await page.evaluate(() => whitewater.setLoad({ clients: 10, intervalMs: 10, readShare: 0 }));
    await page.evaluate(async () => whitewater.advanceTo((await whitewater.status()).clock.nowUs / 1_000 + 300));
    await page.locator('.stage [data-node=n1]').press('ArrowRight');
    await page.locator('.stage-tooltip').waitFor();
    await page.keyboard.press('m');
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

  it('lists the keys for a question mark, and keeps the speed over a reload', async () => {
    await page.locator('body').press('?');
    await expect.poll(() => page.getByRole('dialog').textContent()).toMatch(/Play or pause.*KKill/s);
    await page.keyboard.press('Escape');
    await page.evaluate(() => whitewater.speed(0.5));
    await page.getByText('1/2 speed').waitFor();
    await page.reload();
    await page.waitForFunction(() => 'whitewater' in globalThis);
    expect((await getStatus(page)).clock.speed).toBe(0.5);
    await page.getByText('1/2 speed').click();
    await page.getByRole('menuitemradio', { name: /^Auto/ }).click();
    await page.getByRole('button', { name: 'Auto', exact: true }).waitFor();
    await page.reload();
    await page.waitForFunction(() => 'whitewater' in globalThis);
    expect((await getStatus(page)).clock).toMatchObject({ speed: 0.125, isAuto: true });
  });

  it('keeps the selected event visible when the search is cleared', async () => {
    for (const key of ['a', 'b', 'c', 'd', 'e']) await writeKey(page, key, '1');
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

  it('shows the start of an outage that has to be played again', async () => {
    await page.evaluate(async () => {
      await whitewater.setLoad({ clients: 10, intervalMs: 50, readShare: 0.8 });
      await whitewater.advanceTo(1_357);
      await whitewater.kill((await whitewater.status()).leader ?? '');
      await whitewater.advanceTo(24_000);
    });
    expect(await page.evaluate(async () => (await whitewater.events())[0]?.atUs)).toBeGreaterThan(2_000_000);
    await page.getByRole('tab', { name: 'Timeline' }).click();
    await page.getByRole('button', { name: 'All events' }).click();
    await page.getByRole('button', { name: 'Time tools' }).click();
    await page.getByRole('button', { name: 'Leader changes' }).click();
    await page.getByRole('button', { name: '1.357 s' }).click();
    await expect.poll(() => selectedEvent(page)).toContain('You kill');
  });

  it('opens the legend from the More menu', async () => {
    await page.getByRole('button', { name: 'More', exact: true }).click();
    await page.getByRole('menuitem', { name: 'Legend of the stage' }).click();
    await page.getByRole('dialog', { name: 'Legend' }).getByText('Vote request', { exact: true }).waitFor();
  });

  it('pauses with the space bar, steps, rewinds to a clicked event, and returns to live', async () => {
    await page.evaluate(() => whitewater.play());
    // The space bar acts on what the screen shows.
    await page.getByRole('button', { name: 'Pause', exact: true }).waitFor();
    await page.locator('body').press('Space');
    await expect.poll(async () => (await getStatus(page)).clock.playing).toBe(false);
    const before = (await getStatus(page)).clock.nowUs;
    await page.getByRole('button', { name: 'Step to the next event' }).click();
    await expect.poll(async () => (await getStatus(page)).clock.nowUs).toBeGreaterThan(before);
    await page.getByRole('tab', { name: 'Timeline' }).click();
    await page.getByRole('button', { name: 'wins the first election' }).click();
    await page.getByRole('button', { name: 'All events' }).click();
    const events = page.getByRole('listbox', { name: /^Events/ });
    await events.getByRole('option').first().click();
    const back = page.getByRole('button', { name: 'Back to live' }).first();
    await back.click();
    await expect
      .poll(() => page.getByRole('slider', { name: 'Moment shown' }).getAttribute('aria-valuetext'))
      .toBe('live');
  });

  it('saves the run and the timeline in the documented formats, and replays a saved run exactly', async () => {
    const written = page.evaluate(() => whitewater.set('x', '<b>5</b>'));
    await playUntil(page, ({ nodes }) => nodes.every((node) => node.store['x'] !== undefined), 'all hold x');
    await written;
    await page.evaluate(() =>
      whitewater.split([
        ['n1', 'n2'],
        ['n3', 'n4', 'n5'],
      ]),
    );
    await playUntil(page, ({ clock }) => clock.nowUs > 1_500_000, 'virtual time is past 1.5 s');
    const run = await getRun(page);
    const events = await getEvents(page);

    const parsed = parseRun((await saveShared(await openShare(page, 'Run file'))).toString());
    expect(parsed).toEqual({ run });

    const ndjson = await saveExport(page, 'ndjson');
    expect(ndjson.trimEnd().split('\n')).toHaveLength(events.length + 1);
    expect(toPlainData(readTrace(ndjson))).toMatchObject({ trace: { events: toPlainData(events) } });

    const html = await saveExport(page, 'html');
    const exported = await opened.context.newPage();
    await exported.setContent(html);
    expect(await exported.locator('tbody').allTextContents()).toContainEqual(expect.stringContaining('<b>5</b>'));
    expect(await exported.locator('b').count()).toBe(0);
    expect(await exported.locator('script').count()).toBe(0);
    await exported.close();

    await page.evaluate(() => whitewater.reset({ nodes: 3, seed: 1 }));
    await page.getByLabel('Open file').setInputFiles({
      name: 'saved.json',
      mimeType: 'application/json',
      buffer: Buffer.from(formatRun(run)),
    });
    await expect.poll(async () => (await getStatus(page)).nodes.length).toBe(5);
    await page.evaluate((untilMs) => whitewater.advanceTo(untilMs), run.untilUs / 1_000);
    await stopClock(page);
    const again = (await getEvents(page)).slice(0, events.length);
    expect(toPlainData(again)).toEqual(toPlainData(events));
    expect(toPlainData(playRun(run))).toEqual(toPlainData(events));
  });

  it('refuses a file without a valid run with a message, and keeps the cluster running', async () => {
    const before = await getRun(page);
    const open = page.getByLabel('Open file');
    const notices = page.locator('.notices, [role=alert], [role=status]');
    const expectRefusal = async (text: string, description: RegExp): Promise<void> => {
      await open.setInputFiles({ name: 'bad.json', mimeType: 'application/json', buffer: Buffer.from(text) });
      await expect.poll(() => notices.allTextContents()).toContainEqual(expect.stringMatching(description));
    };
    await expectRefusal('{"format": "whitewater-run", "version": 1, "seed": ', /line 1/);
    await expectRefusal('{"format": "another-format"}', /This is neither a log/);
    await expectRefusal(formatRun(before).replace(/"version": ?\d+/, '"version": 7'), /version/);
    expect((await getRun(page)).actions).toEqual(before.actions);
    expect((await getStatus(page)).leader).toBeDefined();
  });

  it('strikes out an overwritten log entry', async () => {
    const { leader = 'n1' } = await getStatus(page);
    const others = ['n1', 'n2', 'n3', 'n4', 'n5'].filter((node) => node !== leader);
    // After this write the client knows the leader and sends the next write to it.
    const first = page.evaluate(() => whitewater.set('first', '1'));
    await playUntil(
      page,
      ({ nodes }) => nodes.every((node) => node.store['first'] !== undefined),
      'all nodes store the first value',
    );
    await first;
    const lastIndex = (await getStatus(page)).nodes.find(({ id }) => id === leader)?.lastLogIndex ?? 0;
    await page.evaluate((groups) => whitewater.split(groups), [[leader], others]);
    await page.evaluate(() => {
      whitewater.set('minority', '1').catch(() => undefined);
    });
    const split = await playUntil(
      page,
      (now) => now.leader !== undefined && now.leader !== leader,
      'the majority elects a leader',
    );
    expect(split.nodes.find(({ id }) => id === leader)?.lastLogIndex).toBe(lastIndex + 1);
    await page.evaluate(() => whitewater.heal());
    const truncated = async (): Promise<boolean> =>
      (await getEvents(page)).some(({ actor, event }) => actor === leader && event.type === 'entries-truncated');
    for (let turn = 0; turn < 60 && !(await truncated()); turn += 1) {
      const { clock } = await getStatus(page);
      await page.evaluate((untilMs) => whitewater.advanceTo(untilMs), clock.nowUs / 1_000 + 20);
    }
    expect(await truncated()).toBe(true);
    const row = page.getByRole('grid', { name: /^Logs/ }).getByRole('row', { name: new RegExp(`^${leader} `) });
    await expect.poll(() => row.locator('.log-cell.gone').count()).toBe(1);
    expect(await row.locator('.log-cell.gone').textContent()).toContain('minority');
  });
});
