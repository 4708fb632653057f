import { describe, expect, it } from 'vitest';
import { excerptOf } from '../../../src/core/timeline/export/excerpt.ts';
import { isNoise } from '../../../src/core/timeline/view/step.ts';
import { captionOf } from '../../../src/play/narration/moment/caption.ts';
import type { Narrated } from '../../../src/play/narration/narrated.ts';
import { createReport } from '../../../src/play/reports/report.ts';
import { narrateEvents, narrateSteps } from '../../support/narrated.ts';
import { finish, printReport } from '../../support/reported.ts';

function play(steps: string, nodes = 3): Narrated {
  return narrateSteps(`timeout 1; wait 300ms; ${steps}`, { nodes });
}

function tellReport({ timeline, shownUs }: Narrated): string {
  return printReport(finish(createReport(excerptOf(timeline, {}, { seed: 1, untilUs: shownUs }))));
}

function listCaptions(narrated: Narrated): readonly string[] {
  const { timeline } = narrated;
  const texts = timeline
    .slice()
    .map(({ atUs }, index) => captionOf({ ...narrated, view: timeline.viewAfter(index), shownUs: atUs }).text);
  return [...new Set(texts)];
}

describe('A leader that is voted out after a repair', () => {
  const steps = 'isolate 1; until event “candidate”; heal; wait 600ms';

  it('is never said to have stayed', () => {
    expect(listCaptions(play(steps)).join('\n')).not.toContain('stayed');
  });

  it('has one outage in the report, although the view ends the first part at the repair', () => {
    const narrated = play(steps);
    const report = tellReport(narrated);
    expect(report).toContain('Writes stopped once');
    expect(report.match(/No new write could commit for/g)).toHaveLength(1);
    expect(narrated.view.interruptions).toHaveLength(1);
  });

  it('has one outage in the episodes, also with a write between the repair and the election', () => {
    const report = tellReport(play('isolate 5; wait 1s; isolate 1; wait 100ms; heal; wait 1ms; x=1; wait 1s', 5));
    expect(report).toContain('Writes stopped once');
    expect(report.match(/No new write could commit for/g)).toHaveLength(1);
  });

  it('does not count voters of the next term on its side', () => {
    const report = tellReport(play('timeout 2; wait 10ms; kill 5', 5));
    expect(report).not.toContain('4 of 5');
  });
});

describe('A leader whose quorum returns', () => {
  const steps = 'elections manual; kill 2 3; wait 500ms; revive 2';

  it('has stayed only after a majority has answered', () => {
    expect(captionOf(play(steps)).text).not.toContain('stayed');
    expect(tellReport(play(steps))).toContain('Writes stopped once, for 500 ms.');
    expect(captionOf(play(`${steps}; wait 200ms`)).text).toBe(
      'A lost quorum stopped all writes for 500 ms, but the leader stayed.',
    );
  });

  it('has not stayed if it also reaches a node in a higher term', () => {
    const repair = 'isolate 5; wait 1s; elections manual; kill 2 3; wait 500ms; heal; revive 2 3; wait 300ms';
    const narrated = play(repair, 5);
    expect(narrated.view.nodes.n1?.role).toBe('follower');
    expect(listCaptions(narrated).join('\n')).not.toContain('stayed');
  });

  it('is not mentioned if the events have no heartbeats', () => {
    const { timeline, config, shownUs } = play(`${steps}; wait 200ms`);
    const events = timeline.slice().filter(({ event }) => !isNoise(event, undefined));
    expect(captionOf(narrateEvents(events, config, shownUs)).text).toBe('A lost quorum stopped all writes for 500 ms.');
  });
});

it.each(['kill 2; wait 500ms; kill 3; revive 2', 'isolate 1; heal'])(
  'actions that undo each other at one moment cause no outage: %s',
  (steps) => {
    expect(tellReport(play(`${steps}; wait 500ms`))).not.toMatch(/Writes stopped|for 0 ms|too few to commit/);
  },
);
