import { readFile } from 'node:fs/promises';
import type { Locator, Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { openPage } from '../support/browser.ts';
import { openPausedPlayground, openShare, saveExport, saveShared } from '../support/playground.ts';

// Chromium emulates forced colours and its automatic dark mode. Dark Reader does not run here: it leaves a page with its lock alone.

const LOCK = 'meta[name=darkreader-lock]';

async function openCluster(): Promise<Page> {
  const { page } = await openPausedPlayground();
  await page.evaluate(async () => {
    await whitewater.reset({ seed: 77 });
    await whitewater.advanceTo(400);
  });
  await page.getByRole('heading', { name: /is the leader/ }).waitFor();
  return page;
}

async function chooseLightTheme(page: Page): Promise<void> {
  await page.getByRole('banner').getByRole('button', { name: 'More' }).click();
  await page.getByRole('menuitemradio', { name: 'Light' }).click();
  await page.keyboard.press('Escape');
}

async function forceColors(page: Page, colorScheme: 'light' | 'dark'): Promise<void> {
  await page.emulateMedia({ forcedColors: 'active', colorScheme });
  // The page hears of the change before its next frame.
  await page.evaluate(() => new Promise(requestAnimationFrame));
}

async function startAutomaticDarkMode(page: Page): Promise<void> {
  await page.emulateMedia({ colorScheme: 'dark' });
  const session = await page.context().newCDPSession(page);
  await session.send('Emulation.setAutoDarkModeOverride', { enabled: true });
}

/** The difference in brightness, from 0 to 255, within the 4 px on each side of the middle of an element's top edge. */
async function measureEdge(element: Locator): Promise<number> {
  const box = await element.boundingBox();
  if (box === null) throw new Error('The element is not shown.');
  const clip = { x: box.x + box.width / 2, y: box.y - 4, width: 1, height: 8 };
  const png = await element.page().screenshot({ clip });
  return element.page().evaluate(async (bytes) => {
    const context = new OffscreenCanvas(1, 8).getContext('2d');
    context?.drawImage(await createImageBitmap(new Blob([Uint8Array.from(bytes)])), 0, 0);
    const greens = context?.getImageData(0, 0, 1, 8).data.filter((_, place) => place % 4 === 1) ?? [];
    return Math.max(...greens) - Math.min(...greens);
  }, Array.from(png));
}

async function savePicture(page: Page): Promise<string> {
  const dialog = await openShare(page, 'Picture');
  await dialog.getByRole('radio', { name: 'SVG' }).click();
  return (await saveShared(dialog)).toString();
}

describe('with forced colours', () => {
  it.for(['light', 'dark'] as const)('a selection and a dialog have an edge in the %s scheme', async (scheme) => {
    const page = await openCluster();
    await forceColors(page, scheme);
    const places = page.getByRole('navigation', { name: 'Places' });
    expect(await measureEdge(places.getByRole('link', { name: 'Play' }))).toBeGreaterThan(128);
    expect(await measureEdge(places.getByRole('link', { name: 'Lab' }))).toBe(0);

    await page.keyboard.press('ControlOrMeta+k');
    await page.locator('.palette-input').fill('kill');
    await page.getByRole('option', { name: /^Kill n5/ }).waitFor();
    await page.keyboard.press('ArrowDown');
    expect(await measureEdge(page.getByRole('option', { selected: true }))).toBeGreaterThan(128);
    expect(await measureEdge(page.getByRole('option', { name: /^Kill n5/ }))).toBe(0);
    await page.keyboard.press('Escape');

    const dialog = await openShare(page, 'Picture');
    for (const part of [dialog, dialog.getByRole('radio', { name: 'PNG' })]) {
      expect(await measureEdge(part)).toBeGreaterThan(128);
    }
  });

  it('an entry of a log keeps its fill, in the hue for the ground of the system', async () => {
    const page = await openCluster();
    const readFill = () =>
      page
        .locator('.log-cell')
        .first()
        .evaluate((cell) => getComputedStyle(cell).backgroundColor);
    await page.emulateMedia({ colorScheme: 'dark' });
    await page.locator('html[data-theme=dark]').waitFor();
    const dark = await readFill();
    await chooseLightTheme(page);
    await forceColors(page, 'dark');
    expect(await readFill()).toBe(dark);
  });
});

describe('a saved picture', () => {
  it('of the stage is the same with forced colours, and after a style sheet has failed to load', async () => {
    const page = await openCluster();
    await chooseLightTheme(page);
    const plain = await savePicture(page);
    await forceColors(page, 'dark');
    expect((await savePicture(page)) === plain, 'with forced colours').toBe(true);
    await page.route('**/lost.css', (route) => route.abort());
    await expect(page.addStyleTag({ url: 'lost.css' })).rejects.toThrow();
    expect((await savePicture(page)) === plain, 'with a failed style sheet').toBe(true);
  });

  it('of Lab has the same colours with forced colours', async () => {
    const { page } = await openPausedPlayground({ path: '?lab=timeouts&nodes=3' });
    await page.locator('.lab-plot svg').waitFor();
    await page.getByRole('button', { name: 'Stop' }).click();
    await page.getByRole('button', { name: 'Measure' }).waitFor();
    const saveColors = async (): Promise<ReadonlySet<string>> => {
      const download = page.waitForEvent('download');
      await page.getByRole('button', { name: 'Save SVG' }).click();
      return new Set((await readFile(await (await download).path(), 'utf8')).match(/#[\da-f]{6}/g));
    };
    const plain = await saveColors();
    await forceColors(page, 'light');
    expect(await saveColors()).toEqual(plain);
  });
});

describe('the dark modes of browsers', () => {
  it('leave the light theme of the page as it is', async () => {
    const page = await openCluster();
    await chooseLightTheme(page);
    const title = page.getByRole('heading', { level: 1 });
    const plain = await title.screenshot();
    await startAutomaticDarkMode(page);
    expect((await title.screenshot()).equals(plain)).toBe(true);
    expect(await page.locator(LOCK).count()).toBe(1);
  });

  it('leave the dark theme of a report as it is', async () => {
    const report = await saveExport(await openCluster(), 'html');
    const { page } = await openPage({ path: 'manual/index.html', colorScheme: 'dark' });
    expect(await page.locator(LOCK).count(), 'locks of the manual').toBe(1);
    await page.goto('about:blank');
    await page.setContent(report);
    const plain = await page.screenshot();
    await startAutomaticDarkMode(page);
    expect((await page.screenshot()).equals(plain)).toBe(true);
    expect(await page.locator(LOCK).count()).toBe(1);
  });
});

it('a page in the dark theme prints in the ink of the light theme', async () => {
  const { page } = await openPage({ path: 'manual/', colorScheme: 'dark' });
  const readInk = () => page.locator('article h1').evaluate((title) => getComputedStyle(title).color);
  await page.locator('html[data-theme=dark]').waitFor();
  await page.emulateMedia({ media: 'print' });
  const printed = await readInk();
  await page.emulateMedia({ media: 'screen', colorScheme: 'light' });
  await page.locator('html[data-theme=light]').waitFor();
  expect(printed).toBe(await readInk());
});
