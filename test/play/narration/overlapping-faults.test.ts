import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { recordRun } from '../../../src/core/sim/simulator.ts';
import { parseRun } from '../../../src/core/run-input/run-file.ts';
import { captionOf } from '../../../src/play/narration/moment/caption.ts';
import { headlineOf } from '../../../src/play/narration/moment/headline.ts';
import { describeOnScreen, findOperation } from '../../../src/play/narration/names/event-words.ts';
import { narrateEvents, narrateSteps } from '../../support/narrated.ts';
import { reportOn } from '../../support/reported.ts';

describe('A run whose faults overlap', () => {
  const parsed = parseRun(readFileSync(new URL('runs/overlapping-faults.json', import.meta.url), 'utf8'));
  if ('error' in parsed) throw new Error(parsed.error);
  const { run } = parsed;
  const { episodes } = reportOn(run).report;
  const events = recordRun(run);

  it('does not call a write overwritten once its retry is in a log', () => {
    for (const shownUs of [2_650_000, 2_750_000]) {
      const narrated = narrateEvents(
        events.filter(({ atUs }) => atUs <= shownUs),
        run.config,
        shownUs,
      );
      for (const unread of [0, Infinity]) expect(captionOf(narrated, unread).text).not.toContain('overwritten');
    }
    expect(episodes[8]?.sentences).toContain('One attempt at k=2 was overwritten, but its client was free to retry.');
  });

  it('does not blame the election for the wait after a quorum has returned', () => {
    expect(episodes[6]?.sentences).toContain(
      'No new write could commit for 1.13 s, including 844 ms without a quorum.',
    );
  });

  it.each([
    ['an accented key', 1, 'n5 is cut off; größe=1 is sent; an election begins'],
    ['a killed follower', 2, 'n1 is killed, and n3 wins an election'],
    ['two actions', 7, 'n2 returns and the network is repaired: n4 takes over'],
  ])('has a plain title for %s', (_, place, title) => {
    expect(episodes[place]?.title).toBe(title);
  });
});

it('the caption follows a write from the first election to its leader', () => {
  const { timeline, config } = narrateSteps('timeout 5; x=1; wait 400ms');
  const events = timeline.slice();
  expect(events.filter(({ event }) => event.type === 'request-attempted')).toHaveLength(3);
  const appends = events.filter(({ actor, event }) => actor === 'n5' && event.type === 'entries-appended');
  const shownUs = appends.at(-1)?.atUs ?? 0;
  const narrated = narrateEvents(
    events.filter(({ atUs }) => atUs <= shownUs),
    config,
    shownUs,
  );
  expect(captionOf(narrated).text).toBe('n5 copies x=1 to its followers.');
});

it('the end of a request names its key, and tells a read from a write', () => {
  const { timeline, view } = narrateSteps('until leader; x=1; wait 400ms; get x; wait 400ms');
  const ends = timeline.slice().filter(({ event }) => event.type === 'request-ended');
  expect(ends.map((end) => describeOnScreen(end, { isFile: false, operation: findOperation(end, view) }).text)).toEqual(
    ['Your request r1 committed at index 2: x holds 1', 'Your request r2 read at index 3: x holds 1'],
  );
});

it('the headline gives no length to a wait that has just begun', () => {
  expect(headlineOf(narrateSteps('wait 1ms')).detail).toBe('The election timers run.');
});

it('a request by hand promises no retry', () => {
  expect(captionOf(narrateSteps('until leader; wait 200ms; by-hand on; pause 2; x=1')).why).toEqual([
    'By hand, the client’s timers are stopped, so it waits for an answer.',
  ]);
});
