import { type FocusEvent, type HTMLAttributes, useLayoutEffect, useRef } from 'react';

/**
 * Returns the props of a box that takes the focus when its component redraws it without the focused element. The focus would otherwise
 * fall to the body, and a person with a keyboard would lose their place.
 */
export function useKeptFocus(): HTMLAttributes<HTMLElement> {
  const focused = useRef<{ readonly box: HTMLElement; readonly element: Element }>(undefined);
  useLayoutEffect(() => {
    if (focused.current?.element.isConnected === false && document.activeElement === document.body) {
      focused.current.box.focus({ preventScroll: true });
    }
  });
  return {
    tabIndex: -1,
    onFocus({ currentTarget: box, target: element }: FocusEvent<HTMLElement>) {
      focused.current = { box, element };
    },
    // React reports no blur for an element that it removes.
    onBlur() {
      focused.current = undefined;
    },
  };
}
