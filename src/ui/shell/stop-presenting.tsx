import { useEffect } from 'react';
import { Button } from '../widgets/button.tsx';
import { usePlaygroundStore } from '../state/hooks.ts';
import { setPresenting } from '../state/presenting.ts';

const CLOSED_BY_ESCAPE = '[role="dialog"], [role="menu"], input[aria-expanded="true"]';

/** The way out of presenting. Escape does the same once it has nothing else to close. */
export function StopPresenting() {
  const store = usePlaygroundStore();
  useEffect(() => {
    const listen = ({ key, target }: KeyboardEvent): void => {
      const { selection, cutting, maximized } = store.getState();
      if (key !== 'Escape' || (selection ?? cutting ?? maximized) !== undefined) return;
      if (target instanceof HTMLInputElement && target.value !== '') return;
      if (document.querySelector(CLOSED_BY_ESCAPE) === null) setPresenting(false);
    };
    // Before the other listeners have closed their parts.
    addEventListener('keydown', listen, true);
    return () => removeEventListener('keydown', listen, true);
  }, [store]);
  return (
    <Button look="quiet" className="header-stop" aria-keyshortcuts="Escape" onClick={() => setPresenting(false)}>
      Stop presenting
    </Button>
  );
}
