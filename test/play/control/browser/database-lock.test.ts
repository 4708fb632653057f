import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { takeDatabaseLock } from '../../../../src/play/control/browser/database-lock.ts';

/** A request for a database, which the test answers. test/e2e/engines tries the lock in real browsers. */
class Request extends EventTarget {
  readonly result = Object.assign(new EventTarget(), { close: vi.fn() });
  readonly error = null;
  onsuccess: (() => void) | undefined;
}

let requests: Request[] = [];
let answersProbes = false;
const channels = new Set<Channel>();

class Channel extends EventTarget {
  constructor() {
    super();
    channels.add(this);
  }

  postMessage(data: unknown): void {
    for (const other of channels) if (other !== this) other.dispatchEvent(new MessageEvent('message', { data }));
  }

  close(): void {
    channels.delete(this);
  }
}

function ask(name: string): Request {
  const request = new Request();
  if (!name.endsWith('/probe')) requests.push(request);
  else if (answersProbes) setTimeout(() => request.onsuccess?.());
  return request;
}

beforeEach(() => {
  vi.useFakeTimers();
  requests = [];
  answersProbes = false;
  channels.clear();
  vi.stubGlobal('BroadcastChannel', Channel);
  vi.stubGlobal('indexedDB', { open: ask, deleteDatabase: ask });
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function answer(...types: readonly string[]): Promise<void> {
  for (const type of types) requests.at(-1)?.dispatchEvent(new Event(type));
  await vi.advanceTimersByTimeAsync(0);
}

async function takeAfter(delayMs: number): Promise<unknown> {
  const lock = takeDatabaseLock('lock', 0);
  await vi.advanceTimersByTimeAsync(delayMs);
  await answer('success');
  await vi.advanceTimersByTimeAsync(delayMs);
  await answer('upgradeneeded', 'success');
  return lock;
}

test('a browser that is only slow grants the lock', async () => {
  expect(await takeAfter(60_000)).toBeTypeOf('function');
});

test('of two pages that have deleted the database, only the one that creates it gets the lock', async () => {
  const lock = takeDatabaseLock('lock', 0);
  await answer('success');
  await answer('success');
  expect(await lock).toBeUndefined();
  expect(requests[1]?.result.close).toHaveBeenCalled();
});

test('a blocked deletion proves a holder at once', async () => {
  const lock = takeDatabaseLock('lock', 0);
  await answer('blocked');
  expect(await lock).toBeUndefined();
});

test('a page that waits gets the lock of a holder that closes in time', async () => {
  const lock = takeDatabaseLock('lock', 2_000);
  await answer('blocked');
  await vi.advanceTimersByTimeAsync(1_900);
  await answer('success');
  await answer('upgradeneeded', 'success');
  expect(await lock).toBeTypeOf('function');
});

test('the holder answers a page that waits behind the attempt of a third one', async () => {
  await takeAfter(0);
  expect(await takeDatabaseLock('lock', 0)).toBeUndefined();
});

test('a request that later ones overtake waits for a frozen holder', async () => {
  answersProbes = true;
  const lock = takeDatabaseLock('lock', 0);
  await vi.advanceTimersByTimeAsync(4_000);
  expect(await lock).toBeUndefined();
});

test('the holder learns that the browser has closed its database', async () => {
  const onLost = vi.fn();
  const lock = takeDatabaseLock('lock', 0, onLost);
  await answer('success');
  await answer('upgradeneeded', 'success');
  await lock;
  requests[1]?.result.dispatchEvent(new Event('close'));
  expect(onLost).toHaveBeenCalledOnce();
});

test('a failure of the storage is not taken for another page', async () => {
  const lock = takeDatabaseLock('lock', 0).catch(() => 'rejected');
  await answer('error');
  expect(await lock).toBe('rejected');
});
