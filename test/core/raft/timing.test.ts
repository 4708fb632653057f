import { expect, test } from 'vitest';
import { OneNode } from './one-node.ts';

const times = (electionTimeoutMinUs: number, electionTimeoutMaxUs: number, heartbeatUs: number) =>
  ({ type: 'set-timing', timing: { electionTimeoutMinUs, electionTimeoutMaxUs, heartbeatUs } }) as const;

test('a follower with a new election timeout restarts its timer', () => {
  const one = new OneNode({ members: ['n1', 'n2', 'n3'] });
  one.turn(times(1_000, 2_000, 100));
  const leftUs = one.node.deadlineUs - one.nowUs;
  expect(leftUs).toBeGreaterThanOrEqual(1_000);
  expect(leftUs).toBeLessThan(2_000);
});

test('a leader with a shorter heartbeat interval sends the next heartbeat sooner, and with a longer one not later', () => {
  const one = new OneNode({ members: ['n1', 'n2', 'n3'] }).lead().flush();
  one.turn(times(150_000, 300_000, 1_000));
  expect(one.node.deadlineUs - one.nowUs).toBe(1_000);
  one.turn(times(150_000, 300_000, 60_000));
  expect(one.node.deadlineUs - one.nowUs).toBe(1_000);
});

test('a leader checks its quorum after the new election timeout', () => {
  const one = new OneNode({ members: ['n1', 'n2', 'n3'], config: { checkQuorum: true } }).lead().flush();
  const startUs = one.nowUs;
  one.turn(times(50_000, 100_000, 10_000));
  while (one.node.role === 'leader') one.timeOut();
  expect(one.nowUs - startUs).toBe(100_000);
});
