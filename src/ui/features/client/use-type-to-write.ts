import { type RefObject, useEffect } from 'react';
import { jumpKinds } from '../../state/clock-keys.ts';
import { isNodeKey } from '../../views/stage/node-letters.ts';
import { TYPING } from '../../state/shortcuts.ts';
import { isFocusByPointer } from '../../widgets/focus-origin.ts';
import { shortcutKeyOf } from '../../widgets/keyboard.ts';

/** The characters with which a key or a command starts. */
const STARTS_LINE = /^[\p{L}\p{N}_/"']$/u;

/** Moves the focus to the write box when a person starts to type elsewhere. The browser then puts the character there. */
export function useTypeToWrite(input: RefObject<HTMLInputElement | null>): void {
  useEffect(() => {
    const listen = (event: KeyboardEvent): void => {
      const key = shortcutKeyOf(event);
      // The Russian б is a letter at the place of the comma, and a Thai vowel is a mark at the place of a letter.
      const startsLine = STARTS_LINE.test(event.key) || STARTS_LINE.test(key);
      if (event.ctrlKey || event.metaKey || event.altKey || !startsLine || isTaken(key, event.target)) return;
      input.current?.focus();
      // A hidden box gets no focus, and the letter remains a shortcut.
      if (document.activeElement === input.current) event.stopPropagation();
    };
    document.addEventListener('keydown', listen, true);
    return () => document.removeEventListener('keydown', listen, true);
  }, [input]);
}

/** The toolbar of a node and the playhead have letters of their own, but not after a click: `key=1` must not kill a node. */
function isTaken(key: string, target: EventTarget | null): boolean {
  if (!(target instanceof Element)) return false;
  if (target.closest(`${TYPING}, [role="listbox"][data-state]`) !== null) return true;
  if (target.closest('[role="slider"]') !== null) {
    const isShortcut = jumpKinds.some((kind) => kind.key === key.toUpperCase());
    return key === '0' || (!isFocusByPointer() && isShortcut);
  }
  return !isFocusByPointer() && target.closest('.node-toolbar') !== null && isNodeKey(key);
}
