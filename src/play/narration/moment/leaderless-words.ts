import { capitalize } from '../../../core/base/text.ts';
import { findCandidates, hasGivenUp } from '../../cluster-state/elections.ts';
import { findLeader } from '../../cluster-state/leaders.ts';
import { runningAmong } from '../../cluster-state/network.ts';
import { findLastAction } from '../../cluster-state/recent-actions.ts';
import type { ViewContext } from '../../cluster-state/view-context.ts';
import { isUnseen } from '../../cluster-state/unseen.ts';
import { nodesOf } from '../../../core/timeline/view/selectors.ts';
import { nameNodes, verbFor } from '../names/node-names.ts';
import { NO_CAMPAIGN } from '../words/action-effects.ts';
import { explainRefusals } from '../words/election-words.ts';
import { cite } from '../words/rules.ts';
import type { Line, Now } from '../words/wording.ts';
import { tellUnknownRoles } from '../names/unknown-roles.ts';
import { isSilentLeader } from '../../../core/timeline/view/outside-faults.ts';

/** The caption while no leader has a majority, and no election has news. */
export function tellLeaderless(context: Now): Line {
  const { view, leaders, name } = context;
  const candidates = findCandidates(context);
  if (candidates.length > 0) {
    const names = candidates.map(({ id }) => name(id));
    const refusals = candidates.flatMap((node) => explainRefusals(context, node));
    return {
      text: `${nameNodes(names)} ${verbFor(names, 'waits', 'wait')} for votes.`,
      why: [...refusals, ...cite(context, 'majority')],
    };
  }
  const untold = tellUnknownRoles(view);
  if (untold !== undefined) return { text: untold, why: [] };
  const isManual = view.world.manualElections === true;
  const next = isManual ? 'so the nodes wait for you to start an election' : 'so the nodes wait for a timer to run out';
  const why = isManual
    ? [
        'The election timers are stopped. Click a node, and choose Start election.',
        ...cite(context, 'election-timeout'),
      ]
    : cite(context, 'election-timeout');
  const term = Math.max(...nodesOf(view).map((node) => node.term));
  const losers = runningAmong(view, view.world.nodes).filter((node) => node.term === term && hasGivenUp(context, node));
  if (losers.length > 0 && view.leaderChanges.at(-1)?.term !== term) {
    return {
      text: `${capitalize(nameNodes(losers.map(({ id }) => id)))} got too few votes, ${next}.`,
      why: [...losers.flatMap((node) => explainRefusals(context, node)), ...why],
    };
  }
  // The page can attach to a real cluster after its election, and a file can begin after one.
  const named = nodesOf(view).find((one) => one.term === term && isUnseen(context, one.leader ?? ''))?.leader;
  const former = view.leaderChanges.at(-1)?.leader ?? leaders[0]?.id ?? named;
  const lastAction = leaders.length === 0 ? findLastAction(context) : undefined;
  // Revive all starts the nodes one by one at the same moment, so the former leader can be the next.
  const isReviving =
    lastAction?.action.type === 'revive' &&
    lastAction.atUs === context.nowUs &&
    former !== undefined &&
    view.world.machines[former]?.status === 'down' &&
    !isUnseen(context, former);
  if (isReviving || (former === undefined && nodesOf(view).some((node) => node.term > 0))) {
    return { text: `No node leads, ${next}.`, why };
  }
  if (former === undefined || lastAction?.action.type === 'power-return') {
    return {
      text: isManual ? NO_CAMPAIGN : 'The first node whose timer runs out asks for votes.',
      why,
      holds: () => !isManual,
    };
  }
  const status = view.world.machines[former]?.status;
  if (isUnseen(context, former) || isSilentLeader(view, former)) {
    return { text: `The leader ${name(former)} has stopped answering.`, why };
  }
  if (status !== 'up') {
    const holds = (later: ViewContext): boolean =>
      !isManual &&
      later.view.world.machines[former]?.status === status &&
      later.view.leaderChanges.at(-1)?.leader === former;
    const effect = isManual ? next : 'so its heartbeats have stopped';
    return { text: `The leader ${name(former)} is ${status ?? 'gone'}, ${effect}.`, why, holds };
  }
  switch (leaders.find(({ id }) => id === former)?.state) {
    case 'stuck':
      return {
        text: `The leader ${name(former)} gets no answer from a majority any more.`,
        why,
        holds: (later) => findLeader(later, former)?.state === 'stuck',
      };
    case 'outvoted':
      return {
        text: `Too many nodes are in a later term than the leader ${former}, so they reject its entries.`,
        why: cite(context, 'higher-term'),
      };
    default:
      return { text: `${former} has stopped leading, ${next}.`, why };
  }
}
