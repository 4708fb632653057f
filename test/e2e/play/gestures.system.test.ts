import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { linkKey } from '../../../src/core/run/links.ts';
import { changeWorld, initialWorld } from '../../../src/core/run/world.ts';
import type { Point } from '../../../src/ui/views/stage/geometry.ts';
import { findCenter, getRun, openPausedPlayground, playUntil } from '../support/playground.ts';
import { settle } from '../support/screen-checks.ts';

interface Hand {
  /** Presses, and makes the first move. */
  start(from: Point, to: Point): Promise<unknown>;
  move(at: Point): Promise<unknown>;
  up(): Promise<unknown>;
}

function mouseOf({ mouse }: Page): Hand {
  return {
    async start(from, to) {
      await mouse.move(from.x, from.y);
      await mouse.down();
      await mouse.move(to.x, to.y);
    },
    move: ({ x, y }) => mouse.move(x, y),
    up: () => mouse.up(),
  };
}

async function fingerOf(page: Page): Promise<Hand> {
  const session = await page.context().newCDPSession(page);
  const touch = (type: 'touchStart' | 'touchMove' | 'touchEnd', ...touchPoints: Point[]) =>
    session.send('Input.dispatchTouchEvent', { type, touchPoints });
  return {
    // Together, because a finger that rests opens the menu.
    start: (from, to) => Promise.all([touch('touchStart', from), touch('touchMove', to)]),
    move: (at) => touch('touchMove', at),
    up: () => touch('touchEnd'),
  };
}

async function trace(hand: Hand, [first, second, ...rest]: readonly Point[]): Promise<void> {
  if (first === undefined || second === undefined) throw new Error('A path has two ends.');
  await hand.start(first, second);
  for (const point of rest) await hand.move(point);
}

async function listCuts(page: Page): Promise<readonly string[]> {
  const { config, actions } = await getRun(page);
  return [
    ...actions.reduce((world, { action, atUs }) => changeWorld(world, action, atUs), initialWorld(config)).cuts,
  ].sort();
}

async function listPreviewed(page: Page, kind: 'will-cut' | 'will-heal'): Promise<readonly string[]> {
  const links = await page
    .locator(`.gesture .${kind}`)
    .evaluateAll((paths) => paths.map((path) => path.getAttribute('data-link') ?? ''));
  return links
    .map((link) => link.split(' '))
    .flatMap(([one = '', other = '']) => [linkKey(one, other), linkKey(other, one)]);
}

async function boxOf(page: Page, selector: string) {
  const box = await page.locator(selector).first().boundingBox();
  if (box === null) throw new Error(`${selector} is not on the page.`);
  return box;
}

async function startOver(page: Page, nodes: number): Promise<void> {
  await page.evaluate(async (count) => {
    await whitewater.reset({ nodes: count, seed: 77 });
    await whitewater.pause();
  }, nodes);
  await playUntil(page, ({ leader }) => leader !== undefined, 'a leader');
  await expect.poll(() => page.locator('.stage [data-node]').count()).toBe(nodes);
  await settle(page);
}

describe.each([
  { by: 'mouse', viewport: { width: 1366, height: 650 }, hasTouch: false },
  { by: 'touch', viewport: { width: 390, height: 664 }, hasTouch: true },
])('By $by', ({ viewport, hasTouch }) => {
  let page: Page;
  let hand: Hand;
  let pageErrors: readonly unknown[];
  beforeAll(async () => {
    ({ page, pageErrors } = await openPausedPlayground({ viewport, hasTouch }));
    hand = hasTouch ? await fingerOf(page) : mouseOf(page);
  });

  async function choosePartition(): Promise<void> {
    await page.getByRole('button', { name: 'Partition', exact: true }).click();
    await page.locator('.stage[data-cutting]').waitFor();
    await settle(page);
  }

  async function draw(path: readonly Point[], label: string | RegExp): Promise<void> {
    if (hasTouch) await choosePartition();
    await trace(hand, path);
    await page.locator('.gesture-label', { hasText: label }).first().waitFor();
  }

  /** Nothing changes until the release, and then exactly what the preview has shown. Returns the cuts. */
  async function perform(path: readonly Point[], label: string | RegExp): Promise<readonly string[]> {
    const before = await listCuts(page);
    await draw(path, label);
    const [cut, healed] = [await listPreviewed(page, 'will-cut'), await listPreviewed(page, 'will-heal')];
    expect(cut.length + healed.length).toBeGreaterThan(0);
    expect(await listCuts(page)).toEqual(before);
    await hand.up();
    const shown = [...new Set([...before, ...cut])].filter((link) => !healed.includes(link)).sort();
    await expect.poll(() => listCuts(page)).toEqual(shown);
    await settle(page);
    return shown;
  }

  async function undo(expected: readonly string[]): Promise<void> {
    await page.keyboard.press('Control+z');
    await expect.poll(() => listCuts(page)).toEqual(expected);
    await settle(page);
  }

  async function findFreeSpot(): Promise<Point> {
    const { x, y, width, height } = await boxOf(page, '.stage');
    return { x: x + width - 22, y: y + height * 0.68 };
  }

  async function circleAround(node: string): Promise<readonly Point[]> {
    const { x, y } = await findCenter(page, node);
    const radius = (await boxOf(page, `.stage [data-node=${node}] .node-hull`)).width * 0.5 + 10;
    return Array.from({ length: 10 }, (_, step) => ({
      x: x + radius * Math.cos(step * 0.6),
      y: y + radius * Math.sin(step * 0.6),
    }));
  }

  it.each([3, 5, 7])('a drop, a loop and a line change the links of %i nodes as their previews show', async (nodes) => {
    await startOver(page, nodes);
    const isolated = await perform([await findCenter(page, 'n3'), await findFreeSpot()], 'Isolate n3');
    expect(isolated).toHaveLength(2 * (nodes - 1));

    const joined = await perform(
      [await findCenter(page, 'n1'), await findCenter(page, 'n3')],
      `With n1: 2 of ${nodes}`,
    );
    expect(joined).toHaveLength(4 * (nodes - 2));
    await undo(isolated);
    expect(
      await perform([await findCenter(page, 'n3'), await findCenter(page, 'n2')], `With n3: ${nodes} of ${nodes}`),
    ).toEqual([]);

    expect(await perform(await circleAround('n2'), 'Cut off n2')).toHaveLength(2 * (nodes - 1));
    await undo([]);

    const [n1, n2] = [await findCenter(page, 'n1'), await findCenter(page, 'n2')];
    const y = (n1.y + n2.y) / 2;
    const line = [(await findFreeSpot()).x, n1.x, n1.x - 60].map((x) => ({ x, y }));
    expect(await perform(line, 'Cut off n1')).toHaveLength(2 * (nodes - 1));
    expect(pageErrors).toEqual([]);
  });

  it('a drop on another side keeps the cut links of other nodes, and is one step of Undo', async () => {
    await startOver(page, 5);
    await page.evaluate(async () => {
      await whitewater.act({
        type: 'split',
        groups: [
          ['n1', 'n5'],
          ['n2', 'n3', 'n4'],
        ],
      });
      await whitewater.act({ type: 'cut', links: [{ from: 'n2', to: 'n3' }] });
    });
    await page.locator('.island').first().waitFor();
    await settle(page);
    const before = await listCuts(page);
    const after = await perform([await findCenter(page, 'n4'), await findCenter(page, 'n5')], 'With n4: 3 of 5');
    expect(after).toEqual(expect.arrayContaining(['n2>n3', 'n4>n2']));
    await undo(before);
  });

  it('Escape cancels a drop, and a drop inside the ring says what to try', async () => {
    await startOver(page, 5);
    await draw([await findCenter(page, 'n2'), await findFreeSpot()], 'Isolate n2');
    await page.keyboard.press('Escape');
    await page.locator('.gesture-label').waitFor({ state: 'detached' });
    await hand.up();
    await trace(hand, [await findCenter(page, 'n2'), await findCenter(page, 'n4')]);
    await hand.up();
    await page.getByText('Nothing was cut. Drop n2 outside the ring, away from the others.').first().waitFor();
    expect(await listCuts(page)).toEqual([]);
    await page.keyboard.press('Escape');
  });

  /** On a busy page, an input can come before any other task that follows the drawing. */
  const sendWithPreview = (input: 'pointerup' | 'Escape') =>
    page.evaluate((name) => {
      let move: PointerEvent;
      addEventListener('pointermove', (event) => (move = event), { capture: true, once: true });
      new MutationObserver((_, observer) => {
        if (document.querySelector('.gesture-label') === null) return;
        observer.disconnect();
        const key = new KeyboardEvent('keydown', { key: name, bubbles: true });
        document.querySelector('.stage')?.dispatchEvent(name === 'Escape' ? key : new PointerEvent(name, move));
        document.body.dataset['sent'] = name;
      }).observe(document.body, { subtree: true, childList: true });
    }, input);

  it('a release acts as soon as its preview is drawn', async () => {
    await startOver(page, 5);
    if (hasTouch) await choosePartition();
    await trace(hand, [await findCenter(page, 'n2'), await findCenter(page, 'n4')]);
    await page.locator('.carried-node').waitFor();
    await settle(page);
    await sendWithPreview('pointerup');
    await hand.move(await findFreeSpot());
    await page.locator('body[data-sent=pointerup]').waitFor();
    await hand.up();
    await expect.poll(() => listCuts(page)).toHaveLength(8);
  });

  it('Escape cancels as soon as the preview is drawn, and keeps the tool', async () => {
    await startOver(page, 5);
    await choosePartition();
    await sendWithPreview('Escape');
    await trace(hand, [await findCenter(page, 'n2'), await findFreeSpot()]);
    await page.locator('body[data-sent=Escape]').waitFor();
    await settle(page);
    const previews = await page.locator('.gesture-label').count();
    await hand.up();
    await settle(page);
    expect({ previews, cuts: await listCuts(page) }).toEqual({ previews: 0, cuts: [] });
    expect(await page.locator('.stage[data-cutting]').count()).toBe(1);
    await page.keyboard.press('Escape');
  });

  const listSides = async (): Promise<readonly string[]> => {
    const islands = await page
      .locator('.stage .island > rect')
      .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON() as DOMRect));
    const places = await Promise.all(
      ['n1', 'n2', 'n3', 'n4', 'n5'].map(async (id) => ({ id, ...(await findCenter(page, id)) })),
    );
    return islands
      .sort((one, other) => one.top - other.top || one.left - other.left)
      .map(({ left, right, top, bottom }) =>
        places
          .filter(({ x, y }) => x > left && x < right && y > top && y < bottom)
          .map(({ id }) => id)
          .join(' '),
      );
  };

  it('the sides stay where the drops have put them, and the run has the order of the ring', async () => {
    await startOver(page, 5);
    await perform([await findCenter(page, 'n2'), await findFreeSpot()], 'Isolate n2');
    await perform([await findCenter(page, 'n5'), await findCenter(page, 'n2')], 'With n5');
    expect(await listSides()).toEqual(['n1 n3 n4', 'n2 n5']);
    expect((await getRun(page)).actions.at(-1)?.action).toEqual({
      type: 'split',
      groups: [
        ['n2', 'n5'],
        ['n1', 'n3', 'n4'],
      ],
      moved: ['n5'],
    });
    await perform([await findCenter(page, 'n4'), await findFreeSpot()], 'Isolate n4');
    expect(await listSides()).toEqual(['n1 n3', 'n2 n5', 'n4']);
  });

  it('a V cuts off the node that it passes, and its preview has no line between its ends', async () => {
    await startOver(page, 5);
    const { x, y } = await findCenter(page, 'n1');
    const { width } = await boxOf(page, '.stage [data-node=n1] .node-hull');
    const path = [
      { x: x - 1.4 * width, y: y - 10 },
      { x, y: y + width },
      { x: x + 1.4 * width, y: y - 10 },
    ];
    await draw(path, 'Cut off n1');
    const placeLines = async () => {
      const lines = await page
        .locator('.gesture .cut-line')
        .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON() as DOMRect));
      return lines.map(({ left, right }) => (right < x - width ? 'left' : left > x + width ? 'right' : 'across'));
    };
    // The first half of the V has the same label, and the page may not have drawn the second yet.
    await expect.poll(placeLines).toEqual(['left', 'right']);
    await hand.up();
    await expect.poll(async () => (await listCuts(page)).filter((link) => link.includes('n1'))).toHaveLength(8);
  });

  it('a stroke can start on the caption, whose link still works', async () => {
    await startOver(page, 5);
    const [n3, n4] = [await findCenter(page, 'n3'), await findCenter(page, 'n4')];
    const words = await boxOf(page, '.caption [aria-live]');
    const x = (n3.x + n4.x) / 2;
    await trace(hand, [
      { x: x - 40, y: words.y + 8 },
      { x, y: words.y + 2 },
      { x: x + 30, y: n3.y - 60 },
      { x: x + 160, y: n3.y - 60 },
    ]);
    await page.locator('.cut-drawn').waitFor();
    await page.keyboard.press('Escape');
    await hand.up();
    await page.locator('.caption').getByRole('button', { name: 'Why?' }).click();
    await page.getByRole('dialog', { name: 'Why?' }).waitFor();
    await page.keyboard.press('Escape');
  });

  it('only the latest advice shows, covers no node, and ends with the next gesture', async () => {
    await startOver(page, 5);
    const [n2, n4, n5] = [await findCenter(page, 'n2'), await findCenter(page, 'n4'), await findCenter(page, 'n5')];
    const spot = await findFreeSpot();
    const notices = page.locator('.notice');
    await page.getByRole('button', { name: 'Partition', exact: true }).click();
    await page.locator('.stage[data-cutting]').waitFor();
    for (const [path, advice] of [
      [[n2, n4], 'Drop n2'],
      [[n5, n2], 'Drop n5'],
    ] as const) {
      await trace(hand, path);
      await hand.up();
      await expect.poll(() => notices.allTextContents()).toEqual([expect.stringContaining(advice)]);
    }
    const notice = await boxOf(page, '.notice');
    expect(notice.y + notice.height).toBeLessThan((await boxOf(page, '.stage [data-node=n1] .node-hull')).y - 9);
    await trace(hand, [n2, spot]);
    await page.locator('.gesture-label').waitFor();
    expect(await notices.count()).toBe(0);
    await hand.up();
    await expect.poll(() => listCuts(page)).toHaveLength(8);
  });

  it('a carried node and its label lie above the headline and the tools', async () => {
    await startOver(page, 5);
    const tool = await page.getByRole('button', { name: 'Partition', exact: true }).boundingBox();
    await draw([await findCenter(page, 'n2'), { x: 20, y: (tool?.y ?? 0) - 10 }], 'Isolate n2');
    const style = await page.addStyleTag({
      content:
        '.stage-area *, .gesture :is(.gesture-label, .carried-node) * { pointer-events: all !important } .gesture { pointer-events: none !important }',
    });
    for (const part of ['.gesture-label rect', '.carried-node .node-hull']) {
      const { x, y, width, height } = await boxOf(page, part);
      const isOnTop = ([left = 0, top = 0]: number[]) =>
        document.elementFromPoint(left, top)?.closest('.gesture') !== null;
      expect(await page.evaluate(isOnTop, [x + width / 2, y + height * 0.8]), part).toBe(true);
    }
    await style.evaluate((element: HTMLElement) => element.remove());
    await hand.up();
    await expect.poll(() => listCuts(page)).toHaveLength(8);
  });

  it.runIf(!hasTouch)('a line cuts while text is selected, and selects none', async () => {
    const readSelection = () => page.evaluate(() => String(getSelection()));
    const stage = await boxOf(page, '.stage');
    const selectAcross = async () => {
      const [from, to] = [await boxOf(page, '.header-tagline'), await boxOf(page, '.side-logs')];
      await trace(hand, [
        { x: from.x + 2, y: from.y + from.height / 2 },
        { x: from.x + 60, y: from.y + from.height / 2 },
        { x: to.x + 90, y: to.y + to.height - 20 },
      ]);
      await hand.up();
    };
    for (const select of [() => page.keyboard.press('Control+a'), selectAcross]) {
      await startOver(page, 5);
      await select();
      expect(await readSelection()).not.toBe('');
      const [n1, n2] = [await findCenter(page, 'n1'), await findCenter(page, 'n2')];
      const line = [n1.x - 150, n1.x, stage.x + stage.width + 200].map((x) => ({ x, y: (n1.y + n2.y) / 2 }));
      expect(await perform(line, 'Cut off n1')).toHaveLength(8);
      expect(await readSelection()).toBe('');
    }
  });

  it.runIf(!hasTouch)('a line whose first move leaves the stage cuts', async () => {
    await startOver(page, 5);
    const [n1, n2, stage] = [await findCenter(page, 'n1'), await findCenter(page, 'n2'), await boxOf(page, '.stage')];
    const line = [n1.x - 150, stage.x + stage.width + 200].map((x) => ({ x, y: (n1.y + n2.y) / 2 }));
    expect(await perform(line, 'Cut off n1')).toHaveLength(8);
  });

  it.runIf(hasTouch)('a palm neither moves nor ends the drag of a pen', async () => {
    await startOver(page, 5);
    const session = await page.context().newCDPSession(page);
    const pen = (type: 'mousePressed' | 'mouseMoved' | 'mouseReleased', at: Point) =>
      session.send('Input.dispatchMouseEvent', {
        type,
        ...at,
        pointerType: 'pen',
        button: 'left',
        buttons: type === 'mouseReleased' ? 0 : 1,
        clickCount: 1,
      });
    const [n4, n5, spot] = [await findCenter(page, 'n4'), await findCenter(page, 'n5'), await findFreeSpot()];
    await pen('mousePressed', n5);
    await pen('mouseMoved', spot);
    await page.locator('.gesture-label', { hasText: 'Isolate n5' }).waitFor();
    await trace(hand, [n4, { x: n4.x - 30, y: n4.y }]);
    await pen('mouseMoved', { ...spot, y: spot.y - 4 });
    await hand.up();
    await settle(page);
    expect(await listCuts(page)).toEqual([]);
    await pen('mouseReleased', { ...spot, y: spot.y - 4 });
    await expect
      .poll(async () => (await getRun(page)).actions.map(({ action }) => action))
      .toEqual([{ type: 'isolate', node: 'n5' }]);
  });

  it.runIf(hasTouch)('a second finger cancels the drag of the first', async () => {
    await startOver(page, 5);
    const session = await page.context().newCDPSession(page);
    const [n4, n5, spot] = [await findCenter(page, 'n4'), await findCenter(page, 'n5'), await findFreeSpot()];
    await page.getByRole('button', { name: 'Partition', exact: true }).click();
    await page.locator('.stage[data-cutting]').waitFor();
    await session.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [n5] });
    await session.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: [spot] });
    await page.locator('.gesture-label').waitFor();
    await session.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [spot, n4] });
    await page.locator('.gesture-label').waitFor({ state: 'detached' });
    await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await page.keyboard.press('Escape');
    expect(await listCuts(page)).toEqual([]);
  });

  it('a shaky click selects its node, and cuts nothing', async () => {
    await startOver(page, 5);
    const { x, y } = await findCenter(page, 'n2');
    await trace(hand, [
      { x, y },
      { x: x + 18, y: y + 3 },
      { x: x - 9, y: y - 4 },
    ]);
    await hand.up();
    await page.getByRole('toolbar', { name: 'Actions on n2' }).waitFor();
    expect(await listCuts(page)).toEqual([]);
  });

  it.runIf(hasTouch)('a vertical swipe on a page that fits its window points to Partition', async () => {
    await startOver(page, 5);
    const { x, y } = await findCenter(page, 'n3');
    await trace(
      hand,
      [0, 30, 70, 120].map((dy) => ({ x: x - 45, y: y - dy })),
    );
    await hand.up();
    await page.getByText('To partition the network with a finger, choose Partition first.').first().waitFor();
    expect(await listCuts(page)).toEqual([]);
  });

  it.runIf(hasTouch)('a vertical swipe scrolls the page, also from a node, and cuts nothing', async () => {
    await startOver(page, 5);
    // The page of a phone fits its window, but can be part of a longer one.
    await page.addStyleTag({
      content: 'html, body { height: auto; overflow: visible } body { padding-bottom: 600px }',
    });
    const readScroll = () => page.evaluate(() => scrollY);
    for (const dx of [0, -45]) {
      await page.evaluate(() => scrollTo(0, 0));
      await settle(page);
      const { x, y } = await findCenter(page, 'n3');
      await trace(
        hand,
        [0, 30, 70, 120].map((dy) => ({ x: x + dx, y: y - dy })),
      );
      await expect.poll(readScroll).toBeGreaterThan(40);
      await hand.up();
    }
    expect(await listCuts(page)).toEqual([]);
  });
});
