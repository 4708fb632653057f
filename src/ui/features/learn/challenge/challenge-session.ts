import { createStore } from 'zustand/vanilla';
import type { Task } from '../../../../learn/challenges/play-challenge.ts';
import { Judge, type ChallengeVerdict, type Win } from '../../../../learn/challenges/judge.ts';
import type { RunControl } from '../../../../play/control/run-control.ts';
import type { ClusterUpdate, Preview } from '../../../../play/control/cluster-update.ts';
import { isBeginningOf } from '../../../../core/timeline/branches/branch.ts';
import { isByMachine } from '../../../../core/run/action.ts';
import type { Run } from '../../../../core/run/run.ts';
import type { Timeline } from '../../../../core/timeline/timeline.ts';
import type { PlaygroundContextValue } from '../../../state/hooks.ts';
import { waitFor } from '../../../state/runs/links.ts';
import type { ShownChallenge } from '../../../state/store.ts';
import { changeView, type Origin } from '../../../state/tab-view.ts';
import type { Attempt } from '../../../../play/control/run/saved-attempts.ts';
import { saveResult, taskIdOf } from './results.ts';
import { isSameData } from '../../../../core/run/world.ts';
import { BY_HAND } from '../../../../learn/challenges/moves.ts';

export type ChallengePage = Pick<PlaygroundContextValue, 'store' | 'actions'>;

export interface SessionState {
  readonly session: ChallengeSession;
  readonly verdict: ChallengeVerdict;
  /** True after a reset, or a branch from before the first move was allowed. */
  readonly hasLeftStart: boolean;
}

/** The session that Play shows. */
export const sessionStore = createStore<SessionState | undefined>()(() => undefined);

/** Judges the run on the page against a challenge, until the page shows another cluster. */
export class ChallengeSession {
  readonly task: Task;
  origin: Origin;
  readonly #page: ChallengePage;
  readonly #control: RunControl;
  readonly #unsubscribes: readonly (() => void)[];
  #judge: Judge;
  #timeline: Timeline | undefined;
  #run: Run;
  #nowUs = 0;
  /** Where an Undo or Redo leads, until the cluster is there. */
  #target: Preview | undefined;
  #hasLeftStart = false;
  /** A branch after the win replays it, and must not stop there again. */
  #shownWin: Win | undefined;
  #hasEnded = false;
  #isKeptInView = false;

  /** The cluster must be at the start of the challenge or beyond, or on its way there. */
  constructor(page: ChallengePage, task: Task, origin: Origin) {
    sessionStore.getState()?.session.end();
    const { store } = page;
    this.task = task;
    this.origin = origin;
    this.#page = page;
    this.#control = store.getState().control;
    this.#control.recordsRefusals = false;
    this.#run = task.start;
    this.#judge = new Judge(task.challenge, task.start.untilUs);
    store.setState({
      challenge: {
        yaml: task.yaml,
        hasSolution: task.challenge.solution.length > 0,
        labels: task.challenge.labels,
        allowsByHand: task.challenge.allowedMoves.includes(BY_HAND),
        findAttempt: (run) => this.#findAttempt(run),
        undo: () => this.#undo(),
      },
    });
    this.#unsubscribes = [
      this.#control.subscribe((update) => this.#take(update)),
      store.subscribe(({ control }) => control === this.#control || this.end()),
    ];
  }

  /** The run so far, for a page that closes and cannot wait for its cluster. */
  get run(): Run {
    if (this.#target?.timeline.first === 0) {
      const { timeline, index, atUs: untilUs } = this.#target;
      const actions = timeline
        .slice(0, index + 1)
        .flatMap(({ atUs, event }) => (event.type === 'action' ? [{ atUs, action: event.action }] : []));
      return { ...this.#run, actions, untilUs };
    }
    return { ...this.#run, untilUs: Math.max(this.#run.untilUs, this.#nowUs) };
  }

  get verdict(): ChallengeVerdict {
    return this.#judge.verdict;
  }

  /** From now on the tab's view has the run so far, for a reload. */
  keepInView(): void {
    this.#isKeptInView = true;
    if (!this.#hasEnded) addEventListener('pagehide', this.#updateView);
  }

  readonly #updateView = (): void => {
    changeView(this.#control, { origin: this.origin, run: this.run });
  };

  end(): void {
    this.#hasEnded = true;
    if (this.#isKeptInView) removeEventListener('pagehide', this.#updateView);
    this.#control.recordsRefusals = true;
    for (const unsubscribe of this.#unsubscribes) unsubscribe();
    sessionStore.setState(undefined, true);
    this.#page.store.setState({ challenge: undefined });
  }

  #findAttempt(run: Run): Attempt | undefined {
    const { yaml, challenge, start } = this.task;
    if (this.origin !== 'own' || !isBeginningOf(start, run)) return undefined;
    const { moves, win } = this.verdict;
    const hasBegun = run.actions.slice(start.actions.length).some(({ action }) => !isByMachine(action));
    return { taskId: taskIdOf(challenge), title: challenge.title, yaml, moves, hasBegun, isSolved: win !== undefined };
  }

  #take(update: ClusterUpdate): void {
    if (update.type === 'notice') return;
    this.#nowUs = update.clock.nowUs;
    if (update.type === 'clock') this.#target = update.preview ?? this.#target;
    const { attempt } = this.#page.actions;
    if (update.type === 'started') {
      this.#timeline = update.timeline;
      this.#judge = new Judge(this.task.challenge, this.task.start.untilUs);
      this.#hasLeftStart = false;
      this.#show({ win: undefined });
    }
    if (this.#hasLeftStart) return;
    const events = update.type === 'started' ? update.timeline.slice() : update.type === 'events' ? update.events : [];
    const wasWon = this.verdict.win !== undefined;
    const { win } = this.#judge.add(events, this.#nowUs);
    if (update.type === 'started' || events.some(({ event }) => event.type === 'action')) {
      attempt(() => this.#readRun());
    }
    if (!wasWon && win !== undefined && !isSameData(win, this.#shownWin)) attempt(() => this.#stopAt(win));
    this.#publish();
  }

  async #readRun(): Promise<void> {
    const timeline = this.#timeline;
    const target = this.#target;
    const run = await this.#control.run();
    if (!this.#isShown(timeline)) return;
    if (this.#target === target) this.#target = undefined;
    this.#run = run;
    // A tab that the browser discards gets no `pagehide`.
    if (this.#isKeptInView) this.#updateView();
    this.#hasLeftStart = !isBeginningOf(this.task.start, run);
    this.#show({ lastMove: this.#movesOf(run).at(-1)?.action });
    this.#publish();
  }

  async #stopAt(win: Win): Promise<void> {
    const { store, actions } = this.#page;
    const timeline = this.#timeline;
    await this.#control.pause();
    await this.#readRun();
    if (!this.#isShown(timeline) || this.#hasLeftStart) return;
    this.#shownWin = win;
    if (this.origin === 'own') saveResult(this.task.challenge, this.verdict.moves);
    await waitFor(store, ({ liveTimeline }) => liveTimeline === timeline || !this.#isShown(timeline));
    if (!this.#isShown(timeline)) return;
    actions.select(undefined);
    const index = win.eventCount - 1;
    // A goal that must last is reached between two events.
    if (timeline?.indexAt(win.atUs) === index) actions.playback.goTo(win.atUs);
    else actions.rewind(index);
    this.#show({ win: { index, targets: win.targets } });
  }

  /** Goes back to just before the last move, because its inverse would be one more move. */
  async #undo(): ReturnType<ShownChallenge['undo']> {
    const run = await this.#control.run();
    if (this.#movesOf(run).every(({ action }) => isByMachine(action))) return undefined;
    const wasWon = this.#shownWin !== undefined;
    this.#shownWin = undefined;
    const move = await this.#control.takeBack();
    if (wasWon && this.verdict.win === undefined) await this.#control.play({ staysByHand: true });
    return move;
  }

  #movesOf({ actions }: Run): Run['actions'] {
    return this.#hasLeftStart ? actions : actions.slice(this.task.start.actions.length);
  }

  #isShown(timeline: Timeline | undefined): boolean {
    return !this.#hasEnded && timeline === this.#timeline;
  }

  #show(changes: Partial<ShownChallenge>): void {
    this.#page.store.setState(({ challenge }) => ({ challenge: challenge && { ...challenge, ...changes } }));
  }

  #publish(): void {
    const shown = sessionStore.getState();
    if (shown?.hasLeftStart === this.#hasLeftStart && isSameData(shown.verdict, this.verdict)) return;
    sessionStore.setState({ session: this, verdict: this.verdict, hasLeftStart: this.#hasLeftStart }, true);
  }
}
