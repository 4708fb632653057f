import { afterEach, assert, beforeEach, describe, expect, it, vi } from 'vitest';
import { MAX_IDLE_US } from '../../../../src/play/control/run/restore.ts';
import { acknowledgedIn, openWithKey, reload, write } from './reload-steps.ts';
import { type Stored, StoredPage } from './stored-page.ts';

// The test decides when the nodes take over from a stand-in.
beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout'] }));
afterEach(() => void vi.useRealTimers());

describe('A reload', () => {
  it('keeps a write that a stand-in has acknowledged, even if the tab crashes', async () => {
    const page = await openWithKey();
    await page.cluster.takeBack();
    await write(page, 'y');
    const copies: Stored[] = [];
    page.cluster.subscribe((update) => {
      if (update.type === 'events' && acknowledgedIn(update.events).includes('y')) copies.push(page.stored);
    });
    await page.play(200);
    const [stored] = copies;
    assert(stored !== undefined, 'y is acknowledged');
    expect(stored.databases.size).toBe(0);
    expect((await reload(stored)).keys).toEqual(['x', 'y']);
  });

  it('keeps a Redo that was pressed while the nodes took over', async () => {
    const page = await openWithKey();
    await page.cluster.takeBack();
    await page.cluster.takeBack();
    const copies: Stored[] = [];
    page.onHandOver = () => {
      void page.cluster.redo();
      page.onHandOver = () => undefined;
      page.onStep = (step) => step !== 'writing' && copies.push(page.stored);
    };
    await vi.runAllTimersAsync();
    await page.cluster.status();
    expect(copies.length).toBeGreaterThan(2);
    for (const stored of copies) expect((await reload(stored)).keys).toEqual(['x']);
  });

  it('does not bring back the rest of a replay that was ended on a stand-in', async () => {
    const page = await openWithKey();
    await page.cluster.load(await page.cluster.run(), { atMs: 900, isEager: true });
    expect((await new StoredPage(page.stored).cluster.status()).clock.replay?.actionsLeft).toBe(1);
    await page.cluster.endReplay();
    expect((await new StoredPage(page.stored).cluster.status()).clock.replay).toBeUndefined();
  });

  it('keeps what the person does after an Undo has failed', async () => {
    const page = await openWithKey();
    page.failure = new Error('No simulator');
    await expect(page.cluster.takeBack()).rejects.toThrow('No simulator');
    await write(page, 'y');
    await page.play(900);
    expect((await reload(page.stored)).keys).toEqual(['x', 'y']);
  });

  it('keeps the last write of a stand-in whose saved clock is implausible', async () => {
    const page = new StoredPage();
    await page.cluster.reset({ nodes: 1 });
    await page.play(600);
    await write(page, 'x');
    await page.cluster.kill('n1');
    page.usesSimulators = true;
    await page.cluster.takeBack();
    const { stored } = page;
    stored.journal.reached(Number.MAX_SAFE_INTEGER, (await stored.journal.load()).saved?.cluster ?? '');
    const { run, keys } = await reload(stored);
    expect(keys).toEqual(['x']);
    expect(run.untilUs).toBeLessThan(MAX_IDLE_US);
  });
});
