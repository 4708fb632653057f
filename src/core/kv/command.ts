import type { NodeId, ReadMode } from '../raft/types.ts';

/** The maximum size of a key in bytes (UTF-8). The minimum is 1. */
export const MAX_KEY_BYTES = 256;
/** The maximum size of a value in bytes (UTF-8), also for the result of an `append`. */
export const MAX_VALUE_BYTES = 65_536;

/**
 * How a read is answered (thesis 6.4). `log`: through the log, like a write. `stale`: at once by any node, so it may be out of
 * date. The others are described at {@link ReadMode}.
 */
export type ClientReadMode = 'log' | ReadMode | 'stale';

export const READ_MODES = ['log', 'read-index', 'lease', 'follower', 'stale'] as const;

/**
 * An operation of a client on the store. Only `node`, if it is set, gets the request from the client: if that node does not lead,
 * it can refuse. By default the client finds the leader. A write with `once` is sent one time and never again.
 */
export type Operation =
  | {
      readonly type: 'get';
      readonly key: string;
      /** Default: the read mode of the client. */
      readonly mode?: ClientReadMode;
      readonly node?: NodeId;
      /** The result must include the entry at this index, or everything that this client has `seen`. */
      readonly notBefore?: number | 'seen';
    }
  | { readonly type: 'set'; readonly key: string; readonly value: string; readonly node?: NodeId; readonly once?: true }
  | { readonly type: 'delete'; readonly key: string; readonly node?: NodeId; readonly once?: true }
  /** Appends to the value. If the key is absent, it behaves like `set`. */
  | {
      readonly type: 'append';
      readonly key: string;
      readonly value: string;
      readonly node?: NodeId;
      readonly once?: true;
    }
  /** Writes `value` only if the key holds `expected`. If `expected` is undefined, the key must be absent. */
  | {
      readonly type: 'compare-and-set';
      readonly key: string;
      readonly expected: string | undefined;
      readonly value: string;
      readonly node?: NodeId;
      readonly once?: true;
    };

export function isSentOnce(operation: Operation | undefined): boolean {
  return operation !== undefined && operation.type !== 'get' && operation.once === true;
}

/** A command in the log: an operation with its client and sequence number, by which the store recognises retries (§8, thesis 6.3). */
export interface KvCommand {
  readonly client: string;
  /** The index of the entry that opened the client's session. Absent if sessions open by themselves. */
  readonly session?: number;
  /** The leader's clock when it accepted the command, microseconds (thesis 6.3). Absent if sessions do not expire. */
  readonly atUs?: number;
  /** The leader has found that unused clients need much memory. The store forgets them, however few they are. */
  readonly evictsSessions?: true;
  /** Set if the leader's quota leaves little room. If all sessions are larger, the store keeps no long result of this command. */
  readonly maxSessionBytes?: number;
  readonly sequence: number;
  /** The client will never repeat commands before this one, so the store may forget their results. */
  readonly firstUnanswered: number;
  readonly operation: Operation;
}

/** Opens a session, if sessions must be opened (thesis 6.3). The index of this entry identifies the session. */
export interface OpenSession {
  readonly type: 'open-session';
  readonly client: string;
  readonly atUs?: number;
}

export type LogCommand = KvCommand | OpenSession;

export type OperationResult =
  /** `value` is what the key holds after the operation. Undefined if it is absent. */
  | { readonly type: 'ok'; readonly value: string | undefined }
  /** The key held `actual` instead of the expected value of a compare-and-set. Nothing was written. */
  | { readonly type: 'mismatch'; readonly actual: string | undefined }
  /** The operation exceeds a limit. Nothing was written. */
  | { readonly type: 'refused'; readonly message: string }
  /** The client's session has expired or was never opened. Nothing was written. */
  | { readonly type: 'expired'; readonly message: string };
