import { type PlayedProgram, ProgramCluster } from '../../../exam/browser/program-cluster.ts';
import { pageFrames } from '../../../cluster/run/clock.ts';
import { type BranchPoint, nameBranch } from '../../../timeline/analysis/branch.ts';
import type { Run } from '../../../timeline/run/run.ts';
import { openPlace } from '../places.ts';
import type { PlaygroundActions, PlaygroundStore } from '../store.ts';
import { leaveLink } from './links.ts';
import { presentRunOf } from './saved-runs.ts';

interface PlayProgramOptions extends PlayedProgram {
  /** A run of the exam, and the moment at which the person takes over. The clock stays paused there. */
  readonly from?: { readonly run: Run; readonly atUs: number } | undefined;
}

/** Shows a person's program as the cluster in Play. The page's own cluster pauses meanwhile. */
export async function playProgram(
  store: PlaygroundStore,
  actions: PlaygroundActions,
  { from, ...program }: PlayProgramOptions,
): Promise<void> {
  await leaveLink(store, actions);
  const cluster = new ProgramCluster(program, pageFrames);
  await cluster.speed(cluster.usualSpeed);
  await actions.clusters.showFile(cluster);
  openPlace('play');
  try {
    await (from === undefined ? cluster.play() : cluster.continueFrom(from.run, from.atUs));
  } catch (error) {
    // The person can leave the cluster during the replay.
    if (store.getState().control === cluster) throw error;
  }
}

/** Continues the shown program from an earlier point. Its runs are not saved, so the branch replaces the present one. */
export async function branchProgram(
  store: PlaygroundStore,
  { notify }: Pick<PlaygroundActions, 'notify'>,
  point: BranchPoint,
): Promise<void> {
  const { control, timeline } = store.getState();
  // After a second click the first branch is there already.
  if (!(control instanceof ProgramCluster) || presentRunOf(control)?.timeline !== timeline) return;
  await control.branch(timeline, point);
  await control.play();
  notify('info', `New branch: ${nameBranch(timeline, point)}. It replaces the run before it.`);
}
