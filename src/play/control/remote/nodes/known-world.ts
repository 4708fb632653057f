import { isLinkAction } from '../../../../core/driver/fault-layer.ts';
import type { NodeId } from '../../../../core/raft/types.ts';
import { type Action, type DirectedLink, isProcessAction } from '../../../../core/run/action.ts';
import type { ActionEvent, OpenReason, TimelineEvent } from '../../../../core/timeline/events/event.ts';
import type { RunConfig } from '../../../../core/run/run.ts';
import { linkKey, linksOfKeys, notLate } from '../../../../core/run/links.ts';
import { type Absence, followAbsence } from '../../../../core/timeline/view/absence.ts';
import type { View } from '../../../../core/timeline/view/view.ts';
import { validateAction } from '../../../../core/run-input/validate-action.ts';
import { changeWorld, initialWorld, regainsContact, withoutMachine, type World } from '../../../../core/run/world.ts';
import { Hearing } from './hearing.ts';
import { InitialState } from './initial-state.ts';
import type { NodeConnection } from '../../../../adapter/protocol/node-connection.ts';
import type { RemoteNodesOptions } from './options.ts';
import type { CommandTag } from '../../../../core/timeline/events/command-tag.ts';

function isStop(action: Action): action is Extract<Action, { readonly type: 'kill' | 'crash' | 'pause' }> {
  return action.type === 'kill' || action.type === 'crash' || action.type === 'pause';
}

/** The processes and links of a real cluster, as far as the page knows them. */
export class KnownWorld {
  /** The moment 0 of the timeline, microseconds since 1970. */
  readonly startedUs: number;
  readonly hearing: Hearing;
  /** Called after a node has stopped or become unreachable. */
  onStop: () => void = () => undefined;
  #world: World | undefined;
  #absence: Absence | undefined;
  readonly #initialState = new InitialState();
  /** The tag of each node's change of address, until the node returns. */
  readonly #moves = new Map<NodeId, CommandTag>();
  /** The links with a quality of their own in a stored recording, until their senders report them. */
  readonly #doubtedLinks = new Set<string>();
  readonly #options: RemoteNodesOptions;

  constructor(options: RemoteNodesOptions) {
    this.#options = options;
    this.startedUs = options.past?.originUs ?? options.nowUs();
    this.hearing = new Hearing(options.onEvents);
  }

  /** Undefined until a node is connected. */
  get world(): World | undefined {
    return this.#world;
  }

  /** How long after its start a node can campaign. */
  get firstElectionUs(): number {
    return (this.#world?.newTiming.electionTimeoutMs.min ?? 0) * 1_000;
  }

  /** Only the first call counts. */
  start(config: RunConfig): void {
    this.#world ??= initialWorld(config);
  }

  /** Goes on after a stored recording. The page has lost all nodes at its end, and finds them again as it does after a sleep. */
  resume({ world, atUs, hasHearing, absence }: View): void {
    this.#absence = absence;
    this.#world = world;
    this.#initialState.end();
    this.hearing.resume(hasHearing === true, world.nodes, this.nowUs());
    for (const key of Object.keys(world.linkQualities)) this.#doubtedLinks.add(key);
    const running = world.nodes.filter((node) => world.machines[node]?.status !== 'down');
    const actions: Action[] = running.map((node) => {
      const reason = `This page was away, so it has no events of ${node}.`;
      return { type: 'crash', node, reason, isUnreachable: true };
    });
    if (world.load !== undefined) actions.unshift({ type: 'set-load' });
    // Without a running node, no report would tell when the page was back.
    const mark = running.length > 0 && ({ isPageAway: true } as const);
    for (const action of actions) this.#apply({ type: 'action', action, ...mark }, atUs + 1);
  }

  /** Call when a page that was away has had the time to try each node. Its absence explains no further silence. */
  giveUpAwaited(): void {
    for (const node of this.#absence?.awaited ?? []) {
      if (this.#world?.machines[node]?.isUnreachable !== true) continue;
      const reason = `${node} cannot be reached by this page since its return.`;
      this.record({ type: 'crash', node, reason, isUnreachable: true });
    }
  }

  #pass(stream: string, events: readonly TimelineEvent[]): void {
    this.#absence = events.reduce(followAbsence, this.#absence);
    this.#options.onEvents(stream, events);
  }

  /** Call when a node has reported all faults of its links. Those of a stored recording may have ended meanwhile. */
  settleQualities(node: NodeId): void {
    const links = linksOfKeys([...this.#doubtedLinks]).filter(({ from }) => from === node);
    for (const { from, to } of links) this.#doubtedLinks.delete(linkKey(from, to));
    if (this.#world === undefined || links.length === 0) return;
    const quality = { reordering: notLate, replay: notLate, ...this.#world.network };
    const action = { type: 'set-links', links, quality } as const;
    if (validateAction(this.#world, action).possible) this.#apply({ type: 'action', action, isInitial: true });
  }

  /** The present moment of the timeline. */
  nowUs(): number {
    return this.#options.nowUs() - this.startedUs;
  }

  /** Applies an action of the world to the timeline, unless it would change nothing. */
  record(action: Action, atUs: number = this.nowUs(), command?: CommandTag): void {
    if (this.#world === undefined || !validateAction(this.#world, action).possible) return;
    const event = this.toEvent(
      action,
      undefined,
      action.type === 'revive' ? this.#endMove(action.node, command) : command,
    );
    this.#apply(event, atUs);
    // The page misses the events of a started node until it connects. That matters once the node can have won an election.
    const isUnheard = action.type === 'revive' && this.nowUs() - atUs >= this.firstElectionUs;
    if (isUnheard) this.hearing.noteUnheardStart(action.node, atUs);
    if (isStop(action)) this.onStop();
  }

  /** Opens links that are shown as cut, although the page has heard of no heal. */
  recordOpenLinks(links: readonly DirectedLink[], openReason: OpenReason): void {
    this.#apply({ type: 'action', action: { type: 'heal', links }, openReason });
  }

  #apply(event: ActionEvent, atUs = this.nowUs()): void {
    if (this.#world === undefined) return;
    this.#followHearing(event.action, atUs);
    this.#world = changeWorld(this.#world, event.action, atUs);
    this.#pass('cluster', [{ atUs, actor: 'cluster', event }]);
  }

  /** A machine announces the new address of its node, and then restarts the node there. A paused node restarts when it is resumed. */
  recordNewAddress(node: NodeId): void {
    const machine = this.#world?.machines[node];
    if (machine?.status !== 'up' && machine?.isUnreachable !== true) return;
    const atUs = this.nowUs();
    const command: CommandTag = { id: `address-${atUs}`, action: { type: 'restart', node }, isNewAddress: true };
    this.record({ type: 'kill', node }, atUs, command);
    this.#moves.set(node, command);
  }

  /** The return gets the tag of the stop, so that both are told as one restart, unless a person has asked for it. */
  #endMove(node: NodeId, command: CommandTag | undefined): CommandTag | undefined {
    const move = this.#moves.get(node);
    this.#moves.delete(node);
    const isAsked = command !== undefined && command.isNewAddress !== true;
    return isAsked ? command : (move ?? command);
  }

  /** Applies an action whose event a node has sent. Returns false if the action is ruled out. */
  applyReported(action: Action): boolean {
    if (this.#world === undefined) return false;
    // This page has recorded its own commands already.
    if (isProcessAction(action) && !validateAction(this.#world, action).possible) return false;
    const confirmed = action.type === 'set-links' ? action.links : undefined;
    for (const { from, to } of confirmed ?? []) this.#doubtedLinks.delete(linkKey(from, to));
    this.#followHearing(action, this.nowUs());
    this.#world = changeWorld(this.#world, action, this.nowUs());
    if (isStop(action)) this.onStop();
    return true;
  }

  /** Call when events of a node are missing for good, because they came through a connection that has ended. */
  recordLostEvents(node: NodeId): void {
    const status = this.#world?.machines[node]?.status;
    if (status === 'up' || this.hearing.isLate(node)) this.hearing.change(node, 'lost', this.nowUs());
  }

  /** Call it before the action changes the world. */
  #followHearing(action: Action, atUs: number): void {
    const { hearing } = this;
    if (action.type === 'crash' && action.isUnreachable === true) return hearing.change(action.node, 'lost', atUs);
    if (isStop(action)) hearing.noteStop(action.node, atUs);
    if (action.type === 'start-node') hearing.noteAdded(action.node, atUs);
    if (action.type === 'revive' && !regainsContact(action, this.#world)) hearing.endStream(action.node);
  }

  addEvents(stream: string, events: readonly TimelineEvent[]): void {
    this.#initialState.noteReport(stream, this.#world?.nodes ?? []);
    this.hearing.begin(stream, events, () => this.#listRunning());
    this.#pass(stream, events);
    this.hearing.noteEvents(stream, events);
  }

  #listRunning(): readonly NodeId[] {
    return this.#world?.nodes.filter((id) => this.#world?.machines[id]?.status === 'up') ?? [];
  }

  remove(node: NodeId): void {
    if (this.#world?.machines[node] === undefined) return;
    this.hearing.endStream(node);
    this.#world = withoutMachine(this.#world, node);
    this.#options.onEvents('cluster', [{ atUs: this.nowUs(), actor: node, event: { type: 'node-left' } }]);
  }

  /** Call it before the action changes the world. */
  toEvent(action: Action, reporter?: NodeConnection, command?: CommandTag): ActionEvent {
    if (regainsContact(action, this.#world)) return { type: 'action', action, isContact: true };
    // A node that connects reports the faults that its links have already.
    const isFound = reporter?.hasReported === false && isLinkAction(action) && command === undefined;
    const isInitial = isFound || this.#initialState.includes(action);
    return { type: 'action', action, ...(isInitial ? { isInitial } : command && { command }) };
  }
}
