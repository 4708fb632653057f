import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { measureDiagram } from '../support/diagram-places.ts';
import { getEvents, getRun, playUntil, waitForStatus } from '../support/playground.ts';
import { settle } from '../support/screen-checks.ts';
import { sharePlayground } from '../support/shared-playground.ts';

const startOver = sharePlayground({ width: 1440, height: 900 });

/** A paused cluster whose first leader was killed and replaced. */
async function openFailover(viewport?: { width: number; height: number }) {
  const opened = await startOver(viewport);
  const { page } = opened;
  const killed = await page.evaluate(async () => {
    await whitewater.advanceTo(600);
    const { leader = '' } = await whitewater.status();
    await whitewater.kill(leader);
    await whitewater.advanceTo(1_500);
    return leader;
  });
  const { leaderChanges } = await playUntil(page, (now) => now.leader !== undefined, 'another node leads');
  const change = leaderChanges.at(-1);
  if (change === undefined) throw new Error('There is no second leader.');
  return { ...opened, killed, change };
}

const pictureOf = (page: Page): Promise<string> =>
  page.locator('.diagram-lanes canvas').evaluate((one) => (one instanceof HTMLCanvasElement ? one.toDataURL() : ''));

it('a person finds an election in the diagram, sees what led to it, and zooms in', async () => {
  // In a narrower window, the past has Zoom to fit only in the clock's menu.
  const { page, pageErrors, change } = await openFailover({ width: 1600, height: 900 });
  const { x, laneY, labelY } = await measureDiagram(page);
  const summary = page.locator('.diagram [role="status"]');
  await expect.poll(() => summary.textContent()).toMatch(/2 leaders: .* Kill n\d at/);

  await page.mouse.click(x(change.electedUs) + 30, laneY(change.leader));
  const found = page.locator('.diagram-selected');
  await found.getByRole('button', { name: /causes/ }).click();
  await expect.poll(() => found.textContent()).toMatch(/becomes the leader of term.*You kill n\d/s);
  await found.getByRole('button', { name: 'Zoom to them' }).click();
  await expect.poll(() => summary.textContent()).toMatch(/^From (?!0\.000)/);
  await page.getByRole('button', { name: 'Zoom to fit' }).click();
  await found.getByRole('button', { name: /You kill/ }).click();
  await found.getByRole('heading', { name: /^You kill n\d/ }).waitFor();

  // A click beside all marks ends the choice, and with it the marks of the causes.
  const marked = await pictureOf(page);
  await page.mouse.click(x(1_400_000), labelY);
  await expect.poll(() => found.count()).toBe(0);
  await expect.poll(() => pictureOf(page)).not.toBe(marked);

  await expect.poll(() => summary.textContent()).toMatch(/^From 0\.000/);
  await page.mouse.wheel(0, -1_200);
  await expect.poll(() => summary.textContent()).toMatch(/^From (?!0\.000)/);
  expect(pageErrors).toEqual([]);
});

it('a click on an action offers to leave it out, in a card that does not hide the diagram', async () => {
  const { page, pageErrors, killed, change } = await openFailover();
  const { x, labelY } = await measureDiagram(page);
  await page.mouse.click(x(change.lostUs) + 20, labelY);
  const offer = page.getByRole('button', { name: `What if without “kill ${killed}”?` });
  await offer.click({ trial: true });
  const card = await page.locator('.diagram-card').boundingBox();
  const time = await page.locator('.time').boundingBox();
  expect((card?.y ?? Infinity) + (card?.height ?? 0)).toBeLessThanOrEqual(time?.y ?? 0);
  await offer.click();
  const branch = await waitForStatus(page, 'the branch runs', ({ clock, nodes }) => {
    return clock.playing && nodes.every(({ status }) => status === 'up');
  });
  expect(branch.leader).toBe(killed);
  expect(pageErrors).toEqual([]);
});

it('a click on the number of an episode opens it in the timeline, from where it is replayed', async () => {
  const { page, pageErrors, change } = await openFailover();
  const { x, labelY } = await measureDiagram(page);
  await page.getByRole('tab', { name: 'Checks' }).click();
  const open = page.locator('.episode[data-open]');
  await page.mouse.click(x(0), labelY - 18);
  await open.getByText('wins the first election').waitFor();
  await page.mouse.click(x(change.lostUs), labelY - 18);
  await open.getByText(`${change.leader} takes over`).waitFor();
  await open.getByRole('button', { name: 'Replay' }).click();
  await page.getByRole('button', { name: 'Back to live' }).first().waitFor();
  expect(pageErrors).toEqual([]);
});

it('a click on a vote offers to lose it', async () => {
  const { page, pageErrors, change } = await openFailover();
  const votes = (await getEvents(page)).flatMap(({ atUs, actor, event }) => {
    const isVote = event.type === 'message-sent' && event.message.type === 'request-vote-reply';
    return isVote && event.to === change.leader && atUs > change.lostUs ? [{ ...event, atUs, actor }] : [];
  });
  const { x, laneY } = await measureDiagram(page);
  // The vote from the farthest lane is alone at its start.
  const distanceOf = (node: string): number => Math.abs(laneY(node) - laneY(change.leader));
  const [vote] = votes.sort((one, other) => distanceOf(other.actor) - distanceOf(one.actor));
  if (vote === undefined) throw new Error('No node voted.');
  const along = (from: number, to: number): number => from + 0.3 * (to - from);
  await page.mouse.click(x(along(vote.atUs, vote.dueUs)), along(laneY(vote.actor), laneY(change.leader)));
  await page.getByRole('button', { name: /^What if n\d’s vote had been lost\?$/ }).click();
  await expect
    .poll(async () => (await getRun(page)).actions.at(-1)?.action)
    .toMatchObject({ type: 'change-message', to: change.leader, change: { type: 'drop' } });
  expect(pageErrors).toEqual([]);
});

it('a search marks events in the diagram, and leads from one to the next', async () => {
  const { page, pageErrors } = await openFailover();
  await page.getByRole('button', { name: 'Time tools' }).click();
  await page.getByRole('button', { name: 'Search the diagram' }).click();
  const card = page.getByRole('dialog', { name: 'Search of the diagram' });
  await card.locator('input:focus').fill('becomes the leader');
  await card.getByText('2 found').waitFor();
  await card.getByRole('button', { name: 'Previous found event' }).click();
  await card.getByRole('heading', { name: /becomes the leader/ }).waitFor();
  await page.keyboard.press('Escape');
  await card.waitFor({ state: 'detached' });
  expect(pageErrors).toEqual([]);
});

it('the controls of the clock stay apart in narrow windows', async () => {
  const { page } = await openFailover({ width: 911, height: 700 });
  await page.evaluate(async () => {
    await whitewater.restart('n1');
    await whitewater.setBreakpoints([{ event: 'became-leader' }]);
  });
  await page.getByRole('button', { name: 'Step back one event' }).click();
  for (const [width, height] of [
    [1280, 800],
    [911, 512],
    [820, 700],
    [390, 844],
  ] as const) {
    await page.setViewportSize({ width, height });
    await settle(page);
    await page.getByRole('button', { name: 'Back to live' }).waitFor();
    const faults = await page.locator('.clock-bar').evaluate((bar) => {
      const parts = [...bar.querySelectorAll('button, .clock-time')].filter((part) => part.checkVisibility());
      return parts.flatMap((part, place) => {
        const box = part.getBoundingClientRect();
        const isCovered = parts.slice(place + 1).some((other) => {
          const { left, right, top, bottom } = other.getBoundingClientRect();
          return left < box.right - 0.5 && right > box.left + 0.5 && top < box.bottom && bottom > box.top;
        });
        return isCovered || box.right > innerWidth ? [part.className] : [];
      });
    });
    expect(faults, `at ${width} px`).toEqual([]);
  }
  // Breakpoints outlast a new cluster.
  await page.evaluate(() => whitewater.setBreakpoints([]));
});

// This test comes last, because the diagram stays large.
it('the diagram shows every message when it is dragged larger', async () => {
  // A narrower diagram leaves out heartbeats, whose lines would be almost vertical.
  const { page, pageErrors } = await openFailover({ width: 2160, height: 900 });
  const lanes = page.locator('.diagram-lanes');
  const { x, laneY } = await measureDiagram(page);
  /** Moves the pointer along a line between two lanes, and returns whether it meets a mark. */
  const meetsMark = async (y: number): Promise<boolean> => {
    for (let atUs = 1_300_000; atUs < 1_360_000; atUs += 5_000) {
      await page.mouse.move(x(atUs), y);
      if ((await lanes.locator('[data-on-mark]').count()) > 0) return true;
    }
    return false;
  };
  expect(await meetsMark((laneY('n2') + laneY('n3')) / 2)).toBe(false);

  await page.getByRole('separator', { name: 'Height of the diagram' }).hover();
  await page.mouse.down();
  await page.mouse.move(720, 400, { steps: 4 });
  await page.mouse.up();
  await page.locator('.diagram-lanes[data-detailed]').waitFor();
  const box = await lanes.boundingBox();
  expect(box?.height).toBeGreaterThan(400);
  expect(await meetsMark((box?.y ?? 0) + 0.45 * (box?.height ?? 0))).toBe(true);
  expect(pageErrors).toEqual([]);
});
