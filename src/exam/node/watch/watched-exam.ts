import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../core/base/errors.ts';
import { shown } from '../../../core/base/text.ts';
import type { ExamEvent, ExamOptions, Outcome } from '../../core/exam.ts';
import type { GoBinary } from '../../core/go-lab/go-program.ts';
import { type WatchUpdate, withUpdate } from '../../core/watch-protocol.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { DiskProgram, ProgramFiles } from '../disk-program.ts';
import { runExam } from '../run-exam.ts';
import { nameOf } from '../script-file.ts';
import { type FileChange, FileChanges } from './file-changes.ts';
import { LiveNode } from './live-node.ts';
import { OwnWrites } from './own-writes.ts';

export interface WatchSettings {
  readonly program: DiskProgram;
  /** The ids of the checks. */
  readonly checks: readonly string[];
  readonly stepMs: number;
  /** Is called for each exam, because it reads a file. */
  readonly readOptions: () => ExamOptions | { readonly error: string };
  readonly files: () => ProgramFiles;
  /** Is called before each exam, with the files that have caused it. */
  readonly onStart: (changed: readonly string[]) => void;
  /** Gets each sentence once. */
  readonly onNote: (sentence: string) => void;
}

const PAUSE_MS = 200;
/** An editor needs several steps to save, and may save several files. */
const SETTLE_MS = 50;
/** Looking at a large folder takes at most a tenth of the time. */
const PAUSE_FACTOR = 10;
/** The last writes of a program, and our own output if it goes to a file, can come so long after its last step. */
const LATE_WRITE_MS = 100;
/** A program may write ever new files. */
const MAX_NOTES = 20;

/** Examines a program again whenever its files change. */
export class WatchedExam {
  readonly program: DiskProgram;
  readonly #settings: WatchSettings;
  readonly #listeners = new Set<(update: WatchUpdate) => void>();
  readonly #changes = new FileChanges();
  readonly #ownWrites = new OwnWrites();
  readonly #notes = new Set<string>();
  /** The files that the next exam is for. */
  readonly #changed = new Set<string>();
  #updates: readonly WatchUpdate[] = [];
  #present = new AbortController();
  /** Ends with the last exam that was asked for. */
  #queue = Promise.resolve();
  #isExamining = false;
  #exams = 0;
  #startMs = 0;
  /** The number of exams, explanations and steps that run, and the time at which the last one ended. */
  #running = 0;
  #activeMs = 0;

  constructor(settings: WatchSettings) {
    this.program = settings.program;
    this.#settings = settings;
  }

  /** Resolves after `signal` has aborted and the last exam has ended. */
  async watch(signal: AbortSignal): Promise<void> {
    const pause = (ms: number): Promise<boolean> => sleep(ms, true, { signal }).catch(() => false);
    this.runAgain();
    let [lookedMs, pauseMs] = [performance.now(), PAUSE_MS];
    while (await pause(pauseMs)) {
      const startMs = performance.now();
      const found = this.#changes.take(this.#files());
      pauseMs = Math.max(PAUSE_MS, PAUSE_FACTOR * (performance.now() - startMs));
      if (found.length > 0 && (await pause(SETTLE_MS))) {
        const wasRunning = this.#running > 0 || this.#activeMs + LATE_WRITE_MS > lookedMs;
        this.#onChanges([...found, ...this.#changes.take(this.#files())], wasRunning);
      }
      lookedMs = startMs;
      if (this.#changed.size > 0 && !this.#isExamining && !signal.aborted) this.runAgain();
    }
    this.#present.abort();
    await this.#queue;
  }

  /** A new listener first gets the updates of the present exam. Returns a function that ends this. */
  subscribe(listener: (update: WatchUpdate) => void): () => void {
    for (const update of this.#updates) listener(update);
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Ends the present exam. The next begins when its processes are gone. */
  runAgain(): void {
    this.#present.abort();
    this.#present = new AbortController();
    const { signal } = this.#present;
    this.#isExamining = true;
    this.#queue = this.#queue.then(() => (signal.aborted ? undefined : this.whileRunning(this.#examine(signal))));
  }

  /** Runs one check beside the exam, so that its outcome has a picture. Rejects with a sentence. */
  async explain(id: string, signal: AbortSignal): Promise<Outcome> {
    if (!this.#settings.checks.includes(id)) throw new Error(`This exam has no scenario ${shown(id)}.`);
    const events: ExamEvent[] = [];
    await this.whileRunning(this.#run({ checks: [id], picturesAll: true }, signal, (event) => events.push(event)));
    const last = events.at(-1);
    if (last?.type === 'result') return last.outcome;
    throw new Error(
      last?.type === 'refused' ? last.message : 'The run has ended for a newer one. Choose the scenario again.',
    );
  }

  startNode(id: NodeId): LiveNode {
    const { launch } = this.program;
    if ('lab' in launch) throw new Error('cannot start here, because the nodes of a lab run in the page');
    return new LiveNode(id, launch, this.#settings.stepMs);
  }

  /** The WebAssembly of a lab as it is now. Rejects with a sentence. */
  async build(): Promise<GoBinary> {
    const { launch } = this.program;
    if (!('lab' in launch)) throw new Error('Only a lab has a binary.');
    return launch.lab.build(this.#present.signal);
  }

  /** During `work` the program runs, so it may write files. */
  async whileRunning<T>(work: Promise<T>): Promise<T> {
    this.#running += 1;
    try {
      return await work;
    } finally {
      this.#running -= 1;
      this.markActive();
    }
  }

  /** The program has run until now. */
  markActive(): void {
    this.#activeMs = performance.now();
  }

  async #examine(signal: AbortSignal): Promise<void> {
    const publish = (update: WatchUpdate): void => (signal.aborted ? undefined : this.#publish(update));
    // This exam reads all that was written until now.
    this.#changes.take(this.#files());
    this.#exams += 1;
    this.#startMs = performance.now();
    this.#settings.onStart([...this.#changed].map(nameOf));
    this.#changed.clear();
    publish({ type: 'started', checks: this.#settings.checks });
    try {
      await this.#run({}, signal, publish);
      publish({ type: 'ended' });
    } catch (error) {
      publish({
        type: 'broken',
        message: `${errorMessage(error)} Save a file to run the exam again.`,
      });
    }
    if (!signal.aborted) this.#isExamining = false;
  }

  async #run(own: Partial<ExamOptions>, signal: AbortSignal, onEvent: (event: ExamEvent) => void): Promise<void> {
    const { readOptions, stepMs } = this.#settings;
    const options = readOptions();
    if ('error' in options) onEvent({ type: 'refused', reason: 'does-not-start', message: options.error });
    else await runExam({ program: this.program.launch, options: { ...options, ...own }, stepMs, signal, onEvent });
  }

  #publish(update: WatchUpdate): void {
    this.#updates = withUpdate(this.#updates, update);
    for (const listener of this.#listeners) listener(update);
  }

  #onChanges(changes: readonly FileChange[], wasRunning: boolean): void {
    const moment = wasRunning ? { exam: this.#exams, atMs: performance.now() - this.#startMs } : undefined;
    let isUrgent = false;
    for (const change of changes) {
      const rerun = this.#ownWrites.judge(change, moment);
      isUrgent ||= rerun === 'now';
      if (rerun === 'never') {
        this.#note(`${nameOf(change.path)} starts no exam, because the program may have written it.`);
      } else this.#changed.add(change.path);
    }
    if (isUrgent) this.runAgain();
  }

  #files(): ProgramFiles {
    const files = this.#settings.files();
    if (files.warning !== undefined) this.#note(files.warning);
    return files;
  }

  #note(sentence: string): void {
    if (this.#notes.has(sentence) || this.#notes.size >= MAX_NOTES) return;
    this.#notes.add(sentence);
    this.#settings.onNote(sentence);
  }
}
