import { beforeAll, expect, it } from 'vitest';
import type { OpenedPage } from '../support/browser.ts';
import { findCenter, getStatus, openPausedPlayground, playUntil, saveExport } from '../support/playground.ts';
import { findViolations, measureScreen, settle } from '../support/screen-checks.ts';

// The tests share the page. The first one only looks at it.
let opened: OpenedPage;
beforeAll(async () => {
  opened = await openPausedPlayground({ viewport: { width: 1366, height: 768 }, reducedMotion: 'no-preference' });
  expect((await getStatus(opened.page)).clock.nowUs).toBe(0);
  await opened.page.evaluate(() => whitewater.advanceTo(400));
});

it('the first screen says that this is Raft, has large text, and the stage is its largest part', async () => {
  const { page } = opened;
  expect((await getStatus(page)).nodes.map(({ commitIndex }) => commitIndex)).toEqual([1, 1, 1, 1, 1]);
  for (const name of [/^1 of 4 Write x=5/, 'Why?', 'Partition', 'Write']) {
    await page.getByRole('button', { name, exact: true }).waitFor();
  }
  await page.getByRole('slider', { name: 'Moment shown' }).waitFor();
  await page.getByRole('grid', { name: /^Logs/ }).waitFor();
  expect(await page.title()).toContain('Raft');
  expect(await page.getByText('A live Raft cluster').isVisible()).toBe(true);
  const { largeTextShare, collisions } = await measureScreen(page);
  expect(largeTextShare).toBeGreaterThan(2 / 3);
  expect(collisions).toEqual([]);
  const [stage = 0, ...others] = await page
    .locator('.stage-area, .side, .time')
    .evaluateAll((parts) => parts.map(({ clientWidth, clientHeight }) => clientWidth * clientHeight));
  expect(stage).toBeGreaterThan(Math.max(...others));
  expect(await findViolations(page)).toEqual([]);
});

it('a new user kills and revives a node, cuts the network, writes a key and exports the timeline', async () => {
  const { page, pageErrors, consoleErrors } = opened;
  const { leader = '' } = await getStatus(page);
  const headline = page.locator('.headline h2');
  await headline.getByText(`${leader} is the leader`).waitFor();

  const at = await findCenter(page, leader);
  await page.mouse.click(at.x, at.y);
  await page.getByRole('button', { name: 'Kill', exact: true }).click();
  await headline.getByText('No leader').waitFor();
  await playUntil(page, (now) => now.leaderChanges[1]?.committedUs !== undefined, 'another node leads');
  await page.locator('.caption').getByText('stopped all writes for').waitFor();
  await page.mouse.click(at.x, at.y);
  await page.getByRole('toolbar').getByRole('button', { name: 'Revive' }).click();
  await page.locator(`.stage [data-node=${leader}][data-status=follower]`).waitFor();

  await page.getByRole('button', { name: 'Partition', exact: true }).click();
  await page.getByText('Draw a line or a loop').waitFor();
  const [n1, n2, n5] = [await findCenter(page, 'n1'), await findCenter(page, 'n2'), await findCenter(page, 'n5')];
  await page.mouse.move(n5.x, (n1.y + n5.y) / 2 - 20);
  await page.mouse.down();
  await page.mouse.move(n2.x, (n1.y + n5.y) / 2 - 20, { steps: 5 });
  await page.mouse.up();
  await page.locator('.island').nth(1).waitFor();
  await expect
    .poll(async () => (await page.locator('.island').allTextContents()).sort())
    .toEqual(['Can commit4 of 5', 'Cannot commit1 of 5']);

  await page.getByRole('combobox', { name: /^Command line/ }).fill('x = 5');
  await page.getByRole('button', { name: 'Write', exact: true }).click();
  await playUntil(
    page,
    ({ nodes }) => nodes.filter(({ store }) => store['x'] === '5').length === 4,
    'the majority stores x',
    10_000,
  );
  expect((await getStatus(page)).nodes[0]?.store).toEqual({});
  await settle(page);
  await page.getByRole('button', { name: 'Heal', exact: true }).click();
  await playUntil(page, ({ nodes }) => nodes.every(({ store }) => store['x'] === '5'), 'all nodes store x');

  const lines = (await saveExport(page, 'ndjson')).trimEnd().split('\n');
  const actions = lines.flatMap((line) => /"action":\{"type":"([a-z-]+)"/.exec(line)?.[1] ?? []);
  expect(actions).toEqual(['kill', 'revive', 'split', 'request', 'heal']);
  expect([...pageErrors, ...consoleErrors]).toEqual([]);
});
