import type { NodeId } from '../../../core/raft/types.ts';
import { planPreVoteTrial, TRIAL_CUT_US } from '../../../core/timeline/branches/pre-vote-trial.ts';
import type { PlaygroundContextValue } from '../hooks.ts';
import { startBeside } from './beside.ts';

/** Plays the same partition in a cluster with pre-vote, beside the page's own cluster. */
export async function tryPreVote(
  page: Pick<PlaygroundContextValue, 'store' | 'actions'>,
  leader: NodeId,
  returned: readonly NodeId[],
): Promise<void> {
  const { store, actions } = page;
  const run = planPreVoteTrial(store.getState().view.world.nodes, leader, returned);
  await actions.whenShown(() =>
    actions.outOfSight(async () => {
      const control = await startBeside(page, run, 'With pre-vote');
      await control.advanceTo(TRIAL_CUT_US / 1_000 + 1);
    }),
  );
  actions.playback.play();
}
