import { Duplex } from 'node:stream';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { respondAndClose } from '../../../../src/adapter/server/net/problem.ts';

afterEach(() => void vi.useRealTimers());

describe('respondAndClose', () => {
  it('closes a connection that does not take the response', () => {
    vi.useFakeTimers();
    const socket = new Duplex({ read: () => undefined, write: () => undefined });
    respondAndClose(socket, 400, 'text/plain', '');
    vi.advanceTimersByTime(1_000);
    expect(socket.destroyed).toBe(true);
  });
});
