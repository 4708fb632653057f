import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { HAS_HOLE } from '../../../../../src/play/control/remote/recording/holes.ts';
import { noteUsedSecret } from '../../../../../src/play/control/remote/recording/page-secrets.ts';
import { RecordingList } from '../../../../../src/play/control/remote/recording/recording-list.ts';
import type { TrueRun } from '../oracle/true-run.ts';
import { failOver, listActions, startLesson } from './lesson.ts';
import { skipYields } from './memory-recordings.ts';

const FULL = new DOMException('', 'QuotaExceededError');
const IS_FULL =
  'The browser’s storage is full. The page stores this timeline again when there is room. Until then, a reload or a closed tab can lose a part of it, so save it with Share and export. To make room, delete entries of Runs.';
const HAS_ROOM = 'The browser’s storage has room again. The page has stored what waited.';

beforeEach(() => {
  vi.useFakeTimers();
  skipYields();
});
afterEach(() => void vi.useRealTimers());

/** Another client writes twice, and the leader fails over, all between the seconds 2 and 6. */
function writeAndFailOver(run: TrueRun): void {
  run.wait(1_500);
  for (const key of ['a', 'b']) {
    run.act({ type: 'request', client: 'c1', requestId: key, operation: { type: 'set', key, value: '1' } });
    run.wait(300);
  }
  failOver(run);
}

const measureAbsenceS = (report: string): number => Number(/page was away for ([\d.]+) s/.exec(report)?.[1] ?? 0);

it('each time that a full storage has room again, the page stores all that it has seen meanwhile', async () => {
  const { pass, open, browser } = startLesson(writeAndFailOver);
  const first = await open();
  for (const failure of [FULL, undefined, FULL, undefined]) {
    browser.failure = failure;
    await pass(2_600);
  }
  expect(first.notices.map(({ message }) => message)).toEqual([IS_FULL, HAS_ROOM, IS_FULL, HAS_ROOM]);
  await first.close();
  const second = await open();
  await pass(500);
  expect(second.notices).toEqual([]);
  expect(second.write('markdown')).toContain('a=1 and b=1 were committed.');
  expect(listActions(second.timeline.slice()).slice(0, 2)).toEqual(['kill', 'revive']);
});

it('two reloads with a full storage lose nothing, and the tab keeps nothing once there is room', async () => {
  const { pass, open, browser } = startLesson(writeAndFailOver);
  const first = await open();
  await pass(1_000);
  browser.failure = FULL;
  await pass(6_000);
  const second = await first.reload();
  expect(measureAbsenceS(second.write('markdown'))).toBeLessThan(1);
  await pass(600);
  const third = await second.reload();
  await pass(600);
  expect(third.notices.map(({ message }) => message)).toEqual([IS_FULL]);
  expect(third.recordings.tail).toBeDefined();
  browser.failure = undefined;
  await pass(2_600);
  expect(third.recordings.tail).toBeUndefined();
  await third.close();
  expect((await open()).write('markdown')).toContain('a=1 and b=1 were committed.');
});

it.each([1_000, 0])(
  'what the tab cannot keep after %i ms with room is a blind spot, with named actions and counted writes',
  async (roomMs) => {
    const { pass, open, browser } = startLesson(writeAndFailOver);
    const first = await open();
    await pass(roomMs);
    browser.failure = FULL;
    browser.maxTailLength = 5_000;
    await pass(8_000 - roomMs);
    browser.failure = undefined;
    let page = first;
    // The second page reads the blind spot from the storage.
    for (const _ of [1, 2]) {
      page = await page.reload();
      await pass(1_000);
      const report = page.write('markdown');
      expect(page.notices.map(({ message }) => message)).toEqual([HAS_HOLE]);
      expect(page.timeline.outline.absences[0]?.fromUs).toBeGreaterThan(8_000_000);
      expect(report).toMatch(/For [78]\.\d+ s, the page heard too few nodes/);
      expect(report).not.toMatch(/page was away[^.]* [2-9]\.\d+ s/);
      expect(page.timeline.slice().filter(({ event, isLate }) => isLate && 'isPageAway' in event)).toEqual([]);
      expect(report).toContain('2 writes were committed.');
      expect(report).toMatch(/^## \d+\. .*n\d.* is killed/m);
      expect(page.timeline.view.leadership.state).toBe('leader');
    }
  },
);

it('a page that continues another recording stores the tail of the earlier one for Runs', async () => {
  const { pass, open, browser } = startLesson(failOver);
  noteUsedSecret('secret', false);
  browser.failure = FULL;
  const first = await open();
  await pass(4_000);
  first.recordings.leave();
  await first.page.dispose();
  browser.failure = undefined;
  const second = await open({ token: 'another', recordings: browser.openPage(first.recordings) });
  const entry = await new RecordingList(second.recordings).open(first.recordings.ownId ?? '', 'Lesson');
  expect(listActions(await entry.events())).toEqual(['kill', 'revive']);
  expect(second.recordings.tail).toBeUndefined();
});
