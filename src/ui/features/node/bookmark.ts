import type { Run } from '../../../core/run/run.ts';
import type { PlaygroundContextValue } from '../../state/hooks.ts';
import { type Inspection, inspectionOf } from '../../state/inspection.ts';
import { closeBeside, showBeside } from '../../state/runs/beside.ts';
import { showLinked } from '../../state/runs/links.ts';
import { endHarmWithRun, offerReturn } from '../../state/runs/show-harm.ts';
import type { Playground } from '../../state/store.ts';
import { type TabView, toRunView, viewOf } from '../../state/tab-view.ts';

type Page = Pick<PlaygroundContextValue, 'store' | 'actions'>;

/** A decision in the tab Node, to which a person can return from another run. Each part has one function that restores it. */
interface Bookmark {
  readonly run: BookmarkedRun;
  readonly screen: Pick<Playground, 'maximized' | 'stageChoice' | 'harm'> & Pick<Inspection, 'goBack'>;
  readonly decision: Pick<Inspection, 'node' | 'turn'>;
  readonly moment: Pick<Playground, 'cursor' | 'view' | 'shownUs'>;
}

interface BookmarkedRun {
  readonly run: Run;
  readonly view: TabView;
}

export async function createBookmark({ store }: Page): Promise<Bookmark> {
  const { control, maximized, stageChoice, harm, cursor, view, shownUs } = store.getState();
  const { goBack, node, turn } = inspectionOf(store).getState();
  return {
    run: { run: await control.run(), view: viewOf(control) },
    screen: { maximized, stageChoice, harm, goBack },
    decision: { node, turn },
    moment: { cursor, view, shownUs },
  };
}

export async function openBookmark(page: Page, bookmark: Bookmark): Promise<void> {
  const { store, actions } = page;
  // The button that leads back works only once.
  inspectionOf(store).setState({ goBack: undefined });
  await actions.whenShown(() => actions.outOfSight(() => restoreRun(page, bookmark.run)));
  restoreScreen(page, bookmark.screen);
  restoreDecision(page, bookmark.decision);
  restoreMoment(page, bookmark.moment);
  actions.show('node');
}

/** The page's own cluster was only paused. A run beside it was replaced by the other run, so it is played again to its end. */
async function restoreRun(page: Page, { run, view }: BookmarkedRun): Promise<void> {
  if (view.type === 'own') return closeBeside(page.store, page.actions);
  await showBeside(page, run, toRunView(view));
  return showLinked(page, { run, moment: { atUs: run.untilUs } });
}

/** The bookmarked run can show a harm itself. Then its card returns too, with its own way back. */
function restoreScreen(page: Page, { goBack, ...screen }: Bookmark['screen']): void {
  page.store.setState(screen);
  if (screen.harm === undefined) return;
  endHarmWithRun(page.store);
  offerReturn(page, goBack);
}

function restoreDecision({ store }: Page, { node, turn }: Bookmark['decision']): void {
  inspectionOf(store).setState({
    node,
    // The tab takes the focus only for a new object.
    turn: turn && { ...turn },
    revisited: store.getState().liveTimeline.view,
  });
}

function restoreMoment({ store, actions }: Page, { cursor, view, shownUs }: Bookmark['moment']): void {
  const wasLive = cursor === undefined;
  if (wasLive && store.getState().view.eventCount === view.eventCount) return;
  // Several events can have the same time, so a time is used only for a moment between events.
  if (shownUs > view.atUs) actions.playback.goTo(shownUs);
  else actions.rewind(view.eventCount - 1);
}
