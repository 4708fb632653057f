import * as fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { NodeHost } from '../../../../src/core/driver/simulated/node-host.ts';
import { StorageError } from '../../../../src/core/driver/ports.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import type { Action } from '../../../../src/core/run/action.ts';
import { BufferedDisk } from '../../../../src/play/node-worker/node-worker-service.ts';
import { RecordedCluster } from '../../../support/recorded-cluster.ts';
import { anyRun } from '../../../support/random-run.ts';
import { ThreadWorker, type WorkerFaults, type NodeDatabases } from '../../../support/thread-worker.ts';
import { enough, scaled } from '../../../support/scale.ts';
import { EngineCluster } from '../../../../src/play/control/run/engine-cluster.ts';
import { noFrames } from '../../../../src/play/control/run/clock.ts';
import type { RecordedAction } from '../../../../src/play/control/run/action-log.ts';
import { WorkerEngine } from '../../../../src/play/control/workers/worker-engine.ts';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { smallestLatencyUs } from '../../../../src/core/run/world.ts';
import { MemoryJournal } from '../../../support/memory-journal.ts';

/** The answer of a hanging worker: it never settles. */
const hanging = new Promise<void>(() => undefined);

const write = (requestId: string, value: string): Action => ({
  type: 'request',
  client: 'c1',
  requestId,
  operation: { type: 'append', key: 'x', value },
});

/** Writes and revives the crashed node, so that the later events show the content of its disk. */
async function continueRun(played: RecordedCluster, victim: NodeId): Promise<void> {
  const startMs = played.engine.nowUs / 1_000;
  await played.act(write('r8', 'b'));
  await played.advance(startMs + 300);
  await played.act({ type: 'revive', node: victim });
  await played.act(write('r9', 'c'));
  await played.advance(startMs + 1_200);
}

/** Causes a failure at the node's write number `count`. */
function atWrite(victim: NodeId, count: number, trouble: (worker: ThreadWorker) => Promise<void>) {
  let writes = 0;
  return (worker: ThreadWorker): Promise<void> | undefined => {
    if (worker.id !== victim) return undefined;
    writes += 1;
    return writes === count ? trouble(worker) : undefined;
  };
}

const breaking = (worker: ThreadWorker): Promise<void> => {
  worker.break('boom');
  return hanging;
};

/** From `fromUs` on, the node throws once after it has handled the inputs of some time. With `worker`, its worker fails instead. */
function throwsAfter(fromUs: number, victim: NodeId, worker?: () => ThreadWorker | undefined): void {
  const advance = Reflect.get(NodeHost.prototype, 'advance');
  let done = false;
  vi.spyOn(NodeHost.prototype, 'advance').mockImplementation(function (this: NodeHost, untilUs: number) {
    const handled = advance.call(this, untilUs);
    if (done || this.id !== victim || untilUs < fromUs) return handled;
    done = true;
    const broken = worker?.();
    if (broken === undefined) throw new Error('boom');
    broken.break('boom');
    return hanging;
  });
}

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

describe('A replay gives the same events', () => {
  it('if nothing fails', async () => {
    const played = await RecordedCluster.start();
    await played.advance(400);
    await played.act(write('r1', 'a'));
    await played.act({ type: 'kill', node: 'n2' });
    await continueRun(played, 'n2');
    expect(played.crashes).toEqual([]);
    expect(played.events.length).toBeGreaterThan(300);
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if a node throws in the middle of a window, where the moment of the failure is dropped', async () => {
    const played = await RecordedCluster.start();
    await played.advance(400);
    throwsAfter(450_000, 'n2');
    await played.advance(600);
    expect(played.crashes).toMatchObject([{ node: 'n2', reason: 'n2 stopped: boom' }]);
    expect(played.crashes[0]?.atUs).toBeGreaterThan(450_000);
    await continueRun(played, 'n2');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if a node throws at the moment of a write, which is then not done', async () => {
    const played = await RecordedCluster.start();
    const keep = Reflect.get(BufferedDisk.prototype, 'write');
    let writes = 0;
    vi.spyOn(BufferedDisk.prototype, 'write').mockImplementation(function (this: BufferedDisk, asked) {
      keep.call(this, asked);
      writes += 1;
      if (writes === 8) throw new Error('boom');
    });
    await played.advance(400);
    await played.act(write('r1', 'a'));
    await played.advance(600);
    expect(played.crashes).toHaveLength(1);
    expect(played.crashes[0]?.reason).toContain('boom');
    await continueRun(played, played.crashes[0]?.node ?? '');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if a worker breaks in the middle of a window, before it has reported', async () => {
    const played = await RecordedCluster.start();
    await played.advance(400);
    throwsAfter(450_000, 'n2', () => played.workers.find(({ id }) => id === 'n2'));
    await played.advance(600);
    expect(played.crashes).toMatchObject([{ node: 'n2', reason: "n2's worker broke: boom" }]);
    await continueRun(played, 'n2');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it.each([
    ['before a write', { beforeWrite: atWrite('n2', 2, breaking) }],
    ['after a write that it has not confirmed', { afterWrite: atWrite('n2', 2, breaking) }],
  ])('if a worker breaks %s', async (_, faults: WorkerFaults) => {
    const played = await RecordedCluster.start({ faults });
    await played.advance(400);
    await played.act(write('r1', 'a'));
    await played.advance(600);
    expect(played.crashes).toMatchObject([{ node: 'n2', reason: "n2's worker broke: boom" }]);
    await continueRun(played, 'n2');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if a disk refuses a write, and the node does nothing after it', async () => {
    const refusing = (): Promise<void> => Promise.reject(new StorageError('full', "n2's disk is full."));
    const played = await RecordedCluster.start({ faults: { beforeWrite: atWrite('n2', 2, refusing) } });
    await played.advance(400);
    await played.act(write('r1', 'a'));
    await played.advance(600);
    expect(played.crashes).toMatchObject([{ node: 'n2', reason: "n2's disk is full." }]);
    await continueRun(played, 'n2');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if a write hangs until the call times out', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const hangs = (): Promise<void> => {
      // At this time the page waits only for this write.
      setImmediate(() => vi.advanceTimersByTime(31_000));
      return hanging;
    };
    const played = await RecordedCluster.start({ faults: { beforeWrite: atWrite('n2', 2, hangs) } });
    await played.advance(400);
    await played.act(write('r1', 'a'));
    await played.advance(600);
    expect(played.crashes).toMatchObject([{ node: 'n2', reason: "n2's worker has not answered for 30 s." }]);
    await continueRun(played, 'n2');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if a worker breaks after a write, and its disk then takes ten minutes to answer', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const beforeLoad = ({ id }: ThreadWorker) =>
      id === 'reader' ? vi.advanceTimersByTimeAsync(600_000).then(() => undefined) : undefined;
    const played = await RecordedCluster.start({ faults: { afterWrite: atWrite('n2', 2, breaking), beforeLoad } });
    await played.advance(400);
    await played.act(write('r1', 'a'));
    await played.advance(600);
    expect(played.crashes).toMatchObject([{ node: 'n2', reason: "n2's worker broke: boom" }]);
    await continueRun(played, 'n2');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if a node throws at an action, where the crash comes first', async () => {
    const played = await RecordedCluster.start();
    await played.advance(400);
    const act = Reflect.get(NodeHost.prototype, 'act');
    vi.spyOn(NodeHost.prototype, 'act').mockImplementation(function (this: NodeHost, atUs, action) {
      act.call(this, atUs, action);
      if (this.id === 'n3' && action.type === 'time-out-now') throw new Error('boom');
    });
    await played.act({ type: 'time-out-now', node: 'n3' });
    expect(played.actions.map(({ action }) => action.type)).toEqual(['crash', 'time-out-now']);
    await continueRun(played, 'n3');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if a worker breaks between two calls', async () => {
    const played = await RecordedCluster.start();
    await played.advance(400);
    played.workers.find(({ id }) => id === 'n4')?.break('boom');
    await played.act({ type: 'isolate', node: 'n1' });
    expect(played.actions.map(({ action }) => action.type)).toEqual(['crash', 'isolate']);
    await played.advance(700);
    await continueRun(played, 'n4');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if a worker broke before its restart, and its node stays down', async () => {
    const played = await RecordedCluster.start();
    await played.advance(400);
    played.workers.find(({ id }) => id === 'n4')?.break('boom');
    await played.act({ type: 'restart', node: 'n4' });
    expect(played.actions.map(({ action }) => action.type)).toEqual(['crash', 'restart']);
    expect(played.engine.world.machines['n4']?.status).toBe('down');
    await continueRun(played, 'n4');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if another worker broke before a restart', async () => {
    const played = await RecordedCluster.start();
    await played.advance(400);
    played.workers.find(({ id }) => id === 'n4')?.break('boom');
    await played.act({ type: 'restart', node: 'n2' });
    expect(played.actions.map(({ action }) => action.type)).toEqual(['crash', 'restart']);
    await continueRun(played, 'n4');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it.each<[string, (once: (worker: ThreadWorker) => void) => WorkerFaults]>([
    ['started', (once) => ({ beforeStart: once })],
    ['connected', (once) => ({ beforeConnect: once })],
  ])('if a worker cannot be %s, and its node crashes instead', async (_, faults) => {
    let refuse: NodeId | undefined;
    const once = (worker: ThreadWorker): void => {
      if (worker.id === refuse) throw new Error(`${worker.id} will not.`);
    };
    const played = await RecordedCluster.start({ faults: faults(once) });
    await played.advance(400);
    await played.act({ type: 'power-failure', nodes: ['n2', 'n3'], clients: false });
    await played.advance(500);
    refuse = 'n2';
    await played.act({ type: 'power-return', nodes: ['n2', 'n3'] });
    await played.act({ type: 'restart', node: 'n4' });
    expect(played.crashes).toMatchObject([{ node: 'n2', reason: 'n2 will not.' }]);
    expect(played.engine.world.machines['n2']?.status).toBe('down');
    expect(played.engine.world.machines['n3']?.status).toBe('up');
    await played.advance(700);
    refuse = undefined;
    await continueRun(played, 'n2');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if a running worker breaks when another one is connected to it', async () => {
    let refuse: NodeId | undefined;
    const beforeConnect = ({ id }: ThreadWorker): void => {
      if (id === refuse) throw new Error(`${id} will not.`);
    };
    const played = await RecordedCluster.start({ faults: { beforeConnect } });
    await played.advance(400);
    await played.act({ type: 'kill', node: 'n2' });
    await played.advance(500);
    refuse = 'n5';
    await played.act({ type: 'revive', node: 'n2' });
    refuse = undefined;
    expect(played.actions.map(({ action }) => action.type)).toEqual(['kill', 'crash', 'revive']);
    expect(played.crashes).toMatchObject([{ node: 'n5' }]);
    await continueRun(played, 'n5');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it.each<['connect' | 'act', Action, readonly Action[]]>([
    ['connect', { type: 'power-return', nodes: ['n2', 'n5'] }, [{ type: 'power-return', nodes: ['n2'] }]],
    ['act', { type: 'power-return', nodes: ['n2', 'n5'] }, [{ type: 'power-return', nodes: ['n2'] }]],
    ['act', { type: 'revive', node: 'n5' }, []],
  ])('if a running node fails to %s during %j, and stays down', async (step, asked, recorded) => {
    let failing: typeof step | undefined;
    const beforeConnect = ({ id }: ThreadWorker): void => {
      if (id === 'n5' && failing === 'connect') throw new Error('boom');
    };
    const act = Reflect.get(NodeHost.prototype, 'act');
    vi.spyOn(NodeHost.prototype, 'act').mockImplementation(function (this: NodeHost, ...all) {
      if (this.id === 'n5' && failing === 'act') throw new Error('boom');
      act.apply(this, all);
    });
    const played = await RecordedCluster.start({ faults: { beforeConnect } });
    await played.advance(400);
    await played.act({ type: 'kill', node: 'n2' });
    failing = step;
    await played.act(asked);
    failing = undefined;
    expect(played.engine.world.machines['n5']?.status).toBe('down');
    expect(played.actions.slice(1).map(({ action }) => action)).toMatchObject([
      { type: 'crash', node: 'n5' },
      ...recorded,
    ]);
    await continueRun(played, 'n5');
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if no worker can be started at the beginning', async () => {
    const beforeStart = ({ id }: ThreadWorker): void => {
      throw new Error(`${id} will not.`);
    };
    const played = await RecordedCluster.start({ config: { nodes: 3 }, faults: { beforeStart } });
    await played.advance(300);
    expect(played.crashes.map(({ atUs, node }) => [atUs, node])).toEqual([
      [0, 'n1'],
      [0, 'n2'],
      [0, 'n3'],
    ]);
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it.each([
    ['one of the first nodes', 'n2', ['crash', 'start-node']],
    ['a new node', 'n4', ['start-node', 'crash']],
  ])('if only the worker of %s cannot be started', async (_, victim, recorded) => {
    const beforeStart = ({ id }: ThreadWorker): void => {
      if (id === victim) throw new Error(`${id} will not.`);
    };
    const played = await RecordedCluster.start({ config: { nodes: 3 }, faults: { beforeStart } });
    await played.advance(100);
    await played.act({ type: 'start-node', node: 'n4' });
    await played.advance(300);
    expect(played.actions.map(({ action }) => action.type)).toEqual(recorded);
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if the worker of a new node and a running worker both break when they are connected', async () => {
    const beforeConnect = ({ id }: ThreadWorker, peer: NodeId): void => {
      if ([id, peer].sort().join() === 'n1,n4') throw new Error(`${id} will not.`);
    };
    const played = await RecordedCluster.start({ config: { nodes: 3 }, faults: { beforeConnect } });
    await played.advance(100);
    await played.act({ type: 'start-node', node: 'n4' });
    await played.advance(300);
    expect(played.crashes).toMatchObject([{ node: 'n1' }, { node: 'n4' }]);
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if several disks fail in one window, a higher node before a lower one', async () => {
    const played = await RecordedCluster.start({ config: { nodes: 3, disk: { meanMs: 3, spreadMs: 0 } } });
    await played.advance(10);
    await played.act({ type: 'set-disk', nodes: undefined, writes: 'full' });
    await played.act({ type: 'time-out-now', node: 'n3' });
    await played.advance(11);
    await played.act({ type: 'time-out-now', node: 'n1' });
    await played.advance(20);
    expect(played.crashes).toMatchObject([
      { atUs: 13_000, node: 'n3' },
      { atUs: 14_000, node: 'n1' },
    ]);
    expect(played.replayInSimulator()).toEqual(played.events);
  });

  it('if sent messages are lost with a worker, and the run loses them, too', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const played = await RecordedCluster.start();
    await played.advance(400);
    const leader = played.events.find(({ event }) => event.type === 'became-leader')?.actor ?? '';
    const worker = played.workers.find(({ id }) => id === leader);
    if (worker === undefined) throw new Error('The cluster has no leader.');
    // The next heartbeats of this worker are reported, but never arrive.
    worker.mute = true;
    const nextMs = played.engine.nextDueUs() / 1_000;
    const sent = (): boolean =>
      played.events.some(
        ({ actor, event }) => actor === leader && event.type === 'message-sent' && event.dueUs > played.engine.nowUs,
      );
    for (let ms = nextMs; !sent(); ms += 1) await played.advance(ms);
    worker.break('boom');
    const patience = setInterval(() => vi.advanceTimersByTime(1_100), 5);
    await played.act({ type: 'isolate', node: 'n5' === leader ? 'n4' : 'n5' });
    clearInterval(patience);
    expect(played.actions.map(({ action }) => action.type)).toEqual(['crash', 'cut', 'heal', 'isolate']);
    await continueRun(played, leader);
    expect(played.crashes).toHaveLength(1);
    expect(played.replayInSimulator()).toEqual(played.events);
  });
});

describe('In random runs with broken workers', () => {
  it('a replay gives the same events', async () => {
    let crashes = 0;
    const trouble = fc.record({
      victim: fc.constantFrom('n1', 'n2', 'n3'),
      count: fc.integer({ min: 1, max: 6 }),
      when: fc.constantFrom('beforeWrite', 'afterWrite' as const),
    });
    await fc.assert(
      fc.property(anyRun(16), fc.array(trouble, { minLength: 1, maxLength: 4 }), async (run, asked) => {
        const hooks = asked.map(({ victim, count, when }) => ({ when, hook: atWrite(victim, count, breaking) }));
        const at = (when: 'beforeWrite' | 'afterWrite') => (worker: ThreadWorker) =>
          hooks.reduce<Promise<void> | undefined>((found, one) => {
            const now = one.when === when ? one.hook(worker) : undefined;
            return found ?? now;
          }, undefined);
        const { seed, config } = run;
        const faults = { beforeWrite: at('beforeWrite'), afterWrite: at('afterWrite') };
        const played = await RecordedCluster.start({ seed, config, faults });
        await played.play(run);
        crashes += played.crashes.length;
        expect(played.replayInSimulator()).toEqual(played.events);
        await played.engine.dispose();
      }),
      { numRuns: scaled(80) },
    );
    expect(crashes).toBeGreaterThan(enough(60));
  });
});

it('the journal contains the crash of a node before time advances', async () => {
  const databases: NodeDatabases = new Map();
  let writes = 0;
  const beforeWrite = (worker: ThreadWorker): Promise<void> | undefined => {
    if (worker.id !== 'n2') return undefined;
    writes += 1;
    return writes === 3 ? Promise.reject(new StorageError('full', "n2's disk is full.")) : undefined;
  };
  const engines: WorkerEngine[] = [];
  const written: { readonly action: RecordedAction; readonly nowUs: number | undefined }[] = [];
  const journal = new (class extends MemoryJournal {
    override write(position: number, actions: readonly RecordedAction[]): Promise<void> {
      for (const action of actions) written.push({ action, nowUs: engines[0]?.nowUs });
      return super.write(position, actions);
    }
  })();
  // With fast links, each advance of the page has many windows.
  const network = { ...defaultRunConfig.network, latency: { meanMs: 2, spreadMs: 0 } };
  const cluster = EngineCluster.create({
    seed: 7,
    config: { ...defaultRunConfig, network },
    playing: false,
    frames: noFrames,
    wallMs: () => 0,
    createEngine: (seed, config) => {
      const createWorker = (id: string): Worker => ThreadWorker.as(new ThreadWorker(id, databases, { beforeWrite }));
      const engine = new WorkerEngine({ seed, config, cluster: 'one', createWorker });
      engines.push(engine);
      return engine;
    },
    nameCluster: () => 'one',
    journal,
  });
  await cluster.advanceTo(400);
  void cluster.set('x', '1').catch(() => undefined);
  await cluster.advanceTo(600);
  expect(written.map(({ action }) => action.action.type)).toEqual(['request', 'crash']);
  const [, crash] = written;
  const engine = engines[0];
  const lookaheadUs = engine === undefined ? 0 : smallestLatencyUs(engine.world);
  expect((crash?.nowUs ?? Infinity) - (crash?.action.atUs ?? 0)).toBeLessThanOrEqual(lookaheadUs);
  expect(engine?.nowUs).toBe(600_000);
  await cluster.dispose();
});

it('a worker does not crash because the page stood still, as in a sleeping computer', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] });
  // After a sleep a browser runs each timer once, however long the sleep was.
  const sleeps = (): Promise<void> =>
    new Promise((resolve) => {
      setImmediate(() => {
        vi.runOnlyPendingTimers();
        setImmediate(resolve);
      });
    });
  const played = await RecordedCluster.start({ faults: { beforeWrite: atWrite('n2', 2, sleeps) } });
  await played.advance(1_000);
  expect(played.crashes).toEqual([]);
});

it('an engine that is disposed of ends its spare worker too', async () => {
  const databases: NodeDatabases = new Map();
  const workers: ThreadWorker[] = [];
  const createWorker = (id: string): Worker => {
    const worker = new ThreadWorker(id, databases, {});
    workers.push(worker);
    return ThreadWorker.as(worker);
  };
  const config = { ...defaultRunConfig, nodes: 3 };
  const engine = new WorkerEngine({ seed: 7, config, cluster: 'one', createWorker, hasSpareWorker: true });
  await engine.start();
  await engine.act({ type: 'kill', node: 'n2' });
  await expect.poll(() => workers.length).toBe(4);
  const terminate = vi.spyOn(workers[3] as ThreadWorker, 'terminate');
  await engine.dispose();
  expect(terminate).toHaveBeenCalled();
});
