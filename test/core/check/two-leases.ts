import type { Operation } from '../../../src/core/kv/command.ts';
import type { Action } from '../../../src/core/run/action.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../../../src/core/run/run.ts';

export type Step = readonly [atMs: number, action: Action];

export const request = (atMs: number, operation: Operation): Step => [
  atMs,
  { type: 'request', client: 'c1', requestId: `r${atMs}`, operation },
];

export const drift = (atMs: number, driftPpm: number): Step => [atMs, { type: 'set-clock', nodes: ['n2'], driftPpm }];

/** Three nodes with leases of 2 s. n2 leads, and has acknowledged x=1 by 3.3 s. */
export function leaseRun(untilMs: number, ...steps: readonly Step[]): Run {
  return {
    format: 'whitewater-run',
    version: RUN_VERSION,
    seed: 1,
    config: { ...defaultRunConfig, nodes: 3, reads: 'lease', leases: { durationMs: 2_000, driftPpm: 10_000 } },
    untilUs: untilMs * 1_000,
    actions: [request(3_000, { type: 'set', key: 'x', value: '1' }), ...steps].map(([atMs, action]) => ({
      atUs: atMs * 1_000,
      action,
    })),
  };
}

/** n2 is cut off, and its successor commits x=2. */
export const takeover: readonly Step[] = [
  [3_500, { type: 'isolate', node: 'n2' }],
  request(6_100, { type: 'set', key: 'x', value: '2', node: 'n1' }),
];

/** With its slow clock, n2 still holds its lease then. */
export const twoLeases: readonly Step[] = [drift(3_300, -500_000), ...takeover];

export const oldRead = request(6_400, { type: 'get', key: 'x', mode: 'lease', node: 'n2' });

export const SKIPPED = 'since 3.30 s: n2’s clock ran 50 % slow, and leases allow 1 %.';
export const MISSED = 'A read missed x=2, which was acknowledged before the read began.';
