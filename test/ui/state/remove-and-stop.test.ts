import { describe, expect, it, onTestFinished } from 'vitest';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { describeUndo } from '../../../src/ui/state/undo-labels.ts';
import { PacedPage } from '../../support/paced-page.ts';

/** n5 leads term 1. */
async function open() {
  const page = await PacedPage.open(77);
  onTestFinished(() => page.playground.dispose());
  page.frameMs = 100;
  await page.cluster.advanceTo(600);
  await page.play(100);
  return {
    page,
    removeByMenu: (node: string) =>
      page.playground.actions.act({ type: 'change-membership', from: 'n5', change: { type: 'remove', node } }),
    listActions: async () => (await page.cluster.run()).actions.map(({ action }) => action.type),
  };
}

describe('A node that the menu removes', () => {
  it('stops before it can depose the leader, and one Undo takes both back', async () => {
    const { page, removeByMenu, listActions } = await open();
    removeByMenu('n2');
    await page.playUntil(({ shownUs }) => shownUs > 1_500_000);
    expect(await listActions()).toEqual(['change-membership', 'kill']);
    expect(await page.cluster.status()).toMatchObject({ leader: 'n5', term: 1 });
    expect(await page.cluster.events()).toEqual(playRun(await page.cluster.run()));
    await page.cluster.takeBack();
    expect(await listActions()).toEqual([]);
  });

  it('stops during a jump ahead, before it can depose the leader', async () => {
    const { page, removeByMenu } = await open();
    removeByMenu('n2');
    await page.type('wait 3000ms');
    await page.play(100);
    const run = await page.cluster.run();
    expect(run.actions.slice(1)).toMatchObject([{ action: { type: 'kill', node: 'n2', reason: 'removed' } }]);
    expect(run.untilUs).toBeGreaterThanOrEqual(3_600_000);
    expect(await page.cluster.status()).toMatchObject({ leader: 'n5', term: 1 });
    expect(await page.cluster.events()).toEqual(playRun(run));
    expect(describeUndo(page.playground.store.getState())).toBe('Undo remove n2');
  });

  it('stops by hand in the move that commits its removal', async () => {
    const { page, removeByMenu, listActions } = await open();
    await page.type('by-hand on');
    removeByMenu('n2');
    await page.play(1_000);
    await page.type('deliver all');
    await page.play(1_000);
    expect((await listActions()).at(-1)).toBe('kill');
    await page.cluster.takeBack();
    expect(await listActions()).toEqual(['set-by-hand', 'change-membership']);
  });

  it('runs and votes again after a typed undo', async () => {
    const { page, removeByMenu } = await open();
    removeByMenu('n2');
    await page.playUntil(({ shownUs }) => shownUs > 1_500_000);
    await page.type('undo');
    await page.cluster.advanceTo(3_000);
    expect((await page.cluster.status()).configuration.voters).toContain('n2');
  });

  it('runs on if its removal is overwritten', async () => {
    const { page, removeByMenu, listActions } = await open();
    removeByMenu('n2');
    await page.cluster.isolate('n5');
    await page.cluster.advanceTo(2_000);
    await page.type('heal');
    await page.play(3_000);
    expect(await listActions()).toEqual(['change-membership', 'isolate', 'heal']);
  });

  it('runs on if the person takes that back, and types the removal', async () => {
    const { page, removeByMenu, listActions } = await open();
    removeByMenu('n2');
    await page.play(100);
    await page.cluster.takeBack();
    await page.type('remove 2');
    await page.cluster.advanceTo(2_000);
    expect(await listActions()).toEqual(['change-membership']);
  });

  it('runs on if it is the leader', async () => {
    const { page, removeByMenu, listActions } = await open();
    removeByMenu('n5');
    await page.cluster.advanceTo(2_000);
    expect(await listActions()).toEqual(['change-membership']);
  });
});
