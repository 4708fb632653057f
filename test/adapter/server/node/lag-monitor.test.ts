import { expect, it } from 'vitest';
import { LagMonitor } from '../../../../src/adapter/server/node/lag-monitor.ts';
import { MAX_LAG_MS } from '../../../../src/adapter/server/config/limits.ts';
import { configurationOf } from '../../../../src/core/raft/types.ts';

it('A follower is behind until it has applied what its leader committed a moment ago', () => {
  const lag = new LagMonitor();
  const isBehindAfter = (nowMs: number, leaderCommit: number, lastApplied: number): boolean => {
    const heartbeat = { type: 'append-entries', term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [] } as const;
    lag.recordMessage({ ...heartbeat, leaderCommit }, lastApplied, nowMs);
    return lag.isBehind(lastApplied, nowMs);
  };
  expect(isBehindAfter(0, 500, 10)).toBe(true);
  // It has the first commit index by now, but that is old.
  expect(isBehindAfter(9_000, 900, 500)).toBe(true);
  expect(isBehindAfter(9_100, 910, 900)).toBe(false);
  expect(isBehindAfter(9_000 + MAX_LAG_MS, 990, 900)).toBe(false);
  expect(isBehindAfter(9_001 + MAX_LAG_MS, 990, 900)).toBe(true);
  expect(isBehindAfter(60_000, 990, 990)).toBe(false);
  const chunk = { totalBytes: 0, offset: 0, data: new Uint8Array(), done: true };
  const snapshot = { term: 1, lastIndex: 5_000, lastTerm: 1, configuration: configurationOf(['n1']), ...chunk };
  lag.recordMessage({ type: 'install-snapshot', ...snapshot }, 990, 90_000);
  expect([lag.isBehind(5_000, 90_000), isBehindAfter(90_100, 5_000, 5_000)]).toEqual([true, false]);
});
