import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { runOnPage } from '../../state/run-on-page.ts';
import type { Playground, PlaygroundActions, PlaygroundStore } from '../../state/store.ts';
import { canReviveSeveral, listRevivable } from './cluster-actions.ts';

/** Unlike a typed `revive all`, this leaves removed nodes down. */
export function reviveAll(store: PlaygroundStore, actions: PlaygroundActions): void {
  actions.attempt(() => {
    const playground = store.getState();
    const nodes = listRevivable(playground.view, playground.clock);
    return runOnPage(playground, actions, { type: 'several-nodes', verb: 'revive', nodes });
  });
}

/** Returns the action "Revive all" while it is offered. By default, that is while it would revive several nodes. */
export function useReviveAll(
  isOffered: (playground: Playground) => boolean = ({ view, clock }) => canReviveSeveral(view, clock),
): (() => void) | undefined {
  const actions = useActions();
  const store = usePlaygroundStore();
  return usePlayground(isOffered) ? () => reviveAll(store, actions) : undefined;
}
