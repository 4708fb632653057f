import { isByMachine } from './action.ts';
import type { Run } from './run.ts';
import { isSameData } from './world.ts';

type Played = Pick<Run, 'seed' | 'config' | 'actions' | 'untilUs'>;

/** The common part of two runs: their first actions, and the time that they share. Undefined if they differ from the start. */
export function commonPart(
  one: Played,
  other: Played,
): { readonly actions: number; readonly untilUs: number } | undefined {
  if (one.seed !== other.seed || !isSameData(one.config, other.config)) return undefined;
  const isShared = (position: number): boolean => {
    const [first, second] = [one.actions[position], other.actions[position]];
    return first !== undefined && first.atUs === second?.atUs && isSameData(first.action, second.action);
  };
  let actions = 0;
  while (isShared(actions)) actions += 1;
  const nextUs = [one, other].map((run) => Math.min(run.untilUs, run.actions[actions]?.atUs ?? Infinity));
  return { actions, untilUs: Math.min(...nextUs) };
}

/** True if `whole` has all that people did in `part`, at the same moments. Their ends, and failures of the machine, do not count. */
export function hasAllActionsOf(whole: Played, part: Played): boolean {
  const byPeople = (run: Played): Played => ({
    ...run,
    actions: run.actions.filter(({ action }) => !isByMachine(action)),
  });
  const wanted = byPeople(part);
  return commonPart(byPeople(whole), wanted)?.actions === wanted.actions.length;
}
