import type { Locator, Page } from 'playwright-core';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { scenarios } from '../../support/by-hand-scenarios.ts';
import { FEW_FRAMES_MS, type OpenedPage, openPage } from '../support/browser.ts';
import { getRun, openPausedPlayground, openShare, readLink, runCommand, saveShared } from '../support/playground.ts';
import { findViolations, settle } from '../support/screen-checks.ts';

const patience = { timeout: 20_000 };
let opened: OpenedPage;
let page: Page;
afterEach(() => {
  expect([...opened.consoleErrors, ...opened.pageErrors]).toEqual([]);
});

/** The cluster of a fresh page, once n5 leads. */
async function startFresh(): Promise<void> {
  await page.evaluate(async () => {
    await whitewater.reset({ nodes: 5, seed: 77 });
    await whitewater.pause();
    await whitewater.advanceTo(1_000);
  });
  await page.locator('.waiting-layer').waitFor({ state: 'detached' });
}

const button = (name: string): Locator => page.getByRole('button', { name, exact: true });
const chip = (link: string): Locator =>
  page
    .locator('.waiting-layer')
    .getByRole('button', { name: `Deliver ${link}:` })
    .first();
const list = (): Locator => page.getByRole('region', { name: 'Waiting messages' });

const buttons: Readonly<Record<string, string>> = {
  'by-hand on': 'By hand',
  'deliver all': 'Deliver all',
  'drop all': 'Drop all',
  resend: 'Send again',
};
const nodeButtons: Readonly<Record<string, string>> = {
  kill: 'Kill',
  revive: 'Revive',
  timeout: 'Time out',
  heartbeat: 'Heartbeat',
};

/** Does with the mouse what a line says. Only a request is typed. */
async function click(line: string): Promise<void> {
  const [verb = '', ...words] = line.split(' ');
  const [from, to] = (words.at(-1) ?? '').split('>').map((id) => (id === 'c1' ? 'you' : `n${id}`));
  const [label, nodeLabel] = [buttons[line], nodeButtons[verb]];
  if (label !== undefined) await button(label).click();
  else if (nodeLabel !== undefined) {
    await page.locator(`.stage [data-node=${from}] .node-name`).click();
    await page
      .getByRole('toolbar', { name: `Actions on ${from}` })
      .getByRole('button', { name: nodeLabel, exact: true })
      .click();
  } else if (to === undefined) await runCommand(page, line);
  else if (verb === 'deliver') await chip(`${from} to ${to}`).click();
  else {
    await chip(`${from} to ${to}`).hover();
    await page.getByRole('dialog', { name: 'Message' }).getByRole('button', { name: verb }).click();
  }
}

async function makeMoves(...lines: readonly string[]): Promise<void> {
  const countActions = async (): Promise<number> => (await getRun(page)).actions.length;
  for (const line of lines) {
    const before = await countActions();
    await click(line);
    await expect.poll(countActions, { ...patience, message: line }).toBeGreaterThan(before);
    await settle(page);
  }
}

async function listDelivered(): Promise<readonly string[]> {
  const { actions } = await getRun(page);
  return actions.flatMap(({ action }) => (action.type === 'deliver' ? `${action.from}>${action.to}` : []));
}

function findCenters(targets: Locator): Promise<readonly { x: number; y: number }[]> {
  return targets.evaluateAll((all) =>
    all
      .map((one) => one.getBoundingClientRect())
      .map(({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 })),
  );
}

describe('By hand on a laptop', () => {
  beforeAll(async () => {
    opened = await openPausedPlayground({ viewport: { width: 1366, height: 650 } });
    ({ page } = opened);
  });
  beforeEach(startFresh);

  // test/transcripts/by-hand.system.test.ts has the words of all scenarios.
  it.each([
    [
      'a lone follower commits the write of its dead leader',
      scenarios.loneFollower,
      /n1 commits x=1 .* entry of its own term/,
    ],
    ['an append that is sent again is applied once', scenarios.lostAnswer, /only once, because it is the same request/],
  ])('%s', async (_title, lines, reason) => {
    expect(lines.length).toBeLessThanOrEqual(20);
    await makeMoves(...lines);
    await expect.poll(() => page.locator('.caption').textContent(), patience).toMatch(reason);
  });

  it('quick clicks deliver exactly the chips that were there, and their motion ends', async () => {
    await page.emulateMedia({ reducedMotion: 'no-preference' });
    await makeMoves('by-hand on', 'x=1');
    const centers = await findCenters(page.locator('.waiting-chip > .chip-target'));
    for (const { x, y } of centers) await page.mouse.click(x, y);
    await expect.poll(listDelivered, patience).toEqual(['n5>n1', 'n5>n2', 'n5>n3', 'n5>n4']);
    await chip('n4 to n5').waitFor();
    await settle(page);
    // No other reply moves into the place of a delivered one.
    const [{ x, y } = { x: 0, y: 0 }] = await findCenters(chip('n1 to n5'));
    await page.mouse.click(x, y);
    await chip('n1 to n5').waitFor({ state: 'detached' });
    await page.mouse.click(x, y);
    await settle(page);
    expect((await listDelivered()).slice(4)).toEqual(['n1>n5']);
    expect(await page.locator('.waiting-trip').count()).toBe(0);
    await page.emulateMedia({ reducedMotion: 'reduce' });
  });

  it('messages that do not fit become counts and open the list, and are chips again when they fit', async () => {
    await page.getByRole('tab', { name: 'Timeline' }).click();
    await makeMoves('by-hand on', 'x=1');
    await chip('n5 to n1').waitFor();
    expect(await list().count()).toBe(0);
    await makeMoves('x=2', 'x=3', 'x=4', 'x=5', 'x=6', 'x=7');
    await page.getByRole('tab', { name: '28 messages', selected: true }).waitFor();
    expect(await page.locator('.waiting-chip').count()).toBe(0);
    await button('7 messages to n3').click();
    await list().locator(':focus', { hasText: 'Deliver n5 to n3: Append x=1' }).waitFor();
    await makeMoves('drop all', 'heartbeat 5');
    await chip('n5 to n1').waitFor();
    expect(await page.locator('.waiting-count').count()).toBe(0);
  });

  it('a held message stays on the running clock, and says why it cannot arrive', async () => {
    await makeMoves('by-hand on', 'x=1', 'hold 5>2', 'kill 2', 'by-hand off');
    await chip('n5 to n2').hover();
    await page.getByRole('dialog', { name: 'Message' }).getByText('n2 is down: revive it first.').waitFor();
    expect(await findViolations(page)).toEqual([]);
    await page.keyboard.press('Escape');
    await makeMoves('revive 2', 'deliver 5>2');
    expect(await listDelivered()).toEqual(['n5>n2']);
  });

  it('the keyboard reaches the list from a node, and keeps its row after a delivery', async () => {
    await makeMoves('by-hand on', 'x=1');
    await page.keyboard.press('Tab');
    await page.locator('.stage [data-node=n2]').press('Enter');
    await page.locator('.node-toolbar :focus').press('m');
    for (const [link, key] of [
      ['n5 to n2', 'Enter'],
      ['n5 to n3', 'End'],
      ['n2 to n5', 'Enter'],
      ['n5 to n4', 'Enter'],
    ] as const) {
      await list()
        .locator(':focus', { hasText: `Deliver ${link}` })
        .waitFor();
      if (key === 'End') await chip('n2 to n5').waitFor();
      await page.keyboard.press(key);
    }
    await expect.poll(listDelivered, patience).toEqual(['n5>n2', 'n2>n5', 'n5>n4']);
  });

  it('the list of 1,000 messages draws only the rows in sight', async () => {
    await makeMoves('by-hand on');
    await page.evaluate(async () => {
      // The frames wait, because the page would draw each of these moves.
      const [request, held] = [requestAnimationFrame, new Array<FrameRequestCallback>()];
      window.requestAnimationFrame = (draw) => -held.push(draw);
      for (let round = 0; round < 250; round += 1) await whitewater.act({ type: 'heartbeat', node: 'n5' });
      window.requestAnimationFrame = request;
      for (const draw of held) request(draw);
    });
    await page.getByRole('tab', { name: /^1,?000 messages/ }).click();
    await list().getByRole('button').first().press('End');
    await list().locator('[aria-posinset="1000"] :focus').waitFor();
    expect(await list().getByRole('listitem').count()).toBeLessThan(30);
  });

  it('a saved picture shows the chips, with a value as text', async () => {
    await makeMoves('by-hand on', 'x=<i>');
    const dialog = await openShare(page, 'Picture');
    for (const name of ['Stage', 'SVG']) await dialog.getByRole('radio', { name }).click();
    expect((await saveShared(dialog)).toString().match(/Append x=&lt;i&gt;/g)).toHaveLength(4);
  });

  it.each(['', '?embed=ring'])('Play in a link%s shows the moves, until the visitor makes one', async (query) => {
    await makeMoves('by-hand on', 'x=<i>', 'deliver 5>1');
    const { actions } = await getRun(page);
    const { page: visitor } = await openPage({
      path: query + new URL(await readLink(page)).hash,
      frameMs: FEW_FRAMES_MS,
    });
    await visitor
      .locator('.waiting-layer')
      .getByRole('button', { name: 'Deliver n5 to n2: Append x=<i>, term 1' })
      .waitFor();
    await visitor.getByTitle('Show the recorded moves').click();
    await visitor.getByText('Move 1', { exact: true }).waitFor();
    await visitor.getByTitle('Show the recorded moves').waitFor();
    expect((await getRun(visitor)).actions).toEqual(actions);
    await visitor.evaluate(() => whitewater.act({ type: 'heartbeat', node: 'n5' }));
    await visitor
      .getByRole('button', { name: /^Play/ })
      .and(visitor.getByTitle('Return to the running clock'))
      .waitFor();
  });

  it('a click on a chip of the past starts a branch with that delivery', async () => {
    await makeMoves('by-hand on', 'x=1', 'deliver 5>1');
    await page.getByRole('button', { name: /^Step back/ }).click();
    await chip('n5 to n1').waitFor();
    await chip('n5 to n2').click();
    await expect.poll(listDelivered, patience).toEqual(['n5>n2']);
    await chip('n2 to n5').waitFor();
  });

  it('a story shows chips that cannot be delivered', async () => {
    const story =
      'title: Votes\nsummary: Short.\nseed: 1\nstart: |\n  by-hand on\n  timeout 1\n  deliver 1>2\nsteps:\n  - say: They wait.';
    await page
      .getByLabel('Open file', { exact: true })
      .setInputFiles({ name: 'votes.yaml', mimeType: 'text/plain', buffer: Buffer.from(story) });

    await page.getByRole('img', { name: 'n2 to n1: Vote: yes' }).waitFor();
    expect(await page.getByRole('button', { name: /^Deliver/ }).count()).toBe(0);
  });
});

it('a phone opens the list below the stage, where quick taps deliver and a long press offers Hold', async () => {
  opened = await openPausedPlayground({ viewport: { width: 390, height: 664 }, hasTouch: true });
  ({ page } = opened);
  await startFresh();
  await makeMoves('by-hand on', 'x=1');
  await page.getByRole('tab', { name: '4 messages', selected: true }).waitFor();
  await button('1 message to n1').waitFor();
  const target = await button('1 message to n1').boundingBox();
  expect(Math.min(target?.width ?? 0, target?.height ?? 0)).toBeGreaterThanOrEqual(44);
  const rows = list().getByRole('button', { name: /^Deliver/ });
  await rows.first().waitFor();
  const centers = (await findCenters(rows)).slice(0, 3);
  for (const { x, y } of centers) await page.touchscreen.tap(x, y);
  await expect.poll(listDelivered, patience).toEqual(['n5>n1', 'n5>n2', 'n5>n3']);
  await button('3 messages to n5').waitFor();
  expect(await findViolations(page)).toEqual([]);

  const screen = await opened.context.newCDPSession(page);
  await screen.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: centers.slice(0, 1) });
  await page.getByRole('group', { name: /^Fields of the AppendEntries/ }).waitFor();
  await screen.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
  await page.getByRole('menuitem', { name: 'Hold' }).tap();
  await list()
    .getByRole('button', { name: /^Deliver .*, held$/ })
    .waitFor();
  expect(await listDelivered()).toHaveLength(3);
});
