import { beforeEach, describe, expect, it } from 'vitest';
import { captionOf } from '../../../../src/play/narration/moment/caption.ts';
import { headlineOf } from '../../../../src/play/narration/moment/headline.ts';
import { CAPTION_HOLD_MS, type HeldCaption, holdCaption } from '../../../../src/ui/views/stage/word-pace.ts';
import { narrateMoves } from '../../../support/narrated-moves.ts';
import { hasCommittedNoOp, isAnswered, PacedPage } from '../../../support/paced-page.ts';

describe('A caption', () => {
  let page: PacedPage;
  let held: HeldCaption;
  beforeEach(async () => {
    page = await PacedPage.open(77);
    page.frameMs = 100;
    await page.playUntil(hasCommittedNoOp);
    held = { caption: { text: 'Earlier news.', why: [], holds: () => true }, sinceMs: 0, shown: page.shown };
    await page.play(100);
  });
  const textAt = (nowMs: number): string => holdCaption(held, page.shown, nowMs).caption.text;

  it('stays for two seconds while it is true', () => {
    expect(textAt(CAPTION_HOLD_MS - 1)).toBe('Earlier news.');
    expect(textAt(CAPTION_HOLD_MS)).toBe(captionOf(page.shown).text);
  });

  it('goes at once when it has become false', () => {
    held = { ...held, caption: { ...held.caption, holds: () => false } };
    expect(textAt(1)).toBe(captionOf(page.shown).text);
  });

  it.each(['kill 1', 'x=5', 'pause'])('goes at once after %s', async (line) => {
    await page.type(line);
    await page.play(100);
    expect(textAt(1)).toBe(captionOf(page.shown).text);
  });

  it('tells a result that was waiting after the next action', async () => {
    await page.type('x=5 on 5');
    await page.type('y=6 on 5');
    await page.playUntil((shown) => isAnswered(shown));
    const countSafe = (): number => page.captions.filter(({ text }) => text.includes('is safe')).length;
    expect(countSafe()).toBeLessThan(2);
    await page.type('kill 1');
    await page.play(8_000);
    expect(countSafe()).toBe(2);
  });

  it.each([
    ['x=5', 'y=6', 'is safe'],
    ['get x', 'get y', 'You read'],
  ])('does not tell the waiting success of %s or %s below “No quorum”', async (first, second, success) => {
    await page.type(`${first} on 5`);
    await page.type(`${second} on 5`);
    await page.playUntil(isAnswered);
    const toldCount = page.captions.length;
    for (const node of [1, 2, 3]) await page.type(`kill ${node}`);
    await page.play(8_000);
    expect(headlineOf(page.shown).title).toBe('No quorum');
    expect(page.captions.slice(toldCount).filter(({ text }) => text.includes(success))).toEqual([]);
  });

  it('tells a stale read that succeeds without a quorum', async () => {
    for (const node of [1, 2, 3]) await page.type(`kill ${node}`);
    void page.cluster.get('x', { mode: 'stale', node: 'n4' });
    await page.play(8_000);
    expect(page.captions.map(({ text }) => text)).toContain(
      'You read the unset key x from n4, which asked no other node.',
    );
  });

  it('goes at once when the past plays', () => {
    page.playground.actions.playback.watch({ fromUs: 0, speed: 'auto' });
    expect(textAt(1)).toBe(captionOf(page.shown).text);
  });
});

/** The caption that follows another one, when the page shows the moment at which the last move begins. */
async function tellAtMove(moves: string, isFile = false): Promise<string> {
  const end = { ...(await narrateMoves(moves)), playback: undefined };
  const { index = 0, atUs = 0 } = end.view.move ?? {};
  const file = {
    name: 'moves',
    format: 'a timeline',
    origin: 'simulator',
    names: {},
    invariants: ['election-safety'],
    isPartial: false,
  } as const;
  const clock = { ...end.clock, nowUs: atUs, ...(isFile && { file }) };
  const held = { caption: { text: 'Earlier news.', why: [], holds: () => true }, sinceMs: 0, shown: end };
  expect(holdCaption(held, end, 1).caption.text).toBe(captionOf(end).text);
  return holdCaption(held, { ...end, clock, view: end.timeline.viewAfter(index), shownUs: atUs }, 1).caption.text;
}

describe('A caption by hand', () => {
  it('stays only until the receiver has decided', async () => {
    expect(await tellAtMove('x=1; deliver 5>1')).toBe('Earlier news.');
  });

  it('does not stay below a new headline', async () => {
    const end = { ...(await narrateMoves('timeout 1; deliver all; x=1; deliver 1>2')), playback: undefined };
    const at = (index: number): typeof end => {
      const view = end.timeline.viewAfter(index);
      return { ...end, view, shownUs: view.atUs };
    };
    const timeout = end.timeline.outline.actions.at(1)?.index ?? 0;
    const held = holdCaption(undefined, at(timeout - 1), 0);
    const reacting = at(end.view.move?.index ?? 0);
    expect(held.caption.text).toContain('Messages now wait for you');
    expect(holdCaption(held, reacting, 1).caption.text).toBe(captionOf(reacting).text);
  });

  it('waits for nothing at the end of a file', async () => {
    expect(await tellAtMove('kill 5', true)).toBe('n5 is down, but its disk stays.');
  });
});
