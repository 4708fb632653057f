import { isByMachine, isShutdown, type TimedAction } from '../../../src/core/run/action.ts';
import type { Run } from '../../../src/core/run/run.ts';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import type { Look } from './simulated/drawn-state.ts';
import type { Tab } from './tab.ts';

/**
 * `acts` changes the cluster, and starts a branch in the past. `undoes` is Undo or Redo. `moves` shows another moment. `waits` lets
 * time pass. `opens` shows another run, page or tab.
 */
export type StepKind = 'acts' | 'undoes' | 'moves' | 'waits' | 'looks' | 'opens';

/** A write or a fault that the person has made. */
export interface Work {
  /** Identifies it in an export. */
  readonly mark: string;
  readonly step: number;
  /** The title of the challenge in which it is a move. */
  readonly challenge: string | undefined;
  isSeen: boolean;
  isUndone: boolean;
}

/** The marks of the two attempts at a challenge that the browser keeps. */
interface Attempts {
  unsolved: readonly string[];
  solved: readonly string[];
  fewestMoves: number;
}

export function listRunMarks({ seed, actions }: Run): readonly string[] {
  // The order of fields differs between a file and the page.
  const sortFields = (_name: string, value: unknown): unknown =>
    value?.constructor === Object
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => one.localeCompare(other)))
      : value;
  const isOwn = ({ action }: TimedAction): boolean => !isByMachine(action) && !isShutdown(action);
  return actions
    .filter(isOwn)
    .map(({ atUs, action }) => `${JSON.stringify(action, sortFields)} at ${atUs} µs of seed ${seed}`);
}

/** For a real cluster. A write counts only as the page's own request, because the logs of the nodes also have it in later timelines. */
export function listEventMarks(events: readonly TimelineEvent[]): readonly string[] {
  return events.flatMap(({ event }) => {
    if (event.type === 'action' && event.command !== undefined) return `${event.action.type} ${event.command.id}`;
    if (event.type !== 'request-submitted' || event.operation.type !== 'set') return [];
    return `${event.operation.key}=${event.operation.value}`;
  });
}

/** The test's own list of the work that the browser must keep. */
export class WorkList {
  /** The number of the present step. */
  step = 0;
  readonly #all = new Map<string, Work>();
  readonly #attempts = new Map<string, Attempts>();
  /** The work that has not been on the screen long enough yet. */
  readonly #watches = new Set<{ readonly tab: Tab; readonly ended: Promise<void> }>();

  /** A value that no earlier step has written. */
  get nextValue(): number {
    return this.step + 1;
  }

  listKept(): readonly Work[] {
    return [...this.#all.values()].filter(({ mark, challenge, isSeen, isUndone }) => {
      const attempts = challenge === undefined ? undefined : this.#attempts.get(challenge);
      const isReplaced = attempts !== undefined && ![...attempts.solved, ...attempts.unsolved].includes(mark);
      return isSeen && !isUndone && !isReplaced;
    });
  }

  /** Lists work that the tab has begun to show. It counts once the page has had time to store it. */
  add(tab: Tab, marks: readonly string[], challenge?: string): void {
    if (marks.length === 0) return;
    const added = marks.map((mark): Work => ({ mark, step: this.step, challenge, isSeen: false, isUndone: false }));
    for (const work of added) this.#all.set(work.mark, work);
    const watch = {
      tab,
      ended: tab.page.evaluate(watchScreen).then(
        () => {
          if (this.#watches.delete(watch)) for (const work of added) work.isSeen = true;
        },
        // The page is gone.
        () => void this.#watches.delete(watch),
      ),
    };
    this.#watches.add(watch);
  }

  /** Precedes the end of a page. A hasty person does not wait, and can lose their last work. */
  async leave(tab: Tab, isHasty: boolean): Promise<void> {
    for (const watch of [...this.#watches].filter((one) => one.tab === tab)) {
      if (isHasty) this.#watches.delete(watch);
      else await watch.ended;
    }
  }

  /** Follows a step in a simulated run. `before` is undefined if the step has opened this run. */
  followRun(tab: Tab, kind: StepKind, before: Look | undefined, now: Look): void {
    const [earlier, marks] = [listRunMarks((before ?? now).run), listRunMarks(now.run)];
    const added = marks.filter((mark) => !earlier.includes(mark));
    const removed = earlier.filter((mark) => !marks.includes(mark));
    if (kind === 'acts') this.add(tab, added, now.attempt?.title);
    if (kind === 'undoes') {
      for (const work of this.#all.values()) if (removed.includes(work.mark)) work.isUndone = true;
      const redone = added.filter((mark) => this.#all.get(mark)?.isUndone === true);
      this.add(tab, redone, now.attempt?.title);
    }
    if (now.attempt === undefined) return;
    const { title, moves, isSolved } = now.attempt;
    const attempts = this.#attempts.get(title) ?? { unsolved: [], solved: [], fewestMoves: Infinity };
    this.#attempts.set(title, attempts);
    const hasChanged = added.length + removed.length > 0;
    if (!isSolved) {
      if (hasChanged && moves > 0) attempts.unsolved = marks;
      return;
    }
    const isJustSolved =
      before === undefined
        ? attempts.unsolved.every((mark) => marks.includes(mark))
        : before.attempt?.isSolved === false;
    if (isJustSolved) attempts.unsolved = [];
    if (moves < attempts.fewestMoves) [attempts.solved, attempts.fewestMoves] = [marks, moves];
  }

  /** Strikes out everything. */
  clear(): void {
    this.#all.clear();
    this.#attempts.clear();
  }
}

declare global {
  /** The round of {@link watchScreen} that is in progress. All watches of a page share it, so that they do not delay each other. */
  var paceRound: Promise<void> | undefined;
}

/**
 * Runs in the page, for at least two seconds. Each round waits for a timer and for the storage, as the page's own work does. So it takes
 * longer on a machine whose processor or disk is starved.
 */
async function watchScreen(): Promise<void> {
  const opening = indexedDB.open('test/pace');
  opening.onupgradeneeded = () => opening.result.createObjectStore('rounds');
  await new Promise((resolve) => (opening.onsuccess = resolve));
  const playRound = async (): Promise<void> => {
    await new Promise((resolve) => setTimeout(resolve, 250));
    const transaction = opening.result.transaction('rounds', 'readwrite');
    transaction.objectStore('rounds').put(0, 0);
    await new Promise((resolve) => (transaction.oncomplete = resolve));
    globalThis.paceRound = undefined;
  };
  await globalThis.paceRound;
  for (let round = 0; round < 8; round += 1) await (globalThis.paceRound ??= playRound());
  opening.result.close();
}
