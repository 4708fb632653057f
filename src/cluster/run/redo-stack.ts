import type { Action } from '../../timeline/run/action.ts';
import { MAX_UNDO, type RecordedAction } from './action-log.ts';

/** The part of a run that was taken back. */
export interface Redoable {
  readonly action: Action;
  /** The number of actions that the run has kept. */
  readonly position: number;
  readonly later: readonly RecordedAction[];
  /** The moment at which the action was taken back, microseconds. */
  readonly nowUs: number;
  /** The end of the run. It is after `nowUs` if a recording was still being replayed. */
  readonly untilUs: number;
}

/** The parts that can be restored, the last one on top. They hold only until a person changes the run. */
export class RedoStack {
  readonly #redoables: Redoable[] = [];

  get top(): Action | undefined {
    return this.#redoables.at(-1)?.action;
  }

  push(redoable: Redoable): void {
    this.#redoables.push(redoable);
    if (this.#redoables.length > MAX_UNDO) this.#redoables.shift();
  }

  pop(): Redoable | undefined {
    return this.#redoables.pop();
  }

  clear(): void {
    this.#redoables.length = 0;
  }
}
