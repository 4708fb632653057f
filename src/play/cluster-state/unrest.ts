import type { NodeId } from '../../core/raft/types.ts';
import { firstWhere } from '../../core/base/first-where.ts';
import { chanceOf } from './elections.ts';
import { canPass, runningAmong } from './network.ts';
import { findLastAction } from './recent-actions.ts';
import { hasBrokenRules, type ViewContext } from './view-context.ts';
import { connectPromptly, timesOf } from './timing.ts';

/** Leaders come and go, because nodes that cannot win keep starting elections. Pre-vote prevents that (thesis §9.6). */
export interface Unrest {
  readonly type: 'unrest';
  readonly disruptors: readonly NodeId[];
}

/** So many elections within so many election timeouts, and without a new fault, are no accident. */
const MIN_ELECTIONS = 3;
const WINDOW_TIMEOUTS = 20;

export function findUnrest(context: ViewContext): Unrest | undefined {
  const { view, config, nowUs, origin } = context;
  if (origin !== 'simulator' || config.preVote === true || hasBrokenRules(context)) return undefined;
  const windowUs = WINDOW_TIMEOUTS * timesOf(context, view.leaderChanges.at(-1)?.leader ?? '').maxMs * 1_000;
  const sinceUs = Math.max(nowUs - windowUs, findLastAction(context)?.atUs ?? 0);
  const recent = view.leaderChanges.filter(({ electedUs }) => electedUs > sinceUs);
  if (recent.length < MIN_ELECTIONS) return undefined;
  const nodes = runningAmong(view, view.world.nodes);
  const isPrompt = connectPromptly(context, nodes);
  const links = nodes.flatMap((one) => nodes.map((other) => [one.id, other.id] as const));
  // Slow or lossy links cause elections too, and pre-vote does not end those.
  const isUnsteady = ([from, to]: readonly [NodeId, NodeId]): boolean =>
    canPass(view.world, from, to) && canPass(view.world, to, from) && !isPrompt(from, to);
  if (links.some(isUnsteady)) return undefined;
  const disruptors = nodes
    .map(({ id }) => id)
    .filter(
      (id) =>
        chanceOf(context, id).type !== 'no-candidate' &&
        recent.some(({ leader }) => !canPass(view.world, leader, id)) &&
        links.some(([from, to]) => from === id && to !== id && canPass(view.world, from, to)) &&
        hasCampaigned(context, id, recent[0]?.electedUs ?? sinceUs),
    );
  return disruptors.length === 0 ? undefined : { type: 'unrest', disruptors };
}

function hasCampaigned({ timeline, nowUs }: ViewContext, id: NodeId, sinceUs: number): boolean {
  const spans = timeline.outline.nodes.get(id) ?? [];
  const first = firstWhere(spans.length, (place) => (spans[place]?.fromUs ?? 0) > sinceUs);
  return spans.slice(first).some(({ role, fromUs }) => role === 'candidate' && fromUs <= nowUs);
}
