import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { encodeLink } from '../../../src/play/control/run/run-link.ts';
import { defaultRunConfig, type Run } from '../../../src/core/run/run.ts';
import { openPage } from '../support/browser.ts';
import { holdScript } from '../support/hold-script.ts';
import { getRun, getStatus, openPausedPlayground, playUntil, saveShared, writeKey } from '../support/playground.ts';

const run: Run = {
  format: 'whitewater-run',
  version: 2,
  seed: 9,
  config: { ...defaultRunConfig, nodes: 3 },
  untilUs: 900_000,
  actions: [{ atUs: 500_000, action: { type: 'kill', node: 'n2' } }],
};

const countNodes = (page: Page) => page.locator('[data-node]').filter({ visible: true }).count();

async function openWithRun(viewport = { width: 390, height: 664 }): Promise<Page> {
  const { page } = await openPausedPlayground({ viewport });
  await page.evaluate((loaded) => whitewater.load(loaded, { atMs: 900 }), run);
  return page;
}

/** Makes the calls now, without waiting for them. Returns a function that gives their results. */
async function callEarly(page: Page) {
  await page.waitForFunction(() => 'whitewater' in globalThis);
  const calls = await page.evaluateHandle(() => {
    const started: { seed: number; hasEvents: boolean }[] = [];
    const unsubscribe = whitewater.subscribe((update) => {
      if (update.type === 'started') started.push({ seed: update.seed, hasEvents: update.timeline.length > 0 });
    });
    const results = Promise.all([whitewater.revive('n2'), whitewater.status()]).then(([, { nodes, clock }]) => {
      unsubscribe();
      return { started, nodes: nodes.map(({ status }) => status), isAtEnd: clock.nowUs >= 900_000 };
    });
    return { results };
  });
  return () => calls.evaluate(({ results }) => results);
}

const afterArrival = { started: [{ seed: 9, hasEvents: true }], nodes: ['up', 'up', 'up'], isAtEnd: true };

describe('A page whose run is not there yet', () => {
  it.each([
    ['laptop', { width: 1366, height: 650 }],
    ['phone', { width: 390, height: 664 }],
  ])('shows no cluster on a %s after a reload, and lets Search and scripts wait', async (name, viewport) => {
    const page = await openWithRun(viewport);
    const restore = await holdScript(page, 'restore');
    await page.reload();
    await restore.requested;
    await page.getByRole('heading', { name: 'Restoring…' }).waitFor();
    const folder = process.env['SCREENSHOTS'];
    if (folder !== undefined) {
      await page.screenshot({ path: join(folder, `restoring-${name}.png`), animations: 'disabled' });
    }
    const readResults = await callEarly(page);
    await page.keyboard.press('Control+k');
    await page.keyboard.type('kill');
    expect(await countNodes(page)).toBe(0);
    expect(await page.getByRole('dialog').count()).toBe(0);

    restore.release();
    expect(await readResults()).toEqual(afterArrival);
    expect(await page.getByRole('dialog').getByRole('combobox').inputValue()).toBe('kill');
    await page.keyboard.type(' 2');
    expect(await page.getByRole('dialog').getByRole('combobox').inputValue()).toBe('kill 2');
  });

  it('gives a true report on a slow processor, if the export is asked for while it restores', async () => {
    const { page, context, pageErrors } = await openPausedPlayground();
    const { leader = '' } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    await writeKey(page, 'x', '7');
    await page.evaluate((node) => whitewater.kill(node), leader);
    await playUntil(page, (now) => now.leaderChanges[1]?.committedUs !== undefined, 'another node leads');
    await (await context.newCDPSession(page)).send('Emulation.setCPUThrottlingRate', { rate: 4 });
    const restore = await holdScript(page, 'restore');
    await page.reload();
    await restore.requested;
    await page.getByRole('button', { name: 'Share and export' }).click();
    await page.getByRole('heading', { name: 'Restoring…', includeHidden: true }).waitFor();
    restore.release();
    const dialog = page.getByRole('dialog', { name: 'Share and export' });
    await dialog.getByRole('tab', { name: /^Event timeline/ }).click();
    await dialog.getByRole('radio', { name: 'Report Markdown' }).click();
    const report = (await saveShared(dialog)).toString();
    expect(report).toMatch(/x=7.*n\d is killed/s);
    expect(report).not.toMatch(/No node stopped|No client sent a write/);
    expect(pageErrors).toEqual([]);
  });

  it('keeps the chosen speed if it is reloaded again', async () => {
    const page = await openWithRun();
    await page.evaluate(() => whitewater.speed(3));
    const restore = await holdScript(page, 'restore');
    await page.reload();
    await restore.requested;
    await page.reload();
    restore.release();
    await page.waitForFunction(() => 'whitewater' in globalThis);
    expect((await getStatus(page)).clock).toMatchObject({ speed: 3, playing: false });
  });

  it('shows no cluster before the moment of a link, and lets scripts wait for that moment', async () => {
    const { page } = await openPage({ path: 'favicon.svg' });
    const checks = await holdScript(page, 'violation-alert');
    await page.goto(new URL(`./#${encodeLink(run, { moment: { atUs: run.untilUs } })}`, page.url()).href);
    await checks.requested;
    await page.getByRole('main').waitFor();
    const readResults = await callEarly(page);
    expect(await countNodes(page)).toBe(0);

    checks.release();
    expect(await readResults()).toEqual(afterArrival);
    await page.locator('.stage [data-node=n3]').waitFor();
  });

  it.each([
    ['#rule=figure-8', true],
    ['#rule=no-such-rule', false],
    ['#file=unknown', false],
    ['#story=damaged', false],
  ])('shows no cluster while %s loads, and lets scripts and the export wait', async (hash, opensRun) => {
    const { page } = await openPage({ path: 'favicon.svg' });
    const opener = await holdScript(page, 'open-link');
    await page.goto(new URL(`./${hash}`, page.url()).href);
    await opener.requested;
    // The page's own cluster has started by then.
    await page.getByRole('heading', { name: 'Opening…' }).or(page.locator('.stage [data-node=n1]:visible')).waitFor();
    const early = await page.evaluateHandle(() => ({ run: whitewater.run() }));
    if (opensRun) await page.getByRole('button', { name: 'Share and export' }).click();
    expect(await countNodes(page)).toBe(0);

    opener.release();
    expect(await early.evaluate(async ({ run: asked }) => (await asked).actions.length > 0)).toBe(opensRun);
    await page.locator('.stage [data-node=n1]').waitFor();
    if (opensRun) await page.getByRole('dialog', { name: 'Share and export' }).waitFor();
  });

  it.each([
    ['laptop', { width: 1366, height: 650 }],
    ['phone', { width: 390, height: 664 }],
  ])('tells on a %s how far a link of 300 days is, and how long the rest takes', async (name, viewport) => {
    const untilUs = 300 * 24 * 3_600_000_000;
    const link = encodeLink({ ...run, untilUs }, { moment: { atUs: untilUs } });
    const { page } = await openPage({ path: `#${link}`, viewport });
    const words = page.getByText(/^0\.0*[1-9]\d\d % · At this speed, the rest takes about \d+ \w+\.$/);
    await words.waitFor();
    const { x = -1, width = 0 } = (await words.boundingBox()) ?? {};
    expect(x >= 0 && x + width <= viewport.width).toBe(true);
    const folder = process.env['SCREENSHOTS'];
    if (folder !== undefined) await page.screenshot({ path: join(folder, `long-link-${name}.png`) });
    await page.close();
  });

  it('shows no cluster if the code that restores does not load, and the next reload has the run', async () => {
    const page = await openWithRun();
    await page.route('**/restore-*.js', (route) => route.abort());
    await page.reload();
    await page.getByText('Reload the page: your cluster is stored.').waitFor();
    await expect(getRun(page)).rejects.toThrow('Reload the page');
    expect(await countNodes(page)).toBe(0);

    await page.unrouteAll();
    await page.reload();
    await page.waitForFunction(() => 'whitewater' in globalThis);
    expect((await getRun(page)).seed).toBe(9);
  });
});
