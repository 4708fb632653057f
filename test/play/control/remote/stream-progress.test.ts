import { expect, it } from 'vitest';
import { StreamProgress } from '../../../../src/play/control/remote/nodes/stream-progress.ts';

it('a page that was blocked reads its sockets before it gives up a stream', () => {
  let nowUs = 1_000;
  const progress = new StreamProgress({
    nowUs: () => nowUs,
    isRunning: () => true,
    lacksLastEvents: () => false,
    onChange: () => undefined,
  });
  progress.note('n1', 1_000);
  nowUs = 2_000_000;
  expect(progress.findCompleteUs()).toBe(1_000);
  nowUs += 200_000;
  progress.note('n1', 50_000);
  expect(progress.findCompleteUs()).toBe(Infinity);
});
