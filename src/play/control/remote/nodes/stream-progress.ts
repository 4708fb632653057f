import type { NodeId } from '../../../../core/raft/types.ts';
import { MAX_DOUBT_US } from '../../clock-status.ts';

/** The page waits for a stream until it is this far behind. */
export const MAX_STREAM_WAIT_US = 1_000_000;
/** The page can be this much further behind on all streams. */
const MAX_PAGE_LAG_US = 4_000_000;
/** The last part of that wait starts when the page notices it, so that a page that was blocked reads its sockets first. */
const LAST_WAIT_US = 200_000;
/** The stream of a killed or paused node has ended once it is silent for this long. */
const END_SILENCE_US = 150_000;

interface Progress {
  readonly completeUs: number;
  readonly doubtUs: number;
  readonly heardUs: number;
  /** When the page noticed that only the last part of the wait is left. */
  overdueUs: number | undefined;
}

export interface ProgressPorts {
  readonly nowUs: () => number;
  readonly isRunning: (node: NodeId) => boolean;
  /** Asked of a node that does not run. */
  readonly lacksLastEvents: (node: NodeId) => boolean;
  /** The page goes on without a node's events, or has them all again. It can be called again with the same state. */
  readonly onChange: (node: NodeId, state: 'late' | 'live') => void;
}

/**
 * Finds the time before which the page has the events of all nodes. Times are those of the timeline.
 *
 * Each stream is in order, and says how far it is complete. No event can arrive with a time before the lowest of these marks. A cause
 * can still seem later than its effect, by the errors of two clocks, so the result is earlier by that much.
 *
 * A stream that is too far behind does not count until it has caught up, so a frozen node holds up the view only once.
 */
export class StreamProgress {
  readonly #streams = new Map<NodeId, Progress>();
  /** For each late stream, the last time at which the view did not wait for it. The view can be that far. */
  readonly #passedUs = new Map<NodeId, number>();
  readonly #ports: ProgressPorts;

  constructor(ports: ProgressPorts) {
    this.#ports = ports;
  }

  /** All events of the node before `completeUs` have arrived. `doubtUs` is the possible error of its clock. */
  note(node: NodeId, completeUs: number, doubtUs = 0): void {
    const heardUs = this.#ports.nowUs();
    const overdueUs = this.#streams.get(node)?.overdueUs;
    this.#streams.set(node, { completeUs: Math.min(completeUs, heardUs), doubtUs, heardUs, overdueUs });
    if (completeUs < (this.#passedUs.get(node) ?? Infinity)) return;
    this.#passedUs.delete(node);
    this.#ports.onChange(node, 'live');
  }

  /** The node's next events begin a new stream. */
  forget(node: NodeId): void {
    this.#streams.delete(node);
    this.#passedUs.delete(node);
  }

  /** Returns Infinity if the page waits for no stream. */
  findCompleteUs(): number {
    const nowUs = this.#ports.nowUs();
    const frontUs = this.#findFrontUs(nowUs);
    const awaited: Progress[] = [];
    for (const [node, stream] of this.#streams) {
      stream.overdueUs = isOverdue(stream.completeUs, frontUs) ? (stream.overdueUs ?? nowUs) : undefined;
      const isRunning = this.#ports.isRunning(node);
      const hasEnded = !isRunning && nowUs - stream.heardUs >= END_SILENCE_US;
      // If the node runs again, the page waits for its stream from then on.
      if (hasEnded) this.#streams.set(node, { ...stream, completeUs: nowUs, overdueUs: undefined });
      if (!hasEnded && nowUs - (stream.overdueUs ?? nowUs) < LAST_WAIT_US) awaited.push(stream);
      else if (isRunning || this.#ports.lacksLastEvents(node)) {
        this.#passedUs.set(node, nowUs);
        this.#ports.onChange(node, 'late');
      }
    }
    const [largestUs = 0, secondUs = 0] = awaited.map(({ doubtUs }) => doubtUs).sort((one, other) => other - one);
    const lowestUs = Math.min(...awaited.map(({ completeUs }) => completeUs));
    return Math.floor(lowestUs - Math.min(MAX_DOUBT_US, largestUs + secondUs));
  }

  /** Returns the time behind which a stream is late. A page that is behind on all streams has been busy itself, and catches up on them. */
  #findFrontUs(nowUs: number): number {
    const flowing = [...this.#streams].filter(
      ([node, { heardUs }]) => this.#ports.isRunning(node) && !isOverdue(heardUs, nowUs),
    );
    if (flowing.length === 0) return nowUs;
    return Math.max(nowUs - MAX_PAGE_LAG_US, ...flowing.map(([, { completeUs }]) => completeUs));
  }
}

function isOverdue(completeUs: number, nowUs: number): boolean {
  return nowUs - completeUs >= MAX_STREAM_WAIT_US - LAST_WAIT_US;
}
