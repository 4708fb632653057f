import { useEffect, useEffectEvent, useState } from 'react';
import { replaceLogs } from '../../state/places.ts';
import { historyKeyOf } from '../../state/shortcuts.ts';

const MAX_UNDO_STEPS = 200;

interface TextHistory {
  /** Changes the typed logs as one step. */
  readonly change: (text: string) => void;
  /** Undefined if there is nothing to undo. */
  readonly undo: (() => void) | undefined;
}

/** Keeps the earlier texts of the editor for Undo and Redo, and listens to their keys. */
export function useUndo(text: string): TextHistory {
  const [{ past, future }, setSteps] = useState<Record<'past' | 'future', readonly string[]>>({ past: [], future: [] });
  const undo = (): void => {
    const earlier = past.at(-1);
    if (earlier === undefined) return;
    setSteps({ past: past.slice(0, -1), future: [text, ...future] });
    replaceLogs(earlier);
  };
  const redo = (): void => {
    const [later, ...rest] = future;
    if (later === undefined) return;
    setSteps({ past: [...past, text], future: rest });
    replaceLogs(later);
  };
  const onKeyDown = useEffectEvent((event: KeyboardEvent): void => {
    const key = historyKeyOf(event);
    if (key === undefined || (event.target instanceof Element && event.target.closest('[role="dialog"]'))) return;
    event.preventDefault();
    (key === 'undo' ? undo : redo)();
  });
  useEffect(() => {
    addEventListener('keydown', onKeyDown);
    return () => removeEventListener('keydown', onKeyDown);
  }, []);
  return {
    change(next) {
      if (next === text) return;
      setSteps({ past: [...past, text].slice(-MAX_UNDO_STEPS), future: [] });
      replaceLogs(next);
    },
    undo: past.length === 0 ? undefined : undo,
  };
}
