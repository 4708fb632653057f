import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SLOW_STORAGE_MS, TimeLimitError, waitFor } from '../../../../src/play/control/browser/wait.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const LIMIT_MS = 4 * SLOW_STORAGE_MS;

it.each([
  { takesMs: 100, heard: ['answer'] },
  { takesMs: 3 * SLOW_STORAGE_MS, heard: ['slow', 'answer'] },
  { takesMs: 2 * LIMIT_MS, heard: ['slow', 'limit', 'late answer'] },
])('the caller of a request of $takesMs ms hears $heard', async ({ takesMs, heard }) => {
  const told: string[] = [];
  const answer = new Promise<string>((resolve) => void setTimeout(resolve, takesMs, 'answer'));
  waitFor(answer, {
    limitMs: LIMIT_MS,
    onSlow: () => told.push('slow'),
    onLate: (late) => told.push(`late ${late}`),
  }).then(
    (value) => told.push(value),
    (error: unknown) => told.push(error instanceof TimeLimitError ? 'limit' : String(error)),
  );
  await vi.runAllTimersAsync();
  expect(told).toEqual(heard);
});

it('a failure of the request reaches the caller as it is, and leaves no timer', async () => {
  const failure = new Error('full');
  await expect(waitFor(Promise.reject(failure))).rejects.toBe(failure);
  expect(vi.getTimerCount()).toBe(0);
});
