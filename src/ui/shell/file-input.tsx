import { type DragEvent, useEffect, useEffectEvent, useRef, useState } from 'react';
import { useActions, usePlaygroundStore, useShown } from '../state/hooks.ts';
import { holdsUnsavedData } from '../state/notice.ts';
import { onOpenRequest } from '../state/open-requests.ts';
import { loadFileOpener, loadStoryOpener } from './registry.ts';

/** The readers load while the person still holds or chooses the file. A failure shows when the file is opened. */
function preloadReaders(): void {
  loadFileOpener().catch(() => undefined);
}

function useOpenFiles(): (entries: readonly (FileSystemEntry | File)[]) => void {
  const actions = useActions();
  const store = usePlaygroundStore();
  const openStory = async (file: File): Promise<void> =>
    (await loadStoryOpener()).openStoryFile({ store, actions }, file);
  return (entries) => {
    if (entries.length === 0) return;
    // The errors of earlier files would cover what this one shows.
    for (const notice of store.getState().notices) {
      if (notice.level === 'problem' && !holdsUnsavedData(notice)) actions.dismiss(notice.id);
    }
    actions.attempt(async () => (await loadFileOpener()).openDropped(store, actions, entries, openStory));
  };
}

/** Opens the browser's list of files on the request `open-run`, and the files that features hand over. */
export function FilePicker() {
  const open = useOpenFiles();
  const picker = useRef<HTMLInputElement>(null);
  useShown('open-run', () => picker.current?.click());
  const openRequested = useEffectEvent(open);
  useEffect(() => onOpenRequest((files) => openRequested(files)), []);
  return (
    <input
      ref={picker}
      hidden
      type="file"
      multiple
      aria-label="Open file"
      onClick={preloadReaders}
      onChange={({ target }) => {
        open([...(target.files ?? [])]);
        // So that the same file can be chosen again.
        target.value = '';
      }}
    />
  );
}

interface FileDrop {
  /** True while a person holds files over the page. */
  readonly isOver: boolean;
  readonly handlers: Readonly<Record<'onDragOver' | 'onDragLeave' | 'onDrop', (event: DragEvent) => void>>;
}

/** Files and folders can be dropped anywhere on the element that gets the handlers. */
export function useFileDrop(): FileDrop {
  const open = useOpenFiles();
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
        if (!isOver) preloadReaders();
        setOver(true);
      }),
      onDragLeave: (event) => {
        if (event.relatedTarget === null) setOver(false);
      },
      onDrop: onFile(({ dataTransfer: { items } }) => {
        setOver(false);
        // The browser forgets them after this event.
        open([...items].flatMap((item) => item.webkitGetAsEntry() ?? item.getAsFile() ?? []));
      }),
    },
  };
}
