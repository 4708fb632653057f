import { describe, expect, it } from 'vitest';
import { finishSteps } from '../../../src/core/base/steps.ts';
import type { Action } from '../../../src/core/run/action.ts';
import { defaultRunConfig, type Run } from '../../../src/core/run/run.ts';
import { drawRun } from '../../../src/core/sim/fuzz/draw-run.ts';
import { recordRun } from '../../../src/core/sim/simulator.ts';
import type { ExportFilter } from '../../../src/core/timeline/export/excerpt.ts';
import type { Provenance } from '../../../src/core/timeline/export/provenance.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { readWhole } from '../../../src/core/timeline/export/read-whole.ts';
import { MAX_EPISODES } from '../../../src/play/narration/episodes/episodes.ts';
import { LiveEpisodes } from '../../../src/play/narration/episodes/live-episodes.ts';
import { exportTimeline } from '../../../src/play/reports/formats.ts';
import { MAX_MARKDOWN_LENGTH } from '../../../src/play/reports/markdown.ts';
import { listCoveringSeeds } from '../../support/scale.ts';

type Bounds = ConstructorParameters<typeof Timeline>[1];

/** Each round has three episodes: a follower is killed, a write commits without it, and it returns. n5 leads. */
function lessonOf(rounds: number): Run {
  const actions = Array.from({ length: rounds }, (_, round): readonly Action[] => [
    { type: 'kill', node: 'n1' },
    { type: 'request', client: 'c1', requestId: `r${round}`, operation: { type: 'set', key: 'b', value: `${round}` } },
    { type: 'revive', node: 'n1' },
  ])
    .flat()
    .map((action, place) => ({ atUs: 600_000 + 250_000 * place, action }));
  return { ...drawRun(1), seed: 77, config: defaultRunConfig, actions, untilUs: 600_000 + 750_000 * rounds };
}

/** Plays a run as a page does, with the episodes of its _Timeline_. */
function play(run: Run, provenance: Provenance = { origin: 'simulator' }, bounds: Bounds = {}) {
  const timeline = new Timeline(run.config, bounds);
  const live = new LiveEpisodes(timeline, provenance);
  const events = recordRun(run);
  for (let from = 0; from < events.length; from += 100) {
    timeline.append(events.slice(from, from + 100));
    live.advance(() => true);
  }
  const listShown = (): readonly string[] =>
    live.list().map((episode, place) => `${live.firstNumber + place} ${live.tell(episode, false).title}`);
  const write = (format: 'html' | 'markdown', filter: ExportFilter = {}): string => {
    const kept = provenance.origin === 'real' ? live.keep() : undefined;
    const pieces = exportTimeline(timeline, { format, filter, seed: run.seed, provenance, kept });
    return Array.from(pieces, ({ text }) => text).join('');
  };
  return { timeline, live, listShown, write };
}

const entities: Readonly<Record<string, string>> = {
  '&amp;': '&',
  '&quot;': '"',
  '&#39;': "'",
  '&lt;': '<',
  '&gt;': '>',
};

function listHeadings(report: string): readonly string[] {
  const pattern = report.startsWith('#')
    ? /^## (\d+)\. (.*)$/gm
    : /<h2><span class="number">(\d+)<\/span> (.*) <small>/g;
  return Array.from(report.matchAll(pattern), ([, number, title]) =>
    `${number} ${title}`.replaceAll(/&#?\w+;/g, (entity) => entities[entity] ?? entity),
  );
}

function listMarked(report: string, row: string): readonly number[] {
  const [markers = ''] = new RegExp(`<svg class="${row}".*?</svg>`).exec(report) ?? [];
  return Array.from(markers.matchAll(/class="number"[^>]*>(\d+)/g), ([, number]) => Number(number));
}

const violate = (timeline: Timeline, index: number): void =>
  timeline.outline.addViolation({
    atUs: timeline.at(index)?.atUs ?? 0,
    index,
    property: 'Election Safety',
    description: 'Two leaders.',
  });

it.each(listCoveringSeeds(200, 6))('the report of the random run %i has the numbers and titles of Timeline', (seed) => {
  // Every second one is read from the archive.
  const { listShown, write } = play(drawRun(seed), undefined, seed % 2 === 0 ? { maxEvents: 2_000 } : {});
  expect(listHeadings(write('html'))).toEqual(listShown());
});

describe('A lesson of 22 episodes', () => {
  const { listShown, write } = play(lessonOf(7));

  it.each(['html', 'markdown'] as const)('is told in its order as %s', (format) => {
    const headings = listHeadings(write(format));
    expect(headings).toEqual(listShown());
    expect(headings.slice(-3)).toEqual([
      '20 n1 is killed',
      '21 b=6 is committed',
      expect.stringMatching(/^22 n1 returns/),
    ]);
  });

  it('numbers the episodes of a chosen time from 1', () => {
    expect(listHeadings(write('html', { fromUs: 5_100_000 })).slice(0, 2)).toEqual([
      '1 n1 is killed',
      '2 b=6 is committed',
    ]);
  });

  it('has all numbers in a wide overview, and prefers faults for its labels and on a phone', () => {
    const report = write('html');
    expect(listMarked(report, 'wide')).toHaveLength(22);
    expect(new Set(Array.from(report.matchAll(/class="label"[^>]*>([^<]*)/g), ([, label]) => label))).toEqual(
      new Set(['Kill n1']),
    );
    expect(listMarked(report, 'narrow')).toEqual(expect.arrayContaining([2, 5, 8, 11, 14, 17, 20]));
    expect(listMarked(report, 'narrow').length).toBeLessThan(13);
  });
});

describe('Markdown', () => {
  it.each([
    [10, true, 31, 31, /^(?![^]*To fit into)/],
    [30, false, 91, 91, /leaves out the lists of events\. The HTML report has all/],
    [
      60,
      false,
      expect.toSatisfy((count: number) => count > 0 && count < 181),
      181,
      /the lists of events and \d+ tables of logs\./,
    ],
  ])(
    'of %i rounds drops lists of events before tables of logs, and those before episodes',
    (rounds, hasLists, tables, episodes, note) => {
      const report = play(lessonOf(rounds)).write('markdown');
      expect(report.length).toBeLessThanOrEqual(MAX_MARKDOWN_LENGTH);
      expect([report.includes('<details>'), report.split('| Log |').length - 1, listHeadings(report).length]).toEqual([
        hasLists,
        tables,
        episodes,
      ]);
      expect(report).toMatch(note);
    },
  );
});

describe('A lesson beyond the limit of episodes', () => {
  const rounds = Math.ceil(MAX_EPISODES / 3) + 3;
  const { timeline, live, listShown, write } = play(lessonOf(rounds));
  // These are the writes of the episodes 6 and 1011.
  violate(timeline, timeline.indexAt(1_650_000));
  violate(timeline, live.list().at(-2)?.firstIndex ?? 0);
  const violations = [
    '6 b=1 is committed; safety is violated',
    `1011 b=${rounds - 1} is committed; safety is violated`,
  ];

  it('has those of Timeline and all with a violation, and says how to get the others', () => {
    const report = write('html');
    expect(listHeadings(report)).toEqual([violations[0], ...listShown()]);
    expect(report).toContain(
      'Episodes 1 to 12 are left out unless they have a violation, because a report lists the last 1,000. To get them, export the time up to 3.35 s.',
    );
    expect(listHeadings(write('html', { toUs: 3_350_000 }))[11]).toBe('12 b=3 is committed');
    expect(report).toContain(`${rounds} writes were acknowledged`);
    expect(listMarked(report, 'narrow')).toEqual(expect.arrayContaining([6, 1_011]));
  });

  it('lists no event under another episode than its own', () => {
    const [, first = ''] = write('html', { kinds: ['fault'] }).split('<article>');
    expect(first).toContain('b=1 is committed');
    expect(first).not.toMatch(/Kill n1|Revive n1|<details/);
    expect(write('html', { kinds: ['fault'] }).split('<article>')[0]).not.toContain('<table');
  });

  it('keeps violations and then faults in Markdown, with their numbers', () => {
    const report = write('markdown');
    const headings = listHeadings(report);
    expect(report.length).toBeLessThanOrEqual(MAX_MARKDOWN_LENGTH);
    expect(report).toContain(
      `the tables of logs and ${MAX_EPISODES + 1 - headings.length} of its 1,001 episodes. The HTML report has all`,
    );
    expect(headings).toEqual(
      expect.arrayContaining([...violations, ...listShown().filter((one) => one.includes('killed'))]),
    );
    expect(listShown()).toEqual(expect.arrayContaining(headings.slice(1)));
  });
});

describe('A real cluster beyond the limit of events', () => {
  const playReal = (maxArchivedEvents: number) =>
    play(lessonOf(12), { origin: 'real' }, { maxEvents: 400, maxArchivedEvents });

  it.each([100, 250, 400])(
    'has all episodes of Timeline with an archive of %i, and says what covers only the later ones',
    (bound) => {
      const { timeline, listShown, write } = playReal(bound);
      expect(finishSteps(readWhole(timeline)).dropped).toBeGreaterThan(0);
      for (const report of [write('html'), write('markdown')]) {
        expect(listHeadings(report)).toEqual(listShown());
        expect(report).toMatch(
          /Episodes 1 to \d+ began before [\d.]+ s, .* The summary, the checks and any embedded timeline do not cover that time/,
        );
      }
    },
  );

  it('has only the earlier episodes of the chosen time', () => {
    const headings = listHeadings(playReal(100).write('html', { fromUs: 2_050_000, toUs: 2_450_000 }));
    expect(headings).toEqual(['1 n1 is killed', '2 b=2 is committed']);
  });
});
