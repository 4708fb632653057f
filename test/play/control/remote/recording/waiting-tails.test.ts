import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { defaultLoad, loadClients } from '../../../../../src/core/run/load.ts';
import { defaultRunConfig } from '../../../../../src/core/run/run.ts';
import { webStorage } from '../../../../../src/play/control/browser/stored-names.ts';
import { RecordingCoordinator } from '../../../../../src/play/control/remote/recording/recording-coordinator.ts';
import { keepKeysBefore } from '../../../../../src/play/control/remote/recording/recording-keys.ts';
import { RecordingList } from '../../../../../src/play/control/remote/recording/recording-list.ts';
import { TimelineFeed } from '../../../../../src/play/control/remote/recording/timeline-feed.ts';
import type { ClusterIntroduction, RemoteNodes } from '../../../../../src/play/control/remote/remote-nodes.ts';
import { stubStorage } from '../../../../promises/stub-storage.ts';
import { type MemoryPage, MemoryRecordings, skipYields } from './memory-recordings.ts';

const FULL = new DOMException('', 'QuotaExceededError');
const [LOAD_CLIENT = ''] = loadClients(defaultLoad);
const nowUs = (): number => Date.now() * 1_000;

let browser: MemoryRecordings;

beforeEach(() => {
  vi.useFakeTimers();
  skipYields();
  browser = new MemoryRecordings();
  stubStorage().set(webStorage.hostSecret.key, 'valid or not');
  invite('first');
});
afterEach(() => void vi.useRealTimers());

function invite(invitation: string): void {
  keepKeysBefore(invitation, true);
  webStorage.invitation.write(invitation);
}

function fillWithoutWebLocks(): void {
  browser.failure = FULL;
  browser.lockFailure = FULL;
}

async function makeRoom(): Promise<void> {
  browser.failure = undefined;
  browser.lockFailure = undefined;
  await vi.advanceTimersByTimeAsync(5_000);
}

async function find(store: MemoryPage) {
  const token = webStorage.invitation.read() ?? '';
  const notices: string[] = [];
  const coordinator = new RecordingCoordinator({
    store,
    token,
    isHosted: true,
    nowUs,
    tell: (update) => update.type === 'notice' && notices.push(update.message),
  });
  const introduction = { cluster: token, config: defaultRunConfig } as ClusterIntroduction;
  const nodes = { startedUs: nowUs(), findCompleteUs: () => Infinity, isWaking: false } as RemoteNodes;
  const feed = new TimelineFeed(await coordinator.find(nodes, introduction));
  Object.assign(nodes, { startedUs: feed.continued?.originUs ?? nodes.startedUs });
  return { coordinator, introduction, nodes, feed, notices };
}

async function attach(store = browser.openPage()) {
  const { coordinator, introduction, nodes, feed, notices } = await find(store);
  coordinator.start(feed, nodes, introduction, undefined);
  const add = async (requestId: string, actor = 'c1', value = ''): Promise<void> => {
    const event = { type: 'request-submitted', requestId, operation: { type: 'set', key: 'x', value } } as const;
    feed.writer.add(actor, [{ atUs: nowUs() - nodes.startedUs, actor, event }]);
    await vi.advanceTimersByTimeAsync(1_000);
  };
  return { store, writer: feed.writer, notices, add };
}

function reload({ store }: { readonly store: MemoryPage }): ReturnType<typeof attach> {
  store.leave();
  return attach(browser.openPage(store));
}

/** Ends the page, and resolves to the requests of each entry of Runs, the oldest first. */
async function listRuns({ store }: { readonly store: MemoryPage }): Promise<readonly string[]> {
  expect(store.tail).toBeUndefined();
  store.close();
  const list = new RecordingList(browser.openPage());
  const runs = (await list.read()).recordings.toReversed().map(async ({ id }) => {
    const events = await (await list.open(id, 'Lesson')).events();
    return events.flatMap(({ event }) => (event.type === 'request-submitted' ? event.requestId : [])).join(' ');
  });
  return Promise.all(runs);
}

it.each([0, 2])('after Start over and %i reloads with a full storage, both lessons are stored whole', async (count) => {
  let page = await attach();
  await page.add('before');
  browser.failure = FULL;
  await page.add('during');
  invite('second');
  page = await reload(page);
  await page.add('new');
  for (let done = 0; done < count; done += 1) page = await reload(page);
  await makeRoom();
  expect(await listRuns(page)).toEqual(['before during', 'new']);
});

it.each(['a new page', 'the same page'])('a lesson that was never stored keeps its key in %s', async (where) => {
  browser.failure = FULL;
  const first = await attach();
  await first.add('old');
  invite('second');
  const second = await (where === 'a new page' ? reload(first) : attach(first.store));
  if (where === 'the same page') await first.writer.close();
  await second.add('new');
  await makeRoom();
  expect(await listRuns(second)).toEqual(['old', 'new']);
});

it('if two tails do not fit, each keeps the requests of the person', async () => {
  browser.failure = FULL;
  let page = await attach();
  await page.add('old');
  await page.add('load', LOAD_CLIENT, Array.from({ length: 3_000 }, (_, place) => place ** 3).join(''));
  invite('second');
  page = await reload(page);
  browser.maxTailLength = page.store.tail?.length ?? 0;
  await page.add('new');
  page = await reload(page);
  await makeRoom();
  expect(await listRuns(page)).toEqual(['old', 'new']);
});

it('if a lock needs room, each reload starts a new timeline, says so, and loses nothing', async () => {
  let page = await attach();
  await page.add('before');
  fillWithoutWebLocks();
  for (const requestId of ['first', 'second']) {
    await page.add(requestId);
    page = await reload(page);
  }
  await page.add('third');
  await makeRoom();
  expect(page.notices).toEqual([
    expect.stringContaining('A new timeline starts, because the browser’s storage is too full'),
    expect.stringContaining('stores this timeline again when there is room'),
    expect.stringContaining('has room again'),
  ]);
  expect(await listRuns(page)).toEqual(['before first', 'second', 'third']);
});

it('a page that has never had its lock keeps a tail, which the next page continues', async () => {
  fillWithoutWebLocks();
  const first = await attach();
  await first.add('first');
  browser.failure = undefined;
  browser.lockFailure = undefined;
  const second = await reload(first);
  await second.add('second');
  expect(await listRuns(second)).toEqual(['first second']);
});

it('after a failed attachment, the page claims its recording again when the lock has room', async () => {
  const page = await attach();
  await page.add('before');
  fillWithoutWebLocks();
  const { coordinator, feed } = await find(page.store);
  coordinator.abandon(feed);
  await page.add('during');
  await makeRoom();
  expect(await listRuns(page)).toEqual(['before during']);
});

it('a page that is leaving starts no write, and stores what waited if it stays', async () => {
  const page = await attach();
  page.store.isLeaving = true;
  await page.add('waiting');
  expect(browser.stored.size).toBe(0);
  page.store.isLeaving = false;
  await page.add('later');
  expect(await listRuns(page)).toEqual(['waiting later']);
});
