import { describe, expect, it } from 'vitest';
import { drawRun } from '../../../src/core/sim/fuzz/draw-run.ts';
import { exportTimeline } from '../../../src/play/reports/formats.ts';
import { MAX_MARKDOWN_LENGTH } from '../../../src/play/reports/markdown.ts';
import { findWriteFates } from '../../../src/play/narration/episodes/write-fates.ts';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import { printReport, reportOn } from '../../support/reported.ts';

/** In the runs 7 and 26, a write commits although no leader is ready. */
const seeds = [1, 6, 7, 26];

describe.each(seeds)('The report of the random run %i', (seed) => {
  const run = drawRun(seed);

  it('tells every event in one episode, and makes no false claim', () => {
    const { report, excerpt, timeline } = reportOn(run, { heartbeats: true });
    const { episodes, chronicle } = report;
    expect(episodes.map(({ firstIndex }) => firstIndex)).toEqual([
      0,
      ...episodes.slice(0, -1).map((one) => one.endIndex),
    ]);
    expect(episodes.reduce((sum, { events }) => sum + events, 0)).toBe(timeline.length);
    for (const { sentences } of episodes) expect(sentences.length, printReport(report)).toBeLessThanOrEqual(5);
    expect(printReport(report)).not.toMatch(/undefined|NaN|Infinity/);

    // The fuzzer's rules are intact and its disks are honest.
    const fates = findWriteFates(chronicle, excerpt);
    expect(fates.lost).toEqual([]);
    const acknowledged = excerpt.events.filter(
      ({ event }) => event.type === 'request-ended' && event.outcome.type === 'committed',
    );
    expect(fates.kept.length).toBeLessThanOrEqual(acknowledged.length);

    // An entry that a leader appends during an outage is not committed before the outage ends.
    for (const { start, end } of chronicle.outages) {
      expect(findNewCommit(excerpt.events.slice(start.index + 1, end?.index), end?.atUs)).toBeUndefined();
    }
    const markdown = [...exportTimeline(timeline, { format: 'markdown', seed })].map(({ text }) => text).join('');
    expect(markdown.length).toBeLessThanOrEqual(MAX_MARKDOWN_LENGTH);
  });
});

function findNewCommit(events: readonly TimelineEvent[], endUs = Infinity): TimelineEvent | undefined {
  const appended = new Set<string>();
  return events.find(({ event, atUs }) => {
    if (event.type === 'entries-appended' && event.from === undefined) {
      for (const { type, index, term } of event.entries) if (type === 'command') appended.add(`${index}/${term}`);
    }
    return event.type === 'applied' && atUs < endUs && appended.has(`${event.entry.index}/${event.entry.term}`);
  });
}

it('calls a write lost when broken rules let a leader without it win, and never says that none was lost', () => {
  const titles = [1, 2, 3, 4, 5, 6].map((seed) => {
    const { report, excerpt } = reportOn(drawRun(seed, { sabotages: ['longer-log-wins'] }));
    const { lost } = findWriteFates(report.chronicle, excerpt);
    if (lost.length > 0) expect(excerpt.violations).not.toEqual([]);
    if (excerpt.violations.length > 0) expect(report.title).not.toMatch(/no (acknowledged )?write/);
    return report.title;
  });
  expect(titles).toContainEqual(expect.stringMatching(/ acknowledged writes? (was|were) lost$/));
});

it('does not say that a real leader crashed or that writes stopped, if the page only lost contact', () => {
  const { timeline } = reportOn({
    ...drawRun(1),
    config: defaultRunConfig,
    actions: ['n1', 'n2', 'n3'].map((node) => ({
      atUs: 900_000,
      action: { type: 'crash', node, reason: 'Silent.', isUnreachable: true },
    })),
    untilUs: 1_500_000,
  });
  const pieces = exportTimeline(timeline, {
    format: 'markdown',
    seed: 1,
    provenance: { origin: 'real' },
    filter: { kinds: [] },
  });
  const text = [...pieces].map((piece) => piece.text).join('');
  expect(text).toContain('n1, n2 and n3 were unreachable');
  expect(text).toMatch(/Outages:\*\* For the last \d+\sms, the page heard too few nodes/);
  expect(text).not.toMatch(/crash|Writes stopped|No new write|no working leader for/);
});

it('does not call a real node new when the page first learns of it', () => {
  const { timeline } = reportOn({
    ...drawRun(1),
    config: { ...defaultRunConfig, nodes: 3 },
    actions: [{ atUs: 900_000, action: { type: 'start-node', node: 'n4' } }],
    untilUs: 1_500_000,
  });
  const pieces = exportTimeline(timeline, { format: 'markdown', seed: 1, provenance: { origin: 'real' } });
  const text = [...pieces].map((piece) => piece.text).join('');
  expect(text).toContain('The page learns of n4');
  expect(text).not.toContain('not a member yet');
});
