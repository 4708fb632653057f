import { expect, it } from 'vitest';
import { findKnob, measureDiagram } from '../support/diagram-places.ts';
import { getStatus, openPausedPlayground, openPlayground, playUntil, waitForStatus } from '../support/playground.ts';
import { settle } from '../support/screen-checks.ts';

it('watches a change of leader again slowly, and comes back to a clock that runs as before', async () => {
  const { page, pageErrors } = await openPlayground({ reducedMotion: 'reduce' });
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

it.each([
  { pointer: 'mouse', viewport: { width: 1366, height: 768 } },
  { pointer: 'finger', viewport: { width: 390, height: 844 } },
])('dragging the playhead with a $pointer shows the past on the whole screen', async ({ pointer, viewport }) => {
  const { page, context, pageErrors } = await openPausedPlayground({ viewport });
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
