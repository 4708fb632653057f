import { describe, expect, it } from 'vitest';
import { MAX_MEMBERS } from '../../../../src/core/check/invariants/configuration-safety.ts';
import { type InvariantName, invariantNames } from '../../../../src/core/check/invariants/invariant-catalog.ts';
import { InvariantChecker } from '../../../../src/core/check/invariants/invariant-checker.ts';
import { tellSkips } from '../../../../src/core/check/invariants/skip-words.ts';
import { MAX_REMEMBERED } from '../../../../src/core/check/invariants/tracked-cluster.ts';
import { MAX_SESSIONS } from '../../../../src/core/kv/limits.ts';
import { configurationOf, type Entry } from '../../../../src/core/raft/types.ts';
import { nodeIds } from '../../../../src/core/run/world.ts';
import { playRun } from '../../../../src/core/sim/simulator.ts';
import { drift, leaseRun, request, type Step } from '../two-leases.ts';
import { ScriptedTimeline } from './scripted-timeline.ts';

function coverageOf(checker: InvariantChecker, name: InvariantName): readonly [count: number, skips: string] {
  expect(checker.violation).toBeUndefined();
  return [checker.checkCount(name), tellSkips(checker.skipsOf(name))];
}

describe('The check of leases', () => {
  const write = (atMs: number): Step => request(atMs, { type: 'set', key: 'x', value: String(atMs) });
  const jump = (atMs: number): Step => [atMs, { type: 'jump-clock', nodes: ['n2'], byMs: 10 }];
  function play(untilMs: number, ...steps: readonly Step[]): readonly [count: number, skips: string] {
    const run = leaseRun(untilMs, ...steps);
    const checker = new InvariantChecker(run.config);
    for (const event of playRun(run)) checker.see(event);
    return coverageOf(checker, 'lease-exclusivity');
  }

  it('skips nothing while a clock drifts within the limit, or while nothing is committed', () => {
    expect(play(4_000, drift(3_300, 10_000), write(3_500))).toEqual([3, '']);
    expect(play(4_000, drift(3_300, 20_000))).toEqual([2, '']);
  });

  it('skips commits until the promises from the time of the drift have expired, and then counts again', () => {
    expect(play(9_000, drift(3_300, 20_000), drift(4_000, 0), write(5_000), write(8_500))).toEqual([
      3,
      'Not checked from 3.30 s to 8.08 s: n2’s clock ran 2 % fast, and leases allow 1 %.',
    ]);
  });

  it('names the clock that still drifts when another has stopped', () => {
    const other: Step = [3_400, { type: 'set-clock', nodes: ['n3'], driftPpm: 30_000 }];
    expect(play(5_000, drift(3_300, 20_000), other, drift(3_500, 0), write(4_000))).toEqual([
      2,
      'Not checked since 3.50 s: n3’s clock ran 3 % fast, and leases allow 1 %.',
    ]);
  });

  it('tells a late moment in days and hours', () => {
    const skip = { type: 'period', reason: { type: 'clock-jump' }, fromUs: 90_000e6, toUs: undefined } as const;
    expect(tellSkips([skip])).toMatch(/^Not checked since 1 day 1 h 0 min 0\.00 s:/);
  });

  it('tells the first and the latest of many periods, each with its own cause', () => {
    const jumps = [3_300, 4_000, 4_500].flatMap((atMs) => [jump(atMs), write(atMs + 100)]);
    expect(play(5_500, ...jumps, drift(5_000, 20_000), write(5_100))).toEqual([
      2,
      'Not checked from 3.30 s to 4.00 s: a clock jumped ahead, which leases do not allow. ' +
        'Nor since 5.00 s: n2’s clock ran 2 % fast, and leases allow 1 %. It skipped other checks too.',
    ]);
  });
});

const noOp = (index: number): Entry => ({ type: 'no-op', index, term: 1 });
const command = (index: number, client: string, sequence = 1): Entry => ({
  type: 'command',
  index,
  term: 1,
  command: { client, sequence, operation: { type: 'set', key: 'x', value: '1' } },
});

describe('An invariant', () => {
  const unknown = /^Not checked .*: the events did not show the state that the check needs\.$/;
  const script = (): ScriptedTimeline => new ScriptedTimeline({ leases: { durationMs: 100, driftPpm: 0 } });

  it.each<readonly [InvariantName, ScriptedTimeline]>([
    ['on-disk-first', script().sendsVote('n1', 'n2', 1)],
    ['configuration-safety', script().wins('n1', 1)],
    ['configuration-safety', script().commits('n1', 4, 5, 'commit-majority')],
    ['lease-exclusivity', script().commits('n1', 4, 5, 'commit-majority')],
    ['leader-append-only', script().truncates('n1', 5, 'n2')],
    ['leader-completeness', script().commits('n1', 4, 5, 'commit-from-leader').wins('n2', 2)],
    ['snapshot-equals-log', script().emit('n1', { type: 'store-restored', index: 5, entries: [] })],
  ])('does not count a comparison with a state from before a partial timeline: %s', (name, timeline) => {
    expect(coverageOf(timeline.check({ isPartial: true }), name)).toEqual([0, expect.stringMatching(unknown)]);
  });

  it('gives the number of single skips, because comparisons can lie between them', () => {
    const timeline = script().sendsVote('n1', 'n2', 1);
    timeline.nowUs = 2_000_000;
    const [, skips] = coverageOf(timeline.sendsVote('n3', 'n2', 1).check({ isPartial: true }), 'on-disk-first');
    expect(skips).toMatch(/^Not checked in 2 cases from 0\.00 s to 2\.00 s: /);
  });

  it('neither counts nor skips an election before the first commit', () => {
    const checker = script().startsEmpty(nodeIds(3)).elects('n1', 1, ['n2']).check();
    expect(checker.checkCount('leader-completeness')).toBe(0);
    expect(invariantNames.flatMap((name) => checker.skipsOf(name))).toEqual([]);
  });

  it('skips an entry that a program may have replaced, and a snapshot whose keys are not all listed', () => {
    const applied = { entry: noOp(1), result: undefined, change: undefined, isDuplicate: false, isUnsure: true };
    const checker = script()
      .emit('n1', { type: 'applied', ...applied })
      .emit('n1', { type: 'store-restored', index: 1, entries: [], omitted: 1 })
      .check();
    expect(coverageOf(checker, 'state-machine-safety')).toEqual([0, expect.stringMatching(unknown)]);
    expect(coverageOf(checker, 'snapshot-equals-log')).toEqual([0, expect.stringContaining('only some keys')]);
  });

  it('skips commands once there are more clients than the store remembers', () => {
    const timeline = script();
    for (let index = 1; index <= MAX_SESSIONS + 5; index += 1) timeline.applies('n1', command(index, `c${index}`));
    expect(coverageOf(timeline.check(), 'session-exactly-once')).toEqual([
      MAX_SESSIONS + 1,
      'Not checked since 1.00 s: there were more clients than the 1,000 that the store remembers.',
    ]);
  });

  it('skips a forgotten command at a new index, but not in a replay of the log', () => {
    const timeline = script();
    for (let index = 1; index <= 2_001; index += 1) timeline.applies('n1', command(index, 'c1', index));
    const only = ['session-exactly-once'] as const;
    expect(coverageOf(timeline.applies('n2', command(1, 'c1')).check({ only }), ...only)).toEqual([2_001, '']);
    const [, skips] = coverageOf(timeline.applies('n1', command(2_002, 'c1')).check({ only }), ...only);
    expect(skips).toContain('older than those that the check remembers');
  });

  it('skips entries that are older than it remembers', () => {
    const entries = Array.from({ length: 2 * MAX_REMEMBERED + 1 }, (_, place) => noOp(place + 1));
    const timeline = script().emit('n1', { type: 'entries-appended', entries, from: undefined });
    for (const entry of entries) timeline.applies('n1', entry);
    const checker = timeline.appends('n2', 'n1', noOp(1)).applies('n2', noOp(1)).check();
    const forgotten: unknown = expect.stringContaining('older than those that the check remembers');
    expect(coverageOf(checker, 'log-matching')).toEqual([entries.length, forgotten]);
    expect(coverageOf(checker, 'state-machine-safety')).toEqual([0, forgotten]);
  });

  it('skips a change of more members than it can search', () => {
    const configuration = configurationOf(nodeIds(MAX_MEMBERS + 1));
    const timeline = script().startsEmpty(['n1']).startsEmpty(['n2']).elects('n1', 1, ['n2']);
    timeline.replicates('n1', ['n2'], noOp(1)).commits('n1', 0, 1, 'commit-majority');
    timeline.emit('n1', { type: 'configuration-changed', configuration, index: 2, rule: 'configuration-on-append' });
    expect(coverageOf(timeline.check(), 'configuration-safety')).toEqual([2, expect.stringContaining('14 members')]);
  });
});
