import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { playRun } from '../../../src/core/sim/simulator.ts';
import type { Run } from '../../../src/core/run/run.ts';
import { expected, readFixture } from '../../promises/fixtures.ts';
import { listReleasesWith } from '../../promises/releases.ts';
import {
  getEvents,
  getRun,
  getStatus,
  openPausedPlayground,
  openPlayground,
  reloadPage,
  runCommand,
  stopClock,
  toPlainData,
} from '../support/playground.ts';

// See test/promises/README.md.

/** Plays until that moment, and expects the keys on four nodes and no violation. */
async function expectKeysAt(page: Page, untilMs: number, keys = expected.pageKeys): Promise<void> {
  await page.evaluate((ms) => whitewater.advanceTo(ms), untilMs);
  const { nodes, clock } = await getStatus(page);
  // A violation stops the clock.
  expect(clock.nowUs).toBeGreaterThanOrEqual(untilMs * 1_000 - 1);
  expect(nodes.slice(0, 4).map(({ store }) => store)).toEqual(Array(4).fill(keys));
  expect(await page.getByText('Violated').count()).toBe(0);
}

async function expectRestored(page: Page, keys = expected.pageKeys): Promise<void> {
  await stopClock(page);
  await expectKeysAt(page, (await getStatus(page)).clock.nowUs / 1_000 + 1_500, keys);
  expect(toPlainData(playRun(await getRun(page)))).toEqual(await getEvents(page));
}

it('a cluster that is stored in the browser opens with its keys, on its own databases', async () => {
  const { page } = await openPausedPlayground({ storage: readFixture('browser-storage.json') });
  await expectRestored(page);
  expect(await page.evaluate(async () => (await indexedDB.databases()).map(({ name }) => name))).toContain(
    'whitewater/5b7b821d-1599-47b4-b7e0-20b1650a0d58/n1',
  );
});

it.each(listReleasesWith('browser-storage.json'))(
  'the cluster that $name stored in the browser opens with its keys, on its own databases',
  async (release) => {
    const { page, pageErrors } = await openPausedPlayground({ storage: release.read('browser-storage.json') });
    await expectRestored(page, release.expected.pageKeys);
    const databases = await page.evaluate(async () => (await indexedDB.databases()).map(({ name }) => name));
    expect(databases).toContain(release.expected.pageDatabase);
    expect(pageErrors).toEqual([]);
  },
);

it.each(listReleasesWith('moves-storage.json'))(
  'the moves by hand that $name stored in the browser open with their waiting messages',
  async (release) => {
    const { page } = await openPausedPlayground({ storage: release.read('moves-storage.json') });
    const { seed, config, actions } = JSON.parse(release.read('moves.run.json')) as Run;
    await expect.poll(() => getRun(page)).toMatchObject({ seed, config, actions });
    await expect.poll(async () => (await getStatus(page)).waiting).toMatchObject(release.expected.waiting);
  },
);

it.each(listReleasesWith('runs-storage.json'))(
  'the runs that $name saved in the browser are listed, and open',
  async (release) => {
    const { names, first } = release.expected.savedRuns;
    const { page } = await openPausedPlayground({ storage: release.read('runs-storage.json') });
    await runCommand(page, 'runs');
    for (const name of names) await page.getByText(name).first().waitFor();
    expect(await getRun(page)).not.toMatchObject(first);
    await page.getByRole('button', { name: 'Open', exact: true }).first().click();
    await expect.poll(() => getRun(page)).toMatchObject(first);
  },
);

it.each(listReleasesWith('deleted-storage.json'))(
  'the cluster that was deleted in $name stays deleted in a new tab',
  async (release) => {
    const storage = release.read('deleted-storage.json');
    // Without the note, the slot's journal still restores the cluster.
    const unnoted = await openPausedPlayground({ storage: storage.replace('whitewater.deleted-run/', 'unused/') });
    expect((await getRun(unnoted.page)).actions.map(({ action }) => action)).toContainEqual(
      release.expected.deletedAction,
    );
    const { page } = await openPausedPlayground({ storage });
    expect((await getRun(page)).actions).toEqual([]);
  },
);

it.each(listReleasesWith('browser-storage.json'))(
  'Build shows the code that $name stored in the browser',
  async (release) => {
    const { page } = await openPausedPlayground({ storage: release.read('browser-storage.json'), path: '#/build' });
    await page.getByText(release.expected.shownCode).first().waitFor();
  },
);

it('a cluster of version 1 whose run replays differently opens with its keys and no violation, also after a reload', async () => {
  // Seed 42 and five nodes: write x, remove n5, wait 2.5 s, write name. By the rules of version 1, n5 then disrupts the others.
  const storage = readFileSync(new URL('../../promises/version-1/browser-storage.json', import.meta.url), 'utf8');
  const { page, pageErrors } = await openPausedPlayground({ storage });
  await expectRestored(page);
  expect((await getStatus(page)).configuration.voters).toEqual(['n1', 'n2', 'n3', 'n4']);
  await reloadPage(page);
  await expectRestored(page);
  expect(await page.getByText('does not replay').count()).toBe(0);
  expect(pageErrors).toEqual([]);
});

it('a stored link opens its run, and the page has all calls for scripts', async () => {
  const { seed, actions, untilUs } = JSON.parse(readFixture('run.json')) as Run;
  const { page } = await openPlayground({ path: readFixture('run.link').trim() });
  await expect.poll(async () => (await getRun(page)).seed).toBe(seed);
  await expectKeysAt(page, untilUs / 1_000 + 500);
  expect((await getRun(page)).actions).toMatchObject(actions);

  const calls =
    `status act kill revive restart pauseNode resumeNode timeOutNow snapshot transfer addNode removeNode replaceNode promote
    demote changeMembers leaveJoint cut isolate split heal clog flap setLinks setDisk setWrites setUnsynced damageDisk swapDisks copyDisk
    emptyDisk restoreCopy setHandling setTiming setClock jumpClock set get delete append cas setLoad play pauseAt pause setBreakpoints
    speed step advanceTo events run reset load endReplay undo subscribe dispose move failRegion reviveRegion cutOffRegion reconnectRegion`.split(
      /\s+/,
    );
  const findMissing = (names: string[]): string[] =>
    names.filter((name) => typeof Reflect.get(whitewater, name) !== 'function');
  expect(await page.evaluate(findMissing, calls)).toEqual([]);
});

it('a stored link opens its story', async () => {
  const { page } = await openPlayground({ path: readFixture('story.link').trim() });
  await expect.poll(() => page.getByText('What do the others do?').isVisible()).toBe(true);
});
