import { expect, it } from 'vitest';
import { durationOf } from '../../../src/core/base/text.ts';
import type { TimedAction } from '../../../src/core/run/action.ts';
import { newClusterConfig, type Run, RUN_VERSION } from '../../../src/core/run/run.ts';
import { recordRun } from '../../../src/core/sim/simulator.ts';
import { excerptOf, type ExportFilter } from '../../../src/core/timeline/export/excerpt.ts';
import { readWhole } from '../../../src/core/timeline/export/read-whole.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { createReport, type Report } from '../../../src/play/reports/report.ts';
import { finish, reportOn } from '../../support/reported.ts';

const config = { ...newClusterConfig, nodes: 3 };

/** One request in 100 ms. */
function send(type: 'set' | 'get', count: number, fromUs: number): readonly TimedAction[] {
  const operation = type === 'set' ? { type, key: 'x', value: '1' } : { type, key: 'x' };
  return Array.from({ length: count }, (_, place) => {
    const atUs = fromUs + place * 100_000;
    return { atUs, action: { type: 'request', client: 'c1', requestId: `${type} ${atUs}`, operation } };
  });
}

function runOf(untilUs: number, ...actions: readonly TimedAction[]): Run {
  return { format: 'whitewater-run', version: RUN_VERSION, seed: 1, config, actions, untilUs };
}

const findLatency = ({ facts }: Report): string | undefined => facts.find(({ subject }) => subject === 'Latency')?.text;
const latencyOf = (run: Run, filter?: ExportFilter): string | undefined => findLatency(reportOn(run, filter).report);

it('the summary has the latency from 20 writes on, and reads do not count for that', () => {
  expect(latencyOf(runOf(4e6, ...send('set', 19, 1e6), ...send('get', 2, 3e6)))).toBeUndefined();
  expect(latencyOf(runOf(4e6, ...send('set', 20, 1e6), ...send('get', 1, 3e6)))).toMatch(
    /^From 0\.00 s to 4\.00 s, 20 writes were answered: p50 \d+ ms, too few for a p99, slowest \d+ ms\. 1 read was answered: p50 (\d+ ms), too few for a p99, slowest \1\.$/,
  );
});

it('the latency covers the archive, and has the quantiles of the events', () => {
  const run = runOf(13e6, ...send('set', 110, 1e6));
  const events = recordRun(run);
  const sortedUs = events
    .flatMap(({ atUs, event }) => (event.type === 'request-ended' ? atUs - Number(event.requestId.slice(4)) : []))
    .sort((one, other) => one - other);
  const [p50, p99, slowest] = [55, 108, 109].map((place) => durationOf(sortedUs[place] ?? 0));
  const timeline = new Timeline(config, { maxEvents: 1_000 });
  timeline.append(events);
  expect(timeline.dropped).toBeGreaterThan(events.length / 2);
  const excerpt = excerptOf(finish(readWhole(timeline)), {}, { seed: 1, untilUs: run.untilUs });
  expect(findLatency(finish(createReport(excerpt)))).toBe(
    `From 0.00 s to 13.00 s, 110 writes were answered: p50 ${p50}, p99 ${p99}, slowest ${slowest}.`,
  );
});

it('the latency of a part of a run counts only the requests that were sent in it', () => {
  expect(latencyOf(runOf(5e6, ...send('set', 30, 1e6)), { fromUs: 1_510_000, toUs: 3_910_000 })).toMatch(
    /^From 1\.51 s to 3\.91 s, 23 writes were answered: .*\. 1 request still waited at the end\.$/,
  );
});

it('the summary counts the requests without an answer, also if no write succeeded', () => {
  const failure = { type: 'power-failure', nodes: ['n1', 'n2', 'n3'], clients: false } as const;
  const run = runOf(8e6, { atUs: 900_000, action: failure }, ...send('set', 20, 1e6), ...send('set', 2, 7e6));
  expect(latencyOf(run)).toBe(
    'From 0.00 s to 8.00 s, no write succeeded. 20 requests failed and 2 still waited at the end.',
  );
});
