import {
  ClusterError,
  loadChunk,
  NO_LEADER_TO_CHANGE,
  NO_LEADER_TO_TRANSFER,
} from '../../../cluster/cluster-control.ts';
import { planMove } from '../../../cluster/commands/plan-move.ts';
import { listNodeStates, planSeveral } from '../../../cluster/commands/several-nodes.ts';
import type { Command } from '../../../cluster/commands/command.ts';
import { programLimitOf } from '../../../exam/browser/program-limits.ts';
import { branchFrom, type BranchPoint, nameBranch } from '../../../timeline/analysis/branch.ts';
import { describeNoDelivery, findNextDelivery } from '../../../timeline/input/moves.ts';
import { validateAction } from '../../../timeline/input/validate-action.ts';
import type { Action } from '../../../timeline/run/action.ts';
import { nextNode } from '../../../timeline/run/world.ts';
import { leaderOf } from '../../../timeline/view/selectors.ts';
import type { View } from '../../../timeline/view/view.ts';
import type { Playground, PlaygroundActions, PlaygroundStore } from '../store.ts';
import { savedRunsOf } from './saved-runs.ts';

interface BranchingPage {
  readonly store: PlaygroundStore;
  readonly actions: Pick<PlaygroundActions, 'notify' | 'clusters' | 'show'>;
  readonly savesRuns: boolean;
}

/** Replaces the run with one that is the same up to that point. `purpose` is the action that follows, and names the branch. */
export async function startBranch(
  { store, actions, savesRuns }: BranchingPage,
  point: BranchPoint,
  purpose?: Action,
): Promise<void> {
  const { clock, control, timeline } = store.getState();
  if (clock.program === undefined && savesRuns) {
    await savedRunsOf(store, actions).branch(point, purpose);
    return;
  }
  let fromUs: number;
  if (clock.program === undefined) {
    const branch = branchFrom(await control.run(), timeline, point);
    if ('error' in branch) throw new ClusterError(branch.error);
    ({ fromUs } = branch);
    await control.load(branch.run, { atMs: fromUs / 1_000, branch: point.keepsLater === true ? undefined : {} });
  } else fromUs = await (await loadChunk(import('./program.ts'))).branchProgram(store, point);
  actions.notify('info', `${nameBranch(timeline, point, fromUs, purpose)}. It replaces the run before it.`);
}

/** Starts the branch in which a command happens at the moment shown. Rejects without a branch if it is impossible there. */
export async function branchFor(
  page: BranchingPage,
  { cursor, shownUs, view, clock, liveTimeline }: Playground & { readonly cursor: number },
  command: Command,
): Promise<void> {
  if (command.type === 'undo' && !liveTimeline.outline.actions.some(({ index }) => index <= cursor)) {
    throw new ClusterError('There is nothing to undo before this moment.');
  }
  if (command.type === 'deliver-all' && findNextDelivery(view, shownUs) === undefined) {
    throw new ClusterError(describeNoDelivery(view, shownUs));
  }
  const action = actionOf(command, view);
  const reason = action && ((clock.program && programLimitOf(action)) ?? findRefusal(action, view, shownUs));
  if (reason !== undefined) throw new ClusterError(reason);
  await startBranch(page, { index: cursor, atUs: shownUs }, action);
}

function findRefusal(action: Action, view: View, nowUs: number): string | undefined {
  // The cluster judges these itself: it names a request, and starts new nodes before it changes the membership.
  if (action.type === 'request' || action.type === 'change-membership') return undefined;
  const availability = validateAction(view.world, action, view, nowUs);
  return availability.possible ? undefined : availability.reason;
}

/** The action that the command will be in the run, as far as the view tells. */
function actionOf(command: Command, view: View): Action | undefined {
  const requireLeader = (reason: string): string => {
    const leader = leaderOf(view);
    if (leader === undefined) throw new ClusterError(reason);
    return leader;
  };
  switch (command.type) {
    case 'action':
      return command.action;
    case 'several-nodes': {
      const actions = planSeveral(command, listNodeStates(view.world));
      if ('error' in actions) throw new ClusterError(actions.error);
      return actions[0];
    }
    case 'message':
    case 'resend': {
      const planned = planMove(command, view);
      if ('error' in planned) throw new ClusterError(planned.error);
      return planned.action;
    }
    case 'operation':
      return { type: 'request', client: 'c1', requestId: '', operation: command.operation };
    case 'transfer':
      return { type: 'transfer', from: requireLeader(NO_LEADER_TO_TRANSFER), to: command.to };
    case 'membership':
      return { type: 'change-membership', from: requireLeader(NO_LEADER_TO_CHANGE), change: command.change };
    case 'add-node': {
      const node = command.node ?? nextNode(view.world);
      const change = { type: command.voter ? 'add-voter' : 'add-learner', node } as const;
      return { type: 'change-membership', from: requireLeader(NO_LEADER_TO_CHANGE), change };
    }
    default:
      return undefined;
  }
}
