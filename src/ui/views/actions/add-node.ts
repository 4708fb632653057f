import type { AddOptions } from '../../../play/control/control-options.ts';
import type { PlaygroundActions, PlaygroundStore } from '../../state/store.ts';
import { addInTurn } from './addition-queue.ts';

/** _Add a node_ and _Add a learner_. Unlike a typed `add`, they keep the sides of a partition. */
export function addNode(
  store: PlaygroundStore,
  actions: PlaygroundActions,
  options: Pick<AddOptions, 'region'> & { readonly voter: boolean },
): void {
  addInTurn(store, actions, () =>
    actions.change({ type: 'add-node', node: undefined, voter: options.voter }, (control) =>
      // A challenge forbids these cuts, because they would cost no move.
      control.addNode({ ...options, keepsSides: store.getState().challenge === undefined }),
    ),
  );
}
