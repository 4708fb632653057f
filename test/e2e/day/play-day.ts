// Plays a person's day in the browser at random: in the playground, or on the page of `whitewater host`. After each step the screen
// must agree with the nodes, and at the end the person must find all their work. A seed fixes the choices but not their timing, so a
// second play can differ where a clock has run or a real node has won an election.
import { expect } from 'vitest';
import { errorMessage } from '../../../src/core/base/errors.ts';
import { chance, createRandom, type Random } from '../../../src/core/raft/random.ts';
import { eventually, WAIT_MS } from '../../support/eventually.ts';
import { getRun } from '../support/playground.ts';
import { listBrowserChoices } from './browser-steps.ts';
import { findAllWork } from './find-work.ts';
import { listOpeningChoices } from './opening-steps.ts';
import { Person, type Site, type Step } from './person.ts';
import { compareWhenDrawn } from './simulated/compare.ts';
import type { Look } from './simulated/drawn-state.ts';
import { listSimulatedChoices, wait } from './simulated/steps.ts';
import { pickByWeight } from './pick.ts';
import type { Tab } from './tab.ts';
import { listRunMarks } from './work-list.ts';

/** A day takes under a minute, and several on a busy machine. */
export const DAY_TIMEOUT_MS = 10 * WAIT_MS;

/** Throws at the first difference, console error or lost work, with the seed and the steps. */
export async function playDay(site: Site, seed: number, stepCount: number): Promise<void> {
  const person = new Person(site, seed);
  const steps: Step[] = [];
  const play = async (step: Step): Promise<void> => {
    steps.push(step);
    person.work.step = steps.length;
    await step.perform(person);
    await lookAfter(step, person);
    expect(person.errors).toEqual([]);
  };
  try {
    await play({ name: 'open the page', kind: 'opens', perform: () => person.openTab() });
    while (steps.length < stepCount) {
      // Each step has its own random numbers, so that one other choice does not change all later ones.
      await play(chooseStep(createRandom(seed, `step ${steps.length}`), person, steps.at(-1)));
    }
    for (let step = site.findClosingStep?.(person); step !== undefined; step = site.findClosingStep?.(person)) {
      await play(step);
    }
    if (site.review !== undefined) {
      await play({
        name: 'write from two pages, and read the report',
        kind: 'opens',
        perform: async () => site.review?.(person),
      });
    }
    steps.push({ name: 'look for all work', kind: 'looks', perform: findAllWork });
    await findAllWork(person);
    expect(person.errors).toEqual([]);
  } catch (error) {
    const { sight } = person.tabs.at(-1) ?? {};
    const lines = [
      `Seed ${seed}, step ${steps.length}: ${errorMessage(error)}`,
      ...steps.map(({ name }, place) => `${place + 1}. ${name}`),
      sight?.type === 'simulated' ? `The last run that agreed: ${JSON.stringify(sight.look.run)}` : '',
      site.notes ?? '',
    ];
    throw new Error(lines.join('\n').trim(), { cause: error });
  }
}

function chooseStep(random: Random, person: Person, last: Step | undefined): Step {
  const { site, tab } = person;
  const own = site.listChoices(random, person);
  if (!site.isAwake) return pickByWeight(random, own);
  // A simulated run needs further parts of the page.
  const sight = tab.sight.type === 'simulated' && person.isServed ? tab.sight : undefined;
  if (sight?.look.isLive === true && last?.kind === 'acts' && chance(random, 0.85)) return wait(random);
  const choices = [
    ...own,
    ...(sight === undefined ? [] : listSimulatedChoices(random, sight, person.work.nextValue)),
    ...listBrowserChoices(random, person),
    ...listOpeningChoices(random, person),
  ];
  // To leave a page takes long, and tests little if there is nothing to lose.
  const acts = choices.filter(([, step]) => step && step.kind === 'acts');
  return pickByWeight(random, last?.kind === 'opens' && acts.length > 0 && chance(random, 0.5) ? acts : choices);
}

/** An action in the past leads to the present of a branch, unless that shows the win of a challenge at once. */
async function waitForBranch({ page }: Tab, before: Look): Promise<void> {
  const earlier = listRunMarks(before.run);
  await eventually('the branch begins', async () => {
    if ((await page.locator('[aria-valuetext=live]').count()) > 0) return true;
    const marks = before.attempt === undefined ? [] : listRunMarks(await getRun(page));
    return marks.some((mark) => !earlier.includes(mark)) || undefined;
  });
}

/** Compares the screen with the nodes, and brings the list of work up to date. */
async function lookAfter({ kind }: Step, person: Person): Promise<void> {
  const { site, tab, work } = person;
  const before = tab.sight;
  const type = site.isAwake ? await tab.findSightType() : undefined;
  if (type === 'simulated') {
    const isSameRun = before.type === 'simulated' && kind !== 'opens';
    if (isSameRun && kind === 'acts' && !before.look.isLive) await waitForBranch(tab, before.look);
    const isAtEnd = isSameRun && (kind === 'waits' || (before.isAtEnd && (kind === 'acts' || kind === 'looks')));
    const sight = await compareWhenDrawn(tab.page, isAtEnd);
    tab.sight = sight;
    work.followRun(tab, kind, isSameRun ? before.look : undefined, sight.look);
  } else if (type !== undefined) tab.sight = { type };
  await site.check(person);
}
