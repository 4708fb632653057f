import { DELIVERY_US } from '../../run/waiting.ts';
import { firstWhere } from '../../base/first-where.ts';
import { COLUMN_US, type MoveMark, type Outline } from './outline.ts';
import type { View } from './view.ts';

// A move by hand can take 0.1 ms or 10 s, and its length says nothing. So pictures use spaced time: each move, and each delivery of
// _Deliver all_, is a column of the same length, and the running clock keeps its own. Without moves both times are the same.

export interface Spacing {
  readonly moves: readonly MoveMark[];
  /** The moment of the last event. */
  readonly lastUs: number;
}

/** A moment in virtual and in spaced time. Between two knots both pass evenly. */
type Knot = Pick<MoveMark, 'atUs' | 'spacedUs'>;

/** Where in its column a delivered message arrives, and where the reaction ends. */
const ARRIVAL_SHARE = 0.4;
const REACTION_SHARE = 0.7;

export function spacingOf({ outline, view }: { readonly outline: Outline; readonly view: View }): Spacing {
  return { moves: outline.moves, lastUs: view.atUs };
}

/** The knots of a column, from its start to its end. The return to the running clock has only one. */
export function listKnots({ moves, lastUs }: Spacing, position: number): readonly Knot[] {
  const move = moves[position];
  if (move?.number === undefined) return [move ?? { atUs: 0, spacedUs: 0 }];
  const { atUs, spacedUs, waitUs } = move;
  const arrivalUs = atUs + DELIVERY_US;
  const endUs = moves[position + 1]?.atUs ?? Math.max(lastUs, arrivalUs, atUs + waitUs) + 1;
  const knot = (us: number, share: number): Knot => ({ atUs: us, spacedUs: spacedUs + share * COLUMN_US });
  return [
    move,
    ...(arrivalUs < endUs ? [knot(arrivalUs, ARRIVAL_SHARE)] : []),
    ...(arrivalUs < endUs - 1 ? [knot(endUs - 1, REACTION_SHARE)] : []),
    knot(endUs, 1),
  ];
}

/** The position of the last move up to that moment, or -1. */
export function findPosition({ moves }: Pick<Spacing, 'moves'>, us: number, time: keyof Knot = 'atUs'): number {
  return firstWhere(moves.length, (position) => (moves[position]?.[time] ?? 0) > us) - 1;
}

export function toSpaced(spacing: Spacing, atUs: number): number {
  return convert(spacing, atUs, 'atUs', 'spacedUs');
}

export function toVirtual(spacing: Spacing, spacedUs: number): number {
  return convert(spacing, spacedUs, 'spacedUs', 'atUs');
}

function convert(spacing: Spacing, us: number, from: keyof Knot, to: keyof Knot): number {
  if (spacing.moves.length === 0) return us;
  const knots = listKnots(spacing, findPosition(spacing, us, from));
  const before = knots.filter((knot) => knot[from] <= us).at(-1);
  const after = knots.find((knot) => knot[from] > us);
  if (before === undefined) return us;
  const slope = after === undefined ? 1 : (after[to] - before[to]) / (after[from] - before[from]);
  return before[to] + (us - before[from]) * slope;
}
