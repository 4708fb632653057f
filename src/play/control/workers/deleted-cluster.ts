// The cluster of a closed tab is stored twice: in the journal of its slot, and as an entry of the saved runs. Deleting the entry leaves
// the journal as it is, and adds a note to the slot. The note names the entry and the cluster's actions. It is written under the slot's
// lock, so an open tab's slot gets none, and the next page with that slot removes it.
//
// A new tab drops the cluster only if the note still fits the journal, and the entry is missing. The note is written first, so the
// deletion of the entry decides both, and Undo only has to restore the entry. An Undo that comes after the new tab loses nothing either,
// because the entry has all actions of the cluster. Each failure or interruption keeps the cluster.
import type { Run } from '../../../core/run/run.ts';
import { webStorage } from '../browser/stored-names.ts';
import { digestActions } from '../run/run-digest.ts';
import { openRunList, type RunList } from '../run/run-list.ts';
import { wholeRunOf } from './abandoned-run.ts';
import { BrowserJournal } from './browser-journal.ts';

/** Call it under the slot's lock, before the entry that has all actions of the slot's `run` is deleted. */
export function noteDeletion(slot: string, entryId: string, run: Run): void {
  webStorage.deletedRun(slot).write(noteOf(entryId, run));
}

/** Removes the note of a slot that this page has just taken. For a new tab, it first empties the journal of a deleted cluster. */
export async function settleDeletion(slot: string, isNewTab: boolean, list: RunList = openRunList()): Promise<void> {
  const journal = new BrowserJournal(Promise.resolve(slot));
  const entryId = webStorage.savedRun(slot).read();
  try {
    if (!isNewTab || entryId === undefined) return;
    const { saved } = await journal.load();
    if (saved === undefined || webStorage.deletedRun(slot).read() !== noteOf(entryId, wholeRunOf(saved))) return;
    if ((await list.get(entryId)) !== undefined) return;
    // The next cluster of this slot must not continue the entry, which Undo can restore.
    webStorage.savedRun(slot).remove();
    webStorage.savedSlot(slot).remove();
    await journal.clear();
  } catch {
    // The page restores the cluster, and reports a storage that fails when it uses that itself.
  } finally {
    webStorage.deletedRun(slot).remove();
  }
}

function noteOf(entryId: string, run: Run): string {
  return `${entryId} ${digestActions(run)}`;
}
