// A challenge has at most two saved runs, under ids that follow from its task: the solved attempt with the fewest moves, and the last
// unsolved one. All tabs write these two, so an attempt knows its own entry only by the digest that it has stored there last.

import { pluralize } from '../../../core/base/text.ts';
import { commonPart } from '../../../core/run/common-part.ts';
import type { Run } from '../../../core/run/run.ts';
import { digestActions } from './run-digest.ts';
import type { ListedRun, RunList, SavedAttempt } from './run-list.ts';
import { nameWithRemark } from './run-name.ts';

type Outcome = 'solved' | 'unsolved';

/** How far a person has come with a challenge. */
export interface Attempt extends Omit<SavedAttempt, 'digest' | 'isGivenUp'> {
  /** Equal for all attempts at one challenge. */
  readonly taskId: string;
  readonly title: string;
  /** False while the run has only the actions of the challenge's start. Some actions do not count as moves. */
  readonly hasBegun: boolean;
}

/** The saved state of an attempt. */
export interface AttemptState {
  /** The digest of its actions when it was opened, or looked at last. */
  readonly original: string;
  /** True if it was solved then. */
  readonly wasSolved?: boolean | undefined;
  /** Its outcome when it was saved last. Undefined for a new start or a link, until the person's first move. */
  readonly savedAs?: Outcome | undefined;
  /** The entry that holds it as it is now. */
  readonly attemptId?: string | undefined;
}

const idOf = (taskId: string, outcome: Outcome): string => `attempt/${taskId}/${outcome}`;

export function findUnsolved(list: RunList, taskId: string): Promise<ListedRun | undefined> {
  return list.get(idOf(taskId, 'unsolved'));
}

/** The attempt that a reopened challenge continues. */
export async function findContinued(list: RunList, taskId: string): Promise<ListedRun | undefined> {
  const saved = await findUnsolved(list, taskId);
  return saved?.attempt?.isGivenUp === true ? undefined : saved;
}

/** A given-up attempt keeps its entry until the next move at that challenge replaces it, so that a person can still open it. */
export function setGivenUp(list: RunList, taskId: string, isGivenUp: boolean): Promise<void> {
  return list.put(idOf(taskId, 'unsolved'), (present) => {
    if (present?.attempt === undefined || (present.attempt.isGivenUp ?? false) === isGivenUp) return undefined;
    return { ...present, attempt: { ...present.attempt, isGivenUp } };
  });
}

/** The state of an attempt that is opened from its entry. */
export function stateOfEntry(id: string, { digest, isSolved }: SavedAttempt): AttemptState {
  return { original: digest, wasSolved: isSolved, savedAs: isSolved ? 'solved' : 'unsolved', attemptId: id };
}

/**
 * Saves an attempt after a move of the person. A challenge that has had such a move is also saved when it reaches its goal.
 * `isRevisited` says that Undo or Redo has led to this run. They change the attempt's own entry, but add none and replace no other.
 */
export async function saveAttempt(
  list: RunList,
  run: Run,
  attempt: Attempt,
  before: AttemptState,
  isRevisited: boolean,
): Promise<AttemptState> {
  const { taskId, isSolved } = attempt;
  const outcome = isSolved ? 'solved' : 'unsolved';
  const [id, digest] = [idOf(taskId, outcome), digestActions(run)];
  const isChanged = digest !== before.original;
  const hasMoved = isChanged && !isRevisited;
  const now = { original: digest, wasSolved: isSolved };
  if (!hasMoved && before.savedAs === undefined) return now;
  const openDigest = (await findUnsolved(list, taskId))?.attempt?.digest;
  const hasEntry = openDigest === before.original;
  const canFollow = before.savedAs === 'unsolved' && (hasEntry || openDigest === undefined);
  const isDue = hasMoved || (isSolved ? isChanged || before.wasSolved !== true : isChanged && canFollow);
  if (isDue) await write(list, run, { ...attempt, digest }, hasEntry);
  const isHeld = (await list.get(id))?.attempt?.digest === digest;
  if (isHeld && !isDue && !isSolved) await list.extend(id, run);
  return { ...now, savedAs: isDue ? outcome : before.savedAs, attemptId: isHeld ? id : undefined };
}

/** `hasEntry` says that the unsolved entry holds an earlier state of this attempt. */
async function write(list: RunList, run: Run, attempt: Attempt & SavedAttempt, hasEntry: boolean): Promise<void> {
  const { taskId, title, hasBegun, yaml, moves, isSolved, digest } = attempt;
  if (hasBegun) {
    const id = idOf(taskId, isSolved ? 'solved' : 'unsolved');
    if (!hasEntry && (await list.get(id)) === undefined) await list.requireRoom();
    await list.put(id, (present) => {
      if (isSolved && present !== undefined && !isBetter(run, moves, present)) return undefined;
      const isRenamed = present?.attempt !== undefined && present.name !== nameOf(title, present.attempt);
      return {
        run,
        name: isRenamed ? present.name : nameOf(title, attempt),
        ...(isRenamed && { isRenamed: present.isRenamed }),
        attempt: { yaml, moves, isSolved, digest },
      };
    });
  }
  if (hasEntry && (isSolved || !hasBegun)) await list.delete(idOf(taskId, 'unsolved'));
}

/** With as many moves, the earlier attempt stays, unless the run continues it after its win. */
function isBetter(run: Run, moves: number, best: Omit<ListedRun, 'id'>): boolean {
  const bestMoves = best.attempt?.moves ?? Infinity;
  return moves < bestMoves || (moves === bestMoves && commonPart(best.run, run)?.actions === best.run.actions.length);
}

function nameOf(title: string, { moves, isSolved }: Pick<SavedAttempt, 'moves' | 'isSolved'>): string {
  return nameWithRemark(title, `${isSolved ? 'solved in' : 'unsolved after'} ${pluralize(moves, 'move')}`);
}
