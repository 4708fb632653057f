import { ClusterError } from '../../../play/control/cluster-error.ts';
import { loadChunk } from '../../../play/control/load-chunk.ts';
import { type Command, isClusterCommand } from '../../../play/control/commands/command.ts';
import { planCommand } from '../../../play/control/commands/plan.ts';
import type { ReplacingControl } from '../../../play/control/run-control.ts';
import { programLimitOf } from '../../../exam/browser/program-limits.ts';
import { branchFrom, type BranchPoint, nameBranch } from '../../../core/timeline/branches/branch.ts';
import type { Action } from '../../../core/run/action.ts';
import type { Playground, PlaygroundActions, PlaygroundStore } from '../store.ts';
import { savedRunsOf } from './saved-runs.ts';

interface BranchingPage {
  readonly store: PlaygroundStore;
  readonly actions: Pick<PlaygroundActions, 'notify' | 'clusters' | 'show'>;
  readonly savesRuns: boolean;
  readonly cluster: () => ReplacingControl;
}

/** Replaces the run with one that is the same up to that point. `purpose` is the action that follows, and names the branch. */
export async function startBranch(
  { store, actions, savesRuns, cluster }: BranchingPage,
  point: BranchPoint,
  purpose?: Action,
): Promise<void> {
  const { clock, timeline, challenge } = store.getState();
  const control = cluster();
  // A challenge saves its attempts by its own rule.
  if (clock.program === undefined && challenge === undefined && savesRuns) {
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
  const context = { view, nowUs: shownUs, findLimit: clock.program && programLimitOf };
  const plan = isClusterCommand(command) ? planCommand(command, context) : undefined;
  if (plan?.type === 'refusal') throw new ClusterError(plan.reason);
  await startBranch(
    page,
    { index: cursor, atUs: shownUs },
    plan?.type === 'actions' ? findPurpose(plan.actions) : undefined,
  );
}

/** New nodes start before the change of the membership that they are for. */
function findPurpose(actions: readonly Action[]): Action | undefined {
  return actions.find(({ type }) => type === 'change-membership') ?? actions[0];
}
