import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { restoreCluster, MAX_IDLE_US } from '../../../../src/play/control/run/restore.ts';
import { findSubstitute } from '../../../../src/play/control/run/substitute-run.ts';
import type { SavedRun } from '../../../../src/play/control/run/journal.ts';
import { SimulatedEngine } from '../../../../src/play/control/run/simulated-engine.ts';
import { createSimulatedCluster } from '../../../support/simulated-cluster.ts';
import { NodeHost } from '../../../../src/core/driver/simulated/node-host.ts';
import type { Recovered } from '../../../../src/core/driver/ports.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { Simulator } from '../../../../src/core/sim/simulator.ts';
import type { TimedAction } from '../../../../src/core/run/action.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { defaultRunConfig, MAX_RUN_US, type Run } from '../../../../src/core/run/run.ts';
import { changeWorld, initialWorld, smallestLatencyUs, type World } from '../../../../src/core/run/world.ts';
import { anyRun } from '../../../support/random-run.ts';
import { enough, scaled } from '../../../support/scale.ts';
import type { ClusterControl } from '../../../../src/play/control/cluster-control.ts';
import { EngineCluster } from '../../../../src/play/control/run/engine-cluster.ts';
import { noFrames } from '../../../../src/play/control/run/clock.ts';
import type { RecordedAction } from '../../../../src/play/control/run/action-log.ts';
import { MemoryJournal } from '../../../support/memory-journal.ts';
import { openPage } from '../../../support/simulated-page.ts';

/** The state after a page was closed in the middle of a window: the saved run and the content of each disk. */
interface ClosedPage {
  readonly run: Run;
  readonly disks: ReadonlyMap<NodeId, Recovered>;
}

/**
 * Plays the run up to a moment and closes the page within the next window. The nodes do not receive messages of the same window,
 * so each disk can end after any of the writes of its node in that window.
 */
function closePage(run: Run, share: number, choose: (choices: number) => number): ClosedPage {
  const startUs = Math.round(run.untilUs * share);
  const actions = run.actions.filter(({ atUs }) => atUs <= startUs);
  const writes = new Map<NodeId, Recovered[]>();
  let inWindow = false;
  const simulator = new Simulator({
    seed: run.seed,
    config: run.config,
    afterStep: ({ disks, nodes }) => {
      for (const [node, disk] of disks) {
        // A node that is down writes nothing. Damage to its disk does not count as a write.
        if (!nodes.has(node)) continue;
        const held = disk.load();
        const known = writes.get(node) ?? [];
        const last = known.at(-1);
        const same = last?.atUs === held.atUs && last.entries.length === held.entries.length && last.term === held.term;
        if (same) continue;
        writes.set(node, inWindow ? [...known, held] : [held]);
      }
    },
  });
  for (const { atUs, action } of actions) {
    simulator.advance(atUs);
    simulator.act(action);
  }
  simulator.advance(startUs);
  inWindow = true;
  simulator.advance(startUs + smallestLatencyUs(simulator.world));
  const disks = new Map([...writes].map(([node, held]) => [node, held[choose(held.length)] ?? failOnEmptyList()]));
  // The saved clock can be late, but not earlier than the last action.
  const lastUs = actions.at(-1)?.atUs ?? 0;
  const untilUs = lastUs + Math.floor(((startUs - lastUs) * choose(101)) / 100);
  return { run: { ...run, actions, untilUs }, disks };
}

/** The events of the nodes when they start from those disks. */
function startNodes(run: Run, world: World, nowUs: number, disks: ReadonlyMap<NodeId, Recovered>): TimelineEvent[] {
  const events: TimelineEvent[] = [];
  for (const [id, recovered] of disks) {
    if (world.machines[id]?.status === 'down') continue;
    const storage = { load: () => recovered, write: () => undefined, close: () => undefined };
    const emit = (event: TimelineEvent): number => events.push(event);
    const { config, seed } = run;
    void new NodeHost({ id, config, seed, world, nowUs, storage, recovered, deliver: () => undefined, emit });
  }
  return events;
}

/** The same run with each request sent three times at once, on links with a constant latency and disks without one. */
function withSimultaneousRequests(run: Run): Run {
  const latency = { meanMs: 20, spreadMs: 0 };
  const config = { ...run.config, network: { ...run.config.network, latency }, disk: { meanMs: 0, spreadMs: 0 } };
  const actions = run.actions.flatMap(({ atUs, action }, place): TimedAction[] => {
    if (action.type === 'set-disk' || action.type === 'set-links') return [];
    if (action.type !== 'request') return [{ atUs, action }];
    return ['a', 'b', 'c'].map((copy) => ({ atUs, action: { ...action, requestId: `${place}${copy}` } }));
  });
  return { ...run, config, actions };
}

function asSaved(run: Run): SavedRun {
  return { cluster: 'one', run, marks: new Map(), recording: undefined };
}

function failOnEmptyList(): never {
  throw new Error('The list is empty.');
}

const quiet = (): void => undefined;

describe('restoreCluster', () => {
  it('restores exactly the disks of the closed page, at any moment of random runs', async () => {
    let compared = 0;
    await fc.assert(
      fc.property(
        fc.oneof(anyRun(16), anyRun(16).map(withSimultaneousRequests)),
        fc.double({ min: 0, max: 1, noNaN: true }),
        fc.iterator(fc.nat(0xffff)),
        async (run, share, stream) => {
          const choose = (choices: number): number => (stream.next().value ?? 0) % choices;
          const { run: saved, disks } = closePage(run, share, choose);
          const lastWrites = new Map([...disks].map(([node, { atUs }]) => [node, atUs]));
          const engine = new SimulatedEngine(new Simulator({ seed: saved.seed, config: saved.config }));
          const restored = await restoreCluster(asSaved(saved), lastWrites, {
            createEngine: () => engine,
            onProgress: quiet,
          });
          const world = restored.actions.reduce(
            (before, { atUs, action }) => changeWorld(before, action, atUs),
            initialWorld(saved.config),
          );
          const nowUs = restored.actions.at(-1)?.atUs ?? 0;
          const { powerReturn } = restored;
          const real =
            powerReturn === undefined ? [] : startNodes(saved, changeWorld(world, powerReturn, nowUs), nowUs, disks);
          expect(await findSubstitute(asSaved(saved), restored, disks)).toBeUndefined();
          expect(restored.compare(real)).toBeUndefined();
          compared += real.length;
        },
      ),
      { numRuns: scaled(400) },
    );
    expect(compared).toBeGreaterThan(enough(200));
  });

  it('restarts the nodes of two power failures, even if a disk failed between them', async () => {
    const actions: TimedAction[] = [
      { atUs: 900_000, action: { type: 'set-disk', nodes: ['n2'], writes: 'full' } },
      { atUs: 1_000_000, action: { type: 'power-failure', nodes: ['n1'], clients: false } },
      { atUs: 1_000_001, action: { type: 'crash', node: 'n2', reason: 'Its disk is full.' } },
      { atUs: 1_000_002, action: { type: 'power-failure', nodes: ['n3'], clients: true } },
    ];
    const config = { ...defaultRunConfig, nodes: 3 };
    const run: Run = { format: 'whitewater-run', version: 2, seed: 1, config, actions, untilUs: 1_000_002 };
    const engine = new SimulatedEngine(new Simulator({ seed: run.seed, config }));
    const { powerReturn } = await restoreCluster(asSaved(run), new Map(), {
      createEngine: () => engine,
      onProgress: quiet,
    });
    expect(powerReturn).toEqual({ type: 'power-return', nodes: ['n1', 'n3'] });
  });
});

/** A run with three actions, 100 virtual ms apart, that continues for a while after them. */
async function recorded(): Promise<Run> {
  const cluster = createSimulatedCluster({ seed: 9 });
  await cluster.advanceTo(100);
  await cluster.kill('n1');
  await cluster.advanceTo(200);
  await cluster.cut([{ from: 'n2', to: 'n3' }]);
  await cluster.advanceTo(300);
  await cluster.revive('n1');
  await cluster.advanceTo(500);
  return cluster.run();
}

async function timedActions(cluster: ClusterControl): Promise<readonly (readonly [number, string])[]> {
  return (await cluster.run()).actions.map(({ atUs, action }) => [atUs / 1_000, action.type] as const);
}

describe('A page that is reloaded', () => {
  it('is restoring until its nodes have their power again', async () => {
    const journal = new MemoryJournal();
    await (await openPage(journal)).cluster.kill('n1');
    const tasks: unknown[] = [];
    await openPage(journal, undefined, (update) => {
      const hasReturn = update.type === 'events' && update.events.some(({ event }) => event.type === 'started');
      if (hasReturn) tasks.push(update.clock.task);
    });
    expect(tasks).toContain('restoring');
  });

  it('does not resume a replay that has reached its end', async () => {
    const journal = new MemoryJournal();
    const before = await openPage(journal);
    await before.cluster.load({ ...(await recorded()), untilUs: 300_000 });
    await before.cluster.advanceTo(300);
    const { cluster } = await openPage(journal);
    expect((await cluster.status()).clock.replay).toBeUndefined();
  });
});

describe('A page that is reloaded during a replay', () => {
  it('performs the remaining actions at their times, and then ends the replay', async () => {
    const journal = new MemoryJournal();
    const before = await openPage(journal);
    await before.cluster.load(await recorded());
    await before.cluster.advanceTo(200);
    const { cluster } = await openPage(journal);
    expect((await cluster.status()).clock.replay).toEqual({ untilUs: 500_000, actionsLeft: 1 });
    await cluster.advanceTo(499);
    expect((await cluster.status()).clock.replay).toEqual({ untilUs: 500_000, actionsLeft: 0 });
    await cluster.advanceTo(500);
    expect((await cluster.status()).clock.replay).toBeUndefined();
    expect(await timedActions(cluster)).toEqual([
      [100, 'kill'],
      [200, 'cut'],
      [200, 'power-failure'],
      [200, 'power-return'],
      [300, 'revive'],
    ]);
  });

  it('performs each action once, even after several reloads', async () => {
    const journal = new MemoryJournal();
    await (await openPage(journal)).cluster.load(await recorded());
    for (let reloads = 0; reloads < 3; reloads += 1) await openPage(journal);
    const { cluster } = await openPage(journal);
    await cluster.advanceTo(600);
    const done = (await timedActions(cluster)).filter(([, type]) => !type.startsWith('power'));
    expect(done).toEqual([
      [100, 'kill'],
      [200, 'cut'],
      [300, 'revive'],
    ]);
  });

  it('performs no remaining action if the user acted before the reload', async () => {
    const journal = new MemoryJournal();
    const before = await openPage(journal);
    await before.cluster.load(await recorded());
    await before.cluster.advanceTo(150);
    await before.cluster.kill('n2');
    const { cluster } = await openPage(journal);
    expect((await cluster.status()).clock.replay).toBeUndefined();
    await cluster.advanceTo(600);
    expect((await timedActions(cluster)).map(([, type]) => type)).toEqual([
      'kill',
      'kill',
      'power-failure',
      'power-return',
    ]);
  });
});

describe('The journal', () => {
  /** A journal with delayed writes. */
  class SlowJournal extends MemoryJournal {
    override async write(position: number, actions: readonly RecordedAction[]): Promise<void> {
      await new Promise((resolve) => setImmediate(resolve));
      await super.write(position, actions);
    }
  }

  it('contains an action or an undo when its call resolves', async () => {
    const journal = new SlowJournal();
    const { cluster } = await openPage(journal);
    await cluster.kill('n3');
    expect(journal.actions.map(({ action }) => action.type)).toEqual(['kill']);
    await cluster.undo();
    expect(journal.actions.map(({ action }) => action.type)).toEqual(['kill', 'revive']);
  });

  it('contains all requests before time advances', async () => {
    const journal = new SlowJournal();
    const { cluster } = await openPage(journal);
    for (const value of ['1', '2', '3']) void cluster.set('x', value).catch(() => undefined);
    await cluster.advanceTo(1);
    expect(journal.actions).toHaveLength(3);
  });
});

describe('A saved clock', () => {
  const run: Run = {
    format: 'whitewater-run',
    version: 2,
    seed: 5,
    config: { ...defaultRunConfig, nodes: 1 },
    actions: [],
    untilUs: 0,
  };

  async function restoredFrom(untilUs: number, lastWriteUs: number, actions: Run['actions'] = []) {
    const saved = { cluster: 'one', run: { ...run, actions, untilUs }, marks: new Map(), recording: undefined };
    const disks = new Map([['n1', lastWriteUs]]);
    return restoreCluster(saved, disks, {
      createEngine: () => new SimulatedEngine(new Simulator({ seed: run.seed, config: run.config })),
      onProgress: () => undefined,
    });
  }

  it('is used up to an hour after the last action and write', async () => {
    const restored = await restoredFrom(MAX_IDLE_US, 0);
    expect(restored.remark).toBeUndefined();
    expect(restored.actions.at(-1)?.atUs).toBe(MAX_IDLE_US);
  });

  it('is ignored with a remark beyond that', async () => {
    for (const absurd of [MAX_IDLE_US + 400_001, Number.MAX_SAFE_INTEGER]) {
      const { remark, actions } = await restoredFrom(absurd, 400_000);
      expect(remark).toMatch(/^The saved clock was \d+ virtual hours ahead of .*\.$/);
      expect(actions.at(-1)?.atUs).toBe(400_001);
    }
  });

  it('is refused if the run is longer than a virtual year', async () => {
    const atUs = MAX_RUN_US + 1;
    const late = [{ atUs, action: { type: 'kill', node: 'n1' } as const }];
    await expect(restoredFrom(atUs, 0, late)).rejects.toThrow('it is longer than the limit of one virtual year.');
  });
});

describe('A reset', () => {
  it.each([
    [8, 8],
    [undefined, 1],
  ])(
    'with the seed %s does not wait until the saved cluster is restored, and gets the seed %s',
    async (given, expected) => {
      const journal = new MemoryJournal();
      await (await openPage(journal)).cluster.kill('n1');
      const notices: string[] = [];
      let isRestoring = false;
      const cluster = EngineCluster.create({
        seed: 2,
        config: defaultRunConfig,
        playing: false,
        frames: noFrames,
        wallMs: () => 0,
        createEngine: (seed, config) => new SimulatedEngine(new Simulator({ seed, config })),
        nameCluster: () => 'two',
        journal,
        // It ends only when `onProgress` throws. A reset first loads a module, which can take any number of turns.
        restore: async (_saved, onProgress) => {
          for (;;) {
            onProgress(0.5);
            isRestoring = true;
            await new Promise((resolve) => setImmediate(resolve));
          }
        },
      });
      cluster.subscribe((update) => {
        if (update.type === 'notice') notices.push(update.message);
      });
      await expect.poll(() => isRestoring).toBe(true);
      await cluster.reset({ nodes: 3, ...(given && { seed: given }) });
      const { nodes, seed } = await cluster.status();
      expect([nodes.length, seed]).toEqual([3, expected]);
      expect(notices).toEqual([]);
    },
  );
});
