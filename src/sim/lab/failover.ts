import { below, createRandom } from '../../raft/random.ts';
import type { NodeId } from '../../raft/types.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import { RUN_VERSION, type Run, type RunConfig } from '../../timeline/run/run.ts';
import { Simulator } from '../simulator.ts';
import { configOf, type LabMachines } from './load.ts';

export interface FailoverSettings extends LabMachines {
  readonly nodes: number;
  /** Each election timeout is drawn from this range, virtual milliseconds. */
  readonly electionTimeoutMs: { readonly min: number; readonly max: number };
  /** Left out: half of the shortest election timeout. */
  readonly heartbeatMs?: number | undefined;
  readonly preVote: boolean;
}

/** The election timeouts of the paper's Figure 16, of key-value-store-raft, and of real systems, in milliseconds. */
export const timeoutRanges = [
  { min: 1, max: 5 },
  { min: 12, max: 25 },
  { min: 150, max: 300 },
  { min: 300, max: 500 },
] as const;

/** A cluster whose leader crashed. */
export interface Failover {
  readonly seed: number;
  readonly leader: NodeId;
  /** When the leader crashed, virtual microseconds. */
  readonly crashedUs: number;
  /** The time from the crash to the next leader, virtual microseconds. Undefined if there was none within {@link LIMIT_US}. */
  readonly tookUs: number | undefined;
}

/** Without a leader for this long, virtual microseconds, the outcome is "no leader". */
export const LIMIT_US = 10_000_000;

/**
 * Starts a cluster, crashes its leader at a random moment between two heartbeats, and waits for the next leader. Returns undefined if
 * the cluster never had a leader. The same settings and seed give the same result.
 */
export function playFailover(settings: FailoverSettings, seed: number): Failover | undefined {
  const config = failoverConfig(settings);
  const simulator = new Simulator({ seed, config });
  const leaders = new LeaderWatch(simulator);
  const first = leaders.next(LIMIT_US);
  if (first === undefined) return undefined;
  const heartbeatUs = Math.round(config.heartbeatMs * 1_000);
  // Its first heartbeats have reached all nodes by then.
  const settledUs = first.atUs + heartbeatUs + Math.round((2 * settings.latencyMs + settings.syncMs) * 1_000);
  leaders.advance(settledUs + below(createRandom(seed, 'crash'), heartbeatUs));
  const leader = leaders.present ?? leaders.next(simulator.nowUs + LIMIT_US)?.actor;
  if (leader === undefined) return undefined;
  const crashedUs = simulator.nowUs;
  simulator.act({ type: 'kill', node: leader });
  const next = leaders.next(crashedUs + LIMIT_US);
  return { seed, leader, crashedUs, tookUs: next === undefined ? undefined : next.atUs - crashedUs };
}

/** Returns a run that shows the crash and the election after it. */
export function failoverRun(settings: FailoverSettings, { seed, leader, crashedUs, tookUs }: Failover): Run {
  return {
    format: 'whitewater-run',
    version: RUN_VERSION,
    seed,
    config: failoverConfig(settings),
    actions: [{ atUs: crashedUs, action: { type: 'kill', node: leader } }],
    untilUs: crashedUs + (tookUs ?? LIMIT_US) + 1,
  };
}

function failoverConfig(settings: FailoverSettings): RunConfig {
  return configOf(settings, { nodes: settings.nodes, ...electionSettings(settings) });
}

/** How the nodes of an experiment elect leaders. */
export function electionSettings({
  electionTimeoutMs,
  heartbeatMs = electionTimeoutMs.min / 2,
  preVote,
}: FailoverSettings): Pick<RunConfig, 'electionTimeoutMs' | 'heartbeatMs' | 'preVote' | 'checkQuorum'> {
  // Runs have no shorter interval.
  return { electionTimeoutMs, heartbeatMs: Math.max(1, heartbeatMs), preVote, checkQuorum: preVote };
}

/** Lets time pass in a simulator, and notices its leaders. */
class LeaderWatch {
  readonly #simulator: Simulator;
  /** The node that was elected last, unless it has stepped down. */
  present: NodeId | undefined;

  constructor(simulator: Simulator) {
    this.#simulator = simulator;
  }

  /** Advances to the next election of a leader, at most to `untilUs`. Returns the event. */
  next(untilUs: number): TimelineEvent | undefined {
    const simulator = this.#simulator;
    while (simulator.nowUs < untilUs) {
      const elected = this.advance(Math.min(untilUs, simulator.nextDueUs() + 1));
      if (elected !== undefined) return elected;
    }
    return undefined;
  }

  advance(untilUs: number): TimelineEvent | undefined {
    this.#simulator.advance(untilUs);
    let elected: TimelineEvent | undefined;
    for (const event of this.#simulator.takeEvents()) {
      if (event.event.type === 'became-leader') {
        elected = event;
        this.present = event.actor;
      } else if (event.event.type === 'became-follower' && event.actor === this.present) this.present = undefined;
    }
    return elected;
  }
}
