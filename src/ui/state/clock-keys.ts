import { useEffect } from 'react';
import { useActions } from './hooks.ts';
import { isFocusByPointer } from '../widgets/focus-origin.ts';
import { EMPTY_WRITE_BOX, TYPING } from './shortcuts.ts';
import type { JumpKind } from './store.ts';
import { shortcutKeyOf } from '../widgets/keyboard.ts';

/** Elements that keep the space bar even after a click. The clock is out of sight behind a modal dialog. */
const KEEPS_SPACE =
  'input:not([type="range"], [type="checkbox"], [type="radio"]), textarea, [contenteditable="true"], .dialog';

/** Elements that handle the space bar, if they got the focus by the keyboard. A node takes only Enter. */
const PRESSABLE = 'button, a[href], summary, [role="button"]:not([data-node]), [role="menuitem"], [role="option"]';

/** The kinds of moments to jump to, with the key for the next one. With Shift it jumps to the one before. */
export const jumpKinds = [
  { id: 'election', label: 'Election', key: 'E' },
  { id: 'fault', label: 'Fault', key: 'F' },
  { id: 'commit', label: 'Commit', key: 'C' },
  { id: 'violation', label: 'Violation', key: 'V' },
] as const satisfies readonly { readonly id: JumpKind; readonly [key: string]: unknown }[];

/**
 * Anywhere outside of fields the space bar plays and pauses, full stop and comma step forward and back, and letters jump to the next
 * event of a kind. The write box takes letters first, unless the playhead has the keyboard's focus.
 */
export function useClockKeys(togglePlaying: () => void): void {
  const { playback } = useActions();
  useEffect(() => {
    const handlers: Record<string, (() => void) | undefined> = {
      ' ': togglePlaying,
      '.': () => playback.step(1),
      ',': () => playback.step(-1),
    };
    for (const { id, key } of jumpKinds) {
      handlers[key.toLowerCase()] = () => playback.jump(id, 1);
      handlers[key] = () => playback.jump(id, -1);
    }
    const handlerOf = (event: KeyboardEvent): (() => void) | undefined => {
      if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return undefined;
      const handler = handlers[shortcutKeyOf(event)];
      const { target } = event;
      if (handler === undefined || !(target instanceof Element)) return handler;
      if (isSpaceForClock(event)) return handler;
      if (target.closest(TYPING) !== null) return undefined;
      if (event.key === ' ' && target.closest(PRESSABLE) !== null) return undefined;
      return handler;
    };
    const onKeyDown = (event: KeyboardEvent): void => {
      const handler = handlerOf(event);
      if (handler === undefined) return;
      event.preventDefault();
      if (!event.repeat || event.key !== ' ') handler();
    };
    // Browsers press a button when the space bar is released.
    const onKeyUp = (event: KeyboardEvent): void => {
      if (event.key === ' ' && handlerOf(event) !== undefined) event.preventDefault();
    };
    // A menu's button or a tab would act on the key before it arrives at the document.
    const takeSpace = (event: KeyboardEvent): void => {
      if (!isSpaceForClock(event)) return;
      event.stopPropagation();
      onKeyDown(event);
    };
    const listening = new AbortController();
    const { signal } = listening;
    document.addEventListener('keydown', takeSpace, { capture: true, signal });
    document.addEventListener('keydown', onKeyDown, { signal });
    document.addEventListener('keyup', onKeyUp, { signal });
    return () => listening.abort();
  }, [togglePlaying, playback]);
}

/** True for a space bar that is not meant for the element with the focus. */
function isSpaceForClock({ key, target }: KeyboardEvent): boolean {
  if (key !== ' ' || !(target instanceof Element)) return false;
  return target.matches(EMPTY_WRITE_BOX) || (isFocusByPointer() && target.closest(KEEPS_SPACE) === null);
}
