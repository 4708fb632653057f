// The steps that show something in place of the cluster or beside it: a link, a file, a challenge, a run of Lab, an entry of Runs.
import type { Page } from 'playwright-core';
import { below, type Random } from '../../../src/core/raft/random.ts';
import { formatRun } from '../../../src/core/run-input/run-file.ts';
import { newClusterConfig, type Run, RUN_VERSION } from '../../../src/core/run/run.ts';
import { encodeLink, encodeStory } from '../../../src/play/control/run/run-link.ts';
import { root } from '../../../scripts/root.mjs';
import { eventually } from '../../support/eventually.ts';
import { goToPlace } from '../support/playground.ts';
import type { Choice, Person, Step } from './person.ts';
import { pick } from './pick.ts';
import type { Tab } from './tab.ts';

const HOMEWORK_TITLE = 'A rival';
/** One move solves it, so that random moves often do. */
const HOMEWORK = `title: ${HOMEWORK_TITLE}
summary: Make two nodes lead at once.
seed: 41
config: { nodes: 5 }
start: |
  timeout 1
  until committed 1 on all
goal: two leaders
`;
const CHALLENGES = ['Two leaders', 'A lost write'];

export function listOpeningChoices(random: Random, person: Person): readonly Choice[] {
  const { tab, site, work } = person;
  const { sight } = tab;
  if (sight.type === 'away' || tab.isOutdated) return [];
  const isBeside = sight.type === 'file' || (sight.type === 'simulated' && (site.isReal || sight.look.isBeside));
  const goBack = isBeside && step('click Back to my cluster', () => tab.returnToCluster());
  // A day on host has fewer steps, and most of them belong to the real cluster.
  const back: Choice = [sight.type === 'file' || site.isReal ? 40 : 3, goBack];
  if (!person.isServed) return [back];
  const attempt = sight.type === 'simulated' ? sight.look.attempt : undefined;
  const run = makeRun(work.nextValue);
  const challenge = pick(random, CHALLENGES) ?? '';
  const place = below(random, 100);
  return [
    back,
    [2, step('paste a link', () => pasteLink(tab, encodeLink(run, { moment: { atUs: run.untilUs } })))],
    [2, !attempt?.title.endsWith(HOMEWORK_TITLE) && step('paste the link of homework', () => openHomework(tab))],
    [1, step('open a run file', () => openRunFile(tab, run))],
    [1, step('open a timeline file', () => openTimelineFile(tab))],
    [2, step(`click the challenge ${challenge}`, () => openChallenge(tab, challenge))],
    [attempt?.isSolved === true ? 10 : 3, attempt && step('click Start again', () => startAgain(tab))],
    [1, step('watch a run of Lab', () => watchLab(tab))],
    [2, sight.type !== 'file' && step(`open the entry at ${place} % of Runs`, () => openEntry(tab, place))],
  ];
}

function step(name: string, perform: Step['perform']): Step {
  return { name, kind: 'opens', perform };
}

/** Another person's run, with one write. */
function makeRun(seed: number): Run {
  const operation = { type: 'set', key: 'a', value: 'theirs' } as const;
  return {
    format: 'whitewater-run',
    version: RUN_VERSION,
    seed,
    config: { ...newClusterConfig, nodes: 3 },
    actions: [{ atUs: 500_000, action: { type: 'request', client: 'c1', requestId: 'r1', operation } }],
    untilUs: 800_000,
  };
}

function pasteLink(tab: Tab, link = ''): Promise<void> {
  return tab.switchCluster(() => tab.page.evaluate((hash) => (location.hash = hash), link));
}

async function openHomework(tab: Tab): Promise<void> {
  await pasteLink(tab, encodeStory(HOMEWORK));
  await waitForCard(tab.page, HOMEWORK_TITLE);
}

async function openRunFile({ page }: Tab, run: Run): Promise<void> {
  const file = { name: 'theirs.run.json', mimeType: 'application/json', buffer: Buffer.from(formatRun(run)) };
  await page.getByLabel('Open file', { exact: true }).setInputFiles(file);
  await eventually('the file plays', () =>
    page.evaluate(async (wanted) => {
      const { seed, clock } = await whitewater.status();
      return (seed === wanted && clock.playing) || undefined;
    }, run.seed),
  );
  await page.evaluate((ms) => whitewater.advanceTo(ms), run.untilUs / 1_000);
}

function openTimelineFile(tab: Tab): Promise<void> {
  const input = tab.page.getByLabel('Open file', { exact: true });
  return tab.switchCluster(() => input.setInputFiles(`${root}public/samples/leader-fails.raft.ndjson`));
}

async function openChallenge({ page }: Tab, title: string): Promise<void> {
  await goToPlace(page, 'Learn');
  await page.locator('.ladder').getByText(title, { exact: true }).click();
  await page.locator('.ladder').waitFor({ state: 'hidden' });
  await waitForCard(page, title);
}

async function startAgain(tab: Tab): Promise<void> {
  const card = tab.page.locator('.challenge');
  await tab.switchCluster(() => card.getByRole('button', { name: 'Start again' }).click());
  await card
    .locator('.challenge-foot')
    .getByText(/^(0|No) moves/)
    .waitFor();
}

function waitForCard(page: Page, title: string): Promise<void> {
  return page.locator(`.challenge[aria-label$="${title}"]`).waitFor();
}

async function watchLab(tab: Tab): Promise<void> {
  await goToPlace(tab.page, 'Lab');
  await tab.switchCluster(() => tab.page.getByRole('button', { name: 'Watch a typical run' }).first().click());
}

/** Does nothing if Runs has no other entry. */
async function openEntry(tab: Tab, percent: number): Promise<void> {
  const entries = await tab.listEntries();
  await entries[Math.floor((entries.length * percent) / 100)]?.open();
}
