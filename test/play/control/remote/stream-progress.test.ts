import { expect, it } from 'vitest';
import { StreamProgress } from '../../../../src/play/control/remote/nodes/stream-progress.ts';

function start() {
  const clock = { nowUs: 1_000 };
  const changes = new Set<string>();
  const progress = new StreamProgress({
    nowUs: () => clock.nowUs,
    isRunning: () => true,
    lacksLastEvents: () => false,
    onChange: (node, state) => changes.add(`${node} ${state}`),
  });
  progress.note('n1', 1_000);
  progress.note('n2', 1_000);
  return { clock, changes, progress };
}

it('a page that was blocked reads its sockets before it gives up a stream', () => {
  const { clock, changes, progress } = start();
  clock.nowUs = 2_000_000;
  expect(progress.findCompleteUs()).toBe(1_000);
  clock.nowUs += 200_000;
  progress.note('n1', 50_000);
  progress.note('n2', 2_100_000);
  expect(progress.findCompleteUs()).toBe(2_100_000);
  expect([...changes]).toEqual(['n1 late']);
});

it('a page that is behind on all streams waits for them, up to five seconds', () => {
  const { clock, changes, progress } = start();
  const read = (nowUs: number, completeUs: number): number => {
    clock.nowUs = nowUs;
    for (const node of ['n1', 'n2']) progress.note(node, completeUs);
    return progress.findCompleteUs();
  };
  expect([read(2_000_000, 50_000), read(2_500_000, 300_000), changes.size]).toEqual([50_000, 300_000, 0]);
  expect([read(6_000_000, 400_000), read(6_200_000, 500_000), changes.size]).toEqual([400_000, Infinity, 2]);
});

it('a stream that goes on without marks is not late', () => {
  const { clock, changes, progress } = start();
  progress.forget('n1');
  for (clock.nowUs of [2_000_000, 3_000_000]) {
    progress.note('n2', clock.nowUs);
    expect(progress.findCompleteUs()).toBe(clock.nowUs);
  }
  expect(changes.size).toBe(0);
});

it('a mark in the future counts only up to the moment at which it arrived', () => {
  const { clock, progress } = start();
  clock.nowUs = 2_000;
  for (const node of ['n1', 'n2']) progress.note(node, 60_000_000);
  clock.nowUs = 3_000;
  expect(progress.findCompleteUs()).toBe(2_000);
});
