import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { getRun, openPausedPlayground, pasteIntoBox } from '../support/playground.ts';

const scene = [
  'wait 1000ms',
  'timing 2000-3000 on 3',
  'load 1 every 100 reads 0%',
  'wait 1000ms',
  'cut 1 2',
  'wait 10000ms',
  'heal',
  'wait 2000ms',
];

it('a person plays a cut with and without pre-vote, compares the whole of both runs, and saves a slide', async () => {
  const { page, pageErrors } = await openPausedPlayground({ viewport: { width: 1366, height: 650 } });
  for (const settings of ['', ' pre-vote check-quorum']) {
    await pasteIntoBox(page, [`reset nodes 3 seed 1${settings}`, ...scene].join('\n'));
    await eventually('the scene is over', async () => {
      const { config, untilUs } = await getRun(page);
      return (untilUs >= 14e6 && (config.preVote === true) === (settings !== '')) || undefined;
    });
  }
  await page.getByRole('tab', { name: 'Runs' }).click();
  await page.locator('.run-row[data-present]').getByRole('button', { name: 'Compare' }).click();
  const dialog = page.getByRole('dialog', { name: 'Compare two runs' });
  await dialog.getByText('The first run has Pre-vote off and Check quorum off').waitFor();
  await expect.poll(() => dialog.getByRole('row', { name: /^Outages/ }).textContent()).toMatch(/\d outages.*None$/);
  await expect.poll(() => dialog.locator('.diagram-lanes[data-zoomed=""], [data-partial]').count()).toBe(0);

  const download = page.waitForEvent('download');
  await dialog.getByRole('button', { name: 'Save picture' }).click();
  expect((await download).suggestedFilename()).toBe('whitewater-1-comparison.png');
  const png = await readFile(await (await download).path());
  expect([png.readUInt32BE(16), png.readUInt32BE(20)]).toEqual([2_560, 1_440]);
  // Term 1 is violet. It ends with the cut in the upper diagram, and lasts in the lower one.
  const [upperEnd, lowerEnd] = await page.evaluate(async (base64) => {
    const image = await createImageBitmap(new Blob([Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0))]));
    const context = new OffscreenCanvas(image.width, image.height).getContext('2d');
    context?.drawImage(image, 0, 0);
    return [0, 660].map((top) => {
      const pixels = context?.getImageData(0, top, image.width, 660).data ?? [];
      let lastX = 0;
      for (let at = 0; at < pixels.length; at += 4) {
        const [red = 0, green = 0, blue = 0] = pixels.slice(at, at + 3);
        if (blue > 200 && green < 100 && red < 130) lastX = Math.max(lastX, (at / 4) % image.width);
      }
      return lastX / image.width;
    });
  }, png.toString('base64'));
  expect([upperEnd, lowerEnd]).toEqual([expect.closeTo(0.2, 1), expect.closeTo(0.98, 1)]);
  expect(pageErrors).toEqual([]);
});
