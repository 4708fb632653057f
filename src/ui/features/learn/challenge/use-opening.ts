import { useState } from 'react';
import { useActions, usePlaygroundStore } from '../../../state/hooks.ts';
import type { ChallengePage } from './challenge-session.ts';

/** Starts one cluster at a time, because a double click would start two. A failure becomes a notice. */
export function useOpening(): (work: (page: ChallengePage) => Promise<void>) => void {
  const page = { store: usePlaygroundStore(), actions: useActions() };
  const [isOpening, setOpening] = useState(false);
  return (work) => {
    if (isOpening) return;
    setOpening(true);
    page.actions.attempt(() => work(page).finally(() => setOpening(false)));
  };
}
