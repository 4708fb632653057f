import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import {
  DECODED_TURN_BYTES,
  MIN_TURN_STEPS,
  RequestScheduler,
} from '../../../../src/adapter/server/net/request-scheduler.ts';
import { MAX_HOLD_CONNECTIONS } from '../../../../src/adapter/server/config/limits.ts';

const open = { destroyed: false };
let nowMs = 0;
beforeEach(() => void vi.spyOn(performance, 'now').mockImplementation(() => nowMs));
afterEach(() => void vi.restoreAllMocks());

/** Lets each turn accept a connection and start requests. Returns the number of turns whose requests are held, after each turn and after one without a connection. */
async function countHeld(
  turnsMs: readonly number[],
  requests = MIN_TURN_STEPS / 2,
  bodyBytes = 0,
): Promise<readonly number[]> {
  const scheduler = new RequestScheduler();
  let held = 0;
  const start = (): void => void (held -= 1);
  const counts: number[] = [];
  for (const turnMs of turnsMs) {
    scheduler.countConnection();
    held += requests;
    for (let count = 0; count < requests; count++) {
      void Promise.resolve(scheduler.waitToStart(open, bodyBytes)).then(() => scheduler.runAttempt(start));
    }
    nowMs += turnMs;
    await new Promise(setImmediate);
    counts.push(held / requests);
  }
  await new Promise(setImmediate);
  return [...counts, held];
}

it('requests wait while connections pile up behind slow turns, and start when all are accepted', async () => {
  expect(await countHeld([50, 50, 1, 1])).toEqual([0, 0, 1, 2, 0]);
});

it('requests do not wait while turns are short', async () => {
  expect(Math.max(...(await countHeld(Array<number>(300).fill(1))))).toBe(0);
});

it('requests do not wait if they are too few to make the turns slow', async () => {
  expect(await countHeld([50, 50, 1, 1], 2)).toEqual([0, 0, 0, 0, 0]);
});

it('a few long requests wait like many short ones', async () => {
  expect(await countHeld([50, 50, 1, 1], 2, 65_536)).toEqual([0, 0, 1, 2, 0]);
});

it('long bodies start over several turns, and short ones do not wait for them', async () => {
  const scheduler = new RequestScheduler();
  const start = vi.fn<() => void>();
  for (let count = 0; count < 20; count++) void scheduler.waitToStart(open, DECODED_TURN_BYTES / 16)?.then(start);
  expect(scheduler.waitToStart(open, 100)).toBeUndefined();
  await Promise.resolve();
  expect(start).toHaveBeenCalledTimes(16);
  await new Promise(setImmediate);
  expect(start).toHaveBeenCalledTimes(20);
});

it('a waiting body whose client has gone uses no part of a turn', async () => {
  const scheduler = new RequestScheduler();
  const leaving = { destroyed: false };
  const waits = [open, leaving, leaving, open].map((socket) => scheduler.waitToStart(socket, DECODED_TURN_BYTES));
  const onSettled = vi.fn<(statuses: string[]) => void>();
  void Promise.allSettled(waits.filter((wait) => wait !== undefined)).then((all) =>
    onSettled(all.map(({ status }) => status)),
  );
  leaving.destroyed = true;
  await new Promise(setImmediate);
  expect(onSettled).toHaveBeenCalledWith(['fulfilled', 'rejected', 'rejected', 'fulfilled']);
});

it('requests wait while each turn accepts a connection with one request', async () => {
  const scheduler = new RequestScheduler();
  const waits: boolean[] = [];
  for (let turn = 0; turn < 101; turn++) {
    scheduler.countConnection();
    waits.push(scheduler.waitToStart({ destroyed: false }, 0) !== undefined);
    nowMs += 1;
    await new Promise(setImmediate);
  }
  expect(waits.indexOf(true)).toBe(100);
});

it('requests that make no attempt, such as refused ones, wait too', async () => {
  const scheduler = new RequestScheduler();
  scheduler.countConnection();
  for (let count = 0; count < MIN_TURN_STEPS; count++) void scheduler.waitToStart(open, 0);
  nowMs += 100;
  await new Promise(setImmediate);
  await expect(scheduler.waitToStart(open, 0)).resolves.toBeUndefined();
});

it('requests wait until all new clients are accepted, also if they are many', async () => {
  const scheduler = new RequestScheduler();
  const start = vi.fn<() => void>();
  for (let count = 0; count < 2 * MAX_HOLD_CONNECTIONS; count++) {
    scheduler.countConnection();
    void scheduler.waitToStart({ destroyed: false }, 0)?.then(start);
    if (count === 0) nowMs += 100;
    await new Promise(setImmediate);
  }
  expect(start).not.toHaveBeenCalled();
  await expect.poll(() => start).toHaveBeenCalledTimes(2 * MAX_HOLD_CONNECTIONS - 1);
});

it('a flood of connections holds requests only for a limited time and number of connections', async () => {
  expect(await countHeld([100, 100, 100, 100, 1])).toEqual([0, 1, 2, 0, 0, 0]);
  expect(Math.max(...(await countHeld([100, ...Array<number>(600).fill(0)])))).toBe(MAX_HOLD_CONNECTIONS - 1);
});
