import { readTask, solutionRun, type Task } from '../../../../learn/challenges/play-challenge.ts';
import type { ClusterControl } from '../../../../play/control/cluster-control.ts';
import { ClusterError } from '../../../../play/control/cluster-error.ts';
import { digestActions } from '../../../../play/control/run/run-digest.ts';
import { type ListedRun, requireRun } from '../../../../play/control/run/run-list.ts';
import {
  type AttemptState,
  findContinued,
  setGivenUp,
  stateOfEntry,
} from '../../../../play/control/run/saved-attempts.ts';
import { createWorkerCluster } from '../../../../play/control/workers/worker-cluster.ts';
import { errorMessage } from '../../../../core/base/errors.ts';
import { isBeginningOf } from '../../../../core/timeline/branches/branch.ts';
import { checkRun } from '../../../../core/run-input/run-file.ts';
import type { Run } from '../../../../core/run/run.ts';
import { openPlace } from '../../../state/places.ts';
import { holdsUnsavedData } from '../../../state/notice.ts';
import { saveChanges, showBeside, takeAsOriginal } from '../../../state/runs/beside.ts';
import { savedRunsOf } from '../../../state/runs/saved-runs.ts';
import {
  type ChallengeView,
  changeView,
  type Origin,
  setView,
  type StartPage,
  toRunView,
  viewOf,
} from '../../../state/tab-view.ts';
import { webStorage } from '../../../../play/control/browser/stored-names.ts';
import { ChallengeSession, type ChallengePage } from './challenge-session.ts';
import { taskIdOf } from './results.ts';

/** The longest that a solution plays, in real microseconds. */
const MAX_SOLUTION_US = 20_000_000;

/** Shows a challenge in Play, beside the page's own cluster, with its unsolved attempt if it has one. Rejects if the file is no challenge. */
export async function openChallenge(page: ChallengePage, yaml: string): Promise<void> {
  const task = readTask(yaml);
  await saveChanges(page.store, page.actions);
  const view = viewOf(page.store.getState().control);
  const isOpen = view.type === 'challenge' && view.savedAs === 'unsolved' && view.attemptId !== undefined;
  if (isOpen && view.yaml === yaml) {
    openPlace('play');
    return;
  }
  const { list } = savedRunsOf(page.store, page.actions);
  // Without the storage, a challenge can still be played. The panel of the runs reports the failure.
  const saved = await findContinued(list, taskIdOf(task.challenge)).catch(() => undefined);
  const checked = saved && checkRun(saved.run);
  if (
    saved?.attempt !== undefined &&
    checked !== undefined &&
    'run' in checked &&
    isBeginningOf(task.start, checked.run)
  ) {
    await show(page, task, checked.run, 'own', stateOfEntry(saved.id, saved.attempt));
  } else await show(page, task, task.start, 'own');
}

export async function restartChallenge(page: ChallengePage, task: Task): Promise<void> {
  await giveUp(page);
  await noteGivenUp(page, task, true);
  await show(page, task, task.start, 'own');
}

/** Without the storage, a challenge can still be played. */
async function noteGivenUp({ store, actions }: ChallengePage, task: Task, isGivenUp: boolean): Promise<void> {
  try {
    await setGivenUp(savedRunsOf(store, actions).list, taskIdOf(task.challenge), isGivenUp);
  } catch (error) {
    actions.notify('problem', errorMessage(error), undefined, { type: 'page' });
  }
}

/** The person has chosen to end the attempt, so a storage that cannot save it does not prevent that. */
async function giveUp({ store, actions }: ChallengePage): Promise<void> {
  const { control } = store.getState();
  try {
    await saveChanges(store, actions);
  } catch (error) {
    actions.notify('problem', errorMessage(error), undefined, { type: 'page' });
    changeView(control, { original: undefined });
  }
}

/** Shows a saved attempt with its challenge. Rejects if either is damaged. */
export async function openAttempt(page: ChallengePage, saved: ListedRun): Promise<void> {
  const { id, attempt } = saved;
  if (attempt === undefined) return;
  const [task, run] = [readTask(attempt.yaml), requireRun(saved)];
  if (!attempt.isSolved) await noteGivenUp(page, task, false);
  await show(page, task, run, 'own', stateOfEntry(id, attempt));
}

/** Plays the solution in the file. Rejects if it does not reach the goal. */
export async function watchSolution(page: ChallengePage, task: Task): Promise<void> {
  const run = solutionRun(task.challenge);
  await giveUp(page);
  const control = await show(page, task, run, 'solution');
  const speed = Math.min(1, (run.untilUs - task.start.untilUs) / MAX_SOLUTION_US);
  if (speed > (await control.status()).clock.speed) await control.speed(speed);
}

/** Judges the run of a link, which the page has just opened. Rejects if the link's file is no challenge. */
export async function continueChallenge(page: ChallengePage, yaml: string, run: Run): Promise<void> {
  const { control } = page.store.getState();
  const task = readTask(yaml);
  const view = viewOf(control);
  if (view.type !== 'own') setView(control, { ...view, type: 'challenge', yaml, origin: 'link', run });
  const session = await beginSession(page, task, run.untilUs, 'link');
  if (session.verdict.win !== undefined) return;
  session.origin = 'own';
  if (session.verdict.moves === 0) await control.play({ staysByHand: true });
}

/** Starts the page with the session from before a reload. */
export async function resumeChallenge(startPage: StartPage<ChallengePage>, view: ChallengeView): Promise<void> {
  const task = readTask(view.yaml);
  const checked = checkRun(view.run);
  if ('error' in checked) throw new ClusterError(`The challenge cannot be restored: ${checked.error}`);
  const control = createWorkerCluster(view.origin === 'solution' ? solutionRun(task.challenge) : checked.run);
  const page = startPage(control, view);
  await page.actions.outOfSight(async () => {
    const { verdict } = await beginSession(page, task, checked.run.untilUs, view.origin);
    if (verdict.win === undefined && webStorage.playing.read() !== 'false') {
      await control.play({ staysByHand: true });
    }
  });
}

/** Keeps the run without its task. Further changes are saved as those of any other run, and so is an attempt that could not be saved. */
export async function leaveChallenge(page: ChallengePage, session: ChallengeSession): Promise<void> {
  const { control } = page.store.getState();
  const saving = saveChanges(page.store, page.actions);
  session.end();
  try {
    await saving;
    await takeAsOriginal(control);
  } finally {
    const view = viewOf(control);
    if (view.type === 'challenge') setView(control, toRunView(view));
  }
}

/** A solution plays from the start of its challenge, and any other run from its end. */
function show(
  page: ChallengePage,
  task: Task,
  run: Run,
  origin: Origin,
  saved?: AttemptState,
): Promise<ClusterControl> {
  const { yaml, challenge, start } = task;
  const first = origin === 'solution' ? start : run;
  const state = saved ?? { original: digestActions(run) };
  return page.actions.outOfSight(async () => {
    const view: ChallengeView = { type: 'challenge', title: challenge.title, yaml, origin, run: first, ...state };
    const control = await showBeside(page, run, view);
    page.store.setState(({ notices }) => ({ maximized: undefined, notices: notices.filter(holdsUnsavedData) }));
    const { verdict } = await beginSession(page, task, first.untilUs, origin);
    openPlace('play');
    if (verdict.win === undefined) await control.play({ staysByHand: true });
    return control;
  });
}

async function beginSession(page: ChallengePage, task: Task, atUs: number, origin: Origin): Promise<ChallengeSession> {
  const { control } = page.store.getState();
  const arrived = page.actions.outOfSight(() => control.advanceTo(atUs / 1_000));
  const session = new ChallengeSession(page, task, origin);
  await arrived;
  // Until now the session has lacked some moves of the view.
  session.keepInView();
  return session;
}
