import { expect, it } from 'vitest';
import { openPausedPlayground } from '../support/playground.ts';
import { settle } from '../support/screen-checks.ts';

it('a chip that is too wide keeps a short value whole, and ends in an ellipsis', async () => {
  const { page } = await openPausedPlayground({ viewport: { width: 1366, height: 650 } });
  await page.evaluate(async () => {
    await whitewater.reset({ nodes: 8, seed: 77 });
    await whitewater.pause();
    await whitewater.advanceTo(1_000);
    const { leader } = await whitewater.status();
    const [lacking = '', restarted = ''] = ['n1', 'n2', 'n3'].filter((id) => id !== leader);
    await whitewater.isolate(lacking);
    void whitewater.set('temperature-12', '12');
    await whitewater.advanceTo(2_000);
    await whitewater.isolate(restarted);
    await whitewater.kill(restarted);
    await whitewater.revive(restarted);
    await whitewater.advanceTo(2_100);
  });
  const chip = page.locator('.key-row', { hasText: 'not applied' });
  await chip.waitFor();
  await settle(page);
  const cutParts = await chip.evaluate((row) =>
    [row, ...row.querySelectorAll('dd, samp')]
      .filter((part) => part.scrollWidth > part.clientWidth)
      .map((part) => `${part.classList.value} ${getComputedStyle(part).textOverflow}`),
  );
  expect(cutParts).toEqual([expect.stringMatching(/^key-row.* ellipsis$/)]);
});
