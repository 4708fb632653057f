import { createRandomId } from './random-id.ts';

/** A lease is an item of localStorage with this prefix. Its value is the id of its page and the time of its last renewal. */
const PREFIX = 'whitewater/lease/';

/** The leases of a crashed page end after this time. Browsers run the timers of hidden tabs only once a minute. */
const LEASE_MS = 300_000;
const RENEW_EVERY_MS = 20_000;
/** localStorage has no compare-and-set. If two pages write at once, both see the same winner after this time. */
const SETTLE_MS = 30;
const RETRY_MS = 100;

/** The keys of the leases that this page holds. */
const held = new Set<string>();
let pageId: string | undefined;

/** Replaces a web lock where there are none, with the same options and results. Rejects if localStorage cannot be written. */
export async function takeLease(name: string, { ifAvailable, signal }: LockOptions): Promise<(() => void) | undefined> {
  pageId ??= startRenewing();
  const key = PREFIX + name;
  if (held.has(key)) return undefined;
  while (!(await tryToTake(key))) {
    if (ifAvailable === true || signal?.aborted === true) return undefined;
    await wait(RETRY_MS);
  }
  held.add(key);
  return () => release(key);
}

async function tryToTake(key: string): Promise<boolean> {
  if (!isFree(key)) return false;
  write(key);
  await wait(SETTLE_MS);
  return isOwn(key);
}

/** Returns the id of this page. */
function startRenewing(): string {
  for (const key of Object.keys(localStorage)) if (key.startsWith(PREFIX) && isFree(key)) localStorage.removeItem(key);
  setInterval(renew, RENEW_EVERY_MS);
  document.addEventListener('resume', renew);
  addEventListener('pageshow', renew);
  addEventListener('pagehide', () => {
    for (const key of held) if (isOwn(key)) localStorage.removeItem(key);
  });
  return createRandomId();
}

/** A page that was frozen, or that Back has restored, can have lost its leases. It reloads, because another page may use its databases. */
function renew(): void {
  if ([...held].every(isOwn)) for (const key of held) write(key);
  else location.reload();
}

function release(key: string): void {
  if (held.delete(key) && isOwn(key)) localStorage.removeItem(key);
}

function write(key: string): void {
  localStorage.setItem(key, `${pageId} ${Date.now()}`);
}

function isOwn(key: string): boolean {
  return localStorage.getItem(key)?.startsWith(`${pageId} `) === true;
}

function isFree(key: string): boolean {
  const renewedMs = Number(localStorage.getItem(key)?.split(' ')[1]);
  return Number.isNaN(renewedMs) || Math.abs(Date.now() - renewedMs) > LEASE_MS;
}

function wait(delayMs: number): Promise<void> {
  return new Promise((resolve) => void setTimeout(resolve, delayMs));
}
