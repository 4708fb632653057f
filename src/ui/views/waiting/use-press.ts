import { type DOMAttributes, useEffect, useRef } from 'react';
import { LONG_PRESS_MS } from '../stage/stage-pointer.ts';

/** Returns the handlers of a message: a click acts, and a right click, the Menu key or a long press asks for its menu. */
export function usePress<Pressed extends Element>(
  onClick: () => void,
  onMenu: (pressed: Pressed) => void,
): DOMAttributes<Pressed> {
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  const isLong = useRef(false);
  const stop = (): void => clearTimeout(timer.current);
  useEffect(() => () => clearTimeout(timer.current), []);
  const open = (pressed: Pressed): void => {
    stop();
    isLong.current = true;
    onMenu(pressed);
  };
  return {
    onPointerDown({ pointerType, currentTarget }) {
      stop();
      isLong.current = false;
      if (pointerType === 'touch') timer.current = setTimeout(() => open(currentTarget), LONG_PRESS_MS);
    },
    onPointerUp: stop,
    onPointerCancel: stop,
    // The mouse events that follow a touch would close the menu.
    onTouchEnd(event) {
      if (isLong.current && event.cancelable) event.preventDefault();
    },
    onContextMenu(event) {
      event.preventDefault();
      open(event.currentTarget);
    },
    onClick({ detail }) {
      if (!isLong.current || detail === 0) onClick();
    },
  };
}
