// A browser can freeze a page that the person leaves, and show it again at Back. Browsers differ in what such a page keeps: WebKit
// drops its Web Locks, but keeps a transaction open that a worker had begun. So another tab can take its databases, or waits for ever.
//
// Therefore a page releases all its locks, workers and transactions before it enters that back-forward cache. It takes no new ones, and
// reloads when it returns. To the stored data, leaving is then the same as closing the tab. A page that held nothing simply continues.
import { freezeWebStorage } from './web-storage.ts';

const releases = new Set<() => void>();
let isReleased = false;

/**
 * Calls `release` when the page enters the back-forward cache, or at once if it has been there. Returns the function that withdraws
 * `release`.
 */
export function holdWhileShown(release: () => void): () => void {
  // The browser ignores a listener that it has already.
  addEventListener('pagehide', releaseIfCached);
  addEventListener('pageshow', reloadIfReleased);
  if (isReleased) release();
  else releases.add(release);
  return () => void releases.delete(release);
}

/** Ends the worker when the page enters the back-forward cache, which ends its transactions and its sockets. */
export function holdWorker(worker: Worker): Worker {
  const terminate = worker.terminate.bind(worker);
  const withdraw = holdWhileShown(terminate);
  worker.terminate = () => {
    withdraw();
    terminate();
  };
  return worker;
}

/** True if the page has released what it held. Another page can have changed the storage since. */
export function hasReleasedStorage(): boolean {
  return isReleased;
}

/** For a page that has lost a lock in another way. */
export function releaseAndReload(): void {
  releaseAll();
  reloadIfReleased();
}

function releaseIfCached({ persisted }: PageTransitionEvent): void {
  if (persisted && releases.size > 0) releaseAll();
}

function releaseAll(): void {
  isReleased = true;
  // Workers and transactions end before the locks that protect their databases.
  for (const release of [...releases].reverse()) release();
  releases.clear();
}

function reloadIfReleased(): void {
  if (!isReleased) return;
  freezeWebStorage();
  // The reload can take a while, and nothing that the person does meanwhile would be stored.
  document.body.inert = true;
  location.reload();
}
