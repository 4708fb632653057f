import type { Page } from 'playwright-core';
import type { Run } from '../src/core/run/run.ts';
import { playRun } from '../src/core/sim/simulator.ts';
import { isIdle } from '../src/core/timeline/events/idle.ts';
import { RecordingCipher } from '../src/play/control/remote/recording/recording-format.ts';
import type { ListedRun } from '../src/play/control/run/run-list.ts';
import { TOKEN } from './adapter-cluster.ts';
import type { Inputs, TimeFeature } from './features-inputs.ts';
import { reloadPaused, waitUntilDrawn } from './page-probe.ts';
import { webStorage } from '../src/play/control/browser/stored-names.ts';

const RUNS = 20;
const RECORDINGS = 5;
const EVENTS_PER_PART = 2_000;

/** Times the panel Runs in a browser that holds the lesson many times. The larger input has the most runs that it can hold. */
export async function timeRuns(page: Page, { scale, lesson }: Inputs, time: TimeFeature): Promise<void> {
  await storeRuns(
    page,
    Array.from({ length: RUNS * scale }, () => lesson),
  );
  await storeRecordings(page, lesson, RECORDINGS * scale);
  await reloadPaused(page);
  const tab = page.getByRole('tab', { name: 'Runs' });
  await tab.waitFor();
  // Roles are slow to find among that many rows.
  const rows = page.locator('.runs .run-row');
  const run = rows.filter({ hasText: /^Lesson/ }).first();
  const recording = rows.filter({ hasText: /^Recording/ }).first();
  await time(`list ${RUNS} runs and ${RECORDINGS} recordings in Runs`, async () => {
    await tab.click();
    await rows.nth((RUNS + RECORDINGS) * scale - 1).waitFor();
    await waitUntilDrawn(page);
  });
  await time('delete one of those runs', async () => {
    const count = await rows.count();
    await run.locator('[aria-haspopup=menu]').click();
    await page.locator('[role=menuitem]', { hasText: 'Delete' }).click();
    await rows.nth(count - 1).waitFor({ state: 'detached' });
    await waitUntilDrawn(page);
  });
  await time('open one of those recordings', async () => {
    await recording.locator('button', { hasText: 'Open' }).click();
    await page.locator('.file-card').waitFor();
    await waitUntilDrawn(page);
  });
}

/** Runs lists them after the next reload, as `Lesson 0` and so on. */
export function storeRuns(page: Page, runs: readonly Run[]): Promise<void> {
  const records = runs.map((run, place): StoredRecord => {
    const sizeBytes = JSON.stringify(run).length;
    const record: Omit<ListedRun, 'id'> = { name: `Lesson ${place}`, savedMs: Date.now(), sizeBytes, run };
    return [`run-${place}`, record];
  });
  return putRecords(page, 'runs', records);
}

/** The recordings are of a cluster whose token the tab knows. Like real ones, they lack old heartbeats. */
async function storeRecordings(page: Page, run: Run, count: number): Promise<void> {
  const cipher = RecordingCipher.derive(TOKEN);
  const events = playRun(run)
    .filter(({ event }) => !isIdle(event))
    .map((timed, index) => ({ index, timed }));
  const parts = Array.from({ length: Math.ceil(events.length / EVENTS_PER_PART) }, (_, part) =>
    cipher.sealPart(events.slice(part * EVENTS_PER_PART, (part + 1) * EVENTS_PER_PART)),
  );
  const { config, untilUs } = run;
  const sizes = { nextPart: parts.length, nextIndex: events.length, count: events.length };
  const records = Array.from({ length: count }, (_, place): readonly StoredRecord[] => {
    const originUs = Date.now() * 1_000 - (place + 1) * untilUs;
    const head = { identity: 'lesson', config, originUs, untilUs, thinnedUntilUs: untilUs, attachments: 1, ...sizes };
    return [
      [`head/${place}`, cipher.sealHead(head, true)],
      ...parts.map((sealed, part) => [`part/${place}/${part}`, sealed] as const),
    ];
  });
  await putRecords(page, 'recordings', records.flat());
  await page.evaluate(([key, token]) => sessionStorage.setItem(key, token), [
    webStorage.token('lesson').key,
    TOKEN,
  ] as const);
}

type StoredRecord = readonly [key: string, value: unknown];

/** Writes to one of the page's databases, which has one store of the same name. */
function putRecords(page: Page, name: string, records: readonly StoredRecord[]): Promise<void> {
  return page.evaluate(
    ([store, entries]) =>
      new Promise<void>((resolve, reject) => {
        const opening = indexedDB.open(`whitewater/${store}`);
        opening.addEventListener('upgradeneeded', () => opening.result.createObjectStore(store));
        opening.addEventListener('error', () => reject(new Error(`The ${store} cannot be opened.`)));
        opening.addEventListener('success', () => {
          const writing = opening.result.transaction(store, 'readwrite');
          for (const [key, value] of entries) writing.objectStore(store).put(value, key);
          writing.addEventListener('complete', () => resolve());
          writing.addEventListener('abort', () => reject(new Error(`The ${store} cannot be stored.`)));
          opening.result.close();
        });
      }),
    [name, records] as const,
  );
}
