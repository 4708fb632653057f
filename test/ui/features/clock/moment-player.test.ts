import { expect, it } from 'vitest';
import { MomentPlayer } from '../../../../src/ui/features/clock/moment-player.ts';
import { createFrameScheduler } from '../../../../src/ui/state/frame-scheduler.ts';
import { wirePlayground } from '../../../../src/ui/state/playground.ts';
import { createSimulatedCluster } from '../../../support/simulated-cluster.ts';

/** Plays from 1 ms before a recorded kill at 3 s, with a frame that ends 5 ms after it. Returns what is shown at the pause. */
async function playToKill({ isSkipped }: { isSkipped: boolean }) {
  const control = createSimulatedCluster({ seed: 77 });
  const asked: FrameRequestCallback[] = [];
  const { store, actions } = wirePlayground(
    control,
    createFrameScheduler((callback) => asked.push(callback)),
  );
  const draw = () => {
    for (const callback of asked.splice(0)) callback(0);
  };
  const kill = { atUs: 3_000_000, action: { type: 'kill', node: 'n1' } } as const;
  await control.load({ ...(await control.run()), actions: [kill], untilUs: 4_000_000 }, { atMs: 2_999 });
  draw();
  const attempts: Promise<unknown>[] = [];
  const player = new MomentPlayer(store, { ...actions, attempt: (work) => attempts.push(work()) });
  player.next();
  const frame = control.advanceTo(3_005);
  if (isSkipped) player.next();
  await frame;
  await Promise.all(attempts);
  draw();
  const { shownUs, cursor, clock } = store.getState();
  return { shownUs, isLive: cursor === undefined, isPlaying: clock.playing };
}

it('stays live when the clock stops just after the moment', async () => {
  expect(await playToKill({ isSkipped: false })).toEqual({ shownUs: 3_005_000, isLive: true, isPlaying: false });
});

it('returns to the moment when a skip that was already waiting takes the clock past it', async () => {
  expect(await playToKill({ isSkipped: true })).toEqual({ shownUs: 3_000_000, isLive: false, isPlaying: false });
});
