import type { NodeId } from '../../core/raft/types.ts';
import { sideOf } from '../../core/run/links.ts';
import type { ViolationMark } from '../../core/timeline/view/outline.ts';
import { nodesOf } from '../../core/timeline/view/selectors.ts';
import { type NodeView, termAt, type View } from '../../core/timeline/view/view.ts';
import { findLeaders } from './leaders.ts';
import type { ViewContext } from './view-context.ts';

/** Something that Raft forbids has happened. */
export interface Violation {
  /** The first violation that the checks have found up to the moment. */
  readonly found: ViolationMark | undefined;
  /** The damage that the moment itself shows. */
  readonly damage: Damage | undefined;
}

export type Damage =
  /** Two nodes have committed different entries at this index. */
  | {
      readonly type: 'two-commits';
      readonly index: number;
      readonly nodes: readonly [NodeId, NodeId];
      readonly areApart: boolean;
    }
  | { readonly type: 'two-leaders'; readonly term: number; readonly nodes: readonly NodeId[] };

export function findViolation(context: ViewContext): Violation | undefined {
  const { timeline, view } = context;
  const found = timeline.outline.violations
    .filter(({ index }) => index < view.eventCount)
    .reduce<ViolationMark | undefined>(
      (first, mark) => (first === undefined || mark.index < first.index ? mark : first),
      undefined,
    );
  // The events of a real cluster arrive late and with gaps, so only the checks may judge them.
  const damage =
    found === undefined && context.origin === 'real' ? undefined : (findTwoCommits(view) ?? findTwoLeaders(context));
  return found === undefined && damage === undefined ? undefined : { found, damage };
}

function findTwoLeaders(context: ViewContext): Damage | undefined {
  const leaders = findLeaders(context);
  const twice = leaders.find(({ term }, place) => leaders[place + 1]?.term === term);
  if (twice === undefined) return undefined;
  return {
    type: 'two-leaders',
    term: twice.term,
    nodes: leaders.filter(({ term }) => term === twice.term).map(({ id }) => id),
  };
}

function findTwoCommits(view: View): Damage | undefined {
  const nodes = nodesOf(view).toSorted((one, other) => other.commitIndex - one.commitIndex);
  const [furthest, ...others] = nodes;
  if (furthest === undefined) return undefined;
  for (const other of others) {
    let index = other.commitIndex;
    if (!differAt(furthest, other, index)) continue;
    while (differAt(furthest, other, index - 1)) index -= 1;
    const areApart = !sideOf(view.world, furthest.id).includes(other.id);
    const isFirst = view.world.nodes.indexOf(furthest.id) < view.world.nodes.indexOf(other.id);
    return { type: 'two-commits', index, nodes: isFirst ? [furthest.id, other.id] : [other.id, furthest.id], areApart };
  }
  return undefined;
}

function differAt(one: NodeView, other: NodeView, index: number): boolean {
  const terms = [termAt(one, index), termAt(other, index)];
  // Term 0 stands for an entry that a trace does not show.
  return terms.every((term) => term !== undefined && term > 0) && terms[0] !== terms[1];
}
