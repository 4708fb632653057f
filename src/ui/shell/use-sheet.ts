import { useEffect, useMemo, useState } from 'react';
import { useShown } from '../state/hooks.ts';

/** The sheet of a phone, which holds the panels and slides up over the stage. */
export interface Sheet {
  readonly isOpen: boolean;
  readonly setOpen: (isOpen: boolean) => void;
}

/** Returns undefined in a layout that has no sheet. Escape closes it, unless a menu or a dialog took that key. */
export function useSheet(hasSheet: boolean): Sheet | undefined {
  const [isOpen, setOpen] = useState(false);
  useShown('stage', () => setOpen(false));
  useEffect(() => {
    if (!isOpen) return undefined;
    const close = (event: KeyboardEvent): void => {
      if (event.key !== 'Escape' || event.defaultPrevented) return;
      // The focus would be lost with the panel that has it.
      document.activeElement?.closest('.side-tabs')?.querySelector<HTMLElement>('.sheet-button')?.focus();
      setOpen(false);
    };
    addEventListener('keydown', close);
    return () => removeEventListener('keydown', close);
  }, [isOpen]);
  return useMemo(() => (hasSheet ? { isOpen, setOpen } : undefined), [hasSheet, isOpen]);
}
