import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { type Run, RUN_VERSION } from '../../../core/run/run.ts';
import { describeRoom, describeStorageFailure } from '../browser/storage-words.ts';
import type { ActionLog } from './action-log.ts';
import type { Recording, RunJournal, RunMoment, RunStart } from './journal.ts';

/** Keeps the journal in step with one session. */
export interface SessionJournal {
  /** Writes what is new since the last call. Call it before time advances. */
  write(): Promise<void>;
  /** The replay has ended early. */
  forgetRecording(): Promise<void>;
  /** Saves the clock if that is due. Call it before the person sees the events. */
  noteShown(events: readonly TimelineEvent[]): void;
  saveClock(): void;
}

/** The part of a session that is stored. */
interface StoredSession {
  readonly actionLog: ActionLog;
  readonly engine: { readonly nowUs: number };
  readonly replay: { readonly recording: Recording; readonly actionsLeft: number } | undefined;
  readonly run: Run;
  readonly moment: RunMoment;
}

interface JournalOptions {
  readonly journal?: RunJournal;
  readonly wallMs: () => number;
  readonly nameCluster: () => string;
}

/** How often the clock is saved, in real milliseconds. */
const SAVE_CLOCK_EVERY_MS = 500;
/** How often a journal that has failed is written anew, in real milliseconds. */
const RETRY_EVERY_MS = 3_000;

/**
 * Writes runs into the journal. If the journal fails, the cluster continues but cannot be restored. The person sees one message,
 * and nothing is written until the journal is replaced as a whole. That is tried at each new action and while time passes, because the person can make room.
 */
export class JournalWriter {
  readonly #options: JournalOptions;
  readonly #onProblem: (message: string) => void;
  /** The cluster whose run the journal holds. Only it may save its clock, because a reload needs the clock of that run. */
  #held: string | undefined;
  #hasFailed = false;
  #failedMs = 0;
  #clockSavedMs = -Infinity;

  constructor(options: JournalOptions, onProblem: (message: string) => void) {
    this.#options = options;
    this.#onProblem = onProblem;
  }

  /** Replaces the journal with a run that no databases hold. */
  saveMoment({ seed, config, recording, atUs }: RunMoment, cluster = this.#options.nameCluster()): Promise<void> {
    const run: Run = { format: 'whitewater-run', version: RUN_VERSION, seed, config, actions: [], untilUs: atUs };
    return this.#replace({ cluster, hasNoDatabases: true, run, recording });
  }

  /**
   * For a session with databases. Their writes carry their moments, so a clock that lags behind only costs simulated time.
   * `resumed` is the number of its actions in the journal, if the journal holds the run already.
   */
  followNodes(session: StoredSession, cluster: string, resumed?: number): SessionJournal {
    const { actionLog, engine } = session;
    let written = resumed;
    if (resumed !== undefined) this.#held = cluster;
    const saveClock = (): void => this.#saveClock(engine.nowUs, cluster);
    return {
      write: async () => {
        const isPersonsAction = written !== actionLog.length && session.replay === undefined;
        const position = this.#isRetryDue || (this.#hasFailed && isPersonsAction) ? undefined : written;
        if (position === actionLog.length) return;
        written = actionLog.length;
        const actions = actionLog.slice(position ?? 0);
        if (position !== undefined) await this.#change((journal) => journal.write(position, actions));
        else await this.#replace({ cluster, run: session.run, recording: session.replay?.recording, actions });
      },
      forgetRecording: () => this.#change((journal) => journal.forgetRecording()),
      noteShown: () => {
        if (this.#isClockDue) saveClock();
      },
      saveClock,
    };
  }

  /**
   * For a session without databases. A replayed action is in the recording already, so a fast-forward writes only the clock. Only
   * that clock says which writes were acknowledged, so it is saved before the person sees an outcome.
   */
  followSimulator(session: StoredSession): SessionJournal {
    const cluster = this.#options.nameCluster();
    const countActions = (): number => session.actionLog.length + (session.replay?.actionsLeft ?? 0);
    let written: number | undefined;
    const saveAll = (): Promise<void> => {
      written = countActions();
      return this.saveMoment(session.moment, cluster);
    };
    const saveClock = (): void => this.#saveClock(session.engine.nowUs, cluster);
    return {
      write: async () => {
        if (written !== countActions() || this.#isRetryDue) await saveAll();
      },
      forgetRecording: saveAll,
      noteShown: (events) => {
        if (this.#isClockDue || events.some(({ event }) => event.type === 'request-ended')) saveClock();
      },
      saveClock,
    };
  }

  get #isRetryDue(): boolean {
    return this.#hasFailed && this.#options.wallMs() >= this.#failedMs + RETRY_EVERY_MS;
  }

  get #isClockDue(): boolean {
    return this.#options.wallMs() >= this.#clockSavedMs + SAVE_CLOCK_EVERY_MS;
  }

  #saveClock(nowUs: number, cluster: string): void {
    if (this.#hasFailed || this.#held !== cluster) return;
    this.#clockSavedMs = this.#options.wallMs();
    this.#options.journal?.reached(nowUs, cluster);
  }

  #replace(start: RunStart): Promise<void> {
    return this.#attempt(async (journal) => {
      await journal.begin(start);
      this.#hasFailed = false;
      this.#held = start.cluster;
      this.#saveClock(start.run.untilUs, start.cluster);
    });
  }

  async #change(work: (journal: RunJournal) => Promise<void>): Promise<void> {
    if (!this.#hasFailed) await this.#attempt(work);
  }

  async #attempt(work: (journal: RunJournal) => Promise<void>): Promise<void> {
    const { journal } = this.#options;
    try {
      if (journal !== undefined) await work(journal);
    } catch (error) {
      this.#failedMs = this.#options.wallMs();
      if (this.#hasFailed) return;
      this.#hasFailed = true;
      const advice = `A reload can lose this run, so save it with Share and export.${describeRoom(error)}`;
      this.#onProblem(`${describeStorageFailure(error)} ${advice}`);
    }
  }
}
