// @vitest-environment happy-dom
import { afterEach, assert, beforeEach, expect, it } from 'vitest';
import { regionPresets } from '../../../src/core/run/region-presets.ts';
import { settingsOf, withRegions } from '../../../src/lab/experiments.ts';
import { experimentIn, labLink, type LabChoice } from '../../../src/ui/features/lab/lab-address.ts';
import { fillForm, isEdited, readForm } from '../../../src/ui/features/lab/lab-draft.ts';
import {
  chooseExperiment,
  labMemoryStore,
  recallLab,
  rememberLab,
  takeMapRegions,
} from '../../../src/ui/features/lab/lab-memory.ts';

const table = {
  regions: ['A', 'B', 'Unused'],
  roundTripsMs: [
    [1, 20, 30],
    [20, 1, 40],
    [30, 40, 1],
  ],
};
const measured: LabChoice = {
  name: 'timeouts',
  settings: withRegions(
    { ...settingsOf('timeouts'), syncMs: 7, ownTimeoutMs: { min: 400, max: 800 }, ownLeaseMs: 900 },
    { clients: 'A', table, nodes: { n1: 'A', n2: 'B', n3: 'B' } },
  ),
};
const draft = { sync: 5_000, max: null };
const [one, other] = regionPresets.map(({ regions }) => regions);
const reload = (): void => labMemoryStore.setState(recallLab(), true);

beforeEach(() => {
  sessionStorage.clear();
  reload();
});
afterEach(() => history.replaceState(null, '', '/'));

it.each([
  ['another place', ''],
  ['the lab', new URL(labLink(measured)).search],
])('keeps the measured and the typed settings over two reloads in %s', (_, search) => {
  rememberLab({ measured, draft });
  for (let count = 0; count < 2; count += 1) {
    reload();
    expect(chooseExperiment(experimentIn(search), undefined)).toEqual(measured);
    expect(labMemoryStore.getState().draft).toEqual(draft);
  }
});

it('prefers an address with other settings to the kept ones and to the map', () => {
  rememberLab({ measured, draft });
  const given = experimentIn('?lab=disk&sync=2');
  expect(chooseExperiment(given, one)).toEqual(given);
  expect(recallLab().draft).toEqual({});
});

it('follows the map only when its regions change, and then keeps the typed numbers', () => {
  expect(takeMapRegions('own', one)).toEqual(one);
  rememberLab({ measured, draft: { ...draft, regions: null } });
  reload();
  expect(takeMapRegions('own', undefined)).toBeUndefined();
  expect(takeMapRegions('beside', other)).toEqual(other);
  expect(takeMapRegions('own', one)).toBeUndefined();
  const { settings } = chooseExperiment(undefined, takeMapRegions('own', other));
  expect(settings).toMatchObject({ syncMs: 7, regions: other });
  expect(recallLab().draft).toEqual(draft);
});

it('keeps own times while an experiment without their fields is measured', () => {
  const disk = { ...measured, name: 'disk' } as const;
  expect(isEdited(disk, { heartbeat: 50 })).toBe(false);
  const read = readForm(disk, { heartbeat: 50, sync: 2 });
  assert('settings' in read);
  expect(fillForm({ name: 'timeouts', settings: read.settings }, read.rest)).toMatchObject({
    sync: 2,
    min: 400,
    heartbeat: 50,
  });
});

it('opens with its defaults if the stored settings are damaged', () => {
  rememberLab({ measured: { ...measured, settings: { ...measured.settings, nodes: 1e9 } } });
  reload();
  expect(chooseExperiment(undefined, undefined)).toEqual({ name: 'timeouts', settings: settingsOf('timeouts') });
});

it('stores nothing in a frame', () => {
  history.replaceState(null, '', '/?embed');
  rememberLab({ measured, draft });
  expect(sessionStorage).toHaveLength(0);
});
