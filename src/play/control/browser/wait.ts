/** After this long the page says that it waits for the storage, in real milliseconds. */
export const SLOW_STORAGE_MS = 5_000;
export const SLOW_STORAGE = 'The browser’s storage is slow. The cluster continues as soon as it answers.';
/** A node's disk gets this long, because the first visit on a busy machine can take many seconds. Real milliseconds. */
export const DISK_LIMIT_MS = 120_000;
export const SILENT_STORAGE = `The browser’s storage has not answered for ${DISK_LIMIT_MS / 1_000} s.`;
const TICK_MS = 1_000;

/** The time ran out. That says nothing about what is stored, and the request can still take effect. */
export class TimeLimitError extends Error {}

interface WaitOptions<Value> {
  readonly limitMs?: number;
  /** Called once, after {@link SLOW_STORAGE_MS}. */
  readonly onSlow?: () => void;
  /** Gets an answer that comes after the limit, such as a lock that must be released. */
  readonly onLate?: (value: Value) => void;
}

/**
 * Waits for the storage or a worker, which promise no time. Rejects with a {@link TimeLimitError} after `limitMs`. It counts ticks,
 * so that the time in which the page stands still does not count: in a sleeping computer, or in a debugger.
 */
export function waitFor<Value>(answer: Promise<Value>, options: WaitOptions<Value> = {}): Promise<Value> {
  const { limitMs = 10_000, onSlow, onLate } = options;
  return new Promise((resolve, reject) => {
    let waitedMs = 0;
    const ticker = setInterval(() => {
      waitedMs += TICK_MS;
      if (waitedMs === SLOW_STORAGE_MS) onSlow?.();
      if (waitedMs < limitMs) return;
      clearInterval(ticker);
      reject(new TimeLimitError('It does not answer'));
      void answer.then(onLate, () => undefined);
    }, TICK_MS);
    void answer.finally(() => clearInterval(ticker)).then(resolve, reject);
  });
}
