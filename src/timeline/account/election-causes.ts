import type { NodeId } from '../../raft/types.ts';
import type { EventBody } from '../events/event.ts';
import { firstWhere, type LeaderSpan, spanAt } from '../view/outline.ts';
import type { NodeView, View } from '../view/view.ts';
import { findLeader } from './leaders.ts';
import { canTalk, runningAmong } from './network.ts';
import { findLastAction } from './recent-actions.ts';
import type { Situation } from './situation.ts';

/** A leader that had its majority stepped down, because a node returned from a partition with a higher term (thesis §9.6). */
export interface Deposal {
  readonly leader: NodeId;
  readonly node: NodeId;
  readonly term: number;
  /** All nodes that returned with a higher term. */
  readonly returned: readonly NodeId[];
  readonly atUs: number;
}

const deposals = new WeakMap<LeaderSpan, Deposal | undefined>();

/** Returns how the last leader before that term fell, if a returning node deposed it. */
export function findDeposal(situation: Situation, beforeTerm = Infinity): Deposal | undefined {
  const { timeline, view, origin } = situation;
  if (origin !== 'simulator') return undefined;
  const { leaders } = timeline.outline;
  const count = firstWhere(leaders.length, (place) => (leaders[place]?.index ?? 0) >= view.eventCount);
  const former = [leaders[count - 1], leaders[count - 2]].find((span) => span !== undefined && span.term < beforeTerm);
  if (former === undefined || former.toUs > view.atUs || view.nodes[former.node]?.term === former.term) {
    return undefined;
  }
  if (!deposals.has(former)) deposals.set(former, explainFall(situation, former));
  return deposals.get(former);
}

/**
 * Compares the fall with the moment before the last action. A node is the cause if the leader worked without it then, if it
 * already had a higher term, if the action put it in reach, and if its term is the one to which the leader moved.
 */
function explainFall(situation: Situation, { node: leader, term, toUs }: LeaderSpan): Deposal | undefined {
  const { timeline, config } = situation;
  const fall = listEventsAt(situation, leader, toUs).find((event) => event.type === 'term-advanced');
  if (fall === undefined) return undefined;
  const after = timeline.viewAfter(timeline.indexAt(toUs));
  const index = timeline.indexAt((findLastAction({ timeline, view: after })?.atUs ?? 0) - 1);
  if (index < timeline.first) return undefined;
  const before = timeline.viewAfter(index);
  const led = findLeader({ config, view: before }, leader);
  if (led?.state !== 'working' || led.term !== term) return undefined;
  const reachedIn = (view: View): readonly NodeId[] =>
    runningAmong(view, view.world.nodes).flatMap(({ id }) => (canTalk(view.world, leader, id) ? [id] : []));
  const stayed = reachedIn(before);
  const returned = reachedIn(after).filter((id) => !stayed.includes(id) && (before.nodes[id]?.term ?? 0) > term);
  const node = [fall.from, ...returned].find(
    (id) => returned.includes(id) && (after.nodes[id]?.term ?? 0) >= fall.term,
  );
  return node === undefined ? undefined : { leader, node, term: fall.term, returned, atUs: toUs };
}

/** The nodes that asked for pre-votes at that moment, and are still in the term that their leader had then. */
export function listHeldBack({ timeline, view }: Situation, leader: NodeId, atUs: number): readonly NodeId[] {
  const spanOf = (id: NodeId) => spanAt(timeline.outline.nodes.get(id) ?? [], atUs);
  const led = spanOf(leader);
  if (led?.role !== 'leader' || led.term !== view.nodes[leader]?.term) return [];
  return view.world.nodes.filter((id) => {
    const span = spanOf(id);
    return span?.role === 'pre-candidate' && span.term === led.term && view.nodes[id]?.term === led.term;
  });
}

/** The nodes that led at that moment, and have since given way to the later term of this leader. */
export function listYielded({ timeline, view }: Situation, leader: NodeId, atUs: number): readonly NodeId[] {
  const term = view.nodes[leader]?.term;
  return view.world.nodes.filter((id) => {
    const spans = timeline.outline.nodes.get(id) ?? [];
    const span = spanAt(spans, atUs);
    const hasMoved = id !== leader && view.nodes[id]?.term === term;
    return hasMoved && span?.role === 'leader' && span.term !== term && spanAt(spans, span.toUs)?.term === term;
  });
}

/** Returns true if the candidate's own timer started its election, and not a transfer or a person. */
export function hasTimedOut(situation: Situation, { id }: NodeView): boolean {
  const { timeline, view, origin } = situation;
  const span = spanAt(timeline.outline.nodes.get(id) ?? [], view.atUs);
  if (span === undefined || origin !== 'simulator' || view.world.manualElections === true) return false;
  return listEventsAt(situation, id, span.fromUs).some(
    (event) => event.type === 'became-candidate' && event.rule === 'election-timeout',
  );
}

/** Returns true if the first entry of the leader's term is a no-op. */
export function hasNoOp({ log, term }: NodeView): boolean {
  return log.get(firstWhere(log.size, (place) => (log.get(place)?.term ?? 0) >= term))?.type === 'no-op';
}

function listEventsAt({ timeline }: Situation, node: NodeId, atUs: number): readonly EventBody[] {
  return timeline
    .slice(timeline.indexAt(atUs - 1) + 1, timeline.indexAt(atUs) + 1)
    .flatMap((timed) => (timed.actor === node && timed.atUs === atUs ? [timed.event] : []));
}
