import { TraceModel } from '@paulirish/trace_engine';
import MarkdownIt from 'markdown-it';
import mermaid from 'mermaid';
import { describe, expect, it } from 'vitest';
import { readHistory } from '../../../src/core/check/history/read-history.ts';
import {
  checkHistory,
  DEFAULT_SEARCH_LIMITS,
} from '../../../src/core/check/linearizability/linearizability-checker.ts';
import { readTrace } from '../../../src/core/check/traces/read-content.ts';
import type { Trace } from '../../../src/core/check/traces/trace.ts';
import { readOpenedFile } from '../../../src/play/control/files/open-file.ts';
import { playRun, Simulator } from '../../../src/core/sim/simulator.ts';
import type { Operation } from '../../../src/core/kv/command.ts';
import type { TimedAction } from '../../../src/core/run/action.ts';
import { describe as describeEvent } from '../../../src/core/timeline/describe/describe.ts';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import type { ExportFilter } from '../../../src/core/timeline/export/excerpt.ts';
import {
  exportTimeline,
  type FormatName,
  clusterFormatNames,
  formatOf,
  MAX_MERMAID_CHARACTERS,
  prepareExport,
} from '../../../src/play/reports/formats.ts';
import { exportRealHtml } from '../../../src/core/timeline/export/remembered-events.ts';
import { MAX_TABLE_EVENTS } from '../../../src/play/reports/html.ts';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import { TERM_HUES } from '../../../src/core/timeline/view/term-hues.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { sampleEvents } from '../../core/timeline/samples.ts';

const config = defaultRunConfig;
const markup = `<script>alert("x")</script>'&amp;`;
/** Texts that end a statement, begin a formula, a line or an event, or are a formula of a spreadsheet. */
const hostile = [markup, 'a # b; c %% d', '$$x$$ <br/>', 'line\nbreak\r\n', '=1+1', 'n1 {"n1":1}', '"]}', '\u2028'];

function request(requestId: string, atUs: number, operation: Operation): TimedAction {
  return { atUs, action: { type: 'request', client: 'c1', requestId, operation } };
}

const events = playRun({
  format: 'whitewater-run',
  version: 2,
  seed: 3,
  config,
  actions: [
    ...hostile.map((text, place) => request(`w${place}`, 900_000 + place, { type: 'set', key: text, value: text })),
    request('r1', 950_000, { type: 'get', key: markup }),
    request('r2', 1_050_000, { type: 'compare-and-set', key: markup, expected: 'other', value: 'new' }),
    { atUs: 1_100_000, action: { type: 'kill', node: 'n1' } },
    request('r3', 1_150_000, { type: 'get', key: markup, mode: 'stale' }),
    { atUs: 1_500_000, action: { type: 'revive', node: 'n1' } },
  ],
  untilUs: 2_000_000,
});

function timelineOf(all: readonly TimelineEvent[], maxEvents?: number): Timeline {
  const timeline = new Timeline(config, maxEvents === undefined ? {} : { maxEvents });
  timeline.append(all);
  return timeline;
}

const timeline = timelineOf(events);

function timelineWriting(value: string): Timeline {
  const actions = [request('w', 900_000, { type: 'set', key: 'k', value })];
  return timelineOf(playRun({ format: 'whitewater-run', version: 2, seed: 3, config, actions, untilUs: 1_100_000 }));
}

function write(format: FormatName, filter: ExportFilter = {}, from = timeline): string {
  return [...exportTimeline(from, { format, seed: 3, filter })].map(({ text }) => text).join('');
}

function read(text: string): Trace {
  const result = readTrace(text);
  if (result === undefined || 'error' in result) throw new Error(result?.error ?? 'unknown format');
  return result.trace;
}

const asJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

describe('Every export', () => {
  it.each(clusterFormatNames)('comes in pieces and counts its events: %s', (format) => {
    const many = timelineOf(
      Array.from({ length: 2_500 }, (_, atUs) => ({ ...(sampleEvents[0] as TimelineEvent), atUs })),
    );
    const pieces = [...exportTimeline(many, { format, seed: 1 })];
    expect(pieces.length).toBeGreaterThanOrEqual(5);
    expect(pieces.at(-1)?.events).toBe(formatOf(format).isHistory === true ? 0 : 2_500);
  });

  it('does not change while the timeline grows and drops its oldest events', () => {
    const growing = timelineOf(events, events.length + 100);
    const before = write('ndjson', {}, growing);
    const pieces = exportTimeline(growing, { format: 'ndjson', seed: 3 });
    const first = pieces.next().value?.text ?? '';
    growing.append(events.map((event) => ({ ...event, atUs: event.atUs + 2_000_000 })));
    expect(growing.dropped).toBeGreaterThan(0);
    expect(first + [...pieces].map(({ text }) => text).join('')).toBe(before);
  });
});

describe('The NDJSON export', () => {
  it('has a header and one line per event, and is read back as the same events', () => {
    const text = write('ndjson');
    const header = {
      format: 'whitewater-timeline',
      version: 2,
      origin: 'simulator',
      seed: 3,
      config,
      firstIndex: 0,
      dropped: 0,
    };
    expect(JSON.parse(text.split('\n', 1)[0] ?? '')).toEqual(header);
    expect(text.split('\n')).toHaveLength(events.length + 2);
    expect(asJson(read(text).events)).toEqual(asJson(events));
  });

  it('of a later stretch also tells the state before it', () => {
    const fromUs = 1_200_000;
    const opened = timelineOf(read(write('ndjson', { fromUs })).events);
    const statesIn = ({ view }: Timeline): unknown =>
      Object.values(view.nodes).map(({ id, term, role, votedFor, log, commitIndex, store, progress }) => {
        const [machine, values] = [view.world.machines[id]?.status, Object.fromEntries(store)];
        return { id, term, role, votedFor, commitIndex, progress, log: log.toArray(), values, machine };
      });
    expect(statesIn(opened)).toEqual(asJson(statesIn(timeline)));
  });

  it('of some events keeps the colours that the terms had in the run', async () => {
    const run = new Timeline(defaultRunConfig);
    const simulator = new Simulator({ seed: 5, config: defaultRunConfig });
    // Nobody wins, so that there are more terms than colours.
    simulator.act({ type: 'split', groups: [['n1', 'n2'], ['n3', 'n4'], ['n5']] });
    simulator.advance(6_000_000);
    run.append(simulator.takeEvents());
    const { byTerm } = run.view.termHues;
    expect(byTerm.size).toBeGreaterThan(TERM_HUES);
    for (const filter of [{ fromUs: 4_000_000 }, { actors: ['n5'] }]) {
      const content = await readOpenedFile(new File([write('ndjson', filter, run)], 'part.timeline.ndjson'));
      if (!('recorded' in content)) throw new Error('The file is no timeline.');
      let opened: Timeline | undefined;
      content.recorded.subscribe((update) => {
        if (update.type === 'started') opened = update.timeline;
      });
      expect(opened?.view.termHues.byTerm.toJS()).toEqual(byTerm.toJS());
    }
  });

  it('leaves out other kinds, actors and heartbeats, and says so', () => {
    const chosen = read(write('ndjson', { kinds: ['election'], actors: ['n2'], heartbeats: false }));
    expect(new Set(chosen.events.map(({ actor }) => actor))).toEqual(new Set(['n2']));
    expect(new Set(chosen.events.map((event) => describeEvent(event).kind))).toEqual(new Set(['election']));
    expect(chosen.remark).toBe('The file has only chosen events, so the state shown is incomplete.');
    const calm = read(write('ndjson', { heartbeats: false })).events;
    expect(calm.length).toBeLessThan(events.length / 2);
    expect(calm.filter(({ event }) => event.type === 'timer-set')).toEqual([]);
  });
});

describe('The HTML export', () => {
  const page = write('html');
  const rowsIn = (html: string): readonly string[] => html.match(/<tr[^>]*><th scope="row">.*?<\/tr>/gs) ?? [];

  it('has a column for each node and the clients, and with heartbeats one row per event', () => {
    const whole = write('html', { heartbeats: true });
    const columns = [...whole.matchAll(/<th scope="col">(?:<span>)?([^<]*)/g)].map(([, name]) => name);
    const named = ['Event', 'Time (ms)', 'n1', 'n2', 'n3', 'n4', 'n5', 'clients', 'What happened'];
    expect(columns.slice(0, named.length)).toEqual(named);
    expect(rowsIn(whole)).toHaveLength(events.length);
    for (const row of rowsIn(whole)) {
      const spans = [...row.matchAll(/<t[dh](?: colspan="(\d)")?/g)].map(([, span = '1']) => span);
      expect(spans.reduce((sum, span) => sum + Number(span), 0)).toBe(named.length);
    }
    expect(whole).toContain(`Seed 3, ${events.length.toLocaleString('en-US')} events. Times`);
  });

  it('leaves out heartbeats unless they are asked for, and says how many events that were', () => {
    const shown = read(write('ndjson', { heartbeats: false })).events.length;
    expect(rowsIn(page)).toHaveLength(shown);
    const [kept, leftOut] = [shown, events.length - shown].map((count) => count.toLocaleString('en-US'));
    expect(page).toContain(`Seed 3, ${kept} events. Left out: ${leftOut} events of heartbeats and timers.`);
    expect(write('html', { kinds: ['fault'] })).not.toContain('Left out');
  });

  it('names the settings in words', () => {
    expect(page).toContain('5 nodes, election timeout 150 to 300 ms, heartbeat 50 ms, latency 18 ± 6 ms');
    expect(page).not.toContain('electionTimeoutMs');
  });

  it('names the regions in place of the latency that they replace', () => {
    const regions = { nodes: { n1: 'London' }, clients: 'Tokyo' };
    const placed = write('html', {}, new Timeline({ ...config, nodes: 1, regions }));
    expect(placed).toContain('heartbeat 50 ms, n1 in London, the clients in Tokyo, disk');
  });

  it('marks a kill as a fault, but neither a start nor a revival', () => {
    const faults = rowsIn(page).filter((row) => row.startsWith('<tr class="fault"'));
    expect(faults).toEqual([expect.stringContaining('Kill n1')]);
    expect(page).toContain('n1 starts as a follower');
  });

  it('lists very many events as lines of text, and loses none', () => {
    const notes = Array.from({ length: MAX_TABLE_EVENTS + 1 }, (_, atUs) => ({
      atUs,
      actor: 'n1',
      event: { type: 'note', text: `<i>${atUs}` } as const,
    }));
    const long = write('html', {}, timelineOf(notes));
    expect(long.match(/ ms {2}.*&lt;i&gt;\d+/g)).toHaveLength(notes.length);
    expect(long).not.toMatch(/<table|<i>/);
    expect(long.split('</pre>')).toHaveLength(long.split('<pre ').length);
  });

  it('closes every table of a long timeline', () => {
    const whole = write('html', { heartbeats: true });
    const count = (tag: string): number => whole.split(tag).length - 1;
    expect(count('<table>')).toBeGreaterThan(1);
    for (const tag of ['table', 'details', 'article']) expect(count(`</${tag}>`)).toBe(count(`<${tag}>`));
  });

  it('escapes all texts from the run', () => {
    expect(page).toContain('&lt;script&gt;alert(');
    expect(page.replaceAll('</script', '')).not.toContain('<script');
    const tags = new Set([...page.matchAll(/<\/?([a-z!]+)/g)].map(([, tag]) => tag));
    const head = ['!doctype', 'html', 'head', 'meta', 'title', 'style', 'body'];
    const table = ['header', 'section', 'table', 'h', 'p', 'thead', 'tbody', 'tr', 'th', 'td', 'small'];
    const lanes = ['span', 'mark', 'i'];
    const story = [
      'div',
      'dl',
      'dt',
      'dd',
      'article',
      'details',
      'summary',
      'code',
      'footer',
      'figure',
      'figcaption',
      'em',
    ];
    const drawing = ['svg', 'g', 'line', 'rect', 'ellipse', 'text', 'path'];
    expect(tags).toEqual(new Set([...head, ...table, ...lanes, ...story, ...drawing]));
    // A text from the run cannot end an attribute early.
    for (const [, title] of page.matchAll(/ title="([^"]*)"/g)) expect(title).not.toMatch(/[<>]/);
  });

  it('is self-contained: it has no scripts, links or images', () => {
    expect(page).not.toMatch(/<script|<link|<img|<iframe|\ssrc=|\shref=|@import|url\(/);
    expect(page).toContain('prefers-color-scheme: dark');
  });

  it('says how many earlier events are missing', () => {
    const late = new Timeline(config, { maxEvents: 500, maxArchivedEvents: 10 });
    late.append(events);
    const dropped = late.archive.start.index.toLocaleString('en-US');
    expect(write('html', {}, late)).toContain(`The first ${dropped} events were dropped.`);
  });

  it('of a real cluster has one column per node, and the nodes’ own times', () => {
    const at = (atUs: number, actor: string): TimelineEvent => ({ ...(sampleEvents[0] as TimelineEvent), atUs, actor });
    const merged = [at(3, 'n1'), at(9, 'n1'), at(5, 'n2')];
    const real = [...exportRealHtml(['n1', 'n2'], merged, (atUs) => `<${atUs}>`)].join('');
    const rows = [...real.matchAll(/<tr[^>]*><th scope="row">\d+<\/th><th>(.*?)<\/th>/g)];
    expect(rows.map(([, time]) => time)).toEqual(['&lt;3&gt;', '&lt;5&gt;', '&lt;9&gt;']);
    expect(real).toContain('The last 3 events of n1, n2.');
    expect(real).not.toContain('Seed');
  });
});

describe('The Markdown export', () => {
  const text = write('markdown');
  const withoutFences = text.replaceAll(/^```.*?^```$/gms, '');

  it('tells the episodes of the HTML page', () => {
    const titles = [...write('html').matchAll(/<h2><span class="number">(\d+)/g)].map(([, number]) => number);
    expect(titles.length).toBeGreaterThan(2);
    expect([...text.matchAll(/^## (\d+)\./gm)].map(([, number]) => number)).toEqual(titles);
  });

  it('has a diagram that Mermaid reads', async () => {
    const [, diagram = ''] = /^```mermaid\n(.*?)^```$/ms.exec(text) ?? [];
    expect(diagram).toMatch(/down :crit, done, 1970-01-01T00:00:01.100, 1970-01-01T00:00:01.500/);
    expect(await mermaid.parse(diagram)).toMatchObject({ diagramType: 'gantt' });
  });

  it('keeps the texts of the run as text', () => {
    const written = timelineOf(events.filter(({ atUs }) => atUs < 1_100_000));
    for (const one of [withoutFences, write('markdown', {}, written).replaceAll(/^```.*?^```$/gms, '')]) {
      expect(one.replaceAll(/<\/?(?:details|summary|span)>/g, '')).not.toMatch(/(?<!\\)[<$]/);
    }
    expect(withoutFences).toContain('\\<script');
  });

  it.each([
    ['#12', '#\u200B12'],
    ['a/b#1', 'a/b#\u200B1'],
    ['gh-12', 'gh-\u200B12'],
    ['@me', '@\u200Bme'],
    [':+1::a_b:', '<span>:</span>+1:<span>:</span>a_b:'],
    ['user:42:name', 'user<span>:</span>42:name'],
    ['$x$', '<span>$</span>x<span>$</span>'],
    ['a:b #c', 'a:b #c'],
  ])('keeps %s from GitHub’s filters, which read the rendered text', (value, rendered) => {
    const html = new MarkdownIt({ html: true }).render(write('markdown', {}, timelineWriting(value)));
    expect(html.replaceAll(/<pre>.*?<\/pre>/gs, '')).toContain(rendered);
  });

  it('fits into an issue, and counts the events that it leaves out', () => {
    const long = write('markdown', { heartbeats: true });
    const listed = long.match(/^ *\d+\.\d{3} ms /gm)?.length ?? 0;
    const counted = [...long.matchAll(/^([\d,]+) more events? did not fit/gm)].map(([, count = '']) => count);
    expect(long.length).toBeLessThanOrEqual(65_536);
    expect(long.length).toBeGreaterThan(60_000);
    expect(counted.reduce((sum, count) => sum + Number(count.replace(',', '')), listed)).toBe(events.length);
  });
});

describe('The CSV export', () => {
  it('does not call the first start of a node a fault', () => {
    const kinds = [...write('csv').matchAll(/,n1,(\w+),started,/g)].map(([, kind]) => kind);
    expect(kinds).toEqual(['election', 'fault']);
  });

  it('has the term, the peer and the log index after the text', () => {
    const text = write('csv');
    expect(text).toMatch(/^index,time_us,actor,kind,type,text,term,peer,log_index,request,outcome,latency_us\r\n/);
    expect(text).toMatch(/,vote-cast,n\d votes for (n\d) in term (\d),\2,\1,,,,\r\n/);
    expect(text).toMatch(/,commit-advanced,.*,\d,,1,,,\r\n/);
    expect(text).toMatch(/,message-received,.*,\d,n\d,1,,,\r\n/);
    expect(text).toMatch(/,request-ended,.*,,,2,w\d,committed,\d+\r\n/);
  });

  it('has the same fields in every row, whatever the texts contain, and no formulas', () => {
    const text = write('csv', { heartbeats: true });
    const rows = [...text.matchAll(/((?:"(?:[^"]|"")*"|[^",\r\n]*)(?:,(?:"(?:[^"]|"")*"|[^",\r\n]*))*)\r\n/g)];
    expect(rows.map(([row]) => row).join('')).toBe(text);
    expect(rows).toHaveLength(events.length + 1);
    for (const [, row = ''] of rows) {
      const cells = [...`${row},`.matchAll(/("(?:[^"]|"")*"|[^",]*),/g)].map(([, cell = '']) => cell);
      expect(cells).toHaveLength(12);
      for (const cell of cells) expect(cell).not.toMatch(/^"?[=+@]/);
    }
  });

  const writeNote = (text: string): string =>
    write('csv', {}, timelineOf([{ atUs: 1, actor: 'n1', event: { type: 'note', text } }]));

  it.each([';', '|'])('has no formulas for a spreadsheet that splits at %j', (separator) => {
    const csv = writeNote(['a', '=1+1', '+1', '-1', '@A1', ' =1', '"=1', 'b'].join(separator));
    const cells = csv.split(separator);
    expect(cells.length).toBeGreaterThan(7);
    for (const cell of cells) expect(cell).not.toMatch(/^[ "]*[=+\-@]/);
  });

  it.each(['＝', '＋', '－', '＠'])('treats the full-width %s as the start of a formula', (sign) => {
    expect(writeNote(`a;${sign}1`)).toContain(`a;'${sign}1`);
    expect(writeNote(`a ${sign}1`)).toContain(`a ${sign}1",`);
  });

  it('quotes a cell with a further separator, and changes only text that starts a formula', () => {
    expect(writeNote('a;=1+1;b')).toMatch(/,"[^"]*a;'=1\+1;b",\d*,,,,,\r\n$/);
    expect(writeNote('a =1; b-c')).toMatch(/,"[^"']*a =1; b-c",\d*,,,,,\r\n$/);
  });
});

/** Reads a chosen file as ShiViz does, and refuses what it refuses (commit of November 2021). */
function parseShiviz(
  text: string,
): readonly { readonly event: string; readonly host: string; readonly clock: object }[] {
  const [expression, delimiter] = text.split('\n', 2);
  expect({ expression, delimiter }).toEqual({ expression: '', delimiter: '' });
  const parsed = [...text.matchAll(/(?<event>.*)\n(?<host>\S*) (?<clock>\{.*\})/g)].map(({ groups }) => ({
    event: groups?.['event'] ?? '',
    host: groups?.['host'] ?? '',
    clock: JSON.parse(groups?.['clock'] ?? '') as Record<string, number>,
  }));
  const counts = new Map<string, number>();
  for (const { event, host, clock } of parsed) {
    expect(event).not.toBe('');
    const count = (counts.get(host) ?? 0) + 1;
    expect(clock[host]).toBe(count);
    counts.set(host, count);
  }
  for (const { clock } of parsed) {
    for (const [host, count] of Object.entries(clock)) expect(count).toBeLessThanOrEqual(counts.get(host) ?? 0);
  }
  return parsed;
}

describe('The ShiViz export', () => {
  it.each<ExportFilter>([
    {},
    { heartbeats: true },
    { kinds: ['election'] },
    { actors: ['n2', 'n4'] },
    { fromUs: 1_000_000 },
  ])('has clocks without gaps, and all chosen events: %j', (filter) => {
    const pieces = [...exportTimeline(timeline, { format: 'shiviz', seed: 3, filter })];
    const parsed = parseShiviz(pieces.map(({ text }) => text).join(''));
    expect(parsed.length).toBeGreaterThan(5);
    expect(parsed).toHaveLength(pieces.at(-1)?.events ?? 0);
  });

  it('is read back as the same events, also without the two empty lines at its start', () => {
    const text = write('shiviz');
    expect(read(text).events.length).toBeGreaterThan(100);
    expect(read(text).events).toEqual(read(text.slice(2)).events);
  });

  it('keeps a text that looks like a clock apart from the clocks', () => {
    const note: TimelineEvent = { atUs: 1, actor: 'n1', event: { type: 'note', text: '{"n1":9}' } };
    expect(parseShiviz(write('shiviz', { kinds: ['note'] }, timelineOf([note, note])))).toHaveLength(2);
  });

  it('passes on what a sender knew, so a vote follows its request', () => {
    const parsed = parseShiviz(write('shiviz', { kinds: ['election'] }));
    const vote = parsed.find(({ event }) => / votes for n\d/.test(event));
    const [, candidate = ''] = /votes for (n\d)/.exec(vote?.event ?? '') ?? [];
    expect(vote?.clock).toHaveProperty(candidate);
  });
});

describe('The Chrome trace', () => {
  interface Slice {
    readonly ph: string;
    readonly pid: number;
    readonly tid: number;
    readonly ts: number;
    readonly dur: number;
    readonly name: string;
    readonly args: { readonly text?: string; readonly index?: number; readonly term?: number };
  }
  const slices = (JSON.parse(write('chrome', { heartbeats: true })) as { readonly traceEvents: readonly Slice[] })
    .traceEvents;

  it('has an arrow for each message that arrived, from its sender to its receiver, in Chrome’s own parser', async () => {
    const model = TraceModel.Model.createWithAllHandlers();
    await model.parse(slices as unknown as Parameters<typeof model.parse>[0]);
    const flows = (model.parsedTrace()?.data.Flows.flows ?? []) as unknown as readonly (readonly Slice[])[];
    const sent = new Map(
      events.flatMap(({ event }, index) => (event.type === 'message-sent' ? [[event.messageId, index]] : [])),
    );
    const expected = events.flatMap(({ event }, index) =>
      event.type === 'message-received' ? [`${sent.get(event.messageId)} to ${index}`] : [],
    );
    expect(flows.map(([from, to]) => `${from?.args.index} to ${to?.args.index}`).sort()).toEqual(expected.sort());
  });

  it('has only slices that nest, numbers for all ids, and no time below 0', () => {
    const ends = new Map<string, number>();
    const inOrder = slices.filter(({ ph }) => ph === 'X').sort((one, other) => one.ts - other.ts);
    for (const { pid, tid, ts, dur } of inOrder) {
      expect([pid, tid, ts, dur].every((value) => typeof value === 'number' && value >= 0)).toBe(true);
      const thread = `${pid} ${tid}`;
      expect(ts).toBeGreaterThanOrEqual(ends.get(thread) ?? 0);
      ends.set(thread, ts + dur);
    }
    for (const { ph, ...event } of slices) {
      if (ph === 's' || ph === 'f') expect(typeof (event as { id?: unknown }).id).toBe('number');
    }
  });

  it('counts the terms and commit indexes of each node', () => {
    const terms = slices.flatMap(({ ph, args }) => (ph === 'C' && args.term !== undefined ? [args.term] : []));
    expect(Math.max(...terms)).toBe(Math.max(...Object.values(timeline.view.nodes).map(({ term }) => term)));
  });
});

describe('The Mermaid export', () => {
  const entities: Readonly<Record<string, string>> = {
    '&lt;': '<',
    '&gt;': '>',
    '&quot;': '"',
    '&#39;': "'",
    '&amp;': '&',
  };
  /** The texts that Mermaid draws, without the names of the participants. */
  const draw = async (text: string): Promise<readonly string[]> => {
    const { svg } = await mermaid.render('drawn', text);
    return [...svg.matchAll(/<text[^>]*>(.*?)<\/text>/gs)]
      .map(([, label = '']) =>
        label.replaceAll(/<[^>]*>/g, '').replaceAll(/&[^;]+;/g, (entity) => entities[entity] ?? entity),
      )
      .filter((label) => !/^[nc]\d$/.test(label));
  };

  it('has one arrow per message and one note per other event, with their whole texts', async () => {
    const filter: ExportFilter = { kinds: ['election', 'client', 'fault'], fromUs: 800_000, toUs: 1_300_000 };
    const expected = events.filter(
      ({ atUs, event }) =>
        atUs >= 800_000 && atUs <= 1_300_000 && filter.kinds?.includes(describeEvent({ atUs, actor: '', event }).kind),
    );
    const texts = await draw(write('mermaid', filter));
    expect(texts).toHaveLength(expected.length);
    for (const text of ['a # b; c %% d', '$$x$$ <br/>', '<script>alert(', String.raw`line\nbreak\r\n`]) {
      expect(
        texts.some((one) => one.includes(text)),
        text,
      ).toBe(true);
    }
  });

  it.each(['style:#f00', 'classDef a:<b', 'ﬂ°lt¶ß'])('keeps %s from the replacements of Mermaid 11', async (text) => {
    const diagram = write('mermaid', { kinds: ['client'] }, timelineWriting(text));
    // The patterns of its encodeEntities and decodeEntities. GitHub can run an older Mermaid than these tests.
    expect(diagram).not.toMatch(/(?:style|classDef).*:\S*#.*;|ﬂ°|¶ß/);
    expect((await draw(diagram)).join('\n')).toContain(text);
  });

  it('keeps a reason with line breaks in one line, as the ShiViz export does', async () => {
    const action = { type: 'crash', node: 'n2', reason: 'Disk failed.\r\nSee the log.' } as const;
    const run = { format: 'whitewater-run', version: 2, seed: 3, config, untilUs: 2_000 } as const;
    const crashed = timelineOf(playRun({ ...run, actions: [{ atUs: 1_000, action }] }));
    expect((await draw(write('mermaid', {}, crashed))).join('\n')).toContain('Disk failed. See the log');
    expect(write('shiviz', {}, crashed)).toContain('Disk failed. See the log');
  });

  it('stays below the length that Mermaid draws, and says what is left out', async () => {
    const text = write('mermaid', { kinds: ['message', 'replication', 'store', 'disk', 'timer'], heartbeats: true });
    expect(text.length).toBeLessThanOrEqual(MAX_MERMAID_CHARACTERS);
    expect(text.length).toBeGreaterThan(MAX_MERMAID_CHARACTERS * 0.95);
    expect(text.trimEnd().split('\n').at(-1)).toMatch(
      /: [\d,]+ further events left out, because Mermaid draws no longer diagram$/,
    );
    expect(await mermaid.parse(text)).toMatchObject({ diagramType: 'sequence' });
  });
});

describe('The client history', () => {
  const text = write('jepsen');

  it('is read by whitewater check and is linearizable', () => {
    const result = readHistory(text, { model: undefined, initial: undefined, fail: 'no-effect' });
    if ('error' in result) throw new Error(result.error);
    const { operations, initial } = result.history;
    // All requests but the stale read.
    expect(operations).toHaveLength(hostile.length + 2);
    expect(checkHistory(operations, { initial, limits: DEFAULT_SEARCH_LIMITS }).type).toBe('linearizable');
    expect(text).toContain('; 1 stale reads are left out');
  });

  it('follows the conventions of Jepsen: processes with one operation at a time, indexes and nanoseconds', () => {
    const open = new Set<string>();
    const lines = text.split('\n').filter((line) => line.startsWith('{'));
    for (const [position, line] of lines.entries()) {
      const [, index, time, process = '', type] =
        /^\{:index (\d+), :time (\d+), :process (\d+), :type (:\w+), :f :\w+, :value \["/.exec(line) ?? [];
      expect(Number(index)).toBe(position);
      expect(Number(time)).toBeGreaterThanOrEqual(900_000_000);
      expect(open.has(process)).toBe(type !== ':invoke');
      if (type === ':invoke') open.add(process);
      else open.delete(process);
    }
    expect(text).toContain(':type :fail, :f :cas, ');
  });

  it('contains the requests before the chosen time, because a checker needs them', () => {
    expect(write('jepsen', { fromUs: 1_900_000 })).toBe(text);
  });
});

describe('The history of one key', () => {
  const operations: readonly Operation[] = [
    { type: 'set', key: 'x', value: '1' },
    { type: 'compare-and-set', key: 'x', expected: '1', value: '2' },
    { type: 'get', key: 'x' },
    { type: 'set', key: 'y', value: '7' },
    { type: 'delete', key: 'x' },
    { type: 'get', key: 'x' },
    ...Array.from({ length: 6 }, (): Operation => ({ type: 'append', key: 'y', value: '8' })),
  ];
  const actions = operations.map((operation, place) => request(`r${place}`, 900_000 + place * 200_000, operation));
  const run = timelineOf(
    playRun({ format: 'whitewater-run', version: 2, seed: 3, config, actions, untilUs: 3_200_000 }),
  );
  const prepare = (filter: ExportFilter): unknown => prepareExport(run, { format: 'knossos', seed: 3, filter });
  const succeeded = (text: string): readonly string[] => text.match(/(?<=:type :ok, ).*(?=\})/g) ?? [];

  it('has the plain values of the busiest key without appends, and a write of nil for a delete', () => {
    expect(succeeded(write('knossos', {}, run))).toEqual([
      ':f :write, :value "1"',
      ':f :cas, :value ["1" "2"]',
      ':f :read, :value "2"',
      ':f :write, :value nil',
      ':f :read, :value nil',
    ]);
    expect(prepare({})).toMatchObject({
      remark:
        'This is the history of the key x, without 1 other key. A register has no delete, so each is a write of nil.',
    });
  });

  it('is a linearizable register for whitewater check', () => {
    const result = readHistory(write('knossos', {}, run), { model: undefined, initial: undefined, fail: 'no-effect' });
    if ('error' in result) throw new Error(result.error);
    const { model, operations: all, initial } = result.history;
    expect({ model, count: all.length }).toEqual({ model: 'register', count: 5 });
    expect(checkHistory(all, { initial, limits: DEFAULT_SEARCH_LIMITS }).type).toBe('linearizable');
  });

  it('refuses a key with an append before the chosen end, and a key without requests', () => {
    expect(prepare({ key: 'y' })).toEqual({
      error:
        'A register cannot express an append, and the key y has one at 2100 ms. Choose another key or an earlier end, or export the client history of all keys.',
    });
    expect(succeeded(write('knossos', { key: 'y', toUs: 2_000_000 }, run))).toEqual([':f :write, :value "7"']);
    expect(prepare({ key: 'z' })).toEqual({ error: 'No request has the key z.' });
  });
});
