import { afterEach, expect, test, vi } from 'vitest';
import { describeMissingAccess } from '../../../../src/play/control/remote/local-network-access.ts';

afterEach(() => void vi.unstubAllGlobals());

test.each(['prompt', 'denied'])(
  'the failure comes first, and a permission in the state %s is a hint',
  async (state) => {
    vi.stubGlobal('location', { host: 'example.org' });
    vi.stubGlobal('isSecureContext', true);
    vi.stubGlobal('navigator', { permissions: { query: () => Promise.resolve({ state }) } });
    const failure = 'No node of a cluster can be reached at ws://127.0.0.1:4100: nothing accepts the connection.';
    const message = await describeMissingAccess('ws://127.0.0.1:4100', failure);
    expect(message?.slice(0, failure.length)).toBe(failure);
    expect(message).toMatch(/if a cluster runs there/i);
  },
);
