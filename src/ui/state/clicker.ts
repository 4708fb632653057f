import { useEffect, useEffectEvent } from 'react';

interface ClickerActions {
  readonly next: () => void;
  readonly back: () => void;
}

const actionsOfKeys: Readonly<Record<string, keyof ClickerActions>> = {
  PageDown: 'next',
  ArrowRight: 'next',
  ArrowDown: 'next',
  PageUp: 'back',
  ArrowLeft: 'back',
  ArrowUp: 'back',
};

const USES_ALL_KEYS = 'textarea, select, [contenteditable="true"], [role="menu"], [role="dialog"], [role="listbox"]';

const isPageKey = (key: string): boolean => key === 'PageDown' || key === 'PageUp';

/** True if the key has another job at the element with the focus. */
function isTaken({ key, target }: KeyboardEvent): boolean {
  if (target instanceof Element && target.closest(USES_ALL_KEYS) !== null) return true;
  if (isPageKey(key)) return false;
  const isVertical = key === 'ArrowDown' || key === 'ArrowUp';
  if (target instanceof HTMLInputElement) return isVertical || target.value !== '';
  // A reader scrolls with these.
  return isVertical && !document.documentElement.hasAttribute('data-presenting');
}

/**
 * Listens to the keys that a presenter's clicker sends. Page Down and Page Up work wherever the focus is, outside of menus and
 * dialogs. The arrows work unless the element with the focus uses them.
 */
export function useClicker(actions: ClickerActions): void {
  const press = useEffectEvent((event: KeyboardEvent): void => {
    const name = actionsOfKeys[event.key];
    if (name === undefined || event.ctrlKey || event.metaKey || event.altKey || event.shiftKey) return;
    if (event.defaultPrevented || isTaken(event)) return;
    event.preventDefault();
    event.stopPropagation();
    if (!event.repeat) actions[name]();
  });
  useEffect(() => {
    const listening = new AbortController();
    const { signal } = listening;
    // Tabs, lists and sliders would take the page keys.
    addEventListener('keydown', (event) => isPageKey(event.key) && press(event), { capture: true, signal });
    addEventListener('keydown', (event) => press(event), { signal });
    return () => listening.abort();
  }, []);
}
