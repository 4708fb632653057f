import { expect, it } from 'vitest';
import { openPage } from '../support/browser.ts';
import { getStatus } from '../support/playground.ts';

it('a drag and the keyboard play the four steps on the running clock, and the lost write is struck out', async () => {
  const { page, pageErrors } = await openPage({ viewport: { width: 1366, height: 650 } });
  const hint = page.getByRole('group', { name: 'First steps' });
  const awaitStep = (name: RegExp) => hint.getByRole('button', { name, disabled: false }).waitFor();
  await awaitStep(/^1 of 4 Write x=5/);
  await hint.getByRole('button').first().press('Enter');

  await awaitStep(/^2 of 4 Cut off/);
  const minority = (await hint.innerText()).match(/n\d/g) ?? [];
  expect(minority).toEqual([(await getStatus(page)).leader, expect.any(String)]);
  const [from, to] = await page.locator('.first-step-hint line').evaluate((line: SVGLineElement) => {
    const place = ({ baseVal }: SVGAnimatedLength) => {
      const { x, y } = new DOMPoint(baseVal.value, 0).matrixTransform(line.getScreenCTM() ?? undefined);
      return { x, y };
    };
    return [place(line.x1), place(line.x2)] as const;
  });
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(to.x, to.y, { steps: 5 });
  await page.mouse.up();

  await awaitStep(/^3 of 4 Write to both leaders/);
  await page.getByRole('heading', { name: 'Two leaders' }).waitFor();
  await hint.getByRole('button').first().press('Enter');
  await awaitStep(/^4 of 4 Heal the network/);
  // The focus has stayed on the hint.
  await page.keyboard.press('Enter');

  await hint.getByText('Only one side can have a majority, so only one side can commit.').waitFor();
  for (const node of minority) {
    await page.locator(`.log-row[data-node=${node}] .log-cell.gone`, { hasText: 'x=6' }).waitFor();
  }
  await expect
    .poll(async () => (await getStatus(page)).nodes.map(({ store }) => store['x']))
    .toEqual(['7', '7', '7', '7', '7']);
  expect(pageErrors).toEqual([]);
});
