import { afterEach, expect, it, vi } from 'vitest';
import { parseRun } from '../../src/core/run-input/run-file.ts';
import { parseChallenge } from '../../src/learn/challenges/challenge.ts';
import { digestActions } from '../../src/play/control/run/run-digest.ts';
import { createMemoryRecords, requireRun, RunList } from '../../src/play/control/run/run-list.ts';
import { findUnsolved } from '../../src/play/control/run/saved-attempts.ts';
import { taskIdOf } from '../../src/ui/features/learn/challenge/results.ts';
import { savedRunOf } from '../../src/ui/state/runs/slot-runs.ts';
import { readStoredView } from '../../src/ui/state/tab-view.ts';
import { listReleasesWith, type Release } from './releases.ts';
import { stubStorage } from './stub-storage.ts';

interface StoredDatabase {
  readonly name: string;
  readonly stores: readonly { readonly records: readonly { readonly key: string; readonly value: unknown }[] }[];
}

afterEach(() => vi.unstubAllGlobals());

function openSavedRuns(release: Release): RunList {
  const { origins } = JSON.parse(release.read('runs-storage.json')) as { origins: { indexedDB: StoredDatabase[] }[] };
  const database = origins[0]?.indexedDB.find(({ name }) => name === 'whitewater/runs');
  const records = createMemoryRecords(new Map(database?.stores[0]?.records.map(({ key, value }) => [key, value])));
  return new RunList({ records, nowMs: () => 0, createId: () => expect.unreachable() });
}

const withAttempts = listReleasesWith('runs-storage.json').filter(({ expected }) => expected.savedRuns.attempts);

it.each(withAttempts)(
  'the attempts that $name saved have their verdicts, and their challenge finds them',
  async (release) => {
    const list = openSavedRuns(release);
    const { runs, damaged } = await list.read();
    expect(damaged).toEqual([]);
    expect(runs.map(({ attempt }) => attempt)).toMatchObject(release.expected.savedRuns.attempts ?? []);
    // The digest and the id are computed again, so the way to compute them is part of the format.
    for (const saved of runs) expect(digestActions(requireRun(saved))).toBe(saved.attempt?.digest);
    const unsolved = runs.find(({ attempt }) => attempt?.isSolved === false);
    expect(await findUnsolved(list, taskIdOf(parseChallenge(unsolved?.attempt?.yaml ?? '')))).toEqual(unsolved);
  },
);

it.each(listReleasesWith('slot-storage.json'))(
  'the run of a tab that $name has saved still counts as saved',
  (release) => {
    const { run: file, id } = release.expected.savedSlot;
    const read = parseRun(release.read(file));
    if ('error' in read) throw new Error(read.error);
    stubStorage(release.read('slot-storage.json'));
    const saved = savedRunOf('slot-1');
    expect([saved.id, saved.isSaved(read.run)]).toEqual([id, true]);
  },
);

const tabs = listReleasesWith('tab-sessions.json').flatMap((release) =>
  Object.entries(release.expected.tabs).map(([tab, state]) => ({ release, tab, state })),
);

it.each(tabs)('the tab $tab of $release.name has its state after a reload', async ({ release, tab, state }) => {
  const sessions = JSON.parse(release.read('tab-sessions.json')) as Record<string, Record<string, string>>;
  const items = new Map(Object.entries(sessions[tab] ?? {}));
  vi.stubGlobal('sessionStorage', { getItem: items.get.bind(items), setItem: items.set.bind(items) });
  // The lab reads the address when it is imported.
  vi.stubGlobal('location', { search: '' });
  const { recallLab } = await import('../../src/ui/features/lab/lab-memory.ts');
  expect({ view: await readStoredView(), lab: recallLab() }).toMatchObject(state);
});
