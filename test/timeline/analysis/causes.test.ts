import { expect, test } from 'vitest';
import { Simulator } from '../../../src/sim/simulator.ts';
import { causeOf, traceEvent } from '../../../src/timeline/analysis/causes.ts';
import type { EventBody } from '../../../src/timeline/events/event.ts';
import { defaultLoad } from '../../../src/timeline/run/load.ts';
import { defaultRunConfig } from '../../../src/timeline/run/run.ts';
import { Timeline } from '../../../src/timeline/timeline.ts';

/** A run in which the leader is killed and another one is elected, before and after a write. */
function play() {
  const simulator = new Simulator({ seed: 5, config: defaultRunConfig });
  const write = (requestId: string): void =>
    simulator.act({ type: 'request', client: 'c1', requestId, operation: { type: 'set', key: 'x', value: requestId } });
  simulator.advance(600_000);
  write('r1');
  simulator.advance(900_000);
  simulator.act({ type: 'kill', node: 'n5' });
  simulator.advance(2_000_000);
  write('r2');
  simulator.advance(3_000_000);
  const timeline = new Timeline(defaultRunConfig);
  timeline.append(simulator.takeEvents());
  const find = (fits: (event: EventBody, actor: string) => boolean): number =>
    timeline.slice().findIndex(({ event, actor }) => fits(event, actor));
  const typesOf = (indexes: readonly number[]): readonly string[] =>
    indexes.map((index) => {
      const { actor, event } = timeline.at(index) ?? { actor: '', event: undefined };
      const what =
        event?.type === 'action' ? event.action.type : event?.type === 'message-sent' ? event.message.type : '';
      return `${actor} ${event?.type ?? ''} ${what}`.trim();
    });
  return { timeline, find, typesOf };
}

test('an election goes back to the kill of the last leader, and leads to the first entry of the new one', () => {
  const { timeline, find, typesOf } = play();
  const elected = find((event) => event.type === 'became-leader' && event.term > 1);
  const leader = timeline.at(elected)?.actor ?? '';
  const { causes, consequences } = traceEvent(timeline, elected);
  expect(typesOf(causes)[0]).toBe('cluster action kill');
  expect(typesOf(causes)).toContain(`${leader} became-candidate`);
  expect(causes.every((cause) => cause < elected)).toBe(true);
  const followers = ['n1', 'n2', 'n3', 'n4'].filter((node) => node !== leader);
  for (const node of [leader, ...followers]) expect(typesOf(consequences)).toContain(`${node} commit-advanced`);
});

test('the answer to a request goes back to the request of the person, over the log of a majority', () => {
  const { timeline, find, typesOf } = play();
  const ended = find((event) => event.type === 'request-ended' && event.requestId === 'r1');
  const { causes, consequences } = traceEvent(timeline, ended);
  expect(typesOf(causes)).toEqual(expect.arrayContaining(['cluster action request', 'n5 commit-advanced']));
  expect(consequences).toEqual([]);
  // n1 did not lead, so the client asked again.
  expect(typesOf(causes).filter((type) => type === 'c1 request-attempted')).toHaveLength(2);
});

test('a timer that ran out goes back to what kept the leader silent', () => {
  const faults = [
    { type: 'pause', node: 'n5' },
    { type: 'isolate', node: 'n5' },
  ] as const;
  for (const fault of faults) {
    const timeline = new Timeline(defaultRunConfig);
    const simulator = new Simulator({ seed: 5, config: defaultRunConfig });
    simulator.advance(600_000);
    simulator.act(fault);
    simulator.advance(1_200_000);
    timeline.append(simulator.takeEvents());
    const timedOut = timeline
      .slice()
      .findIndex(({ atUs, event }) => atUs > 600_000 && event.type === 'became-candidate');
    const [cause = -1] = traceEvent(timeline, timedOut).causes;
    expect(timeline.at(cause)?.event).toEqual({ type: 'action', action: fault });
  }
});

test('under load the cause of a disk write is the change that it stores', () => {
  const simulator = new Simulator({ seed: 5, config: defaultRunConfig });
  simulator.act({ type: 'set-load', load: defaultLoad });
  simulator.advance(1_000_000);
  const timeline = new Timeline(defaultRunConfig);
  timeline.append(simulator.takeEvents());
  const causes = timeline
    .slice()
    .flatMap(({ event }, index) =>
      event.type === 'disk-write-started' ? [timeline.at(causeOf(timeline, index) ?? -1)?.event.type] : [],
    );
  expect(new Set(causes)).toEqual(new Set(['became-candidate', 'vote-cast', 'entries-appended']));
});

test('the cause of an overwritten entry is the message of the leader', () => {
  const simulator = new Simulator({ seed: 5, config: defaultRunConfig });
  simulator.advance(600_000);
  simulator.act({ type: 'request', client: 'c1', requestId: 'r1', operation: { type: 'set', key: 'x', value: '1' } });
  simulator.advance(900_000);
  simulator.act({ type: 'isolate', node: 'n5' });
  simulator.act({ type: 'request', client: 'c1', requestId: 'r2', operation: { type: 'set', key: 'x', value: '2' } });
  simulator.advance(2_000_000);
  simulator.act({ type: 'heal', links: undefined });
  simulator.advance(3_000_000);
  const timeline = new Timeline(defaultRunConfig);
  timeline.append(simulator.takeEvents());
  const truncated = timeline.slice().findIndex(({ event }) => event.type === 'entries-truncated');
  expect(timeline.at(causeOf(timeline, truncated) ?? -1)).toMatchObject({
    actor: 'n5',
    event: { type: 'message-received', messageType: 'append-entries' },
  });
});
