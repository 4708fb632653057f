import { readFileSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { readTrace } from '../../../../src/core/check/traces/read-content.ts';
import { decide } from '../../../../src/play/narration/decisions/decide.ts';
import { decidingTurnAt } from '../../../../src/play/narration/decisions/deciding-turns.ts';
import { findMainTurn } from '../../../../src/play/narration/decisions/shown-turn.ts';
import { findTurn, turnAt } from '../../../../src/core/timeline/causes/turns.ts';
import { Simulator } from '../../../../src/core/sim/simulator.ts';
import { defaultRunConfig, type RunConfig } from '../../../../src/core/run/run.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { findBusy, findIdlePart } from '../../../../src/core/timeline/causes/busy-events.ts';
import * as packer from '../../../../src/core/timeline/events/packed-events.ts';
import { listTurns, timelineOf } from './list-turns.ts';
import { transcribe } from './transcribe.ts';

/** An election in which both votes arrive at the same moment, and then two idle seconds. */
function elect(settings: Partial<RunConfig> = {}): { readonly timeline: Timeline; readonly simulator: Simulator } {
  const network = { latency: { meanMs: 10, spreadMs: 0 }, loss: 0, duplication: 0 };
  const config = { ...defaultRunConfig, nodes: 3, network, disk: { meanMs: 2, spreadMs: 0 }, ...settings };
  const simulator = new Simulator({ seed: 1, config, recordsTurns: true });
  simulator.act({ type: 'time-out-now', node: 'n1' });
  simulator.advance(2_000_000);
  return { timeline: timelineOf(config, simulator.takeEvents()), simulator };
}

it('both arrows visit the same turns, and skip idle heartbeats and finished writes', () => {
  const { timeline } = elect();
  const turns = listTurns(timeline, 'n2');
  expect(turns.map((turn) => decide(timeline, turn).verdict)).toEqual([
    'starts',
    'grants-vote',
    'accepts-entries',
    'commits',
  ]);
  expect(listTurns(timeline, 'n2', -1).reverse()).toEqual(turns);
});

it('finds the turns on both sides of packed parts with idle heartbeats, without reading those', () => {
  const { timeline: elected, simulator } = elect();
  const timeline = new Timeline(elected.config, { getPacker: () => packer });
  timeline.append(elected.slice());
  const earlier = findTurn(timeline, 'n2', timeline.length, -1);
  const heartbeats = timeline.slice(timeline.length - 100);
  const idleUntil = (length: number, atUs: number): void => {
    while (timeline.length < length) {
      timeline.append(heartbeats.slice(0, length - timeline.length).map((one) => ({ ...one, atUs })));
    }
  };
  // The action is the last event of the third part, and the turn starts the fourth.
  const start = 3 * 4_096;
  idleUntil(start - 1, 2_000_000);
  simulator.act({ type: 'time-out-now', node: 'n2' });
  timeline.append(simulator.takeEvents());
  idleUntil(11 * 4_096, 3_000_000);
  expect(findIdlePart(timeline, start - 1, 'n2')).toEqual({ first: 2 * 4_096, last: start - 1 });
  expect(findIdlePart(timeline, start + 4_096, 'n2')).toBeDefined();
  expect(turnAt(timeline, start - 1)).toBeUndefined();
  expect(findTurn(timeline, 'n2', start - 1, -1)).toEqual(earlier);
  expect(findTurn(timeline, 'n2', timeline.length, -1)?.from).toBe(start);
  expect(findTurn(timeline, 'n2', 5_000, 1)?.from).toBe(start);
  // Each read of a packed part first asks whether its events are still there.
  const read = vi.spyOn(WeakRef.prototype, 'deref');
  expect(findBusy(timeline, 'n2', 5_000, 1)).toBe(start);
  expect(timeline.at(findBusy(timeline, 'n2', timeline.length, -1) ?? NaN)?.atUs).toBe(2_000_000);
  expect(read).not.toHaveBeenCalled();
  expect(timeline.slice(start, start + 4_096)).toHaveLength(4_096);
  expect(read).toHaveBeenCalled();
  read.mockRestore();
});

it.each([
  [false, ['wins', 'ignores']],
  [true, ['several-inputs']],
])('with batchesInputs %s, two votes at one moment give %j', (batchesInputs, verdicts) => {
  const { timeline } = elect({ batchesInputs });
  const turns = listTurns(timeline, 'n1').filter(({ atUs }) => atUs === 24_000);
  expect(turns.map((turn) => decide(timeline, turn).verdict)).toEqual(verdicts);
});

it.each(['real-failover.ndjson', 'exam-failure.ndjson', 'trace.ndjson'])(
  'the turns in %s have only their events',
  (name) => {
    const read = readTrace(readFileSync(new URL(`../../../promises/fixtures/${name}`, import.meta.url), 'utf8'));
    if (read === undefined || 'error' in read) throw new Error(`${name} cannot be read.`);
    const { trace } = read;
    const timeline = timelineOf(trace.config, trace.events);
    const turns = timeline.view.world.nodes.flatMap((node) => listTurns(timeline, node));
    expect(turns.length).toBeGreaterThan(5);
    for (const turn of turns) {
      const decision = decide(timeline, turn);
      expect([decision.verdict, decision.checks, decision.effects]).toEqual(['unrecorded', [], []]);
      const text = transcribe(decision, trace.config, trace);
      expect(text).toContain(trace.origin === 'real' ? 'This page has no checks' : 'No checks were recorded');
      expect(trace.origin === 'program' && text.includes('leaderCommit 0')).toBe(false);
      expect(text).not.toMatch(/undefined|NaN|has expired/);
    }
  },
);

it('names no input for a member of etcd, which reports only its new role', () => {
  const event = { type: 'became-follower', term: 3, leader: 'n2', rule: 'higher-term' } as const;
  const timeline = timelineOf(defaultRunConfig, [{ atUs: 5, actor: 'n1', event }]);
  const decisions = listTurns(timeline, 'n1').map((turn) => decide(timeline, turn));
  expect(decisions).toMatchObject([{ verdict: 'unrecorded', input: { type: 'other' }, checks: [] }]);
});

it('a finished write, and the reply that has waited for it, lead to the decision', () => {
  const { timeline } = elect();
  const events = timeline.slice();
  const durable = events.findIndex(({ actor, event }) => actor === 'n2' && event.type === 'durable');
  expect(events[durable + 1]?.event).toMatchObject({ message: { type: 'request-vote-reply' } });
  for (const index of [durable, durable + 1]) {
    const turn = decidingTurnAt(timeline, index);
    expect(turn && transcribe(decide(timeline, turn), timeline.config)).toMatch(
      /^n2 votes for n1[^]*It saves the term and its vote, and then answers yes/,
    );
  }
});

it('each input of a batch has its own checks', () => {
  const { timeline } = elect({ batchesInputs: true });
  const [text] = listTurns(timeline, 'n1')
    .filter(({ atUs }) => atUs === 24_000)
    .map((turn) => transcribe(decide(timeline, turn), timeline.config));
  expect(text).toMatch(/reply from n2[^]*2 of 3, a majority[^]*reply from n3[^]*already won term 1/);
});

it('a follower names the leader to a client', () => {
  const { timeline, simulator } = elect();
  simulator.act({
    type: 'request',
    client: 'c1',
    requestId: 'r1',
    operation: { type: 'set', key: 'x', value: '1', node: 'n2' },
  });
  simulator.advance(2_100_000);
  timeline.append(simulator.takeEvents());
  const text = listTurns(timeline, 'n2')
    .map((turn) => transcribe(decide(timeline, turn), timeline.config))
    .join('');
  expect(text).toContain('(§8)\n   → It sends the name of the leader, n1, to the client.');
});

it.each([
  ['n1', 0, 'wins'],
  ['n2', 0, 'grants-vote'],
  ['n1', 1_000_000, 'commits'],
])('the main turn of %s since %i µs is that it %s', (node, sinceUs, verdict) => {
  const { timeline } = elect();
  const turn = findMainTurn(timeline, node, timeline.indexAt(sinceUs), timeline.length);
  expect(turn && decide(timeline, turn).verdict).toBe(verdict);
});
