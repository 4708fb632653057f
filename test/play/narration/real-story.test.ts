import { expect, it } from 'vitest';
import { invariantNames } from '../../../src/core/check/invariants/invariant-catalog.ts';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import type { Action } from '../../../src/core/run/action.ts';
import { parseBoxLine } from '../../../src/play/control/commands/typed-line.ts';
import { captionOf } from '../../../src/play/narration/moment/caption.ts';
import { headlineOf } from '../../../src/play/narration/moment/headline.ts';
import type { Narrated } from '../../../src/play/narration/narrated.ts';
import { exportTimeline } from '../../../src/play/reports/formats.ts';
import { narrateEvents, narrateSteps } from '../../support/narrated.ts';

const deviceNames = { n1: 'lectern', n2: 'ada', n3: 'Blue phone' };
const play = (steps: string) => narrateSteps(`timeout 1; wait 500ms; ${steps}`, { nodes: 3, preVote: true });

type Recorder = (action: Action) => TimelineEvent['event'] | undefined;

/** A report in which `record` has replaced each action of the steps. */
function writeReport(steps: string, record: Recorder): string {
  const { timeline, config, shownUs } = play(steps);
  const events = timeline.slice().flatMap((timed) => {
    const event = timed.event.type === 'action' && timed.atUs > 0 ? record(timed.event.action) : timed.event;
    return event === undefined ? [] : [{ ...timed, event }];
  });
  const pieces = exportTimeline(narrateEvents(events, config, shownUs).timeline, {
    format: 'markdown',
    seed: 0,
    provenance: { origin: 'real', deviceNames },
    filter: { fromUs: 400_000 },
  });
  return [...pieces].map((piece) => piece.text).join('');
}

/** The first title is that of the whole report. */
function listTitles(steps: string, record: Recorder): readonly string[] {
  const text = writeReport(steps, record);
  return [...text.matchAll(/^(?:#|## \d+\.) (.*)$/gm)].map(([, title = '']) => title).filter((_, at) => at !== 1);
}

const asIsolation = (action: Action) =>
  ({ type: 'action', action, command: { id: 'a', action: { type: 'isolate', node: 'n2' } } }) as const;

it('tells the parts of one command as one episode and one fault', () => {
  expect(listTitles('cut 1 2; wait 50ms; cut 2 3; wait 50ms', asIsolation)).toEqual([
    'A node was cut off',
    'ada (n2) is cut off',
  ]);
});

it('does not tell a command as done if a running node has not done its part', () => {
  expect(listTitles('cut 1 2; wait 50ms', asIsolation)).toEqual([
    'The link between n1 and n2 was cut',
    'The link between lectern (n1) and ada (n2) is cut',
  ]);
});

it('gives each change of members a title, although no action shows it', () => {
  const steps = 'demote 3; wait 300ms; promote 3; wait 300ms; remove 2; wait 300ms; add 2; wait 900ms';
  expect(listTitles(steps, () => undefined).slice(1)).toEqual([
    'Blue phone (n3) becomes a learner',
    'Blue phone (n3) becomes a voter',
    'ada (n2) is removed',
    'ada (n2) joins as a voter',
  ]);
});

it('tells a change of members and the actions around it apart, however many episodes there are', () => {
  const steps = `snapshot 2; wait 300ms; demote 3; wait 300ms; pause 3${'; wait 10ms; snapshot 1'.repeat(16)}`;
  const titles = listTitles(steps, (action) =>
    action.type === 'change-membership' ? undefined : { type: 'action', action },
  );
  expect(titles.slice(1, 4)).toEqual([
    'Take a snapshot on n2',
    'Blue phone (n3) becomes a learner',
    'Blue phone (n3) is paused',
  ]);
});

it.each([
  ['snapshot 1', 'Take a snapshot on n1', undefined],
  [
    'snapshot 1; snapshot 3; pause 3',
    'Pause n3, and 2 more actions',
    'The actions were: take a snapshot on n1; take a snapshot on n3; pause n3.',
  ],
])('counts lost and regained contact as no actions beside “%s”', (steps, title, list) => {
  const all = `${steps}; kill 2; wait 1ms; revive 2; wait 50ms`;
  const record: Recorder = (action) => ({
    type: 'action',
    action: action.type === 'kill' ? { type: 'crash', node: 'n2', reason: 'Silent.', isUnreachable: true } : action,
  });
  expect(listTitles(all, record).slice(1)).toEqual([title]);
  expect(/The actions were: [^.]*\./.exec(writeReport(all, record))?.[0]).toBe(list);
});

it('titles a pulled cable during Slow motion by its new leader', () => {
  const titles = listTitles('latency 20; wait 100ms; pause 1; wait 2000ms; kill 1; wait 100ms', (action) => {
    if (action.type === 'set-links') return { type: 'action', action, command: { id: 's', action, slowMotion: 'on' } };
    if (action.type !== 'kill') return undefined;
    return { type: 'action', action: { type: 'crash', node: 'n1', reason: 'Silent.', isUnreachable: true } };
  });
  expect(titles).toEqual([
    'A leader was elected',
    'Slow motion begins',
    expect.stringMatching(/^lectern \(n1\) becomes unreachable; .* takes over$/),
  ]);
});

it('tells a change of address as one restart, and not as a kill', () => {
  const command = { id: 'm', action: { type: 'restart', node: 'n2' }, isNewAddress: true } as const;
  const titles = listTitles('kill 2; wait 50ms; revive 2; wait 50ms', (action) => ({
    type: 'action',
    action,
    command,
  }));
  expect(titles.slice(1)).toEqual(['ada (n2) restarts at a new address']);
  expect(titles[0]).not.toContain('killed');
});

it('calls the nodes of a reopened report by their names, unless they share one', () => {
  const run = play('pause 2; wait 50ms');
  const reopen = (names: Readonly<Record<string, string>>): Narrated => {
    const file = {
      name: 'a',
      format: 'a report',
      origin: 'real',
      names: {},
      invariants: invariantNames,
      isPartial: false,
    } as const;
    return { ...run, clock: { ...run.clock, file: { ...file, deviceNames: names } } };
  };
  expect(JSON.stringify(headlineOf(reopen(deviceNames)))).toContain('lectern');
  expect(captionOf(reopen(deviceNames)).text).toMatch(/^ada is paused/);
  expect(captionOf(reopen({ n1: 'lab', n2: 'lab' })).text).toMatch(/^n2 is paused/);
});

const { view } = play('wait 1ms');

it.each([
  ['kill Ada', 'kill 2'],
  ['split ada | lectern "Blue phone"', 'split 2 | 1 3'],
  ['cut ada>bluephone', 'cut 2>3'],
  ['set x 1 on ada', 'x=1 on 2'],
  ['get x on ada', 'get x on 2'],
  ['members ada lectern', 'members 2 1'],
  ['x=1 on ada', 'x="1 on ada"'],
])('“%s” means “%s” among named devices', (line, meant) => {
  expect(parseBoxLine(meant, view)).toHaveProperty('command');
  expect(parseBoxLine(line, view, [], deviceNames)).toEqual(parseBoxLine(meant, view));
});

it('refuses a name that two nodes share, and lets no device take an id', () => {
  const devices = { n1: 'lab', n2: 'lab', n3: 'n1' };
  expect(parseBoxLine('kill lab', view, [], devices)).toEqual({
    error: '“lab” names n1 and n2. Type the number of one node instead.',
  });
  expect(parseBoxLine('kill n1', view, [], devices)).toEqual(parseBoxLine('kill 1', view));
});
