import { Search, Share, Waves } from 'lucide-react';
import { addressOf, openPlace, places, usePlace } from './places.ts';
import './header.css';
import { Button } from '../widgets/button.tsx';
import { useActions, usePlayground, usePlaygroundStore, useShown } from './hooks.ts';
import { lazyPart } from './lazy-part.tsx';
import { commandKey } from './shortcuts.ts';
import { type RefObject, useCallback, useEffect, useRef, useState } from 'react';

const FileMenu = lazyPart('The File menu', async () => (await import('./file-menu.tsx')).FileMenu);
const SabotageMark = lazyPart(
  'The list of broken rules',
  async () => (await import('../features/checks/sabotage-mark.tsx')).SabotageMark,
);
const Outage = lazyPart(
  'The cost of the last outage',
  async () => (await import('../views/events/leader-change.tsx')).Outage,
);

/** The name of the page, its places, and the actions on the run as a whole. */
export function Header() {
  const actions = useActions();
  const shown = usePlace();
  return (
    <header className="header">
      <h1>
        <Waves size={22} strokeWidth={2.25} aria-hidden="true" />
        Whitewater
      </h1>
      <nav className="places" aria-label="Places">
        {places.map(({ id, title }) => (
          <a
            key={id}
            href={addressOf(id)}
            aria-current={id === shown ? 'page' : undefined}
            onClick={(event) => {
              if (event.ctrlKey || event.metaKey || event.shiftKey) return;
              event.preventDefault();
              openPlace(id);
            }}
          >
            {title}
          </a>
        ))}
      </nav>
      <Tagline />
      <div className="header-buttons">
        <Button
          look="quiet"
          className="search"
          icon={Search}
          aria-label="Search"
          onClick={() => actions.show('command-palette')}
        >
          <span>Search</span>
          <kbd aria-hidden="true">{commandKey('K')}</kbd>
        </Button>
        <Button icon={Share} onClick={() => actions.show('export')}>
          Share and export
        </Button>
        <FileMenu isNarrow load="later" requests={['open-run']} />
      </div>
    </header>
  );
}

/** Describes the page, or what is special about the cluster: it is from a link, it is real, or it breaks rules. */
function Tagline() {
  const actions = useActions();
  const store = usePlaygroundStore();
  const opened = usePlayground((playground) => playground.opened);
  const goBack = (): void => actions.attempt(async () => (await import('./runs/links.ts')).closeLink(store, actions));
  const sabotages = usePlayground(({ config }) => config.sabotages) ?? [];
  const real = usePlayground(({ clock }) => clock.real?.address);
  // During an outage, the cost of an earlier one would read as its own.
  const change = usePlayground(({ view }) =>
    view.leadership.lostUs === undefined ? view.leaderChanges.at(-1) : undefined,
  );
  const isPlain = real === undefined && sabotages.length === 0;
  const wasInterrupted = usePlayground(({ view }) => view.interruptions.length > 0);
  const hasCost = change?.committedUs !== undefined && (change.lostUs > 0 || wasInterrupted);
  const outage = hasCost && <Outage change={change} />;
  if (opened !== undefined) {
    return (
      <p className="header-tagline">
        <span className="opened-title">{outage || opened}</span>
        <Button
          title="If this page was closed or reloaded, that cluster restarts as after a power failure."
          onClick={goBack}
        >
          Back to my cluster
        </Button>
      </p>
    );
  }
  return (
    <p className={`header-tagline ${isPlain ? 'plain' : ''} ${hasCost ? 'cost' : ''}`}>
      {real !== undefined ? (
        `Real cluster at ${real.replace(/^wss?:\/\//, '')}, in real time.`
      ) : isPlain ? (
        outage || 'A live Raft cluster. Try to break it.'
      ) : (
        <SabotageMark names={sabotages} placeholder={<span className="sabotage-mark">Broken on purpose</span>} />
      )}
    </p>
  );
}

const CommandPalette = lazyPart(
  'The list of commands',
  async () => (await import('../features/palette/command-palette.tsx')).CommandPalette,
);

/** The most characters that are kept until the palette is loaded. */
const MAX_TYPED_AHEAD = 200;

/**
 * Opens the command palette with Ctrl-K or Cmd-K from anywhere. If it is not loaded yet, it opens as soon as it is, with the
 * text that the person typed meanwhile.
 */
export function PaletteButton() {
  const [isOpen, setOpen] = useState(false);
  const typed = useRef('');
  useShown('command-palette', () => {
    typed.current = '';
    setOpen(true);
  });
  useEffect(() => {
    const listen = (event: KeyboardEvent): void => {
      if (!(event.ctrlKey || event.metaKey) || event.shiftKey || event.key.toLowerCase() !== 'k') return;
      event.preventDefault();
      typed.current = '';
      setOpen((open) => !open);
    };
    addEventListener('keydown', listen);
    return () => removeEventListener('keydown', listen);
  }, []);
  const close = useCallback(() => setOpen(false), []);
  return (
    <CommandPalette
      load="later"
      isNeeded={isOpen}
      onLoadFailed={close}
      placeholder={isOpen && <TypeAhead typed={typed} close={close} />}
      isOpen={isOpen}
      setOpen={setOpen}
      takeTyped={() => typed.current}
    />
  );
}

interface TypeAheadProps {
  readonly typed: RefObject<string>;
  readonly close: () => void;
}

/** Keeps keys from the page, and collects them for the palette that is loading. */
function TypeAhead({ typed, close }: TypeAheadProps) {
  useEffect(() => {
    const collect = (event: KeyboardEvent): void => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      event.preventDefault();
      event.stopImmediatePropagation();
      if (event.type !== 'keydown') return;
      if (event.key === 'Escape') close();
      else if (event.key === 'Backspace') typed.current = typed.current.slice(0, -1);
      else if (event.key.length === 1) typed.current = (typed.current + event.key).slice(0, MAX_TYPED_AHEAD);
    };
    addEventListener('keydown', collect, { capture: true });
    addEventListener('keyup', collect, { capture: true });
    return () => {
      removeEventListener('keydown', collect, { capture: true });
      removeEventListener('keyup', collect, { capture: true });
    };
  }, [typed, close]);
  return <div className="scrim" />;
}
