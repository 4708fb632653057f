import { describe, expect, it } from 'vitest';
import { openPlayground, playUntil, stopClock } from '../support/playground.ts';

describe('The built page', () => {
  it.each([
    [1440, 900],
    [1024, 768],
    [390, 844],
  ])(
    'fits a %i x %i screen in light and dark mode without sideways scrolling and without errors',
    async (width, height) => {
      for (const colorScheme of ['light', 'dark'] as const) {
        const { page, context, consoleErrors, pageErrors } = await openPlayground({
          viewport: { width, height },
          colorScheme,
        });
        await stopClock(page);
        await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
        await page.evaluate(() =>
          whitewater.split([
            ['n1', 'n2'],
            ['n3', 'n4', 'n5'],
          ]),
        );
        const overflowPx = await page.evaluate(
          () => document.documentElement.scrollWidth - document.documentElement.clientWidth,
        );
        expect(overflowPx).toBe(0);
        expect(await page.evaluate(() => document.documentElement.scrollHeight <= innerHeight)).toBe(true);
        expect([...consoleErrors, ...pageErrors]).toEqual([]);
        await context.close();
      }
    },
  );

  it('sets a Content-Security-Policy for itself that allows no inline script and no eval', async () => {
    const { page } = await openPlayground();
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
