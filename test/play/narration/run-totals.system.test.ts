import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { TimedAction } from '../../../src/core/run/action.ts';
import { newClusterConfig, type Run, RUN_VERSION } from '../../../src/core/run/run.ts';
import { fold, initialView } from '../../../src/core/timeline/view/fold.ts';
import { laterOutages } from '../../../src/play/narration/episodes/outage-summary.ts';
import { RequestTotals } from '../../../src/play/narration/episodes/request-totals.ts';
import { RunCounter, type RunTotals } from '../../../src/play/narration/episodes/run-totals.ts';
import { lengthOf } from '../../../src/play/narration/episodes/stretches.ts';
import { anyRun } from '../../support/random-run.ts';
import { reportOn } from '../../support/reported.ts';
import { scaled, seedOr } from '../../support/scale.ts';

function sortLatencies(totals: RequestTotals): RequestTotals {
  for (const latenciesUs of [totals.writesUs, totals.readsUs]) latenciesUs.sort((one, other) => one - other);
  return totals;
}

function expectFiguresOfReport(run: Run, batchEvents: number): RunTotals {
  const { report, excerpt } = reportOn(run);
  const counter = new RunCounter(run.config);
  let view = initialView(run.config);
  for (let from = 0; from < excerpt.events.length; from += batchEvents) {
    const events = excerpt.events.slice(from, from + batchEvents);
    counter.add(events, view);
    view = fold(view, events);
  }
  const totals = counter.finish(run.untilUs);
  const lengthsUs = laterOutages(report.chronicle).map((one) => lengthOf(one, run.untilUs));
  expect(totals.outages).toEqual({
    count: lengthsUs.length,
    totalUs: lengthsUs.reduce((sum, us) => sum + us, 0),
    longestUs: Math.max(0, ...lengthsUs),
  });
  expect(sortLatencies(totals.requests)).toEqual(sortLatencies(new RequestTotals().add(report.chronicle.requests)));
  return totals;
}

it('the totals of a random run are those of its report', async () => {
  await fc.assert(
    fc.property(anyRun(), fc.integer({ min: 1, max: 500 }), (run, events) => {
      expectFiguresOfReport(run, events);
    }),
    { numRuns: scaled(400), seed: seedOr(1) },
  );
}, 120_000);

it('the totals count more outages than a live reader keeps, and not the wait for the first leader', () => {
  const actions = Array.from({ length: 100 }, (_, place): readonly TimedAction[] => [
    { atUs: (place + 1) * 1e6, action: { type: 'kill', node: 'n1' } },
    { atUs: (place + 1.1) * 1e6, action: { type: 'revive', node: 'n1' } },
  ])
    .flat()
    .map((timed) => ({ ...timed, atUs: Math.round(timed.atUs) }));
  const config = { ...newClusterConfig, nodes: 1 };
  const run = { format: 'whitewater-run', version: RUN_VERSION, seed: 1, config, actions, untilUs: 101e6 } as const;
  expect(expectFiguresOfReport(run, 50).outages.count).toBe(100);
});
