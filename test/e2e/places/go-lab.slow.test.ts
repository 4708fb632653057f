import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { RunningCommand } from '../../cli/run-whitewater.ts';
import { hasGo, NO_GO, subjectWith, writeFolder } from '../../exam/go-lab/labs.ts';
import { secondVote } from '../../exam/go-lab/mistakes.ts';
import { FEW_FRAMES_MS } from '../support/browser.ts';
import { verdictOf } from '../support/build-editor.ts';
import { getEvents, openPlayground, waitForStatus } from '../support/playground.ts';

it('a failure of a Go lab continues in the workers of the page, with the events of Node.js', async ({ skip }) => {
  skip(!hasGo(), NO_GO);
  const [folder, out] = [writeFolder(subjectWith(secondVote.edits)), writeFolder({})];
  const flags = ['--watch', '--no-open', '--json', '--only', secondVote.scenario, '--out', out];
  const command = new RunningCommand(['test', folder, ...flags]);
  onTestFinished(async () => void (await command.end()));
  const { file } = await command.waitForFact('result');
  const saved = readFileSync(String(file), 'utf8').trimEnd().split('\n').slice(1, -1);
  const { atUs } = JSON.parse(saved.at(-1) ?? '') as { atUs: number };

  const path = String((await command.waitForFact('listening'))['page']);
  const { page, pageErrors } = await openPlayground({ path, reducedMotion: 'reduce', frameMs: FEW_FRAMES_MS });
  await verdictOf(page)
    .getByRole('heading', { name: /votes for/ })
    .waitFor();
  await page.getByRole('button', { name: 'Continue from here' }).click();
  await waitForStatus(
    page,
    'the replay has ended',
    ({ clock }) => clock.program !== undefined && clock.replay === undefined && clock.nowUs >= atUs,
  );

  const events = (await getEvents(page)).filter((event) => event.actor !== 'c1' && event.atUs <= atUs);
  expect(events.map((event) => JSON.stringify(event))).toEqual(saved);
  const names = await Promise.all(page.workers().map((worker) => worker.evaluate(() => self.name).catch(() => '')));
  expect(names).toEqual(expect.arrayContaining(['n1', 'n2', 'n3']));
  expect(pageErrors).toEqual([]);
});
