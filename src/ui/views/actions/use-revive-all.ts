import { reviveAll } from '../../../play/control/commands/several-nodes.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { runOnPage } from '../../state/run-on-page.ts';
import type { Playground } from '../../state/store.ts';
import { canReviveSeveral, listRevivable } from './cluster-actions.ts';

/** Returns the action "Revive all" while it is offered. By default, that is while it would revive several nodes. */
export function useReviveAll(
  isOffered: (playground: Playground) => boolean = ({ view, clock }) => canReviveSeveral(view, clock),
): (() => void) | undefined {
  const actions = useActions();
  const store = usePlaygroundStore();
  const revive = (): Promise<string> => {
    const playground = store.getState();
    const nodes = listRevivable(playground.view, playground.clock);
    return runOnPage(playground, actions, { ...reviveAll, nodes });
  };
  return usePlayground(isOffered) ? () => actions.attempt(revive) : undefined;
}
