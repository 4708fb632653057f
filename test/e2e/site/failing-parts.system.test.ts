import type { Locator, Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { openPage, type OpenPageOptions } from '../support/browser.ts';
import {
  getStatus,
  goToPlace,
  openPausedPlayground,
  openShare,
  runCommand,
  saveShared,
  waitForStatus,
  writeKey,
} from '../support/playground.ts';

/** While `brokenClass` is set, React fails to create an element with that class. */
const BREAKABLE = `const { setAttribute } = Element.prototype;
Element.prototype.setAttribute = function (name, value) {
  if (name === 'class' && String(value).split(' ').includes(globalThis.brokenClass)) throw new Error('boom');
  setAttribute.call(this, name, value);
};`;

const breakFromStart = (name: string): OpenPageOptions => ({
  initScript: `${BREAKABLE} globalThis.brokenClass = '${name}';`,
});

async function setBroken(page: Page, name: string | undefined): Promise<void> {
  await page.evaluate((brokenClass) => void Object.assign(globalThis, { brokenClass }), name);
}

const sentenceOf = (name: string): string => `${name} could not be shown because of an error in this page (boom).`;

async function findFailure(page: Page, name: string): Promise<Locator> {
  const failure = page.locator('.load-failure, .notice').filter({ hasText: sentenceOf(name) });
  await failure.waitFor();
  return failure;
}

async function repair(page: Page, name: string): Promise<void> {
  const failure = await findFailure(page, name);
  await setBroken(page, undefined);
  await failure.getByRole('button', { name: 'Try again' }).click();
  await failure.waitFor({ state: 'detached' });
}

async function expectErrors(pageErrors: readonly string[], count: number): Promise<void> {
  await eventually('the errors are reported', () => pageErrors.length >= count || undefined);
  expect(pageErrors).toHaveLength(count);
  for (const error of pageErrors) expect(error).toContain('boom');
}

/** The first screen can be drawn before its run is there. A part that has failed by then is drawn again when the run arrives. */
function expectErrorsOfFirstScreen(pageErrors: readonly string[]): Promise<void> {
  return expectErrors(pageErrors, pageErrors.length > 1 ? 2 : 1);
}

async function expectSavedRun(page: Page): Promise<void> {
  const saved = await saveShared(await openShare(page, 'Run'));
  expect(saved.toString()).toContain('kept');
}

describe('An error while a part is drawn', () => {
  it('stays within the stage, while the cluster runs on and its run can be saved', async () => {
    const { page, pageErrors, consoleErrors } = await openPausedPlayground(breakFromStart('stage-area'));
    await findFailure(page, 'The stage');
    await page.evaluate(() => whitewater.play());
    await waitForStatus(page, 'a node leads', ({ leader }) => leader !== undefined);
    await runCommand(page, 'x=kept');
    await waitForStatus(page, 'x is stored', ({ nodes }) => nodes.some(({ store }) => store['x'] === 'kept'));
    await expectSavedRun(page);
    await repair(page, 'The stage');
    await page.locator('.stage [data-node=n1]').waitFor();
    await expectErrorsOfFirstScreen(pageErrors);
    expect(consoleErrors).toEqual([]);
  });

  it('stays within a place, and Share and export then leads to the run of Play', async () => {
    const { page, pageErrors } = await openPausedPlayground({ initScript: BREAKABLE });
    await page.evaluate(() => whitewater.advanceTo(2_000));
    await writeKey(page, 'x', 'kept');
    await setBroken(page, 'lab');
    await goToPlace(page, 'Lab');
    await findFailure(page, 'The lab');
    await expectSavedRun(page);
    await goToPlace(page, 'Lab');
    await repair(page, 'The lab');
    await page.locator('.lab').waitFor();
    await expectErrors(pageErrors, 2);
  });

  it('stays within a panel, which fails once for each try', async () => {
    const { page, pageErrors } = await openPausedPlayground(breakFromStart('node-panel'));
    await page.getByRole('tab', { name: /^Node/ }).click();
    await (await findFailure(page, 'The state of the node')).getByRole('button').click();
    await page.evaluate(() => whitewater.advanceTo(2_000));
    await repair(page, 'The state of the node');
    await page.locator('.node-panel').waitFor();
    await expectErrors(pageErrors, 2);
  });

  it('closes a dialog, which opens again', async () => {
    const { page, pageErrors } = await openPausedPlayground(breakFromStart('dialog'));
    const share = page.getByRole('button', { name: 'Share and export' });
    await share.click();
    const notice = await findFailure(page, 'The form to share and export');
    await setBroken(page, undefined);
    await share.click();
    await page.getByRole('dialog', { name: 'Share and export' }).waitFor();
    expect(await notice.count()).toBe(0);
    await expectErrors(pageErrors, 1);
  });

  it('leaves Share and export in a header that has failed', async () => {
    const { page, pageErrors } = await openPausedPlayground(breakFromStart('header'));
    await page.evaluate(() => whitewater.advanceTo(2_000));
    await writeKey(page, 'x', 'kept');
    await expectSavedRun(page);
    await repair(page, 'The header');
    await page.getByRole('banner').waitFor();
    await expectErrorsOfFirstScreen(pageErrors);
  });

  it('stays within the stage of a frame', async () => {
    const { page, pageErrors } = await openPausedPlayground({ ...breakFromStart('stage'), path: '?embed=ring,logs' });
    await findFailure(page, 'The stage');
    await page.evaluate(() => whitewater.advanceTo(2_000));
    expect((await getStatus(page)).leader).toBeDefined();
    await repair(page, 'The stage');
    await page.locator('.stage [data-node=n1]').waitFor();
    await expectErrorsOfFirstScreen(pageErrors);
  });

  it('stays within the lesson of a frame', async () => {
    const { page, pageErrors } = await openPage({ ...breakFromStart('story-head'), path: '?embed#/learn' });
    await repair(page, 'The lesson');
    await page.getByRole('button', { name: 'Next' }).waitFor();
    await expectErrors(pageErrors, 1);
  });
});

describe('After style sheets have failed to load', () => {
  const listSheets = (page: Page): Promise<readonly string[]> =>
    page.locator('link[rel=stylesheet]').evaluateAll((links) => links.map((link) => (link as HTMLLinkElement).href));

  const listDeadSheets = (page: Page): Promise<readonly string[]> =>
    page.evaluate(() =>
      [...document.styleSheets].flatMap((sheet) => {
        try {
          return sheet.cssRules.length > 0 ? [] : [String(sheet.href)];
        } catch {
          return [String(sheet.href)];
        }
      }),
    );

  it('Try again shows the part only with its styles, in their first order, and other parts load meanwhile', async () => {
    const { page } = await openPausedPlayground();
    await page.locator('.diagram').waitFor();
    let refusals = 0;
    await page.route('**/learn-page-*.css', (route) => {
      refusals += 1;
      return route.abort();
    });
    await goToPlace(page, 'Learn');
    const retry = page.getByRole('button', { name: 'Try again' });
    await retry.waitFor();
    const before = refusals;
    await retry.click();
    await eventually('the sheet is asked for again', () => refusals > before || undefined);
    await retry.waitFor();
    await goToPlace(page, 'Lab');
    await page.locator('.lab').waitFor();
    await goToPlace(page, 'Learn');
    await retry.waitFor();
    const order = await listSheets(page);

    await page.unrouteAll();
    await retry.click();
    await page.getByRole('heading', { name: 'Learn Raft' }).waitFor();
    expect(await listDeadSheets(page)).toEqual([]);
    expect((await listSheets(page)).slice(0, order.length)).toEqual(order);
  });
});
