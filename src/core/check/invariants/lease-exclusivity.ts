import type { NodeId } from '../../raft/types.ts';
import { changeWorld } from '../../run/world.ts';
import type { Checks, Invariant, TrackedCluster } from './tracked-cluster.ts';
import type { EventRef, ViolationDetails } from './invariant-catalog.ts';
import { beginPeriod, Coverage, type SkippedPeriod, type SkipReason } from './coverage.ts';

/** Clocks are read in whole microseconds, so two readings of one moment may differ by this much. */
const ROUNDING_US = 4;

interface Lease {
  readonly term: number;
  untilUs: number;
  /** The event that extended it. */
  readonly at: EventRef;
}

/**
 * Thesis 6.4.1: while a leader holds a lease, no leader of a later term commits, and the leader answers lease reads no longer
 * than that. This holds only if clocks drift less than the run's config allows. While a clock drifts more, and until all
 * promises from that time have expired, no commit is checked.
 */
export class LeaseExclusivity implements Invariant {
  readonly name = 'lease-exclusivity';
  readonly coverage = new Coverage();
  readonly #leases = new Map<NodeId, Lease>();
  /** Before this time clocks cannot be trusted. Undefined until the first lease or change of a clock. */
  #untrustedUntilUs: number | undefined;
  /** The period of that distrust, until it is over. It becomes a skip with the first commit in it. */
  #distrust: SkippedPeriod | undefined;

  readonly checks: Checks = {
    action: ({ action }, { event: { atUs } }, cluster) => {
      if (action.type !== 'set-clock' && action.type !== 'jump-clock') return undefined;
      // The event comes before the action takes effect.
      const world = changeWorld(cluster.world, action, atUs);
      const untilUs = untrustedUntilUs({ config: cluster.config, world }, atUs);
      const wasDrifting = this.#trustFrom(atUs, cluster) === Infinity;
      const drift = findDrift({ config: cluster.config, world });
      const cause = drift ?? (action.type === 'jump-clock' ? { type: 'clock-jump' } : undefined);
      if (wasDrifting || cause !== undefined) this.#untrustedUntilUs = untilUs;
      const hasSameCause = wasDrifting && JSON.stringify(cause) === JSON.stringify(this.#distrust?.reason);
      if (cause === undefined || hasSameCause) return undefined;
      this.#endDistrust(atUs);
      this.#distrust = beginPeriod(cause, atUs);
      return undefined;
    },
    'lease-extended': ({ untilUs }, at, cluster) => {
      const { id, term } = cluster.node(at.event.actor);
      this.#trustFrom(at.event.atUs, cluster);
      this.#leases.set(id, { term, untilUs, at });
      return undefined;
    },
    'lease-shortened': ({ untilUs }, { event: { actor } }) => {
      const lease = this.#leases.get(actor);
      if (lease !== undefined) lease.untilUs = untilUs;
      return undefined;
    },
    'lease-released': (_, { event: { actor } }) => {
      this.#leases.delete(actor);
      return undefined;
    },
    'clock-changed': ({ heldUntilUs = 0 }, { event: { actor } }) => {
      const lease = this.#leases.get(actor);
      if (lease !== undefined) lease.untilUs = heldUntilUs;
      return undefined;
    },
    'reads-ready': ({ via }, at, cluster) =>
      via === 'lease' && cluster.config.leases !== undefined ? this.#checkRead(at, cluster) : undefined,
    'commit-advanced': ({ rule, commitIndex }, at, cluster) =>
      rule === 'commit-majority' && cluster.config.leases !== undefined
        ? this.#checkCommit(at, commitIndex, cluster)
        : undefined,
  };

  /** The time from which clocks can be trusted. The first call decides what came before the first event. */
  #trustFrom(atUs: number, cluster: TrackedCluster): number {
    if (this.#untrustedUntilUs === undefined && cluster.isPartial) {
      this.#untrustedUntilUs = untrustedUntilUs(cluster, atUs);
      this.#distrust = beginPeriod(findDrift(cluster) ?? { type: 'unknown-state' }, atUs);
    }
    this.#untrustedUntilUs ??= 0;
    if (atUs >= this.#untrustedUntilUs) this.#endDistrust(this.#untrustedUntilUs);
    return this.#untrustedUntilUs;
  }

  #endDistrust(atUs: number): void {
    if (this.#distrust !== undefined) this.#distrust.toUs = atUs;
    this.#distrust = undefined;
  }

  /** Only leaders of later terms are checked: this leader's log already holds what an earlier leader commits late. */
  #checkCommit(at: EventRef, commitIndex: number, cluster: TrackedCluster): ViolationDetails | undefined {
    const { actor, atUs } = at.event;
    if (atUs < this.#trustFrom(atUs, cluster)) {
      if (this.#distrust !== undefined) this.coverage.skipDuring(this.#distrust);
      return undefined;
    }
    this.coverage.count();
    const { term } = cluster.node(actor);
    for (const [holder, lease] of this.#leases) {
      if (holder === actor || lease.term > term || lease.untilUs - ROUNDING_US <= atUs) continue;
      const node = cluster.node(holder);
      // A node that no longer leads the lease's term answers no reads with it.
      if (node.role !== 'leader' || node.term !== lease.term) continue;
      return {
        description: `${actor} commits up to entry ${commitIndex} in term ${term} at ${inMs(atUs)}, while ${holder} holds the lease of term ${lease.term} until ${inMs(lease.untilUs)}.`,
        earlier: lease.at,
        nodes: [holder, actor],
      };
    }
    return undefined;
  }

  #checkRead(at: EventRef, cluster: TrackedCluster): ViolationDetails | undefined {
    const { actor, atUs } = at.event;
    const lease = this.#leases.get(actor);
    if (lease === undefined && cluster.isPartial) return void this.coverage.skip({ type: 'unknown-state' }, atUs);
    this.coverage.count();
    if (lease === undefined) return { description: `${actor} answers reads without a lease.`, nodes: [actor] };
    if (lease.term === cluster.node(actor).term && atUs < lease.untilUs + ROUNDING_US) return undefined;
    return {
      description: `${actor} answers reads at ${inMs(atUs)}, but its lease of term ${lease.term} was valid until ${inMs(lease.untilUs)}.`,
      earlier: lease.at,
      nodes: [actor],
    };
  }
}

/** The first clock that drifts more than leases allow. */
function findDrift({ config, world }: Pick<TrackedCluster, 'config' | 'world'>): SkipReason | undefined {
  const allowedPpm = config.leases?.driftPpm ?? 0;
  for (const [node, { clock }] of Object.entries(world.machines)) {
    const { driftPpm } = clock;
    if (Math.abs(driftPpm) > allowedPpm) return { type: 'clock-drift', node, driftPpm, allowedPpm };
  }
  return undefined;
}

/** Until when clocks cannot be trusted, if one may have drifted too far before `atUs`. Infinity while one still does. */
function untrustedUntilUs({ config, world }: Pick<TrackedCluster, 'config' | 'world'>, atUs: number): number {
  const { durationMs = 0, driftPpm = 0 } = config.leases ?? {};
  if (findDrift({ config, world }) !== undefined) return Infinity;
  // By then all leases and promises from before have expired on every clock that is within the limit.
  const drift = driftPpm / 1_000_000;
  return atUs + 2 * (world.longestLeaseMs ?? durationMs) * 1_000 * ((1 + drift) / (1 - drift));
}

function inMs(us: number): string {
  return `${(us / 1_000).toFixed(1)} ms`;
}
