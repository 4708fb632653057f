import type { Run } from '../../timeline/run/run.ts';
import type { ActionLog, ActionMark, RecordedAction } from './action-log.ts';
import { errorMessage } from '../../base/errors.ts';

/** A run that is replayed: its actions, and the moment at which it ends. */
export interface Recording {
  readonly untilUs: number;
  readonly actions: readonly RecordedAction[];
}

/** A run that starts, or that continues on new databases after a fast-forward. */
export interface RunStart {
  /** Names the databases of the nodes. */
  readonly cluster: string;
  readonly run: Run;
  /** The run that it replays, if any. */
  readonly recording: Recording | undefined;
  readonly actions?: readonly RecordedAction[];
}

/** A run that a later page can restore. */
export interface SavedRun extends Omit<RunStart, 'actions'> {
  /** The marks of the run's actions, by position. */
  readonly marks: ReadonlyMap<number, ActionMark>;
  /** A sentence about the run for the person, if it was saved in version 1 of the run format. */
  readonly remark?: string;
}

/**
 * Stores the run, so that the cluster can be restored after the page was closed. An action is stored before time
 * advances, and so before any of its effects reaches a node's disk. The stored clock may lag behind.
 */
export interface RunJournal {
  /** `problem` says why a stored run cannot be read. */
  load(): Promise<{ readonly saved: SavedRun | undefined; readonly problem: string | undefined }>;
  begin(start: RunStart): Promise<void>;
  /** Stores actions, the first of them at that position of the run. */
  write(position: number, actions: readonly RecordedAction[]): Promise<void>;
  /** Deletes the recording, because its replay has ended. */
  forgetRecording(): Promise<void>;
  /** Stores the clock. Cheap, and called often. */
  reached(nowUs: number): void;
}

/** What a run in progress needs of the journal. */
export type SessionJournal = Pick<JournalWriter, 'begin' | 'write' | 'forgetRecording' | 'noteClock' | 'saveClock'>;

/** How often the clock is saved, in real milliseconds. */
const SAVE_CLOCK_EVERY_MS = 500;

/**
 * Writes a growing run into the journal. If the journal fails, the cluster continues but cannot be restored. The person
 * sees one message, and nothing is written until another run starts.
 */
export class JournalWriter {
  readonly #journal: RunJournal | undefined;
  readonly #wallMs: () => number;
  readonly #onProblem: (message: string) => void;
  /** The number of actions in the journal. */
  #written = 0;
  #isStopped = false;
  #clockSavedMs = -Infinity;

  constructor(journal: RunJournal | undefined, wallMs: () => number, onProblem: (message: string) => void) {
    this.#journal = journal;
    this.#wallMs = wallMs;
    this.#onProblem = onProblem;
  }

  /** Keeps the stored run as it is, until another run starts. */
  stop(): void {
    this.#isStopped = true;
  }

  async begin(start: RunStart): Promise<void> {
    this.#isStopped = false;
    this.#written = start.actions?.length ?? 0;
    await this.#attempt((journal) => journal.begin(start));
  }

  /** Continues a restored run, of which the journal holds that many actions. */
  resume(written: number): void {
    this.#written = written;
  }

  /** Writes the actions that are new since the last call. Call it before time advances. */
  async write(actionLog: ActionLog): Promise<void> {
    const position = this.#written;
    if (position === actionLog.length) return;
    this.#written = actionLog.length;
    await this.#attempt((journal) => journal.write(position, actionLog.slice(position)));
  }

  async forgetRecording(): Promise<void> {
    await this.#attempt((journal) => journal.forgetRecording());
  }

  /** Saves the clock if it was not saved lately. A clock that lags behind only costs simulated time after a reload. */
  noteClock(nowUs: number): void {
    const wallMs = this.#wallMs();
    if (wallMs < this.#clockSavedMs + SAVE_CLOCK_EVERY_MS) return;
    this.#clockSavedMs = wallMs;
    this.saveClock(nowUs);
  }

  saveClock(nowUs: number): void {
    if (!this.#isStopped) this.#journal?.reached(nowUs);
  }

  async #attempt(work: (journal: RunJournal) => Promise<void>): Promise<void> {
    if (this.#journal === undefined || this.#isStopped) return;
    try {
      await work(this.#journal);
    } catch (error) {
      this.#isStopped = true;
      this.#onProblem(
        `The browser does not store the run, so a reload will not restore this cluster: ${errorMessage(error)}`,
      );
    }
  }
}

/** The key of the record that names the cluster, its seed and its config. */
export const RUN_KEY = 'run';
/** The key of the run that is being replayed. */
export const RECORDING_KEY = 'recording';
export const ACTION_PREFIX = 'action/';

/** The key of the action at that position. Keys sort like their numbers. */
export function keyOf(position: number): string {
  return `${ACTION_PREFIX}${String(position).padStart(8, '0')}`;
}

export function unreadable(reason: string): string {
  return `The saved cluster cannot be read, so a new one starts: ${reason}`;
}
