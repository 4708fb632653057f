import { expect, it } from 'vitest';
import { KvStateMachine } from '../../../src/core/kv/state-machine.ts';
import { MAX_WAITING_READS, ReadTracker } from '../../../src/core/driver/read-tracker.ts';

it(`accepts ${MAX_WAITING_READS} waiting reads, answers further ones with busy, and ignores repeated ones`, () => {
  const store = new KvStateMachine();
  const replies: string[] = [];
  const reads = new ReadTracker({
    store: () => store,
    mayAnswer: (index, lastApplied) => index <= lastApplied,
    emit: () => undefined,
    reply: (_nowUs, client, requestId, { type }) => replies.push(`${client} ${requestId} ${type}`),
  });
  const read = (requestId: string) =>
    reads.take(0, 'c1', { type: 'client-read', requestId, key: 'x', mode: 'read-index', notBefore: 0 });
  for (let number = 1; number <= MAX_WAITING_READS; number++) {
    expect(read(`r${number}`)).toMatchObject({ type: 'read' });
  }
  expect(read('r7')).toBeUndefined();
  expect(replies).toEqual([]);
  expect(read('one too many')).toBeUndefined();
  expect(replies).toEqual(['c1 one too many busy']);
  reads.ready({ type: 'read-ready', readId: 1, index: 1, via: 'read-index' });
  expect(read('still too many')).toBeUndefined();
  expect(replies).toHaveLength(2);

  // An answered read and a refused one give up their places and their ids.
  reads.ready({ type: 'read-ready', readId: 2, index: 0, via: 'read-index' });
  reads.answerReady(0);
  reads.refused(0, { type: 'read-refused', readId: 3, reason: 'not-leader', leader: undefined });
  expect(['r1', 'r2', 'r3'].map((id) => read(id)?.type)).toEqual([undefined, 'read', 'read']);
});
