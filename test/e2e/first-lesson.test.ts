import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { getStatus, openPlayground, playUntil, runCommand, stopClock, writeKey } from './playground.ts';

const wide = { width: 1440, height: 900 };

/** The event that the list marks as selected, if it is visible. */
function selectedEvent(page: Page): Promise<string | undefined> {
  return page.evaluate(() => {
    const list = document.querySelector('.events')?.getBoundingClientRect();
    const row = document.querySelector('.event.shown');
    const at = row?.getBoundingClientRect();
    const isInSight = list !== undefined && at !== undefined && at.top >= list.top - 1 && at.bottom <= list.bottom + 1;
    return isInSight ? (row?.textContent ?? undefined) : undefined;
  });
}

describe('In a first lesson', () => {
  it('the state of the cluster is visible in every layout, also if no node can lead', async () => {
    const { page } = await openPlayground({ viewport: { width: 390, height: 844 } });
    await stopClock(page);
    const { leader, term } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    const state = page.locator('.cluster-state');
    await expect.poll(() => state.textContent()).toBe(`Leader ${leader}, term ${term}`);
    for (const node of ['n1', 'n2', 'n3']) await page.evaluate((id) => whitewater.kill(id), node);
    await expect.poll(() => state.textContent()).toBe('No quorum: 2 of 5 voters running, 3 needed');
    for (const [width, height] of [
      [390, 844],
      [844, 390],
      [1440, 900],
    ] as const) {
      await page.setViewportSize({ width, height });
      const box = await state.boundingBox();
      expect(box !== null && box.width > 200 && box.y >= 0 && box.y + box.height <= height).toBe(true);
    }
  });

  it('the nodes stay apart and large enough to read in low windows, and the page scrolls', async () => {
    const { page } = await openPlayground({ viewport: wide });
    // The last one is a window of 1440 x 900 at a zoom of 200 %.
    for (const [width, height] of [
      [1366, 640],
      [844, 390],
      [720, 450],
    ] as const) {
      await page.setViewportSize({ width, height });
      const boxes = async () => {
        const hulls = await page.locator('.stage .node-hull').all();
        return Promise.all(hulls.map((hull) => hull.boundingBox()));
      };
      const areApart = async (): Promise<boolean> => {
        const [one, other] = await boxes();
        if (!one || !other) return false;
        return one.width >= 40 && Math.hypot(one.x - other.x, one.y - other.y) > 1.5 * one.width;
      };
      await expect.poll(areApart, { message: `${width} x ${height}` }).toBe(true);
      await page.locator('.below').first().scrollIntoViewIfNeeded();
      expect(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth)).toBe(true);
    }
    expect(await page.evaluate(() => scrollY)).toBeGreaterThan(0);
  });

  it('the logs of all nodes are visible without scrolling', async () => {
    const { page } = await openPlayground({ viewport: wide });
    for (const [width, height] of [
      [1440, 900],
      [1366, 768],
      [1366, 640],
      [1024, 768],
    ] as const) {
      await page.setViewportSize({ width, height });
      const areVisible = () =>
        page.locator('.log-grid').evaluate((box) => {
          const { bottom } = box.getBoundingClientRect();
          const lowest = Math.min(bottom, document.querySelector('.clock-slot')?.getBoundingClientRect().top ?? 0);
          const rows = [...box.querySelectorAll('.log-row')].map((row) => row.getBoundingClientRect().bottom);
          return rows.length === 5 && rows.every((end) => end <= lowest);
        });
      await expect.poll(areVisible, { message: `${width} x ${height}` }).toBe(true);
    }
  });

  it('in low rows of the logs the name of a node that is down does not cover its first entry', async () => {
    const { page } = await openPlayground({ viewport: { width: 1366, height: 700 } });
    await stopClock(page);
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    await writeKey(page, 'x', '5');
    await page.evaluate(() => whitewater.kill('n5'));
    const row = page.locator('.log-grid[data-low] .log-row.down');
    const [name, entry] = [
      await row.locator('.log-name').boundingBox(),
      await row.locator('.log-cell').first().boundingBox(),
    ];
    expect((name?.x ?? Infinity) + (name?.width ?? 0)).toBeLessThanOrEqual(entry?.x ?? 0);
  });

  it('the first write explains its outcome in full, and the header names the settings behind an outage', async () => {
    const { page } = await openPlayground({ viewport: wide });
    await stopClock(page);
    const { leader = '' } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    await writeKey(page, 'x', '5');
    const outcome = page.locator('.request-outcome');
    await expect.poll(() => outcome.textContent()).toMatch(/^committed at index 2 by n\d; n\d was not the leader/);
    expect(await outcome.evaluate((text) => text.scrollHeight <= text.clientHeight)).toBe(true);
    await page.evaluate((node) => whitewater.kill(node), leader);
    await playUntil(page, (now) => now.leaderChanges[1]?.committedUs !== undefined, 'the next leader commits');
    const outage = page.getByRole('button', { name: /^The last change of leader stopped all writes for/ });
    await outage.hover();
    await page.getByRole('tooltip').getByText('A shorter election timeout (here 150 to 300 ms)').waitFor();
    await page.setViewportSize({ width: 1024, height: 768 });
    await outage.click();
    await page.getByRole('dialog', { name: 'Leader changes' }).getByRole('button', { name: 'Timeouts…' }).click();
    await page.getByRole('dialog').getByLabel('Election timeout, from (ms)').waitFor();
  });

  it('a phone has a button to heal the split of the guide, and a label on the list of leader changes', async () => {
    const { page } = await openPlayground({ viewport: { width: 390, height: 844 } });
    await stopClock(page);
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    expect.soft(await page.getByRole('button', { name: 'Leader changes' }).textContent()).toBe('Leader changes');
    await page.getByRole('button', { name: 'Split the network' }).click();
    await page.locator('.onboarding-step[aria-current]').waitFor();
    expect(await page.getByRole('button', { name: 'Heal the cut' }).isVisible()).toBe(true);
  });

  it.each([1024, 820])('the buttons of the guide fit into a window of %i px, also with a breakpoint', async (width) => {
    const { page } = await openPlayground({ viewport: { width, height: 768 } });
    await page.evaluate(() => localStorage.setItem('whitewater.tried', 'write kill'));
    await page.getByRole('button', { name: 'Split the network' }).waitFor();
    await page.evaluate(async () => {
      await whitewater.reset({ seed: 7 });
      await whitewater.pause();
      await whitewater.advanceTo(1_000);
    });
    await page.locator('.cluster-state', { hasText: 'Leader n4' }).waitFor();
    await page.evaluate(() => whitewater.isolate('n4'));
    await page.evaluate(() => whitewater.advanceTo(2_000));
    await page.getByText('still believes that it leads').waitFor();
    const hiddenPx = () => page.locator('.onboarding').evaluate((box) => box.scrollHeight - box.clientHeight);
    expect.soft(await page.getByRole('button', { name: 'Heal the cut' }).isVisible()).toBe(true);
    expect.soft(await hiddenPx()).toBe(0);
    await page.evaluate(() => whitewater.heal());
    await page.evaluate(() => whitewater.advanceTo(5_000));
    await page.getByRole('button', { name: 'Go on with a story' }).waitFor();
    await runCommand(page, 'break vote on 2');
    await page.locator('.breakpoints').waitFor();
    expect(await hiddenPx()).toBe(0);
  });

  it('the time labels of the scrubber stay apart on a phone', async () => {
    const { page } = await openPlayground({ viewport: { width: 390, height: 844 } });
    await stopClock(page);
    for (const atMs of [1_300, 1_900, 6_100]) {
      await page.evaluate((untilMs) => whitewater.advanceTo(untilMs), atMs);
      await page
        .getByText((atMs / 1_000).toFixed(3), { exact: true })
        .first()
        .waitFor();
      const leastGapPx = () =>
        page.locator('.ticks > span').evaluateAll((labels) => {
          const boxes = labels.map((label) => label.getBoundingClientRect());
          return Math.min(...boxes.slice(1).map(({ left }, place) => left - (boxes[place]?.right ?? 0)));
        });
      await expect.poll(leastGapPx, { timeout: 5_000 }).toSatisfy((px: number) => px >= 4 && px < Infinity);
    }
  });

  it.each([1440, 1024, 390])(
    'no control moves for a warning or a load, and no label is cut at %i px',
    async (width) => {
      const { page } = await openPlayground({ viewport: { width, height: 800 } });
      await stopClock(page);
      const placesOf = (selector: string) =>
        page.locator(selector).evaluateAll((all) => all.map((one) => one.getBoundingClientRect().y));
      await page.locator('.faults [aria-haspopup]', { hasText: 'Timeouts…' }).click();
      await page.getByLabel('Election timeout, from').fill('200');
      const fields = await placesOf('.popover :is(input, button)');
      await page.getByLabel('Election timeout, from').fill('299');
      const [form, set] = await Promise.all(
        ['.popover', '.popover [type=submit]'].map((one) => page.locator(one).boundingBox()),
      );
      expect.soft((set?.y ?? 0) + (set?.height ?? 0)).toBeLessThan((form?.y ?? 0) + (form?.height ?? 0));
      const warning = page.locator('.popover .warning');
      expect.soft(await warning.evaluate((box) => box.scrollHeight - box.clientHeight)).toBe(0);
      expect.soft(await placesOf('.popover :is(input, button)')).toEqual(fields);
      await page.keyboard.press('Escape');

      if (width < 820) await page.getByRole('tab', { name: 'Client' }).click();
      await page.getByRole('switch', { name: 'Load' }).scrollIntoViewIfNeeded();
      const buttons = await placesOf('.quick button, .load button');
      await page.getByRole('switch', { name: 'Load' }).click();
      const { leader = '' } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
      await page.evaluate((id) => whitewater.kill(id), leader);
      await page.evaluate(() => whitewater.advanceTo(6_001));
      await page
        .locator('.ticks > span', { hasText: /^[4-6] s/ })
        .first()
        .waitFor();
      expect.soft(await placesOf('.quick button, .load button')).toEqual(buttons);
      const overflowOf = (selector: string) =>
        page.locator(selector).evaluate((box) => box.scrollWidth - box.clientWidth);
      await page.locator('.load-strip .failed', { hasText: 'unknown' }).evaluate((label) => {
        label.textContent = '1,000 failed or unknown';
      });
      expect.soft(await overflowOf('.load-strip figcaption')).toBe(0);
      expect.soft(await page.locator(`.stage [data-node=${leader}]`).textContent()).toContain('down');
    },
  );

  it('the last time label of the scrubber does not pass the end of the track', async () => {
    const { page } = await openPlayground({ viewport: { width: 1024, height: 768 } });
    await stopClock(page);
    await page.evaluate(() => whitewater.advanceTo(1_801));
    await page.locator('.ticks > span', { hasText: '1,600 ms' }).waitFor();
    expect(await page.locator('.scrubber .track').evaluate((box) => box.scrollWidth - box.clientWidth)).toBe(0);
  });

  it('the focus that returns from the menu of a message opens no tooltip', async () => {
    const { page } = await openPlayground({ viewport: wide });
    await stopClock(page);
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    await page.evaluate(() => whitewater.setLoad({ clients: 10, intervalMs: 10, readShare: 0 }));
    await page.evaluate(async () => whitewater.advanceTo((await whitewater.status()).clock.nowUs / 1_000 + 300));
    await page.locator('.stage [data-node=n1]').press('ArrowRight');
    await page.locator('.stage .tooltip').waitFor();
    await page.keyboard.press('m');
    await page.getByRole('menuitem', { name: /^Drop/ }).press('Enter');
    await page.locator('.stage [data-node]:focus').waitFor();
    await page.evaluate(() => new Promise(requestAnimationFrame));
    expect(await page.locator('.stage .tooltip').count()).toBe(0);
  });

  it('a form stays open if it opens before a closed list has returned the focus', async () => {
    const { page } = await openPlayground({ viewport: wide });
    await stopClock(page);
    const timeouts = page.locator('.faults [aria-haspopup]', { hasText: 'Timeouts…' });
    await timeouts.waitFor();
    await page.getByRole('button', { name: 'Leader changes' }).click();
    await page.locator('.leader-changes :focus').waitFor();
    // The list returns the focus in a timer, and a busy browser handles input before timers.
    await page.clock.install();
    await page.clock.pauseAt(Date.now() + 60_000);
    await page.keyboard.press('Escape');
    await timeouts.click();
    await page.clock.runFor(100);
    expect(await timeouts.getAttribute('aria-expanded')).toBe('true');
    await page.keyboard.press('Escape');
    await page.clock.resume();
    await page.locator('.faults :focus').waitFor();
  });

  it('the clock bar has its layout before the scrubber is loaded', async () => {
    const { page } = await openPlayground({ viewport: wide });
    await page.getByRole('button', { name: 'Previous election' }).waitFor();
    const placeOf = () => page.getByRole('slider', { name: 'Speed' }).boundingBox();
    const loaded = await placeOf();
    await page.evaluate(() => {
      for (const sheet of document.styleSheets) sheet.disabled = sheet.href?.includes('scrubber') === true;
    });
    expect(await placeOf()).toEqual(loaded);
  });

  it('no card of the first steps is cut off while one of them is explained', async () => {
    const { page } = await openPlayground({ viewport: wide });
    await stopClock(page);
    const { leader = '' } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    await page.evaluate((node) => whitewater.kill(node), leader);
    await page.getByText('The arcs around the others run out.').waitFor();
    for (const [width, height] of [
      [1440, 900],
      [1366, 640],
      [1024, 768],
      [844, 390],
    ] as const) {
      await page.setViewportSize({ width, height });
      const isCut = () => page.locator('.onboarding').evaluate((box) => box.scrollHeight > box.clientHeight);
      await expect.poll(isCut, { message: `${width} x ${height}` }).toBe(false);
    }
  });

  it('no first step moves when another one begins or ends, and the last one leads to the stories', async () => {
    const { page } = await openPlayground({ viewport: { width: 1366, height: 640 } });
    await stopClock(page);
    const { leader = '', term } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    const steps = page.locator('.onboarding-step');
    const boxes = async () => Promise.all((await steps.all()).map((step) => step.boundingBox()));
    const before = await boxes();
    expect(before).toHaveLength(3);
    await writeKey(page, 'x', '5');
    await page.getByText('Committed at index 2 after').waitFor();
    expect(await boxes()).toEqual(before);
    await page.evaluate((node) => whitewater.kill(node), leader);
    await playUntil(page, (now) => now.leader !== undefined && now.term > term, 'another node leads');
    await page.getByRole('button', { name: 'Watch it again, slowly' }).waitFor();
    expect(await boxes()).toEqual(before);
    await page.getByRole('button', { name: 'Split the network' }).click();
    await page.getByRole('button', { name: 'Heal the cut' }).click();
    const { clock } = await getStatus(page);
    await page.evaluate((untilMs) => whitewater.advanceTo(untilMs), clock.nowUs / 1_000 + 2_000);
    await page.getByText('Healed: all running nodes follow').waitFor();
    expect(await boxes()).toEqual(before);
    await page.getByRole('button', { name: 'Go on with a story' }).click();
    await page.getByRole('dialog', { name: 'Learn Raft' }).waitFor();
  });

  it('a low window has room for the guide with a breakpoint, the legend beside the ring, and the action to undo', async () => {
    const { page } = await openPlayground({ viewport: { width: 1366, height: 640 } });
    await stopClock(page);
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    await page.getByRole('button', { name: 'Split the network' }).click();
    await stopClock(page);
    await page.evaluate(() => whitewater.setBreakpoints([{ event: 'became-leader' }]));
    await page.evaluate(() => whitewater.restart('n1'));
    await page.getByRole('button', { name: /^Undo.*restart/ }).waitFor();
    await page.getByRole('button', { name: 'Legend' }).click();
    expect.soft(await page.locator('.onboarding').evaluate((box) => box.scrollHeight - box.clientHeight)).toBe(0);
    expect.soft(await page.locator('.undo').textContent()).toMatch(/^Undo restart n1/);
    const [legend, ring] = await Promise.all(['.ring-legend', '.stage'].map((box) => page.locator(box).boundingBox()));
    expect(legend?.x).toBeGreaterThanOrEqual(ring?.width ?? Infinity);
  });

  it('the focus frame of a first step is inside the list, which would cut it off', async () => {
    const { page } = await openPlayground({ viewport: wide });
    const step = page.locator('.onboarding-step').first();
    await step.waitFor();
    await page.keyboard.press('Tab');
    await step.focus();
    const frame = await step.evaluate((element) => {
      const { outlineStyle, outlineWidth, outlineOffset } = getComputedStyle(element);
      return { outlineStyle, reach: parseFloat(outlineWidth) + parseFloat(outlineOffset) };
    });
    expect(frame.outlineStyle).not.toBe('none');
    expect(frame.reach).toBeLessThanOrEqual(0);
  });

  it('the open panel stays open when a narrow window is widened', async () => {
    const { page } = await openPlayground({ viewport: { width: 700, height: 800 } });
    await page.getByRole('tab', { name: 'Timeline' }).click();
    await page.setViewportSize({ width: 1000, height: 800 });
    await expect
      .poll(() => page.getByRole('tab', { selected: true }).allTextContents())
      .toEqual(['Client', 'Timeline']);
    await expect.poll(() => page.getByRole('region', { name: /^Client/ }).count()).toBe(1);
  });

  it('clearing the search keeps the selected event visible', async () => {
    const { page } = await openPlayground({ viewport: wide });
    await stopClock(page);
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    for (const key of ['a', 'b', 'c', 'd', 'e']) await writeKey(page, key, '1');
    const search = page.getByRole('searchbox', { name: 'Search events' });
    await search.fill('applies entry 4');
    await page.locator('.event').last().click();
    const selected = await selectedEvent(page);
    expect(selected).toContain('applies entry 4');
    await search.fill('');
    await expect.poll(() => selectedEvent(page)).toBe(selected);
  });

  it('returning to live lets the clock run again, with a button that stays readable under the mouse', async () => {
    const { page } = await openPlayground({ viewport: wide });
    await page.locator('.event').first().click();
    await expect.poll(async () => (await getStatus(page)).clock.playing).toBe(false);
    const back = page.getByRole('button', { name: 'Back to live' });
    const colors = () =>
      back.evaluate((button) => [getComputedStyle(button).color, getComputedStyle(button).backgroundColor]);
    const [text] = await colors();
    await back.hover();
    const [hovered, background] = await colors();
    expect(hovered).toBe(text);
    const wash = await page.evaluate(() =>
      getComputedStyle(document.documentElement).getPropertyValue('--accent-wash'),
    );
    expect(background).not.toBe(wash);
    await back.click();
    await expect.poll(async () => (await getStatus(page)).clock.playing).toBe(true);
  });

  it('Escape removes the highlight of a link together with its menu', async () => {
    const { page } = await openPlayground({ viewport: wide });
    // A message on the link would be chosen instead of it. There is none at the start of a run.
    await stopClock(page);
    await page.evaluate(() => whitewater.reset());
    await expect.poll(() => page.locator('.clock-time').textContent()).toBe('0.000');
    const [from, to] = await Promise.all(
      ['n1', 'n2'].map((node) => page.locator(`.stage [data-node=${node}] circle`).first().boundingBox()),
    );
    if (!from || !to) throw new Error('The nodes are not on the ring.');
    await page.mouse.click((from.x + to.x + from.width) / 2, (from.y + to.y + from.height) / 2);
    await page.getByRole('menu').waitFor();
    await expect.poll(() => page.locator('.link[data-selected]').count()).toBe(1);
    await page.keyboard.press('Escape');
    await expect.poll(() => page.locator('.link[data-selected]').count()).toBe(0);
  });

  it('a question mark lists the keys, and a reload keeps the speed', async () => {
    const { page } = await openPlayground({ viewport: wide });
    await page.locator('body').press('?');
    await expect.poll(() => page.getByRole('dialog').textContent()).toMatch(/Play or pause.*KKill/s);
    await page.keyboard.press('Escape');
    await page.evaluate(() => whitewater.speed(0.5));
    await page.getByText('1/2 of real time').waitFor();
    await page.reload();
    await page.waitForFunction(() => 'whitewater' in globalThis);
    expect((await getStatus(page)).clock.speed).toBe(0.5);
  });

  it('panels can be resized by mouse and keyboard, keep their size after a reload, and fill the page', async () => {
    const { page } = await openPlayground({ viewport: wide });
    const widthOf = async (selector: string): Promise<number> =>
      (await page.locator(selector).boundingBox())?.width ?? 0;
    const before = await widthOf('.side');
    const boundary = page.getByRole('separator', { name: 'Width of the side panels' });
    await boundary.focus();
    for (const key of ['ArrowLeft', 'ArrowLeft', 'ArrowLeft']) await page.keyboard.press(key);
    await expect.poll(() => widthOf('.side')).toBeGreaterThan(before + 60);
    const at = await boundary.boundingBox();
    await page.mouse.move((at?.x ?? 0) + 5, 200);
    await page.mouse.down();
    await page.mouse.move(720, 200, { steps: 4 });
    await page.mouse.up();
    await expect.poll(async () => Math.round(await widthOf('.side'))).toBe(720);
    await page.reload();
    await expect.poll(async () => Math.round(await widthOf('.side'))).toBe(720);
    await boundary.press('Enter');
    await expect.poll(() => widthOf('.side')).toBe(before);
    for (let presses = 0; presses < 10; presses += 1) await boundary.press('ArrowRight');
    // Its buttons still fit.
    expect(await widthOf('.side')).toBe(300);

    await page.locator('[data-slot=logs]').getByRole('button', { name: 'Maximise the panel' }).click();
    await expect.poll(() => widthOf('[data-slot=logs]')).toBe(wide.width);
    await page.keyboard.press('Escape');
    await expect.poll(() => widthOf('[data-slot=logs]')).toBeLessThan(wide.width);
  });

  it('the logs and the stores of nine nodes are visible', async () => {
    const { page } = await openPlayground({ viewport: wide });
    await page.evaluate(() => whitewater.reset({ nodes: 9 }));
    for (const selector of ['.log-grid', '.state-grid']) {
      const fits = (): Promise<boolean> =>
        page.locator(selector).evaluate((grid) => {
          const nodes = grid.querySelectorAll('.log-row, .state-head > :not(:first-child)').length;
          return nodes === 9 && grid.scrollHeight <= grid.clientHeight && grid.scrollWidth <= grid.clientWidth;
        });
      await expect.poll(fits).toBe(true);
    }
  });
});

it('the event list shows the start of an outage that has to be played again', async () => {
  const { page } = await openPlayground({ viewport: wide });
  await stopClock(page);
  await page.evaluate(async () => {
    await whitewater.setLoad({ clients: 10, intervalMs: 50, readShare: 0.8 });
    await whitewater.advanceTo(14_357);
    await whitewater.kill((await whitewater.status()).leader ?? '');
    await whitewater.advanceTo(70_000);
  });
  await page.getByRole('button', { name: 'Leader changes' }).click();
  await page.getByRole('button', { name: '14.357 s' }).click();
  await expect.poll(() => selectedEvent(page)).toContain('Kill');
});
