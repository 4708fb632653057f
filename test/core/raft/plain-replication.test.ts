import { expect, test } from 'vitest';
import type { RaftConfig } from '../../../src/core/raft/config.ts';
import { OneNode, success } from './one-node.ts';

/** A leader of three nodes. Both followers have its no-op, at index 1. */
function leader(config: Partial<RaftConfig> = {}): OneNode {
  const one = new OneNode({ config: { plainReplication: true, ...config } });
  return one.lead().receive('n2', success(1, 1)).receive('n3', success(1, 1));
}

/** The indexes of the entries that n2 and n3 were sent in the last turn. */
function sentBy({ sent }: OneNode): readonly (readonly number[] | undefined)[] {
  return [sent['n2'], sent['n3']].map((message) =>
    message?.type === 'append-entries' ? message.entries.map(({ index }) => index) : undefined,
  );
}

test.each([{}, { pipelining: false }])('with %o a new entry leaves at once with the unacknowledged ones', (config) => {
  const one = leader(config).propose(1).receive('n3', success(1, 2)).propose(2);
  expect(sentBy(one)).toEqual([[2, 3], [3]]);
  expect(one.node.progress('n2')).toMatchObject({ nextIndex: 2, matchIndex: 1 });
});

test('only the heartbeat sends unacknowledged entries again', () => {
  const one = leader().propose(1).propose(2);
  expect(one.flush().all('send')).toEqual([]);
  expect(one.receive('n2', success(1, 2)).all('send')).toEqual([]);
  expect(sentBy(one.timeOut())).toEqual([[3], [2, 3]]);
});

test('an append that reached its limit is continued after the reply', () => {
  const one = leader({ maxEntriesPerAppend: 2 }).propose(1).propose(2).propose(3);
  expect(one.all('send')).toEqual([]);
  expect(sentBy(one.receive('n2', success(1, 3)))).toEqual([[4], undefined]);
});

test('an eager commit goes only to peers that have acknowledged all entries', () => {
  const one = leader({ eagerCommit: true }).propose(1).flush();
  expect(sentBy(one.receive('n2', success(1, 2)))).toEqual([[], undefined]);
});
