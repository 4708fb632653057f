import type { Playground } from './store.ts';

/** True while the page holds the run of a broken rule as it was prepared. Once its clock goes on, it is the person's own run. */
export function isDemonstration({ harm, clock }: Playground): boolean {
  return harm !== undefined && clock.nowUs <= harm.run.untilUs;
}

/** True if the card of a demonstration tells its steps, so that a caption would be a second narrator. */
export function isToldByCard(playground: Playground): boolean {
  return isDemonstration(playground) && playground.harm?.isScripted === true;
}
