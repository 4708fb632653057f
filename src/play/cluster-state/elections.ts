import { isVoter, type LogPlace, type NodeId } from '../../core/raft/types.ts';
import { hasStoppedTimers } from '../../core/run/world.ts';
import { entryAt, lastIndexOf, type NodeView, tellsLog } from '../../core/timeline/view/view.ts';
import { canTalk, isRunning, runningAmong } from './network.ts';
import { firstWhere } from '../../core/base/first-where.ts';
import { formQuorum, rulesIn } from '../../core/timeline/view/quorum.ts';
import type { ViewContext } from './view-context.ts';

/** The result of an election that a node would start now, if no voter preferred another candidate or its leader. */
export type Chance =
  /** `votes` names all voters that would grant their vote, the node included. */
  | { readonly type: 'can-win'; readonly votes: readonly NodeId[] }
  /** It reaches a majority, but the logs of `ahead` are more up to date (§5.4.1). */
  | { readonly type: 'log-behind'; readonly ahead: readonly NodeId[] }
  | { readonly type: 'no-majority' }
  /** It does not run, or has no right to campaign. */
  | { readonly type: 'no-candidate' }
  | { readonly type: 'unknown' };

/** With these broken rules, a node can win without reaching a majority. */
const MISCOUNTS: ReadonlySet<string> = new Set(['votes-counted-twice', 'old-votes-counted']);

export function chanceOf(context: ViewContext, id: NodeId): Chance {
  const { view, origin } = context;
  const node = view.nodes[id];
  if (node === undefined || !isRunning(view, node) || !canCampaign(context, node)) return { type: 'no-candidate' };
  if (context.config.sabotages?.some((rule) => MISCOUNTS.has(rule)) === true) return { type: 'unknown' };
  const { configuration } = node;
  const reached = runningAmong(view, view.world.nodes).filter((other) => canTalk(view.world, id, other.id));
  if (!formQuorum(context, configuration, reached)) return { type: 'no-majority' };
  if (origin === 'program' || !reached.every(tellsLog)) return { type: 'unknown' };
  const voters = reached.filter((other) => votesIn(context, node, other));
  const granting = voters.filter((voter) => isUpToDate(context, node, voter));
  return formQuorum(context, configuration, granting)
    ? { type: 'can-win', votes: granting.map((voter) => voter.id) }
    : { type: 'log-behind', ahead: voters.filter((voter) => !granting.includes(voter)).map((voter) => voter.id) };
}

const voteMessages: ReadonlySet<string> = new Set(['request-vote', 'request-vote-reply', 'pre-vote', 'pre-vote-reply']);

/** Returns true for a candidate that has all the answers that it will get, and whose stopped timer starts no new election. */
export function hasGivenUp({ view }: ViewContext, { id, role }: NodeView): boolean {
  if (!hasStoppedTimers(view.world) || (role !== 'candidate' && role !== 'pre-candidate')) return false;
  // Requests and votes leave a node only once they are on its disk.
  const isSaving = ({ term, votedFor, disk }: NodeView): boolean => disk.term !== term || disk.votedFor !== votedFor;
  return (
    !runningAmong(view, view.world.nodes).some(isSaving) &&
    !view.messages.some(
      ({ delivery, from, to, message }) =>
        delivery === 'sent' &&
        view.world.machines[to]?.status !== 'down' &&
        voteMessages.has(message.type) &&
        (from === id || to === id),
    )
  );
}

/** Returns true if the configuration of `candidate` counts the vote of `voter`. */
function votesIn(context: ViewContext, { configuration }: NodeView, { id, diskId }: NodeView): boolean {
  return isVoter(configuration, id) && rulesIn(context.view).isDiskOfMember(configuration.disks?.[id], diskId);
}

/** A removed voter still campaigns until its removal is committed (thesis §4.2.2). */
export function canCampaign(context: ViewContext, node: NodeView): boolean {
  return !node.isRemoved && (votesIn(context, node, node) || mayCampaignAsRemoved(context, node));
}

function mayCampaignAsRemoved(context: ViewContext, node: NodeView): boolean {
  let hasSeenLatest = false;
  for (let index = lastIndexOf(node); index > node.base.index; index -= 1) {
    if (!hasSeenLatest && index <= node.commitIndex) return false;
    const entry = entryAt(node, index);
    if (entry?.type !== 'configuration') continue;
    if (hasSeenLatest) return votesIn(context, { ...node, configuration: entry.configuration }, node);
    hasSeenLatest = true;
  }
  // The configuration before it is the first one, or in the snapshot.
  const isFirstVoter = context.view.world.nodes.indexOf(node.id) < context.config.nodes && node.diskId === undefined;
  return hasSeenLatest && (isFirstVoter || node.base.index > 0);
}

export function endOfLog({ base, log }: NodeView): LogPlace {
  return log.last(base);
}

/** Returns true if `voter` accepts the log of `candidate` (§5.4.1). */
export function isUpToDate(context: ViewContext, candidate: NodeView, voter: NodeView): boolean {
  const [own, other] = [endOfLog(candidate), endOfLog(voter)];
  return rulesIn(context.view).isUpToDate(own.term, own.index, other.term, other.index);
}

/** The nodes that campaign and reach a majority. Others campaign too, but that is no election to wait for. */
export function findCandidates(context: ViewContext): readonly NodeView[] {
  const { view } = context;
  const campaigning = runningAmong(view, view.world.nodes).filter(
    (node) =>
      (node.role === 'candidate' || node.role === 'pre-candidate') &&
      chanceOf(context, node.id).type !== 'no-majority' &&
      !hasGivenUp(context, node),
  );
  const term = Math.max(...campaigning.map((node) => node.term));
  return campaigning.filter((node) => node.term === term);
}

/** Returns true if the first entry of the leader's term is a no-op. */
export function hasNoOp({ log, term }: NodeView): boolean {
  return log.get(firstWhere(log.size, (place) => (log.get(place)?.term ?? 0) >= term))?.type === 'no-op';
}
