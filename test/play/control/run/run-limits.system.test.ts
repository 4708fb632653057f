import { expect, it } from 'vitest';
import { Simulator } from '../../../../src/core/sim/simulator.ts';
import { checkRun, formatRun, parseRun } from '../../../../src/core/run-input/run-file.ts';
import { MAX_RUN_US, newClusterConfig, type Run } from '../../../../src/core/run/run.ts';
import { ActionLog } from '../../../../src/play/control/run/action-log.ts';
import { type ListedRun, requireRun } from '../../../../src/play/control/run/run-list.ts';
import { RunSession } from '../../../../src/play/control/run/run-session.ts';
import { SimulatedEngine } from '../../../../src/play/control/run/simulated-engine.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { FramePlayer } from '../../../../src/play/control/run/frame-player.ts';
import type { RunOptions } from '../../../../src/play/control/run/run-options.ts';
import { MemoryJournal } from '../../../support/memory-journal.ts';
import { openPage } from '../../../support/simulated-page.ts';

const config = { ...newClusterConfig, nodes: 1 };

/** A session just before the limit. Its only node is down, so that it gets there at once. */
function createLateSession(): RunSession {
  const simulator = new Simulator({ seed: 7, config });
  simulator.act({ type: 'kill', node: 'n1' });
  simulator.advance(MAX_RUN_US - 1_000);
  const engine = new SimulatedEngine(simulator);
  const parts = { engine, actionLog: new ActionLog(7, config), timeline: new Timeline(config) };
  const ignore = (): undefined => undefined;
  return new RunSession(
    { ...parts, cluster: undefined, replay: undefined },
    { journal: ignore, onFailure: ignore, onBreak: ignore, onShown: ignore, breakpoints: () => [], wallMs: () => 0 },
  );
}

it('the running clock pauses at a virtual year, and that run opens', async () => {
  const session = createLateSession();
  const frames = new FramePlayer({ playing: true, wallMs: () => 0 } as RunOptions, () => undefined);
  frames.clock.setSpeed(1);
  frames.clock.frame(0);
  frames.clock.frame(100);
  await frames.play(session);
  expect(frames.clock.playing).toBe(false);
  expect(checkRun(session.run)).toMatchObject({ run: { untilUs: MAX_RUN_US } });
  expect(session.actionLog.findReachedLimit(session.engine.nowUs)).toBe('the limit of one virtual year');
});

it('steps end at a virtual year', async () => {
  const session = createLateSession();
  await session.perform({ type: 'revive', node: 'n1' });
  for (let count = 0; count < 20; count++) await session.step();
  expect(await session.step()).toEqual([]);
  expect(checkRun(session.run)).toHaveProperty('run');
});

it('a move by hand ends at a virtual year', async () => {
  const session = createLateSession();
  await session.perform({ type: 'set-by-hand', isOn: true });
  await session.perform({ type: 'wait', forMs: 1_000 });
  await session.finishMove();
  expect(checkRun(session.run)).toMatchObject({ run: { untilUs: MAX_RUN_US } });
});

it('advanceTo refuses a moment past a virtual year', async () => {
  const { cluster } = await openPage(new MemoryJournal());
  await expect(cluster.advanceTo(MAX_RUN_US / 1_000 + 1)).rejects.toThrow(
    'The moment 31,536,000,001 ms is past the limit of one virtual year.',
  );
});

it('a longer run that an earlier release has saved opens up to a virtual year', () => {
  const early = { atUs: 5, action: { type: 'kill', node: 'n1' } } as const;
  const late = { atUs: MAX_RUN_US + 1, action: { type: 'revive', node: 'n1' } } as const;
  const run: Run = { ...new ActionLog(7, config).run(2 * MAX_RUN_US), actions: [early, late] };
  const opened = requireRun({ name: 'Long', run } as ListedRun);
  expect(checkRun(opened)).toEqual({ run: { ...run, actions: [early], untilUs: MAX_RUN_US } });
});

it('a run that is full of large values opens as a file', () => {
  const log = new ActionLog(7, config);
  const operation = { type: 'set', key: 'x', value: 'x'.repeat(65_536) } as const;
  while (log.findReachedLimit(0) === undefined && log.length < 1_100) {
    log.add({ atUs: 0, action: { type: 'request', client: 'c1', requestId: `r${log.length}`, operation } });
  }
  expect(log.findReachedLimit(0)).toBe('its limit of 58,720,256 bytes of actions');
  expect('error' in parseRun(formatRun(log.run(0)))).toBe(false);
});
