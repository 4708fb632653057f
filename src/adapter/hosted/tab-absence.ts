import { ABSENCE_MINUTES, type FullCluster } from '../protocol/hosted/full-cluster.ts';
import type { NodeId } from '../../core/raft/types.ts';

const MINUTE_MS = 60_000;
/** Longer than an election in slow motion. */
const MAX_GAP_MS = 30_000;

/**
 * Measures how long tabs have been absent.
 *
 * The cluster runs on while its host is stopped, asleep or offline, and a tab may be in use all that time. When the host returns, every
 * tab seems absent until it has reconnected. So only an absence that the host has watched counts, and the count starts again after a gap.
 */
export class TabAbsence {
  /** In the order in which the tabs went. */
  readonly #sinceMs = new Map<NodeId, number>();
  #observedMs = -Infinity;

  /** Takes the tabs that each machine misses. A tab is absent only if all of them miss it. */
  observe(reports: readonly (readonly NodeId[])[], nowMs: number): void {
    const absent = reports[0]?.filter((id) => reports.every((report) => report.includes(id)));
    if (absent === undefined) return;
    if (nowMs - this.#observedMs > MAX_GAP_MS) this.#sinceMs.clear();
    this.#observedMs = nowMs;
    for (const id of this.#sinceMs.keys()) if (!absent.includes(id)) this.#sinceMs.delete(id);
    for (const id of absent) if (!this.#sinceMs.has(id)) this.#sinceMs.set(id, nowMs);
  }

  /** Undefined without a recent report. */
  summarize(nowMs: number, canLoseSeat: (id: NodeId) => boolean): FullCluster | undefined {
    if (nowMs - this.#observedMs > MAX_GAP_MS) return undefined;
    const absent = [...this.#sinceMs].filter(([id]) => canLoseSeat(id));
    const [longest] = absent;
    return {
      absentTabs: absent.map(([id]) => id),
      waitMinutes: longest && Math.max(0, Math.ceil(ABSENCE_MINUTES - (this.#observedMs - longest[1]) / MINUTE_MS)),
    };
  }
}
