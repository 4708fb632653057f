import { expect, it } from 'vitest';
import { secondsOf } from '../../../src/core/base/text.ts';
import type { Entry } from '../../../src/core/raft/types.ts';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import type { Timeline } from '../../../src/core/timeline/timeline.ts';
import { LiveOutages } from '../../../src/core/timeline/outages/live-outages.ts';
import { orderByOwnTimes } from '../../../src/core/timeline/outages/own-order.ts';
import { findDecidingTurn } from '../../../src/play/narration/decisions/deciding-turns.ts';
import { LiveEpisodes } from '../../../src/play/narration/episodes/live-episodes.ts';
import { reportMoment } from '../../../src/play/narration/names/report-names.ts';
import { summarizeWindow } from '../../../src/ui/views/diagram/describe-window.ts';
import { describeCause } from '../../../src/ui/views/events/leader-change.tsx';
import { eventBodies } from '../../core/timeline/samples.ts';
import { narrateEvents, narrateSteps } from '../../support/narrated.ts';

const PLACE_US = 2_500_000;
const run = narrateSteps('timeout 1; wait 1000ms; kill 1; wait 2000ms', { nodes: 3 });
const events = run.timeline
  .slice()
  .map((one) =>
    one.event.type === 'action'
      ? { ...one, event: { ...one.event, command: { id: `${one.atUs}`, action: one.event.action } } }
      : one,
  );
const late = events.map((one): TimelineEvent =>
  one.atUs >= 1_000_000 && one.atUs < PLACE_US ? { ...one, atUs: PLACE_US, happenedUs: one.atUs, isLate: true } : one,
);

function show(shown: readonly TimelineEvent[]): Timeline {
  return narrateEvents(new LiveOutages(run.config).annotate(shown), run.config, run.shownUs).timeline;
}

function listTimes(timeline: Timeline): readonly string[] {
  const reader = new LiveEpisodes(timeline, { origin: 'real' });
  reader.advance(() => true);
  return reader.list().map((episode) => reader.tell(episode, false).time);
}

it('an episode has the same time if its events reach the page late', () => {
  expect(listTimes(show(late))).toEqual(listTimes(show(events)));
});

it('the time of an episode includes its estimated outage', () => {
  const timeline = show(events.filter(({ actor }) => actor !== 'cluster'));
  const { lostUs = 0, isEstimate } = timeline.view.leaderChanges.at(-1) ?? {};
  expect(isEstimate).toBe(true);
  expect(listTimes(timeline).at(-1)).toContain(`${reportMoment(lostUs).slice(0, -2)} to `);
});

it('the diagram does not state the place of a late event as its time', () => {
  const text = summarizeWindow(show(late).outline, { fromUs: 0, toUs: run.shownUs, follows: false }, run.shownUs);
  expect(text).toContain('Kill n1 at 1.000 s');
  expect(text).not.toContain(secondsOf(PLACE_US));
});

it('a report of lost connections is not a decision of its node', () => {
  const event = { type: 'connections-changed', lost: ['n1'] } as const;
  const timeline = show([...events, { atUs: run.shownUs, actor: 'n2', event }]);
  expect(findDecidingTurn(timeline, 'n2', events.length, -1)?.from).toBeLessThan(events.length);
});

it('a leader whose kill reaches the page late was still killed', () => {
  const timeline = show(late);
  expect(timeline.view.leaderChanges.map((change) => describeCause(timeline, change))).toEqual([
    'First election',
    'n1 was killed',
  ]);
});

it('an outage stays whole if a follower seems to apply a write just before its commit', () => {
  const played = narrateSteps('timeout 1; wait 1000ms; kill 1; wait 2000ms', { nodes: 3 });
  const all = played.timeline.slice();
  const { leader, term, committedUs = 0 } = played.view.leaderChanges.at(-1) ?? {};
  const appended = all.findIndex(({ event }) => event.type === 'entries-appended' && event.entries[0]?.term === term);
  const entry = { ...eventBodies.applied[0].entry, type: 'command', index: 3, term, command: 'x' } as Entry;
  const write = { ...all[appended], event: { ...all[appended]?.event, entries: [entry] } } as TimelineEvent;
  const follower = leader === 'n2' ? 'n3' : 'n2';
  const early: TimelineEvent = { atUs: committedUs - 1, actor: follower, event: { ...eventBodies.applied[0], entry } };
  const seen = [...all.slice(0, appended + 1), write, ...all.slice(appended + 1), early];
  const reader = new LiveEpisodes(show(seen.sort((one, other) => one.atUs - other.atUs)), { origin: 'real' });
  reader.advance(() => true);
  expect(reader.facts.filter(({ type }) => type === 'outage')).toHaveLength(1);
});

it.each([
  ['leader-known', 'timeout 1; wait 500ms'],
  ['became-follower', 'timeout 1; timeout 2; wait 500ms'],
])('an election comes before the event %s that it causes, although the winner’s clock is ahead', (type, steps) => {
  const all = narrateSteps(steps, { nodes: 3, preVote: false }).timeline.slice();
  const win = all.find(({ event }) => event.type === 'became-leader');
  const news = all.find(({ event }) => event.type === type && 'leader' in event && event.leader === win?.actor);
  const aheadUs = (news?.atUs ?? 0) - (win?.atUs ?? 0) + 100;
  const seen = all.map((one) => (one.actor === win?.actor ? { ...one, happenedUs: one.atUs + aheadUs } : one));
  const order = orderByOwnTimes(seen, 0).map(({ event }) => event);
  expect(aheadUs).toBeGreaterThan(100);
  expect(order.filter((one) => one === win?.event || one === news?.event)).toEqual([win?.event, news?.event]);
});
