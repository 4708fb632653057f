import type { Summary } from '@prometheus-io/client';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startProcessMetrics } from '../../../../src/adapter/server/api/metrics.ts';

const DAY_SECONDS = 24 * 60 * 60;

it('after a day of sleep or pause, the metrics of the process have few samples to catch up on', () => {
  vi.useFakeTimers({ toFake: ['setInterval'] });
  const hrtime = vi.spyOn(process, 'hrtime').mockReturnValue([0, 0]);
  onTestFinished(() => {
    hrtime.mockRestore();
    vi.useRealTimers();
  });
  const registry = startProcessMetrics();
  const summary = registry.getSingleMetric('nodejs_eventloop_utilization_summary') as Summary;
  let samples = 0;
  summary.observe = () => void (samples += 1);
  hrtime.mockReturnValue([DAY_SECONDS, 0]);
  vi.advanceTimersToNextTimer();
  expect(samples).toBeGreaterThan(0);
  expect(samples).toBeLessThan(20_000);
});
