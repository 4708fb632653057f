import { useEffect } from 'react';
import { useActions } from './hooks.ts';
import { logsInAddress, placeInAddress } from './places.ts';
import { shortcutKeyOf } from '../widgets/keyboard.ts';

export function historyKeyOf(event: KeyboardEvent): 'undo' | 'redo' | undefined {
  const { ctrlKey, metaKey, shiftKey, altKey } = event;
  // AltGr counts as Ctrl and Alt, and Cmd-Y opens the browser's history.
  if (altKey || !(ctrlKey || metaKey)) return undefined;
  const key = shortcutKeyOf(event).toLowerCase();
  if (key === 'z') return shiftKey ? 'redo' : 'undo';
  return key === 'y' && ctrlKey && !shiftKey ? 'redo' : undefined;
}

/** Undoes with Ctrl/Cmd-Z, redoes with Shift or Ctrl-Y, and lists the keys with a question mark, except in a text field. */
export function useShortcuts(): void {
  const actions = useActions();
  useEffect(() => {
    const listen = (event: KeyboardEvent): void => {
      const historyKey = historyKeyOf(event);
      if (historyKey === undefined && shortcutKeyOf(event) !== '?') return;
      const field = event.target instanceof Element ? event.target.closest(TYPING) : null;
      if (field !== null && (historyKey === undefined || !field.matches(EMPTY_WRITE_BOX))) return;
      event.preventDefault();
      if (historyKey === undefined) actions.show('help');
      // Elsewhere the person would not see what is undone.
      else if (placeInAddress() === 'play' && logsInAddress() === undefined) {
        actions[historyKey === 'undo' ? 'undoAndTell' : 'redo']();
      }
    };
    addEventListener('keydown', listen);
    return () => removeEventListener('keydown', listen);
  }, [actions]);
}

/** Elements that handle these keys themselves. */
export const TYPING =
  'input:not([type="range"]), textarea, select, [contenteditable="true"], [role="menu"], [role="dialog"]';

/** It has no use for the space bar, Undo and Redo, and passes them on. */
export const EMPTY_WRITE_BOX = '.command-line > input[data-empty]';

/** Returns a shortcut as this system writes it: `⌘K` or `Ctrl K`. */
export function commandKey(letter: string): string {
  return /Mac|iPhone|iPad/.test(navigator.userAgent) ? `⌘${letter.replace('Shift ', '⇧')}` : `Ctrl ${letter}`;
}
