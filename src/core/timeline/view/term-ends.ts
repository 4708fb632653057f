import { firstWhere } from '../../base/first-where.ts';
import { lastIndexOf, type NodeView, termAt } from './view.ts';

/** The last index of each of the latest `count` terms in a log, the highest first. Bisection reads few entries of a long log. */
export function findTermEnds(node: Pick<NodeView, 'base' | 'log'>, count: number): readonly number[] {
  const ends: number[] = [];
  const base = node.base.index;
  let end = lastIndexOf(node);
  while (end > base && ends.length < count) {
    ends.push(end);
    const term = termAt(node, end);
    end = base + firstWhere(end - base, (place) => termAt(node, base + 1 + place) === term);
  }
  return ends;
}
