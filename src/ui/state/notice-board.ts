import { listed } from '../../core/base/text.ts';
import { ChunkLoadError, loadChunk } from '../../play/control/load-chunk.ts';
import { ClusterError } from '../../play/control/cluster-error.ts';
import type { ClusterNoticeCause, FullStorage } from '../../play/control/cluster-update.ts';
import { isServedPage } from '../../play/control/remote/served-page.ts';
import { describeLoadFailure } from './load-failure.ts';
import { errorMessage } from '../../core/base/errors.ts';
import type { Action } from '../../core/run/action.ts';
import type { Timeline } from '../../core/timeline/timeline.ts';
import { leaderOf } from '../../core/timeline/view/selectors.ts';
import type { View } from '../../core/timeline/view/view.ts';
import { type Crash, holdsUnsavedData, type Notice, type NoticeCause } from './notice.ts';
import type { Playground, PlaygroundStore } from './store.ts';

/** The most notices on the screen; the oldest make room. Those with unsaved data do not count. */
const MAX_NOTICES = 3;

/** Keeps the notices of a playground: merges equal ones, and ends each with its cause. */
export class NoticeBoard {
  readonly #store: PlaygroundStore;
  #lastId = 0;

  constructor(store: PlaygroundStore) {
    this.#store = store;
  }

  readonly notify = (
    level: Notice['level'],
    message: string,
    offer?: Notice['offer'],
    given: NoticeCause | ClusterNoticeCause = { type: 'run' },
  ): void => {
    const { notices } = this.#store.getState();
    // A node that rejects its disk reports its crash, and the action that started it fails for the same reason.
    if (given.type !== 'crash' && notices.some((one) => crashesOf(one).some(({ reason }) => reason === message))) {
      return;
    }
    const alike = notices.filter(({ cause }) =>
      given.type === 'crash'
        ? cause.type === 'crashes' && cause.full !== undefined && cause.full === given.full
        : given.type === 'additions' && cause.type === 'additions',
    );
    const cause = given.type === 'crash' ? addCrash(alike.flatMap(crashesOf), given, message) : given;
    const text = cause.type === 'crashes' ? describeCrashes(cause.crashes, cause.full) : message;
    const others = notices.filter((one) => holdsUnsavedData(one) || (one.message !== text && !alike.includes(one)));
    this.#lastId += 1;
    const all = [...others, { id: this.#lastId, level, message: text, offer, cause }];
    const evicted = all.filter((one) => !holdsUnsavedData(one)).slice(0, -MAX_NOTICES);
    this.#set(all.filter((one) => !evicted.includes(one)));
  };

  readonly advise = (advice: string | undefined): void => {
    this.#keep(({ cause }) => cause.type !== 'gesture');
    const actionCount = this.#store.getState().liveTimeline.outline.actions.length;
    if (advice !== undefined) this.notify('info', advice, undefined, { type: 'gesture', actionCount });
  };

  /** Shows the message of an error for as long as it is true. */
  readonly fail = (error: unknown): void => {
    const isServerGone = error instanceof ChunkLoadError && isServedPage();
    const message = isServerGone ? describeLoadFailure('A part of this page') : errorMessage(error);
    const { liveTimeline } = this.#store.getState();
    const failure = { type: 'failure', actionCount: liveTimeline.outline.actions.length } as const;
    const refused = error instanceof ClusterError ? error.refused : undefined;
    this.notify('problem', message, undefined, refused === 'no-leader' ? { type: 'no-leader' } : failure);
    if (typeof refused === 'object') void this.#tieToRefusal(this.#lastId, refused);
  };

  /** Offers to save a timeline that nothing else keeps, and again if that fails. */
  offerTimeline(message: string, timeline: Timeline, startedAt: string | undefined): void {
    const accept = (): void =>
      void loadChunk(import('./save-real-timeline.ts'))
        .then(({ saveRealTimeline }) => saveRealTimeline(timeline, startedAt))
        .catch((error: unknown) => {
          // The usual advice to reload would lose the timeline.
          const reason =
            error instanceof ChunkLoadError ? 'A part of this page could not be loaded.' : errorMessage(error);
          this.offerTimeline(`The old timeline was not saved. ${reason}`, timeline, startedAt);
        });
    this.notify('problem', message, { label: 'Save old timeline', accept }, { type: 'unsaved' });
  }

  readonly dismiss = (noticeId: number): void => this.#keep(({ id }) => id !== noticeId);

  /** Call it when another run replaces the one shown. */
  endRun(): void {
    this.#keep((notice) => notice.cause.type === 'page' || holdsUnsavedData(notice));
  }

  /** Call it when the cluster has changed. */
  review(): void {
    const playground = this.#store.getState();
    if (playground.notices.length === 0) return;
    this.#set(playground.notices.flatMap((notice) => reviewNotice(notice, playground) ?? []));
  }

  async #tieToRefusal(noticeId: number, action: Action): Promise<void> {
    // The cluster has loaded the rules to refuse the action, so this cannot fail.
    const { validateAction } = await loadChunk(import('../../core/run-input/validate-action.ts'));
    const tie = (notice: Notice): Notice => {
      const holdsIn = (view: View): boolean => {
        const availability = validateAction(view.world, action, view);
        return !availability.possible && availability.reason === notice.message;
      };
      // A change that adds a node was judged in a world in which that node runs.
      const canTell = holdsIn(this.#store.getState().liveTimeline.view);
      return canTell ? { ...notice, cause: { type: 'refusal', holdsIn } } : notice;
    };
    this.#set(this.#store.getState().notices.map((notice) => (notice.id === noticeId ? tie(notice) : notice)));
  }

  #keep(isKept: (notice: Notice) => boolean): void {
    this.#set(this.#store.getState().notices.filter(isKept));
  }

  /** A new list makes all panels draw at once, so an equal one is left out. */
  #set(notices: readonly Notice[]): void {
    const before = this.#store.getState().notices;
    if (notices.length === before.length && notices.every((notice, place) => notice === before[place])) return;
    this.#store.setState({ notices });
  }
}

/** Returns the notice as it holds now, or undefined if its cause has ended. */
function reviewNotice(notice: Notice, { liveTimeline, clock }: Playground): Notice | undefined {
  const { cause } = notice;
  const { view } = liveTimeline;
  const keepIf = (holds: boolean): Notice | undefined => (holds ? notice : undefined);
  switch (cause.type) {
    case 'breakpoint':
      return keepIf(!clock.playing || clock.nowUs <= cause.atUs || clock.real !== undefined);
    case 'no-leader':
      return keepIf(leaderOf(view) === undefined);
    case 'refusal':
      return keepIf(cause.holdsIn(view));
    case 'gesture':
    case 'failure': {
      // Actions of a replay, and late reports of real nodes, are not what the person did next.
      const isByPerson = clock.replay === undefined && clock.real === undefined;
      return keepIf(!isByPerson || liveTimeline.outline.actions.length <= cause.actionCount);
    }
    case 'crashes': {
      // The notice can come before the events of its crash.
      const crashes = cause.crashes.filter(
        ({ node, atUs }) => view.atUs < atUs || view.world.machines[node]?.failure !== undefined,
      );
      if (crashes.length === cause.crashes.length) return notice;
      if (crashes.length === 0) return undefined;
      return { ...notice, message: describeCrashes(crashes, cause.full), cause: { ...cause, crashes } };
    }
    default:
      return notice;
  }
}

function crashesOf({ cause }: Notice): readonly Crash[] {
  return cause.type === 'crashes' ? cause.crashes : [];
}

function addCrash(
  earlier: readonly Crash[],
  { node, atUs, full }: Extract<ClusterNoticeCause, { readonly type: 'crash' }>,
  reason: string,
): NoticeCause {
  const crashes = [...earlier.filter((crash) => crash.node !== node), { node, atUs, reason }];
  return { type: 'crashes', crashes, full };
}

/** Only crashes on full storage are merged, because only their reason is known to be the same. */
function describeCrashes(crashes: readonly Crash[], full: FullStorage | undefined): string {
  const nodes = crashes.map(({ node }) => node).sort((one, other) => one.localeCompare(other, 'en', { numeric: true }));
  if (full === 'browser') {
    return `${listed(nodes)} stopped, because the browser’s storage was full. Save the run with Share and export, and make room before you revive a node: delete what you no longer need in Runs.`;
  }
  if (crashes.length === 1) return crashes[0]?.reason ?? '';
  return `${listed(nodes)} stopped, because their disks were full. Make room and start them again.`;
}
