import { expect, it } from 'vitest';
import { recordRun } from '../../../src/core/sim/simulator.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../../../src/core/run/run.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { RecordedCluster } from '../../../src/play/control/files/recorded-cluster.ts';
import { createFrameScheduler } from '../../../src/ui/state/frame-scheduler.ts';
import { wirePlayground } from '../../../src/ui/state/playground.ts';
import { eventually } from '../../support/eventually.ts';

const run: Run = {
  format: 'whitewater-run',
  version: RUN_VERSION,
  seed: 3,
  config: defaultRunConfig,
  actions: [
    { atUs: 1_000_000, action: { type: 'kill', node: 'n2' } },
    { atUs: 3_000_000, action: { type: 'revive', node: 'n2' } },
  ],
  untilUs: 6_000_000,
};

/** A file of which the page holds only the last second. */
async function open(maxArchivedEvents?: number) {
  const timeline = new Timeline(run.config, { maxEvents: 500, maxArchivedEvents });
  timeline.append(recordRun(run));
  const trace = { seed: run.seed, config: run.config, format: 'a timeline', names: {}, notes: [], leftOut: [] };
  const asked: FrameRequestCallback[] = [];
  const { store, actions } = wirePlayground(
    new RecordedCluster('lesson.ndjson', trace as never, timeline),
    createFrameScheduler((callback) => asked.push(callback)),
  );
  let frameMs = 0;
  const frame = (): void => {
    frameMs += 50;
    for (const callback of asked.splice(0)) callback(frameMs);
  };
  await eventually('the file is shown', () => store.getState().liveTimeline === timeline || frame());
  const shown = () =>
    eventually('the moment is shown', () => store.getState().replayedShare === undefined || undefined);
  return { store, actions, timeline, frame, shown };
}

it('an action that only the archive has is shown at its index, and plays on into the events that are held', async () => {
  const { store, actions, timeline, frame, shown } = await open();
  const index = timeline.outline.actions[0]?.index ?? NaN;
  expect(index).toBeLessThan(timeline.first);
  actions.rewind(index);
  await shown();
  expect(store.getState()).toMatchObject({ cursor: index, view: { atUs: 1_000_000 } });
  expect(store.getState().timeline.at(index)?.event).toMatchObject({ action: { type: 'kill' } });
  expect(store.getState().notices.map(({ message }) => message)).toEqual([
    'Old parts of the timeline lack their routine heartbeats.',
  ]);

  actions.playback.watch({ fromUs: 900_000, untilUs: 5_900_000, speed: 1 });
  const states = new Set<unknown>();
  for (let count = 0; count < 200 && store.getState().shownUs !== 5_900_000; count += 1) {
    await shown();
    frame();
    states.add(store.getState().view.world.machines['n2']?.status);
  }
  expect([...states]).toEqual(['up', 'down']);
  expect(store.getState().shownUs).toBe(5_900_000);
  expect(store.getState().timeline).toBe(timeline);
});

it('a jump does not deny the commits that only the archive has', async () => {
  const { store, actions } = await open();
  actions.playback.jump('commit', -1);
  const message = await eventually('it has answered', () => store.getState().notices.at(-1)?.message);
  expect(message).toBe('There is no earlier commit in this part of the run.');
});

it('a moment before the archive shows its first event, and says so', async () => {
  const { store, actions, timeline, shown } = await open(40);
  actions.playback.goTo(0);
  await shown();
  expect(store.getState().cursor).toBe(timeline.archive.start.index);
  expect(store.getState().notices.at(-1)?.message).toBe('The page no longer holds the events before this moment.');
});
