import { beforeEach, expect, it } from 'vitest';
import { DUPLICATE_REPORT_MS } from '../../../../src/adapter/server/config/limits.ts';
import { DuplicateGuard, type PeerProcess } from '../../../../src/adapter/server/peers/duplicate-guard.ts';

const processAt = (incarnation: number): PeerProcess => ({ disk: 'a disk', incarnation, place: `host:${incarnation}` });
const [first, second] = [processAt(1), processAt(2)];

let guard: DuplicateGuard;
beforeEach(() => {
  guard = new DuplicateGuard('n1', 'n3');
  guard.recordAnswer(first, 0);
});

it('accepts a restarted process as soon as the connection of the earlier one has ended', () => {
  expect(guard.judge(second, first, 10).type).toBe('wait');
  // The answer to an earlier ping can still be on its way.
  guard.recordAnswer(first, 5);
  expect(guard.judge(second, first, 20).type).toBe('wait');
  expect(guard.judge(second, undefined, 30).type).toBe('accept');
  expect(guard.report(30)).toBeUndefined();
});

it('refuses a second process for good if the first one still answers', () => {
  guard.judge(second, first, 10);
  guard.recordAnswer(first, 15);
  expect(guard.judge(second, first, 20).type).toBe('refuse');
  expect(guard.judge(second, undefined, 30).type).toBe('refuse');
  expect(guard.judge(first, undefined, 30).type).toBe('accept');
});

it('refuses a process that returns after another one has taken its place, even if that one is gone', () => {
  guard.recordAnswer(second, 10);
  expect(guard.judge(first, undefined, 20).type).toBe('wait');
  expect(guard.judge(first, undefined, 30).type).toBe('refuse');
  expect(guard.report(30)).toMatch(/keeps the one at host:2 .* refuses the one at host:1 /);
});

it('ends its report after a while, and when the node has restarted', () => {
  guard.recordAnswer(second, 10);
  for (const nowMs of [20, 30]) guard.judge(first, second, nowMs);
  expect(guard.report(31 + DUPLICATE_REPORT_MS)).toBeUndefined();
  guard.recordAnswer(processAt(3), 40);
  expect(guard.report(40)).toBeUndefined();
});

it('leaves a process with another disk to the rules for replaced members', () => {
  expect(guard.judge({ ...second, disk: 'a new disk' }, first, 10).type).toBe('accept');
});
