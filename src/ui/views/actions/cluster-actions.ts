import { programLimitOf } from '../../../exam/browser/program-limits.ts';
import type { ClockStatus } from '../../../play/control/clock-status.ts';
import { READ_ONLY } from '../../../play/control/cluster-error.ts';
import type { RealTime } from '../../../play/control/real-status.ts';
import { unsupportedReason } from '../../../play/control/remote/remote-actions.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { type Action, isProcessAction } from '../../../core/run/action.ts';
import { validateAction } from '../../../core/run-input/validate-action.ts';
import { isSurelyRemoved } from '../../../core/timeline/view/removed-nodes.ts';
import { leaderOf } from '../../../core/timeline/view/selectors.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { orderSides } from '../side-order.ts';

export interface ActionItem {
  readonly type: 'item';
  readonly label: string;
  readonly action: Action;
  /** Further actions of the same step. */
  readonly followUps?: readonly Action[];
  /** The key that performs the action while the node has the focus. */
  readonly key?: string;
  /** Why the action would change nothing. */
  readonly reason: string | undefined;
  /** The risk of the action, as a sentence. */
  readonly risk?: string;
  /** True if the cluster is in that state now. */
  readonly isPresent?: boolean;
}

export interface ActionSubmenu {
  readonly type: 'submenu';
  readonly label: string;
  readonly items: readonly ActionItem[];
}

/** A line separates the groups. */
export type ActionGroups = readonly (readonly (ActionItem | ActionSubmenu)[])[];

export function actionItem(view: View, label: string, action: Action, key?: string): ActionItem {
  const change = validateAction(view.world, action, view);
  const reason = change.possible ? undefined : change.reason;
  return { type: 'item', label, action, reason, ...(key === undefined ? {} : { key }) };
}

export function clusterActions(view: View): readonly ActionItem[] {
  const heal = actionItem(view, 'Heal all cuts', { type: 'heal', links: undefined });
  const reason = heal.reason && `${heal.reason} Network… changes the loss and latency of links.`;
  return [
    actionItem(view, 'Split in two', { type: 'split', groups: orderSides(view.world.nodes, halves(view)) }),
    { ...heal, reason },
  ];
}

/**
 * Splits the ring into two groups of neighbours: the leader on the side without a majority, so that both sides show something. That
 * side is smaller if the other one needs more nodes for a running majority.
 */
export function halves(view: View): readonly (readonly NodeId[])[] {
  const { nodes, machines } = view.world;
  const start = Math.max(0, nodes.indexOf(leaderOf(view) ?? ''));
  const running = nodes.filter((node) => machines[node]?.status === 'up');
  const arcs: (readonly NodeId[])[] = [];
  for (let size = Math.max(1, Math.floor((nodes.length - 1) / 2)); size > 0; size -= 1) {
    for (let first = start; first > start - size; first -= 1) {
      arcs.push([...nodes.slice(first), ...nodes].slice(0, size));
    }
  }
  const leavesMajority = (arc: readonly NodeId[]): boolean =>
    2 * running.filter((node) => !arc.includes(node)).length > nodes.length;
  const minority = new Set(arcs.find(leavesMajority) ?? arcs[0]);
  return [nodes.filter((node) => minority.has(node)), nodes.filter((node) => !minority.has(node))];
}

/** Revives the first node that can start again. Undefined if no node is down. */
export function reviveItem(view: View, limits: Limits): ActionItem | undefined {
  const down = view.world.nodes.filter((id) => view.world.machines[id]?.status === 'down');
  const items = down.map((node) => actionItem(view, `Revive ${node}`, { type: 'revive', node }));
  const limited = withLimits(items, limits);
  return limited.find(({ reason }) => reason === undefined) ?? limited[0];
}

/** Lists the nodes that are down, and that this page can start. It leaves out removed nodes, because they would depose the leader. */
export function listRevivable(view: View, limits: Limits): readonly NodeId[] {
  const { nodes, machines } = view.world;
  // The limits of a real cluster name its removed nodes.
  const isRemoved = (id: NodeId): boolean => limits.real === undefined && isSurelyRemoved(view, id);
  const down = nodes.filter((id) => machines[id]?.status === 'down' && !isRemoved(id));
  return down.filter((node) => limitOf({ type: 'revive', node }, limits) === undefined);
}

export function canReviveSeveral(view: View, limits: Limits): boolean {
  return listRevivable(view, limits).length > 1;
}

/** A cluster that the page shows in place of its own. It supports only some actions, or none. */
export type Limits = Pick<ClockStatus, 'real' | 'file' | 'program'>;

/** Replaces the reason of each action that the shown cluster does not support. */
export function withLimits<Item extends ActionItem | ActionSubmenu>(
  items: readonly Item[],
  limits: Limits,
): readonly Item[] {
  if ((limits.real ?? limits.file ?? limits.program) === undefined) return items;
  return items.map((item) => {
    if (item.type === 'submenu') return { ...item, items: withLimits(item.items, limits) };
    const reason = limitOf(item.action, limits);
    // This page does not know the state of a real machine.
    return reason === undefined ? item : { ...item, reason, isPresent: false };
  });
}

/** Why the shown cluster does not support the action, or undefined. */
export function limitOf(action: Action, { real, file, program }: Limits): string | undefined {
  if (real !== undefined) return unsupportedReason(action, real.unsupported) ?? reasonOfNodes(action, real);
  return file === undefined ? program && programLimitOf(action) : READ_ONLY;
}

/** Why the action is impossible for one of its nodes, or undefined. */
function reasonOfNodes(action: Action, real: RealTime): string | undefined {
  const { nodes } = real;
  const isChanged = changedBy(action);
  const changed = nodes.filter(({ id }) => isChanged(id));
  const removed = action.type === 'revive' && changed.find(({ isRemoved }) => isRemoved);
  if (removed) return `${removed.id} was removed for good. Add a new node instead.`;
  const absence = isProcessAction(action) ? describeAbsence(action.node, real) : undefined;
  if (absence !== undefined) return absence;
  const other = changed.find(({ isRemoved, isStartedElsewhere }) => isStartedElsewhere && isRemoved !== true);
  return other && `Another program has started ${other.id}. Its process and its links cannot be changed from here.`;
}

/** Undefined unless the device of the node is out of reach, so that nothing there can start or stop it. */
function describeAbsence(node: NodeId, { nodes, hosted, member }: RealTime): string | undefined {
  const device = hosted?.devices[node];
  if (device?.kind === 'machine') {
    return device.isReachable ? undefined : `${device.name} is unreachable, so ${node} cannot be changed from here.`;
  }
  const found = nodes.find(({ id }) => id === node);
  const isClosedTab =
    found?.isConnected === false &&
    found.address === undefined &&
    found.facts === undefined &&
    found.isRemoved !== true;
  return isClosedTab && node !== member ? `The tab of ${node} is closed or asleep. Open it again.` : undefined;
}

/** Tells of which nodes the action changes the process or a link. */
function changedBy(action: Action): (node: NodeId) => boolean {
  if (isProcessAction(action)) return (node) => node === action.node;
  switch (action.type) {
    case 'cut':
    case 'set-links':
      return (node) => action.links?.some(({ from, to }) => from === node || to === node) ?? true;
    case 'isolate':
    case 'split':
      return () => true;
    default:
      return () => false;
  }
}
