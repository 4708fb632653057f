import { OTHER_CLUSTER } from './handshake.ts';
import type { NodeLogger } from '../system/logger.ts';

const INTERVAL_MS = 1_000;
/** The number of reasons that are remembered. */
const MAX_REASONS = 100;
/** The most reasons in a summary. */
const MAX_REASONS_IN_SUMMARY = 3;

/**
 * Logs why connections are refused. A refused node dials again and again, so each reason is logged once. A stranger can cause new
 * reasons without end, so after a line the next one is a summary, a second later.
 */
export class RefusalLog {
  readonly #logger: NodeLogger;
  readonly #known = new Set<string>();
  #timer: NodeJS.Timeout | undefined;
  /** New reasons since the last line. */
  #newCount = 0;
  #newReasons: string[] = [];

  constructor(logger: NodeLogger) {
    this.#logger = logger;
  }

  add(status: number, reason: string): void {
    if (this.#known.has(reason)) return this.#logger.debug({ status }, `Refused a peer connection: ${reason}`);
    if (this.#known.size >= MAX_REASONS) this.#known.clear();
    this.#known.add(reason);
    if (this.#timer === undefined) {
      // Both clusters may accept writes that are meant for one.
      this.#logger[status === OTHER_CLUSTER ? 'error' : 'warn']({ status }, `Refused a peer connection: ${reason}`);
      this.#timer = setInterval(() => this.#summarize(), INTERVAL_MS).unref();
      return;
    }
    this.#newCount += 1;
    if (this.#newReasons.length < MAX_REASONS_IN_SUMMARY) this.#newReasons.push(reason);
  }

  close(): void {
    if (this.#newCount > 0) this.#summarize();
    clearInterval(this.#timer);
  }

  #summarize(): void {
    const [refused, reasons] = [this.#newCount, this.#newReasons];
    this.#newCount = 0;
    this.#newReasons = [];
    if (refused === 0) {
      clearInterval(this.#timer);
      this.#timer = undefined;
      return;
    }
    const others = refused > reasons.length ? ` And ${refused - reasons.length} other reasons.` : '';
    this.#logger.warn({ refused }, `Refused more peer connections: ${reasons.join(' ')}${others}`);
  }
}
