import { expect, it, onTestFinished } from 'vitest';
import { describe } from '../../../../src/core/timeline/describe/describe.ts';
import { eventually } from '../../../support/eventually.ts';
import { AttachedNodes } from './attached-nodes.ts';

it('a page is not told that the request of another client is its own', async () => {
  const nodes = new AttachedNodes(['n1', 'n2', 'n3']);
  onTestFinished(() => nodes.end());
  await nodes.startAll();
  const [own, other] = [await nodes.attach(), await nodes.attach()];
  const follower = await eventually('a follower knows the leader', async () =>
    (await own.status()).nodes.find(({ role, leader }) => role === 'follower' && leader !== undefined),
  );
  await other.set('x', 'theirs', { node: follower.id });
  const readTexts = (page: typeof own): Promise<string> =>
    eventually('the page has the events of the write', async () => {
      const texts = (await page.events()).map((timed) => describe(timed, undefined, 'c1').text).join('\n');
      return /forwards .* request to/.test(texts) && /answers n\d for/.test(texts) ? texts : undefined;
    });

  const seen = await readTexts(own);
  expect(seen).not.toMatch(/\b(?:c\d+|your?)\b/i);
  expect(seen).toMatch(/n\d forwards a client's request to n\d: set x/);
  expect(seen).toMatch(/n\d answers n\d for a client: /);
  const sent = await readTexts(other);
  expect(sent).toMatch(/n\d forwards your r1 to n\d/);
  expect(sent).toMatch(/n\d forwards your request to n\d: set x/);
});
