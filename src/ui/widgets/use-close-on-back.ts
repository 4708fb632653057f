import { useEffect, useEffectEvent } from 'react';
import { closeOnBack } from './browser-history.ts';

/** While a dialog is open, the browser's Back button closes it and stays on the page. */
export function useCloseOnBack(isOpen: boolean, close: () => void): void {
  const onBack = useEffectEvent(close);
  useEffect(() => (isOpen ? closeOnBack(() => onBack()) : undefined), [isOpen]);
}
