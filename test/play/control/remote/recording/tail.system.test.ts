// A page adds numbered events, while its storage fills, stalls and empties, and its tab is reloaded and duplicated. The model is the list
// of what the pages have added.
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { chance, createRandom } from '../../../../../src/core/raft/random.ts';
import { loadClients, defaultLoad } from '../../../../../src/core/run/load.ts';
import { defaultRunConfig } from '../../../../../src/core/run/run.ts';
import { drawInteger } from '../../../../../src/core/sim/fuzz/draw.ts';
import type { TimelineEvent } from '../../../../../src/core/timeline/events/event.ts';
import { RecordingOpener } from '../../../../../src/play/control/remote/recording/recording-opener.ts';
import {
  MAX_UNWRITTEN_EVENTS,
  RecordingWriter,
} from '../../../../../src/play/control/remote/recording/recording-writer.ts';
import { MAX_TAIL_LENGTH } from '../../../../../src/play/control/remote/recording/tail.ts';
import { listSeeds } from '../../../../support/scale.ts';
import { type MemoryPage, MemoryRecordings, skipYields } from './memory-recordings.ts';

const FULL = new DOMException('', 'QuotaExceededError');
const [LOAD_CLIENT = ''] = loadClients(defaultLoad);

beforeEach(() => {
  vi.useFakeTimers();
  skipYields();
});
afterEach(() => void vi.useRealTimers());

async function openPage(store: MemoryPage) {
  const nowUs = (): number => Date.now() * 1_000;
  const opener = new RecordingOpener(store, 'secret', false);
  const found = await opener.find('cluster', nowUs);
  const continued = found.type === 'continued' ? found : undefined;
  const originUs = continued?.originUs ?? nowUs();
  const writer = new RecordingWriter(continued?.claimed.head.untilUs);
  const ports = {
    nowUs: () => nowUs() - originUs,
    findCompleteUs: () => Infinity,
    isWaking: () => false,
    describe: () => ({ identity: 'cluster', nodeCount: 1 }),
    requestReports: vi.fn<() => void>(),
    onLoss: () => expect.unreachable(),
    onFull: () => undefined,
    onRoom: vi.fn<(isWhole: boolean) => void>(),
    onEnd: (reason: string) => expect.unreachable(reason),
  };
  writer.start(continued?.claimed ?? opener.begin('cluster', defaultRunConfig, originUs), ports);
  await vi.advanceTimersByTimeAsync(0);
  const add = (actor: string, requestIds: readonly string[], value = ''): void => {
    const toEvent = (requestId: string): TimelineEvent => ({
      atUs: ports.nowUs(),
      actor,
      event: { type: 'request-submitted', requestId, operation: { type: 'set', key: 'key', value } },
    });
    writer.add(actor, requestIds.map(toEvent));
  };
  const events = continued?.restored.timeline.slice() ?? [];
  const ids = events.flatMap(({ event }) => (event.type === 'request-submitted' ? event.requestId : []));
  return { store, writer, events, ports, add, ids, hasHole: continued?.restored.hasHole === true };
}

const seeds = listSeeds(100);

it.each(seeds)('a reload keeps each event once, and only a blind spot hides those of a load: seed %i', async (seed) => {
  const random = createRandom(seed, 'steps');
  const browser = new MemoryRecordings();
  const added = ['r'];
  const copies: MemoryPage[] = [];
  let isLimited = false;
  let page = await openPage(browser.openPage());
  page.add('c1', added);
  let resume = (): void => undefined;
  const check = ({ ids, hasHole }: typeof page): void => {
    const present = new Set(ids);
    expect(ids).toEqual(added.filter((id) => id.startsWith('r') || !hasHole || present.has(id)));
    if (!isLimited) expect(hasHole).toBe(false);
  };
  for (let step = 0; step < 60; step += 1) {
    const kind = drawInteger(random, 0, 9);
    if (kind < 4) {
      const ids = kind < 2 ? [`r${step}`] : Array.from({ length: 40 }, (_, place) => `load${step}.${place}`);
      added.push(...ids);
      // Noise, so that the events of the load do not fit.
      const noise = (): string => Array.from({ length: 20 }, () => drawInteger(random, 0, 1e9).toString(36)).join('');
      for (const id of ids) page.add(kind < 2 ? 'c1' : LOAD_CLIENT, [id], kind < 2 ? '' : noise());
      await vi.advanceTimersByTimeAsync(drawInteger(random, 1, 700));
    } else if (kind === 4) await vi.advanceTimersByTimeAsync(drawInteger(random, 1, 18_000));
    else if (kind === 5) browser.failure = browser.failure === undefined ? FULL : undefined;
    else if (kind === 6) {
      resume();
      const stall = Promise.withResolvers<undefined>();
      resume = () => stall.resolve(undefined);
      browser[chance(random, 0.5) ? 'beforeWrite' : 'afterWrite'] = stall.promise;
    } else if (kind === 7) resume();
    else {
      browser.maxTailLength = seed % 2 === 0 && chance(random, 0.5) ? 5_000 : Infinity;
      isLimited ||= browser.maxTailLength < Infinity;
      page.store.leave();
      copies.push(browser.openPage(page.store));
      page = await openPage(browser.openPage(page.store));
      check(page);
    }
  }
  resume();
  browser.failure = undefined;
  await vi.advanceTimersByTimeAsync(5_000);
  expect(page.store.tail).toBeUndefined();
  page.store.close();
  // A duplicated tab has a tail that is stored already.
  for (const copy of copies.slice(-3)) {
    check(await openPage(copy));
    copy.close();
  }
});

it('a loss of contact just before the page is left is kept only if the node has returned', async () => {
  const browser = new MemoryRecordings();
  const { store, writer } = await openPage(browser.openPage());
  const lose = (node: string) => ({ type: 'crash', node, reason: 'closed', isUnreachable: true }) as const;
  const actions = [lose('n1'), lose('n2'), { type: 'revive', node: 'n1' } as const];
  for (const action of actions) {
    writer.add('cluster', [{ atUs: 1, actor: 'cluster', event: { type: 'action', action } }]);
  }
  store.leave();
  const { events } = await openPage(browser.openPage(store));
  expect(events.map(({ event }) => event.type === 'action' && event.action)).toEqual([actions[0], actions[2]]);
});

it('a tab keeps at most 1 MB, encrypted, and of too many requests of the person the latest', async () => {
  const random = createRandom(1, 'values');
  const browser = new MemoryRecordings();
  const page = await openPage(browser.openPage());
  const ids = Array.from({ length: 200 }, (_, place) => `r${place}`);
  for (const id of ids) {
    page.add('c1', [id], Array.from({ length: 1_500 }, () => drawInteger(random, 0, 1e9).toString(36)).join(''));
  }
  page.store.leave();
  expect(page.store.tail?.length).toBeLessThanOrEqual(MAX_TAIL_LENGTH);
  expect(page.store.tail).not.toMatch(/request-submitted|identity/);
  const next = await openPage(browser.openPage(page.store));
  expect([next.hasHole, next.ids.length > 50]).toEqual([true, true]);
  expect(next.ids).toEqual(ids.slice(-next.ids.length));
});

it.each(['write', 'lock'])(
  'too many events for a %s without room become a blind spot, and the page then stores again',
  async (refused) => {
    const browser = new MemoryRecordings();
    const page = await openPage(browser.openPage());
    page.add('c1', ['before']);
    await vi.advanceTimersByTimeAsync(1_000);
    browser.failure = FULL;
    if (refused === 'lock') {
      browser.lockFailure = FULL;
      await page.writer.suspend();
      await page.writer.resume();
      await vi.advanceTimersByTimeAsync(1_500);
    }
    page.add('c1', ['during']);
    page.add(
      LOAD_CLIENT,
      Array.from({ length: MAX_UNWRITTEN_EVENTS + 1 }, (_, place) => `load${place}`),
    );
    await vi.advanceTimersByTimeAsync(1_000);
    browser.failure = undefined;
    browser.lockFailure = undefined;
    page.add(LOAD_CLIENT, ['after']);
    await vi.advanceTimersByTimeAsync(3_000);
    expect([page.ports.requestReports.mock.calls, page.ports.onRoom.mock.calls]).toEqual([[[]], [[false]]]);
    page.store.close();
    expect(await openPage(browser.openPage())).toMatchObject({ ids: ['before', 'during', 'after'], hasHole: true });
  },
);
