import { reviveAll } from '../../../play/control/commands/several-nodes.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { runOnPage } from '../../state/run-on-page.ts';
import { canReviveSeveral } from './cluster-actions.ts';

/** Returns the action "Revive all", or undefined unless it would revive several nodes. */
export function useReviveAll(): (() => void) | undefined {
  const actions = useActions();
  const store = usePlaygroundStore();
  const isOffered = usePlayground(({ view, clock }) => canReviveSeveral(view, clock));
  return isOffered ? () => actions.attempt(() => runOnPage(store.getState(), actions, reviveAll)) : undefined;
}
