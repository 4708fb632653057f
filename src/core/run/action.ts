import type { Operation } from '../kv/command.ts';
import type { NodeId } from '../raft/types.ts';
import type { MembershipChange } from '../raft/membership-change.ts';
import type { Regions } from '../regions/regions.ts';
import type { Load } from './load.ts';

export interface DirectedLink {
  readonly from: NodeId;
  readonly to: NodeId;
}

/** A delay drawn uniformly from [mean - spread, mean + spread], in virtual milliseconds, never below the floor. */
export interface Delay {
  readonly meanMs: number;
  readonly spreadMs: number;
}

/** `kept`: writes succeed. `fail-next`: the next write fails. `full`: all writes fail. */
export type DiskWrites = 'kept' | 'fail-next' | 'full';

/** Damage to the records of a disk whose node is down. It has no effect if there is no such record. */
export type DiskDamage =
  /** Flips a bit in the entry at `index` (left out: the last), the term and vote, the snapshot, or the identity of the node. */
  | {
      readonly type: 'flip-byte';
      readonly record: 'entry' | 'state' | 'snapshot' | 'identity';
      readonly index?: number;
    }
  /** Deletes these entries. */
  | { readonly type: 'lose-entries'; readonly from: number; readonly to: number }
  /** Leaves an incomplete entry at the end of the log. */
  | { readonly type: 'torn-write' };

/** Delays a message by `delay` with the probability `chance`, 0 to 1. */
export interface Lateness {
  readonly chance: number;
  readonly delay: Delay;
}

/** The times of elections and heartbeats, in virtual milliseconds. They can change while the cluster runs. */
export interface Timing {
  /** Each election timeout is drawn from this range. */
  readonly electionTimeoutMs: { readonly min: number; readonly max: number };
  /** How often an idle leader sends heartbeats. */
  readonly heartbeatMs: number;
}

/** How a link treats messages. `loss` and `duplication` are probabilities, 0 to 1. */
export interface LinkQuality {
  readonly latency: Delay;
  readonly loss: number;
  readonly duplication: number;
  /** Extra latency for some messages, so that later ones overtake them. Left out: none. */
  readonly reordering?: Lateness;
  /** Copies of some messages that arrive later. Left out: none. */
  readonly replay?: Lateness;
}

/** Returns true if a message can arrive more than once. */
export function mayDuplicate({ duplication, replay }: LinkQuality): boolean {
  return duplication > 0 || replay !== undefined;
}

interface Gesture {
  /** The nodes that a loop, a line or a drag takes away from their side. It changes no link, and only _Reconnect_ depends on it. */
  readonly moved?: readonly NodeId[];
}

/** A change to one message that is in flight or waits. */
export type MessageChange =
  | { readonly type: 'drop' }
  /** The message waits until an action delivers or drops it. */
  | { readonly type: 'hold' }
  | { readonly type: 'delay'; readonly byMs: number }
  /**
   * The copy arrives `byMs` after the message, or waits like it. `copy` numbers further copies of the same moment, from 2. The client
   * of `requestId` no longer takes a refusal as proof that its request has failed.
   */
  | { readonly type: 'duplicate'; readonly byMs: number; readonly copy?: number; readonly requestId?: string };

/**
 * An action of a user, a script or the fuzzer on the cluster. Runs store actions with their virtual time. If `links` or `nodes`
 * is undefined, the action applies to all of them. `region` beside them only names the region from which they were taken.
 *
 * To add a kind of fault:
 *
 * 1. Add it here. The compiler then asks for its effect on the `World`, its inverse, the reasons why it is impossible, its
 *    description, its row in action-traits.ts, what the engines do for it (src/core/sim/engine/action-plan.ts), and a sample in
 *    test/core/timeline/samples.ts. With the sample, event-schema.test.ts fails until run-schema.ts accepts the action.
 * 2. Let it act where the node reads the `World`, in src/core/driver/simulated: outbox.ts for links, and node-host.ts for disks,
 *    clocks and slow nodes.
 * 3. Add its command in src/play/control/commands/records, a menu item in src/ui/views/actions/action-list.ts, and a fault for
 *    the fuzzer in src/core/sim/fuzz/faults.ts.
 */
export type Action =
  /** With `reason`, the page shuts down a node whose removal is committed. The effect is the same, but it is not a fault. */
  | { readonly type: 'kill'; readonly node: NodeId; readonly reason?: 'removed' }
  | { readonly type: 'revive'; readonly node: NodeId }
  /** Kills and revives the node at the same moment. */
  | { readonly type: 'restart'; readonly node: NodeId }
  /** The process stops (SIGSTOP): it handles nothing, and arriving messages wait. */
  | { readonly type: 'pause'; readonly node: NodeId }
  | { readonly type: 'resume'; readonly node: NodeId }
  /** The node's election timer expires now. */
  | { readonly type: 'time-out-now'; readonly node: NodeId }
  /** With `isManual`, no election timer expires by itself. Otherwise all timers start again. */
  | { readonly type: 'set-elections'; readonly isManual: boolean }
  /**
   * By hand, the messages of nodes wait and all timers stand still. Messages in flight wait too, except those in `dropped`. When it ends,
   * the timers start again, and messages that are not held travel on.
   */
  | { readonly type: 'set-by-hand'; readonly isOn: boolean; readonly dropped?: readonly string[] }
  /**
   * A waiting message arrives 0.1 ms later, if its receiver runs and its link is open. `part` counts the deliveries of one
   * _Deliver all_, from 0.
   */
  | {
      readonly type: 'deliver';
      readonly messageId: string;
      readonly from: string;
      readonly to: string;
      readonly part?: number;
    }
  /** Drops all waiting messages that are not held. */
  | { readonly type: 'drop-waiting' }
  /** The heartbeat timer of a leader expires now. */
  | { readonly type: 'heartbeat'; readonly node: NodeId }
  /** The client repeats a request that has no outcome. It takes `to` for the leader. */
  | { readonly type: 'resend'; readonly client: string; readonly requestId: string; readonly to?: NodeId }
  /** By hand: time passes. Then each leader checks its lease, its quorum and its transfer. */
  | { readonly type: 'wait'; readonly forMs: number }
  /** `from`, if it is the leader, transfers leadership to `to` (thesis 3.10). */
  | { readonly type: 'transfer'; readonly from: NodeId; readonly to: NodeId }
  /** The node takes a snapshot of its applied state and compacts its log (§7). */
  | { readonly type: 'snapshot'; readonly node: NodeId }
  /** Only in the exam: the node's service reads on. With `holdAfter`, it is held after so many more entries or snapshots. */
  | { readonly type: 'set-service'; readonly node: NodeId; readonly holdAfter?: number }
  /** Starts a machine with a new name. It is not a member until a leader adds it. Its links with `cutFrom` are cut both ways. */
  | { readonly type: 'start-node'; readonly node: NodeId; readonly cutFrom?: readonly NodeId[] }
  /** `from`, if it is the leader, changes the membership (§6). */
  | { readonly type: 'change-membership'; readonly from: NodeId; readonly change: MembershipChange }
  /** Moves a node, or all clients if `actor` is `clients`, to a region of the table. Messages in flight keep their time. */
  | { readonly type: 'move'; readonly actor: NodeId; readonly region: string }
  /** Places all nodes and the clients. Without `regions` the cluster has none any more. */
  | { readonly type: 'set-regions'; readonly regions: Regions | undefined }
  /** In `cut` and `heal`, one end of a link can be `clients`. */
  | { readonly type: 'cut'; readonly links: readonly DirectedLink[]; readonly region?: string }
  /** Ends cuts, clogs and flapping. */
  | ({ readonly type: 'heal'; readonly links: readonly DirectedLink[] | undefined; readonly region?: string } & Gesture)
  /** Cuts every link of the node, both ways. */
  | { readonly type: 'isolate'; readonly node: NodeId }
  /** Heals all cuts, then cuts every link between nodes that share no group. Nodes in no group form one more group. */
  | ({ readonly type: 'split'; readonly groups: readonly (readonly NodeId[])[] } & Gesture)
  | {
      readonly type: 'set-links';
      readonly links: readonly DirectedLink[] | undefined;
      readonly quality: Partial<LinkQuality>;
    }
  /** Holds back messages sent in the next `forMs` until that time has passed. 0: ends the clog. */
  | { readonly type: 'clog'; readonly links: readonly DirectedLink[]; readonly forMs: number }
  /** The links go down for `downMs` and up for `upMs`, again and again. A `downMs` of 0 ends that. */
  | { readonly type: 'flap'; readonly links: readonly DirectedLink[]; readonly downMs: number; readonly upMs: number }
  /** Has no effect if the message has arrived or is lost. Its sender and receiver can be clients. */
  | {
      readonly type: 'change-message';
      readonly messageId: string;
      readonly from: string;
      readonly to: string;
      readonly change: MessageChange;
    }
  /** Sets the given properties of these disks. */
  | {
      readonly type: 'set-disk';
      readonly nodes: readonly NodeId[] | undefined;
      readonly latency?: Delay;
      readonly writes?: DiskWrites;
      /** Only in the exam, with `fail-next`: which save of the step fails, from 1. A step with fewer saves fails in its last. */
      readonly failingSave?: number;
      /** How many of the last writes are lost at a power failure, although the disk acknowledged them. */
      readonly unsynced?: number;
    }
  /** Damages the disk of a node that is down. The node notices at its next start. */
  | { readonly type: 'damage-disk'; readonly node: NodeId; readonly damage: DiskDamage }
  /** Replaces the disk of a node that is down by an empty one. The cluster then has to re-admit the node. */
  | { readonly type: 'empty-disk'; readonly node: NodeId }
  /** Swaps the disks of two nodes that are down. */
  | { readonly type: 'swap-disks'; readonly node: NodeId; readonly with: NodeId }
  /** Backs up the disk of a node that is down, in place of its previous backup. */
  | { readonly type: 'copy-disk'; readonly node: NodeId }
  /**
   * Restores the disk of a node that is down from its backup. If the node has run since the backup, the disk lacks votes and
   * entries that it has acknowledged. So it counts as another disk, and the cluster has to re-admit the node.
   */
  | { readonly type: 'restore-copy'; readonly node: NodeId }
  /** The nodes handle one message after the other, each with this delay. */
  | { readonly type: 'set-handling'; readonly nodes: readonly NodeId[] | undefined; readonly delay: Delay }
  /** The nodes use these times from now on. Without `nodes`, nodes that start later do so, too. `leaseMs` is always for all nodes. */
  | ({
      readonly type: 'set-timing';
      readonly nodes: readonly NodeId[] | undefined;
      readonly leaseMs?: number;
    } & Partial<Timing>)
  /** The clocks run fast by `driftPpm` millionths, or slow if it is negative. */
  | { readonly type: 'set-clock'; readonly nodes: readonly NodeId[] | undefined; readonly driftPpm: number }
  /** The clocks jump ahead. They never go back. */
  | { readonly type: 'jump-clock'; readonly nodes: readonly NodeId[] | undefined; readonly byMs: number }
  /** A client requests an operation. `requestId` is unique in the run. The client takes `to` for the leader. */
  | {
      readonly type: 'request';
      readonly client: string;
      readonly requestId: string;
      readonly operation: Operation;
      readonly to?: NodeId;
    }
  /** Clients keep sending requests until the next `set-load`. Their requests follow from the seed. Without `load` they stop. */
  | { readonly type: 'set-load'; readonly load?: Load }
  /**
   * The nodes lose all state that is not on their disks, as when the page is reloaded. If `clients` is true, the clients stop too
   * and never learn the outcome of their requests.
   */
  | {
      readonly type: 'power-failure';
      readonly nodes: readonly NodeId[];
      readonly clients: boolean;
      readonly region?: string;
    }
  /** The nodes start again from their disks. */
  | { readonly type: 'power-return'; readonly nodes: readonly NodeId[]; readonly region?: string }
  /**
   * The node stops because the real machine failed, such as a full or corrupt database. `reason` is one sentence.
   * With `isUnreachable`, a page has only lost contact with a real node.
   */
  | { readonly type: 'crash'; readonly node: NodeId; readonly reason: string; readonly isUnreachable?: true };

/** The types of actions on the process of a node. */
export const processVerbs = ['kill', 'revive', 'restart', 'pause', 'resume'] as const;

export function isProcessAction(
  action: Action,
): action is Extract<Action, { readonly type: (typeof processVerbs)[number] }> {
  return processVerbs.some((verb) => verb === action.type);
}

/** Returns true for the stop of a node that was removed from the cluster. */
export function isShutdown(action: Action): boolean {
  return action.type === 'kill' && action.reason === 'removed';
}

/** Returns true for a failure of the real machine or a reload of the page, which no person has asked for. */
export function isByMachine(action: Action): boolean {
  if (action.type === 'power-failure' || action.type === 'power-return') return action.region === undefined;
  return action.type === 'crash';
}

/** An action and its virtual moment, microseconds. It precedes all other events of that moment. */
export interface TimedAction {
  readonly atUs: number;
  readonly action: Action;
}

export function movedBy(action: Action): readonly NodeId[] | undefined {
  return action.type === 'heal' || action.type === 'split' ? action.moved : undefined;
}

export function withoutMoved(action: Action): Action {
  if (action.type !== 'heal' && action.type !== 'split') return action;
  const { moved: _moved, ...rest } = action;
  return rest;
}

export function startsWithCuts(action: Action): boolean {
  return action.type === 'start-node' && (action.cutFrom ?? []).length > 0;
}
