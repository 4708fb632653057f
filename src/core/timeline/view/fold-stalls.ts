import { parseCommand } from '../../kv/parse-command.ts';
import { isClientActor } from '../../run/client-actor.ts';
import type { World } from '../../run/world.ts';
import type { EventBody, TimelineEvent } from '../events/event.ts';
import { MAX_STALLS, type StallRecord } from './stall-record.ts';
import { addStall, advanceWait, hasLapsed, stallOf } from './stalls.ts';
import { type Draft, type Mutable, own } from './view.ts';

// A stall is measured from the requests alone, so that it shows every fault, also one under which the leader keeps its majority.
//
// A wait begins when a write waits and none has succeeded since. It ends with the next success. A client that gives up a write sends
// its next one a moment later, so a pause in which no write waits ends the wait only after a whole second, and then at its start. The
// wait is a stall once writes have waited in it for longer than a second, and longer than the shortest upper election timeout.
//
// The fold notices the end of a pause only at the next event that concerns it. So the result does not depend on heartbeats, which an
// archive lacks.

type Ending = 'committed' | 'failed' | 'unknown';

/** A run has the clients of a load and a few others. A page of a real cluster takes a new name at each reload. */
const MAX_CLIENTS = 400;

/** Follows the waiting writes, after the event was folded in. `worldBefore` and `appliedBefore` are those before it. */
export function foldStalls(
  draft: Draft,
  { actor, event }: TimelineEvent,
  worldBefore: World,
  appliedBefore: Draft['applied'],
): void {
  let ending: Ending | undefined;
  if (event.type === 'request-submitted') openWrite(draft, event);
  else if (event.type === 'request-ended') ending = closeWrite(draft, event);
  else if (event.type === 'message-sent') noteClient(draft, actor, event);
  else if (event.type === 'applied' && draft.applied !== appliedBefore && isOtherWrite(draft, event)) {
    ending = 'committed';
  }
  const { wait, waiting } = draft.stalls;
  const isWaiting = waiting.length > 0 && countsWaits(draft);
  const isSame = wait === undefined ? !isWaiting : wait.isWaiting === isWaiting && ending === undefined;
  if (!isSame || (wait?.isWaiting === true && draft.world !== worldBefore)) {
    changeWait(draft, worldBefore, isWaiting, ending);
  }
}

function ownStalls(draft: Draft): Mutable<StallRecord> {
  const stalls = own(draft, draft.stalls);
  draft.stalls = stalls;
  return stalls;
}

/** A write for one named node can wait for that node while the cluster is healthy. Its outcome counts all the same. */
function openWrite(draft: Draft, { requestId, operation }: Extract<EventBody, { type: 'request-submitted' }>): void {
  if (operation.type === 'get') return;
  const list = operation.node === undefined ? 'waiting' : 'named';
  ownStalls(draft)[list] = [...draft.stalls[list], requestId];
}

function closeWrite(
  draft: Draft,
  { requestId, outcome }: Extract<EventBody, { type: 'request-ended' }>,
): Ending | undefined {
  const list = draft.stalls.waiting.includes(requestId) ? 'waiting' : 'named';
  if (!draft.stalls[list].includes(requestId)) return undefined;
  ownStalls(draft)[list] = draft.stalls[list].filter((id) => id !== requestId);
  return outcome.type;
}

function noteClient(draft: Draft, actor: string, { message }: Extract<EventBody, { type: 'message-sent' }>): void {
  // A node forwards the requests of all clients.
  if (message.type !== 'client-request' || !isClientActor(actor)) return;
  const [{ clients }, name] = [draft.stalls, ownerOf(message.command.client)];
  if (!clients.includes(name)) ownStalls(draft).clients = [...clients, name].slice(-MAX_CLIENTS);
}

/**
 * The events of a real cluster have no outcomes of other clients, so their write succeeds when the first node applies it. Call this only
 * if `applied` has changed, which it does at that node, and not for a read.
 */
function isOtherWrite({ stalls }: Draft, { entry, isDuplicate }: Extract<EventBody, { type: 'applied' }>): boolean {
  if (stalls.wait === undefined || isDuplicate || entry.type !== 'command') return false;
  return !stalls.clients.includes(ownerOf(parseCommand(entry.command)?.client ?? ''));
}

/** A page adds to its name after a dot for the clients of its load. */
function ownerOf(client: string): string {
  const dot = client.indexOf('.');
  return dot === -1 ? client : client.slice(0, dot);
}

/** Returns false during the wait for the first leader, during moves by hand, and in a blind spot. */
function countsWaits({ leadership, leaderChanges, world }: Draft): boolean {
  const last = leaderChanges.at(-1);
  const awaitsFirstLeader =
    last === undefined ? leadership.lostUs === 0 : last.lostUs === 0 && last.committedUs === undefined;
  return !awaitsFirstLeader && world.byHand !== true && leadership.state !== 'unknown';
}

function changeWait(draft: Draft, worldBefore: World, isWaiting: boolean, ending: Ending | undefined): void {
  const { atUs } = draft;
  const stalls = ownStalls(draft);
  let wait = stalls.wait && advanceWait(stalls.wait, worldBefore, atUs);
  if (wait !== undefined && (hasLapsed(wait, atUs) || ending === 'committed')) {
    if (wait.isStall) {
      const stall = stallOf(wait, hasLapsed(wait, atUs) ? wait.sinceUs : atUs, draft);
      stalls.ended = [...stalls.ended, stall].slice(-MAX_STALLS);
      stalls.totals = addStall(stalls.totals, stall);
    }
    wait = undefined;
  } else if (wait !== undefined && ending !== 'committed') {
    const setbacks = ending === undefined ? wait.setbacks : { ...wait.setbacks, [ending]: wait.setbacks[ending] + 1 };
    const isPause = !wait.isWaiting && !isWaiting;
    wait = { ...wait, setbacks, ...(!isPause && { isWaiting, sinceUs: atUs, setbacksSince: setbacks }) };
  }
  if (wait === undefined && isWaiting) {
    const setbacks = { failed: 0, unknown: 0 };
    wait = { fromUs: atUs, setbacks, setbacksSince: setbacks, isWaiting, sinceUs: atUs, waitedUs: 0, isStall: false };
  }
  stalls.wait = wait;
}
