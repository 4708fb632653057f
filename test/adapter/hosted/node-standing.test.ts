import { expect, it } from 'vitest';
import { watchStandings } from '../../../src/adapter/hosted/node-standing.ts';

/** Each poll has the process of n2, and the role that it has answered. Returns the changes that are told. */
function listChanges(...polls: readonly (readonly [pid: number | undefined, role?: string])[]): readonly string[] {
  const changes: string[] = [];
  let poll: (typeof polls)[number] = [1];
  let notify = (): void => undefined;
  const machine = {
    saved: { nodes: ['n2'], roster: {} },
    listProcesses: () => [{ node: 'n2', pid: poll[0] }],
    members: {
      own: { get: () => poll[1] && { clusterId: 'c', role: poll[1], configurationIndex: 1 } },
      subscribe: (listener: () => void) => (notify = listener),
    },
  };
  watchStandings(machine as never, ({ before, standing }) => changes.push(`${before} to ${standing}`));
  for (poll of polls) notify();
  return changes;
}

it('tells when a running leader steps down', () => {
  expect(listChanges([1, 'leader'], [1], [1, 'follower'])).toEqual(['member to leader', 'leader to member']);
});

it('does not tell that a revived or restarted leader steps down', () => {
  expect(listChanges([1, 'leader'], [undefined], [2], [2, 'follower'])).toEqual(['member to leader']);
  expect(listChanges([1, 'leader'], [2, 'follower'], [2, 'follower'])).toEqual(['member to leader']);
});

it('tells when a revived leader is elected again', () => {
  expect(listChanges([1, 'leader'], [undefined], [2], [2, 'leader'])).toEqual(['member to leader', 'member to leader']);
});
