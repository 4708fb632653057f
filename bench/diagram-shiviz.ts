import type { Browser } from 'playwright-core';
import { Simulator } from '../src/core/sim/simulator.ts';
import { eventKinds } from '../src/core/timeline/describe/describe.ts';
import { exportTimeline } from '../src/play/reports/formats.ts';
import { defaultRunConfig } from '../src/core/timeline/run/run.ts';
import { Timeline } from '../src/core/timeline/timeline.ts';
import { openPage, waitForDiagram, watchDiagram } from './page-probe.ts';
import { median, type Report } from './report.ts';

const EVENTS = 5_000;
/** The largest share of ShiViz' time. */
const LIMIT = 1 / 20;
const LOADS = 3;

/**
 * Measures how long a log of 5,000 events takes from the file to the diagram. If SHIVIZ names a folder with ShiViz' public
 * repository, the same log is drawn there too, in turn.
 */
export async function measureShivizLog(browser: Browser, url: string, report: Report): Promise<void> {
  const log = createLog();
  const shiviz = process.env['SHIVIZ'];
  const times = { ours: [] as number[], theirs: [] as number[] };
  for (let load = 0; load < LOADS; load += 1) {
    times.ours.push(await drawHere(browser, url, log));
    if (shiviz !== undefined) times.theirs.push(await drawInShiviz(browser, shiviz, log));
  }
  const ours = median(times.ours);
  report(`a log of ${EVENTS} events, from the file to the diagram, median of ${LOADS}`, ours, 'ms');
  if (shiviz === undefined) return;
  const theirs = median(times.theirs);
  report(`the same log in ShiViz, median of ${LOADS}`, theirs, 'ms');
  report('our time / limit', ours / theirs / LIMIT, 'ratio');
}

function createLog(): string {
  const simulator = new Simulator({ seed: 1, config: defaultRunConfig });
  const timeline = new Timeline(defaultRunConfig);
  while (timeline.length < EVENTS) {
    simulator.advance(simulator.nowUs + 10_000);
    timeline.append(simulator.takeEvents());
  }
  const filter = { heartbeats: true, kinds: eventKinds.map(({ id }) => id) };
  const pieces = [...exportTimeline(timeline, { format: 'shiviz', seed: 1, filter })];
  const lines = pieces
    .map(({ text }) => text)
    .join('')
    .trimStart()
    .split('\n');
  return lines.slice(0, 2 * EVENTS).join('\n');
}

/** Resolves to the time from the choice of the file to its picture, milliseconds. */
async function drawHere(browser: Browser, url: string, log: string): Promise<number> {
  const { page } = await openPage(browser, url);
  await page.evaluate(() => whitewater.pause());
  await watchDiagram(page);
  await page.getByRole('button', { name: 'Time tools' }).click();
  // With `--against`, an older page has the button beside that menu.
  await page.getByRole('button', { name: 'Maximise the diagram' }).click();
  await page.locator('.diagram-lanes[data-detailed]').waitFor();
  await waitForDiagram(page);
  await page.evaluate(() => {
    document.querySelector('input[type="file"]')?.addEventListener('change', () => performance.mark('chosen'));
  });
  const choosing = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Open file' }).click();
  const chooser = await choosing;
  // A person takes longer to choose a file than the page to load its readers.
  await page.waitForLoadState('networkidle');
  await chooser.setFiles({ name: 'run.log', mimeType: 'text/plain', buffer: Buffer.from(log) });
  await page.getByRole('region', { name: 'Opened file' }).waitFor();
  const drawnMs = await waitForDiagram(page);
  const chosenMs = await page.evaluate(() => performance.getEntriesByName('chosen')[0]?.startTime ?? NaN);
  await page.context().close();
  return drawnMs - chosenMs;
}

async function drawInShiviz(browser: Browser, folder: string, log: string): Promise<number> {
  const page = await browser.newPage();
  await page.goto(`file://${folder}/index.html`);
  const lastedMs = await page.evaluate(async (text) => {
    const input = document.querySelector<HTMLTextAreaElement>('#input');
    const parser = document.querySelector<HTMLInputElement>('#parser');
    const button = document.querySelector<HTMLButtonElement>('#visualize');
    if (input === null || parser === null || button === null) throw new Error('SHIVIZ names no folder with ShiViz.');
    input.value = text;
    parser.value = String.raw`(?<event>.*)\n(?<host>\S*) (?<clock>{.*})`;
    button.disabled = false;
    const startedMs = performance.now();
    button.click();
    await new Promise(requestAnimationFrame);
    await new Promise(requestAnimationFrame);
    if (document.querySelector('#vizContainer svg') === null) {
      throw new Error(`ShiViz drew nothing. ${document.querySelector('#errorbox')?.textContent ?? ''}`);
    }
    return performance.now() - startedMs;
  }, log);
  await page.close();
  return lastedMs;
}
