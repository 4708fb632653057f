import { MAX_DELAYED } from '../../../core/driver/fault-layer.ts';

/** The messages that a fault layer delays. */
export class DelayedSends {
  readonly #timers = new Set<NodeJS.Timeout>();

  add(delayUs: number, send: () => void): 'sent' | 'lost' {
    if (this.#timers.size >= MAX_DELAYED) return 'lost';
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      send();
    }, delayUs / 1_000);
    this.#timers.add(timer);
    return 'sent';
  }

  clear(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers.clear();
  }
}
