import { ruleCatalog, type RuleId } from '../../raft/rule-catalog.ts';
import { regainsContact } from '../../run/world.ts';
import { ABSENCE_MEANING, CONTACT_MEANING, explainAction } from './describe-action.ts';
import { type AnyMessage, type EventBody, type TimelineEvent, timeOf } from '../events/event.ts';
import { textOf, textsByKind } from './event-texts.ts';
import type { Reader } from './point-of-view.ts';
import { isNoise } from '../view/step.ts';
import type { LeaderChange, View } from '../view/view.ts';
import { countOf, pluralize } from '../../base/text.ts';
import { markDoubts } from './words.ts';
import { findOpenLinks } from '../events/open-links.ts';
import { explainOpenLinks } from './describe-open-links.ts';

/** The subject of an event, for filters. Every event has one kind. */
export type EventKind = keyof typeof textsByKind;

/** Every kind, in the order in which a filter offers them. */
export const eventKinds: readonly { readonly id: EventKind; readonly label: string; readonly meaning: string }[] = [
  { id: 'election', label: 'Elections', meaning: 'Terms, votes, leaders, leases and the membership.' },
  { id: 'replication', label: 'Replication', meaning: 'Entries appended, deleted and committed, and snapshots.' },
  { id: 'client', label: 'Clients', meaning: 'Requests, sessions and reads, and their outcome.' },
  { id: 'store', label: 'Store', meaning: 'Changes of keys and values by committed entries.' },
  { id: 'fault', label: 'Faults', meaning: 'Injected faults, and nodes that stop or start again.' },
  { id: 'message', label: 'Messages', meaning: 'Messages sent, received, lost or ignored.' },
  { id: 'disk', label: 'Disks', meaning: 'Writes started, and state that survives a crash.' },
  { id: 'timer', label: 'Timers', meaning: 'Election timeouts and the next heartbeats.' },
  { id: 'note', label: 'Notes', meaning: 'Log output in the trace of another program.' },
];

export interface EventDescription {
  /** One sentence without its full stop. */
  readonly text: string;
  /** The reason, one sentence. */
  readonly why?: string;
  /** The rule that decided it, and its section of the paper ("§5.4.1"). */
  readonly rule?: RuleId;
  readonly section?: string;
  readonly kind: EventKind;
  /** True for heartbeats and what follows from them: the events of an idle cluster. */
  readonly noise: boolean;
}

/**
 * Describes an event. With `context`, the view just before the event, some texts say more: the content of a received message,
 * the number of votes that won. Without it received entries cannot be told from a heartbeat and count as noise. With
 * `reader`, that client and the actions are the reader's own.
 */
export function describe(timed: TimelineEvent, context?: View, reader?: Reader): EventDescription {
  const { actor, event } = timed;
  const kind = kindOf(event);
  const noise = isNoise(event, context);
  const text = markIfLate(textOf(event.type, event, actor, timeOf(timed), context, reader), timed);
  if ('rule' in event) {
    const { section, text: why } = ruleCatalog[event.rule];
    return { text, why, rule: event.rule, section, kind, noise };
  }
  const open = findOpenLinks(event);
  if (open !== undefined) return { text, why: explainOpenLinks(open), kind, noise };
  if (event.type === 'action') {
    if (event.isPageAway === true) return { text, why: ABSENCE_MEANING, kind, noise };
    const isContact = event.isContact ?? regainsContact(event.action, context?.world);
    const why = isContact ? CONTACT_MEANING : explainAction(event.action, context);
    return { text, why, kind, noise };
  }
  const why = reasonOf(event);
  return { text, ...(why !== undefined && { why }), kind, noise };
}

export function markIfLate(text: string, { isLate }: TimelineEvent): string {
  return isLate === true ? `${text} (reported late)` : text;
}

/** `No commits for 340 ms, no leader for 312 ms; 12 requests waited, 1 failed or unknown`. See {@link LeaderChange}. */
export function describeLeaderChange(change: Omit<LeaderChange, 'term' | 'leader'>): string {
  const { lostUs, leaderlessUs, electedUs, committedUs, waiting, retried, failed } = change;
  const between = (fromUs: number, toUs: number): string =>
    markDoubts(`${countOf(Math.round((toUs - fromUs) / 1_000))} ms`, change);
  // During a transfer the leader still commits the writes that it accepted before.
  const missing = leaderlessUs > lostUs ? 'new writes' : 'commits';
  const commits = committedUs === undefined ? 'No commit yet' : `No ${missing} for ${between(lostUs, committedUs)}`;
  const requests = [
    waiting > retried && `${pluralize(waiting - retried, 'request')} waited`,
    retried > 0 && `${pluralize(retried, 'request')} went to the old leader after the election`,
    failed > 0 && `${countOf(failed)} failed or unknown`,
  ].filter((part) => part !== false);
  return [`${commits}, no leader for ${between(leaderlessUs, electedUs)}`, requests.join(', ')]
    .filter((part) => part !== '')
    .join('; ');
}

const kindByType: ReadonlyMap<string, EventKind> = new Map(
  eventKinds.flatMap(({ id }) => Object.keys(textsByKind[id]).map((type) => [type, id] as const)),
);

/** The kind alone, without the cost of the text: a filter asks for it for every event. */
export function kindOf(event: EventBody): EventKind {
  if (event.type === 'action' && event.action.type === 'request') return 'client';
  // The first start of a node is no fault.
  if (event.type === 'started' && event.term === 0) return 'election';
  return kindByType.get(event.type) ?? 'fault';
}

type TypeWithoutRule<Event> = Event extends { readonly type: infer Type }
  ? 'rule' extends keyof Event
    ? never
    : Type
  : never;

/** Why an event happens that names no rule itself, with the section of the paper or the thesis. */
const eventReasons: Readonly<
  Record<Exclude<TypeWithoutRule<EventBody>, 'action' | 'message-sent' | 'message-received'>, string>
> = {
  started: 'A node starts as a follower, with the term, the vote and the log that its disk kept (§5.2, Figure 2).',
  'timer-set':
    'The timer of a leader runs until its next heartbeat. Other nodes set their election timer to a new random time, which makes split votes rare (§5.2).',
  'heartbeat-omitted': 'The page forgets old routine heartbeats.',
  'leader-known': 'Only the leader of a term sends entries and heartbeats, so the sender is the leader (§5.2).',
  'entries-appended':
    'The leader appends a command to its log and sends it to the others, which append it as well (§5.3).',
  applied: 'A node applies committed entries in the order of the log, so all nodes get the same state (§5.3).',
  'disk-write-started':
    'Term, vote and log must be on disk before the node answers a message that depends on them (Figure 2).',
  durable: 'What is on disk survives a crash. Only now the node may answer messages that depend on it (Figure 2).',
  'store-restored': 'The snapshot holds the result of all entries that it replaces (§7).',
  'read-answered': 'A read does not change the state, so it needs no log entry (§8).',
  halted: 'A node that finds a contradiction stops, because it could damage the other nodes.',
  'clock-changed': 'Timers and leases run on the clock of the node.',
  'torn-write-dropped': 'The write was cut off by a crash, so nothing that the node sent depends on it.',
  'state-report': 'A real node reports its whole state when the page connects, and again after lost events.',
  note: 'Another program wrote this text into its trace. It changes nothing here.',
  'connections-changed': 'A real node reports its connections each second, and keeps dialling those that it has lost.',
  'stream-changed': 'This is about the page’s own connection. The node may run on.',
  'role-unknown': 'The file does not tell the role of this node. It still counts for the majority.',
  'node-left': 'The process of a removed node has ended.',
  'inbox-overflow': 'Raft works with lost messages, so a full queue drops the oldest.',
  'outbox-overflow': 'Raft works with lost messages, so a full queue drops the oldest.',
  'request-submitted': 'The client numbers its requests, so that a repeated one is applied only once (§8).',
  'request-attempted': 'A client asks another node if one does not answer or does not lead (§8).',
  'request-ended':
    'A write succeeds when its entry is committed and applied. Without an answer its outcome is unknown (§5.3, §8).',
  'session-requested': 'With a session the nodes recognise repeated requests (thesis §6.3).',
  'session-opened': 'The session is an entry in the log, so all nodes know it (thesis §6.3).',
  'session-expired': 'All nodes forget a session at the same entry, so that their states stay equal (thesis §6.3).',
};

const messageReasons: Readonly<Record<AnyMessage['type'], string>> = {
  'request-vote':
    'A candidate asks all voters. It names the end of its log, so that they can compare it (§5.2, §5.4.1).',
  'request-vote-reply':
    'A node votes at most once per term, and only for a log that is at least as up to date as its own (§5.2, §5.4.1).',
  'pre-vote': 'Before a node raises its term, it asks whether a majority would vote for it (thesis §9.6).',
  'pre-vote-reply': 'A node that hears from a leader refuses a pre-vote (thesis §9.6).',
  'timeout-now': 'A leader that hands over its leadership lets the target start an election at once (thesis §3.10).',
  'append-entries':
    'The leader sends new entries, or a heartbeat without entries that stops new elections (§5.2, §5.3).',
  'append-entries-reply':
    'With the replies the leader learns how far each log matches its own, and what is committed (§5.3).',
  'install-snapshot': 'The leader no longer has the entries that the follower lacks, so it sends its snapshot (§7).',
  'install-snapshot-reply': 'The leader sends the next part when the follower has the last one (variant of Figure 13).',
  'read-index': 'A follower can answer a read if the leader tells it how much is committed (thesis §6.4).',
  'read-index-reply': 'The follower answers the read when it has applied its log up to this index (thesis §6.4).',
  named: 'Another program sent this message. Its trace tells only the name.',
  'client-request': 'Clients send writes to the leader (§8).',
  'client-read': 'Clients send reads to the leader, unless they accept an old answer (variant of §8).',
  'client-reply':
    'The leader answers a write when it has applied the entry. A node that does not lead names the leader (§5.3, §8).',
};

const allReasons: Readonly<Record<string, string | undefined>> = { ...eventReasons, ...messageReasons };

/** Why an event happened that names no rule and is no action. */
function reasonOf(event: Exclude<EventBody, { readonly type: 'action' }>): string | undefined {
  if (event.type === 'message-sent') return allReasons[event.message.type];
  return allReasons[event.type === 'message-received' ? event.messageType : event.type];
}
