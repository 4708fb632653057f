import { safeParse } from 'valibot';
import { checkOperation } from '../kv/limits.ts';
import { isVoter, type NodeId } from '../raft/types.ts';
import type { MembershipChange, RefusedChange } from '../raft/membership-change.ts';
import { nodesIn } from '../raft/named-nodes.ts';
import { type Action, type DirectedLink, movedBy } from '../run/action.ts';
import { describeBlockedMove } from '../run/region-actions.ts';
import { describeUnknownRegion, type Regions, tableOf } from '../regions/regions.ts';
import { CLIENTS } from '../run/links.ts';
import { loadRate, MAX_LOAD_RATE } from '../run/load.ts';
import { actionSchema, describeSchemaError, MAX_NODES } from '../run/run-schema.ts';
import { isInFlight } from '../timeline/view/fold-messages.ts';
import { listedLinks } from '../timeline/describe/words.ts';
import { refusalSentence } from '../timeline/describe/describe-membership.ts';
import { hasOtherDisk, missingVotes } from '../timeline/view/membership.ts';
import type { View } from '../timeline/view/view.ts';
import { changeWorld, type World } from '../run/world.ts';
import { countOf, listed } from '../base/text.ts';
import { MAX_REQUEST_ID_LENGTH } from '../kv/client-message.ts';
import { isWaiting } from '../run/waiting.ts';
import { findMembershipRefusal } from './membership-refusal.ts';
import { cannotAddMessages, cannotDeliver, cannotDropAll, cannotResend } from './moves.ts';
import { NOT_BY_HAND } from './not-by-hand.ts';

/** Describes what is wrong with an action regardless of the cluster, in one sentence; undefined if it is valid. */
function findShapeError(action: unknown): string | undefined {
  const parsed = safeParse(actionSchema, action);
  return parsed.success ? findContentError(parsed.output) : describeSchemaError(parsed.issues, 'The action');
}

export function isAction(value: unknown): value is Action {
  return findShapeError(value) === undefined;
}

/** Checks what the schema cannot: links to itself, duplicate nodes, and the limits of keys and values. */
export function findContentError(action: Action): string | undefined {
  if (action.type === 'request') return checkOperation(action.operation);
  if (action.type === 'set-load' && action.load !== undefined && loadRate(action.load) > MAX_LOAD_RATE) {
    return `A load may have at most ${countOf(MAX_LOAD_RATE)} requests a second.`;
  }
  if (action.type === 'transfer' && action.from === action.to) {
    return `${action.to} cannot transfer leadership to itself.`;
  }
  if (action.type === 'swap-disks' && action.node === action.with) return `${action.node} has its own disk.`;
  if (action.type === 'damage-disk' && action.damage.type === 'lose-entries' && action.damage.from > action.damage.to) {
    return `There are no entries from ${action.damage.from} to ${action.damage.to}.`;
  }
  const own = linksOf(action).find(({ from, to }) => from === to);
  if (own !== undefined) return `${own.from} has no link to itself.`;
  if (action.type === 'change-membership') return findChangeError(action.change);
  if (action.type !== 'split') return undefined;
  const twice = action.groups.map(firstTwice).find((node) => node !== undefined);
  return twice === undefined ? undefined : `${twice} appears twice in one group.`;
}

function findChangeError(change: MembershipChange): string | undefined {
  if (change.type !== 'set-voters') return undefined;
  if (change.voters.length === 0) return 'No voter would be left.';
  const twice = firstTwice(change.voters);
  return twice === undefined ? undefined : `${twice} appears twice among the voters.`;
}

function firstTwice(names: readonly NodeId[]): NodeId | undefined {
  return names.find((name, position) => names.indexOf(name) !== position);
}

/** Names the first node of an action that the cluster does not have, as a sentence. */
export function unknownNode(action: Action, nodes: readonly NodeId[]): string | undefined {
  const named = [...nodesOf(action), ...(movedBy(action) ?? [])];
  const stranger = named.find((node) => node !== CLIENTS && !nodes.includes(node));
  return stranger === undefined ? undefined : `${stranger} is not a node of this cluster: it has ${rangeOf(nodes)}.`;
}

/** The reason why nothing can move to that region, as a sentence; undefined if the table has it. */
export function cannotMoveTo(regions: Regions | undefined, region: string): string | undefined {
  if (regions === undefined) return 'This cluster has no regions: place it in regions first.';
  const table = tableOf(regions);
  return table.regions.includes(region) ? undefined : describeUnknownRegion(table, region);
}

/** The reason why a node cannot be started, as a sentence; undefined if it can. */
export function cannotStart(node: NodeId, nodes: readonly NodeId[]): string | undefined {
  if (nodes.includes(node)) return `There is a node ${node} already.`;
  return nodes.length < MAX_NODES ? undefined : `There are ${MAX_NODES} nodes, which is the most.`;
}

function nodesOf(action: Action): readonly NodeId[] {
  switch (action.type) {
    case 'start-node':
      // The new node is not there yet.
      return action.cutFrom ?? [];
    case 'change-message':
    case 'deliver':
      // Clients are no nodes.
      return [];
    case 'swap-disks':
      return [action.node, action.with];
    case 'transfer':
      return [action.from, action.to];
    case 'change-membership':
      return [action.from, ...nodesIn(action.change)];
    case 'split':
      return action.groups.flat();
    case 'request':
      return [action.operation.node ?? [], action.to ?? []].flat();
    case 'resend':
      return action.to === undefined ? [] : [action.to];
    case 'move':
      return [action.actor];
    case 'set-regions':
      return Object.keys(action.regions?.nodes ?? {});
    case 'set-load':
    case 'set-elections':
    case 'set-by-hand':
    case 'drop-waiting':
    case 'wait':
      return [];
    default:
      if ('node' in action) return [action.node];
      if ('nodes' in action) return action.nodes ?? [];
      if ('links' in action) return linksOf(action).flatMap(({ from, to }) => [from, to]);
      // A script can leave out `nodes` or `links`, which means all.
      action satisfies never;
      return [];
  }
}

function linksOf(action: Action): readonly DirectedLink[] {
  return 'links' in action ? (action.links ?? []) : [];
}

function rangeOf(nodes: readonly NodeId[]): string {
  const isWhole = nodes.length > 2 && nodes.every((node, place) => node === `n${place + 1}`);
  return isWhole ? `${nodes[0]} to ${nodes.at(-1)}` : listed(nodes);
}

export type Availability = { readonly possible: true } | { readonly possible: false; readonly reason: string };

/**
 * Checks whether an action is possible and would change anything. `reason` is one sentence. With `view` it also checks the state
 * of the nodes, such as who leads, and the outages of regions. `nowUs` is the moment of the action, which can be after the view's.
 */
export function validateAction(world: World, action: Action, view?: View, nowUs = view?.atUs ?? 0): Availability {
  const reason =
    findShapeError(action) ??
    unknownNode(action, world.nodes) ??
    (view && cannotAddMessages(view, action)) ??
    reasonAgainst(world, action, view, nowUs);
  return reason === undefined ? { possible: true } : { possible: false, reason };
}

function reasonAgainst(world: World, action: Action, view: View | undefined, nowUs: number): string | undefined {
  switch (action.type) {
    case 'request':
      return undefined;
    case 'set-service':
      return 'Only the exam can hold a service.';
    case 'time-out-now':
      return cannotTimeOut(world, action.node, view);
    case 'transfer':
      return cannotTransfer(world, action, view);
    case 'snapshot':
      return cannotSnapshot(world, action.node, view);
    case 'start-node':
      return cannotStart(action.node, world.nodes);
    case 'change-membership':
      return cannotChange(world, action, view);
    case 'change-message':
      return view && (wrongEnds(view, action) ?? cannotChangeMessage(view, action, nowUs));
    case 'deliver':
      return view && (wrongEnds(view, action) ?? cannotDeliver(view, action.messageId, nowUs));
    case 'drop-waiting':
      return view && cannotDropAll(view);
    case 'heartbeat':
      return cannotSendHeartbeat(world, action.node, view);
    case 'resend':
      return world.byHand === true
        ? view && cannotResend(view, action.requestId)
        : 'On the running clock, the client repeats its requests by itself.';
    case 'wait':
      return world.byHand === true ? undefined : 'On the running clock, time passes by itself.';
    case 'set-by-hand':
      if (action.isOn && world.load !== undefined) return NOT_BY_HAND.load;
      break;
    case 'set-load':
      if (world.byHand === true && action.load !== undefined) {
        return 'A load needs the running clock: press Play first.';
      }
      break;
    case 'power-failure':
      if (action.clients) return undefined;
      break;
    case 'set-links':
      if (Object.keys(action.quality).length === 0) {
        return 'It sets nothing: neither latency nor loss, duplication, reordering or replay.';
      }
      break;
    case 'damage-disk':
      return cannotDamage(world, action, view);
    case 'set-timing': {
      const reason = cannotSetTiming(world, action);
      if (reason !== undefined) return reason;
      break;
    }
    case 'move': {
      const reason = view && describeBlockedMove(world, action);
      if (reason !== undefined) return reason;
      break;
    }
    case 'set-disk':
      if ((action.latency ?? action.writes ?? action.unsynced) === undefined) return 'It sets nothing of the disk.';
      break;
    default:
  }
  // The action is tried on the world. The moment does not matter.
  return changeWorld(world, action, 0) === world ? describeNoChange(action.type, action, world) : undefined;
}

/** Only the disk of a stopped node can be damaged: a node reads its disk only when it starts. */
function cannotDamage(
  world: World,
  { node, damage }: Extract<Action, { readonly type: 'damage-disk' }>,
  view: View | undefined,
): string | undefined {
  if (!isDown(world, node)) return notDown(node);
  const disk = view?.nodes[node]?.disk;
  if (disk === undefined || damage.type === 'torn-write') return undefined;
  const [first, last] = [disk.base.index + 1, disk.base.index + disk.log.size];
  if (damage.type === 'flip-byte' && damage.record === 'snapshot') {
    return disk.snapshot === undefined ? `${node}'s disk holds no snapshot.` : undefined;
  }
  if (damage.type === 'flip-byte' && damage.record !== 'entry') return undefined;
  if (last < first) return `${node}'s disk holds no entries.`;
  const [from, to] =
    damage.type === 'lose-entries' ? [damage.from, damage.to] : [damage.index ?? last, damage.index ?? last];
  return to < first || from > last ? `${node}'s disk holds entries ${first} to ${last}.` : undefined;
}

function cannotTimeOut(world: World, node: NodeId, view: View | undefined): string | undefined {
  const cannotAct = standsStill(world, node, view);
  if (cannotAct !== undefined) return cannotAct;
  return view?.nodes[node]?.role === 'leader'
    ? `${node} is the leader, and a leader has no election timer.`
    : undefined;
}

function cannotSendHeartbeat(world: World, node: NodeId, view: View | undefined): string | undefined {
  const leads = view === undefined || view.nodes[node]?.role === 'leader';
  return standsStill(world, node, view) ?? (leads ? undefined : `${node} is not a leader, so it sends no heartbeats.`);
}

function standsStill(world: World, node: NodeId, view: View | undefined): string | undefined {
  const status = world.machines[node]?.status;
  if (status === 'down') return `${node} is down.`;
  if (status === 'paused') return `${node} is paused, and handles nothing until it is resumed.`;
  return view?.nodes[node]?.halted === undefined ? undefined : `${node} has halted: restart it.`;
}

function cannotSnapshot(world: World, id: NodeId, view: View | undefined): string | undefined {
  const cannotAct = standsStill(world, id, view);
  const node = view?.nodes[id];
  if (cannotAct !== undefined || node === undefined) return cannotAct;
  if (node.lastApplied === 0) return `${id} has applied nothing that a snapshot could hold.`;
  const { index } = node.snapshot ?? { index: 0 };
  return node.lastApplied > index
    ? undefined
    : `${id} has applied nothing since its last snapshot, up to index ${index}.`;
}

/** An engine goes by the id alone, but captions and clients believe the ends that the action names. */
function wrongEnds(
  view: View,
  { messageId, from, to }: Extract<Action, { readonly messageId: string }>,
): string | undefined {
  const message = view.messages.get(messageId);
  if (message === undefined || !isWaiting(message) || (message.from === from && message.to === to)) return undefined;
  return `That message goes from ${message.from} to ${message.to}.`;
}

function cannotChangeMessage(
  view: View,
  { messageId, to, change }: Extract<Action, { readonly type: 'change-message' }>,
  nowUs: number,
): string | undefined {
  const message = view.messages.get(messageId);
  if (message === undefined) return `The message has reached ${to}.`;
  // The id of a copy contains that of its original.
  if (change.type === 'duplicate' && messageId.length > MAX_REQUEST_ID_LENGTH / 2) {
    return 'This is a copy of too many copies: duplicate an earlier one.';
  }
  if (isWaiting(message)) {
    if (change.type === 'delay') return 'The message waits until you deliver it, so it needs no delay.';
    return change.type === 'hold' && message.isHeld === true ? 'The message is held already.' : undefined;
  }
  if (isInFlight(message, view.world, nowUs)) return undefined;
  const hasArrived = message.delivery === 'sent' && view.world.machines[to]?.status !== 'down';
  return hasArrived ? `The message has reached ${to}, which has not handled it yet.` : 'The message is lost already.';
}

/** The target may be down or cut off: the leader cannot know, and the transfer times out. */
function cannotTransfer(
  world: World,
  { from, to }: Extract<Action, { readonly type: 'transfer' }>,
  view: View | undefined,
): string | undefined {
  const cannotAct = standsStill(world, from, view);
  if (cannotAct !== undefined) return cannotAct;
  const node = view?.nodes[from];
  if (node === undefined) return undefined;
  if (node.role !== 'leader') return `${from} is not the leader.`;
  // Without voters the configuration is unknown.
  if (node.configuration.voters.length > 0 && !isVoter(node.configuration, to)) return `${to} is not a voter.`;
  return node.transferTo === undefined
    ? undefined
    : `${from} is transferring leadership to ${node.transferTo} already.`;
}

/** A view does not show everything, so the leader may still refuse. */
function cannotChange(
  world: World,
  { from, change }: Extract<Action, { readonly type: 'change-membership' }>,
  view: View | undefined,
): string | undefined {
  const cannotAct = standsStill(world, from, view);
  if (cannotAct !== undefined) return cannotAct;
  const refusal = view && findMembershipRefusal({ ...view, world }, from, change);
  return refusal && (describeLostDisks(view, from, refusal) ?? refusalSentence(refusal, from));
}

/** The leader only knows that a voter is silent. Says so if that voter runs, but has lost its disk. */
function describeLostDisks(view: View, leader: NodeId, { reason, missing }: RefusedChange): string | undefined {
  const configuration = view.nodes[leader]?.configuration;
  if (reason !== 'no-majority-answers' || missing === undefined || configuration === undefined) return undefined;
  const { voters, silent } = missing;
  const lost = silent.filter((id) => hasOtherDisk(view, configuration, id));
  if (silent.length - lost.length >= missingVotes(voters, silent.length)) return undefined;
  const disks = lost.length === 1 ? 'its disk' : 'their disks';
  return `${listed(lost)} lost ${disks} too, so no majority would be left.`;
}

/** The actions that only {@link changeWorld} can judge. */
type TriedAction = Exclude<
  Action,
  {
    readonly type:
      | 'request'
      | 'time-out-now'
      | 'transfer'
      | 'snapshot'
      | 'set-service'
      | 'start-node'
      | 'change-membership'
      | 'change-message'
      | 'deliver'
      | 'drop-waiting'
      | 'heartbeat'
      | 'resend'
      | 'wait'
      | 'damage-disk';
  }
>;
type TriedByType = { readonly [One in TriedAction as One['type']]: One };

/** For each type of action: why it would change nothing. */
const noChanges: { readonly [Type in TriedAction['type']]: (action: TriedByType[Type], world: World) => string } = {
  kill: ({ node }) => `${node} is down already.`,
  crash: ({ node }) => `${node} is down already.`,
  revive: ({ node }, world) =>
    world.machines[node]?.status === 'paused'
      ? `${node} is not down but paused: resume it.`
      : `${node} is running already.`,
  restart: ({ node }) => `${node} is down: revive it.`,
  pause: ({ node }, world) => (isDown(world, node) ? `${node} is down.` : `${node} is paused already.`),
  resume: ({ node }, world) =>
    isDown(world, node) ? `${node} is not paused but down: revive it.` : `${node} is not paused.`,
  isolate: ({ node }, world) =>
    world.nodes.length === 1 ? `${node} is alone: it has no links.` : `${node} is cut off already.`,
  'copy-disk': ({ node }) => notDown(node),
  'restore-copy': ({ node }, world) => (isDown(world, node) ? `The disk of ${node} has no backup.` : notDown(node)),
  'empty-disk': ({ node }, world) =>
    isDown(world, node) ? `${node} has the disk of another node: swap them back first.` : notDown(node),
  'swap-disks': (action, world) => notDown(isDown(world, action.node) ? action.with : action.node),
  cut: ({ links, region }) => {
    if (region === undefined) return linksAre(links, 'cut already');
    return links.length === 0 ? `No link leads out of ${region}.` : `${region} is cut off already.`;
  },
  heal: ({ links, region }) => {
    if (region !== undefined) return `${region} is not cut off.`;
    return links === undefined ? 'No link is cut.' : linksAre(links, 'not cut');
  },
  clog: ({ links }) => linksAre(links, 'not clogged'),
  flap: ({ links, downMs }) => linksAre(links, downMs === 0 ? 'steady already' : 'flapping already'),
  split: (_, world) =>
    world.cuts.size === 0
      ? 'All nodes would be in one group: nothing would be cut.'
      : 'The cluster is split like this already.',
  'set-links': ({ links }) =>
    links === undefined ? 'All links are set to this already.' : linksAre(links, 'set to this already'),
  move: ({ actor, region }, { regions }) =>
    cannotMoveTo(regions, region) ?? `${actor === CLIENTS ? 'The clients are' : `${actor} is`} in ${region} already.`,
  'set-regions': ({ regions }) =>
    regions === undefined ? 'This cluster has no regions.' : 'The cluster is in these regions already.',
  'set-disk': () => 'The disk is set to this already.',
  'set-handling': () => 'The message delay is set to this already.',
  'set-timing': () => 'The nodes use these times already.',
  'set-elections': ({ isManual }) => `The election timers are ${isManual ? 'stopped' : 'running'} already.`,
  'set-by-hand': ({ isOn }) => `By hand is ${isOn ? 'on' : 'off'} already.`,
  'set-clock': () => 'The clock speed is set to this already.',
  'jump-clock': () => 'The clock would not move.',
  'set-load': (_, world) => (world.load === undefined ? 'There is no load.' : 'The load is set to this already.'),
  'power-failure': ({ region }) =>
    region === undefined ? 'These nodes are down already.' : `No node is running in ${region}.`,
  'power-return': ({ region }) =>
    region === undefined ? 'None of these nodes is down.' : `No node is down in ${region}.`,
};

function describeNoChange<Type extends TriedAction['type']>(
  type: Type,
  action: TriedByType[Type],
  world: World,
): string {
  return noChanges[type](action, world);
}

function isDown({ machines }: World, node: NodeId): boolean {
  return machines[node]?.status === 'down';
}

function notDown(node: NodeId): string {
  return `${node} is not down: kill it first.`;
}

function linksAre(links: readonly DirectedLink[], state: string): string {
  if (links.length === 0) return 'No link is named.';
  const names = listedLinks(links);
  return `${names} ${names.includes(' and ') ? 'are' : 'is'} ${state}.`;
}

function cannotSetTiming(world: World, action: Extract<Action, { readonly type: 'set-timing' }>): string | undefined {
  const { nodes, electionTimeoutMs, heartbeatMs, leaseMs } = action;
  if ((electionTimeoutMs ?? heartbeatMs ?? leaseMs) === undefined) return 'It sets no time.';
  if (leaseMs === undefined) {
    if ((heartbeatMs ?? 0) < (world.leaseMs ?? Infinity)) return undefined;
    return `Leases last ${world.leaseMs} ms, so heartbeats must be more frequent, or no leader could renew its lease.`;
  }
  if (world.leaseMs === undefined) return `This cluster has no leases. Start one that has them: reset lease ${leaseMs}`;
  if (nodes !== undefined) return 'All nodes have the same lease, so set it without naming nodes.';
  const timings = [world.newTiming, ...Object.values(world.machines).map(({ timing }) => timing)];
  const longestMs = heartbeatMs ?? Math.max(...timings.map((timing) => timing.heartbeatMs));
  if (leaseMs > longestMs) return undefined;
  return `The lease must be longer than the ${longestMs} ms between heartbeats, or no leader could renew it.`;
}
