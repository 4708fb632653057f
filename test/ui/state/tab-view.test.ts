// @vitest-environment happy-dom
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { digestActions } from '../../../src/play/control/run/run-digest.ts';
import { encodeLink } from '../../../src/play/control/run/run-link.ts';
import { createFrameScheduler } from '../../../src/ui/state/frame-scheduler.ts';
import { wirePlayground } from '../../../src/ui/state/playground.ts';
import { OWN_VIEW, readStoredView, setView, storeViewsOf, type TabView } from '../../../src/ui/state/tab-view.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';

beforeEach(() => {
  sessionStorage.clear();
  localStorage.clear();
});

function openTab() {
  const page = wirePlayground(
    createSimulatedCluster({ seed: 77 }),
    createFrameScheduler(() => 0),
  );
  storeViewsOf(page.store);
  const show = async (view: TabView) => {
    const control = createSimulatedCluster({ seed: 5 });
    setView(control, view);
    await page.actions.clusters.showFile(control, 'Title');
    return control;
  };
  return { ...page, show };
}

async function createRun() {
  const control = createSimulatedCluster({ seed: 5 });
  await control.kill('n2');
  return control.run();
}

const typed = { title: 'Yes', lead: 'It can.', lines: [{ term: 1, text: 'n1 leads.' }], text: 'a: 1', names: ['a'] };

it('gives each view back after a reload, until the page shows its own cluster again', async () => {
  const { show, actions } = openTab();
  const run = await createRun();
  const views: readonly TabView[] = [
    { type: 'run', title: 'A', original: 'd', savedId: 'id', isFromLink: true, typed, question: 'practice-votes-1' },
    { type: 'link', title: 'B', hash: '#run=x' },
    { type: 'challenge', title: 'C', yaml: 'y', origin: 'own', run, savedAs: 'unsolved', attemptId: 'id' },
  ];
  for (const view of views) {
    await show(view);
    expect(await readStoredView()).toEqual(view);
  }
  await actions.clusters.closeFile();
  expect(await readStoredView()).toEqual(OWN_VIEW);
  expect(sessionStorage).toHaveLength(0);
});

it('does not store a late change to the view of a cluster that is no longer shown', async () => {
  const { show } = openTab();
  const first = await show({ type: 'run', title: 'First' });
  await show({ type: 'run', title: 'Second', original: 'd' });
  setView(first, { type: 'run', title: 'First', savedId: 'late' });
  expect(await readStoredView()).toEqual({ type: 'run', title: 'Second', original: 'd' });
});

it('leaves no earlier view behind if the storage refuses one', async () => {
  const { show } = openTab();
  await show({ type: 'run', title: 'First' });
  const stored = sessionStorage;
  const full = {
    getItem: (key: string) => stored.getItem(key),
    removeItem: (key: string) => stored.removeItem(key),
    setItem() {
      throw new DOMException('No space left.', 'QuotaExceededError');
    },
  };
  vi.stubGlobal('sessionStorage', full);
  onTestFinished(() => void vi.unstubAllGlobals());
  await show({ type: 'run', title: 'Second' });
  expect(stored).toHaveLength(0);
});

it('saves the changes to a run whose preparation a reload has ended', async () => {
  await openTab().show({ type: 'run', title: 'A story' });
  expect(await readStoredView()).toEqual({ type: 'run', title: 'A story', original: '' });
});

it.each(['{', '{"type":"run"}', '{"type":"later"}'])('shows the own cluster for the damaged view %s', async (text) => {
  sessionStorage.setItem('whitewater.view', text);
  expect(await readStoredView()).toEqual(OWN_VIEW);
});

it('reads the view of a tab that version 2.0.0 left open, also at the next reload', async () => {
  const run = await createRun();
  const hash = `#${encodeLink(run)}`;
  const original = digestActions(run);
  const tabs: readonly (readonly [Record<string, string>, TabView])[] = [
    [{ link: '', 'link-run': hash, challenge: '', 'shared-link': '' }, OWN_VIEW],
    [
      { link: 'Shared run', 'link-run': hash, 'shared-link': hash },
      { type: 'link', title: 'Shared run', hash },
    ],
    [
      { link: 'large.run.json', 'link-run': '' },
      { type: 'run', title: 'large.run.json', original: '', savedId: 'saved' },
    ],
    [
      { link: 'Typed logs', 'link-run': hash, 'typed-run': JSON.stringify({ link: hash, ...typed }) },
      { type: 'run', title: 'Typed logs', original, savedId: 'saved', typed },
    ],
    [
      {
        link: 'Practice question',
        'link-run': hash,
        'left-question': 'practice-votes-1',
        'typed-run': JSON.stringify({ link: '#run=other', ...typed }),
      },
      { type: 'run', title: 'Practice question', original, savedId: 'saved', question: 'practice-votes-1' },
    ],
    [
      { link: 'No leader', challenge: JSON.stringify({ yaml: 'y', origin: 'own', run }) },
      { type: 'challenge', title: 'No leader', yaml: 'y', origin: 'own', run, original: '' },
    ],
  ];
  localStorage.setItem('whitewater.saved-run/link-2', 'saved');
  for (const [items, view] of tabs) {
    sessionStorage.clear();
    sessionStorage.setItem('whitewater/link', 'link-2');
    for (const [key, value] of Object.entries(items)) sessionStorage.setItem(`whitewater.${key}`, value);
    expect([await readStoredView(), await readStoredView()]).toEqual([view, view]);
  }
});
