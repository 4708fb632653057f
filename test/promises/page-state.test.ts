import { afterEach, expect, it, vi } from 'vitest';
import { parseRun } from '../../src/core/run-input/run-file.ts';
import { parseChallenge } from '../../src/learn/challenges/challenge.ts';
import { digestActions } from '../../src/play/control/run/run-digest.ts';
import { createMemoryRecords, requireRun, RunList } from '../../src/play/control/run/run-list.ts';
import { findContinued, findUnsolved } from '../../src/play/control/run/saved-attempts.ts';
import { taskIdOf } from '../../src/ui/features/learn/challenge/results.ts';
import { savedRunOf } from '../../src/ui/state/runs/slot-runs.ts';
import { readStoredView } from '../../src/ui/state/tab-view.ts';
import { listReleasesWith, type Release } from './releases.ts';
import { stubStorage } from './stub-storage.ts';

interface StoredRecord {
  readonly key: string;
  readonly value?: unknown;
  readonly valueEncoded?: unknown;
}

interface StoredDatabase {
  readonly name: string;
  readonly stores: readonly { readonly records: readonly StoredRecord[] }[];
}

afterEach(() => vi.unstubAllGlobals());

/** Playwright encodes a record that holds `undefined`: as `['o', key, value, …]`, `['a', item, …]` and `{ v: 'undefined' }`. */
function decode(encoded: unknown): unknown {
  if (!Array.isArray(encoded)) return typeof encoded === 'object' ? undefined : encoded;
  const [kind, ...items] = encoded.map(decode);
  if (kind === 'a') return items;
  return Object.fromEntries(items.flatMap((key, at) => (at % 2 === 0 ? [[String(key), items[at + 1]]] : [])));
}

function openSavedRuns(release: Release): RunList {
  const { origins } = JSON.parse(release.read('runs-storage.json')) as { origins: { indexedDB: StoredDatabase[] }[] };
  const database = origins[0]?.indexedDB.find(({ name }) => name === 'whitewater/runs');
  const stored = database?.stores[0]?.records ?? [];
  const records = createMemoryRecords(
    new Map(stored.map(({ key, value, valueEncoded }) => [key, value ?? decode(valueEncoded)])),
  );
  return new RunList({ records, nowMs: () => 0, createId: () => expect.unreachable() });
}

const withAttempts = listReleasesWith('runs-storage.json').filter(({ expected }) => expected.savedRuns.attempts);

it.each(withAttempts)(
  'the attempts that $name saved have their verdicts, and their challenge finds them',
  async (release) => {
    const list = openSavedRuns(release);
    const { runs: all, damaged } = await list.read();
    const runs = all.filter(({ attempt }) => attempt !== undefined);
    expect(damaged).toEqual([]);
    expect(runs.map(({ attempt }) => attempt)).toMatchObject(release.expected.savedRuns.attempts ?? []);
    // The digest and the id are computed again, so the way to compute them is part of the format.
    for (const saved of runs) expect(digestActions(requireRun(saved))).toBe(saved.attempt?.digest);
    const unsolved = runs.find(({ attempt }) => attempt?.isSolved === false);
    const taskId = taskIdOf(parseChallenge(unsolved?.attempt?.yaml ?? ''));
    expect(await findUnsolved(list, taskId)).toEqual(unsolved);
    expect(await findContinued(list, taskId)).toEqual(unsolved?.attempt?.isGivenUp === true ? undefined : unsolved);
  },
);

const withGivenNames = listReleasesWith('runs-storage.json').filter(({ expected }) => expected.savedRuns.givenNames);

it.each(withGivenNames)('the runs that were renamed in $name still count as renamed', async (release) => {
  const { runs } = await openSavedRuns(release).read();
  const renamed = runs.filter(({ isRenamed }) => isRenamed === true);
  expect(renamed.map(({ name }) => name)).toEqual(release.expected.savedRuns.givenNames);
});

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
