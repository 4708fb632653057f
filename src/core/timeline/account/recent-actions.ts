import { isByMachine } from '../run/action.ts';
import { type ActionMark, firstWhere } from '../view/outline.ts';
import type { Situation } from './situation.ts';
import type { NodeId } from '../../raft/types.ts';

type Facts = Pick<Situation, 'timeline' | 'view'>;

/** The number of actions up to the moment, apart from requests. */
function countActions({ timeline, view }: Facts): number {
  const { actions } = timeline.outline;
  return firstWhere(actions.length, (place) => (actions[place]?.index ?? 0) >= view.eventCount);
}

export function findLastAction(situation: Facts): ActionMark | undefined {
  return situation.timeline.outline.actions[countActions(situation) - 1];
}

/** Returns true between the power failure of a reload and the return of the power. */
export function isWithinReload(situation: Facts): boolean {
  const last = findLastAction(situation);
  return last?.action.type === 'power-failure' && isReloadAt(situation, last.atUs);
}

/** A reload takes the power from the clients too, and it returns at the same moment. No fault of a person or the fuzzer does that. */
export function isReloadAt({ timeline }: Pick<Facts, 'timeline'>, atUs: number): boolean {
  const { actions } = timeline.outline;
  const from = firstWhere(actions.length, (place) => (actions[place]?.atUs ?? 0) >= atUs);
  const to = firstWhere(actions.length, (place) => (actions[place]?.atUs ?? 0) > atUs);
  const automatic = actions.slice(from, to).flatMap(({ action }) => (isByMachine(action) ? [action] : []));
  return (
    automatic.some((action) => action.type === 'power-failure' && action.clients) &&
    automatic.some(({ type }) => type === 'power-return')
  );
}

/** Returns true if the node led its present term before it was last paused or lost. False if those events are dropped. */
export function hasKeptLead(situation: Facts, id: NodeId): boolean {
  const { timeline, view } = situation;
  const absence = timeline.outline.actions
    .slice(0, countActions(situation))
    .filter(({ action }) => (action.type === 'pause' || action.type === 'crash') && action.node === id)
    .at(-1);
  if (absence === undefined || absence.index <= timeline.first) return false;
  const before = timeline.viewAfter(absence.index - 1).nodes[id];
  return before?.role === 'leader' && before.term === view.nodes[id]?.term;
}
