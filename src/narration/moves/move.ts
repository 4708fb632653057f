import type { Entry, NodeId } from '../../raft/types.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import type { Action } from '../../timeline/run/action.ts';
import type { View } from '../../timeline/view/view.ts';
import { decide } from '../decisions/decide.ts';
import type { Decision, Verdict } from '../decisions/decision.ts';
import { type Turn, turnAt } from '../decisions/turns.ts';
import type { Narrated } from '../narrated.ts';

type Shown = Pick<Narrated, 'timeline' | 'view'>;

/** The last move by hand, as far as it has happened in a view. */
export interface Move {
  /** The index of its first event. */
  readonly index: number;
  readonly before: View;
  readonly events: readonly TimelineEvent[];
  readonly actions: readonly Action[];
  /** The decision that matters most. */
  readonly decision: Decision | undefined;
}

const moves = new WeakMap<View, Move>();

/** Undefined on the running clock. */
export function readMove({ timeline, view }: Shown): Move | undefined {
  if (view.move === undefined) return undefined;
  if (moves.has(view)) return moves.get(view);
  const index = Math.max(view.move.index, timeline.first);
  const events = timeline.slice(index, view.eventCount);
  const turn = findMainTurn({ timeline, view });
  const move = {
    index,
    before: timeline.viewAfter(index - 1),
    events,
    actions: events.flatMap(({ event }) => (event.type === 'action' ? event.action : [])),
    decision: turn && decide(timeline, turn, { origin: 'simulator' }),
  };
  moves.set(view, move);
  return move;
}

/** By the first event of a turn. The page asks after each delivery of a _Deliver all_, which can have hundreds. */
const weights = new WeakMap<TimelineEvent, { readonly rank: number; readonly term: number | undefined }>();

/** The latest turn of the highest rank in the last move, of one node or of any. */
export function findMainTurn({ timeline, view }: Shown, node?: NodeId): Turn | undefined {
  let best: { readonly turn?: Turn; readonly rank: number } = { rank: 1 };
  for (let index = Math.max(view.move?.index ?? Infinity, timeline.first); index < view.eventCount;) {
    const [first, turn] = [timeline.at(index), turnAt(timeline, index)];
    index = turn?.to ?? index + 1;
    if (first === undefined || turn === undefined || turn.node !== (node ?? turn.node)) continue;
    let weight = weights.get(first);
    if (weight === undefined) {
      const decision = decide(timeline, turn, { origin: 'simulator' });
      weight = { rank: rankDecision(decision), term: decision.after.nodes[turn.node]?.term };
      weights.set(first, weight);
    }
    // A later term of the same move has made the decision obsolete.
    const rank = weight.term === view.nodes[turn.node]?.term ? weight.rank : Math.min(weight.rank, 1);
    if (rank >= best.rank) best = { turn, rank };
  }
  return best.turn;
}

const ranks: Readonly<Partial<Record<Verdict, number>>> = {
  halts: 12,
  'replaces-entries': 10,
  wins: 7,
  'installs-snapshot': 6,
  'refuses-vote': 5,
  'refuses-pre-vote': 5,
  'starts-election': 4,
  'starts-pre-vote': 4,
  'lacks-votes': 4,
  'does-not-commit': 4,
  'accepts-entries': 3,
  'appends-command': 3,
  commits: 3,
  'learns-nothing': 1,
};

/** 0 for a turn that only finishes an earlier decision, or has none. */
function rankDecision(decision: Decision): number {
  const { turn, verdict, input, deciding, before, after } = decision;
  const leads = before.nodes[turn.node]?.role === 'leader';
  if (verdict === 'commits' && deciding?.kind !== 'leader-commit') {
    if (findRepeated(decision) !== undefined) return 11;
    if (findInherited(decision) !== undefined) return 9;
    return listCommitted(decision).some(({ type }) => type !== 'no-op') ? 8 : 6;
  }
  if (verdict === 'halts' || verdict === 'wins' || verdict === 'replaces-entries') return ranks[verdict] ?? 0;
  if (leads && after.nodes[turn.node]?.role !== 'leader') return 6;
  if (input.type === 'disk' || (input.type === 'other' && verdict === 'other-input')) return 0;
  return deciding?.kind === 'own-term' ? 8 : (ranks[verdict] ?? 2);
}

/** The entries that a node has had before a turn, and commits in it. */
export function listCommitted({ turn, before, after }: Decision): readonly Entry[] {
  const [was, is] = [before.nodes[turn.node], after.nodes[turn.node]];
  if (was === undefined || is === undefined) return [];
  return was.log.slice(Math.max(0, was.commitIndex - was.base.index), is.commitIndex - was.base.index).toArray();
}

/** The last command of an earlier term that a leader is the first to commit (§5.4.2). */
export function findInherited(decision: Decision): Entry | undefined {
  const { nodes, committed } = decision.before;
  const [ownTerm, known] = [nodes[decision.turn.node]?.term ?? 0, committed.at(-1)?.to ?? 0];
  return listCommitted(decision)
    .filter(({ type, index, term }) => type === 'command' && term < ownTerm && index > known)
    .at(-1);
}

/** An entry that changes nothing, because an earlier one had the same request (§8). */
export function findRepeated({ events, before }: Decision): Entry | undefined {
  return events
    .flatMap(({ event }) => (event.type === 'applied' && event.isDuplicate ? event.entry : []))
    .find(({ index }) => index > (before.committed.at(-1)?.to ?? 0));
}
