import type { Run } from '../../core/run/run.ts';
import type { ClusterControl } from '../../play/control/cluster-control.ts';
import type { RunControl } from '../../play/control/run-control.ts';
import type { AttemptState } from '../../play/control/run/saved-attempts.ts';
import { webStorage } from '../../play/control/browser/stored-names.ts';
import { UNNAMED } from './runs/run-titles.ts';
import type { PlaygroundStore } from './store.ts';

/** A simulated run that Play shows beside the page's own cluster. */
interface BesideRun {
  readonly title: string;
  /** The digest of its actions before the person's changes. Undefined while the page still prepares the run. */
  readonly original?: string | undefined;
  /** The digest of the run to which Redo leads in the end. No reload needs it. */
  readonly beforeUndo?: string | undefined;
  /** The saved run that it continues. */
  readonly savedId?: string | undefined;
  readonly isFromLink?: boolean | undefined;
}

/** The answer to typed logs that a run shows. */
export interface TypedAnswer {
  readonly title: string;
  /** Says what the run shows. */
  readonly lead: string;
  /** The story of each term, for a run that shows a history. */
  readonly lines: readonly { readonly term: number; readonly text: string }[];
  /** The typed logs, for the way back. */
  readonly text: string;
  /** The names of the nodes in those logs. Commands accept them. */
  readonly names: readonly string[];
  /** The end of the history. */
  readonly untilUs?: number | undefined;
}

/** A reload restores it from its journal, as it does the page's own cluster. */
export interface RunView extends BesideRun {
  readonly type: 'run';
  readonly typed?: TypedAnswer | undefined;
  /** The address in Learn of the practice question that the run belongs to. */
  readonly question?: string | undefined;
  /** The entry that held the run as an attempt when the person left its challenge. */
  readonly attemptId?: string | undefined;
}

/** The run of a link, until the visitor changes it. A reload opens the link again. */
export interface LinkView extends BesideRun {
  readonly type: 'link';
  readonly hash: string;
}

/** Where the moves in a challenge come from. Only the person's own are an attempt, and earn a result. */
export type Origin = 'own' | 'solution' | 'link';

/** A reload replays it, because a power failure would change the attempt. */
export interface ChallengeView extends BesideRun, Omit<AttemptState, 'original'> {
  readonly type: 'challenge';
  readonly yaml: string;
  readonly origin: Origin;
  readonly run: Run;
}

export type BesideView = RunView | LinkView | ChallengeView;

/** The view of Play that a reload restores. A file, a program and a real cluster count as `own`, because no tab stores them. */
export type TabView = { readonly type: 'own' } | BesideView;

/** Starts the page with a run that is not its own cluster. */
export type StartPage<Page> = (control: ClusterControl, view: BesideView) => Page;

export const OWN_VIEW: TabView = { type: 'own' };

/** A new cluster in place of a run beside the own one. Its original is `NO_ACTIONS`, whose file is not part of the first screen. */
export const NEW_CLUSTER_VIEW: RunView = { type: 'run', title: UNNAMED, original: '' };

/** A view belongs to its cluster, so a save that ends late cannot change the view of the next one. */
const views = new WeakMap<RunControl, TabView>();
/** Undefined in a frame, which stores nothing. */
let storedControl: RunControl | undefined;

export function viewOf(control: RunControl): TabView {
  return views.get(control) ?? OWN_VIEW;
}

export function setView(control: RunControl, view: TabView): void {
  views.set(control, view);
  if (control === storedControl) storeView(view);
}

/** Does nothing for the page's own cluster. */
export function changeView(control: RunControl, changes: Partial<Omit<ChallengeView, 'type'>>): void {
  const view = viewOf(control);
  if (view.type !== 'own') setView(control, { ...view, ...changes });
}

/** The view of the same run without its link or its challenge. */
export function toRunView(view: BesideView): RunView {
  const { title, original, savedId, isFromLink } = view;
  const attemptId = view.type === 'challenge' ? view.attemptId : undefined;
  return view.type === 'run' ? view : { type: 'run', title, original, savedId, isFromLink, attemptId };
}

/** From now on the tab stores the view of each cluster that the playground shows. */
export function storeViewsOf(store: PlaygroundStore): void {
  const follow = ({ control }: { readonly control: RunControl }): void => {
    if (control === storedControl) return;
    storedControl = control;
    storeView(viewOf(control));
  };
  follow(store.getState());
  store.subscribe(follow);
}

/** The view from before the reload. */
export async function readStoredView(): Promise<TabView> {
  const stored = webStorage.view.read();
  // Version 2.0.0 has this key for each run beside the cluster.
  if (stored === undefined && !webStorage.oldView[0]?.read()) return OWN_VIEW;
  // A tab with its own cluster needs no schema.
  const { parseView, takeViewOfVersion2 } = await import('./tab-view-format.ts');
  const view = stored === undefined ? takeViewOfVersion2() : (parseView(stored) ?? OWN_VIEW);
  storeView(view);
  return view;
}

/** If the storage refuses the view, a reload shows the page's own cluster, and not the view before it. */
function storeView(view: TabView): void {
  const isStored = view.type !== 'own' && webStorage.view.write(JSON.stringify(view));
  if (!isStored) webStorage.view.remove();
}
