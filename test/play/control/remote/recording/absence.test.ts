import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { markHoles } from '../../../../../src/play/control/remote/recording/holes.ts';
import { fold, initialView } from '../../../../../src/core/timeline/view/fold.ts';
import { isBroken, joinParts, nameMark } from '../../../../../src/ui/views/diagram/marks.ts';
import { summarizeWindow } from '../../../../../src/ui/views/diagram/describe-window.ts';
import { exportShown, openInPage } from '../../../../support/reopened.ts';
import type { Trouble } from '../oracle/situation.ts';
import type { TrueRun } from '../oracle/true-run.ts';
import { startLesson } from './lesson.ts';
import { skipYields } from './memory-recordings.ts';

beforeEach(() => {
  vi.useFakeTimers();
  skipYields();
});
afterEach(() => void vi.useRealTimers());

const listTitles = (report: string): string[] =>
  Array.from(report.matchAll(/^## \d+\. (.*)/gm), ([, title = '']) => title);
const findLine = (report: string, subject: string): string =>
  report.split('\n').find((line) => line.includes(`**${subject}`)) ?? '';

/** The page is closed after 2 seconds, and is back 4 seconds later. */
async function returnLater(play?: (run: TrueRun) => void, troubles?: readonly Trouble[]) {
  const lesson = startLesson(play, troubles);
  const first = await lesson.open();
  await lesson.pass(2_000);
  await first.close();
  await lesson.pass(4_000);
  const second = await lesson.open();
  await lesson.pass(1_000);
  return { ...lesson, first, second };
}

it('a reload is one quiet episode, one grey stretch and a blind spot, and blames no node', async () => {
  const { second } = await returnLater();
  const report = second.write('markdown');
  expect(listTitles(report)).toEqual(['The recording begins', 'The page was away']);
  expect(report).toMatch(/\._ It recorded nothing for 4\.\d+ s, so that time is a blind spot\.\n/);
  expect(findLine(report, 'Contact')).toMatch(/\* The page was away for 4\.\d+ s\.$/);
  expect(findLine(report, 'Outages')).toContain('cannot tell whether writes could commit while it was away');
  expect(report).not.toMatch(/unreachable|contact with/);
  expect(report).toMatch(/section Page\n {2}away :done, /);
  const html = second.write('html');
  expect(html.match(/<rect class="away"/g)).toHaveLength(1);
  expect(html).not.toContain('<text class="stop"');

  const { outline } = second.timeline;
  expect(outline.absences.map(({ fromUs, toUs }) => Math.floor((toUs - fromUs) / 1e6))).toEqual([4]);
  expect(joinParts(outline.actions).map((mark) => [nameMark(mark), isBroken(mark)])).toEqual([['Page away', false]]);
  expect(second.timeline.viewAfter(second.timeline.indexAt(4_000_000)).leadership.state).toBe('unknown');
});

it('two reloads in a row are two episodes, and the file gives the same report with the date of the first page', async () => {
  const { first, second, open, pass } = await returnLater();
  await second.close();
  await pass(1_000);
  const third = await open();
  await pass(1_000);
  const report = third.write('markdown');
  expect(listTitles(report).slice(1)).toEqual(['The page was away', 'The page was away']);
  expect(findLine(report, 'Contact')).toContain('The page was away twice');
  const { outline, view } = third.timeline;
  expect(summarizeWindow(outline, { fromUs: 0, toUs: view.atUs, follows: false }, view.atUs)).toContain(' 1 leader: ');
  const [date = 'no date'] = /\d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC/.exec(first.write('markdown')) ?? [];
  expect(report).toContain(date);
  const reopened = exportShown(await openInPage(third.write('ndjson')), 'markdown');
  expect(reopened).toContain(date);
  expect(listTitles(reopened)).toEqual(listTitles(report));
  expect(findLine(reopened, 'Contact')).toBe(findLine(report, 'Contact'));
});

it('a node that was killed meanwhile has its own episode, and is down for an unknown time', async () => {
  const { second } = await returnLater((run) => {
    run.wait(4_000);
    run.act({ type: 'kill', node: run.followers[1] ?? '' });
  });
  const report = second.write('markdown');
  expect(listTitles(report).slice(1)).toEqual(['The page was away', expect.stringMatching(/^n\d is killed$/)]);
  expect(findLine(report, 'Faults')).toContain('down for an unknown time');
  expect(report).not.toMatch(/unreachable|too few nodes/);
});

it('a node that the page does not reach after its return is unreachable from then on', async () => {
  const { second, pass } = await returnLater(undefined, [{ type: 'closed', node: 'n3', fromMs: 5_000, toMs: 60_000 }]);
  await pass(9_000);
  const report = second.write('markdown');
  expect(findLine(report, 'Contact')).toMatch(
    /\* n\d was unreachable for the last 1\d\.\d+ s\..* The page was away for 4\./,
  );
  const last = [...second.timeline.outline.nodes.values()].map((spans) => spans.at(-1));
  expect(last.filter((span) => span?.isUnreachable === true && span.isAwaited !== true)).toHaveLength(1);
});

it('a hole that hides the return of the page is not told as its absence', async () => {
  const { timeline } = (await returnLater()).second;
  const indexed = timeline.slice().map((timed, index) => ({ timed, index }));
  const before = indexed.filter(({ timed }) => timed.atUs < 4_000_000);
  const after = indexed.filter(({ timed }) => timed.atUs > 7_000_000);
  const events = markHoles([...before, ...after], new Set([before.length - 1]), timeline.config);
  const view = fold(initialView(timeline.config), events);
  expect(
    fold(
      initialView(timeline.config),
      before.map(({ timed }) => timed),
    ).absence?.isOver,
  ).toBe(false);
  expect([view.absence, view.leadership.state]).toEqual([undefined, 'unknown']);
});
