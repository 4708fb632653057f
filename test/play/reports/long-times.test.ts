import { expect, it } from 'vitest';
import { defaultRunConfig, type Run } from '../../../src/core/run/run.ts';
import { drawDiagram } from '../../../src/play/reports/html-diagram.ts';
import { listTimeTicks } from '../../../src/play/reports/time-ticks.ts';
import { printReport, reportOn } from '../../support/reported.ts';

const nodes = ['n1', 'n2', 'n3'];
const DAY_US = 86_400_000_000;
const RETURN_US = 300 * DAY_US - 515_410_000;

/** The power is off for nearly 300 days. */
const run: Run = {
  format: 'whitewater-run',
  version: 2,
  seed: 1,
  config: { ...defaultRunConfig, nodes: 3 },
  actions: [
    { atUs: 1_000_000, action: { type: 'power-failure', nodes, clients: false } },
    { atUs: RETURN_US, action: { type: 'power-return', nodes } },
  ],
  untilUs: RETURN_US + 2_000_000,
};

it('a report of 300 days tells its durations, moments and axis in days', () => {
  const { report, excerpt } = reportOn(run);
  const text = printReport(report);
  expect(text).toContain('for 299 days 23 h.');
  expect(report.episodes.at(-1)?.time).toMatch(/^299 days 23 h 51 min 24\.59 to 2\d\.\d\d s$/);
  const diagram = drawDiagram(report, excerpt);
  expect(diagram).toContain('>200 days<');
  expect(text + diagram).not.toMatch(/\d{5}(?:\.\d+)? s\b/);
});

it.each([
  [0, 2.5, '0 s, 0.5 s, 1 s, 1.5 s, 2 s, 2.5 s'],
  [1.1, 1.7, '1.2 s, 1.4 s, 1.6 s'],
  [0, 3_600, '0 min, 20 min, 40 min, 60 min'],
  [0, 86_400, '0 h, 5 h, 10 h, 15 h, 20 h'],
  [1, 432_001, '1 day, 2 days, 3 days, 4 days, 5 days'],
  [25_919_484.5, 25_919_486.5, '+0 s, +0.5 s, +1 s, +1.5 s, +2 s'],
])('an axis from %d s to %d s has the labels %s', (from, to, labels) => {
  const ticks = listTimeTicks(Math.round(from * 1e6), Math.round(to * 1e6));
  expect(ticks.map(({ text }) => text).join(', ')).toBe(labels);
});
