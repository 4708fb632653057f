import { EventEmitter } from 'node:events';
import { afterEach, expect, it, vi } from 'vitest';
import { onStopSignal } from '../../src/cli/terminal/signals.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

it('a repeated stop signal ends the process only if it comes at least 500 ms after the first', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  const fakeProcess = Object.assign(new EventEmitter(), { exit: vi.fn<(code: number) => void>() });
  vi.stubGlobal('process', fakeProcess);
  const { signal } = onStopSignal();
  const interruptAfter = (delayMs: number): readonly unknown[] => {
    vi.advanceTimersByTime(delayMs);
    fakeProcess.emit('SIGINT', 'SIGINT');
    return fakeProcess.exit.mock.calls.flat();
  };
  const exitCodes = [interruptAfter(1_000), interruptAfter(499), interruptAfter(1)];
  vi.unstubAllGlobals();
  expect(signal.aborted).toBe(true);
  expect(exitCodes).toEqual([[], [], [130]]);
});
