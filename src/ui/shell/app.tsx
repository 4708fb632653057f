import { Activity, type DragEvent, useState } from 'react';
import { Header, PaletteButton } from './header.tsx';
import { PlaygroundContext, useActions, usePlaygroundStore } from './hooks.ts';
import { lazyPart } from './lazy-part.tsx';
import { Notices } from './notices.tsx';
import { usePlace } from './places.ts';
import { PlayPlace } from './play-place.tsx';
import type { WiredPlayground } from './playground.ts';
import { dialogs, InvariantWatcher, placePages } from './registry.ts';
import { useShortcuts } from './shortcuts.ts';
import './app.css';

const Announcer = lazyPart('The text for screen readers', async () => (await import('./announcer.tsx')).Announcer);

export function App({ playground }: { readonly playground: WiredPlayground }) {
  return (
    <PlaygroundContext value={playground}>
      <Screen playground={playground} />
    </PlaygroundContext>
  );
}

function Screen({ playground }: { readonly playground: WiredPlayground }) {
  const drop = useFileDrop();
  const place = usePlace();
  const Page = placePages[place];
  useShortcuts();
  return (
    <div className="app" {...drop.handlers}>
      <Header />
      <main>
        <Activity mode={place === 'play' ? 'visible' : 'hidden'}>
          <PlayPlace playground={playground} />
        </Activity>
        {Page && <Page showsLoadFailure />}
      </main>
      <Notices />
      <Announcer />
      <InvariantWatcher isNeeded />
      <PaletteButton />
      {dialogs.map(({ Part, requests }) => (
        <Part key={requests[0]} load="on-request" requests={requests} />
      ))}
      {drop.isOver && <div className="drop-hint">Drop to open</div>}
    </div>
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
