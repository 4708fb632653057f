import * as v from 'valibot';
import {
  actorName,
  anyMoment,
  anyText,
  configurationSchema,
  entrySchema,
  messageSchema,
  messageTypeSchema,
  of,
  readVia,
  resultSchema,
  schemaByType,
  type Schemas,
  shortName,
  whole,
  yesOrNo,
} from './message-schema.ts';
import type { ActionEvent, EventBody, HostEvent, NodeStateReport, TimelineEvent } from './event.ts';
import { actionSchema, maybe, membershipChangeSchema, nodeName, operationSchema } from '../../run/run-schema.ts';
import type { ClientEvent, RequestOutcome } from '../../kv/client-message.ts';
import type { RaftEvent, SnapshotRefusal, TransferRefusal } from '../../raft/event.ts';
import type { MembershipRefusal } from '../../raft/membership-change.ts';
import type { ReplicationState } from '../../raft/state.ts';
import type { Role } from '../../raft/types.ts';
import { ruleCatalog, type RuleId } from '../../raft/rule-catalog.ts';
import { commandTagSchema } from './command-tag-schema.ts';

export const roleSchema: v.GenericSchema<unknown, Role> = v.picklist([
  'follower',
  'pre-candidate',
  'candidate',
  'leader',
]);
export const replicationStateSchema: v.GenericSchema<unknown, ReplicationState> = v.picklist([
  'probe',
  'replicate',
  'snapshot',
]);
export const membershipRefusalSchema: v.GenericSchema<unknown, MembershipRefusal> = v.picklist([
  'not-leader',
  'transferring',
  'change-pending',
  'nothing-committed',
  'in-joint',
  'not-in-joint',
  'no-such-member',
  'nothing-changes',
  'no-voters-left',
  'learner-behind',
  'voter-behind',
  'no-majority-answers',
  'not-understood',
]);
export const transferRefusalSchema: v.GenericSchema<unknown, TransferRefusal> = v.picklist([
  'not-leader',
  'no-such-peer',
  'not-a-voter',
  'already-leader',
  'transferring',
]);
export const snapshotRefusalSchema: v.GenericSchema<unknown, SnapshotRefusal> = v.picklist([
  'nothing-new',
  'not-applied',
  'too-large',
  'no-members',
]);

const place = { index: whole, term: whole };
const keyChange = v.object({ key: anyText, value: maybe(anyText) });
const chunk = { index: whole, heldBytes: whole, totalBytes: whole };

const progress = v.object({
  nextIndex: whole,
  matchIndex: whole,
  state: replicationStateSchema,
  inFlight: v.object({ messages: whole, bytes: whole }),
  sending: v.exactOptional(v.object(chunk)),
});

const stateReportSchema: v.GenericSchema<unknown, NodeStateReport> = v.object({
  role: roleSchema,
  term: whole,
  votedFor: maybe(nodeName),
  leader: maybe(nodeName),
  votes: v.record(nodeName, yesOrNo),
  configuration: configurationSchema,
  diskId: v.exactOptional(anyText),
  isRemoved: v.exactOptional(yesOrNo),
  base: v.object(place),
  entries: v.array(entrySchema),
  snapshot: maybe(v.object({ ...place, bytes: whole })),
  receiving: maybe(v.object({ ...chunk, from: nodeName })),
  durableIndex: whole,
  disk: v.object({ term: whole, votedFor: maybe(nodeName) }),
  commitIndex: whole,
  lastApplied: whole,
  progress: v.record(nodeName, progress),
  deadlineUs: anyMoment,
  transferTo: maybe(nodeName),
  waitingReads: whole,
  lease: v.object({
    heldUntilUs: maybe(anyMoment),
    promisedUntilUs: maybe(anyMoment),
    waitUntilUs: maybe(anyMoment),
  }),
  store: v.array(v.tuple([anyText, anyText])),
  halted: maybe(anyText),
  omitted: v.object({ entries: whole, keys: whole }),
});

const rule = v.custom<RuleId>(
  (value) => typeof value === 'string' && Object.hasOwn(ruleCatalog, value),
  'must be a rule of the rule book',
);
const term = { term: whole };
const lastLog = { lastLogIndex: whole, lastLogTerm: whole };
const log = v.object({ lastIndex: whole, lastTerm: whole });

const waiting = { waiting: whole, rule };
const tally = { votes: whole, needed: whole };
const peer = { peer: nodeName };
const candidacy = { candidate: nodeName, ...term, granted: yesOrNo, rule, candidateLog: log, ownLog: log };

const raft = {
  started: of('started', {
    ...term,
    votedFor: maybe(nodeName),
    lastIndex: whole,
    lastTerm: whole,
    configuration: configurationSchema,
    deadlineUs: anyMoment,
    disk: v.exactOptional(anyText),
    snapshot: v.exactOptional(v.object({ ...place, bytes: whole })),
    base: v.exactOptional(v.object(place)),
    isAssumed: v.exactOptional(v.literal(true)),
  }),
  'timer-set': of('timer-set', { deadlineUs: anyMoment }),
  'term-advanced': of('term-advanced', { ...term, from: maybe(nodeName), rule }),
  'became-pre-candidate': of('became-pre-candidate', { ...term, forTerm: whole, ...lastLog, rule }),
  'became-candidate': of('became-candidate', { ...term, ...lastLog, rule }),
  'became-follower': of('became-follower', { ...term, leader: maybe(nodeName), rule }),
  'became-leader': of('became-leader', { ...term, lastIndex: whole, peers: v.array(nodeName), rule }),
  'leader-known': of('leader-known', { leader: nodeName, ...term }),
  'vote-cast': of('vote-cast', { ...candidacy, votedFor: maybe(nodeName) }),
  'pre-vote-cast': of('pre-vote-cast', { ...candidacy, forTerm: whole }),
  'vote-counted': of('vote-counted', {
    from: nodeName,
    granted: yesOrNo,
    ...tally,
    outgoing: v.exactOptional(v.object(tally)),
    rule,
  }),
  'entries-appended': of('entries-appended', { entries: v.array(entrySchema), from: maybe(nodeName) }),
  'entries-truncated': of('entries-truncated', { fromIndex: whole, lastIndex: whole, by: nodeName, rule }),
  'append-accepted': of('append-accepted', { from: nodeName, matchIndex: whole, entries: whole, rule }),
  'append-refused': of('append-refused', {
    from: nodeName,
    ...term,
    prevLogIndex: whole,
    prevLogTerm: whole,
    conflictIndex: whole,
    conflictTerm: maybe(whole),
    rule,
  }),
  'progress-changed': of('progress-changed', {
    ...peer,
    nextIndex: whole,
    matchIndex: whole,
    state: replicationStateSchema,
    inFlight: v.object({ messages: whole, bytes: whole }),
    rule,
  }),
  'configuration-changed': of('configuration-changed', { index: whole, configuration: configurationSchema, rule }),
  removed: of('removed', { from: nodeName, index: whole, rule }),
  'membership-refused': of('membership-refused', {
    change: membershipChangeSchema,
    reason: membershipRefusalSchema,
    missing: v.exactOptional(v.object({ voters: v.array(nodeName), silent: v.array(nodeName) })),
    rule,
  }),
  'commit-advanced': of('commit-advanced', { commitIndex: whole, from: whole, rule }),
  'transfer-started': of('transfer-started', { to: nodeName, untilUs: anyMoment, rule }),
  'transfer-refused': of('transfer-refused', {
    to: nodeName,
    reason: transferRefusalSchema,
    rule,
  }),
  'transfer-timed-out': of('transfer-timed-out', { to: nodeName, rule }),
  'snapshot-taken': of('snapshot-taken', { ...place, bytes: whole, rule }),
  'snapshot-refused': of('snapshot-refused', {
    index: whole,
    reason: snapshotRefusalSchema,
    rule,
  }),
  'log-compacted': of('log-compacted', { ...place, rule }),
  'snapshot-progress': of('snapshot-progress', { ...peer, ...chunk, rule }),
  'snapshot-chunk-received': of('snapshot-chunk-received', { from: nodeName, ...chunk, rule }),
  'snapshot-installed': of('snapshot-installed', { from: nodeName, ...place, bytes: whole, keepsLog: yesOrNo, rule }),
  'read-queued': of('read-queued', { from: maybe(nodeName), ...waiting }),
  'read-round-started': of('read-round-started', { round: whole, index: whole, reads: whole, ...waiting }),
  'reads-ready': of('reads-ready', {
    reads: whole,
    index: whole,
    via: v.picklist(['read-index', 'lease', 'follower']),
    ...waiting,
  }),
  'reads-refused': of('reads-refused', {
    reads: whole,
    reason: v.picklist(['not-leader', 'no-leader', 'leadership-lost', 'too-many-pending']),
    ...waiting,
  }),
  'lease-extended': of('lease-extended', { untilUs: anyMoment, round: whole, rule }),
  'lease-promised': of('lease-promised', { leader: maybe(nodeName), untilUs: anyMoment, rule }),
  'lease-wait-started': of('lease-wait-started', { untilUs: anyMoment, rule }),
  'lease-wait-ended': of('lease-wait-ended', { rule }),
  'lease-shortened': of('lease-shortened', { untilUs: anyMoment, rule }),
  'lease-released': of('lease-released', { to: nodeName, rule }),
  'message-ignored': of('message-ignored', { from: nodeName, messageType: anyText, rule }),
  durable: of('durable', { sequence: whole, ...term, votedFor: maybe(nodeName), durableIndex: whole }),
  halted: of('halted', { reason: anyText }),
} satisfies Schemas<RaftEvent>;

const host = {
  'message-sent': of('message-sent', {
    messageId: shortName,
    to: actorName,
    dueUs: anyMoment,
    delivery: v.picklist(['sent', 'lost', 'cut']),
    isDuplicate: yesOrNo,
    message: messageSchema,
    isByHand: v.exactOptional(v.literal(true, 'must be true')),
  }),
  'message-received': of('message-received', { messageId: shortName, from: actorName, messageType: messageTypeSchema }),
  'inbox-overflow': of('inbox-overflow', { count: whole }),
  note: of('note', { text: anyText }),
  'connections-changed': of('connections-changed', { lost: v.array(nodeName) }),
  'stream-changed': of('stream-changed', { state: v.picklist(['late', 'live', 'lost']) }),
  'role-unknown': of('role-unknown', {}),
  'node-left': of('node-left', {}),
  'torn-write-dropped': of('torn-write-dropped', { index: whole }),
  'request-forwarded': of('request-forwarded', { requestId: shortName, client: actorName, to: nodeName, rule }),
  'outbox-overflow': of('outbox-overflow', { count: whole }),
  'store-restored': of('store-restored', {
    index: whole,
    entries: v.array(v.tuple([anyText, anyText])),
    omitted: v.exactOptional(whole),
  }),
  'clock-changed': of('clock-changed', {
    deadlineUs: anyMoment,
    heldUntilUs: maybe(anyMoment),
    promisedUntilUs: maybe(anyMoment),
    waitUntilUs: maybe(anyMoment),
  }),
  'read-answered': of('read-answered', {
    requestId: shortName,
    key: anyText,
    value: maybe(anyText),
    index: whole,
    via: readVia,
  }),
  'state-report': of('state-report', { report: stateReportSchema }),
  'disk-write-started': of('disk-write-started', { sequence: whole, dueUs: anyMoment }),
  applied: of('applied', {
    entry: entrySchema,
    result: maybe(resultSchema),
    change: maybe(keyChange),
    more: v.exactOptional(v.array(keyChange)),
    isDuplicate: yesOrNo,
    isUnsure: v.exactOptional(yesOrNo),
  }),
} satisfies Schemas<Exclude<HostEvent, { readonly type: 'heartbeat-omitted' }>>;

const outcome: v.GenericSchema<unknown, RequestOutcome> = v.variant('type', [
  v.object({ type: v.literal('committed'), index: whole, result: resultSchema, via: v.exactOptional(readVia) }),
  v.object({ type: v.literal('failed'), reason: anyText, isFull: v.exactOptional(v.literal(true)) }),
  v.object({ type: v.literal('unknown'), reason: anyText }),
]);

const asking = { node: nodeName, attempt: whole, reason: anyText };
const client = {
  'request-submitted': of('request-submitted', { requestId: shortName, operation: operationSchema }),
  'request-attempted': of('request-attempted', { requestId: shortName, ...asking }),
  'request-ended': of('request-ended', { requestId: shortName, outcome }),
  'session-requested': of('session-requested', asking),
  'session-opened': of('session-opened', { session: whole }),
  'session-expired': of('session-expired', { session: whole }),
} satisfies Schemas<ClientEvent>;

const action: v.GenericSchema<unknown, ActionEvent> = of('action', {
  action: actionSchema,
  isContact: v.exactOptional(v.literal(true)),
  openReason: v.exactOptional(v.picklist(['restart', 'unknown'])),
  isInitial: v.exactOptional(v.literal(true)),
  isPageAway: v.exactOptional(v.literal(true)),
  command: v.exactOptional(commandTagSchema),
});

const bodies = { ...raft, ...host, ...client, action };

export const eventTypeSchema = v.custom<EventBody['type']>(
  (type) => typeof type === 'string' && Object.hasOwn(bodies, type),
  'must be a type of event',
);

export const bodySchema: v.GenericSchema<unknown, EventBody> = schemaByType<EventBody>(bodies, 'must be an event');

/** An event from another machine. Drops unknown fields, which newer nodes may send, and rejects unknown types. */
export const eventSchema: v.GenericSchema<unknown, TimelineEvent> = v.object({
  atUs: anyMoment,
  actor: actorName,
  event: bodySchema,
  isLate: v.exactOptional(v.literal(true)),
  leaderContact: v.exactOptional(
    v.object({ leader: nodeName, majorityUs: anyMoment, provenUs: v.exactOptional(anyMoment), heardUs: anyMoment }),
  ),
});
