import type { Playground } from '../state/store.ts';
import { DIAGRAM_ID } from './registry.ts';

/** Returns the box of Play that holds the maximised panel. Links can name the keys, `state`, as a panel of their own. */
export function findMaximizedBox({ maximized }: Playground): 'time' | 'logs' | 'side' | undefined {
  if (maximized === undefined) return undefined;
  if (maximized === DIAGRAM_ID) return 'time';
  return maximized === 'logs' || maximized === 'state' ? 'logs' : 'side';
}
