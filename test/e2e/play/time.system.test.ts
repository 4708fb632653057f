import { expect, it } from 'vitest';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { openPage } from '../support/browser.ts';
import {
  chooseForNode,
  getRun,
  getStatus,
  openPausedPlayground,
  playUntil,
  readLink,
  reloadPage,
  runCommand,
  stopClock,
  toPlainData,
  waitForStatus,
} from '../support/playground.ts';

it('Undo and Redo move in time, a write in the past branches, and the reader of its link gets the logs', async () => {
  const { page, pageErrors } = await openPausedPlayground();
  const before = await playUntil(
    page,
    ({ nodes }) => nodes.every((node) => node.commitIndex > 0),
    'all have committed',
  );
  const { leader } = before;
  await chooseForNode(page, leader, 'Kill');
  await page.getByRole('button', { name: `Undo kill ${leader}` }).click();
  await page.getByRole('button', { name: `Redo kill ${leader}` }).waitFor();
  expect(await getStatus(page)).toMatchObject({ leader, nodes: before.nodes });
  await page.locator('body').press('Control+Shift+z');
  await page.getByRole('button', { name: `Undo kill ${leader}` }).waitFor();

  await page.getByRole('button', { name: 'Step back one event' }).click();
  await page.getByRole('button', { name: 'Back to live' }).waitFor();
  await runCommand(page, 'z=9');
  await waitForStatus(page, 'the old leader commits the write', ({ nodes }) =>
    nodes.every(({ store }) => store['z'] === '9'),
  );
  await page.getByRole('tab', { name: 'Runs' }).click();
  const name = (await page.locator('[data-present] .run-name').textContent()) ?? '';
  const [, seconds] = /^Branch at ([\d.]+) s: .*z/.exec(name) ?? [];
  await page.getByText(`branch at ${seconds} s ·`).waitFor();

  const reader = await openPage({ path: await readLink(page) });
  await reader.page.getByRole('tab', { name: 'Timeline', selected: true }).waitFor();
  await reader.page.getByText(name).first().waitFor();
  expect([...pageErrors, ...reader.pageErrors]).toEqual([]);
});

it('after an Undo in a long run the workers take over from the simulator, with what a person did meanwhile', async () => {
  const { page, pageErrors } = await openPausedPlayground();
  await page.evaluate(async () => {
    await whitewater.advanceTo(80_000);
    await whitewater.kill('n1');
    await whitewater.takeBack();
    void whitewater.set('x', '1');
    await whitewater.play();
  });
  await waitForStatus(page, 'all nodes have the write', ({ nodes }) => nodes.every(({ store }) => store['x'] === '1'));
  await stopClock(page);
  // A jump waits for the workers.
  await page.evaluate(async () => whitewater.advanceTo((await whitewater.status()).clock.nowUs / 1_000 + 100));
  await expect.poll(() => page.workers().length).toBe(5);
  const events = await page.evaluate(async () => JSON.stringify((await whitewater.events()).slice(-500)));
  expect(JSON.parse(events)).toEqual(toPlainData(playRun(await getRun(page)).slice(-500)));
  await reloadPage(page);
  await playUntil(page, ({ nodes }) => nodes.every(({ store }) => store['x'] === '1'), 'the write is on the disks');
  expect(pageErrors).toEqual([]);
});
