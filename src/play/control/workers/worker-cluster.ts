import { errorMessage } from '../../../core/base/errors.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { newClusterConfig, type Run } from '../../../core/run/run.ts';
import { initialWorld, nodesOfRun } from '../../../core/run/world.ts';
import { createRandomId } from '../browser/random-id.ts';
import type { ClusterControl } from '../cluster-control.ts';
import { loadChunk } from '../load-chunk.ts';
import { playFrames } from '../run/clock.ts';
import { EngineCluster } from '../run/engine-cluster.ts';
import type { Engine, EventCounter, FastForward, RestoredRun, SubstituteRun } from '../run/engine.ts';
import type { SavedRun } from '../run/journal.ts';
import type { ActionLog } from '../run/action-log.ts';
import type { Replay, RunSession } from '../run/run-session.ts';
import { BrowserJournal } from './browser-journal.ts';
import { DeferredEngine } from './deferred-engine.ts';
import type { FastForwardOptions } from './fast-forward.ts';
import { releaseCluster } from './node-database.ts';
import { PageStorage } from './page-storage.ts';
import type { Resume, SimulatedStart } from './worker-engine.ts';
import { shouldFastForward } from './jump-costs.ts';
import { databaseNames } from '../browser/stored-names.ts';

/** With this seed the first election needs one candidate and little time, and so does the one after its leader dies. */
export const DEFAULT_SEED = 77;

/** When the page deletes orphaned databases, in real milliseconds after it was opened. */
const DELETE_ORPHANS_AFTER_MS = 5_000;

/** Presses of Undo or Redo within this many real milliseconds share one rebuild of the run. */
const NEXT_PRESS_MS = 150;

/** The nodes replay a shorter run about as fast as they start, so no simulator stands in for them. Virtual microseconds. */
const MIN_STAND_IN_US = 5_000_000;
/** Each worker then simulates all nodes, which pays in a larger cluster only for a long run. */
const MAX_STAND_IN_NODES = 9;

const storage = new PageStorage();
const { claimCluster } = storage;

const loadEngine = () => loadChunk(import('./engine-chunk.ts'));

/**
 * Restores the cluster that this page had, or creates one. Each node has a web worker and an IndexedDB database. `opened` is the run of a
 * cluster beside the page's own, which is replayed when the clock plays. `last` restores the one that this tab had before a reload.
 */
export function createWorkerCluster(opened?: Run | 'last'): ClusterControl {
  const recording = opened === 'last' ? undefined : opened;
  const journal = new BrowserJournal(storage.takeSlot(opened === undefined ? 'slot' : 'link'));
  const cluster = EngineCluster.create({
    seed: recording?.seed ?? DEFAULT_SEED,
    config: recording?.config ?? newClusterConfig,
    ...(recording && { recording: { untilUs: recording.untilUs, actions: recording.actions } }),
    playing: recording === undefined,
    frames: playFrames,
    wallMs: () => performance.now(),
    openedAtMs: 0,
    prepare: () => storage.takeProblem(),
    createEngine: (seed, config, name) => {
      claimCluster(name);
      return new DeferredEngine(initialWorld(config), async () => {
        const { WorkerEngine } = await loadEngine();
        return new WorkerEngine({ seed, config, cluster: name, createWorker, hasSpareWorker: true });
      });
    },
    fastForward,
    simulate,
    waitForPresses: () => new Promise((resolve) => void setTimeout(resolve, NEXT_PRESS_MS)),
    restore,
    keepUnrestored: (saved) => keepUnrestored(saved, journal),
    journal,
    nameCluster: createRandomId,
    deleteDatabases: async (name, nodes) => {
      const databases = nodes.flatMap((node) => [databaseNames.node(name, node), databaseNames.copy(name, node)]);
      await Promise.all(databases.map((database) => storage.deleteDatabase(database)));
      releaseCluster(name);
    },
  });
  void cluster.speed('auto');
  storage.reportDelaysTo(cluster);
  addEventListener('pagehide', () => cluster.saveClock());
  // Orphans that cannot be deleted now are deleted by a later page.
  setTimeout(() => void deleteOrphans().catch(() => undefined), DELETE_ORPHANS_AFTER_MS);
  return cluster;
}

async function deleteOrphans(): Promise<void> {
  const orphans = await import('./orphaned-databases.ts');
  await orphans.deleteOrphans();
}

function createWorker(id: NodeId): Worker {
  const worker = new Worker(new URL('../../../../workers/node-worker.ts', import.meta.url), {
    type: 'module',
    name: id,
  });
  storage.connect(worker);
  return worker;
}

async function keepUnrestored(saved: SavedRun, journal: BrowserJournal): Promise<string> {
  try {
    await (await loadChunk(import('./abandoned-run.ts'))).keepInRuns(saved);
    return 'Its run is saved under Runs.';
  } catch (error) {
    journal.stop();
    return `It stays stored in place of the new one, because its run could not be saved under Runs. ${errorMessage(error)}`;
  }
}

async function fastForward(
  session: RunSession,
  untilUs: number,
  onProgress: (share: number) => void,
): Promise<FastForward | undefined> {
  if (!shouldFastForward(session, untilUs)) return undefined;
  // If the simulator cannot be loaded, the nodes compute the jump themselves.
  const chunk = await import('./fast-forward.ts').catch(() => undefined);
  return chunk?.WorkerFastForward.start(session, await fastForwardOptions(session.actionLog), onProgress);
}

async function simulate(actionLog: ActionLog, replay: Replay, untilUs: number): Promise<FastForward | undefined> {
  const { seed, config } = actionLog;
  const start = { engine: { nowUs: 0, world: initialWorld(config) }, actionLog, replay };
  // Moves take almost no virtual time, and the next one should not wait for new workers.
  const hasMoves = replay.recording.actions.some(({ action }) => action.type === 'set-by-hand');
  const isWorthIt = (hasMoves || untilUs >= MIN_STAND_IN_US) && config.nodes <= MAX_STAND_IN_NODES;
  if (!isWorthIt && !shouldFastForward(start, untilUs)) return undefined;
  const chunk = await import('./fast-forward.ts').catch(() => undefined);
  return chunk?.WorkerFastForward.create({ seed, config }, await fastForwardOptions(actionLog));
}

async function fastForwardOptions({ seed, config }: ActionLog): Promise<FastForwardOptions> {
  const { WorkerEngine } = await loadEngine();
  const createEngine = (cluster: string, simulated: SimulatedStart): Engine =>
    new WorkerEngine({ seed, config, cluster, createWorker, hasSpareWorker: true, simulated });
  return { createWorker, createEngine, claimCluster };
}

async function restore(saved: SavedRun, onProgress: (share: number) => void): Promise<RestoredRun | SubstituteRun> {
  const { cluster, run } = saved;
  const { seed, config } = run;
  claimCluster(cluster);
  const { countEventsInWorker, readDatabases, WorkerEngine } = await loadEngine();
  const [databases, { restoreFromDatabases }] = await Promise.all([
    readDatabases(saved.hasNoDatabases === true ? [] : nodesOfRun(run), cluster, createWorker),
    loadChunk(import('../run/restore.ts')),
  ]);
  const createEngine = (resume: Resume): Engine =>
    new WorkerEngine({ seed, config, cluster, createWorker, hasSpareWorker: true, resume });
  const countEvents = (replayed: Run): EventCounter => countEventsInWorker(replayed, createWorker);
  return restoreFromDatabases(saved, databases, { createEngine, onProgress, countEvents });
}
