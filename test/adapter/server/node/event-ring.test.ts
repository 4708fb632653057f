import { describe, expect, it } from 'vitest';
import type { EventBody, TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { EventRing } from '../../../../src/adapter/server/node/event-ring.ts';
import { MAX_RECENT_EVENTS } from '../../../../src/adapter/server/config/limits.ts';

const eventAt = (atUs: number): TimelineEvent => ({
  atUs,
  actor: 'n1',
  event: { type: 'timer-set', deadlineUs: atUs },
});

describe('EventRing', () => {
  it('publishes each event once to a listener, between its subscribing and its unsubscribing', () => {
    const ring = new EventRing();
    const received: number[][] = [];
    ring.add(eventAt(1));
    const unsubscribe = ring.subscribe((events) => received.push(events.map(({ atUs }) => atUs)));
    ring.publish();
    ring.add(eventAt(2));
    ring.add(eventAt(3));
    ring.publish();
    ring.add(eventAt(4));
    ring.publish();
    unsubscribe();
    ring.add(eventAt(5));
    ring.publish();
    expect(received).toEqual([[2, 3], [4]]);
  });

  it(`keeps the last ${MAX_RECENT_EVENTS} events`, () => {
    const ring = new EventRing();
    for (let atUs = 1; atUs <= 3 * MAX_RECENT_EVENTS + 1; atUs++) ring.add(eventAt(atUs));
    const recent = ring.recent();
    expect(recent).toHaveLength(MAX_RECENT_EVENTS);
    expect(recent[0]?.atUs).toBe(2 * MAX_RECENT_EVENTS + 2);
    expect(recent.at(-1)?.atUs).toBe(3 * MAX_RECENT_EVENTS + 1);
  });
});

describe('EventRing with large values', () => {
  const value = 'x'.repeat(65_536);
  const operation = { type: 'compare-and-set', key: 'k', expected: value, value: '' } as const;
  const command = { client: 'c', sequence: 1, firstUnanswered: 1, operation };
  const entry = { type: 'command', index: 1, term: 1, command } as const;
  const sent = {
    type: 'message-sent',
    messageId: 'm',
    to: 'n2',
    dueUs: 0,
    delivery: 'sent',
    isDuplicate: false,
  } as const;
  const outcome = { type: 'applied', index: 1, result: { type: 'mismatch', actual: value } } as const;

  it('publishes before the end of a turn that applies many of them', () => {
    const ring = new EventRing();
    const sizes: number[] = [];
    ring.subscribe((events) => sizes.push(events.length));
    const event = { type: 'read-answered', requestId: 'r', key: '', value, index: 1, via: 'stale' } as const;
    for (let atUs = 1; atUs <= 130; atUs++) ring.add({ atUs, actor: 'n1', event });
    ring.publish();
    expect(sizes).toEqual([64, 64, 2]);
  });

  it.each<[string, EventBody]>([
    [
      'commands that changed nothing',
      { type: 'applied', entry, result: undefined, change: undefined, isDuplicate: true },
    ],
    ['uncommitted entries', { type: 'entries-appended', entries: [entry], from: undefined }],
    ['forwarded requests', { ...sent, message: { type: 'client-request', requestId: 'r', command } }],
    ['replies', { ...sent, message: { type: 'client-reply', requestId: 'r', outcome } }],
    ['reads', { type: 'read-answered', requestId: 'r', key: 'k', value, index: 1, via: 'stale' }],
    ['restored stores', { type: 'store-restored', index: 1, entries: [['k', value]] }],
  ])('keeps fewer events of %s', (_name, event) => {
    const ring = new EventRing();
    for (let atUs = 1; atUs <= 200; atUs++) ring.add({ atUs, actor: 'n1', event });
    expect(ring.recent().length).toBeLessThanOrEqual(128);
    expect(ring.recent().at(-1)?.atUs).toBe(200);
  });
});
