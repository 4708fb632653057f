import type { Entry, LogPlace, NodeId } from '../../raft/types.ts';
import { nodesOf } from '../view/selectors.ts';
import type { RequestView, View } from '../view/view.ts';
import { isCommitted, isReplaced } from './copies.ts';
import { findTrailOf } from './request-entry.ts';
import type { Situation } from './situation.ts';

/** A node deleted entries that conflicted with those of a leader (§5.3). */
export interface Overwrite {
  readonly node: NodeId;
  readonly atUs: number;
  readonly entries: readonly Entry[];
  /** The writes among them of which no entry can commit any more, oldest first. `leader` had taken the write. */
  readonly lost: readonly { readonly request: RequestView; readonly leader: NodeId }[];
}

/** Each request that is examined costs a search of the timeline. */
const MAX_EXAMINED = 10;

export function findLastOverwrite(situation: Situation): Overwrite | undefined {
  const { view } = situation;
  const atUs = Math.max(...nodesOf(view).map(({ overwritten }) => overwritten.last()?.atUs ?? -1));
  const node = nodesOf(view).find(({ overwritten }) => overwritten.last()?.atUs === atUs);
  if (node === undefined) return undefined;
  const entries = node.overwritten.toArray().flatMap((one) => (one.atUs === atUs ? [one.entry] : []));
  const lost = view.requests
    .takeLast(MAX_EXAMINED)
    .toArray()
    .flatMap((request) => {
      const { operation, outcome, submittedUs } = request;
      if (operation.type === 'get' || outcome?.type === 'committed' || submittedUs > atUs) return [];
      const own = findTrailOf(situation, request)?.entries ?? [];
      const deleted = own.find(({ index, term }) => entries.some((one) => one.index === index && one.term === term));
      return deleted && own.every((entry) => isRuledOut(view, entry)) ? [{ request, leader: deleted.leader }] : [];
    });
  return { node: node.id, atUs, entries, lost };
}

/** Terms never fall along a log, so an entry cannot commit behind a committed entry of a later term. */
function isRuledOut(view: View, entry: LogPlace): boolean {
  if (isCommitted(view, entry)) return false;
  return isReplaced(view, entry) || view.committed.some(({ term, from }) => term > entry.term && from <= entry.index);
}
