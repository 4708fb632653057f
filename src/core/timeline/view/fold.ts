import { List } from 'immutable';
import { rulesOf } from '../../raft/rules.ts';
import type { NodeId } from '../../raft/types.ts';
import type { Action } from '../../run/action.ts';
import { closeDraft, type Draft, nodeDraft, openDraft, type View } from './view.ts';
import type { ActionEvent, TimelineEvent } from '../events/event.ts';
import {
  changeRequest,
  cutMessagesOn,
  dropBacklog,
  foldClientEvent,
  foldMessageAction,
  foldMessageReceived,
  foldMessageSent,
  loseMessagesTo,
  noMessages,
  settleMessages,
  sweepMessages,
} from './fold-messages.ts';
import { completeSilentWrite, foldNodeEvent, initialNode, losePower } from './fold-node.ts';
import type { RunConfig } from '../../run/run.ts';
import { noTermHues } from './term-hues.ts';
import { changeWorld, initialWorld, withoutMachine, type World } from '../../run/world.ts';
import { foldOutages } from './fold-outages.ts';
import { foldStalls } from './fold-stalls.ts';
import { noStalls } from './stall-record.ts';
import { foldContact } from './contact.ts';
import { continuesMove } from '../../run/waiting.ts';
import { foldFormerSides } from './former-sides.ts';
import { followIsolations } from './isolations.ts';
import { foldOutsideFaults } from './outside-faults.ts';

/**
 * Finished messages are removed after that many events. Events count, not calls, so that batches make no difference.
 */
const SWEEP_EVERY = 512;

/** The view before the first event of a run. */
export function initialView(config: RunConfig, termHues = noTermHues): View {
  const world = initialWorld(config);
  return {
    atUs: 0,
    eventCount: 0,
    world,
    nodes: Object.fromEntries(world.nodes.map((id) => [id, initialNode(id)])),
    messages: noMessages,
    requests: List(),
    leadership: { state: 'waiting', sinceUs: 0, lostUs: 0, leaderlessUs: 0 },
    committed: [],
    leaderChanges: [],
    interruptions: [],
    traffic: { pending: 0, failed: 0, misdirected: [] },
    stalls: noStalls,
    termHues,
    ...((config.noOp === false || !rulesOf(config.sabotages).appendsNoOp()) && { lacksNoOp: true }),
    ...(config.sabotages && { sabotages: config.sabotages }),
  };
}

/**
 * Returns the view after the next events of the timeline. `view` does not change, and both share the parts that the events do not
 * touch. The result does not depend on how a timeline is cut into batches.
 */
export function fold(view: View, events: readonly TimelineEvent[]): View {
  if (events.length === 0) return view;
  const draft = openDraft(view);
  for (const event of events) foldInto(draft, event);
  settleMessages(draft);
  return closeDraft(draft);
}

/** Changes the draft by the next event. Call {@link settleMessages} before its messages are read. */
export function foldInto(draft: Draft, event: TimelineEvent): void {
  draft.atUs = event.atUs;
  draft.eventCount += 1;
  const { world, applied } = draft;
  foldEvent(draft, event);
  foldContact(draft, event);
  foldOutsideFaults(draft, event);
  foldOutages(draft, event, world);
  foldStalls(draft, event, world, applied);
  if (draft.eventCount % SWEEP_EVERY === 0) sweepMessages(draft);
}

function foldEvent(draft: Draft, { actor, event }: TimelineEvent): void {
  switch (event.type) {
    case 'action':
      foldAction(draft, event);
      return;
    case 'node-left':
      foldNodeLeft(draft, actor);
      return;
    case 'message-sent':
      foldMessageSent(draft, actor, event);
      return;
    case 'message-received':
      foldMessageReceived(draft, event.messageId);
      return;
    case 'inbox-overflow':
      dropBacklog(draft, actor, event.count);
      return;
    case 'request-forwarded':
      changeRequest(draft, event.requestId, { forwardedTo: event.to });
      return;
    case 'torn-write-dropped':
    case 'note':
    case 'heartbeat-omitted':
    case 'connections-changed':
    case 'stream-changed':
    case 'outbox-overflow':
    case 'session-requested':
    case 'session-opened':
    case 'session-expired':
      return;
    case 'request-submitted':
    case 'request-attempted':
    case 'request-ended':
      foldClientEvent(draft, actor, event);
      return;
    case 'started':
      if (event.isAssumed === true) draft.isTrace = true;
      loseMessagesTo(draft, (receiver) => receiver === actor);
      foldNodeEvent(draft, actor, event.type, event);
      return;
    default:
      foldNodeEvent(draft, actor, event.type, event);
      return;
  }
}

function foldAction(draft: Draft, event: ActionEvent): void {
  const { action, isInitial } = event;
  const before = draft.world;
  const after = changeWorld(before, action, draft.atUs);
  draft.world = after;
  if (action.type === 'start-node') addNode(draft, action.node);
  if (after !== before) {
    loseStopped(draft, before, after);
    if (action.type === 'copy-disk' || action.type === 'restore-copy') foldCopy(draft, action);
    if (action.type === 'empty-disk') foldEmptyDisk(draft, action.node);
    const cuts = new Set([...after.cuts].filter((link) => !before.cuts.has(link)));
    if (cuts.size > 0) cutMessagesOn(draft, cuts);
    foldFormerSides(draft, before, isInitial === true);
    draft.isolations = followIsolations(draft.isolations, event, before, after);
  }
  foldMessageAction(draft, action);
  foldMove(draft, action);
  if (action.type === 'power-failure' && action.clients) {
    loseMessagesTo(draft, (receiver) => after.machines[receiver] === undefined);
  }
}

/** The actions of one moment are one move, and so are those of _Deliver all_. */
function foldMove(draft: Draft, action: Action): void {
  const { move, atUs, eventCount, world } = draft;
  const continues = move?.atUs === atUs || continuesMove(action);
  if (world.byHand !== true) draft.move = undefined;
  else if (!continues) draft.move = { number: (move?.number ?? -1) + 1, index: eventCount - 1, atUs };
}

/** Removes the node from the view. */
function foldNodeLeft(draft: Draft, node: NodeId): void {
  if (draft.nodes[node] === undefined) return;
  draft.world = withoutMachine(draft.world, node);
  draft.nodes = Object.fromEntries(Object.entries(draft.nodes).filter(([id]) => id !== node));
  loseMessagesTo(draft, (receiver) => receiver === node);
}

/** Copies or restores the disk in the node's machine. The view keeps it with its owner, which is another node after a swap. */
function foldCopy(
  draft: Draft,
  { type, node }: Extract<Action, { readonly type: 'copy-disk' | 'restore-copy' }>,
): void {
  const owner = nodeDraft(draft, draft.world.machines[node]?.drive ?? node);
  if (owner === undefined) return;
  if (type === 'copy-disk') owner.diskCopy = owner.disk;
  else if (owner.diskCopy !== undefined) {
    owner.disk = owner.diskCopy;
    losePower(owner);
  }
}

function foldEmptyDisk(draft: Draft, id: NodeId): void {
  const node = nodeDraft(draft, id);
  if (node !== undefined) Object.assign(node, initialNode(id), { diskCopy: node.diskCopy });
}

function addNode(draft: Draft, id: NodeId): void {
  if (draft.nodes[id] === undefined) draft.nodes = { ...draft.nodes, [id]: initialNode(id) };
}

/** Resets nodes that stopped or restarted, and loses the messages in flight to them. */
function loseStopped(draft: Draft, before: World, after: World): void {
  const stopped = after.nodes.filter((id) => {
    const [was, is] = [before.machines[id], after.machines[id]];
    return was !== undefined && is !== undefined && was.status !== 'down' && hasStopped(was, is);
  });
  if (stopped.length === 0) return;
  loseMessagesTo(draft, (receiver) => stopped.includes(receiver));
  for (const id of stopped) {
    const node = nodeDraft(draft, id);
    if (node === undefined) continue;
    completeSilentWrite(node, draft);
    losePower(node);
  }
}

function hasStopped(was: World['machines'][string], is: World['machines'][string]): boolean {
  return is.status === 'down' || is.incarnation !== was.incarnation;
}
