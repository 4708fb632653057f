import { assert, describe, expect, it } from 'vitest';
import { MOVE_MS } from '../../../src/play/control/run/move-pace.ts';
import { awaitsMove, GO_ON_BY_HAND } from '../../../src/ui/state/by-hand.ts';
import { runOnPage } from '../../../src/ui/state/run-on-page.ts';
import { describeUndo } from '../../../src/ui/state/undo-labels.ts';
import { pasteLines } from '../../support/by-hand-scenarios.ts';
import { PacedPage } from '../../support/paced-page.ts';

/** A page after four moves of very different virtual lengths. The last one is a Deliver all. */
async function openByHand(): Promise<PacedPage> {
  const page = await PacedPage.open(77);
  const { cluster } = page;
  page.frameMs = 100;
  await cluster.speed(1);
  await cluster.advanceTo(50);
  await cluster.byHand();
  await cluster.timeOutNow('n1');
  await cluster.act({ type: 'wait', forMs: 5_000 });
  await cluster.step();
  await cluster.deliverAll();
  await page.play(1);
  return page;
}

describe('The screen by hand', () => {
  it.each(['a replay', 'the past'])('plays the moves of %s evenly, and pauses after them', async (kind) => {
    const page = await openByHand();
    const { playback } = page.playground.actions;
    const run = await page.cluster.run();
    if (kind === 'a replay') await page.cluster.load(run);
    else playback.goTo(0);
    playback.play();
    await page.playUntil(({ view }) => view.move?.number === 0);
    for (const number of [1, 2, 3, 4]) {
      expect(await page.playUntil(({ view }) => view.move?.number === number)).toBe(MOVE_MS);
    }
    const partMs = (await page.playUntil(awaitsMove)) / (run.actions.length - 5);
    expect(partMs).toBeGreaterThan(page.frameMs);
    expect(partMs).toBeLessThan(MOVE_MS / 3);
    await page.play(2 * MOVE_MS);
    expect(page.shown.clock.playing).toBe(false);
    expect(await page.cluster.run()).toEqual(run);
  });

  it('steps back and forward by whole moves, to the live end', async () => {
    const page = await openByHand();
    const views = ([-1, -1, 1, 1] as const).map((direction) => {
      page.playground.actions.playback.step(direction);
      return page.shown.view;
    });
    expect(views.map(({ move }) => move?.number)).toEqual([3, 2, 3, 4]);
    expect(views[2]?.eventCount).toBe(views[0]?.eventCount);
    expect(awaitsMove(page.shown)).toBe(true);
    expect(describeUndo(page.shown)).toBe('Undo deliver all');
  });

  it('stays by hand in a branch, which starts after the move shown', async () => {
    const page = await openByHand();
    const { actions } = page.playground;
    const before = (await page.cluster.run()).actions;
    actions.playback.step(-1);
    await page.type('kill 2');
    await page.play(500);
    const kill = { atUs: before[4]?.atUs, action: { type: 'kill', node: 'n2' } };
    expect((await page.cluster.run()).actions).toEqual([...before.slice(0, 4), kill]);
    actions.playback.goTo(20_000);
    await actions.change({ type: 'action', action: GO_ON_BY_HAND }, (control) => control.byHand());
    await page.play(500);
    expect(page.shown).toMatchObject({ view: { move: { number: 0, atUs: 20_000 } }, clock: { playing: false } });
  });

  it.each([20_000, 50_000])('starts no branch for a Deliver all that finds nothing at %i µs', async (atUs) => {
    const page = await openByHand();
    const { actions } = await page.cluster.run();
    page.playground.actions.playback.goTo(atUs);
    await expect(page.type('deliver all')).rejects.toThrow(/message/);
    expect((await page.cluster.run()).actions).toEqual(actions);
  });

  it('does not recommend the mode in a challenge that forbids it', async () => {
    const { shown, playground } = await PacedPage.open(77);
    const challenge = {
      yaml: '',
      labels: {},
      findAttempt: () => undefined,
      allowsByHand: false,
      undo: async () => undefined,
    };
    const answer = runOnPage({ ...shown, challenge }, playground.actions, { type: 'deliver-all' });
    await expect(answer).rejects.toThrow('This challenge is played on the running clock.');
  });

  it('loses no input while an Undo rebuilds the run', async () => {
    const page = await openByHand();
    const { actions } = page.playground;
    actions.undo();
    const [first] = page.shown.view.messages.values();
    assert(first !== undefined);
    const { messageId, from, to } = first;
    actions.act({ type: 'change-message', messageId, from, to, change: { type: 'drop' } });
    actions.playback.step(1);
    actions.playback.step(1);
    actions.undo();
    actions.act({ type: 'kill', node: 'n5' });
    await page.playUntil(({ clock }) => clock.lastAction?.type === 'kill');
    const done = (await page.cluster.run()).actions.slice(4);
    expect(done.map(({ action }) => action.type)).toEqual(['change-message', 'deliver', 'kill']);
  });
});

it.each<[string, boolean, (page: PacedPage) => Promise<unknown>]>([
  ['a typed reset', true, (page) => page.type('reset')],
  ['a pasted reset', true, ({ cluster }) => pasteLines(cluster, ['reset', 'kill 1'])],
  ['a pasted pause and reset', false, ({ cluster }) => pasteLines(cluster, ['pause', 'reset'])],
  ['the reset of a script', false, ({ cluster }) => cluster.reset()],
  ['the reset of a script, and a typed one', false, (page) => page.cluster.reset().then(() => page.type('reset'))],
])('after %s, the clock that By hand stopped runs: %s', async (_, playing, reset) => {
  const page = await openByHand();
  await reset(page);
  expect((await page.cluster.status()).clock).toMatchObject({ playing, nowUs: 0 });
});
