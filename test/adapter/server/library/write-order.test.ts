import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { StoreMethods } from '../../../../src/adapter/server/library/store-methods.ts';
import { AsyncClient, type HeldWrites } from '../../../../src/adapter/server/node/async-client.ts';
import type { ClientRead, ClientRequest } from '../../../../src/core/kv/client-message.ts';
import type { Operation } from '../../../../src/core/kv/command.ts';

const DEADLINE_MS = 5_000;

/** A store whose node answers when the test says so. */
class Store extends StoreMethods {
  readonly sent: (ClientRequest | ClientRead)[] = [];
  readonly #client = new AsyncClient({
    client: 'c',
    nodes: ['n1'],
    attemptTimeoutUs: 2_000 * DEADLINE_MS,
    deadlineUs: 1_000 * DEADLINE_MS,
    retryDelayUs: 20_000,
    maxInFlight: 2,
    maxQueued: 3,
    send: (_to, message) => void this.sent.push(message),
  });

  get values(): readonly unknown[] {
    return this.sent.map((message) => /"value":"(\w*)"/.exec(JSON.stringify(message))?.[1] ?? 'read');
  }

  async answer(place: number): Promise<void> {
    const outcome = { type: 'applied', index: place + 1, result: { type: 'ok', value: '' } } as const;
    this.#client.handleReply('n1', { type: 'client-reply', requestId: this.sent[place]?.requestId ?? '', outcome });
    await vi.advanceTimersByTimeAsync(0);
  }

  readonly close = (): Promise<void> => this.waitForWrites();
  protected requireOpen(): void {}
  protected list = async () => [];
  protected execute = (operation: Operation, waitedMs: number) => this.#client.submit(operation, undefined, waitedMs);
  protected findOverload = (operation: Operation, held: HeldWrites) => this.#client.findOverload(operation, held);
}

/** Returns a list that gets the outcome of each call, in the order in which they end. */
function follow(calls: Readonly<Record<string, Promise<unknown>>>): readonly string[] {
  const ends: string[] = [];
  for (const [name, call] of Object.entries(calls)) {
    call.then(
      () => ends.push(`${name} done`),
      (error: unknown) => ends.push(`${name} ${(error as { outcome: string }).outcome}`),
    );
  }
  return ends;
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
});

it('a write waits for the one before it to its key, and for no other', async () => {
  const store = new Store();
  follow({ a: store.set('k', 'a'), b: store.set('k', 'b'), c: store.set('other', 'c'), read: store.get('k', 'stale') });
  expect(store.values).toEqual(['a', 'c', 'read']);
  await store.answer(0);
  expect(store.values).toEqual(['a', 'c', 'read', 'b']);
});

it('a queue that advances outlasts the deadline, and close waits for it', async () => {
  const store = new Store();
  const ends = follow({ a: store.set('k', 'a'), b: store.set('k', 'b'), c: store.delete('k'), close: store.close() });
  for (const place of [0, 1, 2]) {
    expect(ends).not.toContain('close done');
    await vi.advanceTimersByTimeAsync(DEADLINE_MS - 100);
    await store.answer(place);
  }
  expect([...ends].sort()).toEqual(['a done', 'b done', 'c done', 'close done']);
});

it('without a success, each write ends at the deadline of its own call', async () => {
  const store = new Store();
  const first = follow({ a: store.set('k', 'a'), b: store.set('k', 'b') });
  await vi.advanceTimersByTimeAsync(2_000);
  const later = follow({ c: store.set('k', 'c') });
  await vi.advanceTimersByTimeAsync(DEADLINE_MS - 2_000);
  await expect.poll(() => first).toEqual(['a unknown', 'b not-executed']);
  expect([later, store.values]).toEqual([[], ['a', 'c']]);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(later).toEqual(['c unknown']);
});

it('writes that wait for their key count towards the limit of their kind', async () => {
  const store = new Store();
  for (const value of ['a', 'b', 'c', 'd', 'e']) follow({ value: store.set('k', value) });
  await expect(store.set('k', 'f')).rejects.toThrow('Too many requests at once: 5 writes wait');
  await expect(store.set('other', 'f')).rejects.toMatchObject({ outcome: 'not-executed' });
  follow({ ofAnotherKind: store.append('list', 'h') });
  await store.answer(0);
  follow({ g: store.set('other', 'g') });
  expect(store.values).toEqual(['a', 'h', 'b', 'g']);
});
