import { isByMachine } from '../../../core/run/action.ts';
import { hasAllActionsOf } from '../../../core/run/common-part.ts';
import type { Run } from '../../../core/run/run.ts';
import { checkStoredRun } from '../../../core/run-input/run-file.ts';
import { loadChunk } from '../../../play/control/load-chunk.ts';
import { digestActions } from '../../../play/control/run/run-digest.ts';
import type { ListedRun, RunList } from '../../../play/control/run/run-list.ts';
import { hasOwnActions } from '../../../play/control/run/run-name.ts';
import { MAX_SLOTS, slotsOfPage } from '../../../play/control/workers/node-database.ts';
import { databaseNames, webStorage } from '../../../play/control/browser/stored-names.ts';
import { canUseIndexedDb, hasDatabase } from '../../../play/control/browser/indexed-db-check.ts';
import { describeStorageFailure, isQuotaError } from '../../../play/control/browser/storage-words.ts';
import { waitFor } from '../../../play/control/browser/wait.ts';

/** The saved run that a cluster continues. */
export interface SavedRunRef {
  id: string | undefined;
  /** Notes that the run is saved with these actions. */
  noteSaved?(run: Run): void;
}

/** Remembers which saved run the cluster of a slot continues. A later page with the same slot restores the same cluster. */
export function savedRunOf(slot: string): Required<SavedRunRef> & { isSaved(run: Run): boolean } {
  return {
    get id() {
      const id = webStorage.savedRun(slot).read();
      return id === '' ? undefined : id;
    },
    set id(id) {
      webStorage.savedRun(slot).write(id ?? '');
    },
    noteSaved: (run) => void webStorage.savedSlot(slot).write(stateOf(run)),
    isSaved: (run) => [stateOf(run), stateInVersion2(run)].includes(webStorage.savedSlot(slot).read() ?? ''),
  };
}

function stateOf(run: Run): string {
  return `${run.seed} ${digestActions(run)}`;
}

function stateInVersion2({ seed, actions }: Run): string {
  const own = actions.filter(({ action }) => !isByMachine(action));
  return `${seed} ${own.length} ${own.at(-1)?.atUs}`;
}

/** Saves the run of each closed tab, if a person did something in it. The next tab with its slot still restores its cluster. */
export async function saveClosedTabs(list: RunList): Promise<void> {
  for await (const slot of listOtherSlots()) {
    const { readFreeSlot } = await loadChunk(import('../../../play/control/workers/abandoned-run.ts'));
    await readFreeSlot(slot, async (run) => {
      if (!hasOwnActions(run)) return;
      const saved = savedRunOf(slot);
      // A run that a person has deleted from the list returns only with further actions.
      if (!saved.isSaved(run)) saved.id = await list.save(run, saved.id);
      else if (saved.id !== undefined) await list.extend(saved.id, run);
      saved.noteSaved(run);
    });
  }
}

/**
 * Deletes an entry, and with it the cluster of each closed tab that has no further action. Resolves to the entry that Undo restores.
 * Another tab can have saved more in it than the person has seen in `shown`.
 */
export async function deleteEntry(list: RunList, shown: ListedRun): Promise<ListedRun> {
  for (let number = 1; number <= MAX_SLOTS; number += 1) {
    const slot = `slot-${number}`;
    const saved = savedRunOf(slot);
    if (saved.id !== shown.id || slot === slotsOfPage.get('slot')) continue;
    const [{ readFreeSlot }, { noteDeletion }] = await Promise.all([
      loadChunk(import('../../../play/control/workers/abandoned-run.ts')),
      loadChunk(import('../../../play/control/workers/deleted-cluster.ts')),
    ]);
    await readFreeSlot(slot, async (run) => {
      // A damaged entry has no action that could be compared.
      const checked = checkStoredRun(shown.run);
      if (saved.id !== shown.id || 'error' in checked) return;
      const isDeleted = hasAllActionsOf(checked.run, run);
      if (isDeleted) noteDeletion(slot, shown.id, run);
      // A cluster with a further action counts as unsaved, so that it gets an entry again.
      saved.noteSaved(isDeleted ? run : checked.run);
    });
  }
  const latest = await list.get(shown.id);
  await list.delete(shown.id);
  return latest ?? shown;
}

/**
 * The slots that have had a cluster, apart from this page's own. A crash of the browser can lose a slot's clock, because Chromium writes
 * localStorage late. So this also looks for journals, up to the first slot without one: pages take the slots in order.
 */
async function* listOtherSlots(): AsyncGenerator<string> {
  let mayHaveJournal = true;
  for (let number = 1; number <= MAX_SLOTS; number += 1) {
    const slot = `slot-${number}`;
    if (slot === slotsOfPage.get('slot')) continue;
    if (webStorage.clock(slot).read() !== undefined || (mayHaveJournal &&= await hasJournal(slot))) yield slot;
  }
}

function hasJournal(slot: string): Promise<boolean> {
  const look = async (): Promise<boolean> => (await canUseIndexedDb()) && hasDatabase(databaseNames.journal(slot));
  return waitFor(look()).catch((error: unknown) => {
    // A full storage refuses to open a database that does not exist.
    if (isQuotaError(error)) return false;
    throw new Error(describeStorageFailure(error));
  });
}
