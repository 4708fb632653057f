import { describe, expect, it } from 'vitest';
import { recordRun } from '../../../src/core/sim/simulator.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { stretchOf } from '../../../src/ui/views/events/leader-change.tsx';
import { wirePlayground } from '../../../src/ui/state/playground.ts';
import { eventually } from '../../support/eventually.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';
import { createFrameScheduler } from '../../../src/ui/state/frame-scheduler.ts';

/** A playground of a simulated cluster that has elected a leader. Frames come on demand, 10 ms after one another. */
async function open() {
  const control = createSimulatedCluster({ seed: 3 });
  const asked: FrameRequestCallback[] = [];
  const playground = wirePlayground(
    control,
    createFrameScheduler((callback) => asked.push(callback)),
  );
  let frameMs = 0;
  const frames = (count = 1): void => {
    for (let frame = 0; frame < count; frame += 1) {
      frameMs += 10;
      for (const callback of asked.splice(0)) callback(frameMs);
    }
  };
  await control.advanceTo(1_000);
  frames();
  const { store, actions } = playground;
  return { control, store, actions, playback: actions.playback, frames };
}

describe('The past', () => {
  it('plays at the chosen speed, with moments between two events', async () => {
    const { store, playback, frames } = await open();
    playback.goTo(300_000);
    playback.setSpeed(0.1);
    playback.play();
    frames(5);
    const { shownUs, view, cursor, clock, timeline } = store.getState();
    expect(shownUs).toBe(305_000);
    expect(view).toBe(timeline.viewAfter(cursor ?? NaN));
    expect(view.atUs).toBeLessThanOrEqual(shownUs);
    expect(timeline.at((cursor ?? NaN) + 1)?.atUs).toBeGreaterThan(shownUs);
    expect(clock.playing).toBe(false);
    playback.pause();
    frames(5);
    expect(store.getState().shownUs).toBe(305_000);
  });

  it('goes over into the running cluster at the same speed', async () => {
    const { control, store, playback, frames } = await open();
    playback.goTo(990_000);
    playback.setSpeed(0.5);
    playback.play();
    frames(2);
    expect(store.getState().cursor).toBeUndefined();
    expect((await control.status()).clock).toMatchObject({ playing: true, speed: 0.5 });
  });

  it('leaves the clock of the cluster as it was when the person returns to live', async () => {
    const { control, store, actions, playback, frames } = await open();
    await control.play();
    frames();
    const { speed } = store.getState().clock;
    const [change] = store.getState().view.leaderChanges;
    if (change === undefined) throw new Error('There is no leader.');
    const stretch = stretchOf(change);
    playback.watch(stretch);
    expect((await control.status()).clock.playing).toBe(false);
    frames();
    expect(store.getState().playback).toMatchObject({ isPlaying: true, speed: stretch.speed });
    // Ten seconds, at 10 ms a frame.
    frames(1_500);
    expect(store.getState()).toMatchObject({ shownUs: change.committedUs, playback: { isPlaying: false } });
    actions.rewind(undefined);
    expect((await control.status()).clock).toMatchObject({ playing: true, speed });
  });

  it('shows events that the timeline has dropped, because the simulator plays the run again', async () => {
    const { control, store, actions, playback, frames } = await open();
    const all = recordRun(await control.run());
    const liveTimeline = new Timeline(store.getState().config, { maxEvents: 100 });
    liveTimeline.append(all);
    store.setState({ liveTimeline, timeline: liveTimeline });
    expect(liveTimeline.first).toBeGreaterThan(50);
    actions.rewind(20);
    await eventually('the older events are shown', async () => (store.getState().cursor === 20 ? true : undefined));
    const { timeline, view } = store.getState();
    expect(timeline).not.toBe(liveTimeline);
    expect(view.eventCount).toBe(21);
    expect(timeline.slice(0, 50)).toEqual(all.slice(0, 50));
    // It plays on into the events that the live timeline holds.
    playback.goTo((liveTimeline.at(liveTimeline.first)?.atUs ?? 0) - 1);
    playback.setSpeed(1);
    playback.play();
    frames(2);
    expect(store.getState().timeline).toBe(liveTimeline);
  });

  it('jumps to elections, faults and commits, and says if there is none', async () => {
    const { control, store, playback, frames } = await open();
    await control.kill('n2');
    await control.advanceTo(1_100);
    frames();
    const shownEvent = (): unknown => {
      const { cursor, timeline } = store.getState();
      return timeline.at(cursor ?? NaN)?.event;
    };
    const jumpTo = async (...[kind, direction]: Parameters<typeof playback.jump>): Promise<unknown> => {
      const before = store.getState();
      playback.jump(kind, direction);
      await eventually('it has jumped', async () => (store.getState() === before ? undefined : true));
      return shownEvent();
    };
    expect(await jumpTo('fault', -1)).toMatchObject({ type: 'action', action: { type: 'kill', node: 'n2' } });
    expect(await jumpTo('election', -1)).toMatchObject({ type: 'became-leader' });
    expect(await jumpTo('commit', 1)).toMatchObject({ type: 'commit-advanced', rule: 'commit-majority' });
    await jumpTo('violation', 1);
    expect(store.getState().notices.at(-1)?.message).toBe('There is no later violation.');
  });
});
