import type { Run } from '../../../src/core/run/run.ts';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import { WAIT_MS } from '../../support/eventually.ts';
import { getRun, openShare, saveExport, saveShared } from '../support/playground.ts';
import type { Person } from './person.ts';
import type { Tab } from './tab.ts';
import { listEventMarks, listRunMarks, type Work } from './work-list.ts';

/** The marks in the file that Share and export saves: the run file if there is one, or else the timeline. */
export async function readExport(tab: Tab): Promise<readonly string[]> {
  if ((await tab.findSightType()) === 'simulated') {
    const file = await saveShared(await openShare(tab.page, 'Run file'));
    return listRunMarks(JSON.parse(file.toString()) as Run);
  }
  const [, ...lines] = (await saveExport(tab.page, 'ndjson')).trim().split('\n');
  return listEventMarks(lines.map((line) => JSON.parse(line) as TimelineEvent));
}

export function describeWork(all: readonly Work[]): string {
  return all.map(({ step, mark }) => `From step ${step}: ${mark}`).join('\n');
}

/** Throws unless all work of the list is in the export of an open tab or of an entry of Runs. */
export async function findAllWork(person: Person): Promise<void> {
  for (const tab of person.tabs) await person.work.leave(tab, false);
  let missing = person.work.listKept();
  const search = async (tab: Tab): Promise<void> => {
    const isMissing = (found: string): boolean => missing.some(({ mark }) => mark === found);
    // To save a file takes far longer than to ask whether it can help.
    if ((await tab.findSightType()) === 'simulated' && !listRunMarks(await getRun(tab.page)).some(isMissing)) return;
    const marks = missing.length > 0 ? await readExport(tab) : [];
    missing = missing.filter(({ mark }) => !marks.includes(mark));
  };
  // A tab at an earlier address of the host has none of the listed work.
  const open = person.tabs.filter((tab) => tab.sight.type !== 'away' && person.canLoad(tab));
  for (const tab of open) {
    if (missing.length === 0) return;
    await person.bringToFront(tab);
    await search(tab);
    if ((await tab.backButton.count()) === 0) continue;
    await tab.returnToCluster();
    await search(tab);
  }
  if (missing.length === 0) return;
  if (open.length === 0 || person.tab.isOutdated) {
    await person.openTab();
    await search(person.tab);
  }

  // The list can come late, and its order changes when an entry is opened. So entries are opened again until the time is over.
  const { tab } = person;
  const endMs = Date.now() + WAIT_MS / 3;
  // An entry that leaves the list before each click would be tried without end.
  const lastMs = Date.now() + 3 * WAIT_MS;
  const opened = new Set<string>();
  while (missing.length > 0) {
    const entries = await tab.listEntries();
    const next = entries.find(({ name }) => !opened.has(name));
    if (next !== undefined && Date.now() < lastMs) {
      opened.add(next.name);
      if (await next.open()) await search(tab);
      else opened.delete(next.name);
    } else if (Date.now() < endMs) {
      opened.clear();
      await person.bringToFront(tab);
      await search(tab);
    } else {
      const listed = entries.map(({ name }) => name).join('; ') || 'nothing';
      throw new Error(
        `This work is in no open tab and in no entry of Runs, which lists ${listed}.\n${describeWork(missing)}`,
      );
    }
  }
}
