import { expect, it } from 'vitest';
import { readFacts } from '../../src/play/narration/episodes/shared-episodes.ts';
import type { Fact } from '../../src/play/narration/facts/fact.ts';
import { captionOf } from '../../src/play/narration/moment/caption.ts';
import { headlineOf } from '../../src/play/narration/moment/headline.ts';
import { explainCaption, listEvidence } from '../../src/play/narration/moment/why-words.ts';
import { hasCommittedNoOp, PacedPage } from '../support/paced-page.ts';
import { printReport, reportOn } from '../support/reported.ts';

/** The commands of each scenario, and the facts without which it has not happened. `+300` plays 300 virtual ms. n5 leads first. */
const scenarios: Readonly<Record<string, readonly [steps: string, ...Fact['type'][]]>> = {
  election: ['kill 5; +700', 'campaign', 'election', 'outage'],
  'split-vote': ['kill 5; timeout 1; timeout 2; timeout 3; +900', 'split-vote', 'election'],
  'returning-node': ['split 1 2 | 3 4 5; +500; x=6 on 5; +500; heal; +1500', 'step-down', 'election', 'catch-up'],
  'two-leaders': ['isolate 5; +600; x=7 on 5; +100; x=8; +400; heal; +900', 'step-down', 'overwrite'],
  'late-commit': ['kill 1 2 3; +50; b=2; +4200; revive all; +900', 'late-commit'],
  'retry-at-a-new-leader': [
    'elections manual; split 4 5 | 1 2 3; +50; x=1; +150; kill 5; heal; timeout 4; +1000',
    'retry',
  ],
  'retry-at-a-slow-leader': ['disk 800; +50; append y 7; +1500', 'retry'],
  'log-repair': [
    'isolate 5; x=1 on 5; +50; kill 5; +1000; y=2; +300; heal; +50; revive 5; +900',
    'truncation',
    'catch-up',
  ],
  read: ['x=8; +400; get x; +400; get y via stale on 2; +300', 'outcome'],
  snapshot: ['kill 3; +50; x=1; +400; snapshot 5; +300; revive 3; +700', 'snapshot', 'snapshot-install'],
  'joint-configuration': ['members 3 4 5 joint; +400; leave; +1200', 'configuration'],
  'leader-removes-itself': ['remove 5; +1200', 'configuration', 'step-down', 'election'],
  'restart-of-all': ['x=5; +400; kill all; +300; revive all; +1000', 'restart-of-all', 'recovery'],
  'overlapping-writes': ['x=5; +25; y=6; +25; z=7; +900', 'outcome'],
};

/** Plays at the speed Auto. `caption` is that of a pause at each moment, and `announced` the paced one that a screen reader gets. */
async function transcribe(page: PacedPage, steps: string): Promise<string> {
  const lines: string[] = [];
  const said = new Map<string, string>();
  const startMs = page.nowMs;
  const look = (): void => {
    const { shown, captions, nowMs } = page;
    const time = `${(shown.shownUs / 1_000).toFixed(0).padStart(5)} ms ${((nowMs - startMs) / 1_000).toFixed(1).padStart(5)} s`;
    const say = (place: string, text = ''): boolean => {
      if (said.get(place) === text) return false;
      said.set(place, text);
      lines.push(`${time}  ${place.padEnd(9)}  ${text}`);
      return true;
    };
    const explain = (caption: ReturnType<typeof captionOf>): void => {
      if (said.has(caption.text)) return;
      said.set(caption.text, '');
      const indent = ' '.repeat(time.length + 4);
      lines.push(...explainCaption(caption, shown).map((reason) => `${indent}why      ${reason}`));
      lines.push(...listEvidence(caption, shown).map((event) => `${indent}event    ${event}`));
    };
    const [caption, paced] = [captionOf(shown), captions.at(-1)?.caption];
    say('headline', headlineOf(shown).title);
    if (say('caption', caption.text)) explain(caption);
    if (paced !== undefined && say('announced', paced.text)) explain(paced);
  };
  for (const step of steps.split('; ')) {
    if (step.startsWith('+')) {
      const untilUs = page.shown.shownUs + Number(step) * 1_000;
      await page.playUntil(({ shownUs }) => {
        look();
        return shownUs >= untilUs;
      });
    } else {
      lines.push(`> ${step}`);
      await page.type(step);
    }
  }
  return `${lines.join('\n')}\n\n${printReport(reportOn(await page.cluster.run()).report)}`;
}

it.each(Object.entries(scenarios))('the scenario %s is told as recorded', async (name, [steps, ...types]) => {
  const page = await PacedPage.open(77);
  page.frameMs = 50;
  await page.playUntil(hasCommittedNoOp);
  await page.play(2_000);
  const before = readFacts(page.shown).length;
  await expect(await transcribe(page, steps)).toMatchFileSnapshot(`scenarios/${name}.txt`);
  expect(
    readFacts(page.shown)
      .slice(before)
      .map(({ type }) => type),
  ).toEqual(expect.arrayContaining(types));
});
