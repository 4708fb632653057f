import { expect, it, onTestFinished, vi } from 'vitest';
import { CODE_LIFE_MS, HostCodes } from '../../../src/adapter/hosted/host-codes.ts';

it('a code for the secret of the host works once, and only in time', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const codes = new HostCodes();
  const [used, late] = [codes.create(), codes.create()];
  vi.advanceTimersByTime(CODE_LIFE_MS - 1);
  codes.redeem(used);
  for (const code of [used, '']) expect(() => codes.redeem(code)).toThrow('used, expired or wrong');
  vi.advanceTimersByTime(1);
  expect(() => codes.redeem(late)).toThrow('used, expired or wrong');
});
