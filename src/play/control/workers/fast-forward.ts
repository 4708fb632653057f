import type { OpenResult, SimulationOptions, StoreOptions } from '../../node-worker/protocol.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { diskOwnerOf } from '../../../core/sim/engine/action-plan.ts';
import { Simulator } from '../../../core/sim/simulator.ts';
import type { TimedAction } from '../../../core/run/action.ts';
import type { Engine, FastForward } from '../run/engine.ts';
import type { RunSession } from '../run/run-session.ts';
import { replayInSlices, SimulatedEngine } from '../run/simulated-engine.ts';
import { NodeWorkerHandle } from './node-worker-handle.ts';
import type { SimulatedStart } from './worker-engine.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { databaseNames } from '../browser/stored-names.ts';

/** The most that a worker simulates in one call, so that the call never reaches its time limit. */
const CALL_US = 60_000_000;
const CALL_ACTIONS = 1_000;
/** The time limit for writing a disk, in real milliseconds. 100,000 entries take a slow machine minutes. */
const STORE_LIMIT_MS = 300_000;

export interface FastForwardOptions {
  readonly createWorker: (id: NodeId) => Worker;
  readonly createEngine: (cluster: string, simulated: SimulatedStart) => Engine;
  /** Called before the first database of that cluster is created. */
  readonly claimCluster: (cluster: string) => void;
}

/**
 * Computes a jump ahead in simulators, many times as fast as the nodes would. One simulator in the page gives the
 * timeline, and one in each new worker gives the state of its node. All of them simulate the whole run, so that no
 * state has to be sent. The journal names the new databases only when all of them are complete.
 */
export class WorkerFastForward implements FastForward {
  readonly engine: Engine;
  readonly #options: FastForwardOptions;
  readonly #run: SimulationOptions;
  readonly #simulator: Simulator;
  readonly #workers = new Map<NodeId, SimulatingWorker>();

  private constructor(run: SimulationOptions, options: FastForwardOptions) {
    this.#options = options;
    this.#run = run;
    this.#simulator = new Simulator({ ...run, recordsTurns: true });
    this.engine = new SimulatedEngine(this.#simulator);
  }

  /**
   * Replays the run so far. Resolves to undefined if that is not possible, if it does not give the same number of
   * events, or if `onProgress` throws. The nodes then compute the jump themselves.
   */
  static async start(
    { actionLog, engine, timeline }: RunSession,
    options: FastForwardOptions,
    onProgress: (share: number) => void,
  ): Promise<WorkerFastForward | undefined> {
    const { seed, config } = actionLog;
    const fastForward = new WorkerFastForward({ seed, config }, options);
    const simulator = fastForward.#simulator;
    const actions = actionLog.slice(0);
    let eventCount = 0;
    try {
      await Promise.all(simulator.world.nodes.map((node) => fastForward.#workerOf(node).ready));
      const onEvents = (events: readonly unknown[]): void => void (eventCount += events.length);
      await replayInSlices(simulator, { actions, untilUs: engine.nowUs }, onEvents, onProgress);
    } catch {
      eventCount = NaN;
    }
    if (eventCount !== timeline.length) {
      fastForward.dispose();
      return undefined;
    }
    simulator.takePerformed();
    fastForward.follow(actions);
    return fastForward;
  }

  /** Starts at the beginning of a run. The workers start with the first call of {@link follow}, so that the page has a core to itself. */
  static create(run: SimulationOptions, options: FastForwardOptions): WorkerFastForward {
    return new WorkerFastForward(run, options);
  }

  async caughtUp(): Promise<void> {
    await Promise.allSettled([...this.#workers.values()].map((worker) => worker.caughtUp()));
  }

  follow(actions: readonly TimedAction[]): void {
    for (const node of this.#simulator.world.nodes) this.#workerOf(node).follow(actions, this.engine.nowUs);
  }

  async startNodes(cluster: string): Promise<Engine> {
    this.#options.claimCluster(cluster);
    const { world, disks, nodes } = this.#simulator;
    const stored = new Map<NodeId, NodeWorkerHandle | Error>();
    await Promise.all(
      world.nodes.map(async (id) => {
        const owner = diskOwnerOf(world, id);
        const names = {
          databaseName: databaseNames.node(cluster, owner),
          copyName: databaseNames.copy(cluster, owner),
        };
        try {
          const handle = await this.#workerOf(id).store({ id, owner, cluster, ...names });
          if (nodes.has(id)) stored.set(id, handle);
          else handle.terminate();
        } catch (error) {
          stored.set(id, error instanceof Error ? error : new Error(errorMessage(error)));
        }
      }),
    );
    this.#workers.clear();
    // The engine records a crash for a node whose disk could not be written.
    const open = async (id: NodeId): Promise<NodeWorkerHandle> => {
      const result = stored.get(id);
      if (result instanceof NodeWorkerHandle) return result;
      throw result ?? new Error(`${id} was not simulated.`);
    };
    const begun = new Set(disks.keys());
    return this.#options.createEngine(cluster, { ...this.#simulator.saveState(), begun, open });
  }

  dispose(): void {
    for (const worker of this.#workers.values()) worker.terminate();
    this.#workers.clear();
  }

  #workerOf(id: NodeId): SimulatingWorker {
    const known = this.#workers.get(id);
    if (known !== undefined) return known;
    const worker = new SimulatingWorker(new NodeWorkerHandle(id, this.#options.createWorker(id)), this.#run);
    this.#workers.set(id, worker);
    return worker;
  }
}

/** A node's new worker, which simulates the run as far as the page has. */
class SimulatingWorker {
  readonly ready: Promise<void>;
  readonly #handle: NodeWorkerHandle;
  /** All actions of the run so far, and the moment up to which the page has simulated it. */
  #actions: readonly TimedAction[] = [];
  #untilUs = 0;
  /** How far the worker has been told to simulate. */
  #toldActions = 0;
  #toldUs = -1;
  /** Settles when the worker has caught up with the page. Undefined if it has. */
  #catchingUp: Promise<void> | undefined;

  constructor(handle: NodeWorkerHandle, run: SimulationOptions) {
    this.#handle = handle;
    this.ready = handle.ask((control) => control.startSimulation(run));
    // `store` rejects with the error.
    this.ready.catch(() => undefined);
  }

  follow(actions: readonly TimedAction[], untilUs: number): void {
    this.#actions = actions;
    this.#untilUs = untilUs;
    if (this.#catchingUp !== undefined) return;
    this.#catchingUp = this.#catchUp().finally(() => {
      this.#catchingUp = undefined;
    });
    this.#catchingUp.catch(() => undefined);
  }

  /** Writes the node's simulated disk to databases. Resolves to its worker, which can start the node from there. */
  async store(options: StoreOptions): Promise<NodeWorkerHandle> {
    try {
      await this.#catchingUp;
      await this.#catchUp();
      const result = await this.#handle.ask<OpenResult>((control) => control.storeSimulated(options), STORE_LIMIT_MS);
      if (result.type === 'failed') throw new Error(result.message);
      return this.#handle;
    } catch (error) {
      this.terminate();
      throw error;
    }
  }

  async caughtUp(): Promise<void> {
    await this.#catchingUp;
  }

  terminate(): void {
    this.#handle.terminate();
  }

  async #catchUp(): Promise<void> {
    await this.ready;
    while (this.#toldUs < this.#untilUs || this.#toldActions < this.#actions.length) {
      let untilUs = Math.min(this.#untilUs, Math.max(0, this.#toldUs) + CALL_US);
      let actions = this.#actions.slice(this.#toldActions, this.#toldActions + CALL_ACTIONS);
      const later = actions.findIndex(({ atUs }) => atUs > untilUs);
      if (later !== -1) actions = actions.slice(0, later);
      else if (actions.length === CALL_ACTIONS) untilUs = actions.at(-1)?.atUs ?? untilUs;
      this.#toldActions += actions.length;
      this.#toldUs = untilUs;
      await this.#handle.ask((control) => control.simulate({ actions, untilUs }));
    }
  }
}
