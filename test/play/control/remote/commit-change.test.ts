import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { commitChange, UncommittedError } from '../../../../src/play/control/remote/commit-change.ts';
import { membersOf } from '../../../../src/core/raft/types.ts';
import type { View } from '../../../../src/core/timeline/view/view.ts';
import { narrateSteps } from '../../../support/narrated.ts';

const viewAfter = (steps: string): View =>
  narrateSteps(`timeout 1; until committed 1 on all; ${steps}`, { nodes: 3 }).view;
const before = viewAfter('wait 1ms');
const appended = viewAfter('add 4; until entries 2 on n1');
const committed = viewAfter('add 4; until committed 2 on n1');

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Asks a leader that appends the change at once. */
function startJoin(): { view: View; outcome: unknown } {
  const join: { view: View; outcome: unknown } = { view: before, outcome: 'pending' };
  commitChange({
    name: 'The join of n4',
    view: () => join.view,
    isMade: (configuration) => membersOf(configuration).includes('n4'),
    request: async () => {
      join.view = appended;
    },
  }).then(
    () => (join.outcome = 'resolved'),
    (error: unknown) => (join.outcome = error),
  );
  return join;
}

it('a join resolves only when the leader has committed it', async () => {
  const join = startJoin();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(join.view.nodes['n1']).toMatchObject({ commitIndex: 1, configuration: { learners: ['n4'] } });
  expect(join.outcome).toBe('pending');
  join.view = committed;
  await vi.advanceTimersByTimeAsync(1_000);
  expect(join.outcome).toBe('resolved');
});

it('a join that the leader appends and never commits rejects as uncommitted', async () => {
  const join = startJoin();
  await vi.runAllTimersAsync();
  expect(join.outcome).toBeInstanceOf(UncommittedError);
});
