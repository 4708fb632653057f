import axe from 'axe-core';
import type { Page } from 'playwright-core';

/** Runs axe on the whole page. Returns each violated rule with the elements that violate it. */
export async function findViolations(page: Page): Promise<readonly string[]> {
  // The Content-Security-Policy of the page forbids a script element.
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate<axe.AxeResults>('axe.run()');
  return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target.join(' ')).join(', ')}`);
}
