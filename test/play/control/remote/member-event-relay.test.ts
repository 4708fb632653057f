import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { PageFrame } from '../../../../src/adapter/protocol/attach-protocol.ts';
import { MAX_RELAYED_PER_WINDOW, MemberEventRelay } from '../../../../src/adapter/protocol/event-feed.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';

const eventAt = (atUs: number, reason = ''): TimelineEvent => ({
  atUs,
  actor: 'n500',
  event: { type: 'halted', reason },
});
const stateReportAt = (atUs: number): TimelineEvent =>
  ({
    atUs,
    actor: 'n500',
    event: { type: 'state-report', report: { deadlineUs: 0, lease: {} } },
  }) as unknown as TimelineEvent;

describe('The relay for events of the node in a page', () => {
  let connected: readonly string[];
  let requests: number;
  let sent: { readonly node: string; readonly events: readonly TimelineEvent[] }[];
  let relay: MemberEventRelay;

  beforeEach(() => {
    vi.useFakeTimers();
    connected = ['n1', 'n2'];
    requests = 0;
    sent = [];
    relay = new MemberEventRelay({
      connectedNodes: () => connected,
      clockAheadUs: (node) => (node === 'n1' ? 7 : -7),
      send: (node, frame: PageFrame) => {
        if (frame.type === 'events') sent.push({ node, events: frame.events });
        return true;
      },
      requestStateReport: () => {
        requests += 1;
      },
    });
  });
  afterEach(() => {
    relay.close();
    vi.useRealTimers();
  });

  it('converts times to the clock of the relaying node, and asks for a state report when that node changes', () => {
    relay.add([eventAt(100)]);
    expect(sent).toEqual([{ node: 'n1', events: [eventAt(107)] }]);
    connected = ['n2'];
    relay.add([eventAt(200)]);
    expect(sent.at(-1)).toEqual({ node: 'n2', events: [eventAt(193)] });
    expect(requests).toBe(1);
    connected = [];
    relay.add([eventAt(300)]);
    expect(sent).toHaveLength(2);
  });

  it(`sends ${MAX_RELAYED_PER_WINDOW} events per window, and drops the rest until a state report`, () => {
    const sentCount = (): number => sent.reduce((sum, { events }) => sum + events.length, 0);
    relay.add(Array.from({ length: MAX_RELAYED_PER_WINDOW + 5 }, (_, at) => eventAt(at)));
    expect([sentCount(), requests]).toEqual([MAX_RELAYED_PER_WINDOW, 0]);
    vi.advanceTimersByTime(250);
    relay.add([eventAt(1)]);
    expect([sentCount(), requests]).toEqual([MAX_RELAYED_PER_WINDOW, 1]);
    relay.add([stateReportAt(2), eventAt(3)]);
    expect(sentCount()).toBe(MAX_RELAYED_PER_WINDOW + 2);
  });

  it('splits events into frames that a node accepts, and drops an event that fits into none', () => {
    const long = 'é'.repeat(100_000);
    relay.add([eventAt(1, long), eventAt(2, long), eventAt(3, long)]);
    expect(sent.map(({ events }) => events.length)).toEqual([2, 1]);
    relay.add([eventAt(4, 'é'.repeat(300_000))]);
    vi.advanceTimersByTime(250);
    expect([sent.length, requests]).toEqual([2, 1]);
  });
});
