import { isSentOnce } from '../../kv/command.ts';
import { assertUnreachable, type NodeId } from '../../raft/types.ts';
import type { Action, Delay, DiskDamage, DiskWrites, Lateness, LinkQuality, MessageChange } from '../../run/action.ts';
import { changeEffects, describeChange } from './describe-membership.ts';
import { type Load, MAX_PENDING_LOAD } from '../../run/load.ts';
import { describeOperation, nameMessage } from './describe-message.ts';
import { describeRegions } from './describe-regions.ts';
import { CLIENTS, countPairs, findCommonEnd, listHealable } from '../../run/links.ts';
import type { MessageView, View } from '../view/view.ts';
import { shownDrift } from './drift-words.ts';
import { entryRange, listedLinks, listedNodes, shownDelay } from './words.ts';
import { countOf, listed, percent, pluralize } from '../../base/text.ts';

type ActionByType = { readonly [One in Action as One['type']]: One };

/** The state before an action. `atUs` is the moment of the action, because a clog ends by itself. */
export type Before = Pick<View, 'world' | 'atUs'> & Partial<Pick<View, 'messages'>>;

/** For each type of action the function that describes it. */
const commands: {
  readonly [Type in Action['type']]: (action: ActionByType[Type], before: Before | undefined) => string;
} = {
  kill: ({ node, reason }) => `${reason === 'removed' ? 'shut down' : 'kill'} ${node}`,
  revive: describeOnNode,
  restart: describeOnNode,
  pause: describeOnNode,
  resume: describeOnNode,
  isolate: describeOnNode,
  'time-out-now': ({ node }, before) =>
    before?.world.manualElections === true ? `start an election on ${node}` : `time out ${node} now`,
  'set-elections': ({ isManual }) => `${isManual ? 'stop' : 'start'} the election timers`,
  snapshot: ({ node }) => `take a snapshot on ${node}`,
  transfer: ({ from, to }) => `transfer leadership from ${from} to ${to}`,
  'start-node': ({ node, cutFrom = [] }) =>
    `start ${node}, a new node${cutFrom.length === 0 ? '' : ` that is cut off from ${listed(cutFrom)}`}`,
  'change-membership': ({ change, from }) => `${describeChange(change)} (request to ${from})`,
  move: ({ actor, region }) => `move ${actor === CLIENTS ? 'the clients' : actor} to ${region}`,
  'set-regions': ({ regions }) => (regions === undefined ? 'remove the regions' : `place ${describeRegions(regions)}`),
  cut: ({ links, region }) => (region !== undefined ? `cut off ${region}` : `cut ${listedLinks(links)}`),
  heal: describeHeal,
  // A split replaces all cuts. The shrinker can leave one without nodes.
  split: ({ groups }) =>
    groups.flat().length === 0 ? 'heal all cuts' : `split ${groups.map((group) => group.join(' ')).join(' | ')}`,
  'set-links': ({ links, quality }) => `set ${listedLinks(links)} to ${describeQuality(quality)}`,
  clog: ({ links, forMs }) =>
    forMs === 0 ? `unclog ${listedLinks(links)}` : `clog ${listedLinks(links)} for ${countOf(forMs)} ms`,
  flap: ({ links, downMs, upMs }) =>
    downMs === 0
      ? `stop flapping ${listedLinks(links)}`
      : `flap ${listedLinks(links)}: ${countOf(downMs)} ms down, ${countOf(upMs)} ms up`,
  'set-by-hand': ({ isOn }) => (isOn ? 'go on by hand' : 'return to the running clock'),
  deliver: (action, before) => `deliver ${nameCarried(action, before)}`,
  'drop-waiting': () => 'drop all waiting messages',
  heartbeat: ({ node }) => `make ${node} send heartbeats`,
  resend: () => 'send a request again',
  wait: ({ forMs }) => `wait ${countOf(forMs)} ms`,
  'change-message': ({ change, ...action }, before) => {
    const name = nameCarried(action, before);
    return change.type === 'delay' ? `delay ${name} by ${countOf(change.byMs)} ms` : `${change.type} ${name}`;
  },
  'set-service': ({ node, holdAfter }) =>
    holdAfter === undefined
      ? `release the service of ${node}`
      : `hold the service of ${node} after ${pluralize(holdAfter, 'more entry or snapshot', 'more entries or snapshots')}`,
  'set-disk': describeDisk,
  'damage-disk': ({ node, damage }) => describeDamage(node, damage),
  'empty-disk': ({ node }) => `replace the disk of ${node} by an empty one`,
  'swap-disks': (action) => `swap the disks of ${action.node} and ${action.with}`,
  'copy-disk': ({ node }) => `back up the disk of ${node}`,
  'restore-copy': ({ node }) => `restore the disk of ${node} from its backup`,
  'set-handling': ({ nodes, delay }) =>
    isNone(delay)
      ? `process messages without delay on ${listedNodes(nodes)}`
      : `delay each message on ${listedNodes(nodes)} by ${shownDelay(delay)}`,
  'set-timing': ({ nodes, electionTimeoutMs, heartbeatMs, leaseMs }) => {
    const timeout =
      electionTimeoutMs &&
      `the election timeout of ${listedNodes(nodes)} to ${countOf(electionTimeoutMs.min)}–${countOf(electionTimeoutMs.max)} ms`;
    const heartbeat = heartbeatMs && `the heartbeat interval of ${listedNodes(nodes)} to ${countOf(heartbeatMs)} ms`;
    const lease = leaseMs && `the lease to ${countOf(leaseMs)} ms`;
    return `set ${[timeout, heartbeat, lease].filter((part) => part !== undefined).join(' and ')}`;
  },
  'set-clock': ({ nodes, driftPpm }) => `run the clock of ${listedNodes(nodes)} ${shownDrift(driftPpm)}`,
  'jump-clock': ({ nodes, byMs }) => `move the clock of ${listedNodes(nodes)} ${countOf(byMs)} ms ahead`,
  'set-load': ({ load }) => (load === undefined ? 'stop the load' : `start a load: ${describeLoad(load)}`),
  request: ({ client, operation }) => `${client} requests: ${describeOperation(operation)}`,
  'power-failure': ({ nodes, clients, region }) =>
    region !== undefined ? `fail ${region}` : `power failure of ${listed(clients ? [...nodes, 'the clients'] : nodes)}`,
  'power-return': ({ nodes, region }) =>
    region !== undefined ? `revive ${region}` : `power returns to ${listedNodes(nodes)}`,
  crash: ({ node, reason, isUnreachable }) =>
    `${isUnreachable === true ? 'lost contact with' : 'crash of'} ${node}: ${reason.replace(/\.$/, '')}`,
};

/** A heal can list links that work. So without the state before it, several links are neither named nor counted. */
function describeHeal({ links, region }: ActionByType['heal'], before: Before | undefined): string {
  if (region !== undefined) return `reconnect ${region}`;
  if (links === undefined) return 'heal all cuts';
  const healed = before === undefined ? [] : listHealable(before.world, links, before.atUs);
  if (healed.length > 0) return `heal ${listedLinks(healed)}`;
  if (before === undefined && countPairs(links) === 1) return `heal ${listedLinks(links)}`;
  const node = findCommonEnd(links);
  return node === undefined ? 'heal cuts' : `heal cuts of ${node === CLIENTS ? 'the clients' : node}`;
}

function describeOnNode({ type, node }: Extract<Action, { readonly node: NodeId }>): string {
  return `${type} ${node}`;
}

/** Describes an action as a command in lower case, without a full stop: `kill n3`. Give `before` if it is known. */
export function describeAction(action: Action, before?: Before): string {
  return describeTyped(action.type, action, before);
}

function describeTyped<Type extends Action['type']>(
  type: Type,
  action: ActionByType[Type],
  before: Before | undefined,
): string {
  return commands[type](action, before);
}

/** The effect of each type of action on the cluster, in one sentence. */
const effects: { readonly [Type in Action['type']]: (action: ActionByType[Type]) => string } = {
  kill: ({ reason }) =>
    reason === 'removed'
      ? 'A removed node gets no heartbeats. If it ran on, its elections could depose the leader (thesis §4.2.3).'
      : 'Its process ends. State that is not on its disk is lost. So are messages to it, unless they wait for you.',
  revive: () => 'It starts as a follower with the term, vote and log on its disk.',
  restart: () => 'Its process ends and starts again from its disk at the same moment.',
  pause: () => 'Its process stops handling messages and timers; arriving messages wait.',
  resume: () => 'Its process continues, first with the messages that arrived during the pause.',
  'time-out-now': () => 'Its election timer expires now; a leader ignores it.',
  'set-elections': ({ isManual }) =>
    isManual
      ? 'No node campaigns until you start an election. A leader still sends heartbeats.'
      : 'A node that hears from no leader for an election timeout starts an election (§5.2).',
  snapshot: () => 'It saves its applied state as a snapshot and discards its log up to there (§7).',
  transfer: () => 'The leader brings the target up to date and tells it to start an election at once (thesis §3.10).',
  'start-node': () => 'It is not a member yet and waits for a leader to contact it.',
  'change-membership': ({ change }) => changeEffects[change.type],
  move: () => 'Messages sent from now on travel the new distance. Timeouts and cut links stay as they are.',
  'set-regions': ({ regions }) =>
    regions === undefined
      ? 'All links have the default latency from now on.'
      : 'From now on a message takes half the round trip between the regions of its sender and its receiver.',
  cut: () => 'A cut link delivers nothing. Messages on it are lost, unless they wait for you.',
  heal: () => 'The links deliver messages again and are neither clogged nor flapping. Their loss and latency stay.',
  isolate: () => 'All its links are cut in both directions.',
  split: () =>
    'Links between nodes that share no group are cut, all others are healed. A node in two groups reaches both.',
  'set-links': () => 'This applies to messages sent from now on.',
  clog: ({ forMs }) =>
    forMs === 0
      ? 'Messages sent from now on are no longer held back.'
      : 'Messages sent from now on are held back until then and arrive together.',
  flap: ({ downMs }) =>
    downMs === 0
      ? 'The links no longer go down by themselves.'
      : 'The links go down and up periodically. A message sent or due while a link is down is lost.',
  'set-by-hand': ({ isOn }) =>
    isOn
      ? 'Each message of a node waits until it is delivered, and all timers stand still.'
      : 'The timers start again, and waiting messages travel on unless they are held.',
  deliver: () => 'Raft is safe in any order of messages, however late they arrive (§2).',
  'drop-waiting': () => 'They never arrive, as if their links had lost them. Held messages stay.',
  heartbeat: () => 'The leader sends every other member an append, even an empty one (§5.2).',
  resend: () => 'The request keeps its number, so that the nodes can recognise it (§8).',
  wait: () => 'No timer expires. But leases, check quorum and transfers follow the clock.',
  'change-message': ({ change }) => messageEffects[change.type],
  'set-service': () => 'A held service takes no entries or snapshots from its node.',
  'set-disk': explainDisk,
  'damage-disk': ({ damage }) => damageEffects[damage.type],
  'empty-disk': () =>
    'The node forgets its votes and its log, so it does not count until the cluster has re-admitted it.',
  'swap-disks': () => 'Each disk stores the identity of its node, so neither node starts from the wrong one.',
  'copy-disk': () => 'The backup stays as it is while the node continues to write to its disk.',
  'restore-copy': () =>
    'If the node has run since the backup, this disk is too old: the cluster has to re-admit the node.',
  'set-handling': ({ delay }) =>
    isNone(delay)
      ? 'Waiting and new messages are handled at once.'
      : 'It handles one message after the other, each with that delay; the others wait.',
  'set-timing': () => 'The election timeout must be much longer than a message and its answer take (§5.6).',
  'set-clock': () => 'Its timers and leases use this clock; other nodes cannot observe it.',
  'jump-clock': () => 'Timers that would expire within that time expire at once; a clock never goes back.',
  'set-load': ({ load }) =>
    load === undefined
      ? 'The clients of the load send no more requests. Pending ones go on.'
      : `A client sends no further request while ${load.maxPending ?? MAX_PENDING_LOAD} of its requests have no outcome.`,
  request: ({ operation }) =>
    isSentOnce(operation)
      ? 'The client sends it to one node and never retries.'
      : 'The client finds the leader and retries.',
  'power-failure': () => 'All state that is not on their disks is lost at once.',
  'power-return': () => 'The nodes that are down start again from their disks.',
  crash: ({ isUnreachable }) =>
    isUnreachable === true
      ? 'The page does not hear the node. It may be down, or keep running.'
      : 'The program of the node or its machine failed, so the node stopped.',
};

export const ABSENCE_MEANING = 'A page records nothing while it reloads or is closed. That is no fault of the nodes.';

export const CONTACT_MEANING = 'The page reaches the node again. It may have restarted, or run all the time.';

export function explainAction(action: Action, view?: View): string {
  if (action.type === 'request' && view?.world.byHand === true && !isSentOnce(action.operation)) {
    return 'By hand, the client’s timers are stopped, so it waits for an answer.';
  }
  return explainTyped(action.type, action);
}

function explainTyped<Type extends Action['type']>(type: Type, action: ActionByType[Type]): string {
  return effects[type](action);
}

/** `10 clients, each every 50 ms, 80 % reads`. */
function describeLoad({ clients, intervalMs, readShare, reads }: Load): string {
  return `${pluralize(clients, 'client')}, each every ${countOf(intervalMs)} ms, ${percent(readShare)} reads${reads === undefined ? '' : ` (${reads})`}`;
}

function nameCarried(
  { messageId, from, to }: Pick<MessageView, 'messageId' | 'from' | 'to'>,
  before: Before | undefined,
): string {
  const message = before?.messages?.get(messageId)?.message;
  return `${message === undefined ? 'a message' : nameMessage(message)} from ${from} to ${to}`;
}

const messageEffects: Readonly<Record<MessageChange['type'], string>> = {
  drop: 'It never arrives, as if the link had lost it.',
  hold: 'It waits until it is delivered or dropped, and survives a kill and a cut.',
  delay: 'It arrives that much later, so later messages can overtake it.',
  duplicate: 'It arrives twice. A repeated RPC does no harm (§5.5).',
};

const damageEffects: Readonly<Record<DiskDamage['type'], string>> = {
  'flip-byte': 'Each record has a checksum, so the node refuses to start: it may have forgotten a vote or an entry.',
  'lose-entries': 'The disk stores where the log ends, so the node notices the gap and refuses to start.',
  'torn-write': 'The write was never acknowledged, so the node drops it and starts.',
};

const writesEffects: Readonly<Record<DiskWrites, string>> = {
  kept: 'Writes from now on are durable.',
  'fail-next': 'A node stops after a failed write, because it does not know what its disk still holds.',
  full: 'A node that cannot write stops, after each start again until there is room.',
};

function isNone({ meanMs, spreadMs }: Delay): boolean {
  return meanMs === 0 && spreadMs === 0;
}

/** `40 ± 10 ms latency, 5 % loss`. */
export function describeQuality({ latency, loss, duplication, reordering, replay }: Partial<LinkQuality>): string {
  const parts = [
    latency && `${shownDelay(latency)} latency`,
    loss === undefined ? undefined : `${percent(loss)} loss`,
    duplication === undefined ? undefined : `${percent(duplication)} duplication`,
    reordering && describeLateness('reordering', 'by', reordering),
    replay && describeLateness('replay', 'after', replay),
  ];
  return parts.filter((part) => part !== undefined).join(', ');
}

function describeLateness(name: string, preposition: string, { chance, delay }: Lateness): string {
  return `${percent(chance)} ${name}${chance === 0 ? '' : ` ${preposition} ${shownDelay(delay)}`}`;
}

type SetDisk = Extract<Action, { readonly type: 'set-disk' }>;

function describeDisk({ nodes, latency, writes, failingSave, unsynced }: SetDisk): string {
  const chosen = failingSave === undefined ? '' : ` (in the exam, save ${failingSave} of that step)`;
  const disk = `the disk of ${listedNodes(nodes)}`;
  const commandsByWrites = {
    kept: `let writes to ${disk} succeed`,
    'fail-next': `fail the next write to ${disk}${chosen}`,
    full: `fill ${disk}`,
  };
  const parts = [
    latency && `set the disk latency of ${listedNodes(nodes)} to ${shownDelay(latency)}`,
    writes && commandsByWrites[writes],
    unsynced === undefined ? undefined : describeUnsynced(disk, unsynced),
  ];
  return listed(parts.filter((part) => part !== undefined));
}

function describeUnsynced(disk: string, unsynced: number): string {
  return unsynced === 0
    ? `sync every write to ${disk}`
    : `leave the last ${pluralize(unsynced, 'write')} to ${disk} unsynced`;
}

function explainDisk({ writes, unsynced = 0 }: SetDisk): string {
  if (unsynced > 0) {
    return 'Raft relies on stable storage: a node that forgets acknowledged votes or entries can undo committed entries (Figure 2).';
  }
  return writes === undefined ? 'This applies to writes that start from now on.' : writesEffects[writes];
}

/** Describes damage to the disk of a node as a command. */
export function describeDamage(node: NodeId, damage: DiskDamage): string {
  switch (damage.type) {
    case 'flip-byte':
      return `flip a bit of ${nameRecord(damage)} on the disk of ${node}`;
    case 'lose-entries':
      return `delete ${entryRange(damage.from, damage.to)} from the disk of ${node}`;
    case 'torn-write':
      return `leave a torn write at the end of the log on the disk of ${node}`;
    default:
      return assertUnreachable(damage);
  }
}

function nameRecord({ record, index }: Extract<DiskDamage, { readonly type: 'flip-byte' }>): string {
  if (record === 'entry') return index === undefined ? 'the last entry' : `entry ${index}`;
  return record === 'state' ? 'the term and vote' : `the ${record}`;
}
