import { expect, it } from 'vitest';
import { openPausedPlayground } from '../support/playground.ts';
import { settle } from '../support/screen-checks.ts';

const viewports = [
  { width: 1366, height: 650 },
  { width: 390, height: 664 },
  { width: 750, height: 342 },
] as const;

it('explains a deposed leader beside the stage in each window, and tries it with pre-vote', async () => {
  const { page } = await openPausedPlayground({ viewport: viewports[0] });
  await page.evaluate(async () => {
    await whitewater.reset({ seed: 1 });
    await whitewater.pause();
    await whitewater.advanceTo(600);
    await whitewater.isolate((await whitewater.status()).leader === 'n1' ? 'n2' : 'n1');
    await whitewater.advanceTo(1_400);
    await whitewater.heal();
    await whitewater.advanceTo(2_200);
  });
  const caption = page.locator('.caption');
  const offer = caption.getByRole('button', { name: 'Try it with pre-vote' });
  for (const viewport of viewports) {
    await page.setViewportSize(viewport);
    await settle(page);
    await caption.getByText('stopped all writes').waitFor();
    await caption.getByRole('button', { name: 'Why?' }).click();
    const why = page.getByRole('dialog', { name: 'Why?' });
    await why.getByRole('heading').waitFor();
    const measure = async () => {
      const [stage, box] = [await page.locator('.stage-area').boundingBox(), await why.boundingBox()];
      if (stage === null || box === null) return undefined;
      return {
        isBeside: box.x >= stage.x + stage.width || box.y >= stage.y + stage.height,
        isInWindow: box.y >= 0 && box.x + box.width <= viewport.width && box.y + box.height <= viewport.height,
      };
    };
    await expect.poll(measure, { message: `at ${viewport.width} px` }).toEqual({ isBeside: true, isInWindow: true });
    await why.getByRole('button', { name: 'Close' }).click();
    await offer.click({ trial: true });
  }
  await offer.click();
  await caption.getByText('Pre-vote kept').waitFor();
});
