import type { NodeDriver } from '../node-driver.ts';
import type { TakenSnapshot } from '../snapshots/snapshot-maker.ts';

/** A staged snapshot takes this many disk writes, so that the node sees it progress. */
const STAGING_WRITES = 4;

/** The snapshots that a simulated disk writes beside the log, one after the other. A crash loses them. */
export class SnapshotStaging {
  readonly #drawWriteUs: () => number;
  /** More than one only if a snapshot from the leader has overtaken the first. */
  readonly #snapshots: TakenSnapshot[] = [];
  #writes = 0;
  #dueUs = Infinity;

  constructor(drawWriteUs: () => number) {
    this.#drawWriteUs = drawWriteUs;
  }

  /** When {@link completeWrite} is due, microseconds; Infinity if there is no snapshot. */
  get dueUs(): number {
    return this.#dueUs;
  }

  add(nowUs: number, taken: TakenSnapshot): void {
    this.#snapshots.push(taken);
    if (this.#snapshots.length === 1) this.#dueUs = nowUs + this.#drawWriteUs();
  }

  completeWrite(nowUs: number, driver: Pick<NodeDriver, 'recordSnapshotProgress' | 'finishSnapshot'>): void {
    const [taken] = this.#snapshots;
    if (taken === undefined) return;
    this.#writes = (this.#writes + 1) % STAGING_WRITES;
    const isComplete = this.#writes === 0;
    if (isComplete) this.#snapshots.shift();
    this.#dueUs = this.#snapshots.length > 0 ? nowUs + this.#drawWriteUs() : Infinity;
    if (isComplete) driver.finishSnapshot(nowUs, taken);
    else driver.recordSnapshotProgress(taken, this.#writes / STAGING_WRITES);
  }
}
