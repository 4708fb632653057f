import type { ReadRefusal } from '../../raft/types.ts';
import type { SnapshotRefusal, TransferRefusal } from '../../raft/event.ts';
import { describeAction } from './describe-action.ts';
import { describeChange, describeConfiguration, describeMembershipRefusal } from './describe-membership.ts';
import {
  describeMessage,
  describeOperation,
  describeRequestOutcome,
  describeResult,
  nameMessage,
  nameMessageType,
} from './describe-message.ts';
import type { ActorId, EventBody } from '../events/event.ts';
import { lastIndexOf, type View } from '../view/view.ts';
import { isByMachine } from '../../run/action.ts';
import { hasStoppedTimers, regainsContact } from '../../run/world.ts';
import { nameOf, possessiveOf, type Reader, subjectDoes } from './point-of-view.ts';
import { entryRange } from './words.ts';
import { byteCount, capitalize, countOf, milliseconds, oneLine, pluralize, shown, listed } from '../../base/text.ts';
import { parseOpenSession } from '../../kv/parse-command.ts';
import { findOpenLinks } from '../events/open-links.ts';
import { describeOpenLinks } from './describe-open-links.ts';

type EventByType = { readonly [Event in EventBody as Event['type']]: Event };

/**
 * For each type of event the function that describes it in one sentence without a full stop. `before` is the view just before
 * the event, if it is known.
 */
export type EventTexts = {
  readonly [Type in keyof EventByType]: (
    event: EventByType[Type],
    actor: ActorId,
    atUs: number,
    before: View | undefined,
    reader: Reader,
  ) => string;
};

/** The event does not show why: the lease can be too short, or the leader can be cut off. */
export const LEASE_LOST = 'it could not renew its lease';

const election = {
  'term-advanced': ({ term, from }, node) =>
    `${node} moves to term ${term}${from === undefined ? '' : ` (seen in a message from ${from})`}`,
  'became-pre-candidate': ({ term, forTerm }, node) =>
    `${node} starts a pre-vote for term ${forTerm} and stays in term ${term}`,
  'became-candidate': ({ term }, node) => `${node} becomes a candidate in term ${term} and votes for itself`,
  'became-follower': ({ term, leader, rule }, node, _, before) => {
    if (rule === 'lease-lost') return `${node} steps down in term ${term}: ${LEASE_LOST}`;
    const { role: held = 'follower', formerRole = held } = before?.nodes[node] ?? {};
    const role = held === 'follower' ? formerRole : held;
    const change = role === 'follower' ? 'is a follower' : `changes from ${role} to follower`;
    return `${node} ${change} in term ${term}${leader === undefined ? '' : ` and follows ${leader}`}`;
  },
  'became-leader': ({ term, peers }, node, _, before) => {
    const candidate = before?.nodes[node];
    if (candidate === undefined || candidate.isRoleUnknown === true) {
      return `${node} becomes the leader of term ${term}`;
    }
    const votes = Object.values(candidate.votes).filter(Boolean).length;
    const { voters, outgoing } = candidate.configuration;
    // If the configuration is unknown, all members count as voters.
    const total = new Set([...voters, ...outgoing]).size || peers.length + 1;
    return `${node} becomes the leader of term ${term} with ${votes} of ${total} votes`;
  },
  'leader-known': ({ leader, term }, node) => `${node} learns that ${leader} leads term ${term}`,
  'vote-cast': (event, node) => {
    const { candidate, term, granted, rule } = event;
    if (!granted) return `${node} rejects ${candidate}'s vote request: ${describeVoteRefusal(event, node)}`;
    return `${node} ${rule === 'vote-repeat' ? 'repeats its vote' : 'votes'} for ${candidate} in term ${term}`;
  },
  'pre-vote-cast': (event, node) =>
    event.granted
      ? `${node} grants ${event.candidate} a pre-vote for term ${event.forTerm}`
      : `${node} rejects ${event.candidate}'s pre-vote request: ${describePreVoteRefusal(event, node)}`,
  'vote-counted': ({ from, granted, votes, needed, outgoing, rule }, node) => {
    const vote = rule === 'pre-vote-tally' ? 'pre-vote' : 'vote';
    const old = outgoing === undefined ? '' : `; of the old voters ${outgoing.votes}, needs ${outgoing.needed}`;
    return `${node} counts ${from}'s ${granted ? vote : 'refusal'}: has ${pluralize(votes, vote)}, needs ${needed}${old}`;
  },
  'transfer-started': ({ to }, node) => `${node} starts a leadership transfer to ${to} and stops accepting proposals`,
  'transfer-timed-out': ({ to }, node) => `${node} stays the leader: the transfer to ${to} timed out`,
  'transfer-refused': ({ to, reason }, node) =>
    `${node} does not transfer leadership to ${to}: ${describeTransferRefusal(reason, node, to)}`,
  'configuration-changed': ({ configuration }, node) =>
    `${node} uses a new configuration: ${describeConfiguration(configuration)}`,
  removed: ({ from }, node) => `${node} learns from ${from} that it was removed from the cluster`,
  'membership-refused': (refusal, node) =>
    `${node} does not ${describeChange(refusal.change)}: ${describeMembershipRefusal(refusal, node)}`,
  'lease-extended': ({ untilUs, round }, node, atUs) =>
    `${node} holds a lease for ${milliseconds(untilUs - atUs)}: a majority acknowledged round ${round}`,
  'lease-promised': ({ leader = 'an earlier leader', untilUs }, node, atUs) =>
    `${node} assumes that ${leader} may hold a lease for ${milliseconds(untilUs - atUs)}`,
  'lease-wait-started': ({ untilUs }, node, atUs) =>
    `${node} commits nothing for ${milliseconds(untilUs - atUs)}, because the previous leader may hold a lease`,
  'lease-wait-ended': (_, node) => `${node} can commit: the previous leader's lease has expired`,
  'lease-shortened': (_, node) => `${node} shortens its lease, because the members change`,
  'lease-released': ({ to }, node) => `${node} gives up its lease before it tells ${to} to start an election`,
} satisfies Partial<EventTexts>;

const replication = {
  'entries-appended': ({ entries, from }, node) => {
    const [first, last] = [entries[0], entries.at(-1)];
    if (first === undefined || last === undefined) return `${node} appends no entries`;
    const type = entries.length > 1 || first.type === 'command' ? '' : ` (${first.type})`;
    const source = from === undefined ? '' : `, from ${from}`;
    const terms = first.term === last.term ? `term ${last.term}` : `terms ${first.term} to ${last.term}`;
    return `${node} appends ${entryRange(first.index, last.index)} of ${terms}${type}${source}`;
  },
  'entries-truncated': ({ fromIndex, lastIndex, by }, node) =>
    `${node} deletes ${entryRange(fromIndex, lastIndex)}, which conflict${fromIndex === lastIndex ? 's' : ''} with ${by}'s log`,
  'append-accepted': ({ entries, from, matchIndex }, node) =>
    entries === 0
      ? `${node} matches ${from} up to index ${matchIndex}`
      : `${node} accepts ${pluralize(entries, 'entry', 'entries')} from ${from} and matches it up to index ${matchIndex}`,
  'append-refused': (event, node) => `${node} rejects ${event.from}'s entries: ${describeConflict(event)}`,
  'progress-changed': ({ peer, matchIndex, nextIndex, inFlight, rule }, node) => {
    if (rule === 'match-index-reset') return `${node} keeps match index ${matchIndex} for ${peer} from an earlier term`;
    const progress = `${node}: ${peer} matches up to ${matchIndex}, next index ${nextIndex}`;
    if (rule === 'window-full') return `${progress}; window full, ${pluralize(inFlight.messages, 'append')} in flight`;
    return rule === 'probe-silent' ? `${progress}; ${peer} is silent, one append at a time` : progress;
  },
  'commit-advanced': ({ from, commitIndex }, node) => `${node} commits ${entryRange(from + 1, commitIndex)}`,
  'snapshot-taken': ({ index, bytes }, node) => `${node} takes a snapshot up to index ${index}: ${byteCount(bytes)}`,
  'snapshot-refused': ({ reason, index }, node) =>
    `${node} takes no snapshot: ${describeSnapshotRefusal(reason, index)}`,
  'log-compacted': ({ index }, node) => `${node} discards its log up to index ${index}`,
  'snapshot-progress': (event, node) =>
    `${node} sends ${event.peer} its snapshot up to index ${event.index}: ${event.peer} has ${describeShare(event)}`,
  'snapshot-chunk-received': (event, node) =>
    `${node} has ${describeShare(event)} of ${event.from}'s snapshot up to index ${event.index}`,
  'snapshot-installed': ({ from, index, keepsLog }, node) =>
    `${node} installs ${from}'s snapshot up to index ${index} and ${keepsLog ? 'keeps the entries after it' : 'discards its log'}`,
} satisfies Partial<EventTexts>;

/** `c1's`. Undefined if the id names the client itself, as those of a load do. */
function ownerOf(client: string, requestId: string, reader: Reader): string | undefined {
  return client !== reader && requestId.startsWith(`${client}.`) ? undefined : possessiveOf(client, reader);
}

const client = {
  'request-submitted': ({ requestId, operation }, id, _atUs, _before, reader) =>
    `${id === reader ? 'You submit request' : `${id} submits`} ${requestId}: ${describeOperation(operation)}`,
  'request-attempted': ({ requestId, node, attempt, reason }, id, _atUs, _before, reader) =>
    `${subjectDoes(id, 'send', reader)} ${requestId} to ${node}${describeRetry(attempt, reason)}`,
  'request-ended': ({ requestId, outcome }, id, _atUs, _before, reader) =>
    `${id === reader ? 'Your request' : (ownerOf(id, requestId, reader) ?? 'Request')} ${requestId} ${outcome.type === 'unknown' ? 'is ' : ''}${describeRequestOutcome(outcome)}`,
  'request-forwarded': ({ client, requestId, to }, node, _atUs, _before, reader) =>
    `${node} forwards ${ownerOf(client, requestId, reader) ?? 'request'} ${requestId} to ${to}`,
  'session-requested': ({ node, attempt, reason }, id, _atUs, _before, reader) =>
    `${subjectDoes(id, 'ask', reader)} ${node} to open a session${describeRetry(attempt, reason)}`,
  'session-opened': ({ session }, id, _atUs, _before, reader) =>
    `${id === reader ? 'You have' : `${id} has`} session ${session}, named after the entry that opened it`,
  'session-expired': ({ session }, id, _atUs, _before, reader) =>
    `${id === reader ? 'You learn that your' : `${id} learns that its`} session ${session} has expired`,
  'read-queued': ({ from, waiting, rule }, node) => {
    const reads = from === undefined ? 'a read' : `${from}'s reads`;
    const count = waiting > 1 ? `; ${waiting} waiting` : '';
    if (rule === 'read-own-term') return `${node} queues ${reads} until it commits an entry of its own term${count}`;
    if (rule === 'read-forwarded') return `${node} queues ${reads} until the leader sends a read index${count}`;
    return `${node} queues ${reads} until a majority confirms its leadership${count}`;
  },
  'read-round-started': ({ round, reads, index }, node) =>
    `${node} starts round ${round} to confirm its leadership, for ${pluralize(reads, 'read')} at index ${index}`,
  'reads-ready': ({ reads, via, index }, node) =>
    `${node} can answer ${pluralize(reads, 'read')}${via === 'lease' ? ' under its lease' : ''} once index ${index} is applied`,
  'reads-refused': ({ reads, reason }, node) =>
    `${node} refuses ${pluralize(reads, 'read')}: ${describeReadRefusal(reason, node)}`,
} satisfies Partial<EventTexts>;

const store = {
  applied: ({ entry, isDuplicate, isUnsure, change, result }, node) => {
    const applies = `${node} applies entry ${entry.index}`;
    if (isUnsure === true) return applies;
    if (entry.type !== 'command') return `${applies} (${entry.type})`;
    if (parseOpenSession(entry.command) !== undefined) return `${applies}: opens a client session`;
    if (isDuplicate) return `${applies}: a duplicate, so nothing changes`;
    if (change !== undefined) {
      return `${applies}: ${shown(change.key)} ${change.value === undefined ? 'is deleted' : `= ${shown(change.value)}`}`;
    }
    return `${applies}: ${result === undefined ? 'nothing changes' : describeResult(result)}`;
  },
  'store-restored': ({ index, entries, omitted = 0 }, node) =>
    `${node} restores its store from the snapshot up to index ${index}: ${pluralize(entries.length + omitted, 'key')}`,
  'read-answered': ({ key, value, index, via }, node) => {
    const answer = `${shown(key)} ${value === undefined ? 'is absent' : `= ${shown(value)}`}`;
    return `${node} answers a read at index ${index}: ${answer}${via === 'stale' ? ' (stale read, may be out of date)' : ''}`;
  },
} satisfies Partial<EventTexts>;

const fault = {
  action: (event, _actor, atUs, before, reader) => {
    const open = findOpenLinks(event);
    if (open !== undefined) return describeOpenLinks(open);
    const { action, isContact, isInitial } = event;
    if (action.type === 'request') {
      return `${subjectDoes(action.client, 'request', reader)}: ${describeOperation(action.operation)}`;
    }
    if (event.isPageAway === true) {
      return `The page was away, and ${'node' in action ? `did not hear ${action.node}` : 'its load stopped'}`;
    }
    if ('node' in action && (isContact ?? regainsContact(action, before?.world))) {
      return `${action.node} answers again`;
    }
    const text = describeAction(action, before && { ...before, atUs });
    if (isInitial === true && action.type === 'crash') return `${action.node} is unreachable when the page attaches`;
    if (action.type === 'kill' && action.reason === 'removed') return `${action.node} is shut down after its removal`;
    const sender = 'links' in action ? action.links?.[0]?.from : undefined;
    if (isInitial === true && sender !== undefined) return `Before the page reached ${sender}: ${text}`;
    if (isInitial === true) return `Before the page attached: ${text}`;
    return reader === undefined || isByMachine(action) ? capitalize(text) : `You ${text}`;
  },
  started: ({ term, lastIndex, lastTerm, snapshot, isAssumed }, node) => {
    if (isAssumed === true) return `${node} counts as a follower until the file tells its state`;
    if (term === 0 && lastIndex === 0) return `${node} starts as a follower with an empty disk`;
    const saved = snapshot === undefined ? '' : `, snapshot up to index ${snapshot.index}`;
    const log = lastIndex === 0 ? 'empty log' : `log up to index ${lastIndex} of term ${lastTerm}`;
    return `${node} starts as a follower from its disk: term ${term}${saved}, ${log}`;
  },
  halted: ({ reason }, node) => `${node} halts: ${reason}`,
  'connections-changed': ({ lost }, node) =>
    lost.length === 0 ? `${node} is connected to all members` : `${node} has no connection to ${listed(lost)}`,
  'stream-changed': ({ state }, node) =>
    ({
      late: `${node} is out of sight: its events are overdue`,
      live: `${node} is in sight: its events arrive on time`,
      lost: `${node} is out of sight: the page lacks its next events`,
    })[state],
  'role-unknown': (_, node) => `${node} has an unknown role`,
  'node-left': (_, node) => `${node} has left the cluster`,
  'state-report': ({ report: { role, term, base, entries, commitIndex } }, node) => {
    const lastIndex = base.index + entries.length;
    // Members of other programs may not tell their log.
    const log = lastIndex < commitIndex ? `committed up to ${commitIndex}` : `log up to index ${lastIndex}`;
    return `${node} reports its state: ${role} in term ${term}, ${log}`;
  },
  'clock-changed': ({ deadlineUs }, node, atUs, before) => {
    if (before !== undefined && hasStoppedTimers(before.world)) return `${node}'s clock changes`;
    // A halted node has no timer.
    if (deadlineUs === Infinity) return `${node}'s clock changes`;
    return `${node}'s clock changes; its timer expires in ${milliseconds(Math.max(0, deadlineUs - atUs))}`;
  },
} satisfies Partial<EventTexts>;

const message = {
  'message-sent': ({ message, to, isDuplicate, delivery }, from, _atUs, before, reader) => {
    const duplicate = isDuplicate ? ' (duplicated by the link)' : '';
    const lost = before?.isTrace ? '; the file does not show that it arrives' : '; the link loses it';
    const loss = { sent: '', lost, cut: '; the link is cut' }[delivery];
    return `${describeMessage(message, from, to, reader)}${duplicate}${loss}`;
  },
  'message-received': ({ messageId, messageType, from }, actor, _, before, reader) => {
    const message = before?.messages.get(messageId)?.message;
    return `${subjectDoes(actor, 'receive', reader)} ${message === undefined ? nameMessageType(messageType) : nameMessage(message)} from ${nameOf(from, reader)}`;
  },
  'message-ignored': ({ from, messageType, rule }, node) => {
    const type = messageType.endsWith('-reply') ? 'reply' : 'message';
    const name = { 'request-vote': 'vote request', 'install-snapshot': 'snapshot chunk' }[messageType] ?? type;
    const reasons: Partial<Record<typeof rule, string>> = {
      'other-disk': `: the cluster does not know ${from}'s disk`,
      'own-disk': `: it is for another disk of ${node}`,
      'stale-term': ': it is from an earlier term',
      'late-reply': ': it is out of date',
      'not-counted': ': the election is over, or that voter is counted',
      'leader-heard': ': a leader was active too recently',
      'snapshot-stale': ': all its entries are committed here',
      'snapshot-chunk': ': it is out of order',
    };
    return `${node} ignores ${from}'s ${name}${reasons[rule] ?? ''}`;
  },
  'inbox-overflow': ({ count }, actor, _atUs, _before, reader) =>
    `${subjectDoes(actor, 'drop', reader)} the oldest ${pluralize(count, 'message')} of ${actor === reader ? 'your' : 'its'} inbox unread`,
  'outbox-overflow': ({ count }, node) =>
    `${node} drops the oldest ${pluralize(count, 'message')} that waited for its disk`,
} satisfies Partial<EventTexts>;

const disk = {
  'disk-write-started': ({ dueUs }, node, atUs) =>
    // The duration of a write to a real disk is unknown beforehand.
    `${node} starts a disk write${dueUs > atUs ? ` of ${milliseconds(dueUs - atUs)}` : ''}`,
  durable: ({ sequence, term, votedFor, durableIndex }, node, _atUs, before) => {
    // `durableIndex` does not count entries that were deleted during the write, but they are on the disk.
    const write = before?.nodes[node]?.diskWrite;
    const lastIndex = Math.max(durableIndex, write?.sequence === sequence ? lastIndexOf(write) : 0);
    const vote = votedFor === undefined ? 'no vote' : `vote for ${votedFor}`;
    return `${node} has on disk: term ${term}, ${vote}, log up to index ${lastIndex}`;
  },
  'torn-write-dropped': ({ index }, node) => `${node} drops the torn write of entry ${index} at the end of its log`,
} satisfies Partial<EventTexts>;

const note = {
  note: ({ text }, node) => `${node}: ${oneLine(text)}`,
} satisfies Partial<EventTexts>;

const timer = {
  'heartbeat-omitted': () => 'A heartbeat is left out here',
  'timer-set': ({ deadlineUs }, node, atUs, before) => {
    const action = before?.nodes[node]?.role === 'leader' ? 'sends its next heartbeat in' : 'sets its timer to';
    return `${node} ${action} ${milliseconds(deadlineUs - atUs)}`;
  },
} satisfies Partial<EventTexts>;

/** The texts by the kind of event that a filter offers. */
export const textsByKind = { election, replication, client, store, fault, message, disk, timer, note };

/** Fails to compile if a type of event has no text. */
const texts: EventTexts = {
  ...election,
  ...replication,
  ...client,
  ...store,
  ...fault,
  ...message,
  ...disk,
  ...timer,
  ...note,
};

export function textOf<Type extends keyof EventTexts>(
  type: Type,
  event: EventByType[Type],
  actor: ActorId,
  atUs: number,
  before: View | undefined,
  reader: Reader,
): string {
  return texts[type](event, actor, atUs, before, reader);
}

/** Says nothing about a first attempt, which needs no reason. */
function describeRetry(attempt: number, reason: string): string {
  return attempt === 1 ? '' : `, attempt ${attempt}: ${reason}`;
}

/** Names the values of this vote that the rule compared. */
function describeVoteRefusal(event: EventByType['vote-cast'], node: ActorId): string {
  const { votedFor, term } = event;
  if (event.rule === 'stale-term') return `its term is older than ${node}'s term ${term}`;
  if (event.rule === 'log-behind') return describeOlderLog(event, node);
  if (votedFor === undefined) return `${node} has no vote to give in term ${term}`;
  if (votedFor === event.candidate) return `${node} voted for another disk of ${votedFor} in term ${term}`;
  return `${node} voted for ${votedFor === node ? 'itself' : votedFor} in term ${term}`;
}

function describePreVoteRefusal(event: EventByType['pre-vote-cast'], node: ActorId): string {
  switch (event.rule) {
    case 'leader-heard':
      return `${node} has just heard from a leader`;
    case 'vote-taken':
      return `${node} has no vote left in term ${event.term}`;
    case 'stale-term':
      return `its term is older than ${node}'s term ${event.term}`;
    default:
      return describeOlderLog(event, node);
  }
}

function describeOlderLog(
  { candidate, candidateLog, ownLog }: EventByType['vote-cast' | 'pre-vote-cast'],
  node: ActorId,
): string {
  return ownLog.lastTerm === candidateLog.lastTerm
    ? `${candidate}'s log ends at index ${candidateLog.lastIndex}, ${node}'s at index ${ownLog.lastIndex} of the same term`
    : `${candidate}'s log ends in term ${candidateLog.lastTerm}, ${node}'s in term ${ownLog.lastTerm}`;
}

function describeConflict(event: EventByType['append-refused']): string {
  const { prevLogIndex, prevLogTerm, conflictIndex, conflictTerm } = event;
  if (event.rule === 'stale-term') return `term ${event.term} is over`;
  return conflictTerm === undefined
    ? `they follow index ${prevLogIndex}, but its log ends before index ${conflictIndex}`
    : `they follow term ${prevLogTerm} at index ${prevLogIndex}, but its entry there has term ${conflictTerm}`;
}

function describeShare({ heldBytes, totalBytes }: { readonly heldBytes: number; readonly totalBytes: number }): string {
  return heldBytes === totalBytes
    ? `all ${byteCount(totalBytes)}`
    : `${countOf(heldBytes)} of ${byteCount(totalBytes)}`;
}

function describeTransferRefusal(reason: TransferRefusal, node: ActorId, to: ActorId): string {
  const reasons: Readonly<Record<TransferRefusal, string>> = {
    'not-leader': `${node} is not the leader`,
    'no-such-peer': `${to} is not a member`,
    'not-a-voter': `${to} is not a voter`,
    'already-leader': `${to} is the leader already`,
    transferring: 'a transfer is in progress',
  };
  return reasons[reason];
}

function describeSnapshotRefusal(reason: SnapshotRefusal, index: number): string {
  const reasons: Readonly<Record<SnapshotRefusal, string>> = {
    'nothing-new': `its last one covers all applied entries, up to index ${index}`,
    'not-applied': `entry ${index} is not applied`,
    'too-large': 'it would be too large to send',
    'no-members': `no configuration is known up to entry ${index}`,
  };
  return reasons[reason];
}

function describeReadRefusal(reason: ReadRefusal, node: ActorId): string {
  const reasons: Readonly<Record<ReadRefusal, string>> = {
    'not-leader': `${node} is not the leader`,
    'no-leader': `${node} knows no leader`,
    'leadership-lost': `${node} lost leadership before a majority confirmed it`,
    'too-many-pending': 'too many reads are waiting',
  };
  return reasons[reason];
}
