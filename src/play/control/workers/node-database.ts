import { RELEASE_WAIT_MS, takeLock } from '../browser/locks.ts';
import { createRandomId } from '../browser/random-id.ts';
import { releaseAndReload } from '../browser/page-hold.ts';
import { lockNames, webStorage } from '../browser/stored-names.ts';
import { ClusterError } from '../cluster-error.ts';
import { promisifyRequest } from 'idb-keyval';

/** Resolves when the database is deleted, which waits for everyone who has it open. */
export async function deleteDatabase(name: string): Promise<void> {
  await promisifyRequest(indexedDB.deleteDatabase(name));
}

const claims = new Map<string, Promise<(() => void) | undefined>>();

/** Keeps other pages from deleting the databases of that cluster. Call it before the first of them is opened. */
export function claimCluster(cluster: string): void {
  if (claims.has(cluster)) return;
  // Without locks no page stores or deletes databases.
  const claim = takeLock(lockNames.cluster(cluster), Infinity).catch(() => undefined);
  claims.set(cluster, claim);
}

/** Call it when the databases of that cluster are deleted. */
export function releaseCluster(cluster: string): void {
  void claims.get(cluster)?.then((release) => release?.());
  claims.delete(cluster);
}

/** How long a page waits for another that reads the journal of a closed tab, in real milliseconds. */
const READER_TIMEOUT_MS = 10_000;
/** The most open pages of one origin that each keep a cluster. */
export const MAX_SLOTS = 100;

/** The page's own cluster, or a run that was opened from a link. */
export type SlotKind = 'slot' | 'link';

/** Does the work while no other page reads the journal of that slot. Resolves to undefined if one still does after a while. */
async function asOnlyReader<Result>(slot: string, work: () => Promise<Result>): Promise<Result | undefined> {
  const release = await takeLock(lockNames.reader(slot), READER_TIMEOUT_MS);
  return release && work().finally(release);
}

/**
 * Does the work unless a page has that slot, and keeps pages from taking it meanwhile. A page that finds a slot taken tries it again
 * as the only reader, so it never mistakes this work for an open tab.
 */
export async function readIfFree(slot: string, work: () => Promise<void>): Promise<void> {
  await asOnlyReader(slot, async () => {
    const release = await takeLock(lockNames.slot(slot));
    if (release !== undefined) await work().finally(release);
  });
}

const taken = new Map<SlotKind, Promise<string>>();
/** The slots that this page has, by kind. */
export const slotsOfPage = new Map<SlotKind, string>();

/** The slot that an open tab has: the `first` of this browser, or the `earlier` one of this tab, which was left or copied. */
type OccupiedSlot = 'first' | 'earlier';

let occupiedSlot: OccupiedSlot | undefined;
let isSlotNew = false;

/** Returns, once, the slot that this page would have taken if it were free. */
export function takeOccupiedSlot(): OccupiedSlot | undefined {
  const occupied = occupiedSlot;
  occupiedSlot = undefined;
  return occupied;
}

/** True if the slot of the page's own cluster is not the one that this tab had before a reload. */
export function isSlotNewToTab(): boolean {
  return isSlotNew;
}

/**
 * Takes a slot, which names the journal of this page, so that two tabs never share one. A reloaded tab gets its own
 * slot again, and a new tab gets the first free one. The page keeps its slot until it is closed or left.
 */
export async function takeSlot(kind: SlotKind): Promise<string> {
  const finding = taken.get(kind) ?? findSlot(kind);
  taken.set(kind, finding);
  const slot = await finding;
  slotsOfPage.set(kind, slot);
  return slot;
}

let isLinkJournalForeign = false;

/**
 * Takes the slot for a run beside the cluster. Resolves to true if its journal is not the one that this tab wrote before its reload. That
 * is so in the copy of a tab, and if another tab has used the slot while this one was closed.
 */
export async function hasLostLinkJournal(): Promise<boolean> {
  // The cluster reports a storage that fails.
  await takeSlot('link').catch(() => undefined);
  return isLinkJournalForeign;
}

/** The tab and the slot keep the same random mark, until another tab uses the slot. */
function noteUse(slot: string, wasOwn: boolean): void {
  const [ofSlot, ofTab] = webStorage.slotUser(slot);
  isLinkJournalForeign = !wasOwn || ofSlot.read() !== ofTab.read();
  const mark = createRandomId();
  if (isLinkJournalForeign && ofSlot.write(mark)) ofTab.write(mark);
}

async function findSlot(kind: SlotKind): Promise<string> {
  const own = webStorage.slot(kind).read();
  // Another tab can change the journal of a lost slot, so this page must not write to it again.
  const lock = (slot: string, waitMs = 0): Promise<unknown> => takeLock(lockNames.slot(slot), waitMs, releaseAndReload);
  const take = async (slot: string, waitMs = 0): Promise<unknown> =>
    (await lock(slot, waitMs)) ?? asOnlyReader(slot, () => lock(slot));
  if (own !== undefined && (await take(own, RELEASE_WAIT_MS)) !== undefined) {
    if (kind === 'link') noteUse(own, true);
    return own;
  }
  for (let number = 1; number <= MAX_SLOTS; number += 1) {
    const slot = `${kind}-${number}`;
    if ((await take(slot)) === undefined) continue;
    webStorage.slot(kind).write(slot);
    if (kind === 'link') noteUse(slot, false);
    else if (slot !== own) {
      isSlotNew = true;
      if (own !== undefined) occupiedSlot = 'earlier';
      else if (number > 1) occupiedSlot = 'first';
    }
    return slot;
  }
  throw new ClusterError(`${MAX_SLOTS} playgrounds are open already: close one of them.`);
}
