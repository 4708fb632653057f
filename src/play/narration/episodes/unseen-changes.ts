import type { Chronicle } from './chronicle.ts';
import type { Stretch } from './stretches.ts';

/** A page that returns needs about this long to learn what has changed. */
const LEARNING_US = 1_000_000;

/** Returns true if the blind spot is only an absence of the page. */
export function isAbsence({ start, end }: Stretch, { absences }: Chronicle): boolean {
  const endUs = end?.atUs ?? Infinity;
  return absences.some(
    (one) => Math.abs(one.start.atUs - start.atUs) <= LEARNING_US && endUs <= (one.end?.atUs ?? Infinity) + LEARNING_US,
  );
}

/**
 * Returns true if the stretch began or ended while the page heard no node, as during a reload. The page then dates that change when it
 * learns of it, so the length of the stretch is unknown.
 */
export function hasUnseenChange({ start, end }: Stretch, { stops, absences, after }: Chronicle): boolean {
  const isUnheard = (atUs: number): boolean => {
    if (absences.some((one) => one.start.atUs <= atUs && atUs <= (one.end?.atUs ?? Infinity) + LEARNING_US)) {
      return true;
    }
    const covering = stops.filter((one) => one.start.atUs <= atUs && atUs <= (one.end?.atUs ?? Infinity) + LEARNING_US);
    return (
      covering.some((one) => one.state === 'unreachable' && !one.isInitial && one.start.atUs < atUs) &&
      after.world.nodes.every((node) => covering.some((one) => one.node === node))
    );
  };
  return isUnheard(start.atUs) || (end !== undefined && isUnheard(end.atUs));
}
