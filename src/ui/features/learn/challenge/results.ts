import { pluralize } from '../../../../core/base/text.ts';
import { type Challenge, parseChallenge } from '../../../../learn/challenges/challenge.ts';
import { ladder } from '../../../../learn/library.ts';
import { isSameData } from '../../../../core/run/world.ts';
import { digestData } from '../../../../play/control/run/run-digest.ts';
import { webStorage } from '../../../../play/control/browser/stored-names.ts';
import { earlierResultKeys } from './earlier-result-keys.ts';

/** The fewest moves in which a built-in challenge was solved in this browser. */
export function recallBestMoves(id: string): number | undefined {
  const stored = [webStorage.challenge(id).read(), webStorage.oldResult(earlierResultKeys[id] ?? '').read()];
  const moves = stored.filter((text = '') => /^\d+$/.test(text)).map(Number);
  return moves.length === 0 ? undefined : Math.min(...moves);
}

/**
 * Saves the result if the challenge is a built-in one. Its words do not decide that: a link has the words of the release that made
 * it, and a teacher's file can have the title of a built-in challenge with an easier goal.
 */
export function saveResult(challenge: Challenge, moves: number): void {
  const id = ladder.find(({ yaml }) => isSameData(rulesOf(parseChallenge(yaml)), rulesOf(challenge)))?.id;
  if (id !== undefined) webStorage.challenge(id).write(String(Math.min(moves, recallBestMoves(id) ?? moves)));
}

/** Equal for the files of one challenge whose other words differ. Homework is not the challenge from which it was made. */
export function taskIdOf(challenge: Challenge): string {
  return digestData([challenge.title, challenge.solution.length > 0, rulesOf(challenge)]);
}

/** All that decides whether a run solves a challenge. */
function rulesOf({ seed, config, start, steps, goal, keep, allowedMoves }: Challenge): unknown {
  return {
    seed,
    config,
    allowedMoves,
    commands: [...start, ...steps.flatMap((step) => step.do)].map(({ text }) => text),
    conditions: [goal, keep].map((parts) =>
      parts.map(({ condition, isNextStage, forUs }) => [condition, isNextStage, forUs]),
    ),
  };
}

export function describeMoves(moves: number): string {
  return pluralize(moves, 'move');
}
