import { afterEach, assert, beforeEach, describe, expect, it, vi } from 'vitest';
import type { ClusterControl } from '../../../../src/play/control/cluster-control.ts';
import { playRun } from '../../../../src/core/sim/simulator.ts';
import { write } from './reload-steps.ts';
import { type Stored, StoredPage } from './stored-page.ts';

// No nodes take over from a stand-in.
beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout'] }));
afterEach(() => void vi.useRealTimers());

/** A page at move 1, where the two appends of a write wait. */
async function openByHand(): Promise<StoredPage> {
  const page = new StoredPage();
  await page.play(600);
  await page.cluster.byHand();
  await write(page, 'x');
  expect((await page.cluster.status()).waiting).toHaveLength(2);
  return page;
}

function collectNotices(cluster: ClusterControl): readonly string[] {
  const notices: string[] = [];
  cluster.subscribe((update) => update.type === 'notice' && notices.push(update.message));
  return notices;
}

describe('A cluster by hand', () => {
  it.each(['takeBack', 'undo'] as const)('takes back exactly one move with %s, and redoes it', async (method) => {
    const page = await openByHand();
    const { cluster } = page;
    const moves = [
      () => cluster.step(),
      () => cluster.deliverAll(),
      () => write(page, 'y'),
      () => cluster.addNode(),
      () => cluster.kill('n1'),
      () => cluster.advanceTo(900),
      () => cluster.act({ type: 'drop-waiting' }),
    ];
    for (const move of moves) {
      const before = await cluster.run();
      await move();
      const after = await cluster.run();
      await cluster[method]();
      expect(await cluster.run()).toEqual(before);
      await cluster.redo();
      expect(await cluster.run()).toEqual(after);
    }
    expect((await cluster.status()).move).toBe(1 + moves.length);
    expect(await cluster.events()).toEqual(playRun(await cluster.run()));
  });

  it('ends paused if Pause comes before Play has left the mode', async () => {
    const { cluster } = await openByHand();
    await Promise.all([cluster.play(), cluster.pause()]);
    expect(await cluster.status()).toMatchObject({ waiting: [], clock: { playing: false } });
  });

  it('returns to the running clock only by Play, and pauses when Undo leads back', async () => {
    const { cluster } = await openByHand();
    await cluster.speed(1);
    await cluster.play({ staysByHand: true });
    expect(await cluster.status()).toMatchObject({ move: 1, clock: { playing: false } });
    await Promise.all([cluster.play(), cluster.play()]);
    expect(await cluster.status()).toMatchObject({ waiting: [], clock: { playing: true } });
    await expect(cluster.deliverAll()).rejects.toThrow('go on by hand first');
    await cluster.takeBack();
    expect(await cluster.status()).toMatchObject({ move: 1, clock: { playing: false } });
  });

  it('steps through a replay move by move, and lets no time pass after its end', async () => {
    const { cluster } = await openByHand();
    const afterWrite = await cluster.events();
    await cluster.deliverAll();
    const afterAll = await cluster.events();
    await cluster.kill('n1');
    const run = await cluster.run();
    await cluster.load(run, { atMs: 600 });
    for (const events of [afterWrite, afterAll]) {
      await cluster.step();
      expect(await cluster.events()).toEqual(events);
    }
    await cluster.advanceTo(5_000);
    expect(await cluster.run()).toEqual(run);
  });

  it('finishes a recorded reaction before a move that interrupts it', async () => {
    const { cluster } = await openByHand();
    await cluster.kill('n1');
    const run = await cluster.run();
    await cluster.load(run, { atMs: 600.15 });
    await cluster.kill('n1');
    expect(await cluster.run()).toEqual(run);
  });

  it('stops Deliver all after the reaction with a breakpoint', async () => {
    const { cluster } = await openByHand();
    const notices = collectNotices(cluster);
    await cluster.setBreakpoints([{ event: 'commit-advanced' }]);
    expect(await cluster.deliverAll()).toBe(3);
    expect(notices).toEqual([expect.stringMatching(/^Paused: /)]);
  });

  it('says that Deliver all has stopped at its limit', async () => {
    const { cluster } = await openByHand();
    const notices = collectNotices(cluster);
    const { leader: node = '' } = await cluster.status();
    for (let beat = 0; beat < 130; beat += 1) await cluster.act({ type: 'heartbeat', node });
    expect(await cluster.deliverAll()).toBe(500);
    expect(notices).toEqual(['Deliver all stopped at its limit of 500 messages, and more wait.']);
  });
});

describe('A reload by hand', () => {
  it.each([false, true])('finds whole moves and no power failure (on a stand-in: %s)', async (usesSimulators) => {
    const page = await openByHand();
    const { cluster } = page;
    page.usesSimulators = usesSimulators;
    await cluster.step();
    await cluster.takeBack();
    const copies: Stored[] = [];
    page.onStep = () => void copies.push(page.stored);
    const wholeMoves = [await cluster.events()];
    for (const move of [() => cluster.step(), () => cluster.restart('n2'), () => cluster.advanceTo(700)]) {
      await move();
      wholeMoves.push(await cluster.events());
    }
    expect(copies.length).toBeGreaterThanOrEqual(6);
    for (const stored of copies) expect(wholeMoves).toContainEqual(await new StoredPage(stored).cluster.events());
    const reloaded = new StoredPage(page.stored).cluster;
    expect(await reloaded.run()).toEqual(await cluster.run());
    expect(await reloaded.step()).toEqual(await cluster.step());
  });

  it('continues a replay at the same move', async () => {
    const page = await openByHand();
    await page.cluster.deliverAll();
    await page.cluster.load(await page.cluster.run(), { atMs: 600 });
    await page.cluster.step();
    const { cluster } = new StoredPage(page.stored);
    expect(await cluster.events()).toEqual(await page.cluster.events());
    expect(await cluster.step()).toEqual(await page.cluster.step());
  });

  it('is a power failure again after Play, which a held message survives', async () => {
    const page = await openByHand();
    const [held] = (await page.cluster.status()).waiting;
    assert(held !== undefined);
    const { messageId, from, to } = held;
    await page.cluster.act({ type: 'change-message', messageId, from, to, change: { type: 'hold' } });
    await page.play(100);
    const { cluster } = new StoredPage(page.stored);
    expect((await cluster.run()).actions.at(-1)?.action.type).toBe('power-return');
    expect((await cluster.status()).waiting).toEqual([{ ...held, isHeld: true }]);
  });
});
