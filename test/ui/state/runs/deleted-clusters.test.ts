// @vitest-environment happy-dom
import * as fc from 'fast-check';
import { beforeEach, expect, it, vi } from 'vitest';
import type { TimedAction } from '../../../../src/core/run/action.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../../../../src/core/run/run.ts';
import { webStorage } from '../../../../src/play/control/browser/stored-names.ts';
import type { ListedRun, RunList } from '../../../../src/play/control/run/run-list.ts';
import { settleDeletion } from '../../../../src/play/control/workers/deleted-cluster.ts';
import { deleteEntry, saveClosedTabs, savedRunOf } from '../../../../src/ui/state/runs/slot-runs.ts';
import { memoryRuns } from '../../../support/memory-runs.ts';

const SLOT = 'slot-1';
const slot = vi.hoisted((): { journal: Run | undefined; isOpen: boolean } => ({ journal: undefined, isOpen: false }));

vi.mock('../../../../src/play/control/workers/abandoned-run.ts', () => ({
  wholeRunOf: ({ run }: { readonly run: Run }) => run,
  async readFreeSlot(_: string, keep: (run: Run) => Promise<void>) {
    if (!slot.isOpen && slot.journal !== undefined) await keep(slot.journal);
  },
}));
vi.mock('../../../../src/play/control/workers/browser-journal.ts', () => ({
  BrowserJournal: class {
    load = async () => ({ saved: slot.journal && { run: slot.journal } });
    clear = async () => void (slot.journal = undefined);
  },
}));

let list: RunList;
let clockUs = 0;

function clearBrowser(): void {
  localStorage.clear();
  webStorage.clock(SLOT).write('0');
  Object.assign(slot, { journal: undefined, isOpen: false });
  ({ list } = memoryRuns());
}
beforeEach(clearBrowser);

/** Each action has its own moment, which identifies it. */
function act(action: TimedAction['action'] = { type: 'kill', node: 'n1' }): number {
  const actions = [...(slot.journal?.actions ?? []), { atUs: (clockUs += 1), action }];
  const config = defaultRunConfig;
  slot.journal = { format: 'whitewater-run', version: RUN_VERSION, seed: 77, config, actions, untilUs: clockUs };
  return clockUs;
}

const listMoments = (run: Run | undefined): number[] => run?.actions.map(({ atUs }) => atUs) ?? [];

async function showRuns(): Promise<readonly ListedRun[]> {
  await saveClosedTabs(list);
  return (await list.read()).runs;
}

async function showEntry(): Promise<ListedRun> {
  const [entry] = await showRuns();
  if (entry === undefined) throw new Error('Runs is empty.');
  return entry;
}

/** As an open tab does when it shows Runs. */
async function saveInTab(): Promise<void> {
  if (slot.journal === undefined) return;
  const saved = savedRunOf(SLOT);
  saved.id = await list.save(slot.journal, saved.id);
  saved.noteSaved(slot.journal);
}

it('drops a deleted cluster that has only been reloaded since its entry was saved', async () => {
  act();
  const entry = await showEntry();
  act({ type: 'power-failure', nodes: ['n1'], clients: true });
  await deleteEntry(list, entry);
  await settleDeletion(SLOT, true, list);
  expect(slot.journal).toBeUndefined();
});

it('lists a cluster again if another tab has saved an action that the deleted entry did not show', async () => {
  const first = act();
  const entry = await showEntry();
  const second = act();
  await saveInTab();
  expect(listMoments((await deleteEntry(list, entry)).run)).toEqual([first, second]);
  expect(listMoments((await showEntry()).run)).toEqual([first, second]);
});

it('keeps the cluster if the page ends between the note and the deletion', async () => {
  act();
  const entry = await showEntry();
  vi.spyOn(list, 'delete').mockRejectedValue(new Error('The page has ended.'));
  await expect(deleteEntry(list, entry)).rejects.toThrow('The page has ended.');
  await settleDeletion(SLOT, true, list);
  expect(slot.journal).toBeDefined();
});

it('keeps the cluster if the saved runs cannot be read', async () => {
  act();
  await deleteEntry(list, await showEntry());
  vi.spyOn(list, 'get').mockRejectedValue(new Error('The storage fails.'));
  await settleDeletion(SLOT, true, list);
  expect(slot.journal).toBeDefined();
});

it('saves the next cluster of the slot apart from an entry that Undo restores late', async () => {
  act();
  const deleted = await deleteEntry(list, await showEntry());
  await settleDeletion(SLOT, true, list);
  await list.restore(deleted);
  act();
  expect((await showRuns()).map(({ parent }) => parent)).toEqual([undefined, undefined]);
});

it('drops exactly the deleted clusters, and loses no other action, after any steps in two tabs', async () => {
  const single = ['act', 'save', 'close', 'close', 'look', 'look', 'delete', 'undo', 'new', 'return'];
  // Single steps rarely add an action between a look and a deletion.
  const step = fc.constantFrom(...single, 'return act close', 'new act save close');
  const play = async (steps: readonly string[]): Promise<void> => {
    clearBrowser();
    let shown: ListedRun | undefined;
    let undoable: { readonly entry: ListedRun; readonly hasCluster: boolean } | undefined;
    // The model has the actions of the slot's cluster, whether that is deleted, and the actions that must be somewhere.
    let cluster: number[] = [];
    let isDeleted = false;
    const kept = new Set<number>();
    for (const kind of ['new', 'act', ...steps.flatMap((words) => words.split(' '))]) {
      if (kind === 'act' && slot.isOpen) {
        const moment = act();
        cluster.push(moment);
        kept.add(moment);
      } else if (kind === 'save' && slot.isOpen) await saveInTab();
      else if (kind === 'close') slot.isOpen = false;
      else if (kind === 'look') [shown] = await showRuns();
      else if (kind === 'delete' && shown !== undefined) {
        const seen = listMoments(shown.run);
        const isOfSlot = !slot.isOpen && savedRunOf(SLOT).id === shown.id;
        const hasCluster = isOfSlot && cluster.every((moment) => seen.includes(moment));
        undoable = { entry: await deleteEntry(list, shown), hasCluster };
        isDeleted ||= hasCluster;
        for (const moment of listMoments(undoable.entry.run)) {
          // An action that the person has not seen stays, as long as the slot has it.
          if (seen.includes(moment) || !cluster.includes(moment)) kept.delete(moment);
        }
        shown = undefined;
      } else if (kind === 'undo' && undoable !== undefined) {
        await list.restore(undoable.entry);
        for (const moment of listMoments(undoable.entry.run)) kept.add(moment);
        if (undoable.hasCluster) isDeleted = false;
        undoable = undefined;
      } else if ((kind === 'new' || kind === 'return') && !slot.isOpen) {
        slot.isOpen = true;
        await settleDeletion(SLOT, kind === 'new', list);
        if (kind === 'new' && isDeleted) cluster = [];
        isDeleted = false;
      }
      expect(listMoments(slot.journal)).toEqual(cluster);
      const stored = [...cluster, ...(await list.read()).runs.flatMap(({ run }) => listMoments(run))];
      expect([...kept].filter((moment) => !stored.includes(moment))).toEqual([]);
    }
  };
  await fc.assert(fc.property(fc.array(step, { minLength: 20, maxLength: 40 }), play), { numRuns: 100 });
});
