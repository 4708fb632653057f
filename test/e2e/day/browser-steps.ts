// What a person does with the browser itself: reloads, Back, tabs, and a night with all of them closed.
import { chance, type Random } from '../../../src/core/raft/random.ts';
import { decodeLink } from '../../../src/play/control/run/run-link.ts';
import { eventually } from '../../support/eventually.ts';
import { goToPlace, waitForStatus } from '../support/playground.ts';
import { describeWork, readExport } from './find-work.ts';
import type { Choice, Person, Step } from './person.ts';
import { pick } from './pick.ts';
import { OTHER_SITE, type Tab } from './tab.ts';
import { listRunMarks } from './work-list.ts';

const MAX_TABS = 3;
const DAY_S = 86_400;

export function listBrowserChoices(random: Random, person: Person): readonly Choice[] {
  const { site, tab, tabs, isServed } = person;
  const isHasty = chance(random, 0.15);
  const other = pick(random, tabs.slice(0, -1));
  const isAway = tab.sight.type === 'away';
  const step = (name: string, perform: Step['perform']): Step => ({ name, kind: 'opens', perform });
  const leaving = (name: string, perform: Step['perform']): Step => step(isHasty ? `${name}, in haste` : name, perform);
  const nameOf = (one: Tab): string => `tab ${person.numberOf(one)}`;
  // Without the site, the person keeps the tab that still shows its cluster.
  const canLeave = site.isServed;
  return [
    [isAway ? 0 : 8, isServed && leaving('reload', () => reload(person, isHasty))],
    [isAway ? 0 : 2, isServed && leaving('go to another site', () => leaveSite(person, isHasty))],
    [isAway ? 20 : 2, isServed && leaving('go Back', () => goBack(person, isHasty))],
    [4, canLeave && tabs.length < MAX_TABS && step('open another tab', () => person.openTab())],
    [3, canLeave && other && step(`switch to ${nameOf(other)}`, () => person.bringToFront(other))],
    [4, canLeave && other && leaving(`close ${nameOf(other)}, which is behind`, () => person.closeTab(other, isHasty))],
    [4, canLeave && leaving(`close ${nameOf(tab)}, and open a new one`, () => reopen(person, [tab], isHasty, 0))],
    [2, canLeave && leaving('close all tabs, and return the next day', () => reopen(person, tabs, isHasty, DAY_S))],
  ];
}

async function reload(person: Person, isHasty: boolean): Promise<void> {
  const { tab, work, site } = person;
  await work.leave(tab, isHasty);
  const shown = tab.sight.type === 'simulated' && !site.isReal ? listRunMarks(tab.sight.look.run) : [];
  await tab.page.reload();
  await person.arrive();
  await requireShown(person, shown);
}

async function leaveSite({ tab, work }: Person, isHasty: boolean): Promise<void> {
  await work.leave(tab, isHasty);
  await tab.page.goto(OTHER_SITE);
}

/** Back can lead to another site, to another place, or to an earlier link. */
async function goBack(person: Person, isHasty: boolean): Promise<void> {
  const { tab, work } = person;
  const { page } = tab;
  await work.leave(tab, isHasty);
  const loadedMs = await page.evaluate(() => performance.timeOrigin);
  const readPair = (): Promise<unknown> => page.evaluate(() => (history.state as { pair?: number } | null)?.pair);
  const pair = await readPair();
  await page.goBack();
  // A dialog leaves a second entry in the history, which the page then passes by itself.
  await eventually('Back has ended', async () => pair === undefined || (await readPair()) !== pair || undefined);
  if (page.url() === OTHER_SITE) await page.goForward();
  if ((await page.evaluate(() => performance.timeOrigin)) !== loadedMs) await person.arrive();
  if (/#\/|\?lab/.test(page.url())) await goToPlace(page, 'Play');
  const linked = decodeLink(new URL(page.url()).hash);
  if (linked !== undefined && 'run' in linked) {
    await waitForStatus(page, 'the earlier link is shown', ({ seed }) => seed === linked.run.seed);
  }
  await requireShown(person, []);
}

async function reopen(person: Person, closed: readonly Tab[], isHasty: boolean, afterS: number): Promise<void> {
  for (const tab of closed) await person.closeTab(tab, isHasty);
  await person.stepClock(afterS);
  person.site.stepClocks?.(afterS);
  await person.openTab();
}

/**
 * A tab that returns must go on with its run or its timeline. Runs would also have the work of one that began anew, so the search at the
 * end of the day cannot tell.
 */
async function requireShown({ tab, work }: Person, inRun: readonly string[]): Promise<void> {
  const marks = (await tab.findSightType()) === 'real' ? tab.recorded : inRun;
  const expected = work.listKept().filter(({ mark }) => marks.includes(mark));
  if (expected.length === 0) return;
  const exported = await readExport(tab);
  const missing = expected.filter(({ mark }) => !exported.includes(mark));
  if (missing.length > 0) throw new Error(`The tab has returned without this work.\n${describeWork(missing)}`);
}
