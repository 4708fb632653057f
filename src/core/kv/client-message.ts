import type { ProposalLimit } from '../raft/inputs-and-effects.ts';
import type { NodeId } from '../raft/types.ts';
import {
  type ClientReadMode,
  type LogCommand,
  MAX_KEY_BYTES,
  type Operation,
  type OperationResult,
} from './command.ts';
import { checkOperation, MAX_CLIENT_BYTES } from './limits.ts';
import { isCount, isRecord } from '../base/guards.ts';
import { fits } from '../base/utf8.ts';
import { parseCommand, parseOpenSession } from './parse-command.ts';

/** The maximum length of a request id in UTF-16 code units. */
export const MAX_REQUEST_ID_LENGTH = 200;

/** A client asks a node to write a command to the log. */
export interface ClientRequest {
  readonly type: 'client-request';
  /** The same for every attempt. */
  readonly requestId: string;
  readonly command: LogCommand;
  /** The client whose request another node forwards (thesis 6.2). The answer returns through that node. */
  readonly forwardedFor?: string;
}

/** How a read outside the log was answered. `stale`: by one node alone, so it may be out of date. */
export type ReadVia = Exclude<ClientReadMode, 'log'>;

/** A client reads a key outside the log. */
export interface ClientRead {
  readonly type: 'client-read';
  /** The same for every attempt. */
  readonly requestId: string;
  readonly key: string;
  readonly mode: ReadVia;
  /** The store must have applied the entry at this index before it answers. 0 for no requirement. */
  readonly notBefore: number;
}

/** A node answers a client. */
export interface ClientReply {
  readonly type: 'client-reply';
  readonly requestId: string;
  /** The client to which the receiving node passes this reply. */
  readonly forwardedFor?: string;
  /** The node that wrote the reply, if another node passed it on. */
  readonly answeredBy?: NodeId;
  readonly outcome:
    /** The command was applied at `index`. */
    | { readonly type: 'applied'; readonly index: number; readonly result: OperationResult }
    /** The value after all entries up to `index` were applied. */
    | { readonly type: 'read'; readonly index: number; readonly result: OperationResult; readonly via: ReadVia }
    /** The node cannot answer the read, because it has applied the log only up to `index`. */
    | { readonly type: 'behind'; readonly index: number }
    /** The node did not accept the command. `leader` is the current leader, if the node knows it. */
    | { readonly type: 'not-leader'; readonly leader: NodeId | undefined }
    /** The node did not accept the command, because it reached `limit`. */
    | { readonly type: 'busy'; readonly limit?: ProposalLimit }
    /** The leader did not accept the command, because it needs space. Without a limit, disks are nearly full. */
    | {
        readonly type: 'full';
        readonly quotaBytes?: number;
        readonly maxKeys?: number;
        /** Client sessions take nearly all of the quota. */
        readonly isMostlySessions?: boolean;
      }
    /** The node did not accept the command during a leadership transfer. */
    | { readonly type: 'transferring' }
    /** The node accepted the command but no longer leads. A new leader may still commit it. */
    | { readonly type: 'leadership-lost'; readonly leader: NodeId | undefined };
}

/** The outcome of a request, as its client knows it. */
export type RequestOutcome =
  /** Applied exactly once, at `index`. If `via` is set: a read outside the log that saw all entries up to `index`. */
  | { readonly type: 'committed'; readonly index: number; readonly result: OperationResult; readonly via?: ReadVia }
  /** Not applied, and it never will be. `isFull`: the cluster has no space for it. */
  | { readonly type: 'failed'; readonly reason: string; readonly isFull?: true }
  /** No definite answer. A node may have accepted it, so it may have been applied, or may still be. */
  | { readonly type: 'unknown'; readonly reason: string };

/** The progress of a client's request. */
export type RequestEvent =
  | { readonly type: 'request-submitted'; readonly requestId: string; readonly operation: Operation }
  /** The client asks `node`. `attempt` counts from 1. `reason` is a clause, such as "n2 was not the leader". */
  | {
      readonly type: 'request-attempted';
      readonly requestId: string;
      readonly node: NodeId;
      readonly attempt: number;
      readonly reason: string;
    }
  | { readonly type: 'request-ended'; readonly requestId: string; readonly outcome: RequestOutcome };

/** The progress of a client's session, if sessions must be opened (thesis 6.3). */
export type SessionEvent =
  | { readonly type: 'session-requested'; readonly node: NodeId; readonly attempt: number; readonly reason: string }
  /** `session` is the index of the entry that opened the session. */
  | { readonly type: 'session-opened'; readonly session: number }
  /** The client learned that its session has expired. It will open another one. */
  | { readonly type: 'session-expired'; readonly session: number };

export type ClientEvent = RequestEvent | SessionEvent;

// These checks run for every message of every client, so they are written by hand. They never throw.

export function isClientRequest(value: unknown): value is ClientRequest {
  if (!isRecord(value) || value['type'] !== 'client-request') return false;
  const { requestId, command, forwardedFor } = value;
  if (!hasOnly(value, ['type', 'requestId', 'command', 'forwardedFor'])) return false;
  return isRequestId(requestId) && isLogCommand(command) && isOptionalName(forwardedFor);
}

const operationFields: Readonly<Record<Operation['type'], readonly string[]>> = {
  get: ['type', 'key'],
  delete: ['type', 'key'],
  set: ['type', 'key', 'value'],
  append: ['type', 'key', 'value'],
  'compare-and-set': ['type', 'key', 'value', 'expected'],
};

function isLogCommand(value: unknown): boolean {
  const opening = parseOpenSession(value);
  if (opening !== undefined) return hasOnly(opening, ['type', 'client', 'atUs']) && opening.client.isWellFormed();
  const command = parseCommand(value);
  return (
    command !== undefined &&
    hasOnly(command, ['client', 'session', 'sequence', 'firstUnanswered', 'operation', 'atUs']) &&
    hasOnly(command.operation, operationFields[command.operation.type]) &&
    command.client.isWellFormed() &&
    checkOperation(command.operation) === undefined
  );
}

/** Other fields would reach the log and the memory of all nodes, and no limit would count them. */
function hasOnly(value: object, fields: readonly string[]): boolean {
  return Object.keys(value).every((field) => fields.includes(field));
}

export function isClientRead(value: unknown): value is ClientRead {
  if (!isRecord(value) || value['type'] !== 'client-read') return false;
  const { requestId, key, mode, notBefore } = value;
  if (!hasOnly(value, ['type', 'requestId', 'key', 'mode', 'notBefore'])) return false;
  return isRequestId(requestId) && isText(key) && fits(key, MAX_KEY_BYTES) && isReadVia(mode) && isCount(notBefore);
}

export function isClientReply(value: unknown): value is ClientReply {
  if (!isRecord(value) || value['type'] !== 'client-reply') return false;
  const { requestId, forwardedFor, answeredBy, outcome } = value;
  return (
    isRequestId(requestId) && isOptionalName(forwardedFor) && isOptionalName(answeredBy) && isReplyOutcome(outcome)
  );
}

export function isReplyOutcome(value: unknown): value is ClientReply['outcome'] {
  if (!isRecord(value)) return false;
  switch (value['type']) {
    case 'applied':
      return isCount(value['index']) && isOperationResult(value['result']);
    case 'read':
      return isCount(value['index']) && isOperationResult(value['result']) && isReadVia(value['via']);
    case 'behind':
      return isCount(value['index']);
    case 'not-leader':
    case 'leadership-lost':
      return isOptionalName(value['leader']);
    case 'busy':
      return value['limit'] === undefined || isLimit(value['limit']);
    case 'full':
      return (
        [value['quotaBytes'], value['maxKeys']].every((limit) => limit === undefined || isCount(limit)) &&
        (value['isMostlySessions'] === undefined || typeof value['isMostlySessions'] === 'boolean')
      );
    default:
      return value['type'] === 'transferring';
  }
}

export function isOperationResult(value: unknown): value is OperationResult {
  if (!isRecord(value)) return false;
  const { type, value: held, actual, message } = value;
  if (type === 'ok') return held === undefined || isText(held);
  if (type === 'mismatch') return actual === undefined || isText(actual);
  return (type === 'refused' || type === 'expired') && isText(message);
}

const readVias: ReadonlySet<unknown> = new Set<ReadVia>(['read-index', 'lease', 'follower', 'stale']);

function isReadVia(value: unknown): boolean {
  return readVias.has(value);
}

function isLimit(value: unknown): boolean {
  return isRecord(value) && (value['unit'] === 'entries' || value['unit'] === 'bytes') && isCount(value['max']);
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function isRequestId(value: unknown): boolean {
  return isText(value) && value !== '' && value.length <= MAX_REQUEST_ID_LENGTH;
}

function isOptionalName(value: unknown): boolean {
  return value === undefined || (isText(value) && value !== '' && fits(value, MAX_CLIENT_BYTES));
}

/** The id of the request with which a clerk opens a session. Its reply has no other sign of what it answers. */
export function nameOpening(client: string, count: number): string {
  return `${client} session ${count}`;
}

export function isOpeningId(requestId: string): boolean {
  return / session \d+$/.test(requestId);
}
