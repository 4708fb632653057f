import type { Run } from '../../../core/run/run.ts';
import type { SavedRun } from '../run/journal.ts';
import { openRunList } from '../run/run-list.ts';
import { continueReplay } from '../run/substitute-run.ts';
import { BrowserJournal } from './browser-journal.ts';
import { readIfFree } from './node-database.ts';

/**
 * Empties the journal of a slot. Resolves to a sentence about its run, if it had one. The journal stays as it is if that run
 * cannot be kept, or if `signal` says that the page has given up waiting.
 */
export async function abandonSlot(slot: string, signal: AbortSignal): Promise<string | undefined> {
  const journal = new BrowserJournal(Promise.resolve(slot));
  const { saved } = await journal.load();
  // The page reports a journal that cannot be read when it loads that itself.
  if (saved === undefined) return undefined;
  signal.throwIfAborted();
  await keepInRuns(saved);
  signal.throwIfAborted();
  await journal.clear();
  return 'The earlier cluster was not restored. Its run is saved under Runs.';
}

/** Adds the run of a cluster that is not restored to the saved runs. */
export async function keepInRuns(saved: SavedRun): Promise<void> {
  await openRunList().add(wholeRunOf(saved));
}

/** Passes the run of a slot to `keep`, unless a page has that slot. No page can take the slot meanwhile. */
export function readFreeSlot(slot: string, keep: (run: Run) => Promise<void>): Promise<void> {
  return readIfFree(slot, async () => {
    // The next page with that slot reports a journal that cannot be read.
    const { saved } = await new BrowserJournal(Promise.resolve(slot)).load();
    if (saved !== undefined) await keep(wholeRunOf(saved));
  });
}

/** With the rest of a replay that was in progress. */
export function wholeRunOf(saved: SavedRun): Run {
  const { recording } = continueReplay(saved, { actions: saved.run.actions, powerReturn: undefined });
  const { actions, untilUs } = (saved.hasNoDatabases === true ? saved.recording : undefined) ?? recording;
  return {
    ...saved.run,
    actions: actions.map(({ atUs, action }) => ({ atUs, action })),
    untilUs: Math.max(untilUs, saved.run.untilUs),
  };
}
