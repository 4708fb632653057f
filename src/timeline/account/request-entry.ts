import type { LogPlace } from '../../raft/types.ts';
import { nodesOf } from '../view/selectors.ts';
import { type RequestView, termAt, type View } from '../view/view.ts';
import { isCommitted, isReplaced } from './copies.ts';
import { findTrail, type Trail } from './request-trail.ts';
import type { Situation } from './situation.ts';

// The first screen needs the entry of a request, but not the rest of its account.

/** The entry of a request, if a log has one. It is cheap enough for every frame. */
export function findEntry(situation: Pick<Situation, 'timeline' | 'view'>, request: RequestView): LogPlace | undefined {
  const trail = request.outcome?.type === 'committed' ? undefined : findTrailOf(situation, request);
  return chooseEntry(situation.view, request, trail);
}

export function findTrailOf(
  { timeline, view }: Pick<Situation, 'timeline' | 'view'>,
  request: RequestView,
): Trail | undefined {
  const { outcome, attempts, endedUs = 0 } = request;
  if (outcome?.type === 'failed' || (outcome?.type === 'committed' && attempts < 2)) return undefined;
  // A node can append an entry after the client has given up.
  const end = outcome?.type === 'committed' ? timeline.indexAt(endedUs) + 1 : Infinity;
  return findTrail(timeline, request, Math.min(end, view.eventCount));
}

export function chooseEntry(view: View, request: RequestView, trail: Trail | undefined): LogPlace | undefined {
  const { outcome } = request;
  if (outcome?.type === 'committed') {
    const { index, via } = outcome;
    const span = view.committed.find(({ from, to }) => from <= index && index <= to);
    if (span === undefined || via !== undefined) return undefined;
    // With a broken rule, another side can have committed another entry at that index first.
    const asked = view.nodes[request.forwardedTo ?? request.node ?? ''];
    const term = asked !== undefined && asked.commitIndex >= index ? termAt(asked, index) : undefined;
    return { index, term: term === undefined || term === 0 ? span.term : term };
  }
  const entries = trail?.entries ?? [];
  const held = entries.filter((entry) => isHeld(view, entry));
  return (
    entries.find((entry) => isCommitted(view, entry)) ??
    held.filter((entry) => !isReplaced(view, entry)).at(-1) ??
    held.at(-1)
  );
}

export function isHeld(view: View, { index, term }: LogPlace): boolean {
  return nodesOf(view).some((node) => termAt(node, index) === term);
}
