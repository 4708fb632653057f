import { Activity, useEffect } from 'react';
import { setPlayHidden } from '../../play/control/run/clock.ts';
import { ChallengeEmphasis } from './challenge-emphasis.tsx';
import { FilePicker, useFileDrop } from './file-input.tsx';
import { Header } from './header.tsx';
import { PlaygroundContext, useActions, usePlayground, useShown } from '../state/hooks.ts';
import { lazyPart } from '../state/lazy-part.tsx';
import { FloatingNotices } from './floating-notices.tsx';
import { PaletteOpener } from './palette-opener.tsx';
import { PageContext, PartBoundary } from '../state/part-boundary.tsx';
import { isPractice, openPlace, useChapter, useIsEditingLogs, usePlace } from '../state/places.ts';
import { PlayPlace } from './play-place.tsx';
import type { WiredPlayground } from '../state/playground.ts';
import { dialogs, InvariantWatcher, LogEditor, placePages, PracticePage } from './registry.ts';
import { RunGate, useHasRun } from './run-gate.tsx';
import { useShortcuts } from '../state/shortcuts.ts';
import { Button } from '../widgets/button.tsx';
import './app.css';

const Announcer = lazyPart('The text for screen readers', async () => (await import('./announcer.tsx')).Announcer);

export function App({ playground }: { readonly playground: WiredPlayground }) {
  return (
    <PlaygroundContext value={playground}>
      <PageContext value={playground}>
        <PartBoundary name="Whitewater" hasBox>
          <Screen playground={playground} />
        </PartBoundary>
      </PageContext>
    </PlaygroundContext>
  );
}

function Screen({ playground }: { readonly playground: WiredPlayground }) {
  const drop = useFileDrop();
  const place = usePlace();
  const isEditingLogs = useIsEditingLogs();
  const PlacePage = place !== 'play' ? placePages[place] : isEditingLogs ? LogEditor : undefined;
  const Page = isPractice(useChapter()) ? PracticePage : PlacePage;
  useShortcuts();
  const hasRun = useHasRun();
  const isStageHidden = usePlayground(({ maximized }) => maximized !== undefined);
  useEffect(() => setPlayHidden(Page !== undefined), [Page]);
  return (
    <div className="app" {...drop.handlers}>
      <PartBoundary name="The header" hasBox failureTools={<HeaderTools />}>
        <Header />
      </PartBoundary>
      <FloatingNotices />
      <main>
        <Activity mode={Page === undefined ? 'visible' : 'hidden'}>
          <PartBoundary name="Play" hasBox>
            <RunGate>
              <ChallengeEmphasis>
                <PlayPlace playground={playground} />
              </ChallengeEmphasis>
              {isStageHidden && <Announcer />}
            </RunGate>
          </PartBoundary>
        </Activity>
        {Page && <Page showsLoadFailure failureTools={<ShareOfPlay />} />}
      </main>
      <InvariantWatcher isNeeded />
      <PaletteOpener />
      <FilePicker />
      {/* A request waits until its dialog is drawn. */}
      {dialogs
        .filter(({ needsRun = true }) => hasRun || !needsRun)
        .map(({ Part, requests }) => (
          <Part key={requests[0]} load="on-request" requests={requests} />
        ))}
      {drop.isOver && <div className="drop-hint">Drop to open</div>}
    </div>
  );
}

/** The tools that stay when the header has failed. */
function HeaderTools() {
  const actions = useActions();
  return (
    <>
      <Button onClick={() => actions.show('export')}>Share and export</Button>
      <FloatingNotices place="header" />
    </>
  );
}

/** A place that has failed has nothing to share, so _Share and export_ leads to the run of Play. */
function ShareOfPlay() {
  const actions = useActions();
  const share = (): void => {
    openPlace('play');
    actions.show('export');
  };
  useShown('share-page', share);
  useShown('share-story', share);
  return null;
}
