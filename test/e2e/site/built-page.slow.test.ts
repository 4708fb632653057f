import { describe, expect, it } from 'vitest';
import { openPausedPlayground, playUntil } from '../support/playground.ts';
import { settle } from '../support/screen-checks.ts';

describe('The built page', () => {
  it('starts on a dark phone, and fits it and larger screens without scrolling and without errors', async () => {
    const phone = { width: 390, height: 844 };
    const { page, consoleErrors, pageErrors } = await openPausedPlayground({ viewport: phone, colorScheme: 'dark' });
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    await page.evaluate(() => whitewater.split([['n1', 'n2']]));
    for (const size of [phone, { width: 1024, height: 768 }, { width: 1440, height: 900 }]) {
      await page.setViewportSize(size);
      await settle(page);
      expect(
        await page.locator('html').evaluate((root) => ({ width: root.scrollWidth, height: root.scrollHeight })),
      ).toEqual(size);
    }
    expect([...consoleErrors, ...pageErrors]).toEqual([]);
  });

  it('sets a Content-Security-Policy for itself that allows no inline script and no eval', async () => {
    const { page } = await openPausedPlayground();
    const policy = await page.locator('meta[http-equiv=Content-Security-Policy]').getAttribute('content');
    const scripts = (policy ?? '').split(';').find((directive) => directive.trim().startsWith('script-src'));
    expect(scripts).toBeDefined();
    expect(scripts).not.toMatch(/unsafe-inline|unsafe-eval/);
    const evaluated = await page.evaluate(() => {
      const script = document.createElement('script');
      script.textContent = 'globalThis.hasRun = true';
      document.head.append(script);
      return 'hasRun' in globalThis;
    });
    expect(evaluated).toBe(false);
  });
});
