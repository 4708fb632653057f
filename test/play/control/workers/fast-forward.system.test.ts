import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { RunStart, RunJournal } from '../../../../src/play/control/run/journal.ts';
import { restoreCluster } from '../../../../src/play/control/run/restore.ts';
import { WorkerEngine, type SimulatedStart } from '../../../../src/play/control/workers/worker-engine.ts';
import { StorageError } from '../../../../src/core/driver/ports.ts';
import { drawHandRun } from '../../../../src/core/sim/fuzz/draw-moves.ts';
import { recordRun, Simulator } from '../../../../src/core/sim/simulator.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../../../../src/core/run/run.ts';
import { defaultLoad } from '../../../../src/core/run/load.ts';
import { checkRun } from '../../../../src/core/run-input/run-file.ts';
import { MemoryJournal } from '../../../support/memory-journal.ts';
import { anyRun, smallSize, withLies } from '../../../support/random-run.ts';
import { ThreadWorker, type NodeDatabases, type WorkerFaults } from '../../../support/thread-worker.ts';
import { scaled, seedOr } from '../../../support/scale.ts';
import { ActionLog } from '../../../../src/play/control/run/action-log.ts';
import { Replay, type RunSession } from '../../../../src/play/control/run/run-session.ts';
import { SimulatedEngine } from '../../../../src/play/control/run/simulated-engine.ts';
import type { ClusterControl } from '../../../../src/play/control/cluster-control.ts';
import { EngineCluster } from '../../../../src/play/control/run/engine-cluster.ts';
import { noFrames } from '../../../../src/play/control/run/clock.ts';
import { WorkerFastForward } from '../../../../src/play/control/workers/fast-forward.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { shouldFastForward } from '../../../../src/play/control/workers/jump-costs.ts';
import { readRecordedEvents } from '../../../support/recorded-events.ts';

/** The number of random runs. */
const RUNS = scaled(40);

/** A run of three nodes with two requests and a kill. */
const recorded: Run = {
  format: 'whitewater-run',
  version: RUN_VERSION,
  seed: 5,
  config: { ...defaultRunConfig, nodes: 3 },
  actions: [
    {
      atUs: 900_000,
      action: { type: 'request', client: 'c1', requestId: 'r1', operation: { type: 'set', key: 'x', value: '5' } },
    },
    { atUs: 1_200_000, action: { type: 'kill', node: 'n3' } },
    {
      atUs: 1_300_000,
      action: { type: 'request', client: 'c1', requestId: 'r2', operation: { type: 'set', key: 'y', value: '6' } },
    },
  ],
  untilUs: 2_000_000,
};

describe('A fast-forwarded run', () => {
  it(`continues as if its nodes had played it, at any moment of ${RUNS} random runs`, async () => {
    const seed = seedOr(20_261_130);
    const small = anyRun(16, smallSize);
    // With unreliable disks a run can become invalid, because a start of a node is missing.
    const anyOne = fc.oneof(small, small.map(withLies)).filter((run) => !('error' in checkRun(run)));
    const shares = fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { minLength: 1, maxLength: 2 });
    for (const [place, [run, ahead]] of (
      await fc.sample(fc.tuple(anyOne, shares), { numRuns: RUNS, seed })
    ).entries()) {
      const { cluster, fastForwards } = openPage();
      await cluster.load(run);
      const moments = ahead.map((share) => Math.round((share * run.untilUs) / 1_000)).sort((one, other) => one - other);
      for (const atMs of moments) {
        await cluster.advanceTo(atMs);
        // From here, the nodes in the workers play single steps.
        for (let steps = 0; steps < 20; steps += 1) await cluster.step();
      }
      // If the steps went beyond the end, this shows the remaining events of that time.
      do await cluster.advanceTo(run.untilUs / 1_000);
      while ((await cluster.status()).clock.nowUs < run.untilUs);
      const what = `run ${place} of seed ${seed}, ahead to ${moments.join(', ')} ms`;
      expect(fastForwards(), what).toBeGreaterThan(moments.length);
      expect(await readRecordedEvents(cluster), what).toEqual(recordRun(await cluster.run()));
      await cluster.dispose();
    }
  });

  it('hands waiting messages over to its nodes, also in the middle of a move', async () => {
    let waited = 0;
    for (let seed = 1; seed <= Math.max(10, RUNS); seed += 1) {
      const run = drawHandRun(seed);
      const { cluster } = openPage();
      await cluster.load(run, { atMs: (run.actions[Math.floor(run.actions.length / 2)]?.atUs ?? 0) / 1_000 });
      waited += (await cluster.status()).waiting.length;
      while ((await cluster.status()).clock.replay?.actionsLeft) await cluster.step();
      // This shows the remaining events of the moment.
      await cluster.advanceTo(0);
      expect(await readRecordedEvents(cluster), `seed ${seed}`).toEqual(recordRun(await cluster.run()));
      await cluster.dispose();
    }
    expect(waited).toBeGreaterThan(10);
  });

  it('names its new databases in the journal only after they are complete, and can be restored from them', async () => {
    const beginnings: { readonly cluster: string; readonly lastWrites: readonly (number | undefined)[] }[] = [];
    class Watching extends MemoryJournal {
      override begin(beginning: RunStart): Promise<void> {
        const { cluster } = beginning;
        const lastWrites = ['n1', 'n2', 'n3'].map(
          (node) => databases.get(`whitewater/${cluster}/${node}`)?.lastWriteUs,
        );
        if (beginning.hasNoDatabases !== true) beginnings.push({ cluster, lastWrites });
        return super.begin(beginning);
      }
    }
    const journal = new Watching();
    const { cluster, databases } = openPage({ journal });
    await cluster.load(recorded);
    const before = beginnings.length;
    await cluster.advanceTo(1_600);
    const { saved } = await journal.load();
    expect(beginnings).toHaveLength(before + 1);
    const last = beginnings.at(-1);
    expect(saved?.cluster).toBe(last?.cluster);
    expect(saved?.run.actions).toEqual(recorded.actions);
    // n3 was down when y was written.
    expect(last?.lastWrites.map((atUs) => atUs !== undefined && atUs > 1_300_000)).toEqual([true, true, false]);
    const eventsBefore = await readRecordedEvents(cluster);
    await cluster.dispose();

    if (saved === undefined) throw new Error('The journal is empty.');
    const lastWrites = new Map(['n1', 'n2', 'n3'].map((node, place) => [node, last?.lastWrites[place] ?? -1]));
    const { seed, config } = recorded;
    const restored = await restoreCluster({ ...saved, run: { ...saved.run, untilUs: 1_600_000 } }, lastWrites, {
      createEngine: (resume) => {
        const createWorker = (id: string): Worker => ThreadWorker.as(new ThreadWorker(id, databases));
        return new WorkerEngine({ seed, config, cluster: saved.cluster, createWorker, resume });
      },
      onProgress: () => undefined,
    });
    expect(restored.timeline.slice(0, eventsBefore.length)).toEqual(eventsBefore);
    expect(restored.powerReturn).toEqual({ type: 'power-return', nodes: ['n1', 'n2'] });
    if (restored.powerReturn === undefined) return;
    const { events } = await restored.engine.act(restored.powerReturn);
    expect(restored.compare(events)).toBeUndefined();
    await restored.engine.dispose();
  });

  it('stops when the clock is paused, and its nodes continue from there', async () => {
    const { cluster } = openPage();
    await cluster.reset({ nodes: 3, seed: 5 });
    const far = 600_000;
    const stopped = new Promise<void>((resolve) => {
      cluster.subscribe((update) => {
        if (update.type === 'events' && update.clock.nowUs > 2_000_000) void cluster.pause().then(resolve);
      });
    });
    await cluster.advanceTo(far);
    await stopped;
    const { clock } = await cluster.status();
    expect(clock.nowUs).toBeLessThan(far * 1_000);
    await cluster.kill('n1');
    for (let steps = 0; steps < 40; steps += 1) await cluster.step();
    await cluster.advanceTo((await cluster.status()).clock.nowUs / 1_000);
    expect(await readRecordedEvents(cluster)).toEqual(
      recordRun(await cluster.run()).slice(-(await readRecordedEvents(cluster)).length),
    );
    await cluster.dispose();
  });

  it('waits for a database that takes four minutes to write', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const { cluster, notices } = openPage({ faults: { beforeFill: () => void vi.advanceTimersByTime(240_000) } });
    await cluster.load({ ...recorded, config: { ...recorded.config, nodes: 1 }, actions: [] });
    await cluster.advanceTo(1_500);
    const { nodes } = await cluster.status();
    expect({ notices, statuses: nodes.map(({ status }) => status) }).toEqual({ notices: [], statuses: ['up'] });
    await cluster.dispose();
  });

  it('records a crash if the database of a node cannot be written', async () => {
    const { cluster, notices } = openPage({
      faults: {
        beforeFill: ({ id }) => {
          if (id === 'n2') throw new StorageError('full', "n2's disk is full.");
        },
      },
    });
    await cluster.load(recorded);
    await cluster.advanceTo(1_500);
    const { nodes } = await cluster.status();
    expect(nodes.map(({ status }) => status)).toEqual(['up', 'down', 'down']);
    expect(notices).toContain("n2's disk is full.");
    for (let steps = 0; steps < 20; steps += 1) await cluster.step();
    await cluster.advanceTo(1_900);
    const run = await cluster.run();
    expect(run.actions.at(-1)).toEqual({
      atUs: 1_500_000,
      action: { type: 'crash', node: 'n2', reason: "n2's disk is full." },
    });
    expect(await readRecordedEvents(cluster)).toEqual(recordRun(run));
    await cluster.dispose();
  });
});

/** A run at that virtual second, with this number of actions left to replay. */
async function runAt(
  seconds: number,
  { nodes = 5, actionsLeft = 0, actionsAtUs = seconds * 1e6 } = {},
): Promise<Pick<RunSession, 'engine' | 'actionLog' | 'replay'>> {
  const config = { ...defaultRunConfig, nodes };
  const engine = new SimulatedEngine(new Simulator({ seed: 1, config }));
  // While no node is up, the simulator skips the time.
  await engine.act({ type: 'power-failure', nodes: engine.world.nodes, clients: true });
  await engine.advance(seconds * 1e6);
  const heal = { atUs: actionsAtUs, action: { type: 'heal', links: undefined } } as const;
  const actions = Array.from({ length: actionsLeft }, () => heal);
  return { engine, actionLog: new ActionLog(1, config), replay: new Replay({ untilUs: seconds * 1e6, actions }) };
}

describe('shouldFastForward', () => {
  it('is true for a long time or many actions ahead', async () => {
    const run = await runAt(0);
    expect(shouldFastForward(run, 10e6)).toBe(false);
    expect(shouldFastForward(run, 120e6)).toBe(true);
    expect(shouldFastForward(await runAt(0, { actionsLeft: 10_000 }), 10e6)).toBe(true);
  });

  it('is true for the minute of a lesson, but not for a step before its actions', async () => {
    const lesson = await runAt(0, { actionsLeft: 60, actionsAtUs: 8e6 });
    expect(shouldFastForward(lesson, 60e6)).toBe(true);
    expect(shouldFastForward(lesson, 10e6)).toBe(true);
    expect(shouldFastForward(await runAt(0, { actionsLeft: 10_000, actionsAtUs: 8e6 }), 5e6)).toBe(false);
  });

  it('counts the requests of a steady load as actions', async () => {
    const run = await runAt(0);
    await run.engine.act({ type: 'set-load', load: defaultLoad });
    expect(shouldFastForward(run, 0.5e6)).toBe(false);
    expect(shouldFastForward(run, 10e6)).toBe(true);
  });

  it('is false if the run so far is much longer than the jump', async () => {
    const old = await runAt(36_000);
    expect(shouldFastForward(old, 37_000e6)).toBe(false);
    expect(shouldFastForward(old, 50_000e6)).toBe(true);
  });

  it('is false with many nodes, because each simulates all of them', async () => {
    expect(shouldFastForward(await runAt(1_000, { nodes: 5 }), 1_200e6)).toBe(true);
    expect(shouldFastForward(await runAt(1_000, { nodes: 25 }), 1_200e6)).toBe(false);
  });
});

interface FastForwardPage {
  readonly cluster: ClusterControl;
  /** The databases of all clusters that this page had. */
  readonly databases: NodeDatabases;
  readonly notices: readonly string[];
  /** The number of fast-forwards. */
  readonly fastForwards: () => number;
}

/** A page whose nodes run in {@link ThreadWorker}s, and which uses the fast-forward for every advance. */
function openPage({
  journal,
  faults = {},
}: { readonly journal?: RunJournal; readonly faults?: WorkerFaults } = {}): FastForwardPage {
  const databases: NodeDatabases = new Map();
  const notices: string[] = [];
  let clusters = 0;
  let fastForwards = 0;
  const createWorker = (id: NodeId): Worker => ThreadWorker.as(new ThreadWorker(id, databases, faults));
  const cluster = EngineCluster.create({
    seed: 1,
    config: defaultRunConfig,
    playing: false,
    frames: noFrames,
    wallMs: () => performance.now(),
    createEngine: (seed, config, name) => new WorkerEngine({ seed, config, cluster: name, createWorker }),
    nameCluster: () => `cluster-${(clusters += 1)}`,
    ...(journal !== undefined && { journal }),
    fastForward: (session, _untilUs, onProgress) => {
      fastForwards += 1;
      const { seed, config } = session.actionLog;
      const createEngine = (name: string, simulated: SimulatedStart): WorkerEngine =>
        new WorkerEngine({ seed, config, cluster: name, createWorker, simulated });
      return WorkerFastForward.start(
        session,
        { createWorker, createEngine, claimCluster: () => undefined },
        onProgress,
      );
    },
  });
  cluster.subscribe((update) => {
    if (update.type === 'notice') notices.push(update.message);
  });
  return { cluster, databases, notices, fastForwards: () => fastForwards };
}
