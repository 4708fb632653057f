import { beforeEach, describe, expect, it } from 'vitest';
import { captionOf } from '../../../../src/narration/moment/caption.ts';
import { CAPTION_HOLD_MS, type HeldCaption, holdCaption } from '../../../../src/ui/views/stage/word-pace.ts';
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

  it('goes at once when the past plays', () => {
    page.playground.actions.playback.watch({ fromUs: 0, speed: 'auto' });
    expect(textAt(1)).toBe(captionOf(page.shown).text);
  });
});
