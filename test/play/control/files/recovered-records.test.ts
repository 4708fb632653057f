import { describe, expect, it } from 'vitest';
import { finishSteps } from '../../../../src/core/base/steps.ts';
import { readTimeline } from '../../../../src/core/check/traces/timeline-reader.ts';
import { readContent } from '../../../../src/core/check/traces/read-content.ts';
import { readOpenedFile } from '../../../../src/play/control/files/open-file.ts';
import { exportTimeline } from '../../../../src/play/reports/formats.ts';
import { recoverRecords, recoverRequestRecords } from '../../../../src/core/sim/recover-records.ts';
import { playRun, recordRun } from '../../../../src/core/sim/simulator.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import type { ExportFilter } from '../../../../src/core/timeline/export/excerpt.ts';
import { defaultRunConfig, MAX_RUN_US, type Run, RUN_VERSION } from '../../../../src/core/run/run.ts';
import { readFixture } from '../../../promises/fixtures.ts';
import { replay } from '../../../support/hand-runs.ts';
import { hasRecord, readRecordedEvents } from '../../../support/recorded-events.ts';

const operation = { type: 'set', key: 'x', value: '5' } as const;
const run: Run = {
  format: 'whitewater-run',
  version: RUN_VERSION,
  seed: 5,
  config: { ...defaultRunConfig, nodes: 3 },
  actions: [
    { atUs: 500_000, action: { type: 'request', client: 'c1', requestId: 'r1', operation } },
    { atUs: 700_000, action: { type: 'restart', node: 'n3' } },
  ],
  untilUs: 1_000_000,
};

function save(filter: ExportFilter = {}): string {
  const pieces = exportTimeline(replay(run), { format: 'ndjson', seed: run.seed, filter });
  return [...pieces].map(({ text }) => text).join('');
}

async function open(text: string): Promise<readonly TimelineEvent[]> {
  const opened = await readOpenedFile(new File([text], 'saved.ndjson'));
  if (!('recorded' in opened)) throw new Error('The file is a run.');
  expect((await opened.recorded.events()).some(hasRecord)).toBe(false);
  return readRecordedEvents(opened.recorded);
}

function lineOf(atUs: number, action: object): string {
  return `${JSON.stringify({ atUs, actor: 'cluster', event: { type: 'action', action } })}\n`;
}

describe('An opened timeline', () => {
  it('of a whole simulated run gets the records of its nodes', async () => {
    expect(await open(save())).toEqual(recordRun(run));
  });

  it('that an earlier release wrote gets records', async () => {
    expect((await open(readFixture('timeline.ndjson'))).some(hasRecord)).toBe(true);
  });

  it('that ends in the middle of a moment gets no further event', async () => {
    const lines = save().trimEnd().split('\n');
    const count = playRun(run).findIndex(({ event }) => event.type === 'became-leader');
    expect(await open(`${lines.slice(0, count + 1).join('\n')}\n`)).toEqual(recordRun(run).slice(0, count));
  });

  it.each<[string, () => string]>([
    ['without its start', () => save({ fromUs: 600_000 })],
    ['without heartbeats', () => save({ heartbeats: false })],
    ['with chosen nodes', () => save({ actors: ['n1'] })],
    ['with another seed', () => save().replace('"seed":5', '"seed":6')],
    ['with an edited value', () => save().replace('"value":"5"', '"value":"6"')],
    ['with an action that is a year ahead', () => save() + lineOf(MAX_RUN_US, { type: 'kill', node: 'n1' })],
    ['with an event twice', () => save().replace(/.*\n$/, '$&$&')],
    ['of a real cluster', () => readFixture('real-failover.ndjson')],
    ['of another program', () => readFixture('exam-failure.ndjson')],
  ])('%s keeps only its events', async (_, read) => {
    const text = read();
    const plain = [...readContent(Buffer.from(text))].flatMap((part) => (part.type === 'events' ? part.events : []));
    expect(plain.length).toBeGreaterThan(3);
    expect(plain.some(hasRecord)).toBe(false);
    expect(await open(text)).toEqual(plain);
  });

  it('gets the records of its requests for a report, and none of a turn', () => {
    const read = readTimeline(save());
    if ('error' in read) throw new Error(read.error);
    const expected = recordRun(run).map(({ turn: _turn, cause: _cause, ...timed }) => timed);
    expect(expected.some(({ accepted }) => accepted !== undefined)).toBe(true);
    expect(finishSteps(recoverRequestRecords(read.trace))).toEqual(expected);
  });

  it('is replayed in parts, so that the page can draw', () => {
    const parts = [...readContent(Buffer.from(save()), {}, recoverRecords)];
    expect(parts.filter((part) => part.type === 'events' && part.events.length === 0).length).toBeGreaterThan(5);
  });
});
