import { type RefObject, useCallback, useEffect, useRef, useState } from 'react';
import { useShown } from '../state/hooks.ts';
import { CommandPalette } from './registry.ts';
import { useHasRun } from './run-gate.tsx';
import { shortcutKeyOf } from '../widgets/keyboard.ts';

/** The most characters that are kept until the palette is loaded. */
const MAX_TYPED_AHEAD = 200;

/**
 * Opens the command palette with Ctrl-K or Cmd-K from anywhere. If it or the run is not there yet, it opens as soon as both
 * are, with the text that the person typed meanwhile.
 */
export function PaletteOpener() {
  const [isOpen, setOpen] = useState(false);
  const typed = useRef('');
  const hasRun = useHasRun();
  useShown('command-palette', () => {
    typed.current = '';
    setOpen(true);
  });
  useEffect(() => {
    const listen = (event: KeyboardEvent): void => {
      if (!(event.ctrlKey || event.metaKey) || event.shiftKey || shortcutKeyOf(event).toLowerCase() !== 'k') return;
      event.preventDefault();
      typed.current = '';
      setOpen((open) => !open);
    };
    addEventListener('keydown', listen);
    return () => removeEventListener('keydown', listen);
  }, []);
  const close = useCallback(() => setOpen(false), []);
  const typeAhead = isOpen && <TypeAhead typed={typed} close={close} />;
  if (!hasRun) return typeAhead;
  return (
    <CommandPalette
      load="later"
      isNeeded={isOpen}
      onFailed={close}
      placeholder={typeAhead}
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
