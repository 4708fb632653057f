import type { NodeId } from '../../../core/raft/types.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import type { OtherWrites } from '../facts/other-writes.ts';
import type { ConnectionChange } from './lost-connections.ts';
import type { OutageChange } from './outage-writer.ts';

/** The start of an episode. Every event belongs to the last episode that has started. */
export interface Cut {
  /**
   * `election`: the cluster elects a leader, or loses one, without an action as the cause. Only real clusters have the last two:
   * their members change, or connections are lost or back, or links are found open.
   */
  readonly cause: 'start' | 'action' | 'request' | 'election' | 'members' | 'connections';
  /** Set if it begins with the end of this node's stream. */
  silentNode?: NodeId;
  readonly index: number;
  readonly fromUs: number;
  /** When its first event happened. That is before `fromUs` if the event was late. */
  readonly startedUs: number;
  readonly before: View;
  /** The time of its last progress. Retries and elections that fail can go on long after it. */
  settledUs: number;
  /** The number of its events that the export contains. */
  events: number;
  /** The number of outages that began in it, or that it inherited. */
  outages: number;
  /** Undefined if there are none. */
  connections?: ConnectionChange[];
  /** Undefined if there are none. */
  otherWrites?: OtherWrites;
}

/** The state of the cluster at an event, as far as the views do not show it. */
export interface Situation extends OutageChange {
  /** The event is only a heartbeat, so it begins no episode. */
  readonly isQuiet: boolean;
  /** A steady load sends requests. */
  readonly hasLoad: boolean;
  /** The page has seen this event apply the write of another client. */
  readonly isOtherWrite: boolean;
}

/** An outage stays in one episode until its leader has heard a majority, unless an action interrupts it. */
export function isDuringOutage({ hadOutage, isInDoubt }: Situation): boolean {
  return hadOutage || isInDoubt;
}
