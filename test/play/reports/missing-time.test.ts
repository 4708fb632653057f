import { expect, it } from 'vitest';
import { finishSteps } from '../../../src/core/base/steps.ts';
import { describeMissingTime, type ExportFilter } from '../../../src/core/timeline/export/excerpt.ts';
import { restoreOwnTimes } from '../../../src/core/timeline/export/own-times.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { readWhole } from '../../../src/core/timeline/export/read-whole.ts';
import {
  exportTimeline,
  type FormatName,
  formatNames,
  formatOf,
  prepareExport,
  readForExport,
} from '../../../src/play/reports/formats.ts';
import { runInProcess } from '../../cli/run-in-process.ts';
import { narrateSteps } from '../../support/narrated.ts';

const played = narrateSteps(
  'timeout 1; wait 500ms; kill 2; wait 500ms; revive 2; wait 500ms; x=1; wait 1s; x=2; wait 7s',
  { nodes: 3 },
);
const live = new Timeline(played.config, { maxEvents: 500, maxArchivedEvents: 20 });
live.append(played.timeline.slice());
const timeline = finishSteps(readWhole(live));
const heldUs = live.archive.start.view.atUs;
const sentence = describeMissingTime({ missingUntilUs: heldUs }) ?? '';

function findMissing(format: FormatName, filter: ExportFilter = {}): number | undefined {
  const prepared = prepareExport(timeline, { format, filter, seed: 0 });
  if ('error' in prepared) throw new Error(prepared.error);
  return prepared.missingUntilUs;
}

const write = (format: FormatName): string =>
  Array.from(exportTimeline(timeline, { format, seed: 0 }), ({ text }) => text).join('');

it.each(formatNames)('an export as %s knows which part of the chosen time even the archive has dropped', (format) => {
  const { isState = false, isHistory = false, hasOneNode = false } = formatOf(format);
  expect(heldUs).toBeGreaterThan(1_000_000);
  expect(findMissing(format)).toBe(isState ? undefined : heldUs);
  if (!hasOneNode) expect(findMissing(format, { toUs: 500_000 })).toBe(heldUs);
  expect(findMissing(format, { fromUs: heldUs + 1 })).toBe(isHistory ? heldUs : undefined);
});

it.each(['mermaid', 'chrome'] as const)('a file of the format %s names the missing time', (format) => {
  expect(sentence).toMatch(/^The first \d\.\d+ s are missing/);
  expect(write(format)).toContain(sentence);
});

it('the title of a report claims nothing about the missing time, also after a detour through a file', async () => {
  const title = /^# From \d\.\d\d s on, no node failed\b/;
  expect(write('markdown')).toMatch(title);
  expect(write('markdown')).toContain('no node failed, and no write in this report was lost\n');
  expect((await runInProcess(['export', '-', '--format=markdown'], write('ndjson'))).out).toMatch(title);
});

it('check says that its verdict on such a file covers only a part', async () => {
  expect((await runInProcess(['check', '-'], write('ndjson'))).out).toContain('covers only a part of that run');
  const { out } = await runInProcess(['check', '-', '--json'], write('ndjson'));
  expect(JSON.parse(out)).toMatchObject({ valid: true, isPartial: true });
});

it.each([
  ['markdown', {}],
  ['jepsen', {}],
  ['csv', { fromUs: 100_000 }],
] as const)('an export as %s keeps the events that the timeline drops while it is written', (format, filter) => {
  const events = played.timeline.slice();
  const half = Math.floor(events.length / 2);
  const writeWhile = (later: typeof events): string => {
    const growing = new Timeline(played.config, { maxEvents: half });
    growing.append(events.slice(0, half));
    const request = { format, filter: { ...filter, toUs: growing.view.atUs - 1 }, seed: 0 };
    const read = finishSteps(readForExport(growing, request));
    growing.append(later);
    expect(growing.first > 0).toBe(later.length > 0);
    const prepared = prepareExport(read, request);
    return 'error' in prepared ? prepared.error : Array.from(prepared.pieces, ({ text }) => text).join('');
  };
  expect(writeWhile(events.slice(half))).toBe(writeWhile([]));
});

it('a report counts the heartbeats that it leaves out only if it has seen them all', () => {
  const report = (filter: ExportFilter): string =>
    Array.from(exportTimeline(live, { format: 'html', seed: 0, filter }), ({ text }) => text).join('');
  expect(report({})).toContain('Left out: the events of heartbeats and timers.');
  expect(report({ fromUs: live.view.atUs - 200_000 })).toMatch(/Left out: \d+ events of heartbeats/);
});

it('late events are put in order in several steps, between which a page can answer its nodes', () => {
  const late = new Timeline(played.config);
  late.append(played.timeline.slice().map((timed, place) => (place === 99 ? { ...timed, happenedUs: 0 } : timed)));
  expect([...restoreOwnTimes(late)].length).toBeGreaterThan(1);
});
