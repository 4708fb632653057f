import type { ActionLog } from './action-log.ts';
import type { JournalWriter, RunStart, SessionJournal } from './journal.ts';

/**
 * Stores a run while a simulator stands in for its nodes. They have no databases yet to be restored from, so the run is stored as
 * a recording. A page that is closed meanwhile then replays it, and no action is lost.
 */
export class InterimJournal implements SessionJournal {
  readonly #journal: JournalWriter;
  readonly #describe: () => RunStart;
  #written = -1;

  constructor(journal: JournalWriter, describe: () => RunStart) {
    this.#journal = journal;
    this.#describe = describe;
  }

  async write({ length }: ActionLog): Promise<void> {
    if (length === this.#written) return;
    this.#written = length;
    await this.#journal.begin(this.#describe());
  }

  async begin(): Promise<void> {}

  async forgetRecording(): Promise<void> {}

  noteClock(): void {}

  saveClock(): void {}
}
