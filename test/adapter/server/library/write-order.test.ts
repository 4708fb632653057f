import { setImmediate as settle, setTimeout as delay } from 'node:timers/promises';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { StoreMethods } from '../../../../src/adapter/server/library/store-methods.ts';
import { AsyncClient, type HeldWrites } from '../../../../src/adapter/server/node/async-client.ts';
import { MAX_WAITING_CHARACTERS } from '../../../../src/adapter/server/system/memory-limits.ts';
import { errorMessage } from '../../../../src/core/base/errors.ts';
import type { ClientRead, ClientRequest } from '../../../../src/core/kv/client-message.ts';
import type { Operation } from '../../../../src/core/kv/command.ts';

const DEADLINE_MS = 5_000;

/** A store whose node answers when the test says so. */
class Store extends StoreMethods {
  readonly sent: (ClientRequest | ClientRead)[] = [];
  readonly #client: AsyncClient;

  constructor(maxQueued = 3) {
    super();
    this.#client = new AsyncClient({
      client: 'c',
      nodes: ['n1'],
      attemptTimeoutUs: 2_000 * DEADLINE_MS,
      deadlineUs: 1_000 * DEADLINE_MS,
      retryDelayUs: 20_000,
      maxInFlight: 2,
      maxQueued,
      send: (_to, message) => void this.sent.push(message),
    });
  }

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
  protected execute = (operation: Operation, waitedMs?: number) => this.#client.submit(operation, undefined, waitedMs);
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

it('without a success, a write is sent only with half of its deadline left, and ends at that deadline', async () => {
  const store = new Store();
  const first = follow({ a: store.set('k', 'a'), b: store.set('k', 'b') });
  await vi.advanceTimersByTimeAsync(DEADLINE_MS / 2 - 10);
  const tooEarly = store.set('k', 'c').catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(10);
  const later = follow({ d: store.set('k', 'd') });
  await vi.advanceTimersByTimeAsync(DEADLINE_MS / 2);
  expect(store.values).toEqual(['a', 'd']);
  expect(await tooEarly).toMatchObject({ outcome: 'not-executed' });
  expect([first, later]).toEqual([['a unknown', 'b not-executed'], []]);
  await vi.advanceTimersByTimeAsync(DEADLINE_MS / 2);
  expect(later).toEqual(['d unknown']);
});

/** Starts that many writes. Returns the messages of those that are refused at once. */
async function listRefusals(count: number, write: (place: number) => Promise<unknown>): Promise<readonly string[]> {
  const messages: string[] = [];
  for (let place = 0; place < count; place++) {
    write(place).catch((error: unknown) => messages.push(errorMessage(error)));
  }
  await settle();
  // A refusal is reported after a timer without delay, and those fire in order.
  await delay(0);
  await settle();
  return messages;
}

it('writes that wait for their key count towards the limit of their kind, and a refusal names the key', async () => {
  const store = new Store();
  expect(await listRefusals(6, () => store.set('k', 'v'))).toEqual([
    'Too many requests at once, including 5 writes to the key "k". Try again later.',
  ]);
  expect(await listRefusals(1, () => store.append('k', 'v'))).toEqual([]);
  await store.answer(0);
  expect(await listRefusals(2, () => store.set('k', 'v'))).toHaveLength(1);
});

it('busy keys that have filled the queue leave room for keys with few waiting writes, up to a limit', async () => {
  const store = new Store(998);
  expect(await listRefusals(1_500, () => store.set('busy', 'v'))).toHaveLength(500);
  expect(await listRefusals(1_500, () => store.set('also busy', 'v'))).toHaveLength(1_489);
  expect(await listRefusals(900, (place) => store.set(`few ${place % 90}`, 'v'))).toEqual([]);
  expect(await listRefusals(900, (place) => store.set(`more ${place % 90}`, 'v'))).toHaveLength(810);
  expect(await listRefusals(900, (place) => store.set(`none ${place}`, 'v'))).toHaveLength(82);
});

it('a busy key that has filled the room for data leaves room for other keys', async () => {
  const store = new Store(1_000_000);
  const value = 'v'.repeat(65_535);
  const fitting = Math.ceil(MAX_WAITING_CHARACTERS / 65_536);
  expect(await listRefusals(fitting + 1, () => store.set('k', value))).toEqual([
    `Too much data waits for the cluster, including ${fitting} writes to the key "k". Try again later.`,
  ]);
  expect(await listRefusals(2, () => store.set('other', value))).toEqual([]);
});

it('a waiting write keeps its place while writes to other keys fill the queue', async () => {
  const store = new Store();
  const ends = follow({ a: store.append('k', 'a'), b: store.set('k', 'b') });
  expect(await listRefusals(6, (place) => store.set(`other ${place}`, 'v'))).toHaveLength(1);
  for (let place = 0; place < 7; place++) await store.answer(place);
  expect(ends).toEqual(['a done', 'b done']);
});

it('a waiting write keeps its place while writes to other keys fill the room for data', async () => {
  const store = new Store(1_000_000);
  const value = 'v'.repeat(65_535);
  const ends = follow({ a: store.set('k', 'a'), b: store.set('k', value) });
  const count = Math.ceil(MAX_WAITING_CHARACTERS / 65_536) + 1;
  expect(await listRefusals(count, (place) => store.set(`other ${place}`, value))).not.toEqual([]);
  await store.answer(0);
  await delay(0);
  await settle();
  expect(ends).toEqual(['a done']);
});
