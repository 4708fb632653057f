import { findPosition, listKnots, type Spacing, toSpaced, toVirtual } from './spacing.ts';

interface Stretch {
  readonly fromUs: number;
  readonly toUs: number;
}

/** A move by hand, or one delivery of it, in virtual time. */
export interface Column extends Stretch {
  readonly number: number;
}

/** The number of the move at that moment. Undefined on the running clock. */
export function findMoveNumber(spacing: Pick<Spacing, 'moves'>, atUs: number): number | undefined {
  return spacing.moves[findPosition(spacing, atUs)]?.number;
}

/** The columns that reach into a stretch of virtual time. */
export function listColumns(spacing: Spacing, { fromUs, toUs }: Stretch): readonly Column[] {
  const first = Math.max(0, findPosition(spacing, fromUs));
  return spacing.moves.slice(first, findPosition(spacing, toUs) + 1).flatMap(({ number, atUs }, offset) => {
    const endUs = listKnots(spacing, first + offset).at(-1)?.atUs ?? atUs;
    return number === undefined || endUs <= fromUs ? [] : [{ number, fromUs: atUs, toUs: endUs }];
  });
}

/** As {@link listColumns}, with the deliveries of each _Deliver all_ joined. */
export function listMoves(spacing: Spacing, stretch: Stretch): readonly Column[] {
  const moves: Column[] = [];
  for (const column of listColumns(spacing, stretch)) {
    const last = moves.at(-1);
    if (last?.number === column.number && last.toUs === column.fromUs) {
      moves[moves.length - 1] = { ...last, toUs: column.toUs };
    } else moves.push(column);
  }
  return moves;
}

/** When By hand was switched on. Undefined if the clock runs at that moment. */
export function findHandStartUs(spacing: Spacing, atUs: number): number | undefined {
  const { moves } = spacing;
  let position = findPosition(spacing, atUs);
  if (moves[position]?.number === undefined) return undefined;
  while (moves[position - 1]?.number !== undefined) position -= 1;
  return moves[position]?.atUs;
}

export function toSpacedStretch(spacing: Spacing, { fromUs, toUs }: Stretch): Stretch {
  return { fromUs: toSpaced(spacing, fromUs), toUs: toSpaced(spacing, toUs) };
}

export function toVirtualStretch<Spaced extends Stretch>(spacing: Spacing, stretch: Spaced): Spaced {
  if (spacing.moves.length === 0) return stretch;
  return { ...stretch, fromUs: toVirtual(spacing, stretch.fromUs), toUs: toVirtual(spacing, stretch.toUs) };
}
