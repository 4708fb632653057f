import type { NodeId } from '../../../core/raft/types.ts';

/** A worker that starts at once would compete with the picture of the kill for a processor. Real milliseconds. */
const START_AFTER_MS = 500;

/**
 * Starts the next worker of the node that was killed last, because most of a revival is the time in which a worker loads its script.
 * The spare has no state, and opens no database until it is taken. There is at most one, because each worker needs megabytes.
 */
export class SpareWorker {
  readonly #createWorker: (id: NodeId) => Worker;
  #id: NodeId | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #worker: Worker | undefined;

  constructor(createWorker: (id: NodeId) => Worker) {
    this.#createWorker = createWorker;
  }

  prepare(id: NodeId): void {
    this.discard();
    this.#id = id;
    this.#timer = setTimeout(() => {
      const worker = this.#createWorker(id);
      this.#worker = worker;
      // A worker reports only once that it could not be loaded, so a node that took it later would wait for an answer.
      worker.addEventListener('error', () => {
        if (this.#worker === worker) this.discard();
      });
    }, START_AFTER_MS);
  }

  /** Returns the spare if it is that node's, and otherwise a new worker. */
  take(id: NodeId): Worker {
    const spare = id === this.#id ? this.#release() : undefined;
    return spare ?? this.#createWorker(id);
  }

  discard(): void {
    this.#release()?.terminate();
  }

  #release(): Worker | undefined {
    const worker = this.#worker;
    clearTimeout(this.#timer);
    this.#id = undefined;
    this.#worker = undefined;
    return worker;
  }
}
