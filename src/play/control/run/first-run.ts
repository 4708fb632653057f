import { errorMessage } from '../../../core/base/errors.ts';
import { nodesOfRun } from '../../../core/run/world.ts';
import { ChunkLoadError } from '../load-chunk.ts';
import { ClusterError } from '../cluster-error.ts';
import { ActionLog } from './action-log.ts';
import type { RestoredRun, SubstituteRun } from './engine.ts';
import type { SavedRun } from './journal.ts';
import type { RunJumps } from './run-jumps.ts';
import type { RunLoop } from './run-loop.ts';
import { Replay } from './run-session.ts';
import { TimeLimitError } from '../browser/wait.ts';

/** The least time between two reports of progress, in real milliseconds. The page draws each one. */
const PROGRESS_WALL_MS = 200;

/**
 * Continues the run in the journal, or starts a new one. `isUnwanted` says that a caller waits for another run. If a part of the
 * page cannot be loaded, the loop stays in `opening`, so that a reload still finds the saved run.
 */
export async function openFirstRun(loop: RunLoop, jumps: RunJumps, isUnwanted: () => boolean): Promise<void> {
  const { journal, openedAtMs, prepare, recording } = loop.options;
  const problem = prepare && (await prepare());
  if (problem !== undefined) loop.notify('problem', problem, { type: 'page' });
  const loaded = recording === undefined ? await journal?.load() : undefined;
  if (loaded?.problem !== undefined) loop.notify('problem', loaded.problem, { type: 'page' });
  const saved = loaded?.saved;
  if (saved !== undefined && (await continueSavedRun(loop, jumps, saved, isUnwanted))) return;
  // The first picture does not wait for the workers.
  loop.endWaitForRun();
  await loop.saveSession();
  await loop.session.begin();
  if (saved === undefined && openedAtMs !== undefined) loop.frames.clock.countFrom(openedAtMs);
}

/** Such a failure says nothing against the saved cluster, so the page shows none and leaves it to the next page. */
export function leavesRunStored(loop: RunLoop, error: unknown): error is Error {
  return loop.state === 'opening' && (error instanceof ChunkLoadError || error instanceof TimeLimitError);
}

/** Resolves to false if the run cannot be restored, or is unwanted. The loop then has a new run that has not begun. */
async function continueSavedRun(
  loop: RunLoop,
  jumps: RunJumps,
  saved: SavedRun,
  isUnwanted: () => boolean,
): Promise<boolean> {
  const { restore, keepUnrestored, seed, config, wallMs } = loop.options;
  if (restore === undefined) return false;
  try {
    loop.setBusy('restoring');
    let reportedMs = -Infinity;
    const restored = await restore(saved, (share) => {
      if (isUnwanted()) throw new ClusterError('A new cluster was asked for.');
      if (wallMs() - reportedMs < PROGRESS_WALL_MS) return;
      reportedMs = wallMs();
      loop.setBusy('restoring', { share, canStop: false });
    });
    await ('recording' in restored ? replay(loop, jumps, saved, restored) : restartNodes(loop, saved, restored));
    return true;
  } catch (error) {
    if (error instanceof ChunkLoadError || loop.isClosed || leavesRunStored(loop, error)) throw error;
    const isWanted = !isUnwanted();
    const whereabouts = isWanted ? await keepUnrestored?.(saved) : undefined;
    await jumps.dispose();
    // A reset keeps the seed of the run before it.
    loop.show(loop.createParts(isWanted ? seed : saved.run.seed, config));
    const why = `The saved cluster cannot be restored, so a new one starts: ${errorMessage(error).replace(/\.?$/, '.')}`;
    if (isWanted) loop.notify('problem', whereabouts === undefined ? why : `${why} ${whereabouts}`, { type: 'page' });
    return false;
  }
}

/** Plays a run that takes the place of the saved one, on new databases. */
async function replay(loop: RunLoop, jumps: RunJumps, saved: SavedRun, substitute: SubstituteRun): Promise<void> {
  await jumps.rebuild(substitute, 'restoring');
  await loop.session.finishMove();
  loop.deleteDatabases(saved.cluster, nodesOfRun(saved.run));
  if (substitute.remark !== undefined) loop.notify('info', substitute.remark);
}

/** Starts the nodes from the databases of the saved run. */
async function restartNodes(loop: RunLoop, saved: SavedRun, restored: RestoredRun): Promise<void> {
  const { engine, timeline, powerReturn, remark } = restored;
  await loop.session.engine.dispose();
  const { cluster, run, marks } = saved;
  const actionLog = new ActionLog(run.seed, run.config);
  for (const [position, timed] of restored.actions.entries()) actionLog.add(timed, marks.get(position));
  const replay = Replay.resume(saved, engine.nowUs);
  // The task lasts until the power is back, so that the screen never shows the stopped nodes as a fault to repair.
  const session = loop.show({ cluster, engine, actionLog, timeline, replay }, 'restoring');
  if (saved.remark === undefined) loop.resumeSession(cluster, run.actions.length);
  // The journal gets the format of this version, so that the remark appears only once.
  else await loop.saveSession();
  await session.writeDown();
  for (const message of [saved.remark, remark]) if (message !== undefined) loop.notify('info', message);
  const { length } = timeline;
  try {
    if (powerReturn !== undefined) {
      await session.perform(powerReturn);
      await session.writeDown();
    }
  } finally {
    loop.setBusy(undefined);
  }
  const difference = restored.compare(timeline.slice(length));
  if (difference !== undefined) loop.notify('problem', difference);
}
