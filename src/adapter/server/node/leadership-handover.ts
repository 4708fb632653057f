import { setTimeout as delay } from 'node:timers/promises';
import type { NodeDriver } from '../../../core/driver/node-driver.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { NodeLogger } from '../system/logger.ts';
import { HUNG_DISK_MS, MAX_HANDOVER_MS } from '../config/limits.ts';
/** How often a stopping leader checks for another leader, milliseconds. */
const HANDOVER_POLL_MS = 2;
/** After a slow snapshot it tries that again only after this time, because the other disks may be just as slow. */
const SLOW_SNAPSHOT_RETRY_MS = 60_000;

/** Equal disks fill up together, but peers report that only with their next ping. */
const LOW_DISK_DELAY_MS = 1_000;

interface HandoverOptions {
  readonly driver: () => Pick<NodeDriver, 'id' | 'core' | 'isSnapshotBehind'>;
  readonly connectedPeers: () => readonly NodeId[];
  readonly hasLowDisk: (peer: NodeId) => boolean;
  readonly logger: NodeLogger;
  /** Starts a leadership transfer. Rejects if the node stops first. */
  readonly transfer: (to: NodeId) => Promise<unknown>;
  readonly hasFailed: () => boolean;
}

/** Transfers the leadership of a node that closes, or whose disk delays the cluster. */
export class LeadershipHandover {
  readonly #options: HandoverOptions;
  /** When this leader hands over if its snapshot keeps it from accepting writes. Infinity while it accepts them. */
  #dueMs = Infinity;
  /** The last index of the log when the snapshot was last checked. It changes while the leader accepts writes. */
  #checkedIndex = 0;
  /** Since when this node's disk is nearly full while a majority has space. Infinity otherwise. */
  #lowSinceMs = Infinity;
  #isWriteOverdue = false;

  constructor(options: HandoverOptions) {
    this.#options = options;
  }

  /** Whether the write in progress has taken {@link HUNG_DISK_MS} already. */
  get isWriteOverdue(): boolean {
    return this.#isWriteOverdue;
  }

  /** Does nothing unless the node leads. Never rejects. */
  async handOver(): Promise<void> {
    const { driver, connectedPeers, transfer, hasFailed } = this.#options;
    const isLeading = (): boolean => driver().core.role === 'leader' && !hasFailed();
    const target = isLeading() ? this.#chooseVoter() : undefined;
    if (target === undefined) return;
    try {
      await transfer(target);
    } catch {
      // The node has stopped, so it has nothing left to transfer.
      return;
    }
    // Stays until it has seen the new term, so that clients of this node learn of the new leader. If the whole cluster is
    // stopped, the other node is soon gone.
    const untilMs = performance.now() + MAX_HANDOVER_MS;
    while (isLeading() && performance.now() < untilMs && connectedPeers().includes(target)) {
      await delay(HANDOVER_POLL_MS);
    }
  }

  /** A write that blocks the thread is not noticed here. It stops the heartbeats, so the others elect a leader. */
  watchWrite(write: Promise<void>): Promise<void> {
    const watchdog = setInterval(() => {
      this.#isWriteOverdue = true;
      this.#leaveSlowDisk('a write to its disk');
    }, HUNG_DISK_MS).unref();
    return write.finally(() => {
      clearInterval(watchdog);
      this.#isWriteOverdue = false;
    });
  }

  /** Hands over if only this disk is nearly full, because it must not decide how long the others accept writes. Call it regularly. */
  checkSpace(isOnlyLowDisk: boolean): void {
    const nowMs = performance.now();
    this.#lowSinceMs = isOnlyLowDisk ? Math.min(this.#lowSinceMs, nowMs) : Infinity;
    if (nowMs - this.#lowSinceMs >= LOW_DISK_DELAY_MS) void this.handOver();
  }

  /** Hands over if the snapshot has kept the leader from accepting writes for too long. Call it regularly. */
  checkSnapshot(): void {
    const nowMs = performance.now();
    const { core, isSnapshotBehind } = this.#options.driver();
    const isStalled = core.role === 'leader' && isSnapshotBehind && core.lastIndex === this.#checkedIndex;
    this.#checkedIndex = core.lastIndex;
    if (!isStalled) this.#dueMs = Infinity;
    else if (this.#dueMs === Infinity) this.#dueMs = nowMs + HUNG_DISK_MS;
    else if (nowMs >= this.#dueMs) {
      this.#dueMs = nowMs + SLOW_SNAPSHOT_RETRY_MS;
      this.#leaveSlowDisk('its snapshot');
    }
  }

  #leaveSlowDisk(awaited: string): void {
    const { id, core } = this.#options.driver();
    this.#options.logger.warn({}, `${id} has waited more than ${HUNG_DISK_MS / 1_000} s for ${awaited}.`);
    // With two voters, the other one would need a vote from this disk.
    if (core.configuration.voters.length > 2) void this.handOver();
  }

  /** Chooses among connected voters that need no snapshot. Prefers space on the disk, then the highest match index, then the latest answer. */
  #chooseVoter(): NodeId | undefined {
    const { driver, connectedPeers, hasLowDisk } = this.#options;
    const { core } = driver();
    const [best] = connectedPeers()
      .filter((id) => core.configuration.voters.includes(id) && core.progress(id)?.state !== 'snapshot')
      .map((id) => {
        const { matchIndex = 0, lastContactUs = 0 } = core.progress(id) ?? {};
        return { id, isLow: hasLowDisk(id), matchIndex, lastContactUs };
      })
      .sort(
        (one, other) =>
          Number(one.isLow) - Number(other.isLow) ||
          other.matchIndex - one.matchIndex ||
          other.lastContactUs - one.lastContactUs,
      );
    return best?.id;
  }
}
