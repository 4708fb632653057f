import { planMove } from '../../cluster/commands/plan-move.ts';
import { listNodeStates, planSeveral } from '../../cluster/commands/several-nodes.ts';
import { isSentOnce } from '../../kv/command.ts';
import type { MembershipChange } from '../../raft/membership-change.ts';
import { planCutsOfNewNodes } from '../../timeline/run/region-actions.ts';
import type { Action } from '../../timeline/run/action.ts';
import { cannotStart, unknownNode } from '../../timeline/input/validate-action.ts';
import { nextNode } from '../../timeline/run/world.ts';
import { leaderOf } from '../../timeline/view/selectors.ts';
import type { View } from '../../timeline/view/view.ts';
import { parseScenarioCommand, type ScenarioLine } from './scenario-line.ts';

/** The actions of `deliver all` are known only one by one. */
export type Planned = readonly Action[] | { readonly type: 'deliver-all' } | { readonly error: string };

/** The actions that a line means in this state of the cluster. A request gets `requestId`. */
export function planActions(line: ScenarioLine, view: View, requestId: string): Planned {
  if (line.type === 'command') return planCommand(line, view, requestId);
  if (line.type === 'action') {
    const { action } = line;
    const { nodes } = view.world;
    const error = action.type === 'start-node' ? cannotStart(action.node, nodes) : unknownNode(action, nodes);
    return error === undefined ? [action] : { error };
  }
  return line.type === 'wait' && line.ms > 0 && view.world.byHand === true ? [{ type: 'wait', forMs: line.ms }] : [];
}

/** `follower` means the first running node that does not lead. */
function planCommand(
  { client, command }: Extract<ScenarioLine, { readonly type: 'command' }>,
  view: View,
  requestId: string,
): Planned {
  const leader = leaderOf(view);
  const follower = view.world.nodes.find((id) => id !== leader && view.world.machines[id]?.status === 'up');
  const wanted = parseScenarioCommand(command, view.world.nodes, leader, follower, view.world);
  if ('error' in wanted || wanted.type === 'deliver-all') return wanted;
  if (wanted.type === 'message' || wanted.type === 'resend') {
    const planned = planMove(wanted, view);
    return 'error' in planned ? planned : [planned.action];
  }
  if (wanted.type === 'action') return [wanted.action];
  if (wanted.type === 'several-nodes') return planSeveral(wanted, listNodeStates(view.world));
  if (wanted.type === 'operation') {
    const { operation } = wanted;
    // By hand, the line means the same as in the write box.
    const node = view.world.byHand === true && isSentOnce(operation) ? (operation.node ?? leader) : undefined;
    return [{ type: 'request', client, requestId, operation: node === undefined ? operation : { ...operation, node } }];
  }
  if (wanted.type === 'transfer') return [{ type: 'transfer', from: leader ?? 'n1', to: wanted.to }];
  if (wanted.type === 'membership') return planChange(wanted.change, view);
  const type = wanted.voter ? 'add-voter' : 'add-learner';
  return planChange({ type, node: wanted.node ?? nextNode(view.world), ...(wanted.force && { force: true }) }, view);
}

/** Starts the nodes that do not exist yet first. */
function planChange(change: MembershipChange, view: View): readonly Action[] {
  const named = change.type === 'set-voters' ? change.voters : 'node' in change ? [change.node] : [];
  const starts = named
    .filter((node) => !view.world.nodes.includes(node))
    .map((node): Action => ({ type: 'start-node', node }));
  return [
    ...starts,
    ...planCutsOfNewNodes(view.world, starts),
    { type: 'change-membership', from: leaderOf(view) ?? 'n1', change },
  ];
}
