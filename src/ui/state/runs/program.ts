import { type PlayedProgram, ProgramCluster } from '../../../exam/browser/program-cluster.ts';
import { pageFrames } from '../../../play/control/run/clock.ts';
import type { BranchPoint } from '../../../core/timeline/branches/branch.ts';
import type { Run } from '../../../core/run/run.ts';
import { openPlayAfter } from '../places.ts';
import type { PlaygroundActions, PlaygroundStore } from '../store.ts';
import { leaveBeside } from './beside.ts';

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
  await leaveBeside(store, actions);
  const cluster = new ProgramCluster(program, pageFrames);
  await cluster.speed(cluster.usualSpeed);
  await openPlayAfter(actions.clusters.showFile(cluster));
  try {
    await (from === undefined ? cluster.play() : cluster.continueFrom(from.run, from.atUs));
  } catch (error) {
    // The person can leave the cluster during the replay.
    if (store.getState().control === cluster) throw error;
  }
}

/** Replaces the run of the shown program with a branch, because its runs are not saved. Resolves to the moment of the branch. */
export function branchProgram(store: PlaygroundStore, point: BranchPoint): Promise<number> {
  const { control, timeline } = store.getState();
  if (!(control instanceof ProgramCluster)) throw new Error('The page shows no program.');
  return control.branch(timeline, point);
}
