import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createPageClock } from '../../../../src/play/control/remote/page-clock.ts';

const HOUR_MS = 3_600_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('the clock of a page counts a sleep, and does not go back with the time of day', () => {
  const nowUs = createPageClock();
  const startUs = nowUs();
  vi.setSystemTime(Date.now() + 2 * HOUR_MS);
  expect(nowUs() - startUs).toBe(2 * HOUR_MS * 1_000);
  vi.setSystemTime(Date.now() - 5 * HOUR_MS);
  vi.advanceTimersByTime(1_000);
  expect(nowUs() - startUs).toBe((2 * HOUR_MS + 1_000) * 1_000);
});

it('a page that attaches after a sleep dates its timeline by the time of day', () => {
  vi.setSystemTime(performance.timeOrigin + performance.now() + 48 * HOUR_MS);
  expect(createPageClock()() / 1e6).toBeCloseTo(Date.now() / 1_000, 1);
});
