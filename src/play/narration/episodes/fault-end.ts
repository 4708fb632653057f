import type { Action } from '../../../core/run/action.ts';
import { findFault } from '../../../core/run/action-traits.ts';
import { CLIENTS, linksAmong } from '../../../core/run/links.ts';
import { changeWorld, type World } from '../../../core/run/world.ts';
import type { NotedAction } from './chronicle.ts';

/**
 * Returns when later actions had replaced the setting of a slowdown, a loss, a drift or a flapping link, on all its nodes and links.
 * Undefined if they have not, and for other faults. A part of the action still holds if doing it again would change nothing.
 */
export function findFaultEndUs(fault: NotedAction, actions: readonly NotedAction[]): number | undefined {
  const { world: first } = fault.before;
  const parts = divide(fault.action, first).filter((part) => findFault(part, first) !== undefined);
  const holds = ({ action, before, after, atUs }: NotedAction): boolean => {
    const world = after ?? changeWorld(before.world, action, atUs);
    return parts.some((part) => changeWorld(world, part, atUs) === world);
  };
  return holds(fault) ? actions.find((one) => one.index > fault.index && !holds(one))?.atUs : undefined;
}

/** One action for each node or link, and for each property of it. */
function divide(action: Action, world: World): readonly Action[] {
  switch (action.type) {
    case 'set-disk':
      return (action.nodes ?? world.nodes).flatMap((node): readonly Action[] => [
        { type: 'set-disk', nodes: [node], ...(action.latency && { latency: action.latency }) },
        { type: 'set-disk', nodes: [node], ...(action.writes === 'full' && { writes: action.writes }) },
      ]);
    case 'set-handling':
    case 'set-clock':
      return (action.nodes ?? world.nodes).map((node) => ({ ...action, nodes: [node] }));
    case 'flap':
      return action.links.map((link) => ({ ...action, links: [link] }));
    case 'set-links':
      return (action.links ?? linksAmong([...world.nodes, CLIENTS])).flatMap((link) =>
        Object.entries(action.quality).map(([name, value]) => ({
          ...action,
          links: [link],
          quality: { [name]: value },
        })),
      );
    default:
      return [];
  }
}
