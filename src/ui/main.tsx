// First, so that the styles of the parts override these.
import '@fontsource-variable/inter/wght.css';
import '@fontsource-variable/jetbrains-mono/wght.css';
import './widgets/tokens.css';
import './widgets/base.css';
import './widgets/controls.css';
import './widgets/panel.css';
import { startTransition, StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import type { AttachedCluster } from '../play/control/cluster-switcher.ts';
import type { ClusterControl } from '../play/control/cluster-control.ts';
import { ClusterError, TokenError } from '../play/control/cluster-error.ts';
import { hasRun } from '../play/control/clock-status.ts';
import type { RunControl } from '../play/control/run-control.ts';
import { REPORT_PAGE_MARK, WATCH_PAGE_MARK } from '../adapter/protocol/served-page-mark.ts';
import { isHostedPage, isServedPage, servedAddress, takeTokenFromAddress } from '../play/control/remote/served-page.ts';
import { watchInput } from '../play/control/run/frame-gate.ts';
import { createWorkerCluster } from '../play/control/workers/worker-cluster.ts';
import { App } from './shell/app.tsx';
import { webStorage } from '../play/control/browser/stored-names.ts';
import { type WiredPlayground, wirePlayground } from './state/playground.ts';
import { showFailure, showSentence } from './shell/failure.ts';
import { loadChallengeOpener, loadFileOpener, PracticePage, ShareDialog } from './shell/registry.ts';
import { chapterInAddress, isEmbedded, isPractice, openPlace, placeInAddress, startPlaces } from './state/places.ts';
import { startPresenting } from './state/presenting.ts';
import { guardDoubleClicks } from './widgets/double-click.ts';
import { watchFocusOrigin } from './widgets/focus-origin.ts';
import { guardInputMethod } from './widgets/keyboard.ts';
import { watchTouch } from './widgets/touch-mark.ts';
import { forScripts } from './state/scripted-control.ts';
import { restoreSpeed, storeSpeed } from './state/stored-speed.ts';
import { startTheme } from './widgets/theme.ts';
import { createFrameScheduler } from './state/frame-scheduler.ts';
import { saveOnChange } from './state/runs/save-on-change.ts';
import { SHARED } from './state/runs/run-titles.ts';
import {
  type BesideView,
  NEW_CLUSTER_VIEW,
  OWN_VIEW,
  readStoredView,
  type RunView,
  setView,
  type StartPage,
  storeViewsOf,
  type TabView,
} from './state/tab-view.ts';
import { noteInvitation } from './state/link-base.ts';
import { hasLostLinkJournal, takeOccupiedSlot } from '../play/control/workers/node-database.ts';
import { SLOW_STORAGE, waitFor } from '../play/control/browser/wait.ts';

// In a browser that is too old, a sentence has replaced it. The address then stays whole, so that another browser can open it.
const root = document.querySelector('#root');
if (root === null) throw new Error('The page has no #root element.');

// Before anything else can read the address.
takeTokenFromAddress();
startTheme();
guardInputMethod();
watchFocusOrigin();
watchTouch();
watchInput();
guardDoubleClicks();
startPresenting();
startPlaces();
// The question loads before the cluster of Play. After a failure it loads again when it is drawn.
if (isPractice(chapterInAddress())) PracticePage.load().catch(() => undefined);
const isWatching = document.querySelector(`meta[name="${WATCH_PAGE_MARK}"]`) !== null;
if (isWatching && location.hash === '') openPlace('build');

const reactRoot = createRoot(root, {
  onUncaughtError: fail,
  // `PartBoundary` reports the error. The failed part may be the one that has Start over.
  onCaughtError: () => isHostedPage() && offerStartOver(),
});

function fail(error: unknown): void {
  showFailure(error);
  if (isHostedPage()) offerStartOver();
}

function offerStartOver(): void {
  import('./shell/offer-start-over.ts').then((part) => part.offerStartOver()).catch(reportError);
}

/** The addresses that ask for a run. */
const NAMES_RUN = /^#(?:run|rule|file|story)=/;

const WHEREABOUTS = {
  first: 'Your other cluster is in another tab.',
  earlier: 'Your earlier one is in another tab or under Runs, unless you have deleted it.',
};

interface StartOptions {
  readonly real?: AttachedCluster;
  /** Set for a run that is not the page's own cluster. */
  readonly view?: BesideView;
  /** True for the run of a link, which no earlier page has played. */
  readonly isNew?: boolean;
}

function start(control: ClusterControl, options: StartOptions = {}): WiredPlayground {
  // A reload keeps the speed and the pause of this tab's cluster. A real cluster has its own.
  const restoreClock = (kept: ClusterControl, shouldPause = false): void => {
    const { attempt, notify, show } = playground.actions;
    attempt(() => restoreSpeed(kept));
    if (kept === control && options.isNew === true) return;
    if (shouldPause) attempt(() => kept.pause());
    attempt(async () => {
      // Only a cluster that has started has a slot.
      const hasStarted = await kept.run().then(
        () => true,
        // The cluster has reported why.
        () => false,
      );
      const occupied = hasStarted && placeInAddress() === 'play' ? takeOccupiedSlot() : undefined;
      const offer = occupied === 'earlier' ? { label: 'Show runs', accept: () => show('runs') } : undefined;
      if (occupied !== undefined) notify('info', `Each tab has its own cluster. ${WHEREABOUTS[occupied]}`, offer);
    });
  };
  const { real, view } = options;
  setView(control, view ?? OWN_VIEW);
  const playground: WiredPlayground = wirePlayground(control, createFrameScheduler(), {
    real,
    opened: view?.title,
    openAttempt: async (saved) => (await loadChallengeOpener()).openAttempt(playground, saved),
    createOwn() {
      const own = createWorkerCluster();
      restoreClock(own);
      return own;
    },
  });
  if (real === undefined) restoreClock(control, webStorage.playing.read() === 'false');
  storeViewsOf(playground.store);
  addEventListener('pagehide', () => {
    const clock = playground.readNextClock();
    if (playground.store.getState().missingRun !== undefined || !hasRun(clock)) return;
    storeSpeed(clock);
    // The clock of a cluster that still starts does not show what the person chose.
    if (clock.busy === undefined) webStorage.playing.write(String(clock.playing));
  });
  const publish = (shown: RunControl): unknown =>
    Object.assign(globalThis, { whitewater: forScripts(shown, playground.store) });
  publish(control);
  playground.store.subscribe((now, before) => now.control === before.control || publish(now.control));
  saveOnChange(playground);
  /** A link can hold a run or a token. It can also be pasted into the address of an open page. */
  const openLink = (namesFirstRun = false): void => {
    const hasToken = takeTokenFromAddress();
    // A new `whitewater test --watch` has the port of the last.
    if (hasToken && isWatching) location.reload();
    if (hasToken && isServedPage()) {
      playground.actions.attempt(() => playground.actions.clusters.attach(servedAddress()));
    }
    if (location.hash === '') return;
    const open = async (): Promise<void> => (await import('./shell/open-link.ts')).openLink(playground);
    playground.actions.attempt(namesFirstRun ? () => playground.awaitRun(open) : open);
  };
  // After Back has closed a dialog, the address is no longer the one of the event.
  addEventListener('hashchange', ({ newURL }) => newURL === location.href && openLink());
  // The cluster that has just started is not the run that such an address asks for.
  openLink(options.isNew !== true && NAMES_RUN.test(location.hash));
  // As a transition it is drawn in short tasks.
  startTransition(() =>
    reactRoot.render(
      <StrictMode>
        <App playground={playground} />
      </StrictMode>,
    ),
  );
  return playground;
}

function tellSlowStorage(): void {
  reactRoot.render(
    <p className="start-message translate" role="status">
      {SLOW_STORAGE}
    </p>,
  );
}

/** Shows the cluster of the node that serves this page, and asks for its token first. After other failures the form to attach opens. */
async function startServed(): Promise<void> {
  try {
    const { attachFromPage } = await import('../play/control/remote/attach-from-page.ts');
    const real = await attachFromPage(servedAddress(), undefined, tellSlowStorage).catch(async (error: unknown) => {
      // A link to a run, a story or typed logs needs no token.
      if (!(error instanceof TokenError) || isHostedPage() || /^#(?:run|story|logs)=/.test(location.hash)) throw error;
      return (await import('./shell/token-prompt.tsx')).askForToken(reactRoot, error);
    });
    if (real === undefined) start(createWorkerCluster());
    else start(real, { real });
  } catch (error) {
    const { actions } = start(createWorkerCluster());
    actions.notify('problem', error instanceof Error ? error.message : String(error));
    actions.show('attach');
  }
  await preloadParts();
}

/** Shows the cluster of `whitewater host` that serves this page, or why the invitation does not work. */
async function startHosted(): Promise<void> {
  // A guest's events can keep the whole page too busy to respond, so this one connects to no guest.
  if (new URLSearchParams(location.search).has('start-over')) {
    showSentence(
      'This page shows no cluster. It offers to start over in the host’s browser, at the address that the host’s terminal names.',
    );
    offerStartOver();
    return;
  }
  const { attachFromPage } = await import('../play/control/remote/attach-from-page.ts');
  let real: AttachedCluster;
  try {
    real = await attachFromPage(servedAddress(), undefined, tellSlowStorage);
  } catch (error) {
    showSentence(error instanceof Error ? error.message : String(error));
    // A ClusterError is about the invitation or the network, which a new cluster does not mend.
    if (!(error instanceof ClusterError)) offerStartOver();
    // Another invitation differs only behind the #.
    addEventListener('hashchange', () => location.reload());
    return;
  }
  const { store } = start(real, { real });
  store.subscribe(({ clock }) => noteInvitation(clock.real?.hosted?.invitation));
  await preloadParts();
}

/** The node that serves this page can be killed at any time. The export comes first, because it saves what the page has seen. */
async function preloadParts(): Promise<void> {
  // After a failure, each part loads when it is needed, and reports its own failure.
  await Promise.allSettled([
    ShareDialog.load(),
    import('../play/control/remote/keep-page-files.ts').then((part) => part.keepPageFiles()),
  ]);
}

/** Lets `open` start the page with a run that it replays. The page's own cluster starts if that run cannot be read. */
async function startReplayed(open: (startWith: StartPage<WiredPlayground>) => Promise<void>): Promise<void> {
  let playground: WiredPlayground | undefined;
  try {
    await open((control, view) => (playground = start(control, { view, isNew: true })));
  } catch (error) {
    playground ??= start(createWorkerCluster());
    playground.actions.notify('problem', error instanceof Error ? error.message : String(error));
  }
}

/** Restores the run from the tab's journal. If another tab has that, only the saved runs have the person's changes. */
async function startRestored(view: RunView): Promise<void> {
  // Either guess could replace the journal, so the page waits for the answer.
  if (
    view === NEW_CLUSTER_VIEW ||
    !(await waitFor(hasLostLinkJournal(), { limitMs: Infinity, onSlow: tellSlowStorage }))
  ) {
    return void start(createWorkerCluster('last'), { view });
  }
  const playground = start(createWorkerCluster());
  const { savedId } = view;
  if (savedId === undefined || NAMES_RUN.test(location.hash)) return;
  const reopen = async (): Promise<void> =>
    (await import('./state/runs/open-saved.ts')).reopenBeside(playground, savedId);
  playground.actions.attempt(() => playground.awaitRun(reopen));
}

/** Shows the reports of the `whitewater open --follow` that serves this page. */
function startReports(): void {
  const { actions, store } = start(createWorkerCluster());
  actions.attempt(async () => (await loadFileOpener()).followReports(store, actions));
}

/** The view from before the reload, unless the person has asked for another. */
async function chooseFirstView(): Promise<TabView> {
  const stored = await readStoredView();
  const { hash } = location;
  // In place of a link or a challenge that did not open. The page's own cluster stays as it is.
  if (webStorage.startsAnew.read() === 'link') return NEW_CLUSTER_VIEW;
  if (stored.type === 'link' && stored.hash === hash) return stored;
  if (hash.startsWith('#run=')) return { type: 'link', hash, title: SHARED };
  // Both would open at the same time. The attempt is among the saved runs.
  return stored.type === 'challenge' && NAMES_RUN.test(hash) ? OWN_VIEW : stored;
}

async function startView(view: TabView): Promise<void> {
  switch (view.type) {
    case 'own':
      return void start(createWorkerCluster());
    case 'run':
      return startRestored(view);
    case 'link':
      return startReplayed(async (startWith) => (await import('./shell/open-link.ts')).openLinkedRun(startWith, view));
    case 'challenge':
      return startReplayed(async (startWith) => (await loadChallengeOpener()).resumeChallenge(startWith, view));
  }
}

async function startPage(): Promise<void> {
  if (isEmbedded()) {
    await (await import('./shell/embed.tsx')).startEmbed(reactRoot);
  } else if (isHostedPage()) await startHosted();
  else if (isServedPage()) await startServed();
  else if (document.querySelector(`meta[name="${REPORT_PAGE_MARK}"]`) !== null) startReports();
  else await startView(await chooseFirstView());
}

startPage().catch(fail);
