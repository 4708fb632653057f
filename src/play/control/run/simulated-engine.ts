import { Simulator } from '../../../core/sim/simulator.ts';
import type { Action } from '../../../core/run/action.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import type { World } from '../../../core/run/world.ts';
import { type Engine, type Progress, yieldToEventLoop } from './engine.ts';
import { defaultRunConfig, type Run, type RunConfig } from '../../../core/run/run.ts';
import type { ClusterControl } from '../cluster-control.ts';
import { type FrameSource, noFrames } from './clock.ts';
import { EngineCluster } from './engine-cluster.ts';
import type { Recording } from './journal.ts';

/** An engine that runs all nodes in the simulator, without workers and databases. */
export class SimulatedEngine implements Engine {
  readonly #simulator: Simulator;

  constructor(simulator: Simulator) {
    this.#simulator = simulator;
  }

  get nowUs(): number {
    return this.#simulator.nowUs;
  }

  get world(): World {
    return this.#simulator.world;
  }

  nextDueUs(): number {
    return this.#simulator.nextDueUs();
  }

  async start(): Promise<Progress> {
    return this.#takeProgress();
  }

  async advance(untilUs: number): Promise<Progress> {
    this.#simulator.advance(untilUs);
    return this.#takeProgress();
  }

  async act(action: Action): Promise<Progress> {
    this.#simulator.act(action);
    return this.#takeProgress();
  }

  async dispose(): Promise<void> {
    // It holds only memory.
  }

  #takeProgress(): Progress {
    return { events: this.#simulator.takeEvents(), performed: this.#simulator.takePerformed() };
  }
}

/** How much virtual time is simulated between two looks at the real clock, in microseconds. */
const SLICE_US = 200_000;
/** How long the page cannot draw, in real milliseconds. */
const SLICE_WALL_MS = 20;
/** A replay passes on about this many events at once, because each fold copies the nodes that change. */
const BATCH_EVENTS = 1_000;

/** Replays actions without blocking the page. `onProgress` gets the share that is done, and can throw to stop. */
export async function replayInSlices(
  simulator: Simulator,
  run: Pick<Run, 'actions' | 'untilUs'>,
  onEvents: (events: readonly TimelineEvent[]) => void,
  onProgress: (share: number) => void,
): Promise<void> {
  let yieldedMs = performance.now();
  for (const _ of simulator.replay(run, SLICE_US)) {
    const mustYield = performance.now() - yieldedMs >= SLICE_WALL_MS;
    if (mustYield || simulator.untakenEvents >= BATCH_EVENTS) onEvents(simulator.takeEvents());
    if (!mustYield) continue;
    onProgress(simulator.nowUs / run.untilUs);
    await yieldToEventLoop();
    yieldedMs = performance.now();
  }
  onEvents(simulator.takeEvents());
}

interface SimulatedClusterOptions {
  readonly seed?: number;
  readonly config?: RunConfig;
  /** A run of that seed and config to replay. */
  readonly recording?: Recording;
  /** Drives the clock. Left out: time passes only by `step` and `advanceTo`. */
  readonly frames?: FrameSource;
  readonly playing?: boolean;
}

/** A cluster in the simulator. It has no workers, and stores nothing. */
export function createSimulatedCluster(options: SimulatedClusterOptions = {}): ClusterControl {
  const { seed = 1, config = defaultRunConfig, recording, frames = noFrames } = options;
  return EngineCluster.create({
    seed,
    config,
    ...(recording && { recording }),
    playing: options.playing ?? frames !== noFrames,
    frames,
    wallMs: () => performance.now(),
    createEngine: (next, nextConfig) =>
      new SimulatedEngine(new Simulator({ seed: next, config: nextConfig, recordsTurns: true })),
    nameCluster: () => 'simulated',
  });
}
