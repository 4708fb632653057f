import { type RefObject, useEffect } from 'react';
import { jumpKinds } from '../../state/clock-keys.ts';
import { useActions } from '../../state/hooks.ts';
import { isNodeKey } from '../../views/stage/node-letters.ts';
import { TYPING } from '../../state/shortcuts.ts';
import { isFocusByPointer } from '../../widgets/focus-origin.ts';
import { shortcutKeyOf } from '../../widgets/keyboard.ts';

/** The name of a key that types nothing. `Dead` is an accent, which waits for its letter. */
const NAMED_KEY = /^(?!Dead$)(?:[A-Z]\w+)?$/;

/** Keys that a person presses in the middle of a line. */
const WITHIN_LINE = /^(?:Shift|Control|Alt|AltGraph|CapsLock|Backspace|Compose)$/;

/**
 * Moves the focus to the write box when a person starts to type elsewhere. The browser then puts the character there.
 *
 * Some characters are shortcuts, and nothing tells `.env=3` from a step of the clock that `env=3` follows. Either guess could write
 * a key that was not meant. So what is typed directly after a shortcut is dropped with a notice, up to a click or a key such as Enter.
 * The space bar directly after the shortcut plays the clock again, and what follows it is a line of its own.
 */
export function useTypeToWrite(input: RefObject<HTMLInputElement | null>): void {
  const { notify } = useActions();
  useEffect(() => {
    let shortcut: string | undefined;
    let isDropping = false;
    const endLine = (): void => {
      shortcut = undefined;
      isDropping = false;
    };
    const drop = (event: Event): void => {
      event.preventDefault();
      event.stopPropagation();
    };
    const startLine = (event: Event): void => {
      const box = input.current;
      // While the box is hidden, letters remain shortcuts.
      if (box === null || box.getClientRects().length === 0) return;
      if (shortcut === undefined) {
        box.focus();
        if (document.activeElement === box) event.stopPropagation();
        return;
      }
      drop(event);
      isDropping = true;
      notify(
        'info',
        `“${shortcut}” is a shortcut, so what follows is ignored. Type it again in the write box: Enter leads there.`,
      );
    };
    const continueLine = (event: KeyboardEvent): void => {
      if (WITHIN_LINE.test(event.key)) return;
      const isText = isCharacter(event);
      if (isDropping && (isText || event.key === 'Enter') && !isInField(event)) {
        // Enter would press the button that has the focus. It leads to the box, in which a second try arrives whole.
        drop(event);
        if (!isText) input.current?.focus();
      }
      if (!isText || (event.key === ' ' && !isDropping)) endLine();
    };
    const takeKey = (event: KeyboardEvent): void => {
      if (!isCharacter(event) || event.key === ' ' || isInField(event)) return;
      if (isShortcut(event)) shortcut = event.key;
      else startLine(event);
    };
    const listening = new AbortController();
    const options = { capture: true, signal: listening.signal };
    addEventListener('pointerdown', endLine, options);
    // At the window, it comes before the clock's listener for the space bar.
    addEventListener('keydown', continueLine, options);
    document.addEventListener('keydown', takeKey, options);
    return () => listening.abort();
  }, [input, notify]);
}

/** Option types characters on a Mac, and AltGr counts as Ctrl and Alt. With a plain letter or digit, they are the browser's shortcuts. */
function isCharacter({ key, ctrlKey, metaKey, altKey }: KeyboardEvent): boolean {
  return !metaKey && !NAMED_KEY.test(key) && (altKey ? !/^[a-z\d]$/i.test(key) : !ctrlKey);
}

function isInField({ target }: Event): boolean {
  return target instanceof Element && target.closest(`${TYPING}, [role="listbox"][data-state]`) !== null;
}

/** The toolbar of a node and the playhead have letters of their own, but not after a click: `key=1` must not kill a node. */
function isShortcut(event: KeyboardEvent): boolean {
  const { target } = event;
  const key = shortcutKeyOf(event);
  if (key === '?') return true;
  if (event.altKey) return false;
  // The Russian б is at the place of the comma, but it is a letter.
  if (event.key === '.' || event.key === ',') return true;
  if (!(target instanceof Element)) return false;
  if (target.closest('[role="slider"]') !== null) {
    const isJump = jumpKinds.some((kind) => kind.key === key.toUpperCase());
    return key === '0' || /^[-+=]$/.test(event.key) || (!isFocusByPointer() && isJump);
  }
  return !isFocusByPointer() && target.closest('.node-toolbar') !== null && isNodeKey(key);
}
