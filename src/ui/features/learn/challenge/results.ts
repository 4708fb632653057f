import { pluralize } from '../../../../base/text.ts';
import type { Challenge } from '../../../../learn/challenges/challenge.ts';
import { recall, remember } from '../../../widgets/memory.ts';

/** The task is part of the key, because a teacher's file can have the title of a built-in one. */
const keyOf = ({ title, summary }: Challenge): string => `challenge-result/${title}/${summary}`;

/** The fewest moves in which the challenge was solved in this browser. */
export function recallBestMoves(challenge: Challenge): number | undefined {
  const stored = recall(keyOf(challenge)) ?? '';
  return /^\d+$/.test(stored) ? Number(stored) : undefined;
}

export function saveResult(challenge: Challenge, moves: number): void {
  remember(keyOf(challenge), String(Math.min(moves, recallBestMoves(challenge) ?? moves)));
}

export function describeMoves(moves: number): string {
  return pluralize(moves, 'move');
}
