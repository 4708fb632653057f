import type { Page } from 'playwright-core';
import UPNG from 'upng-js';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { OpenedPage } from '../support/browser.ts';
import { getStatus, openPausedPlayground, openShare, playUntil, saveShared, writeKey } from '../support/playground.ts';

let opened: OpenedPage;
let page: Page;
// The tests share the page, and each gets a new cluster that has committed x=5.
beforeAll(async () => {
  opened = await openPausedPlayground({ viewport: { width: 1024, height: 768 }, reducedMotion: 'no-preference' });
  ({ page } = opened);
});
beforeEach(async () => {
  await page.evaluate(async () => {
    await whitewater.reset({ seed: 77 });
    await whitewater.advanceTo(300);
    void whitewater.set('x', '5');
    await whitewater.advanceTo(450);
  });
  await page.locator('.clock-time', { hasText: '0.450' }).waitFor();
  await page.locator('.headline h2', { hasText: 'is the leader' }).waitFor();
});
afterEach(() => {
  expect([...opened.consoleErrors, ...opened.pageErrors]).toEqual([]);
});

/** Saves a picture through the dialog after those choices, and returns the content of the file. */
async function savePicture(...choices: readonly string[]): Promise<Buffer> {
  const dialog = await openShare(page, 'Picture');
  for (const name of choices) await dialog.getByRole('radio', { name }).click();
  return saveShared(dialog);
}

function parseSvg(svg: string): Promise<{ readonly error: string | undefined; readonly texts: readonly string[] }> {
  return page.evaluate((markup) => {
    const { documentElement: root } = new DOMParser().parseFromString(markup, 'image/svg+xml');
    const texts = [...root.querySelectorAll('text')].map(({ textContent }) => textContent);
    return { error: root.querySelector('parsererror')?.textContent, texts };
  }, svg);
}

/** The red, green, blue and alpha of the ground of the stage in a theme. */
function readGround(theme: string): Promise<readonly number[]> {
  return page.evaluate((name) => {
    const probe = document.body.appendChild(document.createElement('div'));
    probe.dataset['theme'] = name;
    const context = new OffscreenCanvas(1, 1).getContext('2d');
    if (context === null) return [];
    context.fillStyle = getComputedStyle(probe).getPropertyValue('--stage');
    context.fillRect(0, 0, 1, 1);
    probe.remove();
    return [...context.getImageData(0, 0, 1, 1).data];
  }, theme);
}

describe('A saved picture', () => {
  it('is an SVG with all names, a caption and its typeface, which needs neither style sheets nor new kinds of colours', async () => {
    const headline = await page.locator('.headline h2').textContent();
    for (const subject of ['Stage', 'Logs', 'Diagram']) {
      const svg = (await savePicture(subject, 'SVG')).toString();
      const { error, texts } = await parseSvg(svg);
      expect(error).toBeUndefined();
      expect(texts).toEqual(expect.arrayContaining(subject === 'Stage' ? [headline] : []));
      expect(/wins the first election.*commits up to an index/.test(texts.join())).toBe(subject === 'Diagram');
      for (const part of ['n1', 'n5', 'Virtual time', 'seed 77']) expect(texts.join()).toContain(part);
      expect(svg).toMatch(/@font-face\{font-family:"Inter Variable"[^}]*src:url\(data:font\/woff2;base64,d09GMg/);
      expect(svg, 'no file for Cyrillic letters').not.toMatch(/U\+490-491/i);
      expect(svg.replaceAll(/base64,[^)]*/g, '')).not.toMatch(/var\(|oklch|oklab|color\(|class=|style=|system-ui/);
    }
  });

  it('of the diagram covers the whole run unless a person chooses a range, and explains only its own marks', async () => {
    await page.evaluate(async () => {
      await whitewater.advanceTo(30_000);
      await whitewater.kill((await whitewater.status()).leader ?? '');
      await whitewater.advanceTo(31_000);
    });
    // The dialog takes the moment that the screen shows when it opens.
    await page.locator('.clock-time', { hasText: '31.000' }).waitFor();
    await page
      .getByRole('tabpanel')
      .getByText(/takes over/)
      .first()
      .waitFor();
    const whole = (await parseSvg((await savePicture('Diagram', 'SVG')).toString())).texts.join();
    expect(whole).toMatch(/wins the first election.*A node stops.*Virtual time 0.000 to 31.000 s/);
    expect(whole).not.toMatch(/A paused node|A split network|still waits|are overwritten/);
    const dialog = await openShare(page, 'Picture');
    for (const name of ['Diagram', 'SVG', 'From, to']) await dialog.getByRole('radio', { name }).click();
    await dialog.getByLabel('To (s)').fill('1');
    const start = (await parseSvg((await saveShared(dialog)).toString())).texts.join();
    expect(start).toContain('Virtual time 0.000 to 1.000 s');
    expect(start).not.toContain('A node stops');
  });

  it('of the logs has whole keys and values as text, and keeps the entries of a dead node committed', async () => {
    await writeKey(page, 'grade:of:student:number:42', 'A');
    await writeKey(page, '<b>\uFFFF', '&\u0000');
    await playUntil(page, ({ nodes }) => nodes.every(({ commitIndex }) => commitIndex === 4), 'all have committed');
    await page.evaluate(() => whitewater.kill('n1'));
    await page.locator('.stage [data-node=n1][data-status=down]').waitFor();
    const svg = (await savePicture('Logs', 'SVG')).toString();
    const { error, texts } = await parseSvg(svg);
    expect(error).toBeUndefined();
    expect(texts.filter((text) => text === 'grade:of:student:number:42=A')).toHaveLength(5);
    expect(texts).toEqual(expect.arrayContaining(['down', '<b>\uFFFD=& ']));
    expect(svg).not.toContain('stroke-dasharray');
  });

  it('is a PNG in the theme of the page, or in the chosen one', async () => {
    for (const [theme, choices] of [
      ['light', []],
      ['dark', ['Dark']],
    ] as const) {
      const image = UPNG.decode(await savePicture(...choices));
      expect([image.width, image.height]).toEqual([1_760, 1_144]);
      const [pixels = new ArrayBuffer(0)] = UPNG.toRGBA8(image);
      expect(new Set(new Uint32Array(pixels)).size).toBeGreaterThan(20);
      expect([...new Uint8Array(pixels.slice(0, 4))]).toEqual(await readGround(theme));
    }
  });

  it('is a GIF in which the stage moves', async () => {
    const { nowUs } = (await getStatus(page)).clock;
    const dialog = await openShare(page, 'Animation');
    // A tenth of real time, with 60 ms for each frame.
    await dialog.getByLabel('From').fill(String((nowUs / 1_000 - 63) / 1_000));
    await dialog.getByLabel('To (s)').fill(String(nowUs / 1e6));
    const gif = await page.evaluate(
      async (data) => {
        const decoder = new ImageDecoder({ type: 'image/gif', data });
        const readFrame = async (frameIndex: number): Promise<ImageData | undefined> => {
          const { image } = await decoder.decode({ frameIndex });
          const context = new OffscreenCanvas(image.displayWidth, image.displayHeight).getContext('2d');
          context?.drawImage(image, 0, 0);
          image.close();
          return context?.getImageData(0, 0, context.canvas.width, context.canvas.height);
        };
        const [first, last] = [await readFrame(0), await readFrame(10)];
        return {
          size: [first?.width, first?.height],
          frameCount: decoder.tracks.selectedTrack?.frameCount,
          isMoving: first?.data.some((byte, place) => byte !== last?.data[place]),
        };
      },
      new Uint8Array(await saveShared(dialog)),
    );
    expect(gif).toEqual({ size: [880, 572], frameCount: 11, isMoving: true });
  });

  it('is named after the end of its own time as a GIF, so that those of two times differ', async () => {
    const dialog = await openShare(page, 'Animation');
    await dialog.getByRole('radio', { name: 'Real time' }).click();
    await dialog.getByLabel('From (s)').fill('0.1');
    await dialog.getByLabel('To (s)').fill('0.3');
    const download = page.waitForEvent('download');
    await saveShared(dialog);
    expect((await download).suggestedFilename()).toBe('whitewater-77-ring-0.300s.gif');
  });

  it('of an early time is the same after the page has dropped its events', async () => {
    const saveBoth = async (): Promise<{ readonly gif: Buffer; readonly texts: readonly string[] }> => {
      const animation = await openShare(page, 'Animation');
      await animation.getByRole('radio', { name: 'Real time' }).click();
      await animation.getByLabel('From (s)').fill('0.1');
      await animation.getByLabel('To (s)').fill('0.4');
      const gif = await saveShared(animation);
      const picture = await openShare(page, 'Picture');
      for (const name of ['Diagram', 'SVG', 'From, to']) await picture.getByRole('radio', { name }).click();
      await picture.getByLabel('To (s)').fill('0.44');
      return { gif, texts: (await parseSvg((await saveShared(picture)).toString())).texts };
    };
    const before = await saveBoth();
    await page.evaluate(async () => {
      await whitewater.kill('n1');
      await whitewater.advanceTo(900_000);
    });
    await page.locator('.clock-time', { hasText: '900.000' }).waitFor();
    expect(await page.evaluate(async () => (await whitewater.events())[0]?.atUs)).toBeGreaterThan(1e6);
    const after = await saveBoth();
    expect(after.gif.equals(before.gif)).toBe(true);
    expect(after.texts).toEqual(expect.arrayContaining(before.texts.filter((text) => text.includes('x=5'))));
  }, 240_000);

  it('is refused in the dialog as an animation that would be too long', async () => {
    const dialog = await openShare(page, 'Animation');
    await dialog.getByLabel('From').fill('0');
    await dialog.getByRole('radio', { name: '1/100 speed' }).click();
    await dialog.getByRole('button', { name: 'Save GIF' }).click();
    await dialog.getByText('Choose less time or a higher speed.').waitFor();
    await dialog.getByRole('button', { name: 'Close' }).click();
  });
});
