import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Action } from '../../../../../src/core/run/action.ts';
import { defaultRunConfig } from '../../../../../src/core/run/run.ts';
import { Simulator } from '../../../../../src/core/sim/simulator.ts';
import type { TimelineEvent } from '../../../../../src/core/timeline/events/event.ts';
import { SLOW_STORAGE_MS, TimeLimitError } from '../../../../../src/play/control/browser/wait.ts';
import { deleteExpired } from '../../../../../src/play/control/remote/recording/expiry.ts';
import { readKeptKeys } from '../../../../../src/play/control/remote/recording/page-secrets.ts';
import { RecordingWriter } from '../../../../../src/play/control/remote/recording/recording-writer.ts';
import { RecordingCipher } from '../../../../../src/play/control/remote/recording/recording-format.ts';
import { keepKeysBefore } from '../../../../../src/play/control/remote/recording/recording-keys.ts';
import { RecordingList } from '../../../../../src/play/control/remote/recording/recording-list.ts';
import { RecordingOpener } from '../../../../../src/play/control/remote/recording/recording-opener.ts';
import { stubStorage } from '../../../../promises/stub-storage.ts';
import { MemoryRecordings } from './memory-recordings.ts';
import { webStorage } from '../../../../../src/play/control/browser/stored-names.ts';

const DAY_MS = 86_400_000;
const INVITATION = 'the invitation';

const act = (action: Action): TimelineEvent => ({ atUs: 2e6, actor: 'cluster', event: { type: 'action', action } });
const kill = act({ type: 'kill', node: 'n2' });
const join = act({ type: 'start-node', node: 'n6' });
const loss = act({ type: 'crash', node: 'n2', reason: 'No answer.', isUnreachable: true });
const append = (operation: object): TimelineEvent => {
  const command = { client: 'guest', sequence: 1, firstUnanswered: 1, operation };
  const entries = [{ type: 'command', index: 1, term: 1, command } as const];
  return { atUs: 2e6, actor: 'n1', event: { type: 'entries-appended', entries, from: undefined } };
};
const startOfNode = new Simulator({ seed: 1, config: defaultRunConfig })
  .takeEvents()
  .filter(({ actor, event }) => actor === 'n2' && event.type === 'started');

let browser: MemoryRecordings;
let items: Map<string, string>;
let list: RecordingList;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'] });
  browser = new MemoryRecordings();
  list = new RecordingList(browser.openPage());
  items = stubStorage().set(webStorage.invitation.key, INVITATION).set(webStorage.hostSecret.key, 'valid or not');
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

/** Resolves to the id of a recording of that event. */
async function record(
  event: TimelineEvent,
  { token = INVITATION, isWaking = false, hasHeard = true } = {},
): Promise<string> {
  const opener = new RecordingOpener(browser.openPage(), token, token === INVITATION);
  const recording = opener.begin('cluster', defaultRunConfig, Date.now() * 1_000);
  const writer = new RecordingWriter(undefined);
  writer.start(recording, {
    nowUs: () => 3e6,
    findCompleteUs: () => 3e6,
    isWaking: () => isWaking,
    describe: () => ({ identity: 'cluster', nodeCount: 5, deviceNames: { n1: 'lectern' } }),
    requestReports: () => undefined,
    onFull: () => undefined,
    onRoom: () => undefined,
    onLoss: () => expect.unreachable(),
    onEnd: (reason) => expect.unreachable(reason),
  });
  if (hasHeard) writer.add('n2', startOfNode);
  writer.add(event.actor, [event]);
  expect(await writer.close()).toBe(true);
  return recording.id;
}

async function cleanUpAfter(days: number): Promise<readonly string[]> {
  vi.setSystemTime(Date.now() + days * DAY_MS);
  await deleteExpired(browser.openPage());
  return [...browser.stored.keys()];
}

it('only a hosted recording with a write or a fault outlasts 30 days, also on a page without its key', async () => {
  const kept = [await record(kill), await record(loss), await record(append({ type: 'set', key: 'x', value: '1' }))];
  await record(join);
  await record(append({ type: 'get', key: 'x' }));
  await record(loss, { isWaking: true });
  await record(loss, { hasHeard: false });
  await record(kill, { token: 'a token' });
  items.clear();
  expect(await cleanUpAfter(29)).toHaveLength(8);
  expect(await cleanUpAfter(2)).toEqual(kept);
  expect(await cleanUpAfter(1_000)).toEqual(kept);
  expect(await list.read()).toEqual({ recordings: [], unreadable: kept });
});

it('the clean-up reads the events of a hosted recording of 2.0.0 to tell whether it stays', async () => {
  const lesson = await record(kill);
  await record(join);
  await record(kill, { token: 'a token' });
  for (const stored of browser.stored.values()) stored.head = { ...stored.head, isKept: undefined };
  expect((await list.read()).recordings).toMatchObject([{ mayStay: true }, { mayStay: true }]);
  expect(await cleanUpAfter(31)).toEqual([lesson]);
  expect((await list.read()).recordings).toMatchObject([{ expiryMs: undefined, mayStay: false }]);
});

it('the list decrypts no events, and leaves out a recording that an open page writes', async () => {
  const startMs = Date.now();
  const [idle, busy] = [await record(join), await record(kill)];
  await browser.openPage().claim(busy);
  const openPart = vi.spyOn(RecordingCipher.prototype, 'openPart');
  const { parts, head } = browser.stored.get(idle) ?? expect.unreachable();
  const facts = { startMs, lengthUs: 2e6, nodeCount: 5, sizeBytes: parts.get(1)?.length, mayStay: false };
  expect((await list.read()).recordings).toEqual([{ id: idle, ...facts, expiryMs: head.savedMs + 30 * DAY_MS }]);
  expect(openPart).not.toHaveBeenCalled();
  await expect(list.delete(busy)).rejects.toThrow('An open page is writing');
});

it('the key of a replaced invitation stays until its last recording is deleted, and returns with Undo', async () => {
  const [first, second] = [await record(kill), await record(kill)];
  keepKeysBefore('the next one', true);
  items.set(webStorage.invitation.key, 'the next one');
  expect(JSON.stringify([...items])).not.toContain(INVITATION);
  const { clock } = await (await list.open(first, 'Lesson')).status();
  expect(clock.file).toMatchObject({ name: 'Lesson', origin: 'real', deviceNames: { n1: 'lectern' } });

  await list.delete(first);
  expect(readKeptKeys()).toHaveLength(1);
  const restore = await list.delete(second);
  expect([readKeptKeys(), browser.stored.size]).toEqual([[], 0]);
  await restore();
  expect(await (await list.open(second, 'Lesson')).events()).toMatchObject([...startOfNode, kill]);
});

it('a kept key goes when its last recording expires', async () => {
  await record(join);
  keepKeysBefore('the next one', true);
  await cleanUpAfter(29);
  expect(readKeptKeys()).toHaveLength(1);
  await cleanUpAfter(2);
  expect(readKeptKeys()).toEqual([]);
});

it('a recording that its page has written to since it was listed does not expire', async () => {
  const id = await record(join);
  vi.setSystemTime(Date.now() + 31 * DAY_MS);
  const page = browser.openPage();
  const stored = browser.stored.get(id) ?? expect.unreachable();
  await deleteExpired({
    ...page,
    claim: (claimed) => {
      stored.head = { ...stored.head, savedMs: Date.now() };
      return page.claim(claimed);
    },
  });
  expect([...browser.stored.keys()]).toEqual([id]);
});

describe('The browser of a guest', () => {
  const listIds = async (): Promise<readonly string[]> => (await list.read()).recordings.map(({ id }) => id);
  const openNext = (isHost = false): void => {
    keepKeysBefore('the next one', isHost);
    items.set(webStorage.invitation.key, 'the next one');
  };
  const recordAsGuest = (): Promise<string> => {
    items.delete(webStorage.hostSecret.key);
    return record(kill);
  };

  it('keeps a lesson for 30 days', async () => {
    const id = await recordAsGuest();
    expect(await listIds()).toEqual([id]);
    expect(await cleanUpAfter(29)).toEqual([id]);
    expect(await cleanUpAfter(2)).toEqual([]);
  });

  it('has no key for a lesson after the next invitation, also if it was deleted and restored', async () => {
    const id = await recordAsGuest();
    await (
      await list.delete(id)
    )();
    openNext();
    expect(await list.read()).toEqual({ recordings: [], unreadable: [] });
    await expect(list.open(id, 'Lesson')).rejects.toThrow('cannot be read');
    await cleanUpAfter(0);
    expect(readKeptKeys()).toEqual([]);
  });

  it('keeps a lesson of 2.1.0 and its key, which opens no later lesson of the same invitation', async () => {
    // Until then, a guest recorded as the host does.
    const old = await record(kill);
    items.delete(webStorage.hostSecret.key);
    const opener = new RecordingOpener(browser.openPage(), INVITATION, true);
    expect(await opener.find('cluster', () => Date.now() * 1e3)).toEqual({ type: 'none' });
    await recordAsGuest();
    openNext();
    expect(await listIds()).toEqual([old]);
    expect(await cleanUpAfter(1_000)).toEqual([old]);
    expect(await listIds()).toEqual([old]);
  });

  it('keeps the key if it turns out to be that of the host', async () => {
    const id = await recordAsGuest();
    items.set(webStorage.hostSecret.key, 'valid or not');
    const found = await new RecordingOpener(browser.openPage(), INVITATION, true).find(
      'cluster',
      () => Date.now() * 1e3,
    );
    expect(found).toMatchObject({ type: 'continued', claimed: { id, canStay: true } });
    if (found.type === 'continued') found.claimed.release();
    openNext(true);
    expect(await listIds()).toEqual([id]);
  });
});

it('a page that looks for its recording hears of a slow storage, and then of the limit', async () => {
  vi.useRealTimers();
  vi.useFakeTimers();
  const onSlow = vi.fn<() => void>();
  const opener = new RecordingOpener(
    { ...browser.openPage(), readHeads: () => new Promise(() => undefined) },
    'a token',
    false,
  );
  const finding = opener.find('cluster', () => 0, onSlow).catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(SLOW_STORAGE_MS);
  expect(onSlow).toHaveBeenCalledOnce();
  await vi.advanceTimersByTimeAsync(SLOW_STORAGE_MS);
  expect(await finding).toBeInstanceOf(TimeLimitError);
});
