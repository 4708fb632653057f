import { expect, it, onTestFinished } from 'vitest';
import { createFrameScheduler } from '../../../src/ui/state/frame-scheduler.ts';
import { wirePlayground } from '../../../src/ui/state/playground.ts';
import { addInTurn } from '../../../src/ui/views/actions/addition-queue.ts';
import { eventually } from '../../support/eventually.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';

/** A playground of a simulated cluster with a leader. */
async function open() {
  const control = createSimulatedCluster({ seed: 3 });
  const asked: FrameRequestCallback[] = [];
  const playground = wirePlayground(
    control,
    createFrameScheduler((callback) => asked.push(callback)),
  );
  onTestFinished(() => playground.dispose());
  const { store } = playground;
  /** Lets time pass, and returns the notices of the next frame. */
  const after = async (forMs: number): Promise<readonly string[]> => {
    await control.advanceTo((await control.status()).clock.nowUs / 1_000 + forMs);
    asked.shift()?.(0);
    return store.getState().notices.map(({ message }) => message);
  };
  const waitForCause = (type: string): Promise<unknown> =>
    eventually('there is a notice', () => store.getState().notices.find(({ cause }) => cause.type === type));
  await after(600);
  const { leader = '' } = await control.status();
  return { control, ...playground, after, waitForCause, leader };
}

it('the refusal of a change of members ends when the previous change is committed', async () => {
  const { control, actions, after, waitForCause, leader } = await open();
  const [first = '', second = ''] = ['n1', 'n2', 'n3'].filter((node) => node !== leader);
  await control.removeNode(first);
  actions.attempt(() => control.removeNode(second));
  await waitForCause('refusal');
  expect(await after(1)).toEqual(['The previous change is not committed yet.']);
  expect(await after(200)).toEqual([]);
});

it('a notice about a missing leader ends with the election', async () => {
  const { control, actions, after, waitForCause, leader } = await open();
  await control.kill(leader);
  actions.attempt(() => control.addNode());
  await waitForCause('no-leader');
  expect(await after(1)).toHaveLength(1);
  expect(await after(1_000)).toEqual([]);
});

it('nodes that crash on full disks share one notice, which names those that are still down', async () => {
  const { control, after, leader } = await open();
  const [first = '', second = ''] = ['n1', 'n2', 'n3'].filter((node) => node !== leader);
  await control.setWrites('full', [first, second]);
  void control.set('x', '1');
  expect(await after(300)).toEqual([expect.stringContaining(`${first} and ${second} stopped`)]);
  await control.setWrites('kept');
  await control.revive(first);
  expect(await after(1)).toEqual([expect.stringContaining(`${second}'s disk is full`)]);
  await control.revive(second);
  expect(await after(1)).toEqual([]);
});

it('another failure ends with the next action', async () => {
  const { control, actions, after, waitForCause } = await open();
  actions.attempt(() => Promise.reject(new Error('The file is empty.')));
  await waitForCause('failure');
  expect(await after(100)).toHaveLength(1);
  await control.kill('n1');
  expect(await after(1)).toEqual([]);
});

it('a new cluster ends all notices, except those about the page', async () => {
  const { control, actions, after } = await open();
  actions.notify('problem', 'About the run.');
  actions.notify('problem', 'About the page.', undefined, { type: 'page' });
  await control.reset();
  expect(await after(1)).toEqual(['About the page.']);
});

it('the page shows the last three notices', async () => {
  const { actions, after } = await open();
  for (const message of ['a', 'b', 'c', 'd']) actions.notify('problem', message);
  expect(await after(1)).toEqual(['b', 'c', 'd']);
});

it('four nodes that are asked for at once all become voters', async () => {
  const { control, store, actions, after } = await open();
  for (let click = 0; click < 4; click += 1) addInTurn(store, actions, () => control.addNode());
  expect(await after(1)).toEqual([expect.stringMatching(/^3 nodes wait/)]);
  for (let frame = 0; frame < 50; frame += 1) await after(20);
  expect(await after(100)).toEqual([]);
  expect((await control.status()).configuration.voters).toHaveLength(9);
});

it('at most 16 nodes wait, and none is added to a new cluster', async () => {
  const { control, store, actions, after } = await open();
  for (let click = 0; click < 18; click += 1) addInTurn(store, actions, () => control.addNode());
  expect(await after(1)).toEqual([expect.stringMatching(/^16 nodes wait/), 'At most 16 nodes can wait.']);
  await control.reset();
  for (let frame = 0; frame < 3; frame += 1) expect(await after(300)).toEqual([]);
  expect((await control.status()).nodes).toHaveLength(5);
});
