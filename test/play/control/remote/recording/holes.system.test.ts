import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { HAS_HOLE } from '../../../../../src/play/control/remote/recording/holes.ts';
import { noteUsedSecret } from '../../../../../src/play/control/remote/recording/page-secrets.ts';
import { RecordingCipher } from '../../../../../src/play/control/remote/recording/recording-format.ts';
import { RecordingList } from '../../../../../src/play/control/remote/recording/recording-list.ts';
import { exportShown, openInPage, shownOf, verdictInPage } from '../../../../support/reopened.ts';
import { failOver, listActions, startLesson } from './lesson.ts';
import { type MemoryRecordings, skipYields, type StoredRecording } from './memory-recordings.ts';

const BLIND_SPOT = /heard too few nodes/;
const cipher = RecordingCipher.derive('secret');

beforeEach(() => {
  vi.useFakeTimers();
  skipYields();
  noteUsedSecret('secret', false);
});
afterEach(() => void vi.useRealTimers());

function findOnly(browser: MemoryRecordings): StoredRecording & { readonly id: string } {
  const [[id, stored] = expect.unreachable()] = browser.stored;
  return Object.assign(stored, { id });
}

async function openEntry(browser: MemoryRecordings) {
  const control = await new RecordingList(browser.openPage()).open(findOnly(browser).id, 'Lesson');
  return { ...shownOf(control), remark: (await control.status()).clock.file?.remark };
}

it.each(['this release', '2.0.0'])(
  'whichever part is missing or damaged, a recording of %s keeps the others and has a blind spot',
  async (release) => {
    const { pass, open, browser } = startLesson(failOver);
    const first = await open();
    await pass(5_000);
    await first.close();
    const stored = findOnly(browser);
    const head = cipher.openHead(stored.head) ?? expect.unreachable();
    if (release === '2.0.0') stored.head = cipher.sealHead({ ...head, partRanges: undefined }, false);
    const whole = await openEntry(browser);
    expect(whole.remark).toBeUndefined();
    expect(exportShown(whole, 'markdown')).not.toMatch(BLIND_SPOT);
    expect(stored.parts.size).toBeGreaterThan(5);

    for (const [number, part] of new Map(stored.parts)) {
      const lost = cipher.openPart(part) ?? expect.unreachable();
      const isLast = number === head.nextPart - 1;
      if (number % 2 === 0) stored.parts.delete(number);
      else stored.parts.set(number, part.slice(1));
      const entry = await openEntry(browser);
      stored.parts.set(number, part);
      expect(entry.remark).toBe(HAS_HOLE);
      const countSent = ({ timeline }: typeof whole) =>
        timeline.slice().filter(({ event }) => event.type === 'message-sent').length;
      const lostSent = lost.filter(({ timed }) => timed.event.type === 'message-sent').length;
      expect(countSent(entry)).toBe(countSent(whole) - lostSent);
      const inHole = entry.timeline.viewAfter(entry.timeline.indexAt(lost.at(-1)?.timed.atUs ?? 0));
      expect(inHole.leadership.state, `part ${number}`).toBe('unknown');
      const reopened = await openInPage(exportShown(entry, 'ndjson'));
      expect(verdictInPage(reopened)).toBe('none');
      if (!isLast) expect(exportShown(reopened, 'markdown'), `part ${number}`).toMatch(BLIND_SPOT);
    }
  },
);

it('thinned heartbeats are no hole, and a lost part among them is one that ends at the next return', async () => {
  const { pass, open, browser } = startLesson((run) => {
    run.wait(2_000);
    failOver(run);
  });
  const first = await open();
  await pass(40_000);
  await first.close();
  expect((await openEntry(browser)).remark).toBeUndefined();
  const { parts, head } = findOnly(browser);
  expect(cipher.openHead(head)?.sizeBytes).toBe([...parts.values()].reduce((sum, { length }) => sum + length, 0));
  const hasKill = (part: Uint8Array) =>
    listActions(cipher.openPart(part)?.map(({ timed }) => timed) ?? []).includes('kill');
  parts.delete([...parts].find(([, part]) => hasKill(part))?.[0] ?? expect.unreachable());

  const second = await open();
  await pass(2_000);
  expect(second.notices.map(({ message }) => message)).toEqual([HAS_HOLE]);
  const { timeline } = second;
  const stateAt = (atUs: number) => timeline.viewAfter(timeline.indexAt(atUs)).leadership.state;
  expect([stateAt(3_000_000), timeline.view.leadership.state]).toEqual(['unknown', 'leader']);
  expect(timeline.slice().find(({ event }) => event.type === 'state-report')?.atUs).toBeLessThan(500_000);
  await second.close();
  expect((await openEntry(browser)).remark).toBe(HAS_HOLE);
});

it('a page says at once that the browser has deleted its recording, and the report after a reload has a blind spot', async () => {
  const { pass, open, browser } = startLesson(failOver);
  const first = await open();
  await pass(4_000);
  browser.stored.clear();
  await pass(3_000);
  expect(first.notices.map(({ message }) => message)).toEqual([expect.stringContaining('The browser has deleted')]);
  await first.close();
  const second = await open();
  await pass(2_000);
  expect(second.notices.map(({ message }) => message)).toEqual([HAS_HOLE]);
  const [summary] = second.write('markdown').split('```');
  expect(summary).toMatch(/For [78]\.\d+ s, the page heard too few nodes/);
});
