import { describe, expect, it } from 'vitest';
import { readTimeline } from '../../../src/core/check/traces/timeline-reader.ts';
import type { OpenReason, TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import { captionOf } from '../../../src/play/narration/moment/caption.ts';
import type { Narrated } from '../../../src/play/narration/narrated.ts';
import { exportTimeline } from '../../../src/play/reports/formats.ts';
import { joinParts } from '../../../src/ui/views/diagram/marks.ts';
import { narrateEvents, narrateSteps } from '../../support/narrated.ts';

/** Plays an isolation and its end. Each node's part of the heal becomes the event of a page that has heard of no heal. */
function play(isolated: string, openReason: OpenReason, afterMs: number, before = 'wait 2000ms'): Narrated {
  const steps = `timeout 1; wait 500ms; isolate ${isolated}; ${before}; heal; wait ${afterMs}ms`;
  const { timeline, config, shownUs } = narrateSteps(steps, { nodes: 3, checkQuorum: true });
  const events = timeline.slice().flatMap((timed): TimelineEvent | TimelineEvent[] => {
    if (timed.event.type !== 'action' || timed.event.action.type !== 'heal') return timed;
    return ['n1', 'n2', 'n3'].map((from) => {
      const peers = from === isolated ? ['n1', 'n2', 'n3'].filter((id) => id !== from) : [isolated];
      const links = peers.map((to) => ({ from, to }));
      return { ...timed, event: { type: 'action', action: { type: 'heal', links }, openReason } };
    });
  });
  return narrateEvents(events, config, shownUs);
}

function write({ timeline }: Narrated, format: 'markdown' | 'html' | 'ndjson' | 'csv'): string {
  const pieces = exportTimeline(timeline, { format, seed: 0, provenance: { origin: 'real' }, filter: {} });
  return [...pieces].map(({ text }) => text).join('');
}

describe.each([
  ['restart', 'n3 started without its cuts', 'n1, n2 and n3 started without their cuts.'],
  ['unknown', 'The links from n3 to n1 and n2 are open', 'The page found n1–n3 and n2–n3 open.'],
] as const)('links that open for the reason %s', (reason, text, sentence) => {
  it('are open, have their own caption, and are no action', () => {
    const seen = play('n3', reason, 1);
    expect(seen.view.world.cuts.size).toBe(0);
    expect(captionOf(seen).text).toBe(`${text}.`);
    expect(joinParts(seen.timeline.outline.actions).map(({ action }) => action.type)).toEqual([
      'time-out-now',
      'isolate',
    ]);
  });

  it('are told in the report and in the list of events', () => {
    const seen = play('n3', reason, 1_000);
    expect(write(seen, 'markdown')).toContain(sentence);
    expect(write(seen, 'csv')).toContain(text);
  });

  it.each(['n1', 'n3'])('are no heal and no repair in any export, if %s was isolated', (isolated) => {
    const seen = play(isolated, reason, 1_000);
    for (const format of ['markdown', 'html', 'csv'] as const) {
      const words = write(seen, format).replaceAll(/<script.*?<\/script>/gs, '');
      expect(words.match(/.{0,40}(?:\bheal(?:s|ed)?\b|repaired).{0,40}/gi), format).toBeNull();
    }
  });

  it('do not lengthen the episode of a write', () => {
    const episodes = write(play('n3', reason, 1, 'wait 100ms; x=1 on 1; wait 1000ms'), 'markdown').split(/^#+ \d+\. /m);
    expect(episodes.at(-2)).toMatch(/^x=1 is committed/);
    expect(episodes.at(-1)).toMatch(/^The page finds open links/);
  });

  it('keep their reason in a saved timeline', () => {
    const read = readTimeline(write(play('n3', reason, 1), 'ndjson'));
    expect(JSON.stringify(read)).toContain(`"openReason":"${reason}"`);
  });
});
