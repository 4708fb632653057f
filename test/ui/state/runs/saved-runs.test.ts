import { hash } from 'node:crypto';
import { expect, it } from 'vitest';
import { wirePlayground } from '../../../../src/ui/state/playground.ts';
import { UNNAMED } from '../../../../src/ui/state/runs/run-titles.ts';
import { SavedRuns } from '../../../../src/ui/state/runs/saved-runs.ts';
import { setView } from '../../../../src/ui/state/tab-view.ts';
import { digestActions } from '../../../../src/play/control/run/run-digest.ts';
import { branchOffers } from '../../../../src/ui/views/actions/branch-items.tsx';
import { memoryRuns } from '../../../support/memory-runs.ts';
import { createSimulatedCluster } from '../../../support/simulated-cluster.ts';
import { createFrameScheduler } from '../../../../src/ui/state/frame-scheduler.ts';
import { readRecordedEvents } from '../../../support/recorded-events.ts';

function open() {
  const control = createSimulatedCluster({ seed: 77 });
  const asked: FrameRequestCallback[] = [];
  const { store, actions } = wirePlayground(
    control,
    createFrameScheduler((callback) => asked.push(callback)),
  );
  const notices: string[] = [];
  const { list } = memoryRuns();
  const saved = new SavedRuns({
    store,
    list,
    own: { id: undefined },
    actions: { ...actions, notify: (_, text) => notices.push(text) },
  });
  return { control, store, saved, list, notices, frame: () => asked.shift()?.(0) };
}

it('a lost vote is one click: the branch begins when the vote was sent, and the run before it is saved', async () => {
  const { control, store, saved, list, notices, frame } = open();
  await control.advanceTo(800);
  frame();
  const { timeline } = store.getState();
  const before = timeline.slice();
  const index = before.findIndex(
    ({ event }) =>
      event.type === 'message-sent' && event.message.type === 'request-vote-reply' && event.message.granted,
  );
  const voter = before[index]?.actor ?? '';
  const [goOn, lost] = branchOffers(timeline, index);
  expect(goOn?.label).toBe('Continue from here');
  expect(lost?.label).toBe(`What if ${voter}’s vote had been lost?`);
  if (lost === undefined) return;
  await saved.branch(lost.point);
  await saved.savePresent();

  const after = await readRecordedEvents(control);
  expect(after.slice(0, index + 1)).toEqual(before.slice(0, index + 1));
  expect(after.at(-1)?.event).toMatchObject({ type: 'action', action: { type: 'change-message' } });
  const { runs } = await list.read();
  const [branch, parent] = runs;
  const name = `Branch at ${((branch?.parent?.untilUs ?? 0) / 1e6).toFixed(3)} s: ${voter}’s vote was lost`;
  expect(runs).toHaveLength(2);
  expect(parent).toMatchObject({ name: '5 nodes, seed 77', run: { untilUs: 800_000, actions: [] } });
  expect(branch).toMatchObject({ name, parent: { id: parent?.id } });
  expect(notices).toEqual([`${name}. The run before it is saved.`]);

  if (parent === undefined) return;
  await saved.open(parent);
  expect((await control.status()).clock.nowUs).toBe(800_000);
  expect(await readRecordedEvents(control)).toEqual(before);
});

it('a run in which a person did something is saved before a new cluster replaces it', async () => {
  const { control, saved, list } = open();
  await control.advanceTo(100);
  await saved.replace(() => control.reset({ seed: 5 }));
  expect((await list.read()).runs).toEqual([]);
  await control.kill('n2');
  await saved.replace(() => control.reset({ seed: 6 }));
  expect((await list.read()).runs.map(({ name }) => name)).toEqual(['Kill n2']);
});

it('a recorded run is saved whole, also if a person leaves or changes it before its end', async () => {
  const { control, saved, list } = open();
  await control.advanceTo(100);
  await control.kill('n2');
  await control.advanceTo(400);
  await control.revive('n2');
  const recorded = await control.run();
  await saved.replace(() => control.load(recorded), recorded);
  await control.advanceTo(200);
  await control.kill('n3');
  await saved.replace(() => control.reset({ seed: 5 }));
  const { runs } = await list.read();
  expect(runs.map(({ run }) => run.actions.length)).toEqual([2, 2]);
  expect(runs.map(({ run, parent }) => ({ untilUs: run.untilUs, parent: parent?.untilUs }))).toEqual([
    { untilUs: 200_000, parent: 200_000 },
    { untilUs: 400_000, parent: undefined },
  ]);
});

it('a new cluster beside the own one does not keep the title of the run from a link', async () => {
  const { control, store, saved, list } = open();
  await control.advanceTo(100);
  setView(control, { type: 'run', title: 'My colleague’s run' });
  store.setState({ opened: 'My colleague’s run' });
  await control.kill('n2');
  await saved.replace(() => control.reset({ seed: 5 }));
  expect(store.getState().opened).toBe(UNNAMED);
  await control.kill('n3');
  await saved.savePresent();
  expect((await list.read()).runs.map(({ name }) => name)).toEqual(['Kill n3', 'My colleague’s run']);
});

it('Undo of the first action of a branch leaves only the run before it, and Redo lists the branch again', async () => {
  const { control, store, saved, list, frame } = open();
  await control.advanceTo(800);
  frame();
  await saved.branch({ index: store.getState().timeline.indexAt(400_000), atUs: 400_000 });
  await control.kill('n1');
  const readList = async () => {
    await saved.savePresent();
    const { runs } = await list.read();
    return [runs.length, runs.find(({ id }) => id === saved.presentId)?.name];
  };
  await control.takeBack();
  expect(await readList()).toEqual([1, '5 nodes, seed 77']);
  await control.redo();
  expect(await readList()).toEqual([2, expect.stringMatching(/^Branch at 0\.400/)]);
});

it('a run beside the cluster is saved once a person changes it, at any size, under a name that tells of its link', async () => {
  const { control, saved, list } = open();
  await control.advanceTo(400);
  for (let count = 0; count < 30; count += 1) {
    const value = hash('shake256', String(count), { outputLength: 2_000 });
    void control.set(`k${count}`, value).catch(() => undefined);
  }
  await control.kill('n2');
  setView(control, { type: 'run', title: 'Large', original: digestActions(await control.run()), isFromLink: true });
  await control.advanceTo(500);
  expect(await saved.saveChanges()).toBe(false);
  await control.takeBack();
  expect(await saved.saveChanges()).toBe(false);
  await control.redo();
  expect(await saved.saveChanges()).toBe(false);
  await control.kill('n3');
  expect(await saved.saveChanges()).toBe(true);
  await control.kill('n4');
  expect(await saved.saveChanges()).toBe(true);
  expect((await list.read()).runs).toMatchObject([{ name: 'Large (from a link)', run: await control.run() }]);
});

it('an entry counts as shown only while the page shows all its actions', async () => {
  const { control, store, saved, list } = open();
  await control.kill('n2');
  await saved.savePresent();
  const id = saved.presentId;
  expect(id).toBeDefined();

  const { clock } = store.getState();
  store.setState({ clock: { ...clock, program: { name: 'My Raft' } as never } });
  expect(saved.presentId).toBeUndefined();
  store.setState({ clock });

  const run = await control.run();
  const inOtherTab = { atUs: 1_000, action: { type: 'kill', node: 'n3' } } as const;
  await list.save({ ...run, actions: [...run.actions, inOtherTab], untilUs: 1_000 }, id);
  await saved.savePresent();
  expect(saved.presentId).toBeUndefined();
});
