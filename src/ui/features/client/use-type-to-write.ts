import { type RefObject, useEffect } from 'react';
import { jumpKinds } from '../../state/clock-keys.ts';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { isNodeKey } from '../../views/stage/node-letters.ts';
import { TYPING } from '../../state/shortcuts.ts';
import { isFocusByPointer } from '../../widgets/focus-origin.ts';
import { shortcutKeyOf } from '../../widgets/keyboard.ts';

/** The name of a key that types nothing. `Dead` is an accent, which waits for its letter. */
const NAMED_KEY = /^(?!Dead$)(?:[A-Z]\w+)?$/;

/** Keys that a person presses in the middle of a line. */
const WITHIN_LINE = /^(?:Shift|Control|Alt|AltGraph|CapsLock|Backspace|Compose)$/;

const PLAYHEAD = '[role="slider"]';

/** After this time without a key, a shortcut is not the first character of a line. */
const SHORTCUT_PAUSE_MS = 2_000;

/**
 * Moves the focus to the write box when a person starts to type elsewhere. The browser then puts the character there.
 *
 * Some characters are shortcuts, and nothing tells `.env=3` from a step of the clock that `env=3` follows. Either guess could write
 * a key that was not meant. So what is typed directly after a shortcut is dropped with a notice, up to a click or a key such as Enter.
 * A pause or the space bar directly after the shortcut begins a new line. A pause after a dropped character does not, because the rest
 * of a slowly typed `.env=3` would write `nv`.
 *
 * The shortcuts of a dropped line can have moved the playhead. It moves back, because a second try in the past would start a branch.
 */
export function useTypeToWrite(input: RefObject<HTMLInputElement | null>): void {
  const { attempt, notify, rewind, whenShown } = useActions();
  const store = usePlaygroundStore();
  useEffect(() => {
    let shortcut: string | undefined;
    let isDropping = false;
    let lastKeyMs = 0;
    /** The moment shown before the first shortcut of this line that moves the playhead. */
    let origin: Promise<Playground> | undefined;
    const endLine = (): void => {
      shortcut = undefined;
      origin = undefined;
      isDropping = false;
    };
    const drop = (event: Event): void => {
      event.preventDefault();
      event.stopPropagation();
    };
    /** Returns true if the playhead had left that moment. It waits for steps that wait for a rebuilt run. */
    const returnTo = ({ cursor, liveTimeline }: Playground): Promise<boolean> =>
      whenShown(async () => {
        const shown = store.getState();
        const hasMoved = shown.liveTimeline === liveTimeline && shown.cursor !== cursor;
        if (hasMoved) rewind(cursor);
        return hasMoved;
      });
    const rejectLine = async (key: string): Promise<void> => {
      const hasReturned = origin !== undefined && (await returnTo(await origin));
      const effect = `what follows is ignored${hasReturned ? ', and the playhead is back where it was' : ''}`;
      notify('info', `“${key}” is a shortcut, so ${effect}. Type it again in the write box: Enter leads there.`);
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
      const key = shortcut;
      attempt(() => rejectLine(key));
    };
    const continueLine = (event: KeyboardEvent): void => {
      // The event has the time of the key press, also if a busy page handles it late.
      if (!isDropping && event.timeStamp - lastKeyMs >= SHORTCUT_PAUSE_MS) endLine();
      lastKeyMs = event.timeStamp;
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
      if (movesPlayhead(event)) origin ??= whenShown(async () => store.getState());
      else if (!isOtherShortcut(event)) return startLine(event);
      shortcut = event.key;
    };
    const listening = new AbortController();
    const options = { capture: true, signal: listening.signal };
    addEventListener('pointerdown', endLine, options);
    // At the window, it comes before the clock's listener for the space bar.
    addEventListener('keydown', continueLine, options);
    document.addEventListener('keydown', takeKey, options);
    return () => listening.abort();
  }, [input, store, attempt, notify, rewind, whenShown]);
}

/** Option types characters on a Mac, and AltGr counts as Ctrl and Alt. With a plain letter or digit, they are the browser's shortcuts. */
function isCharacter({ key, ctrlKey, metaKey, altKey }: KeyboardEvent): boolean {
  return !metaKey && !NAMED_KEY.test(key) && (altKey ? !/^[a-z\d]$/i.test(key) : !ctrlKey);
}

function isInField(event: Event): boolean {
  return isWithin(event, `${TYPING}, [role="listbox"][data-state]`);
}

function isWithin({ target }: Event, selector: string): boolean {
  return target instanceof Element && target.closest(selector) !== null;
}

/** The playhead has letters of its own, but not after a click. */
function movesPlayhead(event: KeyboardEvent): boolean {
  if (event.altKey) return false;
  // The Russian б is at the place of the comma, but it is a letter.
  if (event.key === '.' || event.key === ',') return true;
  const letter = shortcutKeyOf(event).toUpperCase();
  return isWithin(event, PLAYHEAD) && !isFocusByPointer() && jumpKinds.some(({ key }) => key === letter);
}

/** The toolbar of a node has letters of its own, but not after a click: `key=1` must not kill a node. */
function isOtherShortcut(event: KeyboardEvent): boolean {
  const key = shortcutKeyOf(event);
  if (key === '?') return true;
  if (event.altKey) return false;
  if (isWithin(event, PLAYHEAD)) return key === '0' || /^[-+=]$/.test(event.key);
  return !isFocusByPointer() && isWithin(event, '.node-toolbar') && isNodeKey(key);
}
