// @vitest-environment happy-dom
import { assert, beforeEach, expect, it } from 'vitest';
import { below, createRandom } from '../../../src/core/raft/random.ts';
import { regionPresets } from '../../../src/core/run/region-presets.ts';
import { type ExperimentName, experimentNames, settingsOf } from '../../../src/lab/experiments.ts';
import { settingsFor } from '../../../src/ui/features/lab/entered-values.ts';
import { experimentIn, type LabChoice, labLink } from '../../../src/ui/features/lab/lab-address.ts';
import { fillForm, type LabDraft, listFields, readForm } from '../../../src/ui/features/lab/lab-draft.ts';
import {
  chooseExperiment,
  editDraft,
  labMemoryStore,
  MAX_VISITS,
  recallLab,
  reduceDraft,
  rememberLab,
} from '../../../src/ui/features/lab/lab-memory.ts';
import { listSeeds } from '../../support/scale.ts';

const getMeasured = (): LabChoice => labMemoryStore.getState().measured ?? expect.unreachable();
const getForm = () => fillForm(getMeasured(), labMemoryStore.getState().draft);
const getSearch = (): string => new URL(labLink(getMeasured())).search;
const enter = (change: LabDraft): void => editDraft(change, getMeasured().settings);

/** Opens the lab at an address, after a reload. */
function visit(search = ''): void {
  labMemoryStore.setState(recallLab(), true);
  const { name, settings } = chooseExperiment(experimentIn(search), undefined);
  rememberLab({ measured: { name, settings } });
}

function measure(change: LabDraft = {}): void {
  enter(change);
  const { draft } = labMemoryStore.getState();
  const read = readForm(getMeasured(), draft);
  assert('settings' in read);
  reduceDraft(draft, read.rest);
  rememberLab({ measured: { name: getMeasured().name, settings: read.settings } });
}

function lookAt(...names: readonly ExperimentName[]): void {
  for (const name of names) {
    const settings = settingsFor(name, getMeasured().settings, labMemoryStore.getState().entered, undefined);
    rememberLab({ measured: { name, settings } });
  }
}

function openNewTab(): void {
  sessionStorage.clear();
  visit();
}

beforeEach(openNewTab);

it.each([{ nodes: 3, sync: 3 }, { nodes: 7 }])('keeps %j over a look at Regions', (values) => {
  measure(values);
  lookAt('regions', 'timeouts', 'regions', 'timeouts');
  expect(getMeasured().settings).toMatchObject({ nodes: values.nodes, regions: undefined });
  expect(getForm()).toMatchObject(values);
});

it('shows the entered number of nodes again when the regions are removed', () => {
  measure({ nodes: 7 });
  measure({ regions: regionPresets[0]?.regions ?? expect.unreachable() });
  enter({ regions: null });
  expect(getForm().nodes).toBe(7);
});

it('restores the form of each visit after Back and Forward', () => {
  measure({ nodes: 3, sync: 3 });
  enter({ lease: 44 });
  const first = getSearch();
  visit();
  measure({ nodes: 7, sync: 1, lease: null });
  enter({ heartbeat: 33 });
  const second = getSearch();
  for (let count = 0; count < 2; count += 1) {
    visit(first);
    expect(getForm()).toMatchObject({ nodes: 3, sync: 3, heartbeat: null, lease: 44 });
    visit(second);
    expect(getForm()).toMatchObject({ nodes: 7, sync: 1, heartbeat: 33, lease: null });
  }
});

it('remembers a limited number of visits', () => {
  for (let sync = 0; sync <= MAX_VISITS + 1; sync += 1) visit(`?lab=disk&sync=${sync}`);
  expect(recallLab().visits).toHaveLength(MAX_VISITS);
});

it('keeps those values of a link that are not defaults', () => {
  measure({ nodes: 7 });
  visit('?lab=pre-vote&nodes=5&latency=10&sync=4');
  lookAt('timeouts');
  expect(getMeasured().settings).toEqual({ ...settingsOf('timeouts'), syncMs: 4 });
});

it('keeps the values of a tab that has stored only its measured settings', () => {
  const measured = { name: 'timeouts', settings: { ...settingsOf('timeouts'), nodes: 3 } };
  sessionStorage.setItem('whitewater.lab', JSON.stringify({ measured, draft: {}, seen: {} }));
  visit();
  lookAt('regions', 'disk');
  expect(getForm().nodes).toBe(3);
});

it.each(listSeeds(200))('shows the last entered value of a field, or else its default (seed %i)', (seed) => {
  const random = createRandom(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[below(random, items.length)] ?? expect.unreachable();
  const defaultsOf = (name: ExperimentName) => fillForm({ name, settings: settingsOf(name) }, {});
  const listShown = () =>
    (['nodes', 'latency', 'sync'] as const).filter((field) =>
      listFields(getMeasured().name, getForm().regions).includes(field),
    );
  const typed = new Map<string, number>();
  const type = (): void => {
    const field = pick(listShown());
    const value = pick([3, 7, defaultsOf(pick(experimentNames))[field] ?? 1]);
    typed.set(field, value);
    enter({ [field]: value });
  };
  const look = (): void => lookAt(pick(['regions', pick(experimentNames)]));
  const steps = [type, look, look, () => measure(), () => visit(), () => visit(getSearch())];
  for (let count = 0; count < 40; count += 1) {
    pick(steps)();
    const defaults = defaultsOf(getMeasured().name);
    expect(getForm().regions).toEqual(defaults.regions);
    for (const field of listShown()) expect(getForm()[field], field).toBe(typed.get(field) ?? defaults[field]);
  }
});
