import { expect, it } from 'vitest';
import { FEW_FRAMES_MS } from '../support/browser.ts';
import { findKnob, measureDiagram } from '../support/diagram-places.ts';
import {
  chooseForNode,
  getEvents,
  getStatus,
  openPlayground,
  playUntil,
  stopClock,
  toPlainData,
  waitForStatus,
} from '../support/playground.ts';
import { settle } from '../support/screen-checks.ts';
import { sharePlayground } from '../support/shared-playground.ts';

const startOver = sharePlayground({ width: 1366, height: 768 });

it('watches a change of leader again slowly, and comes back to a clock that runs as before', async () => {
  const { page, pageErrors } = await openPlayground({ reducedMotion: 'reduce', frameMs: FEW_FRAMES_MS });
  const { leader = '' } = await waitForStatus(page, 'a node leads', (now) => now.leader !== undefined);
  await page.evaluate((node) => whitewater.kill(node), leader);
  const hasCommitted = ({ leaderChanges: [, next] }: Awaited<ReturnType<typeof getStatus>>): boolean =>
    next?.committedUs !== undefined;
  const { leaderChanges, clock } = await waitForStatus(page, 'the next leader has committed', hasCommitted);
  const change = leaderChanges[1];
  if (change?.committedUs === undefined) throw new Error('There is no second leader.');

  const moment = page.getByRole('slider', { name: 'Moment shown' });
  await moment.press('Shift+E');
  await moment.press('Enter');
  await page.locator('.diagram-card').getByRole('button', { name: 'Watch it again, slowly' }).click();
  const shownUs = async (): Promise<number> =>
    1_000_000 * Number.parseFloat((await moment.getAttribute('aria-valuetext')) ?? '');
  await expect.poll(shownUs).toBeLessThan(change.electedUs);
  await page.locator('.clock-bar').getByRole('button', { name: 'Pause' }).waitFor();
  expect((await getStatus(page)).clock.playing).toBe(false);
  // The ring shows the past: the old leader is killed, and the next one is elected.
  await page.locator(`.stage [data-node=${change.leader}][data-status=leader]`).waitFor();
  await page.locator('.clock-bar').getByRole('button', { name: 'Play' }).waitFor();
  expect(Math.abs((await shownUs()) - change.committedUs)).toBeLessThan(1_000);

  await page.getByRole('button', { name: 'Back to live' }).click();
  await expect.poll(() => moment.getAttribute('aria-valuetext')).toBe('live');
  await expect.poll(async () => (await getStatus(page)).clock).toMatchObject({ playing: true, speed: clock.speed });
  expect(pageErrors).toEqual([]);
});

it('an action on the ring at a past moment begins a branch there', async () => {
  const { page, pageErrors } = await startOver();
  const { leader = '' } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
  await playUntil(page, ({ nodes }) => nodes.every((node) => node.leader === leader), 'all nodes follow it');
  const parent = await getEvents(page);
  const elected = parent.find(({ event }) => event.type === 'became-leader');
  await page.getByRole('button', { name: 'Time tools' }).click();
  await page.getByRole('button', { name: 'Jump to' }).click();
  await page.getByRole('button', { name: 'Previous election' }).click();
  await page.getByRole('button', { name: 'Back to live' }).waitFor();
  await page.keyboard.press('Escape');
  await chooseForNode(page, leader, 'Kill');
  await waitForStatus(page, 'the node is down in the branch', ({ nodes }) =>
    nodes.some(({ id, status }) => id === leader && status === 'down'),
  );
  await stopClock(page);
  const branch = await getEvents(page);
  const killed = branch.findIndex(({ event }) => event.type === 'action');
  // All events of the moment shown have happened by then.
  expect(branch[killed]?.atUs).toBe((elected?.atUs ?? 0) + 1);
  expect(toPlainData(branch.slice(0, killed))).toEqual(toPlainData(parent.slice(0, killed)));
  expect(pageErrors).toEqual([]);
});

it.each([
  { pointer: 'mouse', viewport: { width: 1366, height: 768 } },
  { pointer: 'finger', viewport: { width: 390, height: 844 } },
])('dragging the playhead with a $pointer shows the past on the whole screen', async ({ pointer, viewport }) => {
  const { page, context, pageErrors } = await startOver(viewport);
  const { leader = '' } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
  await page.evaluate(async (node) => {
    await whitewater.advanceTo(1_000);
    await whitewater.kill(node);
    await whitewater.advanceTo(2_000);
  }, leader);
  if (pointer === 'finger') {
    await page.getByRole('button', { name: 'More panels' }).click();
    await page.getByRole('menuitem', { name: 'Diagram' }).click();
    await page.locator('.diagram').waitFor();
    await settle(page);
  }
  const { x } = await measureDiagram(page);
  const knob = await findKnob(page);
  const session = await context.newCDPSession(page);
  const drag = async (type: 'touchStart' | 'touchMove' | 'touchEnd', toX = 0): Promise<void> => {
    if (pointer === 'finger') {
      await session.send('Input.dispatchTouchEvent', {
        type,
        touchPoints: type === 'touchEnd' ? [] : [{ x: toX, y: knob.y }],
      });
    } else if (type === 'touchEnd') await page.mouse.up();
    else {
      await page.mouse.move(toX, knob.y);
      if (type === 'touchStart') await page.mouse.down();
    }
  };
  const node = page.locator(`.stage [data-node=${leader}]`);
  await drag('touchStart', knob.x);
  await drag('touchMove', x(700_000));
  // The screen follows before the pointer is released.
  await expect.poll(() => node.getAttribute('data-status')).toBe('leader');
  expect(Number.parseFloat((await page.locator('.clock-time').textContent()) ?? '')).toBeCloseTo(0.7, 1);
  await drag('touchMove', viewport.width - 1);
  await drag('touchEnd');
  await expect.poll(() => node.getAttribute('data-status')).toBe('down');
  expect(await page.locator('.diagram [role=slider]').getAttribute('aria-valuetext')).toBe('live');
  expect(pageErrors).toEqual([]);
});
