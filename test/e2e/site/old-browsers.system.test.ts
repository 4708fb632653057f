import { expect, it } from 'vitest';
import { TOO_OLD } from '../../../scripts/browsers/notice.ts';
import { openPage } from '../support/browser.ts';

it.each([
  ['Safari', 'delete String.prototype.isWellFormed'],
  ['Firefox', 'CSS.supports = (condition) => !condition.includes(":has")'],
  ['Chrome', 'CSS.supports = (property, value) => value !== "subgrid"'],
])('a browser that lacks what an old %s lacks gets one sentence, and keeps its invitation', async (_, initScript) => {
  const path = `#join=${'a'.repeat(32)}`;
  const { page } = await openPage({ initScript, path });
  expect(await page.locator('body').innerText()).toBe(TOO_OLD);
  expect(new URL(page.url()).hash).toBe(path);
});

it('a browser that cannot parse the modules gets the sentence too', async () => {
  const { page } = await openPage({ initScript: 'delete String.prototype.isWellFormed' });
  await page.route('**/assets/index-*.js', (route) =>
    route.fulfill({ contentType: 'text/javascript', body: 'new syntax!' }),
  );
  await page.reload();
  expect(await page.locator('body').innerText()).toBe(TOO_OLD);
});
