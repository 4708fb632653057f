import { isByMachine } from '../../core/run/action.ts';
import { firstWhere } from '../../core/base/first-where.ts';
import type { ActionMark } from '../../core/timeline/view/outline.ts';
import type { ViewContext } from './view-context.ts';
import type { NodeId } from '../../core/raft/types.ts';

type ActionContext = Pick<ViewContext, 'timeline' | 'view'>;

/** The number of actions up to the moment, apart from requests. */
function countActions({ timeline, view }: ActionContext): number {
  const { actions } = timeline.outline;
  return firstWhere(actions.length, (place) => (actions[place]?.index ?? 0) >= view.eventCount);
}

export function findLastAction(context: ActionContext): ActionMark | undefined {
  return context.timeline.outline.actions[countActions(context) - 1];
}

/** Returns true between the power failure of a reload and the return of the power. */
export function isWithinReload(context: ActionContext): boolean {
  const last = findLastAction(context);
  return last?.action.type === 'power-failure' && isReloadAt(context, last.atUs);
}

/** A reload takes the power from the clients too, and it returns at the same moment. No fault of a person or the fuzzer does that. */
export function isReloadAt({ timeline }: Pick<ActionContext, 'timeline'>, atUs: number): boolean {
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
export function hasKeptLead(context: ActionContext, id: NodeId): boolean {
  const { timeline, view } = context;
  const absence = timeline.outline.actions
    .slice(0, countActions(context))
    .filter(({ action }) => (action.type === 'pause' || action.type === 'crash') && action.node === id)
    .at(-1);
  if (absence === undefined || absence.index <= timeline.first) return false;
  const before = timeline.viewAfter(absence.index - 1).nodes[id];
  return before?.role === 'leader' && before.term === view.nodes[id]?.term;
}
