import { type DragEvent, useState } from 'react';
import { ClockBar } from '../features/clock/clock-bar.tsx';
import { Docks } from './docks.tsx';
import { Header, PaletteButton } from './header.tsx';
import {
  PlaygroundContext,
  type PlaygroundContextValue,
  useActions,
  useLayout,
  useMedia,
  usePlayground,
  usePlaygroundStore,
} from './hooks.ts';
import { lazyPart } from './lazy-part.tsx';
import { Notices } from './notices.tsx';
import type { WiredPlayground } from './playground.ts';
import { useShortcuts } from './shortcuts.ts';
import { Stage } from '../views/stage/stage.tsx';

const NewClusterDialog = lazyPart(
  'The form for a new cluster',
  async () => (await import('../features/new-cluster/new-cluster-dialog.tsx')).NewClusterDialog,
);
const RealPanel = lazyPart(
  'The panel of the real cluster',
  async () => (await import('../features/inspect/real-panel.tsx')).RealPanel,
);
const FilePanel = lazyPart(
  'The panel of the file',
  async () => (await import('../features/inspect/file-panel.tsx')).FilePanel,
);
const Dialogs = lazyPart('The dialogs', async () => (await import('./dialogs.tsx')).Dialogs);
const Onboarding = lazyPart(
  'The first steps',
  async () => (await import('../features/invitations/onboarding.tsx')).Onboarding,
);
const Learn = lazyPart('The stories', async () => (await import('../features/learn/learn.tsx')).Learn);
const FaultBar = lazyPart('The faults', async () => (await import('../features/faults/fault-bar.tsx')).FaultBar);
const Advice = lazyPart('The advice', async () => (await import('../views/stage/cluster-state.tsx')).Advice);
const BreakpointList = lazyPart(
  'The list of breakpoints',
  async () => (await import('../features/clock/breakpoint-list.tsx')).BreakpointList,
);
const Announcer = lazyPart('The text for screen readers', async () => (await import('./announcer.tsx')).Announcer);

/** Checks the run. It loads a moment after the ring; a run from a link waits for it. */
export const InvariantWatcher = lazyPart(
  'The invariant checker',
  async () => (await import('../features/checks/invariants-panel.tsx')).InvariantWatcher,
);

export function App({ playground }: { readonly playground: WiredPlayground }) {
  return (
    <PlaygroundContext value={playground}>
      <Screen panels={{ ...playground, drawnStore: playground.panelStore }} />
    </PlaygroundContext>
  );
}

function Screen({ panels }: { readonly panels: PlaygroundContextValue }) {
  const drop = useFileDrop();
  useShortcuts();
  return (
    <div className="app" {...drop.handlers}>
      <Header />
      <main className="deck">
        <StageArea />
        <PlaygroundContext value={panels}>
          <Docks />
        </PlaygroundContext>
      </main>
      <footer className="clock-slot">
        <ClockBar />
      </footer>
      <Notices />
      <Announcer />
      <InvariantWatcher isNeeded />
      <PaletteButton />
      <NewClusterDialog load="later" requests={['new-cluster']} />
      <Dialogs
        load="later"
        isNeeded={location.search.includes('lab=')}
        requests={['fuzz', 'lab', 'attach', 'picture', 'export-events', 'post-mortem', 'help']}
      />
      {drop.isOver && <div className="drop-hint">Drop to open</div>}
    </div>
  );
}

/** In a low window the faults stand beside the first steps. layout.css has the same limit. */
const LOW_WINDOW = '(max-height: 799px)';

/** The ring with the controls of the whole cluster beside it; on a narrow screen, below it. */
function StageArea() {
  const layout = useLayout();
  const isLow = useMedia(LOW_WINDOW);
  const isReal = usePlayground(({ clock }) => clock.real !== undefined);
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const isRewound = usePlayground(({ cursor }) => cursor !== undefined);
  const controls = (
    <div className="stage-side">
      <Advice />
      <Learn load="on-request" requests={['learn', 'story']} />
      {isFile ? (
        <FilePanel />
      ) : isReal ? (
        <RealPanel />
      ) : (
        <Onboarding placeholder={<section className="onboarding" />} />
      )}
      <BreakpointList />
      <FaultBar placeholder={<section className="faults" />} />
    </div>
  );
  return (
    <>
      <section className="stage-area" aria-label="Cluster">
        <Stage leftInset={{ narrow: 0, medium: 208, wide: isLow ? 376 : 264 }[layout]} />
        {layout !== 'narrow' && controls}
        {isRewound && <p className="rewound">past state</p>}
      </section>
      {layout === 'narrow' && controls}
    </>
  );
}

const loadDropped = () => import('../features/inspect/report-dialog.tsx');

/** A file can be dropped anywhere on the page. */
function useFileDrop() {
  const actions = useActions();
  const store = usePlaygroundStore();
  const [isOver, setOver] = useState(false);
  const onFile = (handle: (event: DragEvent) => void) => (event: DragEvent) => {
    if (!event.dataTransfer.types.includes('Files')) return;
    event.preventDefault();
    handle(event);
  };
  return {
    isOver,
    handlers: {
      onDragOver: onFile(() => {
        // The readers load while the person still holds the file.
        if (!isOver) loadDropped().catch(() => undefined);
        setOver(true);
      }),
      onDragLeave: (event: DragEvent): void => {
        if (event.relatedTarget === null) setOver(false);
      },
      onDrop: onFile(({ dataTransfer: { items } }) => {
        setOver(false);
        // The browser forgets them after this event.
        const entries = [...items].flatMap((item) => item.webkitGetAsEntry() ?? item.getAsFile() ?? []);
        if (entries.length === 0) return;
        actions.attempt(async () => (await loadDropped()).openDropped(store, actions, entries));
      }),
    },
  };
}
