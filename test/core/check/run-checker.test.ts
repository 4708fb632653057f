import { describe, expect, it } from 'vitest';
import type { Violation } from '../../../src/core/check/invariants/invariant-catalog.ts';
import type { ClusterControl } from '../../../src/play/control/cluster-control.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';
import type { Operation } from '../../../src/core/kv/command.ts';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import { defaultRunConfig, type RunConfig } from '../../../src/core/run/run.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { RealInvariantChecker } from '../../../src/core/check/invariants/real-invariant-checker.ts';
import { tellSkips } from '../../../src/core/check/invariants/skip-words.ts';
import { RunChecker } from '../../../src/core/check/run-checker.ts';

async function startCluster(config: Partial<RunConfig> = {}): Promise<ClusterControl> {
  const control = createSimulatedCluster({ seed: 3 });
  await control.reset({ nodes: 3, seed: 3, config });
  return control;
}

describe('The checker of a run', () => {
  it('catches up with earlier events a slice at a time', async () => {
    const control = await startCluster({ sabotages: ['vote-before-disk'] });
    await control.advanceTo(5_000);
    const late = await control.status();
    expect(late.clock.nowUs).toBe(5_000_000);
    const timeline = new Timeline(late.config);
    timeline.append(await control.events());
    const run = new RunChecker(timeline, late.config);
    expect(run.isBehind).toBe(true);
    run.advance(0, () => 0);
    expect(run.report.events).toBe(512);
    while (run.isBehind) run.advance(0, () => 0);
    const violation = run.report.violation?.events.at(-1);
    expect(violation?.index).toBeLessThan(timeline.length);
    expect(timeline.outline.violations).toMatchObject([{ index: violation?.index, atUs: violation?.event.atUs }]);
  });

  it('starts with the first event that the timeline holds, if earlier ones were dropped', async () => {
    const control = await startCluster();
    await control.advanceTo(3_000);
    const { config } = await control.status();
    const events = await control.events();
    const timeline = new Timeline(config, { maxEvents: 200 });
    timeline.append(events.slice(0, 300));
    const run = new RunChecker(timeline, config);
    expect(run.report.from).toBe(timeline.first);
    timeline.append(events.slice(300));
    while (run.isBehind) run.advance(0, () => 0);
    expect(run.report.from).toBe(timeline.first);
    expect(run.report.from + run.report.events).toBe(timeline.length);
    expect(run.report.violation).toBeUndefined();
  });

  it('reports a history that is not linearizable, with the request that fits into no order, but ignores stale reads', () => {
    for (const reads of ['log', 'stale'] as const) {
      const config = { ...defaultRunConfig, reads };
      const timeline = new Timeline(config);
      timeline.append([
        ...asked('r1', { type: 'set', key: 'x', value: '1' }, '1'),
        ...asked('r2', { type: 'set', key: 'x', value: '2' }, '2'),
        ...asked('r3', { type: 'get', key: 'x' }, '1'),
      ]);
      const run = new RunChecker(timeline, config);
      run.advance(1, () => 0);
      run.judge();
      const { verdict, culprit } = run.report;
      if (reads === 'stale') {
        expect(verdict.type).toBe('linearizable');
        continue;
      }
      expect(verdict).toMatchObject({ type: 'not-linearizable', key: 'x' });
      expect([culprit?.invokedAt, culprit?.returnedAt]).toEqual([4, 5]);
    }
  });

  it('names the write that a read has missed, although an earlier verdict has forgotten that write', () => {
    const timeline = new Timeline(defaultRunConfig);
    const run = new RunChecker(timeline, defaultRunConfig);
    for (const events of [
      asked('r1', { type: 'set', key: 'x', value: '1' }, '1'),
      asked('r2', { type: 'set', key: 'x', value: '2' }, '2'),
      asked('r3', { type: 'get', key: 'x' }, '2'),
      asked('r4', { type: 'get', key: 'x' }, '1'),
    ]) {
      timeline.append(events);
      run.take(events);
      run.judge();
    }
    expect(timeline.outline.violations[0]?.description).toContain('A read missed x=2,');
  });

  it('says that it has stopped checking if events are dropped after a violation', () => {
    const timeline = new Timeline(defaultRunConfig, { maxEvents: 4 });
    const run = new RunChecker(timeline, defaultRunConfig, {}, { continues: true });
    timeline.append([{ atUs: 0, actor: 'n1', event: { type: 'halted', reason: 'Two leaders.' } }]);
    run.advance(1, () => 0);
    timeline.append(['r1', 'r2', 'r3', 'r4'].flatMap((id) => asked(id, { type: 'get', key: 'x' }, '')));
    run.advance(1, () => 0);
    expect(tellSkips(run.skipsOf('election-safety'))).toBe(
      'Not checked since 0.00 s: the timeline dropped events before they were checked.',
    );
  });

  it('does not judge the clients if their first requests were dropped, because the values of the keys are unknown', () => {
    const timeline = new Timeline(defaultRunConfig, { maxEvents: 4 });
    timeline.append([
      ...asked('r1', { type: 'set', key: 'x', value: '1' }, '1'),
      ...asked('r2', { type: 'get', key: 'y' }, ''),
      ...asked('r3', { type: 'get', key: 'x' }, '1'),
    ]);
    const run = new RunChecker(timeline, defaultRunConfig);
    run.advance(1, () => 0);
    run.judge();
    expect(run.report.from).toBeGreaterThan(0);
    expect(run.report.verdict.type).toBe('linearizable');
  });
});

describe('The checker of a real cluster', () => {
  const leads = (actor: string, term: number): TimelineEvent => ({
    atUs: term,
    actor,
    event: { type: 'became-leader', term, lastIndex: 0, peers: [], rule: 'majority' },
  });
  const applies = (actor: string, index: number, term: number): TimelineEvent => ({
    atUs: index,
    actor,
    event: {
      type: 'applied',
      entry: { type: 'no-op', index, term },
      result: undefined,
      change: undefined,
      isDuplicate: false,
    },
  });
  const stateReport = (actor: string, term: number, last: number): TimelineEvent =>
    ({
      atUs: 0,
      actor,
      event: { type: 'state-report', report: { term, base: { index: last, term }, entries: [] } },
    }) as unknown as TimelineEvent;
  const other: TimelineEvent = { atUs: 0, actor: 'n1', event: { type: 'timer-set', deadlineUs: 1 } };

  function judged(...events: readonly TimelineEvent[]): Violation | undefined {
    const watch = new RealInvariantChecker(defaultRunConfig, 0);
    for (const event of events) watch.see(event);
    return watch.violation;
  }

  it('finds two leaders of a term and two entries at an index, in any order of the reports, with their events', () => {
    expect(judged(leads('n1', 2), leads('n2', 1), applies('n1', 5, 2), applies('n2', 4, 1))).toBeUndefined();
    expect(judged(other, leads('n1', 2), other, leads('n2', 2))).toMatchObject({
      invariant: 'election-safety',
      events: [{ index: 1 }, { index: 3 }],
    });
    expect(judged(applies('n1', 5, 2), applies('n2', 5, 3))?.invariant).toBe('state-machine-safety');
  });

  it('forgets a cluster that has lost its disks', () => {
    expect(judged(leads('n1', 2), leads('n2', 3), stateReport('n2', 0, 0), leads('n3', 2))).toBeUndefined();
    expect(judged(applies('n1', 5, 1), stateReport('n1', 1, 0), applies('n1', 5, 2))).toBeUndefined();
    // A killed node still has its log, and can only apply it again.
    const broken = judged(applies('n1', 5, 1), stateReport('n1', 1, 5), applies('n1', 5, 2));
    expect(broken?.invariant).toBe('state-machine-safety');
  });

  it('says when it has started again, because it then compares nothing with earlier events', () => {
    const watch = new RealInvariantChecker(defaultRunConfig, 0);
    for (const event of [leads('n2', 3), stateReport('n2', 0, 0)]) watch.see(event);
    expect(tellSkips(watch.skipsOf('election-safety'))).toBe(
      'Not checked at 0.00 s: n2 reported an older state than before, so the check started again.',
    );
    expect(watch.skipsOf('no-halt')).toEqual([]);
  });

  it('does not check invariants that need the order or the history of events', () => {
    const goes = (applied: number, commitIndex: number): TimelineEvent[] => [
      { atUs: 0, actor: 'n1', event: { type: 'commit-advanced', from: 0, commitIndex, rule: 'commit-from-leader' } },
      applies('n1', applied, 1),
    ];
    // The page missed the entries in between, and then the node restarted.
    expect(judged(...goes(4, 9), ...goes(9, 9), ...goes(1, 1))).toBeUndefined();
  });
});

/** A request with its answer. */
function asked(requestId: string, operation: Operation, value: string): TimelineEvent[] {
  const result = { type: 'ok', value } as const;
  return [
    { atUs: 0, actor: 'c1', event: { type: 'request-submitted', requestId, operation } },
    {
      atUs: 0,
      actor: 'c1',
      event: { type: 'request-ended', requestId, outcome: { type: 'committed', index: 1, result } },
    },
  ];
}
