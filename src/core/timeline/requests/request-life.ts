import type { Setback } from '../../kv/attempt-result.ts';
import type { RequestOutcome } from '../../kv/client-message.ts';
import type { LogPlace, NodeId } from '../../raft/types.ts';
import type { RequestView } from '../view/view.ts';
import type { Visit } from './read-steps.ts';

// A `position` is the index of an event. Each step has one, so that a reader can leave out all that follows the moment it shows.

export interface Attempt {
  readonly node: NodeId;
  readonly position: number;
  readonly atUs: number;
  /** Set once the client has gone on without a result. */
  setback: Setback | undefined;
  /** When the first reply of that node without a result arrived. Only for the clients on the stage. */
  refusal?: { readonly position: number; readonly atUs: number };
}

/** An entry of a request. `leader` appended it, and the event at `position` showed it first. */
export interface LoggedEntry extends LogPlace {
  readonly leader: NodeId;
  readonly position: number;
  /** The position at which a log first deleted it. */
  deletion?: number;
  /** The position from which neither this nor an earlier entry of the request could commit. */
  overwrite?: number;
}

/** Where a read outside the log is after the event at `position`. */
export interface ReadProgress {
  readonly position: number;
  /** A client that retries can leave its read on several nodes. */
  readonly visits: Readonly<Record<NodeId, Visit | undefined>>;
  /** The nodes record their checks. */
  readonly isRecorded: boolean;
}

export interface RequestEnd {
  readonly outcome: RequestOutcome;
  readonly position: number;
  readonly atUs: number;
  /** The node whose reply brought the result, if that is known. */
  readonly source: NodeId | undefined;
}

/** All that is known of one request. Only the index changes it. */
export interface RequestLife extends Pick<RequestView, 'requestId' | 'client' | 'operation' | 'submittedUs'> {
  /** Of its submission. Undefined if that was before the first event; its entries are then unknown. */
  readonly position: number | undefined;
  readonly attempts: Attempt[];
  /** Empty for a request of a steady load. */
  readonly entries: LoggedEntry[];
  end: RequestEnd | undefined;
  /** The name that the commands of all its attempts carry. Another program's commands have none. */
  commandName?: string;
  /** The entry that the store executed, and the node that applied it first. */
  commit?: { readonly entry: LoggedEntry; readonly by: NodeId; readonly position: number };
  /** The first further entry that was applied, without an effect (§8). */
  duplicate?: { readonly entry: LoggedEntry; readonly position: number };
  /** The position at which the store refused one of its entries, because its session had expired. */
  expiry?: number;
  /** The position at which one of its entries was applied, or can have been out of sight. */
  application?: number;
  /** Of a read outside the log: one for each event that has moved it. */
  readProgress?: ReadProgress[];
}

/** Returns true if, before the event at `end`, a log has deleted an entry of the write and none can commit any more. */
export function isOverwritten({ entries, application = Infinity }: RequestLife, end = Infinity): boolean {
  const { overwrite = Infinity } = entries.filter(({ position }) => position < end).at(-1) ?? {};
  return overwrite < end && application >= end;
}
