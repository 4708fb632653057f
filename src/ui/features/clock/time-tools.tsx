import {
  ChevronLeft,
  ChevronRight,
  CirclePause,
  Crown,
  Diff,
  Info,
  Search,
  SlidersHorizontal,
  ZoomIn,
  ZoomOut,
} from 'lucide-react';
import { Popover } from 'radix-ui';
import { useState } from 'react';
import { describeBreakpoint } from '../../../timeline/analysis/breakpoint.ts';
import { useActions, usePlayground, usePlaygroundStore, useShown } from '../../state/hooks.ts';
import { lazyPart } from '../../state/lazy-part.tsx';
import { jumpKinds } from '../../state/clock-keys.ts';
import { useRunDiagram } from '../../views/diagram/run-diagram.ts';
import { latest, wholeRun, zoomAround } from '../../views/diagram/time-window.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { ContinueButton } from './clock-state.tsx';
import { listed, pluralize } from '../../../base/text.ts';
import { keepMovedFocus } from '../../widgets/keep-moved-focus.ts';
import './time-tools.css';
import { spacingOf, toSpaced } from '../../../timeline/view/spacing.ts';

/** The pages of the popover, beside the first one. */
const pages = {
  breakpoints: lazyPart('The breakpoints', async () => (await import('./breakpoint-list.tsx')).BreakpointList),
  'leader-changes': lazyPart(
    'The leader changes',
    async () => (await import('../../views/events/leader-change-list.tsx')).LeaderChangeList,
  ),
  key: lazyPart('The key', async () => (await import('../../views/diagram/diagram-key.tsx')).DiagramKey),
};

type Page = 'tools' | keyof typeof pages;

/** A popover with the tools of the clock and the diagram that have no room in the row. */
export function TimeTools() {
  const [page, setPage] = useState<Page>();
  useShown('leader-changes', () => setPage('leader-changes'));
  const Content = page === undefined || page === 'tools' ? undefined : pages[page];
  return (
    <Popover.Root open={page !== undefined} onOpenChange={(isOpen) => setPage(isOpen ? 'tools' : undefined)}>
      <BreakpointsButton onClick={() => setPage('breakpoints')} />
      <Popover.Trigger asChild>
        <IconButton className="time-tools-button" icon={SlidersHorizontal} label="Time tools" />
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content
          // Each page takes the focus anew, because the button that opened it is gone.
          key={page}
          className="popover time-tools"
          data-page={page}
          aria-label="Time tools"
          onCloseAutoFocus={keepMovedFocus}
          side="top"
          align="end"
          sideOffset={4}
          collisionPadding={8}
        >
          {Content === undefined ? (
            <Tools onPage={setPage} />
          ) : (
            <>
              <Button look="quiet" className="time-tools-back" icon={ChevronLeft} onClick={() => setPage('tools')}>
                All tools
              </Button>
              <Content showsLoadFailure />
            </>
          )}
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}

/** Shows that breakpoints are set. */
function BreakpointsButton({ onClick }: { readonly onClick: () => void }) {
  const breakpoints = usePlayground(({ clock }) => clock.breakpoints) ?? [];
  if (breakpoints.length === 0) return null;
  return (
    <Button
      look="quiet"
      className="clock-breakpoints"
      icon={CirclePause}
      aria-label={pluralize(breakpoints.length, 'breakpoint')}
      title={`The clock pauses when ${listed(breakpoints.map((one) => describeBreakpoint(one)))}`}
      onClick={onClick}
    >
      <span>
        {breakpoints.length}
        <span className="clock-word">{breakpoints.length === 1 ? ' breakpoint' : ' breakpoints'}</span>
      </span>
    </Button>
  );
}

function Tools({ onPage }: { readonly onPage: (page: Page | undefined) => void }) {
  const actions = useActions();
  const { search } = useRunDiagram();
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const openSearch = (): void => {
    onPage(undefined);
    actions.show('diagram');
    search.setState({ isOpen: true });
  };
  const openChanges = (): void => {
    onPage(undefined);
    actions.show('changes');
  };
  return (
    <>
      <Jumps />
      <Zoom />
      <div className="time-tools-list">
        <ContinueButton />
        {!isFile && (
          <Button look="quiet" icon={CirclePause} onClick={() => onPage('breakpoints')}>
            Breakpoints
          </Button>
        )}
        <Button look="quiet" className="leader-changes-button" icon={Crown} onClick={() => onPage('leader-changes')}>
          Leader changes
        </Button>
        <Button look="quiet" icon={Diff} title="What changed between two moments?" onClick={openChanges}>
          Changes
        </Button>
        <Button look="quiet" icon={Search} onClick={openSearch}>
          Search the diagram
        </Button>
        <Button look="quiet" icon={Info} onClick={() => onPage('key')}>
          Key to the diagram
        </Button>
      </div>
    </>
  );
}

function Jumps() {
  const { playback } = useActions();
  return (
    <div className="jumps" role="group" aria-label="Jump to">
      <p className="note">Jump to</p>
      {jumpKinds.map(({ id, label, key }) => (
        <div key={id} className="time-tools-row">
          <span>{label}</span>
          <IconButton
            icon={ChevronLeft}
            label={`Previous ${id}`}
            title={`Previous ${id} (Shift ${key}, after Tab to the playhead)`}
            onClick={() => playback.jump(id, -1)}
          />
          <IconButton
            icon={ChevronRight}
            label={`Next ${id}`}
            title={`Next ${id} (${key}, after Tab to the playhead)`}
            onClick={() => playback.jump(id, 1)}
          />
        </div>
      ))}
    </div>
  );
}

function Zoom() {
  const store = usePlaygroundStore();
  const actions = useActions();
  const { timeWindow } = useRunDiagram();
  const spaced = (atUs: number): number => toSpaced(spacingOf(store.getState().liveTimeline), atUs);
  const endUs = (): number => spaced(store.getState().clock.nowUs);
  const zoom = (factor: number): void =>
    timeWindow.setState((shown) => zoomAround(shown, factor, spaced(store.getState().shownUs), endUs()));
  const showLive = (): void => {
    actions.rewind(undefined);
    timeWindow.setState(latest(endUs()));
  };
  return (
    <div className="time-tools-row time-tools-zoom" role="group" aria-label="Zoom">
      <Button onClick={() => timeWindow.setState(wholeRun(endUs()))}>Whole run</Button>
      <Button title="Follow the last seconds of the run" onClick={showLive}>
        Live
      </Button>
      <IconButton icon={ZoomOut} label="Zoom out" onClick={() => zoom(2)} />
      <IconButton icon={ZoomIn} label="Zoom in" onClick={() => zoom(1 / 2)} />
    </div>
  );
}
