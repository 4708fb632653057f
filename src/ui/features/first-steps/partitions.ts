import type { NodeId } from '../../../core/raft/types.ts';
import type { Action } from '../../../core/timeline/run/action.ts';
import { linkKey, linksAmong, sidesOf } from '../../../core/timeline/run/links.ts';
import { changeWorld, type World } from '../../../core/timeline/run/world.ts';
import type { ActionMark } from '../../../core/timeline/view/outline.ts';

const linkActions: ReadonlySet<Action['type']> = new Set(['split', 'cut', 'isolate', 'heal'] as const);

/** The network from an action that leaves links cut, until the next change of the links. */
export interface Partition {
  readonly start: ActionMark;
  readonly end: ActionMark | undefined;
  /** True if `end` leaves no link cut. */
  readonly isHealed: boolean;
  /** The side with more than half of the nodes, if there is one. */
  readonly majority: readonly NodeId[] | undefined;
}

/** Returns the partitions that these actions make in a network without cuts. A line, a loop, a carried node and a command count alike. */
export function listPartitions(world: World, actions: readonly ActionMark[]): readonly Partition[] {
  const changes: { readonly mark: ActionMark; readonly after: World }[] = [];
  for (const mark of actions.filter(({ action }) => linkActions.has(action.type))) {
    const before = changes.at(-1)?.after ?? { ...world, cuts: new Set<string>() };
    changes.push({ mark, after: changeWorld(before, mark.action, mark.atUs) });
  }
  return changes.flatMap(({ mark, after }, place): Partition[] => {
    if (after.cuts.size === 0) return [];
    const next = changes[place + 1];
    return [{ start: mark, end: next?.mark, isHealed: next?.after.cuts.size === 0, majority: findMajority(after) }];
  });
}

export function findMajority(world: World): readonly NodeId[] | undefined {
  return sidesOf(world).find((side) => 2 * side.length > world.nodes.length);
}

export function sideOf(world: World, node: NodeId): readonly NodeId[] {
  return sidesOf(world).find((side) => side.includes(node)) ?? [];
}

/** With such a cut, the size of a side does not tell whether it elects a leader, or keeps one. */
export function hasCutWithinSide(world: World): boolean {
  return sidesOf(world).some((side) => linksAmong(side).some(({ from, to }) => world.cuts.has(linkKey(from, to))));
}
