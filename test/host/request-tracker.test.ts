import { expect, it } from 'vitest';
import {
  commandKeyOf,
  MAX_WAITING_READS,
  PendingProposals,
  ReadTracker,
  type Requester,
} from '../../src/host/request-tracker.ts';
import type { KvCommand, LogCommand, Operation } from '../../src/kv/command.ts';
import { KvStateMachine } from '../../src/kv/state-machine.ts';
import { playRun } from '../../src/sim/simulator.ts';
import type { TimedAction } from '../../src/timeline/run/action.ts';
import { describe as wordsOf } from '../../src/timeline/describe/describe.ts';
import type { TimelineEvent } from '../../src/timeline/events/event.ts';
import { defaultRunConfig, RUN_VERSION, type RunConfig } from '../../src/timeline/run/run.ts';

const commandOf = (client: string, sequence: number): KvCommand => ({
  client,
  sequence,
  firstUnanswered: 1,
  operation: { type: 'get', key: 'x' },
});
const requesterOf = (command: LogCommand, requestId = 'r1'): Requester => ({
  requestId,
  from: 'c1',
  forwardedFor: undefined,
  commandKey: commandKeyOf({ requestId, command }),
  isAppend: false,
});
const requester = requesterOf(commandOf('c1', 1));

it('a repeated request joins the pending one, and the reply goes to the last sender', () => {
  const pending = new PendingProposals();
  expect(pending.isRepeat(requester)).toBe(false);
  pending.add(7, { ...requester, term: 2 });
  expect(pending.isRepeat({ ...requester, from: 'n2', forwardedFor: 'c1' })).toBe(true);
  expect(pending.size).toBe(1);
  expect(pending.take(7)).toEqual({ ...requester, from: 'n2', forwardedFor: 'c1', term: 2 });
  expect(pending.take(7)).toBeUndefined();
  expect(pending.isRepeat(requester)).toBe(false);
});

it('requests of two clients with the same id are not repeats, and neither are two requests for sessions', () => {
  const pending = new PendingProposals();
  const open: LogCommand = { type: 'open-session', client: 'c1' };
  const requesters: Requester[] = [requester, requesterOf(commandOf('c2', 1)), requesterOf(open)];
  requesters.push(requesterOf({ ...open, client: 'c2' }), requesterOf(open, 'r2'));
  for (const [index, one] of requesters.entries()) {
    expect(pending.isRepeat(one)).toBe(false);
    pending.add(index, { ...one, term: 2 });
  }
  expect(requesters.map((one) => pending.isRepeat(one))).toEqual([true, true, true, true, true]);
  expect(requesters.map((_, index) => pending.take(index))).toMatchObject(requesters);
});

it('takeAfter can remove all pending proposals when the leadership ends', () => {
  const pending = new PendingProposals();
  pending.add(7, { ...requester, term: 2 });
  pending.add(8, { ...requesterOf(commandOf('c1', 2), 'r2'), term: 2 });
  expect(pending.takeAfter(0).map(({ requestId }) => requestId)).toEqual(['r1', 'r2']);
  expect([pending.size, pending.isRepeat(requester)]).toEqual([0, false]);
});

/** Isolates the leader and sends it more requests than it can accept. Returns the number of accepted ones. */
function overload(config: Partial<RunConfig>): { readonly events: readonly TimelineEvent[]; readonly taken: number } {
  const whole = { ...defaultRunConfig, nodes: 3, ...config };
  const run = { format: 'whitewater-run', version: RUN_VERSION, seed: 5, config: whole } as const;
  const settled = playRun({ ...run, actions: [], untilUs: 1_000_000 });
  const leader = settled.find(({ event }) => event.type === 'became-leader')?.actor ?? 'n1';
  const requests = Array.from({ length: 8 }, (_, place): TimedAction => ({
    atUs: 1_300_000,
    action: {
      type: 'request',
      client: 'c1',
      requestId: `r${place}`,
      operation: { type: 'set', key: 'x', value: 'v'.repeat(100) },
    },
  }));
  // The first request tells the client which node leads.
  const first: TimedAction = {
    atUs: 1_000_000,
    action: { type: 'request', client: 'c1', requestId: 'r', operation: { type: 'set', key: 'x', value: '0' } },
  };
  const isolate: TimedAction = { atUs: 1_250_000, action: { type: 'isolate', node: leader } };
  const events = playRun({ ...run, actions: [first, isolate, ...requests], untilUs: 1_500_000 });
  const taken = events.filter(
    ({ atUs, actor, event }) => atUs > 1_300_000 && actor === leader && event.type === 'entries-appended',
  ).length;
  return { events, taken };
}

it('a leader accepts at most maxUncommittedEntries proposals, and tells the client the limit', () => {
  const { events, taken } = overload({ maxUncommittedEntries: 3 });
  expect(taken).toBe(3);
  const texts = events.map((event) => wordsOf(event).text);
  expect(texts).toContainEqual(expect.stringContaining('it is busy: at most 3 entries may be uncommitted'));
  expect(texts).toContainEqual(
    expect.stringMatching(/sends \S+ to n\d, .*: n\d is busy: it accepts at most 3 uncommitted entries/),
  );
});

it('a leader accepts at most maxUncommittedBytes of proposals', () => {
  const { events, taken } = overload({ maxUncommittedBytes: 400 });
  expect(taken).toBe(3);
  const texts = events.map((event) => wordsOf(event).text);
  expect(texts).toContainEqual(expect.stringContaining('at most 400 bytes may be uncommitted'));
});

it('a leader whose store has reached its quota refuses writes, and accepts reads, deletes and then writes again', () => {
  const operations: readonly Operation[] = [
    { type: 'set', key: 'x', value: 'v'.repeat(2_000) },
    { type: 'set', key: 'y', value: '1' },
    { type: 'get', key: 'x' },
    { type: 'delete', key: 'x' },
    { type: 'set', key: 'y', value: '2' },
  ];
  const actions = operations.map((operation, place): TimedAction => {
    return {
      atUs: 1_000_000 * (place + 1),
      action: { type: 'request', client: 'c1', requestId: `r${place}`, operation },
    };
  });
  const config = { ...defaultRunConfig, nodes: 3, quotaBytes: 2_000 };
  const events = playRun({
    format: 'whitewater-run',
    version: RUN_VERSION,
    seed: 5,
    config,
    actions,
    untilUs: 6_000_000,
  });
  const outcomes = events.flatMap(({ event }) => (event.type === 'request-ended' ? [event.outcome] : []));
  expect(outcomes.map(({ type }) => type)).toEqual(['committed', 'failed', 'committed', 'committed', 'committed']);
  expect(outcomes[1]).toEqual({
    type: 'failed',
    isFull: true,
    reason: 'The store has reached its quota of 2000 bytes. Delete keys, or raise quotaBytes and the heap.',
  });
});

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
});
