import { expect, it } from 'vitest';
import { readFile } from '../../../src/core/check/read-file.ts';
import type { Trace } from '../../../src/core/check/traces/trace.ts';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import type { ExportFilter } from '../../../src/core/timeline/export/excerpt.ts';
import { readOpenedFile } from '../../../src/play/control/files/open-file.ts';
import { type FormatName, exportTimeline } from '../../../src/play/reports/formats.ts';
import { runInProcess } from '../../cli/run-in-process.ts';
import { narrateEvents, narrateSteps } from '../../support/narrated.ts';

const played = narrateSteps('timeout 1; wait 500ms; set x "ä --> <b>"; kill 1; wait 1s', { nodes: 3 });
const provenance = { origin: 'real', deviceNames: { n1: 'lectern', n2: 'ada', n3: 'bob', n9: 'earlier' } } as const;

function write(format: FormatName, filter: ExportFilter = {}, more: readonly Omit<TimelineEvent, 'atUs'>[] = []) {
  const events = [...played.timeline.slice(), ...more.map((one) => ({ ...one, atUs: played.shownUs }))];
  const { timeline } = narrateEvents(events, played.config, played.shownUs);
  const pieces = [...exportTimeline(timeline, { format, seed: 0, provenance, filter })];
  return { text: pieces.map(({ text }) => text).join(''), remark: pieces.at(-1)?.remark };
}

function open(text: string): Trace {
  const read = readFile(new TextEncoder().encode(text));
  if (read.type !== 'trace') throw new Error('error' in read ? read.error : read.type);
  return read.trace;
}

it.each<ExportFilter>([{}, { fromUs: 400_000, toUs: 900_000 }])(
  'the HTML report of a real cluster opens as its timeline, whichever events it lists: %j',
  (range) => {
    const { text } = write('html', { ...range, actors: ['n2'], kinds: ['election'] });
    // hidden-texts.test.ts is about keys and values.
    const outline = ({ events, ...trace }: Trace): object => ({
      ...trace,
      remark: '',
      events: JSON.stringify(events).replaceAll(/"(?:x|ä --> <b>|<hidden \d>)"/g, '""'),
    });
    for (const saved of [text, text.replaceAll('\n', '\r\n')]) {
      expect(outline(open(saved))).toEqual(outline(open(write('ndjson', range).text)));
    }
  },
);

it('the page opens it, and check finds a violation in it', async () => {
  const { text } = write('html');
  expect(await readOpenedFile(new File([text], 'report.html'))).toHaveProperty('recorded');
  expect((await runInProcess(['check', '-'], text)).code).toBe(0);
  const rivals = played.timeline
    .slice()
    .filter(({ event }) => event.type === 'became-leader')
    .slice(0, 1);
  const broken = write(
    'html',
    {},
    rivals.map(({ event }) => ({ actor: 'n2', event })),
  );
  expect((await runInProcess(['check', '-'], broken.text)).code).toBe(1);
});

it('a report whose events are cut off or changed is refused, and a second report is named', () => {
  const { text } = write('html');
  const changed = text.replace(/\S(?=\S{2} -->)/, (letter) => (letter === 'A' ? 'B' : 'A'));
  for (const damaged of [text.slice(0, -100), changed]) expect(() => open(damaged)).toThrow('cut off or changed');
  expect(open(text + text).remark).toContain('The file has 2 reports.');
});

it('a report with too many events says what to save instead', () => {
  const action = { type: 'crash', node: 'n1', reason: 'é'.repeat(500_000) } as const;
  const many = Array.from({ length: 64 }, () => ({ actor: 'cluster', event: { type: 'action', action } }) as const);
  const { text, remark = '' } = write('html', { kinds: ['election'] }, many);
  expect(remark).toMatch(/64 MB.*Timeline \(NDJSON\)/);
  expect(text.includes(remark)).toBe(true);
  expect(() => open(text)).toThrow('Timeline (NDJSON)');
});

it('Markdown says that it cannot be opened, in the file and when it is saved', async () => {
  const { out, note } = await runInProcess(['export', '-', '--format=markdown'], write('html').text);
  for (const text of [out, note]) expect(text).toContain('cannot open or check');
});

it('the header lists a device that was removed during the report', () => {
  const { text } = write('markdown', {}, [{ actor: 'n3', event: { type: 'node-left' } }]);
  expect(text).toContain('**Devices:** lectern (n1), ada (n2) and bob (n3).');
});

it.each<ExportFilter>([{ actors: ['n2'] }, { kinds: ['election'] }])(
  'a filtered report says that it holds the other events too: %j',
  (filter) => {
    expect(write('html', filter).remark).toContain('also holds the events that the filter hides');
    expect(write('html').remark).not.toContain('filter');
  },
);
