import type { RequestOutcome } from '../../core/kv/client-message.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type {
  Action,
  Delay,
  DirectedLink,
  DiskDamage,
  DiskWrites,
  LinkQuality,
  Timing,
} from '../../core/run/action.ts';
import type { Breakpoint } from './breakpoint.ts';
import type { TimelineEvent } from '../../core/timeline/events/event.ts';
import type { Load } from '../../core/run/load.ts';
import type { Run, RunConfig } from '../../core/run/run.ts';
import type { MessageView, View } from '../../core/timeline/view/view.ts';
import type { ClusterCommand } from './commands/command.ts';
import type {
  ReadOptions,
  WriteOptions,
  ForceOptions,
  AddOptions,
  ChangeMembersOptions,
  PlayOptions,
  LoadOptions,
} from './control-options.ts';
import type { ClusterUpdate } from './cluster-update.ts';
import type { ClusterStatus } from './status-types.ts';
import type { CarriedOut } from './commands/carried-out.ts';
import type { Speed, PacerControl } from './clock-speed.ts';

/**
 * The interface to every cluster: of web workers, in the simulator, or of real machines. The screen, scripts and tests
 * use nothing else. Actions happen at the present virtual moment, and their promises resolve when they are done. All
 * methods reject with a {@link ClusterError} if something is impossible, such as killing a node that is down.
 */
export interface ClusterControl extends ScreenControl {
  /** The clock, the leader, the state of each node, what each change of leader cost, and the stalls. A node's `hasAllKeys` is false if its `store` lacks keys that the page has not loaded. */
  status(): Promise<ClusterStatus>;
  /** Performs any action. Resolves to the actions that reverse it, or to none if nothing does. */
  act(action: Action): Promise<readonly Action[]>;

  // Nodes

  /** Ends the process of a node. State that is not on its disk is lost. */
  kill(node: NodeId): Promise<void>;
  /** Starts a killed node from its disk. */
  revive(node: NodeId): Promise<void>;
  /** Kills and revives a node at the same moment. */
  restart(node: NodeId): Promise<void>;
  /** Stops a node from handling messages and timers. Messages wait. */
  pauseNode(node: NodeId): Promise<void>;
  /** Lets a paused node continue. */
  resumeNode(node: NodeId): Promise<void>;
  /** Makes the election timer of a node expire. */
  timeOutNow(node: NodeId): Promise<void>;
  /** The node takes a snapshot and compacts its log (§7). */
  snapshot(node: NodeId): Promise<void>;
  /** Asks the leader to transfer leadership (thesis §3.10). Resolves before the transfer has succeeded or timed out. */
  transfer(node: NodeId): Promise<void>;

  // Membership

  /**
   * Adds a node to the cluster, as a voter unless `voter` is false. Without a name, starts a new node, in `region` if
   * that is given. With `keepsSides`, a simulated one starts on the leader's side of a partition, unless a region is
   * cut off. Resolves to its name. This and the next six methods resolve when the leader has the new configuration in
   * its log, before that is committed.
   */
  addNode(options?: AddOptions): Promise<NodeId>;
  /** The removed node learns of it when it next asks for votes (thesis §4.2.3). */
  removeNode(node: NodeId, options?: ForceOptions): Promise<void>;
  /** Re-admits a member with its new disk. It gets its vote back once it has caught up. */
  replaceNode(node: NodeId, options?: ForceOptions): Promise<void>;
  /** Makes a learner that has caught up a voter. */
  promote(node: NodeId, options?: ForceOptions): Promise<void>;
  /** Makes a voter a learner. */
  demote(node: NodeId, options?: ForceOptions): Promise<void>;
  /**
   * Sets the voters, and starts those that do not exist yet. If more than one voter changes, the cluster passes through
   * a joint configuration (§6). If `autoLeave` is false, it always does, and stays joint until
   * {@link ClusterControl.leaveJoint}.
   */
  changeMembers(voters: readonly NodeId[], options?: ChangeMembersOptions): Promise<void>;
  /** Ends a joint configuration: from now on only its new voters decide. */
  leaveJoint(): Promise<void>;

  // Links

  /** Cuts links `{ from, to }`. Each direction is a link of its own. */
  cut(links: readonly DirectedLink[]): Promise<void>;
  /** Cuts all links of a node. */
  isolate(node: NodeId): Promise<void>;
  /** Splits the network into groups of nodes. A node in two groups reaches both. */
  split(groups: readonly (readonly NodeId[])[]): Promise<void>;
  /** Ends cuts, clogs and flapping of these links, or of all. */
  heal(links?: readonly DirectedLink[]): Promise<void>;
  /** Delays all messages on these links until `forMs` have passed. 0 releases them. */
  clog(links: readonly DirectedLink[], forMs: number): Promise<void>;
  /** Makes links go down and up repeatedly until they are healed. */
  flap(links: readonly DirectedLink[], downMs: number, upMs: number): Promise<void>;
  /** Sets latency, loss, duplication, reordering or replay of these links, or of all. */
  setLinks(quality: Partial<LinkQuality>, links?: readonly DirectedLink[]): Promise<void>;

  // Disks

  /** Sets how long these nodes, or all, take to write to disk. */
  setDisk(latency: Delay, nodes?: readonly NodeId[]): Promise<void>;
  /** Makes disks fail writes. A node whose disk fails stops. */
  setWrites(writes: DiskWrites, nodes?: readonly NodeId[]): Promise<void>;
  /** Makes disks unreliable: a power failure loses that many of the last writes, although they were confirmed. 0 ends it. */
  setUnsynced(writes: number, nodes?: readonly NodeId[]): Promise<void>;
  /** Damages the disk of a node that is down. The node finds out when it is revived. */
  damageDisk(node: NodeId, damage: DiskDamage): Promise<void>;
  /** Swaps the disks of two nodes that are down. */
  swapDisks(node: NodeId, other: NodeId): Promise<void>;
  /** Backs up the disk of a node that is down. Replaces its earlier backup. */
  copyDisk(node: NodeId): Promise<void>;
  /** Replaces the disk of a node that is down by an empty one. Re-admit the node with {@link replaceNode}. */
  emptyDisk(node: NodeId): Promise<void>;
  /** Restores that backup. The node must be down. If it has run since, re-admit it with {@link replaceNode}. */
  restoreCopy(node: NodeId): Promise<void>;

  // Timing of nodes

  /** Sets how long nodes take to handle each message. */
  setHandling(delay: Delay, nodes?: readonly NodeId[]): Promise<void>;
  /** Sets the election timeout `{ min, max }` and the heartbeat interval of these nodes, or of all. `leaseMs` is for all. */
  setTiming(timing: Partial<Timing> & { readonly leaseMs?: number }, nodes?: readonly NodeId[]): Promise<void>;
  /** Makes these clocks, or all clocks, fast by that many parts per million. Negative values make them slow. */
  setClock(driftPpm: number, nodes?: readonly NodeId[]): Promise<void>;
  /** Moves the clocks of these nodes, or of all, ahead. */
  jumpClock(byMs: number, nodes?: readonly NodeId[]): Promise<void>;

  // Regions

  /** Moves a node, or `'clients'`, to another region. */
  move(actor: NodeId, region: string): Promise<void>;
  /** Stops all nodes of a region. */
  failRegion(region: string): Promise<void>;
  /** Starts the stopped nodes of a region. */
  reviveRegion(region: string): Promise<void>;
  /** Cuts all links into and out of a region. */
  cutOffRegion(region: string): Promise<void>;
  /** Heals the links of a region. */
  reconnectRegion(region: string): Promise<void>;

  // Requests

  /**
   * Writes a key. Requests resolve to their outcome: committed, failed or unknown. The clock must run. With `{ node }` only that
   * node gets the request.
   */
  set(key: string, value: string, how?: WriteOptions): Promise<RequestOutcome>;
  /** Reads a key. `how` has the read `mode`, the `node` and the lowest log index (`notBefore`). */
  get(key: string, how?: ReadOptions): Promise<RequestOutcome>;
  /** Deletes a key. */
  delete(key: string, how?: WriteOptions): Promise<RequestOutcome>;
  /** Appends text to a value. */
  append(key: string, value: string, how?: WriteOptions): Promise<RequestOutcome>;
  /** Writes only if the key has the expected value, or does not exist if that is undefined. */
  cas(key: string, expected: string | undefined, value: string, how?: WriteOptions): Promise<RequestOutcome>;

  /** Makes clients send requests steadily, instead of an earlier load. Without `load` they stop. */
  setLoad(load?: Load): Promise<void>;

  // The clock, and moves by hand

  /** Runs the clock, or shows the recorded moves of a replay. At the live end it ends By hand, unless `staysByHand` is true. */
  play(options?: PlayOptions): Promise<void>;
  /** Pauses the clock when it reaches that virtual time, in milliseconds, once. Has no effect on a real cluster. */
  pauseAt(virtualMs: number): Promise<void>;
  /** Pauses the clock. */
  pause(): Promise<void>;
  /**
   * Pauses the clock at the next event that matches, for example `[{ event: 'became-leader', actor: 'n3' }]`. Replaces the earlier
   * breakpoints. They are not part of the run.
   */
  setBreakpoints(breakpoints: readonly Breakpoint[]): Promise<void>;
  /** Sets the speed, 0.001 to 20, or `'auto'`. Auto slows down for what a person does on the screen, and not for these calls. */
  speed(timesRealTime: Speed): Promise<void>;
  /**
   * Pauses, and shows the next event. Events that the timeline hides, such as heartbeats, come with the event of the same
   * node and time. Resolves to the new events. An action, `play` and `advanceTo` first show the remaining events of that
   * time. By hand, it shows the next recorded move, or else delivers the oldest message that is not held.
   */
  step(): Promise<readonly TimelineEvent[]>;
  /** Goes on by hand: messages wait, and timers stand still. `status().waiting` lists the messages. `false` ends it. */
  byHand(isOn?: boolean): Promise<void>;
  /** Delivers one of `status().waiting`. By hand, it resolves after the whole reaction. */
  deliver(message: Pick<MessageView, 'messageId' | 'from' | 'to'>): Promise<void>;
  /** By hand: delivers messages, oldest first, until the cluster is quiet or 500 have arrived. Held ones stay. Resolves to their number. */
  deliverAll(): Promise<number>;
  /** Plays as fast as possible until that virtual time, in milliseconds. By hand it is the move `wait`, and a replay stops at its end. */
  advanceTo(virtualMs: number): Promise<void>;

  // The run, and Undo

  /** The events on the timeline, as plain data. A long timeline has dropped its oldest ones. */
  events(): Promise<readonly TimelineEvent[]>;
  /** The run so far, which {@link ClusterControl.load} replays. */
  run(): Promise<Run>;
  /** Replaces this cluster with a new one. By default it has the same seed and the default config. `config.regions` can be a preset. */
  reset(options?: {
    readonly nodes?: number;
    readonly seed?: number;
    readonly config?: Partial<RunConfig>;
  }): Promise<void>;
  /**
   * Replaces this cluster with one that replays the run. With `{ atMs }` it goes to that virtual moment at once, in milliseconds.
   * At the end of the run it then continues as a cluster of its own.
   */
  load(run: Run, options?: LoadOptions): Promise<void>;
  /** Ends the replay of a loaded run: its remaining actions are left out. */
  endReplay(): Promise<void>;
  /** Performs the inverse of the last action that can be undone. Resolves to that action, or to undefined if there is none. By hand it takes back one move. */
  undo(): Promise<Action | undefined>;
  /**
   * Goes back to the moment before the last action or request, as the Undo button does. Resolves to that action, or to undefined
   * if there is none. Only a simulated cluster can go back.
   */
  takeBack(): Promise<Action | undefined>;
  /** Returns to the moment at which an action was taken back, unless the run was changed or reloaded since. Resolves to that action, or to undefined. */
  redo(): Promise<Action | undefined>;

  // Listening and closing

  /** Calls the listener with new events and changes of the clock. Returns a function that ends this. */
  subscribe(listener: (update: ClusterUpdate) => void): () => void;
  /** Stops the cluster, and closes its workers and databases. */
  dispose(): Promise<void>;
}

/** The part of a cluster that is for the screen, and not for scripts. */
interface ScreenControl {
  readonly pacer?: PacerControl;
  /** The run so far, and the rest of a replay that is in progress. */
  wholeRun?(): Promise<Run>;
  /** Whether a simulated leader gets the changes of members that it is certain to refuse. A challenge would count them as moves. */
  recordsRefusals?: boolean;
  /**
   * Performs actions as one step of Undo. In a simulation no time passes from the view that `plan` gets to the last action.
   * A refusal does not stop the others. Resolves to the reason for each action that was refused, in its place.
   * If `continues` is true for the last step of a simulation, the actions become part of that step.
   */
  actAsOne(
    plan: (view: View) => readonly Action[],
    continues?: (last: Action) => boolean,
  ): Promise<readonly (string | undefined)[]>;
  /**
   * `actAsOne` waits for the end of a jump ahead. With this, a simulation also asks `plan` during its jumps, until `plan` has returned
   * actions or the returned function is called.
   */
  actDuringJumps?(plan: (view: View) => readonly Action[], continues: (last: Action) => boolean): () => void;
  /** Plans a command in its turn, and performs the planned actions. Rejects if it is refused. */
  carryOut(command: Exclude<ClusterCommand, { readonly type: 'deliver-all' }>): Promise<CarriedOut>;
}
