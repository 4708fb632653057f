// @vitest-environment happy-dom
import { describe, expect, it } from 'vitest';
import type { Command } from '../../../src/play/control/commands/command.ts';
import { createFrameScheduler } from '../../../src/ui/state/frame-scheduler.ts';
import { MAX_WAITING_INPUTS } from '../../../src/ui/state/input-queue.ts';
import { wirePlayground } from '../../../src/ui/state/playground.ts';
import { runOnPage } from '../../../src/ui/state/run-on-page.ts';
import { showLinked } from '../../../src/ui/state/runs/links.ts';
import { RunMonitor } from '../../../src/ui/state/runs/run-monitor.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';

/** A paused cluster at 900 ms, in which n1 was killed at 700 ms. */
async function open() {
  const control = createSimulatedCluster({ seed: 77 });
  const asked: FrameRequestCallback[] = [];
  const scheduler = createFrameScheduler((callback) => asked.push(callback));
  const page = wirePlayground(control, scheduler, { savesRuns: false });
  let frameMs = 0;
  const frame = (): void => asked.shift()?.((frameMs += 1_000));
  await control.advanceTo(700);
  await control.kill('n1');
  await control.advanceTo(900);
  frame();
  return {
    ...page,
    control,
    frame,
    type: (command: Command) => runOnPage(page.store.getState(), page.actions, command),
    /** The actions of the run with their milliseconds, when all input is done. */
    readRun: async () => {
      const { actions } = await page.actions.whenShown(() => control.run());
      return actions.map(({ atUs, action }) => `${atUs / 1_000} ${action.type}`);
    },
    notices: () => page.store.getState().notices.map(({ message }) => message),
  };
}

const write: Command = { type: 'operation', operation: { type: 'set', key: 'z', value: '9' } };

describe('An action in the past', () => {
  it.each<[Command, string]>([
    [write, 'request'],
    [{ type: 'operation', operation: { type: 'get', key: 'z' } }, 'request'],
    [{ type: 'action', action: { type: 'split', groups: [['n1'], ['n2', 'n3', 'n4', 'n5']] } }, 'split'],
    [{ type: 'transfer', to: 'n1' }, 'transfer'],
    [{ type: 'add-node', node: undefined, voter: true }, 'change-membership'],
    [{ type: 'membership', change: { type: 'remove', node: 'n1' } }, 'change-membership'],
  ])('starts a branch at the moment shown: %j', async (command, type) => {
    const page = await open();
    page.actions.playback.goTo(600_000);
    void page.type(command).catch(() => undefined);
    const run = await page.readRun();
    expect(run.at(-1)).toBe(`600 ${type}`);
    expect(run).not.toContain('700 kill');
    expect(page.notices()).toEqual([expect.stringMatching(/^Branch at 0\.600 s: \S/)]);
  });

  it('starts one branch for the several actions of a form', async () => {
    const { actions, readRun } = await open();
    actions.playback.goTo(600_000);
    actions.act({ type: 'isolate', node: 'n2' });
    actions.act({ type: 'kill', node: 'n3' });
    expect(await readRun()).toEqual(['600 isolate', '600 kill']);
  });

  it('starts no branch if it is impossible there', async () => {
    const { actions, type, readRun } = await open();
    actions.playback.goTo(600_000);
    await expect(type({ type: 'action', action: { type: 'revive', node: 'n1' } })).rejects.toThrow(/n1/);
    expect(await readRun()).toEqual(['700 kill']);
  });

  it('changes the present if a script does it', async () => {
    const { actions, control, readRun } = await open();
    actions.playback.goTo(600_000);
    await control.kill('n2');
    expect(await readRun()).toEqual(['700 kill', '900 kill']);
  });

  it('is not done on a real cluster, which offers to return to the present', async () => {
    const { actions, store, type, readRun } = await open();
    actions.playback.goTo(600_000);
    store.setState(({ clock }) => ({ clock: { ...clock, real: {} as never } }));
    await expect(type(write)).rejects.toThrow(/real cluster/);
    store.getState().notices[0]?.offer?.accept();
    expect(store.getState().cursor).toBeUndefined();
    expect(await readRun()).toEqual(['700 kill']);
  });
});

describe('Undo', () => {
  it('gives a killed leader back with its commit index, and Redo kills it again', async () => {
    const { actions, control, readRun } = await open();
    const before = await control.status();
    await control.kill(before.leader ?? '');
    await control.advanceTo(1_000);
    const after = await control.events();
    actions.undo();
    await readRun();
    expect(await control.status()).toMatchObject({ leader: before.leader, nodes: before.nodes });
    actions.redo();
    await readRun();
    expect(await control.events()).toEqual(after);
  });

  it('takes back a write, an added node and an inverse action as one step each', async () => {
    const { actions, control, readRun } = await open();
    await control.undo();
    await control.addNode();
    void control.set('x', '1').catch(() => undefined);
    const whole = await readRun();
    for (let step = 0; step < 3; step += 1) actions.undo();
    expect(await readRun()).toEqual(['700 kill']);
    for (let step = 0; step < 3; step += 1) actions.redo();
    expect(await readRun()).toEqual(whole);
  });

  it('shows the result of each press at once, and rebuilds the run once', async () => {
    const { actions, control, store, frame, readRun } = await open();
    await control.kill('n2');
    await control.kill('n3');
    await control.advanceTo(1_000);
    frame();
    const readPicture = (): string => {
      const { shownUs, view } = store.getState();
      return `${shownUs / 1_000}:${view.world.nodes.filter((id) => view.world.machines[id]?.status === 'down').join()}`;
    };
    let rebuilds = -1;
    control.subscribe(({ type }) => void (rebuilds += Number(type === 'started')));
    const pictures = (['undo', 'undo', 'undo', 'redo'] as const).map((press) => {
      actions[press]();
      return readPicture();
    });
    expect(pictures).toEqual(['900:n1,n2', '900:n1', '700:', '900:n1']);
    const { nodes } = store.getState().view;
    expect([await readRun(), rebuilds]).toEqual([['700 kill'], 1]);
    expect(store.getState().view.nodes).toEqual(nodes);
    actions.redo();
    actions.redo();
    expect(readPicture()).toBe('1000:n1,n2,n3');
  });

  it('takes a press in the middle of its rebuild', async () => {
    const { actions, control, readRun } = await open();
    const events = await control.events();
    actions.undo();
    const stop = control.subscribe((update) => {
      if (update.type !== 'clock' || update.clock.progress === undefined) return;
      stop();
      actions.redo();
    });
    await control.status();
    expect(await readRun()).toEqual(['700 kill']);
    expect(await control.events()).toEqual(events);
  });

  it('does not overtake an action between two presses, of a person or a script', async () => {
    const { actions, control, readRun } = await open();
    await control.kill('n2');
    await Promise.all([control.takeBack(), control.isolate('n3'), control.takeBack(), control.kill('n2')]);
    actions.undo();
    actions.act({ type: 'isolate', node: 'n3' });
    actions.undo();
    expect(await readRun()).toEqual(['700 kill']);
  });

  it('of the first action of a branch returns to the run before, and Redo to the branch', async () => {
    const { actions, control, readRun } = await open();
    const events = await control.events();
    actions.playback.goTo(600_000);
    actions.act({ type: 'isolate', node: 'n2' });
    actions.act({ type: 'kill', node: 'n3' });
    actions.undo();
    expect(await readRun()).toEqual(['600 isolate']);
    for (let turn = 0; turn < 2; turn += 1) {
      actions.undo();
      expect(await readRun()).toEqual(['700 kill']);
      expect(await control.events()).toEqual(events);
      actions.redo();
      expect(await readRun()).toEqual(['600 isolate']);
    }
  });

  it('can be redone after time has passed, but not after another action', async () => {
    const { control } = await open();
    await control.takeBack();
    await control.advanceTo(1_000);
    expect((await control.status()).clock.redoable).toEqual({ type: 'kill', node: 'n1' });
    await control.isolate('n2');
    expect(await control.redo()).toBeUndefined();
  });

  it('is the inverse action as a command', async () => {
    const { type, readRun } = await open();
    await type({ type: 'undo' });
    expect(await readRun()).toEqual(['700 kill', '900 revive']);
  });
});

describe('While a run is rebuilt', () => {
  it('the picture stays', async () => {
    const { actions, control, store, frame, readRun } = await open();
    actions.playback.goTo(600_000);
    const moments = new Set<number>();
    store.subscribe(({ shownUs }) => moments.add(shownUs));
    control.subscribe(frame);
    actions.act({ type: 'kill', node: 'n2' });
    await readRun();
    expect([...moments]).toEqual([600_000]);
  });

  it('the page stays busy until it shows the result', async () => {
    const { actions, control, store, frame } = await open();
    await actions.outOfSight(async () => {
      await control.takeBack();
      frame();
      expect(store.getState().cursor).toBeDefined();
      expect(store.getState().clock.task).toBe('going-to-moment');
    });
    expect(store.getState()).toMatchObject({ cursor: undefined, clock: { busy: undefined, task: undefined } });
  });

  it('input waits for the end of a shared run, whose reader does not get the tab Runs', async () => {
    const page = await open();
    const run = await page.control.run();
    await page.control.load(run);
    const linked = { run, moment: { atUs: run.untilUs }, panels: ['runs', 'timeline'] };
    void page.actions.outOfSight(() => showLinked(page, linked));
    page.actions.act({ type: 'isolate', node: 'n2' });
    void page.type(write).catch(() => undefined);
    expect(await page.readRun()).toEqual(['700 kill', '900 isolate', '900 request']);
    expect(page.store.getState().panels).toEqual(['timeline']);
  });

  it('a link shows a step back within the last moment of its run', async () => {
    const page = await open();
    await page.control.kill('n2');
    await page.control.kill('n3');
    const run = await page.control.run();
    await page.control.load(run);
    await page.actions.outOfSight(() => showLinked(page, { run, moment: { atUs: run.untilUs, back: 1 } }));
    page.frame();
    expect(page.store.getState().view.world.machines).toMatchObject({ n2: { status: 'down' }, n3: { status: 'up' } });
  });

  it('a Stop ends the replay of a link where it is', async () => {
    const page = await open();
    const run = { ...(await page.control.run()), untilUs: 3_600_000_000 };
    await page.control.load(run);
    const unsubscribe = page.control.subscribe((update) => {
      if (update.type !== 'events' || update.clock.task === undefined) return;
      unsubscribe();
      void page.control.pause();
    });
    await page.actions.outOfSight(() => showLinked(page, { run, moment: { atUs: run.untilUs } }));
    expect((await page.control.status()).clock.nowUs).toBeLessThan(run.untilUs);
  });

  it('a violation does not end the replay of a link', async () => {
    const page = await open();
    const saved = await page.control.run();
    const config = { ...saved.config, sabotages: ['vote-before-disk'] as const };
    const run = { ...saved, config, untilUs: 300_000_000 };
    await page.control.load(run);
    const monitor = new RunMonitor({ ...page, wallMs: () => 0 });
    page.frame();
    await page.actions.outOfSight(() => showLinked(page, { run, moment: { atUs: run.untilUs } }));
    expect(monitor.hasViolation).toBe(true);
    expect((await page.control.status()).clock.nowUs).toBe(run.untilUs);
  });

  it('input beyond the maximum is refused with a reason', async () => {
    const { actions } = await open();
    await actions.outOfSight(async () => {
      for (let count = 0; count < MAX_WAITING_INPUTS; count += 1) void actions.whenShown(async () => undefined);
      await expect(actions.whenShown(async () => undefined)).rejects.toThrow(/Too many actions/);
    });
  });
});
