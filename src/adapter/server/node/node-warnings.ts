import { quotaWarning } from '../system/memory-limits.ts';
import { electionWarning } from '../../../core/timeline/timing/election-warning.ts';
import type { RunConfig } from '../../../core/run/run.ts';
import { MAX_TERM_STEP } from '../../../core/raft/message.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { EventBody } from '../../../core/timeline/events/event.ts';
import type { NodeLogger } from '../system/logger.ts';
import { findMeasuredWarnings, timingWarning } from '../../../core/timeline/timing/timing-warnings.ts';

/** A node warns after this many slow writes in succession. */
const SLOW_WRITES_BEFORE_WARNING = 5;

/** The shortest of this many round trips counts, so that a busy moment causes no warning. */
const ROUND_TRIP_SAMPLES = 4;
/** The least time between two warnings of round trips in the log. */
const REPEAT_MS = 60_000;

/** Logs the settings and conditions under which a node works badly, each with advice. */
export class NodeWarnings {
  readonly #id: NodeId;
  readonly #config: RunConfig;
  readonly #logger: NodeLogger;
  #slowWrites = 0;
  readonly #roundTrips = new Map<NodeId, readonly number[]>();
  #warnedMs = -Infinity;
  /** The snapshots that the node has installed since it last appended entries. */
  #installedSnapshots = 0;

  constructor(id: NodeId, config: RunConfig, logger: NodeLogger) {
    this.#id = id;
    this.#config = config;
    this.#logger = logger;
  }

  /** `quotaBytes` is the quota that fits into the node's memory. */
  checkSettings(quotaBytes: number): void {
    for (const warning of settingsWarnings(this.#config, quotaBytes)) this.#logger.warn({}, warning);
  }

  checkTerm(term: number): void {
    if (term <= MAX_TERM_STEP) return;
    const problem = `${this.#id} is in term ${term}, which no cluster reaches by elections.`;
    this.#logger.error({ term }, `${problem} If no leader is elected, stop all nodes and use whitewater recover.`);
  }

  /** A leader works with a slow disk, but an election needs two writes in succession within one election timeout. */
  checkWrite(durationMs: number): void {
    const limitMs = this.#config.electionTimeoutMs.min / 2;
    this.#slowWrites = durationMs > limitMs ? this.#slowWrites + 1 : 0;
    if (this.#slowWrites !== SLOW_WRITES_BEFORE_WARNING) return;
    const problem = `The last ${SLOW_WRITES_BEFORE_WARNING} writes to the disk of ${this.#id} each took more than ${limitMs} ms`;
    this.#logger.warn({}, `${problem}, so elections can fail. Use a faster disk, or raise electionTimeoutMs.`);
  }

  /** Records a round trip to a peer. Undefined forgets the earlier ones. */
  recordRoundTrip(peer: NodeId, ms: number | undefined): void {
    if (ms === undefined) this.#roundTrips.delete(peer);
    else this.#roundTrips.set(peer, [...(this.#roundTrips.get(peer) ?? []), ms].slice(-ROUND_TRIP_SAMPLES));
  }

  /** The round trips to the connected peers. One that is not measured often enough counts as 0. */
  get roundTripsMs(): Readonly<Record<NodeId, number>> {
    return Object.fromEntries(
      [...this.#roundTrips].map(([peer, all]) => [peer, all.length < ROUND_TRIP_SAMPLES ? 0 : Math.min(...all)]),
    );
  }

  findTimingWarnings(voters: readonly NodeId[]): readonly string[] {
    return findMeasuredWarnings(this.#config, this.#id, voters, this.roundTripsMs);
  }

  checkRoundTrips(voters: readonly NodeId[], nowMs: number): void {
    const isMeasuring = this.#roundTrips.values().some(({ length }) => length < ROUND_TRIP_SAMPLES);
    if (isMeasuring || nowMs - this.#warnedMs < REPEAT_MS) return;
    for (const warning of this.findTimingWarnings(voters)) {
      this.#warnedMs = nowMs;
      this.#logger.warn({}, warning);
    }
  }

  checkEvent({ type }: EventBody): void {
    if (type === 'entries-appended') this.#installedSnapshots = 0;
    if (type !== 'snapshot-installed') return;
    this.#installedSnapshots += 1;
    if (this.#installedSnapshots < 2) return;
    const problem = `${this.#id} has needed ${this.#installedSnapshots} snapshots in succession, because the leader compacts its log during each transfer.`;
    this.#logger.warn({}, `${problem} Write less until it has caught up.`);
  }
}

function settingsWarnings(config: RunConfig, quotaBytes: number): readonly string[] {
  const warnings = [
    electionWarning(config),
    timingWarning(config, config.network.latency, config.disk),
    quotaWarning(config, quotaBytes),
  ];
  if ((config.leases?.durationMs ?? 0) >= config.client.deadlineMs) {
    warnings.push('Writes fail after each failover, because leases.durationMs is not below client.deadlineMs.');
  }
  return warnings.filter((warning) => warning !== undefined);
}
