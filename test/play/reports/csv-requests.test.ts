import { expect, it } from 'vitest';
import type { ExportFilter } from '../../../src/core/timeline/export/excerpt.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { exportTimeline } from '../../../src/play/reports/formats.ts';
import { narrateSteps } from '../../support/narrated.ts';

const { timeline, config } = narrateSteps(
  'timeout 1; wait 500ms; load 2 every 100 reads 50%; x=1; wait 500ms; kill 2; kill 3; x=2; wait 5s',
  { nodes: 3 },
);
const events = timeline.slice();

function listRows(filter: ExportFilter, source = timeline): readonly (readonly string[])[] {
  const text = Array.from(exportTimeline(source, { format: 'csv', seed: 0, filter }), (piece) => piece.text).join('');
  return text
    .replaceAll(/"(?:[^"]|"")*"/g, 'text')
    .split('\r\n')
    .slice(1, -1)
    .map((line) => line.split(','));
}

function listEnds(filter: ExportFilter, source = timeline): readonly string[] {
  return listRows(filter, source).flatMap((cells) => (cells[4] === 'request-ended' ? cells.slice(9).join() : []));
}

function expectEnds(fromUs: number): readonly string[] {
  return events.flatMap(({ atUs, event }) => {
    if (event.type !== 'request-ended' || atUs < fromUs) return [];
    const sent = events.find(
      (one) => one.event.type === 'request-submitted' && one.event.requestId === event.requestId,
    );
    return `${event.requestId},${event.outcome.type},${atUs - (sent?.atUs ?? 0)}`;
  });
}

it('only the row that ends a request has its outcome and its latency', () => {
  expect(expectEnds(0).join()).toMatch(/r1,committed,.*r2,unknown,/);
  expect(listEnds({})).toEqual(expectEnds(0));
  const others = listRows({}).filter((cells) => cells[4] !== 'request-ended');
  expect(new Set(others.map((cells) => cells.slice(10).join()))).toEqual(new Set([',']));
});

it('the action, the attempts and the messages of a request have its id', () => {
  expect(listRows({}).flatMap((cells) => (cells[9] === 'r1' ? cells[4] : []))).toEqual([
    'action',
    'request-submitted',
    'request-attempted',
    'message-sent',
    'message-received',
    'message-sent',
    'message-received',
    'request-ended',
  ]);
});

it.each([520_000, 3_000_000])('an export from %i µs on has the latency of requests that were sent before', (fromUs) => {
  expect(listEnds({ fromUs, kinds: ['client'] })).toEqual(expectEnds(fromUs));
});

it('the latency is right if the sending is in the archive, and empty if it was dropped', () => {
  const [archived, dropped] = [1_000_000, 0].map((maxArchivedEvents) => {
    const short = new Timeline(config, { maxEvents: 1_000, maxArchivedEvents });
    short.append(events);
    return short;
  }) as [Timeline, Timeline];
  const fromUs = archived.viewAfter(archived.first - 1).atUs + 1;
  expect(expectEnds(fromUs).join()).toContain('r2,unknown,');
  expect(fromUs).toBeGreaterThan(1_100_000);
  expect(listEnds({ fromUs }, archived)).toEqual(expectEnds(fromUs));
  expect(listEnds({ fromUs }, dropped)).toContain('r2,unknown,');
});
