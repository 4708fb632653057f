import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SpareWorker } from '../../../../src/play/control/workers/spare-worker.ts';

class FakeWorker extends EventTarget {
  isTerminated = false;

  terminate(): void {
    this.isTerminated = true;
  }
}

let workers: FakeWorker[];
let spare: SpareWorker;
beforeEach(() => {
  vi.useFakeTimers();
  workers = [];
  spare = new SpareWorker(() => {
    workers.push(new FakeWorker());
    return workers.at(-1) as unknown as Worker;
  });
});
afterEach(() => void vi.useRealTimers());

function prepare(id: string): void {
  spare.prepare(id);
  vi.runAllTimers();
}

it('only its node gets the spare, and only once', () => {
  prepare('n2');
  const taken = ['n1', 'n2', 'n2'].map((id) => spare.take(id));
  expect(taken.map((worker) => workers.indexOf(worker as unknown as FakeWorker))).toEqual([1, 0, 2]);
  spare.discard();
  expect(workers.filter(({ isTerminated }) => isTerminated)).toEqual([]);
});

it('a node that is revived at once leaves no spare', () => {
  spare.prepare('n2');
  spare.take('n2');
  vi.runAllTimers();
  expect(workers).toHaveLength(1);
});

it('the next spare ends the one before it', () => {
  prepare('n1');
  prepare('n2');
  expect(workers.map(({ isTerminated }) => isTerminated)).toEqual([true, false]);
});

it('a spare that could not be loaded is not used', () => {
  prepare('n2');
  workers[0]?.dispatchEvent(new Event('error'));
  expect(spare.take('n2')).toBe(workers[1]);
});
