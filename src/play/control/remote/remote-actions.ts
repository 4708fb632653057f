import { NOT_BY_HAND } from '../../../core/run-input/not-by-hand.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { type Action, isProcessAction, movedBy, startsWithCuts, withoutMoved } from '../../../core/run/action.ts';
import { CLIENTS } from '../../../core/run/links.ts';
import type { World } from '../../../core/run/world.ts';
import { ClusterError } from '../cluster-error.ts';
import { createNonce, NO_CUTS_AT_START, type UnsupportedCommands } from '../../../adapter/protocol/attach-protocol.ts';
import type { HostedLink } from './hosted-link.ts';
import type { RemoteMember } from './remote-member.ts';
import type { RemoteNodes } from './remote-nodes.ts';
import type { CommandTag } from '../../../core/timeline/events/command-tag.ts';

export const CANNOT_BE_REPLACED = 'A real cluster cannot be reset or replaced by a run. Detach first.';
const MACHINES_ARE_FIXED = 'The disks, clocks and speeds of real machines cannot be changed from here.';

/** Why a real cluster cannot do that action at any time, or undefined. */
export function unsupportedReason(action: Action, unsupported: UnsupportedCommands): string | undefined {
  const { others = {} } = unsupported;
  const name = partsOf(action).find((part) => others[part] !== undefined);
  return name === undefined ? unsupportedKind(action, unsupported) : others[name];
}

/** The names that tell what the action does. */
function partsOf(action: Action): readonly string[] {
  if (action.type === 'change-membership') return [action.type, action.change.type];
  if (action.type === 'request') return [action.type, action.operation.type];
  return action.type === 'set-links' ? [action.type, ...Object.keys(action.quality)] : [action.type];
}

function unsupportedKind(action: Action, unsupported: UnsupportedCommands): string | undefined {
  if (isProcessAction(action)) return unsupported.processes;
  if (action.type === 'set-regions' || 'region' in action) {
    return 'A real cluster has no simulated regions. Set the latency of its links instead.';
  }
  if ('links' in action && action.links?.some(({ from, to }) => from === CLIENTS || to === CLIENTS) === true) {
    return 'Only the links between the nodes of a real cluster can be cut, not those of its clients.';
  }
  switch (action.type) {
    case 'start-node':
      return unsupported.starts ?? (startsWithCuts(action) ? NO_CUTS_AT_START : undefined);
    case 'cut':
    case 'heal':
    case 'isolate':
    case 'split':
    case 'set-links':
      return unsupported.links;
    case 'time-out-now':
    case 'transfer':
    case 'snapshot':
    case 'change-membership':
    case 'request':
    case 'set-load':
      return undefined;
    case 'clog':
    case 'flap':
      return (
        unsupported.links ?? 'The links of a real cluster cannot clog or flap. Cut them or slow them down instead.'
      );
    case 'set-by-hand':
    case 'deliver':
    case 'drop-waiting':
    case 'heartbeat':
    case 'resend':
    case 'wait':
      return NOT_BY_HAND.real;
    case 'set-elections':
      return 'The election timers of real nodes cannot be stopped.';
    case 'set-timing':
      return 'Real nodes read their timeouts from their configuration when they start.';
    case 'change-message':
      return 'Single messages of a real cluster cannot be changed. Cut or slow down the link instead.';
    default:
      return MACHINES_ARE_FIXED;
  }
}

/** The ways to a node that need no running process. */
interface Shortcuts {
  readonly hosted?: HostedLink | undefined;
  readonly member?: () => RemoteMember | undefined;
}

/** Sends actions to the real nodes that can do them. */
export class RemoteActionDispatcher {
  readonly #nodes: RemoteNodes;
  readonly #shortcuts: Shortcuts;

  constructor(nodes: RemoteNodes, shortcuts: Shortcuts = {}) {
    this.#nodes = nodes;
    this.#shortcuts = shortcuts;
  }

  /** Resolves when the action is done and the page shows it. Rejects with a {@link ClusterError}. */
  async act(
    action: Exclude<Action, { readonly type: 'request' | 'set-load' }>,
    commandId: string = createNonce(),
    isUndo = false,
  ): Promise<void> {
    const moved = movedBy(action);
    const command: CommandTag = {
      id: commandId,
      action: withoutMoved(action),
      ...(moved && { moved }),
      ...(isUndo && { isUndo }),
    };
    if (isProcessAction(action) || action.type === 'start-node') return this.#controlProcess(action, command);
    switch (action.type) {
      case 'time-out-now':
      case 'snapshot':
        return this.#execute(action.node, action, command);
      case 'transfer':
      case 'change-membership':
        return this.#execute(action.from, action, command);
      case 'cut':
      case 'heal':
      case 'isolate':
      case 'split':
        return this.#nodes.changeCuts(command, (node, part) => this.#execute(node, part, command));
      case 'set-links':
        return this.#setLinks(action, command);
      default:
        throw new ClusterError(MACHINES_ARE_FIXED);
    }
  }

  /** A process passes an action on to a tab. It also tells the tab the disks of new members. */
  async #execute(node: NodeId, action: Action, command: CommandTag): Promise<void> {
    if (!this.#nodes.isInTab(node)) return this.#nodes.execute(node, action, command);
    const member = this.#shortcuts.member?.();
    if (member?.node === node && action.type !== 'change-membership') return member.act(action, command);
    const through = this.#nodes.findRelay(node);
    if (through === undefined) {
      throw new ClusterError(`${node} runs in a tab, and no process is connected that could pass this on.`);
    }
    return this.#nodes.execute(through, action, command);
  }

  /** Any node passes the action to the supervisor. A node other than the target survives to answer. */
  async #controlProcess(action: Extract<Action, { readonly node: NodeId }>, command: CommandTag): Promise<void> {
    if (isProcessAction(action)) {
      if (action.type === 'resume') this.#nodes.sendHeldCuts(action.node);
      // The tab or the machine reports the result.
      if (this.#nodes.isInTab(action.node)) return this.#execute(action.node, action, command);
      if ((await this.#shortcuts.hosted?.control(action, command)) === true) return;
    }
    const through = this.#nodes.findConnected(action.node);
    if (through === undefined) {
      throw new ClusterError('No node is connected that could pass this on to the supervisor of the processes.');
    }
    try {
      await this.#nodes.execute(through, action, command);
    } catch (error) {
      // The last node cannot confirm that it was killed.
      if (action.type !== 'kill' || through !== action.node || this.#nodes.isConnected(through)) throw error;
    }
    // A process that starts announces itself.
    if (action.type !== 'revive' && action.type !== 'restart') this.#nodes.recordAction(action, undefined, command);
  }

  async #setLinks(action: Extract<Action, { readonly type: 'set-links' }>, command: CommandTag): Promise<void> {
    const { links, quality } = action;
    const world = this.#world();
    const running = world.nodes.filter((id) => world.machines[id]?.status !== 'down');
    const forAll = (from: NodeId): Action =>
      this.#nodes.isInTab(from)
        ? { ...action, links: world.nodes.flatMap((to) => (to === from ? [] : [{ from, to }])) }
        : action;
    if (links === undefined) await Promise.all(running.map((node) => this.#execute(node, forAll(node), command)));
    else {
      // The sender of a link carries out its faults.
      const senders = [...new Set(links.map(({ from }) => from))];
      await Promise.all(
        senders.map(async (sender) => {
          const own = { type: 'set-links', links: links.filter(({ from }) => from === sender), quality } as const;
          if (running.includes(sender)) await this.#execute(sender, own, command);
          else this.#nodes.recordAction(own, undefined, command);
        }),
      );
    }
  }

  #world(): World {
    const { world } = this.#nodes;
    if (world === undefined) throw new ClusterError('No node has introduced its cluster yet.');
    return world;
  }
}
