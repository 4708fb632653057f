import { expect, it } from 'vitest';
import { ProgramCluster } from '../../../../src/exam/browser/program-cluster.ts';
import { noFrames } from '../../../../src/play/control/run/clock.ts';
import { paletteItems } from '../../../../src/ui/features/palette/palette-items.ts';
import { cannotGoByHand } from '../../../../src/ui/state/by-hand.ts';
import { createFrameScheduler } from '../../../../src/ui/state/frame-scheduler.ts';
import { wirePlayground } from '../../../../src/ui/state/playground.ts';
import { returnToOwnCluster } from '../../../../src/ui/state/runs/own-cluster.ts';
import { SavedRuns } from '../../../../src/ui/state/runs/saved-runs.ts';
import { captionOf } from '../../../../src/play/narration/moment/caption.ts';
import { example } from '../../../exam/subjects.ts';
import { pasteLines } from '../../../support/by-hand-scenarios.ts';
import { memoryRuns } from '../../../support/memory-runs.ts';
import { exampleTraits, inProcess } from '../../../support/remote-program.ts';
import { createSimulatedCluster } from '../../../support/simulated-cluster.ts';

async function open() {
  const own = createSimulatedCluster({ seed: 77 });
  const asked: FrameRequestCallback[] = [];
  const { store, actions } = wirePlayground(
    own,
    createFrameScheduler((callback) => asked.push(callback)),
  );
  const program = new ProgramCluster(
    { name: 'raft.ts', traits: exampleTraits, openProgram: () => inProcess(example) },
    noFrames,
  );
  await actions.clusters.showFile(program);
  await program.advanceTo(400);
  const shown = () => {
    asked.shift()?.(0);
    return store.getState();
  };
  return { own, program, store, actions, shown };
}

it('the run of a program branches, but is never saved, and the own cluster stays as it was', async () => {
  const { own, program, store, actions, shown } = await open();
  const { list } = memoryRuns();
  shown();
  actions.playback.goTo(300_000);
  actions.act({ type: 'kill', node: 'n1' });
  const { nodes, clock } = await actions.whenShown(() => program.status());
  expect([nodes[0]?.status, clock.nowUs <= 300_001]).toEqual(['down', true]);
  await new SavedRuns({ store, list, actions, own: { id: undefined } }).savePresent();
  expect((await list.read()).runs).toEqual([]);
  await returnToOwnCluster(store, actions);
  expect(shown().control).toBe(own);
  expect((await own.run()).actions).toEqual([]);
});

it('of two programs that are started at once, the one that is not shown is ended', async () => {
  const { store, actions } = await open();
  await actions.clusters.closeFile();
  const options = { name: 'raft.ts', traits: exampleTraits, openProgram: () => inProcess(example) };
  const [first, second] = [new ProgramCluster(options, noFrames), new ProgramCluster(options, noFrames)];
  await Promise.all([actions.clusters.showFile(first), actions.clusters.showFile(second)]);
  expect(store.getState().control).toBe(second);
  await expect(first.advanceTo(1)).rejects.toThrow(/closed/);
});

it('a program refuses By hand with the sentence of the menu', async () => {
  const { program, shown } = await open();
  const reason = 'Your program runs its own timers, so it cannot go on by hand.';
  expect(cannotGoByHand(shown())).toBe(reason);
  for (const line of ['by-hand on', 'heartbeat 1', 'deliver all']) {
    await expect(pasteLines(program, [line])).rejects.toThrow(reason);
  }
});

it('the palette greys out the commands that a program cannot do', async () => {
  const items = paletteItems((await open()).shown());
  const labels = [
    'Kill n1',
    'Restart n1',
    'Time out n1',
    'Start a load',
    'Save run',
    'Copy link to this moment',
    'New cluster…',
  ];
  const possible = labels.filter((label) => !items.some((item) => item.label === label && item.reason !== undefined));
  expect(possible).toEqual(['Kill n1', 'Restart n1']);
});

it('the caption follows a write to a program', async () => {
  const { program, shown } = await open();
  await program.act({
    type: 'request',
    client: 'c1',
    requestId: 'r1',
    operation: { type: 'set', key: 'x', value: '5' },
  });
  expect(captionOf(shown()).text).toMatch(/^n\d copies x=5 to its followers/);
});
