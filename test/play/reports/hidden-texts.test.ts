import { expect, it } from 'vitest';
import { readFile } from '../../../src/core/check/read-file.ts';
import type { Trace } from '../../../src/core/check/traces/trace.ts';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import type { ExportFilter } from '../../../src/core/timeline/export/excerpt.ts';
import { exportTimeline, type FormatName } from '../../../src/play/reports/formats.ts';
import { runInProcess } from '../../cli/run-in-process.ts';
import { narrateEvents, narrateSteps } from '../../support/narrated.ts';

const LONG = `${'a'.repeat(300)}-end`;
const played = narrateSteps(
  `timeout 1; wait 500ms; set db/password hunter2; set pin 2; wait 500ms; set x shown; set long ${LONG}; wait 500ms`,
  { nodes: 3 },
);
const afterSecrets = { fromUs: 990_000 };

function write(events: readonly TimelineEvent[], filter: ExportFilter = {}, format: FormatName = 'html'): string {
  const { timeline } = narrateEvents(events, played.config, played.shownUs);
  const pieces = exportTimeline(timeline, { format, seed: 0, provenance: { origin: 'real' }, filter });
  return Array.from(pieces, ({ text }) => text).join('');
}

function open(text: string): Trace {
  const read = readFile(new TextEncoder().encode(text));
  if (read.type !== 'trace') throw new Error('error' in read ? read.error : read.type);
  return read.trace;
}

const events = played.timeline.slice();
/** A page that attaches after the first two writes learns of them only from state reports. */
const attached = open(write(events, afterSecrets, 'ndjson')).events;

it.each([
  ['were written before the page attached', () => write(attached)],
  ['were written before the chosen time', () => write(events, afterSecrets)],
  ['a filter hides', () => write(events, { kinds: ['election'] })],
])('the report of a real cluster holds no keys and values that %s', (_, report) => {
  const trace = open(report());
  expect(JSON.stringify(trace.events)).not.toMatch(/db\/password|hunter2|"pin"|"2"|a-end/);
  expect(trace.remark).toContain('are replaced by placeholders');
});

it('it keeps those that it lists in full, and gives equal texts equal placeholders on all nodes', () => {
  const { nodes } = narrateEvents(open(write(attached)).events, played.config, played.shownUs).timeline.view;
  const stores = Object.values(nodes).map(({ store }) => [...store]);
  expect(stores).toEqual(
    Array.from({ length: 3 }, () => [
      ['<hidden 1>', '<hidden 2>'],
      ['<hidden 3>', '<hidden 4>'],
      ['x', 'shown'],
      ['long', '<hidden 5>'],
    ]),
  );
});

it('NDJSON keeps all keys and values', () => {
  expect(write(attached, {}, 'ndjson')).toContain('hunter2');
});

function changeEffectOnN2(value: string): readonly TimelineEvent[] {
  return events.map((timed) => {
    const { actor, event } = timed;
    if (actor !== 'n2' || event.type !== 'applied' || event.change?.key !== 'pin') return timed;
    return { ...timed, event: { ...event, change: { key: 'pin', value } } };
  });
}

it.each([
  ['2', 0],
  ['3', 1],
])('check gives the report the verdict of its timeline if n2 applies the hidden value %s', async (value, code) => {
  const report = write(changeEffectOnN2(value), { kinds: ['election'] });
  expect((await runInProcess(['check', '-'], report)).code).toBe(code);
});

it('a hidden text gets no placeholder that the report shows as a value', () => {
  const shown = changeEffectOnN2('<hidden 1>');
  const opened = JSON.stringify(open(write(shown, { actors: ['n2'] })).events);
  expect(opened.match(/<hidden 1>/g)).toHaveLength(1);
  expect(opened).toContain('<hidden 2>');
});

it('the commands of etcd are hidden, which have key and value in one string', () => {
  const entry = { type: 'command', index: 9, term: 1, command: '/registry/secret=hunter2' } as const;
  const appended = { type: 'entries-appended', entries: [entry], from: undefined } as const;
  const report = write([...attached, { atUs: played.shownUs, actor: 'n1', event: appended }], { kinds: ['election'] });
  expect(JSON.stringify(open(report).events)).not.toContain('registry');
});
