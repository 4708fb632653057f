import { describe, expect, it } from 'vitest';
import { Simulator } from '../../../../src/core/sim/simulator.ts';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import type { Action } from '../../../../src/core/run/action.ts';
import { below, createRandom } from '../../../../src/core/raft/random.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { detailOf } from '../../../../src/ui/views/diagram/draw-messages.ts';
import { EventTables, fates, type MessageTable } from '../../../../src/ui/views/diagram/event-tables.ts';
import { drawDiagram } from '../../../../src/ui/views/diagram/draw.ts';
import { summarizeWindow } from '../../../../src/ui/views/diagram/describe-window.ts';
import { layOutLanes } from '../../../../src/ui/views/diagram/lanes.ts';
import { foldLanes, type Palette, scaleOf, Targets } from '../../../../src/ui/views/diagram/pen.ts';
import {
  defaultWindow,
  followEnd,
  isPartial,
  isZoomed,
  latest,
  limitWindow,
  MIN_WINDOW_US,
  panWindow,
  reveal,
  wholeRun,
  zoomWindow,
} from '../../../../src/ui/views/diagram/time-window.ts';
import type { DrawingContext } from '../../../../src/ui/widgets/svg-context.ts';
import { shareOf } from '../../../support/scale.ts';

const noBudget = { budgetMs: Infinity, nowMs: () => 0 };

function readAll(timeline: Timeline, scope: 'all' | 'summary' = 'all'): EventTables {
  const tables = new EventTables(timeline, timeline, scope);
  tables.advance(noBudget.budgetMs, noBudget.nowMs);
  return tables;
}

function rowsOf({ messages }: EventTables): readonly (readonly [MessageTable, number])[] {
  return messages.flatMap((table) =>
    Array.from({ length: table.end - table.first }, (_, place) => [table, table.first + place] as const),
  );
}

describe('The levels of detail', () => {
  const width = 1_000;

  it('show votes at any zoom, and then entries, answers and heartbeats as one zooms in', () => {
    // Votes, entries, answers, heartbeats, unknown messages: one of each kind for so many pixels.
    const levels = [0.1, 5, 6.5, 10].map((pxEach) => {
      const count = width / pxEach;
      return detailOf([count, count, count, count, count], width).map((visibility) => visibility > 0);
    });
    expect(levels).toEqual([
      [true, false, false, false, true],
      [true, true, false, false, true],
      [true, true, true, false, true],
      [true, true, true, true, true],
    ]);
  });

  it('fade in, so that nothing jumps', () => {
    const visibilities = [7, 8, 10, 12, 14].map((pxEach) => detailOf([0, 0, 0, width / pxEach], width)[3] ?? 0);
    expect(visibilities[0]).toBe(0);
    expect(visibilities.at(-1)).toBe(1);
    expect(visibilities.slice(1).every((visibility, place) => visibility > (visibilities[place] ?? 1))).toBe(true);
  });
});

describe('The lanes', () => {
  const timeline = new Timeline(defaultRunConfig);
  timeline.append([{ atUs: 0, actor: 'n1', event: { type: 'timer-set', deadlineUs: 5 } }]);
  const tables = readAll(timeline);

  it.each([600, 240, 130])('of the nodes can be told apart in a diagram that is %i pixels high', (height) => {
    const { nodes, bottom, clients } = layOutLanes(tables, 600, height);
    expect(nodes).toHaveLength(5);
    for (const lane of nodes) expect(lane.height).toBeGreaterThanOrEqual(12);
    expect(bottom).toBeLessThan(height);
    expect(clients).toHaveLength(height > 200 ? 1 : 0);
  });
});

describe('The tables of a diagram', () => {
  it('tell how long a request took, from the event that submitted it', () => {
    const simulator = new Simulator({ seed: 5, config: defaultRunConfig, recordsTurns: true });
    simulator.advance(1_000_000);
    const operation = { type: 'set', key: 'x', value: '5' } as const;
    simulator.act({ type: 'request', client: 'c1', requestId: 'c1.1.1', operation });
    simulator.advance(2_000_000);
    simulator.act({ type: 'split', groups: [['n1'], ['n2'], ['n3'], ['n4'], ['n5']] });
    simulator.act({ type: 'request', client: 'c1', requestId: 'c1.1.2', operation });
    simulator.advance(2_100_000);
    const timeline = new Timeline(defaultRunConfig);
    timeline.append(simulator.takeEvents());
    const tables = readAll(timeline);
    const texts = timeline.slice().flatMap(({ event }, index) => {
      const text = tables.describeRequest(index);
      return text === undefined ? [] : [[event.type, text]];
    });
    expect(texts).toEqual([
      ['request-submitted', expect.stringMatching(/^Took \d+ ms: committed\.$/)],
      ['request-submitted', 'It has no outcome yet.'],
    ]);
  });

  it('tell for each message whether it was received, or when it was lost', () => {
    const simulator = new Simulator({ seed: 5, config: defaultRunConfig, recordsTurns: true });
    simulator.advance(610_000);
    simulator.act({ type: 'kill', node: 'n2' });
    simulator.act({ type: 'cut', links: [{ from: 'n5', to: 'n3' }] });
    simulator.act({ type: 'restart', node: 'n4' });
    simulator.advance(2_000_000);
    const events = simulator.takeEvents();
    const timeline = new Timeline(defaultRunConfig);
    timeline.append(events);
    const tables = readAll(timeline);
    const received = new Map(
      events.flatMap(({ atUs, event }) => (event.type === 'message-received' ? [[event.messageId, atUs]] : [])),
    );
    let lost = 0;
    for (const [messages, row] of rowsOf(tables)) {
      const event = timeline.at(messages.get(row, 'sent'))?.event;
      if (event?.type !== 'message-sent') throw new Error('The row has no message.');
      const receivedUs = received.get(event.messageId);
      if (receivedUs !== undefined) expect(messages.get(row, 'endUs')).toBe(receivedUs);
      else if (event.dueUs < timeline.view.atUs) {
        lost += 1;
        expect(messages.get(row, 'fate')).toBe(fates.lost);
        const endUs = messages.get(row, 'endUs');
        expect(endUs).toBeGreaterThanOrEqual(messages.get(row, 'sentUs'));
        expect(endUs).toBeLessThanOrEqual(event.dueUs);
      }
    }
    expect(received.size).toBeGreaterThan(100);
    expect(lost).toBeGreaterThan(10);
  });

  it('drop what the timeline drops, and keep the rest', () => {
    const simulator = new Simulator({ seed: 5, config: defaultRunConfig, recordsTurns: true });
    const timeline = new Timeline(defaultRunConfig, { maxEvents: 1_000 });
    const tables = new EventTables(timeline);
    for (let atUs = 100_000; atUs <= 8_000_000; atUs += 100_000) {
      simulator.advance(atUs);
      timeline.append(simulator.takeEvents());
      tables.advance(noBudget.budgetMs, noBudget.nowMs);
    }
    expect(timeline.first).toBeGreaterThan(1_000);
    const sent = timeline.slice().filter(({ event }) => event.type === 'message-sent').length;
    expect(rowsOf(tables)).toHaveLength(sent);
    for (const [messages, row] of rowsOf(tables)) {
      expect(timeline.at(messages.get(row, 'sent'))?.atUs).toBe(messages.get(row, 'sentUs'));
    }
  });
});

/** The width of a letter in these tests. */
const LETTER_PX = 7;

interface Written {
  readonly text: string;
  readonly fromX: number;
  readonly y: number;
}

interface DrawOptions {
  readonly width?: number;
  readonly height?: number;
  readonly isSummary?: boolean;
  readonly isFolded?: boolean;
}

/** Draws the events up to `untilUs` without a screen. Returns the texts, and where the marks are. */
function draw(
  events: readonly TimelineEvent[],
  untilUs: number,
  { width = 1_000, isSummary = false, isFolded = false, height = isSummary ? 150 : 600 }: DrawOptions = {},
) {
  const timeline = new Timeline(defaultRunConfig);
  timeline.append(events);
  const tables = readAll(timeline, isSummary ? 'summary' : 'all');
  const window = wholeRun(untilUs);
  const plain = layOutLanes(tables, width, height);
  const lanes = isFolded ? foldLanes(plain, tables, window, untilUs) : plain;
  const written: Written[] = [];
  const methods: Record<string | symbol, unknown> = {
    measureText: (text: string) => ({ width: LETTER_PX * text.length }),
    fillText: (text: string, fromX: number, y: number) => written.push({ text, fromX, y }),
  };
  const context = new Proxy({} as DrawingContext, {
    get: (_, name) => methods[name] ?? (() => undefined),
    set: () => true,
  });
  const palette = { terms: [] } as unknown as Palette;
  const [targets, x] = [new Targets(), scaleOf(window, lanes)];
  const pen = { context, tables, window, lanes, palette, targets, endUs: untilUs, x, isFaint: false };
  const placed = drawDiagram(pen, { shownUs: undefined, trace: undefined, found: undefined });
  return {
    lanes,
    x,
    placed,
    labels: written.filter(({ y }) => y < lanes.top),
    ticks: written.filter(({ y }) => y > lanes.bottom),
    find: (atUs: number, y: number, reach: number) => targets.find(x(atUs), y, reach),
  };
}

function expectApart(texts: readonly Written[]): void {
  const sorted = [...texts].sort((one, other) => one.fromX - other.fromX);
  for (const [place, { text, fromX }] of sorted.entries()) {
    expect(fromX + LETTER_PX * text.length).toBeLessThanOrEqual(sorted[place + 1]?.fromX ?? Infinity);
  }
}

/** A write, the loss of the leader n5, its return, and a split, in 2.5 s. */
function playFaults(): readonly TimelineEvent[] {
  const simulator = new Simulator({ seed: 5, config: defaultRunConfig, recordsTurns: true });
  simulator.advance(500_000);
  simulator.act({ type: 'request', client: 'c1', requestId: 'r1', operation: { type: 'set', key: 'x', value: '5' } });
  simulator.advance(900_000);
  simulator.act({ type: 'kill', node: 'n5' });
  simulator.advance(1_700_000);
  simulator.act({ type: 'revive', node: 'n5' });
  simulator.advance(2_000_000);
  simulator.act({
    type: 'split',
    groups: [
      ['n1', 'n2'],
      ['n3', 'n4', 'n5'],
    ],
  });
  simulator.advance(2_500_000);
  return simulator.takeEvents();
}

describe('The summary', () => {
  it('names writes and actions, and the time without writes', () => {
    const { labels } = draw(playFaults(), 2_500_000, { width: 1_400, isSummary: true });
    expect(labels.map(({ text }) => text)).toEqual(
      expect.arrayContaining(['x=5', 'Kill n5', '· 264 ms without writes', 'Revive n5', 'Split off n1 and n2']),
    );
  });

  it('gives the time without writes of a trace as a lower bound', () => {
    const events = playFaults().map((timed) =>
      timed.event.type === 'started' ? { ...timed, event: { ...timed.event, isAssumed: true as const } } : timed,
    );
    const { labels } = draw(events, 2_500_000, { width: 2_000, isSummary: true });
    expect(labels.map(({ text }) => text)).toContain('· at least 264 ms without writes');
  });

  it.each([320, 390, 911])('has labels that stay apart and inside at a width of %i pixels', (width) => {
    const { labels, ticks } = draw(playFaults(), 2_500_000, { width, isSummary: true });
    expect(labels.map(({ text }) => text)).toContain('Kill n5');
    expectApart([...labels, { text: '', fromX: width, y: 0 }]);
    expect(ticks.length).toBeGreaterThan(1);
    expectApart(ticks);
  });

  it('has an axis in tenths of a second before anything has happened', () => {
    const { ticks } = draw([], 0, { isSummary: true });
    expect(ticks.map(({ text }) => text)).toEqual(['0 s', '0.2 s', '0.4 s', '0.6 s', '0.8 s', '1 s']);
  });

  it('has the votes and one copy of a write for each follower, but no heartbeats', () => {
    const timeline = new Timeline(defaultRunConfig);
    timeline.append(playFaults().filter(({ atUs }) => atUs < 900_000));
    const types = rowsOf(readAll(timeline, 'summary')).map(([table, row]) => {
      const event = timeline.at(table.get(row, 'sent'))?.event;
      return event?.type === 'message-sent' ? event.message.type : '';
    });
    expect(new Set(types)).toEqual(new Set(['request-vote', 'request-vote-reply', 'append-entries']));
    expect(types.filter((type) => type === 'append-entries')).toHaveLength(4);
  });

  it('does not grow under load, and knows from when on the timeline holds events', () => {
    const simulator = new Simulator({ seed: 5, config: defaultRunConfig, recordsTurns: true });
    simulator.act({ type: 'set-load', load: { clients: 10, intervalMs: 50, readShare: 0 } });
    simulator.advance(4_000_000);
    const timeline = new Timeline(defaultRunConfig, { maxEvents: 8_192 });
    timeline.append(simulator.takeEvents());
    const tables = readAll(timeline, 'summary');
    expect(timeline.first).toBeGreaterThan(0);
    expect([rowsOf(tables).length, tables.writes.length, tables.marks.end, tables.requests.end]).toEqual([0, 0, 0, 0]);
    expect(tables.heldFromUs).toBe(timeline.at(timeline.first)?.atUs);
  });
});

describe('Marks that are close together', () => {
  const write = (key: string): Action => {
    return { type: 'request', client: 'c1', requestId: key, operation: { type: 'set', key, value: '5' } };
  };
  const latency = (meanMs: number): Action => {
    return { type: 'set-links', links: undefined, quality: { latency: { meanMs, spreadMs: 0 } } };
  };
  const play = (actions: readonly (readonly [atMs: number, action: Action])[]): readonly TimelineEvent[] => {
    const simulator = new Simulator({ seed: 5, config: defaultRunConfig, recordsTurns: true });
    for (const [atMs, action] of actions) {
      simulator.advance(atMs * 1_000);
      simulator.act(action);
    }
    return simulator.takeEvents();
  };
  const textsOf = (events: readonly TimelineEvent[], options: DrawOptions = { isSummary: true }): readonly string[] =>
    draw(events, 2_000_000, options).labels.map(({ text }) => text);
  const threeActions = (atMs: number) =>
    play([
      [atMs, { type: 'kill', node: 'n4' }],
      [atMs, { type: 'revive', node: 'n4' }],
      [atMs, { type: 'kill', node: 'n5' }],
    ]);

  it.each([1_000, 2_000])('are counted in one label, at %i ms', (atMs) => {
    expect(textsOf(threeActions(atMs))).toEqual(['3 actions']);
  });

  it('are named on the second line of a tall diagram, which a picture is', () => {
    expect(textsOf(threeActions(2_000), {})).toEqual(['3 actions', 'Kill n4, Revive n4, Kill n5']);
  });

  it('keep a write that follows a fault, also in a low diagram that is zoomed in', () => {
    const after = (ms: number) =>
      play([
        [1_000, { type: 'kill', node: 'n1' }],
        [1_000 + ms, write('x')],
      ]);
    expect(textsOf(after(0))).toEqual(['Kill n1', '+ x=5']);
    expect(textsOf(after(50))).toEqual(['Kill n1', 'x=5']);
    expect(textsOf(after(50), { height: 120 })).toEqual(['Kill n1', 'x=5']);
  });

  it('have their label at the action that it names', () => {
    const events = play([
      [980, write('x')],
      [1_000, write('y')],
      [1_020, { type: 'kill', node: 'n1' }],
    ]);
    const { placed, x } = draw(events, 2_000_000, { width: 600, isSummary: true });
    expect(placed).toMatchObject([{ text: 'Kill n1', remark: '+ 2 writes', fromX: x(1_020_000) + 6 }]);
  });

  it('end with the name if their label is left of that action', () => {
    const events = play([
      [1_960, write('x')],
      [1_980, write('y')],
      [2_000, { type: 'kill', node: 'n1' }],
    ]);
    const { labels, x } = draw(events, 2_000_000, { width: 600, isSummary: true });
    expect(labels).toMatchObject([
      { text: 'Kill n1', fromX: x(2_000_000) - 6 - 7 * LETTER_PX },
      { text: '2 writes +' },
    ]);
  });

  it('do not hide a later setting behind the long name of an earlier one', () => {
    const events = play([
      [100, latency(18)],
      [300, latency(400)],
    ]);
    expect(textsOf(events)).toEqual([expect.stringContaining('…'), expect.stringContaining('400')]);
  });

  it.each([320, 1_300])('are never dropped, and no label reaches over another mark, at %i pixels', (width) => {
    for (const seed of shareOf(Array.from({ length: 40 }, (_, place) => 40 - place))) {
      const random = createRandom(seed, 'marks');
      const moments = Array.from({ length: 2 * seed }, () => 20 * below(random, 101)).sort((one, other) => one - other);
      const actions = moments.map((atMs, place) => {
        const choices = [write(`k${place}`), latency(place + 1), { type: 'restart', node: 'n2' } as const];
        return [atMs, choices[below(random, choices.length)] ?? write('x')] as const;
      });
      const { placed, labels, x } = draw(play(actions), 2_000_000, { width, isSummary: true });
      const marks = placed.flatMap((label) => label.marks);
      expect(
        marks.map(({ atUs }) => atUs / 1_000),
        `seed ${seed}`,
      ).toEqual(moments);
      expectApart([{ text: '', fromX: 0, y: 0 }, ...labels, { text: '', fromX: width, y: 0 }]);
      for (const { marks: own, fromX, width: labelPx } of placed) {
        const covered = marks.filter(({ atUs }) => x(atUs) >= fromX && x(atUs) <= fromX + labelPx);
        expect(own, `seed ${seed}`).toEqual(expect.arrayContaining(covered));
      }
    }
  });
});

describe('A run with a long wait', () => {
  const simulator = new Simulator({ seed: 5, config: defaultRunConfig, recordsTurns: true });
  simulator.advance(500_000);
  simulator.act({ type: 'kill', node: 'n3' });
  simulator.act({ type: 'request', client: 'c1', requestId: 'r1', operation: { type: 'set', key: 'x', value: '5' } });
  simulator.advance(8_000_000);
  const operation = { type: 'set', key: 'x', value: '6', node: 'n3' } as const;
  simulator.act({ type: 'request', client: 'c1', requestId: 'r2', operation });
  simulator.advance(8_100_000);
  const events = simulator.takeEvents();

  it.each([390, 1_000])('gives most of %i pixels to its events, at one scale', (width) => {
    const { x, ticks } = draw(events, 8_100_000, { width, isSummary: true, isFolded: true });
    expect(x(7_800_000) - x(1_200_000)).toBeLessThan(width / 4);
    expect(x(8_100_000) - x(8_000_000)).toBeCloseTo(x(100_000) - x(0));
    expect(ticks.filter(({ text }) => text.endsWith('folded'))).toHaveLength(1);
    expectApart(ticks);
  });

  it('folds the wait while it lasts', () => {
    const before = events.filter(({ atUs }) => atUs < 7_000_000);
    expect(draw(before, 7_000_000, { isFolded: true }).x(1_200_000)).toBeGreaterThan(750);
  });

  it('names its writes above the lane of the client', () => {
    expect(draw(events, 8_100_000).labels.map(({ text }) => text)).toEqual(['Kill n3', '+ x=5', 'x=6']);
  });

  it('has the cross of a lost request at its receiver', () => {
    const sent = events.findIndex(
      ({ atUs, actor, event }) => atUs >= 8_000_000 && actor === 'c1' && event.type === 'message-sent',
    );
    const event = events[sent]?.event;
    if (event?.type !== 'message-sent') throw new Error('The client sent nothing.');
    const { lanes, find } = draw(events, 8_100_000, { width: 3_000 });
    expect(find(event.dueUs, (lanes.nodes[2]?.y ?? 0) - 12, 1)).toBe(sent);
  });
});

describe('The axis', () => {
  it.each([306_961_000, 3_600_000_000])('counts seconds, as the clock does, up to %i microseconds', (untilUs) => {
    const { ticks } = draw([], untilUs, { isSummary: true });
    expect(ticks.length).toBeGreaterThan(3);
    for (const { text } of ticks) expect(text).toMatch(/^\d+ s$/);
  });
});

describe('The drawing', () => {
  it('of an hour with hundreds of faults leaves the lanes visible, and each fault can be pointed at', () => {
    const hourUs = 3_600_000_000;
    const moments = Array.from({ length: 400 }, (_, place) => (place * hourUs) / 400);
    const faults = moments.map((atUs, place): TimelineEvent => {
      const action = { type: place % 2 === 0 ? 'kill' : 'revive', node: 'n1' } as const;
      return { atUs, actor: 'cluster', event: { type: 'action', action } };
    });
    const { lanes, find } = draw(faults, hourUs);
    const [first, second] = lanes.nodes;
    const betweenLanes = ((first?.y ?? 0) + (second?.y ?? 0)) / 2;
    expect(new Set(moments.map((atUs) => find(atUs, betweenLanes, 0.6))).size).toBeLessThan(60);
    const above = lanes.top - 2;
    for (const atUs of moments) expect(find(atUs, above, 3)).toBeDefined();
  });

  it('shows a new leader also while an old one that was cut off still leads', () => {
    const lead = (atUs: number, actor: string, term: number): TimelineEvent => {
      return { atUs, actor, event: { type: 'became-leader', term, lastIndex: 0, peers: [], rule: 'majority' } };
    };
    const stop = {
      atUs: 700_000,
      actor: 'cluster',
      event: { type: 'action', action: { type: 'kill', node: 'n2' } },
    } as const;
    const { lanes, find } = draw([lead(100_000, 'n1', 1), lead(400_000, 'n2', 2), stop], 1_000_000);
    expect(find(110_000, lanes.nodes[0]?.y ?? 0, 1)).toBe(0);
    expect(find(410_000, lanes.nodes[1]?.y ?? 0, 1)).toBe(1);
  });
});

describe('The window of time', () => {
  const hourUs = 3_600_000_000;

  it('zooms from an hour to microseconds and back, around the moment under the pointer', () => {
    let shown = limitWindow({ fromUs: 0, toUs: Infinity }, hourUs);
    expect(shown.toUs).toBeGreaterThanOrEqual(hourUs);
    const pointedUs = 1_234_567_890;
    while (shown.toUs - shown.fromUs > MIN_WINDOW_US) {
      const share = (pointedUs - shown.fromUs) / (shown.toUs - shown.fromUs);
      shown = zoomWindow(shown, 0.8, pointedUs, hourUs);
      expect((pointedUs - shown.fromUs) / (shown.toUs - shown.fromUs)).toBeCloseTo(share, 4);
    }
    for (let turn = 0; turn < 200; turn += 1) shown = zoomWindow(shown, 1.3, pointedUs, hourUs);
    expect(shown).toEqual(limitWindow({ fromUs: 0, toUs: Infinity }, hourUs));
  });

  it('follows the end of the run until it is moved away', () => {
    expect(followEnd(limitWindow({ fromUs: 0, toUs: Infinity }, 4_000_000), 5_000_000, true)).toMatchObject({
      fromUs: 0,
    });
    const live = followEnd(latest(4_000_000), 5_000_000, true);
    expect(live.toUs - live.fromUs).toBeCloseTo(3_000_000, 0);
    expect(live.toUs).toBeGreaterThan(5_000_000);
    expect(panWindow(live, -700_000, 5_000_000).follows).toBe(false);
    expect(panWindow(live, 9_000_000, 5_000_000)).toEqual(live);
  });

  it('of the whole run gives a running cluster at least three quarters of the width, and seldom changes', () => {
    let shown = wholeRun(12_000_000);
    const windows = new Set([shown]);
    for (let endUs = 12_000_000; endUs <= 60_000_000; endUs += 16_000) {
      shown = followEnd(shown, endUs, true);
      windows.add(shown);
      expect([shown.fromUs, endUs / shown.toUs > 0.75, endUs < shown.toUs]).toEqual([0, true, true]);
    }
    expect(windows.size).toBeLessThan(25);
  });

  it('shows a short run as a whole, and then its last seconds, without the detail of a zoom', () => {
    let shown = defaultWindow(0);
    for (let endUs = 1_000_000; endUs <= 306_000_000; endUs += 100_000) {
      shown = followEnd(shown, endUs, true);
      const pastUs = endUs - shown.fromUs;
      expect([pastUs >= Math.min(endUs, 8_000_000), pastUs < 10_000_000, isZoomed(shown)]).toEqual([true, true, false]);
    }
    expect(isPartial(shown)).toBe(true);
    expect(followEnd(defaultWindow(0), 306_000_000, false)).toMatchObject({ fromUs: 298_000_000, follows: true });
  });

  it('keeps its default length on the way to the past and back', () => {
    const endUs = 306_000_000;
    const past = reveal(defaultWindow(endUs), 100_000_000, endUs);
    expect([past.fromUs, past.follows, isZoomed(past)]).toEqual([95_000_000, false, false]);
    expect(reveal(past, endUs, endUs)).toEqual(defaultWindow(endUs));
  });

  it('returns to the default if a person zooms out to the whole of a short run', () => {
    const zoomed = zoomWindow(defaultWindow(4_000_000), 0.1, 2_000_000, 4_000_000);
    expect(isZoomed(zoomed)).toBe(true);
    expect(followEnd(zoomWindow(zoomed, 100, 2_000_000, 4_000_000), 60_000_000, true).fromUs).toBe(52_000_000);
  });

  it('has a summary in words', () => {
    const simulator = new Simulator({ seed: 5, config: defaultRunConfig, recordsTurns: true });
    simulator.advance(900_000);
    simulator.act({ type: 'kill', node: 'n5' });
    simulator.advance(2_000_000);
    const timeline = new Timeline(defaultRunConfig);
    timeline.append(simulator.takeEvents());
    const shown = limitWindow({ fromUs: 0, toUs: Infinity }, 2_000_000);
    expect(summarizeWindow(timeline.outline, shown, 2_000_000)).toBe(
      'From 0.000 s to 2.000 s. 2 leaders: n5 in term 1 from 0.233 s to 0.900 s and n4 in term 3 from 1.253 s. Kill n5 at 0.900 s.',
    );
    // The election can be the last event of a paused run.
    const electedUs = timeline.outline.leaders.at(-1)?.fromUs ?? 0;
    expect(summarizeWindow(timeline.outline, shown, electedUs)).toContain('2 leaders');
  });
});

it('A quiet stretch does not push the last episode out of the default window, and the next episode shortens it again', () => {
  let shown = defaultWindow(0);
  for (let endUs = 0; endUs <= 90_000_000; endUs += 500_000) {
    shown = followEnd(shown, endUs, true, Math.min(endUs, 20_000_000));
  }
  expect(shown.fromUs).toBe(12_000_000);
  expect(shown.toUs).toBeGreaterThan(90_000_000);
  expect(followEnd(shown, 90_000_000, true, 20_000_000)).toBe(shown);
  expect(followEnd(shown, 90_000_000, true, 90_000_000)).toMatchObject({ fromUs: 82_000_000, toUs: 92_000_000 });
});

it('The mark of overwritten entries is on the lane of their node, also if lanes are thin', () => {
  const simulator = new Simulator({ seed: 5, config: defaultRunConfig, recordsTurns: true });
  simulator.advance(500_000);
  simulator.act({ type: 'isolate', node: 'n5' });
  simulator.act({
    type: 'request',
    client: 'c1',
    requestId: 'r1',
    operation: { type: 'set', key: 'x', value: '5', node: 'n5' },
  });
  simulator.advance(1_500_000);
  simulator.act({ type: 'heal', links: undefined });
  simulator.advance(2_000_000);
  const events = simulator.takeEvents();
  const index = events.findIndex(({ event }) => event.type === 'entries-truncated');
  const { lanes, find } = draw(events, 2_000_000, { isSummary: true, height: 128 });
  expect(find(events[index]?.atUs ?? 0, (lanes.nodes[4]?.y ?? 0) - 2, 1)).toBe(index);
});

it('One label names a reload, and one the nodes that were added together', () => {
  const simulator = new Simulator({ seed: 5, config: defaultRunConfig, recordsTurns: true });
  simulator.advance(500_000);
  for (const node of ['n6', 'n7', 'n8', 'n9']) {
    simulator.act({ type: 'start-node', node });
    simulator.act({ type: 'change-membership', from: 'n5', change: { type: 'add-voter', node } });
  }
  simulator.advance(1_500_000);
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
  simulator.act({ type: 'power-failure', nodes, clients: true });
  simulator.act({ type: 'power-return', nodes });
  expect(draw(simulator.takeEvents(), 2_000_000).placed.map(({ text }) => text)).toEqual(['Add n6 to n9', 'Reload']);
});
