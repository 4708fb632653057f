import type { Action } from '../../core/run/action.ts';
import type { ClusterControl } from '../../play/control/cluster-control.ts';
import { ClusterError } from '../../play/control/cluster-error.ts';

/** Performs the actions as one step of _Undo_. Rejects with the first refusal. */
export async function performAsOne(control: ClusterControl, actions: readonly Action[]): Promise<void> {
  const refusal = (await control.actAsOne(() => actions)).find((reason) => reason !== undefined);
  if (refusal !== undefined) throw new ClusterError(refusal);
}
