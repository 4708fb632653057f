import { describe, expect, it } from 'vitest';
import { readTimeline } from '../../../src/core/check/traces/timeline-reader.ts';
import { LifeSigns } from '../../../src/play/control/remote/nodes/life-signs.ts';
import { accountOf } from '../../../src/play/cluster-state/account.ts';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import { exportTimeline } from '../../../src/play/reports/formats.ts';
import type { Action } from '../../../src/core/run/action.ts';
import type { RunConfig } from '../../../src/core/run/run.ts';
import { outagesIn } from '../../../src/core/timeline/view/view.ts';
import { describeOwnNode } from '../../../src/ui/features/hosted/hosted-words.ts';
import { captionOf } from '../../../src/play/narration/moment/caption.ts';
import { headlineOf } from '../../../src/play/narration/moment/headline.ts';
import { type Narrated, contextOf } from '../../../src/play/narration/narrated.ts';
import { leaderTrouble } from '../../../src/play/narration/moment/node-status.ts';
import { narrateEvents, narrateSteps } from '../../support/narrated.ts';

const LOSS_US = 400_000;
const deviceNames = { n1: 'lectern', n2: '<b>lab</b>', n3: 'lab-12' };

const eventOf = (action: Action, atUs: number): TimelineEvent => ({
  atUs,
  actor: 'cluster',
  event: { type: 'action', action },
});

/** n1 leads three nodes before the steps. */
const play = (steps: string, settings: Partial<RunConfig> = {}): Narrated =>
  narrateSteps(`timeout 1; wait 500ms; ${steps}`, { nodes: 3, preVote: true, checkQuorum: true, ...settings });

/** The run as a page sees it that has lost these nodes before the steps. They go on, but their events are missing. */
function watch(
  { timeline, config, shownUs }: Narrated,
  lost: readonly string[],
  { member = '', hasMessages = true } = {},
): Narrated {
  const all = timeline.slice().filter(({ event }) => hasMessages || !event.type.startsWith('message-'));
  const subjectOf = ({ actor, event }: TimelineEvent): string =>
    event.type === 'action' && 'node' in event.action ? event.action.node : actor;
  const events = [
    ...all.filter(({ atUs }) => atUs < LOSS_US),
    ...lost.map((node) => eventOf({ type: 'crash', node, reason: 'Silent.', isUnreachable: true }, LOSS_US)),
    ...all.filter((one) => one.atUs >= LOSS_US && !lost.includes(subjectOf(one))),
  ];
  const seen = narrateEvents(events, config, shownUs);
  const real = {
    address: '',
    cluster: '',
    behindUs: 0,
    nodes: [],
    rates: { committed: 0, messages: 0 },
    unsupported: {},
    member,
  };
  return { ...seen, clock: { ...seen.clock, real } };
}

function act(seen: Narrated, ...actions: readonly Action[]): Narrated {
  seen.timeline.append(actions.map((action) => eventOf(action, seen.shownUs)));
  return { ...seen, view: seen.timeline.view };
}

function write({ timeline }: Narrated, format: 'markdown' | 'html' | 'ndjson', fromUs = 0): string {
  const pieces = exportTimeline(timeline, {
    format,
    seed: 0,
    provenance: { origin: 'real', deviceNames },
    filter: { fromUs },
  });
  return [...pieces].map(({ text }) => text).join('');
}

function open(text: string) {
  const read = readTimeline(text);
  if ('error' in read) throw new Error(read.error);
  return read.trace;
}

const WRITES = 'kill 3; x=1 on 1; wait 500ms; x=2 on 1; wait 500ms';

describe('A page that does not reach all nodes', () => {
  it.each(['wait 1ms', 'kill 1', 'kill 3', 'kill 1; kill 2', 'pause 2; kill 3'])(
    'claims nothing false after “%s”, whichever nodes it has lost',
    (steps) => {
      const run = play(`${steps}; wait 2500ms`);
      for (let mask = 1; mask < 8; mask += 1) {
        const seen = watch(
          run,
          ['n1', 'n2', 'n3'].filter((_, place) => (mask & (1 << place)) !== 0),
        );
        const { problem } = accountOf(contextOf(seen));
        const isUnknown = problem?.type === 'unseen' || problem?.type === 'offline';
        expect([headlineOf(run).title, 'unknown'], `mask ${mask}`).toContain(
          isUnknown ? 'unknown' : headlineOf(seen).title,
        );
      }
    },
  );

  it('takes a new commit as the proof of a majority, but not for long', () => {
    const seen = watch(play(WRITES), ['n2'], { hasMessages: false });
    expect(headlineOf(seen).title).toBe('n1 is the leader');
    const later = { ...seen, shownUs: seen.shownUs + 5_000_000 };
    expect(headlineOf(later)).toMatchObject({ title: 'Majority unknown', isBroken: false });
    expect(leaderTrouble(later, 'n1')).toBeUndefined();
  });

  it('takes the answers to heartbeats as that proof', () => {
    const seen = watch(play('wait 300ms'), ['n2', 'n3']);
    expect(headlineOf(seen).title).toBe('n1 is the leader');
    expect(captionOf(seen).text).toBe('This page cannot reach n3, but it still answers the leader.');
  });

  it('knows that there is no majority once it learns that the lost node is down', () => {
    expect(headlineOf(act(watch(play(WRITES), ['n2']), { type: 'kill', node: 'n2' })).title).toBe('No quorum');
  });

  it('knows that there is no majority if the lost node cannot make one', () => {
    const seen = watch(play('pause 1; kill 2; kill 3; wait 500ms', { nodes: 5 }), ['n5']);
    expect(headlineOf(seen).title).toBe('No quorum');
  });

  it('claims no outage from the old cuts of the nodes that it has lost, because they may have been healed', () => {
    const run = narrateSteps('timeout 1; wait 300ms; isolate 3; wait 10ms; isolate 2; wait 3000ms', { nodes: 3 });
    const events = run.timeline.slice().filter(({ atUs }) => atUs < LOSS_US);
    const losses = ['n1', 'n3'].map((node) =>
      eventOf({ type: 'crash', node, reason: 'Silent.', isUnreachable: true }, LOSS_US),
    );
    const { view } = narrateEvents([...events, ...losses], run.config, run.shownUs);
    expect([view.world.cuts.size, view.leadership.state]).toEqual([6, 'unknown']);
  });

  it('blames itself if it hears only its own node', () => {
    const seen = watch(play('wait 100ms'), ['n1', 'n2'], { member: 'n3' });
    expect(headlineOf(seen).detail).toBe('This device may be offline.');
  });

  it('does not blame this device in a recording that ends without contact', () => {
    const seen = watch(play('wait 100ms'), ['n1', 'n2', 'n3']);
    const file = {
      name: '',
      format: '',
      names: {},
      isPartial: false,
      origin: 'real',
      invariants: ['election-safety'],
    } as const;
    const { real: _, ...clock } = seen.clock;
    const recording = { ...seen, clock: { ...clock, file } };
    expect(headlineOf(recording).detail).toBe('The recording page had lost contact.');
    expect(captionOf(recording).text).toBe('The recording does not show what the cluster did in this time.');
  });

  it('counts no outage between a new connection and the first report', () => {
    const nodes = ['n1', 'n2', 'n3'];
    const { view, shownUs } = act(
      watch(play('wait 100ms'), nodes),
      ...nodes.map((node) => ({ type: 'revive', node }) as const),
    );
    expect(outagesIn(view, shownUs).filter(({ fromUs }) => fromUs > 0)).toEqual([]);
  });

  it('counts no outage when it sees the majority of the same leader again', () => {
    const run = play('kill 3; wait 500ms');
    const { events } = open(write(run, 'ndjson', run.shownUs - 50_000));
    const seen = act(watch(run, ['n2']), { type: 'revive', node: 'n2' });
    expect(seen.view.leadership.state).toBe('unknown');
    const reports = events.filter(({ actor, event }) => actor === 'n2' && event.type === 'state-report');
    seen.timeline.append(reports.map((report) => ({ ...report, atUs: seen.shownUs })));
    expect(seen.timeline.view).toMatchObject({ leadership: { state: 'leader' }, interruptions: [] });
  });

  it('does not tell the owner of a node that it follows an unreachable leader', () => {
    const context = contextOf(watch(play('wait 100ms'), ['n1']));
    expect(describeOwnNode(context, 'n3', String)).toEqual([
      'Your last leader was n1',
      'This page has no news from it.',
    ]);
  });

  it('takes only lasting messages as a sign that a stopped node runs again', () => {
    const signs = new LifeSigns();
    expect([0, 9, 10, 11].map((second) => signs.add('n2', second * 1_000_000))).toEqual([false, false, false, true]);
  });
});

it.each([
  ['demote 3; wait 300ms; kill 3', 'n3 is down, but a learner has no vote.'],
  ['remove 3; wait 300ms; kill 3', 'n3 is down, but it is not a member.'],
])('the caption after “%s” does not count the node as a voter', (steps, caption) => {
  expect(captionOf(play(`${steps}; wait 10ms`)).text).toBe(caption);
});

it.each([
  ['n1', 1, 'This page hears n1 again, which still leads.'],
  ['n2', 2, 'This page hears n2 again, which leads term 2.'],
])('the caption says “still leads” only if %s led before it was lost', (node, term, caption) => {
  const run = play(term === 1 ? 'wait 500ms' : 'transfer 2; wait 500ms');
  const trace = open(write(run, 'ndjson', run.shownUs - 50_000));
  const report = trace.events.find(({ actor }) => actor === node);
  const seen = act(watch(run, [node]), { type: 'revive', node });
  seen.timeline.append(report === undefined ? [] : [{ ...report, atUs: seen.shownUs }]);
  expect(captionOf(act(seen)).text).toBe(caption);
});

it('keeps the spelling of a device at the start of a title', () => {
  const text = write(narrateSteps('wait 2000ms', { nodes: 1 }), 'markdown');
  expect(text).toContain('. lectern (n1) wins an election');
});

it('gives no length of a stop that ended while the page heard no node', () => {
  const tell = (lost: readonly string[]): string => {
    const seen = play('kill 3; wait 500ms');
    const at = (seconds: number, action: Action) => eventOf(action, seen.shownUs + seconds * 1_000_000);
    seen.timeline.append([
      ...lost.map((node) => at(1, { type: 'crash', node, reason: 'Silent.', isUnreachable: true })),
      ...[...lost, 'n3'].map((node) => at(30, { type: 'revive', node })),
    ]);
    return /Faults:\*\* (.*)/.exec(write(seen, 'markdown'))?.[1] ?? '';
  };
  expect(tell(['n1', 'n2'])).toBe('lab-12 (n3) was down for an unknown time.');
  expect(tell(['n2'])).toBe('lab-12 (n3) was down for 30.50 s.');
});

describe('The export of a page that has lost a voter', () => {
  const seen = watch(play(WRITES), ['n2']);

  it('counts lost contact apart from stops and outages', () => {
    const text = write(seen, 'markdown');
    expect(text).toMatch(/Faults:\*\* lab-12 \(n3\) was down for the last [\d.]+ m?s\.\n/);
    expect(text).toMatch(/Contact:\*\* \S+ \(n2\) was unreachable for the last/);
    expect(text).toMatch(
      /Outages:\*\* For the last .* rule out an outage\. In that time a leader committed 2 entries\.\n/,
    );
    expect(text).not.toContain('had that entry');
  });

  it.each([
    ['markdown', String.raw`\<b\>lab\</b\> (n2)`],
    ['html', '&lt;b&gt;lab&lt;/b&gt; (n2)'],
  ] as const)('has the names of the devices as text in %s', (format, name) => {
    expect(write(seen, format)).toContain(name);
    expect(write(seen, format)).not.toContain('<b>lab');
  });

  it.each([
    ['whole', write(seen, 'ndjson')],
    ['cut after the loss', write(seen, 'ndjson', 600_000)],
    ['without the mark, as in earlier releases', write(seen, 'ndjson').replaceAll(',"isUnreachable":true', '')],
  ])('opens with the names and the lost contact: %s', (_, text) => {
    const trace = open(text);
    expect(trace.deviceNames).toEqual(deviceNames);
    expect(narrateEvents(trace.events, trace.config, 0).view.leadership.state).toBe('unknown');
  });
});
