import { afterEach, describe, expect, it, vi } from 'vitest';
import { TurnQueue } from '../../../../src/adapter/server/net/turn-queue.ts';

afterEach(() => void vi.useRealTimers());

describe('TurnQueue', () => {
  it('lets groups take turns', () => {
    vi.useFakeTimers();
    const queue = new TurnQueue();
    const order: string[] = [];
    for (const group of 'aaaab') queue.run(() => order.push(group), group);
    vi.runAllTimers();
    expect(order.join('')).toBe('aabaa');
  });
});
