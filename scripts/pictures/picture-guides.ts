import type { Page } from 'playwright-core';
import { withMachines } from './picture-machines.ts';

type Draw = (page: Page, siteUrl: string) => Promise<Uint8Array>;

/** A small window keeps the text legible in the manual's column of 760 px. */
const size = { width: 1024, height: 680 };
const maxBytes = 75_000;
/** The page leaves its words for a moment before it replaces them, in real milliseconds. */
const wordsMs = 1_500;

const scenes: Record<string, Draw> = {
  async play(page, siteUrl) {
    await openCluster(page, siteUrl);
    return capture(page);
  },

  async partition(page, siteUrl) {
    await openCluster(page, siteUrl);
    await splitCluster(page);
    return capture(page);
  },

  async 'by-hand'(page, siteUrl) {
    await openCluster(page, siteUrl);
    // Only a wide stage has room for all chips.
    await page.setViewportSize({ width: 1366, height: 680 });
    const chip = (link: string) => page.getByRole('button', { name: `Deliver ${link}` });
    await page.evaluate(async () => {
      await whitewater.advanceTo(1_000);
      await whitewater.act({ type: 'set-by-hand', isOn: true });
      void whitewater.set('x', '6');
    });
    await chip('n5 to n2').click();
    await chip('n2 to n5').waitFor();
    await page.evaluate(async () => {
      await whitewater.kill('n5');
      await whitewater.act({ type: 'time-out-now', node: 'n4' });
    });
    await page.getByRole('tab', { name: /^Node/ }).click();
    await chip('n4 to n1').click();
    await chip('n4 to n2').click();
    return capture(page);
  },

  async learn(page, siteUrl) {
    await open(page, `${siteUrl}#/learn`);
    await page.getByRole('link', { name: /Partitions/ }).click();
    for (const name of ['Show answer', 'Next', 'Next']) await click(page, name);
    await page.getByRole('button', { name: 'It stores it and waits' }).waitFor();
    await page.locator('.story[aria-busy=false]').waitFor();
    return capture(page);
  },

  async challenge(page, siteUrl) {
    await open(page, `${siteUrl}#/learn`);
    await click(page, /^Two leaders/);
    await page.getByText('0 moves').waitFor();
    await page.evaluate(async () => {
      while (!(await whitewater.status()).clock.playing) await new Promise(requestAnimationFrame);
      await whitewater.pause();
      await whitewater.advanceTo(1_000);
    });
    return capture(page);
  },

  async export(page, siteUrl) {
    await openCluster(page, siteUrl);
    await splitCluster(page);
    await click(page, 'Share and export');
    await page.getByRole('tab', { name: /^Event timeline/ }).click();
    await page.getByRole('button', { name: /^Save/, disabled: false }).waitFor();
    return capture(page);
  },

  // Real nodes have no seed, so this picture differs each time.
  machines: (page) =>
    withMachines(async (hostPage) => {
      await open(page, hostPage);
      await page.locator('.stage').getByText('laptop-2').filter({ visible: true }).first().waitFor();
      // The invitation contains the cluster's secret.
      const close = page.getByRole('button', { name: 'Close the invitation' });
      if (await close.isVisible()) await close.click();
      await page.evaluate(async () => {
        await whitewater.set('x', '5');
        await whitewater.kill('n3');
        await whitewater.set('x', '6');
      });
      return capture(page);
    }),

  async build(page, siteUrl) {
    await open(page, `${siteUrl}#/build`);
    // Only a wide window shows the choice without a menu.
    await page.setViewportSize({ width: 1280, height: 680 });
    await page.getByText('Find the mistake').click();
    await page.setViewportSize(size);
    await page.getByRole('button', { name: 'Watch it' }).waitFor();
    await page.locator('.checklist[aria-busy=false]').waitFor({ state: 'attached' });
    return capture(page);
  },

  async lab(page, siteUrl) {
    await open(page, `${siteUrl}?lab=timeouts&nodes=3`);
    await page.locator('path.lab-line').first().waitFor({ state: 'attached' });
    await page.getByRole('button', { name: 'Measure', exact: true }).waitFor();
    return capture(page);
  },

  async map(page, siteUrl) {
    await openCluster(page, siteUrl);
    // The table of latencies needs the height for its last row.
    await page.setViewportSize({ ...size, height: 760 });
    await page.getByRole('banner').getByRole('button', { name: 'More' }).click();
    await page.getByRole('menuitem', { name: 'Map of regions' }).click();
    await click(page, /^Three continents/);
    await page.getByRole('group', { name: 'Map of nodes' }).waitFor();
    // A preset starts with a random seed.
    await page.evaluate(async () => {
      await whitewater.load({ ...(await whitewater.run()), seed: 3, untilUs: 0 });
      await whitewater.pause();
      await whitewater.advanceTo(8_000);
      void whitewater.set('x', '5');
      await whitewater.advanceTo(9_000);
    });
    await page.getByText(/^The leader is best in/).waitFor();
    return capture(page);
  },

  async inspect(page, siteUrl) {
    await open(page, `${siteUrl}#/inspect`);
    await click(page, 'etcd has no leader');
    await page.locator('.report').waitFor();
    return capture(page);
  },
};

/** The pictures of the guides, by file. */
export const guidePictures = Object.fromEntries(
  Object.entries(scenes).map(([name, draw]) => [`docs/pictures/${name}.webp`, draw]),
);

async function open(page: Page, url: string) {
  await page.setViewportSize(size);
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(url);
  await page.addStyleTag({ content: '.first-step, .first-step-hint, .tooltip { display: none !important; }' });
}

/** @param name of a button */
function click(page: Page, name: string | RegExp) {
  return page.getByRole('button', { name, exact: true }).click();
}

/** Opens a paused cluster that has just committed x=5. */
async function openCluster(page: Page, siteUrl: string) {
  await open(page, siteUrl);
  await page.locator('.stage').waitFor();
  await page.evaluate(async () => {
    await whitewater.reset({ nodes: 5, seed: 77 });
    await whitewater.pause();
    await whitewater.advanceTo(500);
    void whitewater.set('x', '5');
    await whitewater.advanceTo(700);
  });
  await page.getByRole('slider', { name: 'Moment shown' }).first().waitFor();
}

/** Leaves the leader in a minority, with a write that it cannot commit. */
async function splitCluster(page: Page) {
  await page.evaluate(async () => {
    const { leader = '', nodes } = await whitewater.status();
    const [follower = '', ...majority] = nodes.map(({ id }) => id).filter((id) => id !== leader);
    await whitewater.split([[leader, follower], majority]);
    void whitewater.set('x', '6', { node: leader });
    await whitewater.advanceTo(1_250);
  });
  await page.getByRole('heading', { name: /^Two leaders/ }).waitFor();
}

/** Returns the window as WebP, in the best quality that fits `maxBytes`. */
async function capture(page: Page) {
  await page.mouse.move(0, 0);
  await page.waitForTimeout(wordsMs);
  const png = await page.screenshot({ animations: 'disabled' });
  return page.evaluate(
    async ({ base64, limit }) => {
      const image = await createImageBitmap(new Blob([Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0))]));
      const canvas = new OffscreenCanvas(image.width, image.height);
      canvas.getContext('2d')?.drawImage(image, 0, 0);
      for (const quality of [0.9, 0.8, 0.7, 0.6, 0.5, 0.4, 0.3]) {
        const blob = await canvas.convertToBlob({ type: 'image/webp', quality });
        if (blob.size <= limit) return new Uint8Array(await blob.arrayBuffer());
      }
      throw new Error(`The picture needs more than ${limit} bytes.`);
    },
    { base64: png.toString('base64'), limit: maxBytes },
  );
}
