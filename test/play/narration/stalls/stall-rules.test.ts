import { describe, expect, it } from 'vitest';
import type { Action } from '../../../../src/core/run/action.ts';
import type { Run } from '../../../../src/core/run/run.ts';
import { recordRun } from '../../../../src/core/sim/simulator.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { fold, initialView } from '../../../../src/core/timeline/view/fold.ts';
import { MAX_STALLS } from '../../../../src/core/timeline/view/stall-record.ts';
import { stallsIn, totalStalls } from '../../../../src/core/timeline/view/stalls.ts';
import { statusOf } from '../../../../src/play/control/cluster-status.ts';
import { headlineOf } from '../../../../src/play/narration/moment/headline.ts';
import { narratedOf, narrateEvents } from '../../../support/narrated.ts';
import { Recording, set } from '../real-recording.ts';
import { disk, lineOf, listStallSentences, load, runOf, type Step, write } from './stall-runs.ts';

const stallsOf = (run: Run) => stallsIn(fold(initialView(run.config), recordRun(run)), run.untilUs);
const slowDisks = (meanMs: number): Step => [500, disk(['n1', 'n3'], meanMs)];
const timing = (nodes: string[] | undefined, max: number): Action => ({
  type: 'set-timing',
  nodes,
  electionTimeoutMs: { min: max / 2, max },
});

describe('A wait for a write', () => {
  it('is a stall from its sending to its success, if it is longer than a second', () => {
    const [stall, ...others] = stallsOf(runOf(4_000, [slowDisks(1_500), write(1_000)]));
    expect([stall, ...others]).toMatchObject([{ fromUs: 1_000_000, failed: 0, unknown: 0, outageUs: 0 }]);
    expect((stall?.toUs ?? 0) / 1e6).toBeCloseTo(2.6, 1);
    expect(stallsOf(runOf(4_000, [slowDisks(800), write(1_000)]))).toEqual([]);
  });

  it('must also outlast the shortest upper election timeout', () => {
    const stallsWith = (action: Action) => stallsOf(runOf(4_000, [[400, action], slowDisks(1_500), write(1_000)]));
    expect(stallsWith(timing(undefined, 2_000))).toEqual([]);
    expect(stallsWith(timing(['n1', 'n2'], 2_000))).toHaveLength(1);
  });

  it('stays a stall if the timeouts grow during it', () => {
    const steps: Step[] = [slowDisks(2_000), write(1_000), [2_500, timing(undefined, 9_000)]];
    expect(stallsOf(runOf(4_000, steps))).toHaveLength(1);
  });

  it('goes on across a short pause, and ends at the last outcome before a pause of a second', () => {
    const stallsWith = (secondMs: number) =>
      stallsOf(runOf(11_000, [slowDisks(60_000), write(1_000), write(secondMs)]));
    expect(stallsWith(5_999)).toMatchObject([{ fromUs: 1_000_000, toUs: 9_999_000, unknown: 2 }]);
    expect(stallsWith(6_000)).toMatchObject([
      { fromUs: 1_000_000, toUs: 5_000_000, unknown: 1 },
      { fromUs: 6_000_000, toUs: 10_000_000, unknown: 1 },
    ]);
  });

  it('does not count for quick refusals, for a named node, before the first leader or by hand', () => {
    const tooLong = { key: 'k'.repeat(100_000) };
    const refusals = [1_000, 1_900, 2_800].map((atMs) => write(atMs, tooLong));
    expect(stallsOf(runOf(5_000, [...refusals, write(3_700)]))).toEqual([]);
    expect(stallsOf(runOf(4_000, [slowDisks(1_500), write(1_000, { node: 'n2' })]))).toEqual([]);
    const late: Step[] = [write(1), [2_000, { type: 'time-out-now', node: 'n1' }]];
    expect(stallsOf(runOf(4_000, late, { manualElections: true }))).toEqual([]);
    const byHand: Step[] = [
      write(999),
      [1_000, { type: 'set-by-hand', isOn: true }],
      [3_000, { type: 'set-by-hand', isOn: false }],
    ];
    expect(stallsOf(runOf(4_000, byHand))).toEqual([]);
  });
});

describe('On a real cluster', () => {
  const attach = () => new Recording().wait(0.1).attach().wait(1);
  const stallsOn = ({ timeline, nowUs }: Recording) => stallsIn(timeline.view, nowUs);

  it('the write of another client ends a wait when a node applies it, but the page’s own write does not', () => {
    const busy = attach();
    const waiting = busy.submit(set('x', '1'));
    expect(stallsOn(busy.keepWriting(3).answer(waiting))).toEqual([]);

    const idle = attach();
    const command = idle.submit(set('x', '1'), 'page-1.c101');
    const index = idle.wait(0.7).commit(command);
    expect(stallsOn(idle.wait(0.7).answer(command, index))).toHaveLength(1);
  });

  it('a blind spot is no wait', () => {
    const page = attach();
    const command = page.submit(set('x', '1'));
    page.wait(0.2).loseContact();
    expect(stallsOn(page.wait(3).attach().answer(command))).toEqual([]);
  });

  it('the attempt timeout is the cause if the leader answers at once after it', () => {
    const tell = (silent: string) => {
      const page = attach();
      const command = page.submit(set('x', '1'));
      const attempt = { type: 'request-attempted', requestId: 'r1' } as const;
      page.add('c1', { ...attempt, node: silent, attempt: 1, reason: 'it was the first attempt' });
      page.wait(1).add('c1', { ...attempt, node: 'n1', attempt: 2, reason: `no answer from ${silent} within 1000 ms` });
      return listStallSentences(page.wait(0.05).answer(command).createReport());
    };
    const stalled = '2. Writes stalled at 1.10 s: none was acknowledged for 1.05 s.';
    expect(tell('n2')).toEqual([
      `${stalled} Attempts at n2 got no answer, and the client waited 1.00 s for them to time out.`,
    ]);
    expect(tell('n1')).toEqual([stalled]);
  });

  it('an episode says so if the cluster had committed a write whose answer was late', () => {
    const page = attach();
    const command = page.submit(set('x', '1'));
    const index = page.wait(0.03).commit(command);
    expect(listStallSentences(page.wait(2).answer(command, index).createReport())).toEqual([
      '2. Writes stalled at 1.10 s: none was acknowledged for 2.03 s. The cluster had committed one at 1.13 s, but its client did not have the answer.',
    ]);
  });

  it('the status has the last 400 stalls, and the totals and the report count all', () => {
    const page = attach();
    for (let count = 0; count < MAX_STALLS + 5; count += 1) {
      const command = page.submit(set('x', `${count}`));
      page.wait(count === 0 ? 9 : 2).answer(command);
    }
    const { timeline, nowUs } = page;
    const { stalls } = statusOf(timeline, narratedOf(timeline, timeline.config, nowUs).clock, 0, timeline.config);
    expect(stalls).toHaveLength(MAX_STALLS);
    expect(totalStalls(timeline.view, nowUs).count).toBe(MAX_STALLS + 5);
    expect(lineOf(page.createReport(), 'Outages')).toMatch(/^Writes stalled at 1.10 s: .* 9.00 s\..* 404 other stalls/);
  });
});

describe('The stage', () => {
  const headlineAt = (atMs: number, steps: readonly Step[]) => {
    const run = runOf(atMs, steps);
    const { title, detail } = headlineOf(narrateEvents(recordRun(run), run.config, run.untilUs));
    return `${title}: ${detail}`;
  };

  it('says for how long no write has been acknowledged, while a stall lasts', () => {
    const steps = [slowDisks(60_000), write(1_000)];
    expect(headlineAt(1_900, steps)).toMatch(/^n2 is the leader: Term 1/);
    expect(headlineAt(3_500, steps)).toBe('Writes have stalled: No write has been acknowledged for 2.5 s.');
    expect(headlineAt(5_500, steps)).toBe('Writes have stalled: No write has been acknowledged for 4.5 s.');
    expect(headlineAt(6_100, steps)).toMatch(/^n2 is the leader: Term 1/);
  });

  it('tells only the outage during one, and after one that explains the stall', () => {
    const steps: Step[] = [
      [500, load],
      [1_000, { type: 'power-failure', nodes: ['n1', 'n3'], clients: false }],
      [3_000, { type: 'power-return', nodes: ['n1', 'n3'] }],
    ];
    const run = runOf(3_600, steps);
    const timeline = new Timeline(run.config);
    for (const event of recordRun(run)) {
      timeline.append([event]);
      expect(headlineOf(narratedOf(timeline, run.config, event.atUs)).detail).not.toMatch(/acknowledged/);
    }
    expect(stallsIn(timeline.view, run.untilUs)).toHaveLength(1);
  });
});
