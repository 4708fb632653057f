import { expect, it } from 'vitest';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { canStartOutage, ContactTracker } from '../../../../src/core/timeline/outages/contact-tracker.ts';
import { orderByOwnTimes } from '../../../../src/core/timeline/outages/own-order.ts';
import { RecentEvents } from '../../../../src/core/timeline/outages/recent-events.ts';
import { narrateSteps } from '../../../support/narrated.ts';

const STEPS =
  'timeout 1; wait 1000ms; pause 1; pause 2; wait 1200ms; resume 1; resume 2; wait 1500ms; isolate 3; wait 900ms; heal; wait 900ms';

/** All events of that node come after those of the others. */
function delay(events: readonly TimelineEvent[], node: string): readonly TimelineEvent[] {
  const endUs = events.at(-1)?.atUs ?? 0;
  const late = events
    .filter(({ actor }) => actor === node)
    .map((one) => ({ ...one, atUs: endUs, happenedUs: one.atUs }));
  return [...events.filter(({ actor }) => actor !== node), ...late];
}

function hold(events: readonly TimelineEvent[]): RecentEvents {
  const recent = new RecentEvents();
  for (const timed of events) {
    if (canStartOutage(timed)) recent.addDecisive(timed);
    else recent.addRoutine(timed);
  }
  return recent;
}

function listNotes(events: readonly TimelineEvent[], contacts = new ContactTracker()): readonly unknown[] {
  return contacts.annotate(orderByOwnTimes(events, 0)).flatMap(({ leaderContact }) => leaderContact ?? []);
}

it.each([1, 2, 3].flatMap((seed) => ['n1', 'n2', 'n3'].map((node) => ({ seed, node }))))(
  'a small selection gives the notes that all events give, with seed $seed and $node late',
  ({ seed, node }) => {
    const events = delay(narrateSteps(STEPS, { nodes: 3 }, seed).timeline.slice(), node);
    const notes = listNotes(events);
    expect(notes.length).toBeGreaterThan(10);
    const recent = hold(events);
    expect(listNotes(recent.select([]))).toEqual(notes);
    expect(recent.select([]).length).toBeLessThan(events.length / 4);

    const contacts = new ContactTracker();
    const early = listNotes(recent.takeBefore(2_000_000, []), contacts);
    expect([...early, ...listNotes(recent.select([]), contacts)]).toEqual(notes);
  },
);

it('a heavy load leaves a few thousand events, with one near each moment', () => {
  const timesUs = Array.from({ length: 100_000 }, (_, place) => place * 100);
  const recent = hold(timesUs.map((atUs) => ({ atUs, actor: 'n1', event: { type: 'timer-set', deadlineUs: 0 } })));
  const heldUs = recent.select(timesUs).map(({ atUs }) => atUs);
  expect(heldUs.length).toBeLessThanOrEqual(4_000);
  expect([heldUs[0], heldUs.at(-1)]).toEqual([0, timesUs.at(-1)]);
  expect(Math.max(...heldUs.map((atUs, place) => atUs - (heldUs[place - 1] ?? 0)))).toBeLessThan(20_000);
});
