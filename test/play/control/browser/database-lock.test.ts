import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { takeDatabaseLock } from '../../../../src/play/control/browser/database-lock.ts';

/** A request to open a database, which the test answers. */
class OpenRequest extends EventTarget {
  readonly result = { version: 1, close: (): void => undefined };
  error: { readonly name: string } | null = null;
}

let requests: OpenRequest[] = [];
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

beforeEach(() => {
  vi.useFakeTimers();
  requests = [];
  channels.clear();
  vi.stubGlobal('BroadcastChannel', Channel);
  vi.stubGlobal('indexedDB', { open: () => requests[requests.push(new OpenRequest()) - 1] });
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function answer(...types: readonly string[]): Promise<void> {
  for (const type of types) requests.at(-1)?.dispatchEvent(new Event(type));
  await vi.advanceTimersByTimeAsync(0);
}

async function takeAfter(name: string, waitMs: number): Promise<unknown> {
  const lock = takeDatabaseLock(name);
  await vi.advanceTimersByTimeAsync(waitMs);
  await answer('success');
  await vi.advanceTimersByTimeAsync(waitMs);
  await answer('upgradeneeded', 'success');
  return lock;
}

test('a browser that is only slow grants the lock', async () => {
  expect(await takeAfter('slow', 8_000)).toBeTypeOf('function');
});

test('a browser that never answers is not taken for another page', async () => {
  const lock = takeDatabaseLock('silent');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await lock).toBe('unanswered');
});

test('a blocked upgrade proves a holder, also for the next attempt that waits behind it', async () => {
  const first = takeDatabaseLock('blocked');
  await answer('success');
  await answer('blocked');
  await vi.advanceTimersByTimeAsync(3_000);
  const second = takeDatabaseLock('blocked');
  await vi.advanceTimersByTimeAsync(3_000);
  expect([await first, await second]).toEqual([undefined, undefined]);
});

test('the holder answers a page that waits behind the attempt of a third one', async () => {
  await takeAfter('held', 0);
  const lock = takeDatabaseLock('held');
  await vi.advanceTimersByTimeAsync(3_000);
  expect(await lock).toBeUndefined();
});

test('a failure of the storage is not taken for another page', async () => {
  const lock = takeDatabaseLock('failing').catch(() => 'rejected');
  await answer('error');
  expect(await lock).toBe('rejected');
});
