import { fromJsonMessage, toJsonMessage } from '../../host/link-message.ts';
import { isLinkAction } from '../../host/fault-layer.ts';
import type { NodeEnvelope } from '../../host/node-event-loop.ts';
import { type Configuration, membersOf, type NodeId } from '../../raft/types.ts';
import { type Action, type DirectedLink, isProcessAction } from '../../timeline/run/action.ts';
import type { ActionEvent, EventBody, TimelineEvent } from '../../timeline/events/event.ts';
import { linksOfKeys } from '../../timeline/run/links.ts';
import type { RunConfig } from '../../timeline/run/run.ts';
import { validateAction } from '../../timeline/input/validate-action.ts';
import {
  changeWorld,
  initialWorld,
  nodeIds,
  regainsContact,
  withoutMachine,
  type World,
} from '../../timeline/run/world.ts';
import { ClusterError, type RealNode, TokenError } from '../cluster-control.ts';
import type { NodeAddress, NodeFrame, PageFrame, UnsupportedCommands } from '../../attach/attach-protocol.ts';
import { MemberEventRelay } from '../../attach/event-feed.ts';
import { InitialState } from './initial-state.ts';
import { LifeSigns } from './life-signs.ts';
import { NameClaim } from './name-claim.ts';
import { type ContentFrame, NodeConnection } from './node-connection.ts';
import type { OpenSocket } from '../../attach/page-socket.ts';
import { describeLostTab, type TabRequest, type TabResult } from '../../attach/tab-requests.ts';
import type { TokenSource } from '../../attach/token-source.ts';
import { errorMessage } from '../../base/errors.ts';
import { AwayWatch, SILENCE_LIMIT_MS } from '../../attach/away-watch.ts';
import { HeldCuts } from './held-cuts.ts';
import { mapTimes } from '../../attach/event-moments.ts';

type Frame<Type extends NodeFrame['type']> = Extract<NodeFrame, { readonly type: Type }>;

/** How long a node may be disconnected before it is shown as crashed, milliseconds. */
const DISCONNECT_GRACE_MS = 400;
/** So many times longer if its parent process can still tell whether it has ended. */
const MAX_PARENT_WAITS = 10;
/** How long to wait for connections, and how often to check, milliseconds. */
const CONNECT_TIMEOUT_MS = 1_500;
const POLL_MS = 10;
/** A page that wakes renews its connections within this time. */
const AFTER_WAKE_US = 3_000_000;
/** An attempt from before the network returned can hang until the silence limit. A backoff and two handshakes follow. */
const RECONNECT_US = (SILENCE_LIMIT_MS + 3_000) * 1_000;
/** The nodes of the page's cluster get this time to answer, before a node of another cluster counts as their replacement. */
const REPLACED_AFTER_US = 2_000_000;
/** A dropped node of another cluster is dialled at least once a second. It counts as answering for this long. */
const FOREIGN_ANSWER_US = 3_000_000;
/** A node that has refused a tab with a key may still be connected to its earlier page. */
const REJOIN_MS = 1_000;
/** A node answers a ping each second. Without any news for this long, the picture is not live, milliseconds. */
const STALE_MS = 2_500;
/** A worker that has started after a sleep has another clock than its page. A smaller difference is taken for a delay. */
const MAX_WORKER_LAG_US = 1_000_000;

export interface RemoteNodesOptions {
  /** `ws://host:port` of any node. */
  readonly address: string;
  readonly token: TokenSource;
  /** Set for a hosted cluster. Its addresses then come from {@link RemoteNodes.setPlaces}, and `address` is not dialled. */
  readonly hosted?: ClusterIntroduction | undefined;
  /** Returns true while the page is connected to the parent process of that node. */
  readonly hasParent?: (node: NodeId) => boolean;
  readonly openSocket: OpenSocket;
  /** The page's clock, microseconds since 1970. */
  readonly nowUs: () => number;
  /** Events of one node, or of `cluster`. Times are the page's, since {@link RemoteNodes.startedUs}. */
  readonly onEvents: (stream: string, events: readonly TimelineEvent[]) => void;
  readonly onReply: (from: NodeId, reply: Frame<'reply'>) => void;
  readonly onNodesChanged: () => void;
  readonly onProblem: (message: string) => void;
  /** More nodes of another cluster answer than of this one, such as at that address. It is called again at each attempt. */
  readonly onReplaced?: ((address: string) => void) | undefined;
}

/** The first node's report about its cluster. */
export interface ClusterIntroduction {
  readonly cluster: string;
  readonly config: RunConfig;
  readonly unsupported: UnsupportedCommands;
}

/**
 * The page's connections to the nodes of a real cluster, and the known state of its processes and links. Nodes in tabs have no address; other nodes relay their events and messages.
 */
export class RemoteNodes {
  /** When the page attached, microseconds since 1970. */
  readonly startedUs: number;
  /** Rejects with a ClusterError if no node accepts this page. */
  readonly introduction: Promise<ClusterIntroduction>;
  /** Undefined until a node is connected. */
  world: World | undefined;
  /** Receives the messages to the node in this page. */
  onMemberMessage: (envelope: NodeEnvelope) => void = () => undefined;
  /** Called when another page needs a state report of the node in this page. */
  onStateReportRequest: () => void = () => undefined;
  /** Answers the requests of other pages and of commands for the node in this page. */
  onTabRequest: (request: TabRequest) => Promise<TabResult> = () => Promise.resolve({ type: 'done' });
  readonly #options: RemoteNodesOptions;
  readonly #watch = new AwayWatch();
  /** When the picture was last known to be current, on the clock of the watch. */
  #currentMs = this.#watch.check();
  /** The last status of each node, as its parent process reported it. */
  readonly #processes = new Map<NodeId, Frame<'processes'>['processes'][number]['status']>();
  readonly #heldCuts = new HeldCuts();
  readonly #firstConnection: NodeConnection | undefined;
  readonly #connections = new Map<NodeId, NodeConnection>();
  readonly #configurations = new Map<NodeId, Configuration>();
  readonly #facts = new Map<NodeId, readonly string[]>();
  /** Removed members that have ended for good. */
  readonly #removed = new Set<NodeId>();
  #departed: readonly NodeId[] = [];
  readonly #startedElsewhere = new Set<NodeId>();
  /** The node in this page. */
  #member: NodeId | undefined;
  #memberKey: string | undefined;
  /** When the page itself last slept or stalled. */
  #absence: { readonly fromUs: number; readonly untilUs: number } | undefined;
  /** When the page last got an answer after it had lost all nodes, microseconds since 1970. */
  #regainedUs = -Infinity;
  readonly #lastEventUs = new Map<NodeId, number>();
  readonly #initialState = new InitialState();
  readonly #lifeSigns = new LifeSigns();
  /** Until the nodes have accepted its name, another tab may run that node. */
  #isClaiming = false;
  readonly #nameClaim = new NameClaim();
  readonly #eventRelay: MemberEventRelay;
  /** Nodes in other tabs that report events. */
  readonly #activeTabs = new Set<NodeId>();
  /** The node that passes on the events of each, until the page loses that node. */
  readonly #relays = new Map<NodeId, NodeId>();
  /** Nodes in other tabs that a configuration has named. */
  readonly #knownTabs = new Set<NodeId>();
  readonly #commands = new Map<number, { resolve: () => void; reject: (error: Error) => void; node: NodeId }>();
  #commandCount = 0;
  #resolveIntroduction: (introduction: ClusterIntroduction) => void = () => undefined;
  #rejectIntroduction: (error: Error) => void = () => undefined;
  #cluster: string | undefined;
  /** Tells apart clusters with the same name. Undefined before the cluster is created, and for other programs. */
  clusterId: string | undefined;
  /** The connections whose node has last named that id. */
  readonly #ownConnections = new WeakSet<NodeConnection>();
  readonly #reportedStrays = new WeakSet<NodeConnection>();
  /** The connections whose node has last named another id. */
  readonly #foreignAnswers = new Map<NodeConnection, { readonly clusterId: string; readonly atUs: number }>();
  /** Since when more nodes of another cluster have answered than of this one. */
  #foreignSinceUs: number | undefined;
  /** Whether a node has proved that it knows the token. */
  #hasProof = false;
  /** Whether members of this cluster can be tabs. One may remain from a time when the nodes accepted tabs. */
  #hasTabs = true;
  #isClosed = false;

  constructor(options: RemoteNodesOptions) {
    this.#options = options;
    this.startedUs = options.nowUs();
    this.introduction = new Promise((resolve, reject) => {
      this.#resolveIntroduction = resolve;
      this.#rejectIntroduction = reject;
    });
    this.#eventRelay = new MemberEventRelay({
      connectedNodes: () => this.#connectedNodes(),
      clockAheadUs: (node) => this.#connections.get(node)?.clock.aheadUs ?? 0,
      send: (node, frame) => this.send(node, frame),
      requestStateReport: () => this.onStateReportRequest(),
    });
    this.#watch.subscribe((countedMs) => this.#handleWake(countedMs));
    const { hosted } = options;
    this.#firstConnection = hosted === undefined ? this.#connect([options.address], undefined) : undefined;
    if (hosted === undefined) return;
    this.#cluster = hosted.cluster;
    this.world = initialWorld(hosted.config);
    this.#resolveIntroduction(hosted);
  }

  status(): readonly RealNode[] {
    const nodes = this.world?.nodes ?? [];
    return nodes.map((id) => {
      const connection = this.#connections.get(id);
      return {
        id,
        address: connection?.address,
        facts: this.#facts.get(id),
        isRemoved: this.#removed.has(id),
        isStartedElsewhere: this.#startedElsewhere.has(id),
        isConnected: connection?.isReady ?? (id === this.#member || this.#activeTabs.has(id)),
        roundTripUs: connection?.clock.roundTripUs,
        peerRoundTripsMs: connection?.peerRoundTripsMs,
        clockAheadUs: connection?.clock.aheadUs,
        clockDoubtUs: connection?.clock.doubtUs,
        dropped: connection?.dropped ?? 0,
      };
    });
  }

  /** How long ago the page last had news of the cluster, sleep included. Undefined while the picture is live. */
  measurePictureAgeUs(): number | undefined {
    const nowMs = this.#watch.check();
    const nodes = [...this.#connections.keys()];
    // While no node runs, a parent that says so is all the news there is.
    const isKnownIdle =
      nodes.every((id) => this.world?.machines[id]?.status !== 'up') &&
      nodes.some((id) => this.#processes.get(id) !== 'up' && this.#options.hasParent?.(id) === true);
    if (isKnownIdle) this.#currentMs = nowMs;
    const ageMs = nowMs - this.#currentMs;
    return ageMs > STALE_MS ? Math.round(ageMs * 1_000) : undefined;
  }

  /** True while the page renews its connections after a sleep or a stall. */
  get isWaking(): boolean {
    return this.#absence !== undefined && this.#nowUs() - this.#absence.untilUs <= AFTER_WAKE_US;
  }

  /** True after a sleep or a loss of all nodes, until the page has had the time to try each node again. */
  get isReconnecting(): boolean {
    return this.isWaking || (this.#options.nowUs() - this.#regainedUs < RECONNECT_US && !this.#hasLostAll());
  }

  isConnected(node: NodeId): boolean {
    return this.#connections.get(node)?.isReady ?? false;
  }

  /** Returns true for a node that runs in a tab, this one or another. */
  isInTab(node: NodeId): boolean {
    return node === this.#member || this.#isInOtherTab(node);
  }

  /** Hides the machines that have left a hosted cluster, even if a node that lags behind still lists them. */
  setDeparted(nodes: readonly NodeId[]): void {
    this.#departed = nodes;
    for (const node of nodes) this.#hide(node);
  }

  /** Connects to the nodes of a hosted cluster's machines, and drops those that are no longer among them. */
  setPlaces(places: readonly { readonly id: NodeId; readonly address: string }[]): void {
    for (const [id, connection] of this.#connections) {
      const address = places.find((place) => place.id === id)?.address;
      if (connection.address === `ws://${address}`) continue;
      connection.close();
      this.#connections.delete(id);
      this.#endCommandsOf(id);
      // Its machine has started it at another address.
      this.recordAction({ type: 'kill', node: id });
    }
    this.#addAddresses(places.map(({ id, address }) => ({ id, addresses: [address] })));
    this.#removeFormerTabs();
  }

  listCutsFrom(node: NodeId): readonly DirectedLink[] {
    return linksOfKeys([...(this.world?.cuts ?? [])]).filter(({ from }) => from === node);
  }

  /** Cuts or heals links of a paused node, which cannot answer. It gets a heal at once, and a cut when it resumes. */
  changePausedLinks(node: NodeId, type: 'cut' | 'heal', links: readonly DirectedLink[]): void {
    this.recordAction({ type, links });
    if (type === 'cut') return this.#heldCuts.add(links);
    this.#heldCuts.drop(links);
    // If the connection ends first, the next one reports the node's cuts.
    this.execute(node, { type, links }).catch(() => undefined);
  }

  /** Call when a paused node resumes, or just before. */
  sendHeldCuts(node: NodeId): void {
    const links = this.#heldCuts.takeFrom(node);
    // If the connection ends first, the next one restores them.
    if (links.length > 0) this.execute(node, { type: 'cut', links }).catch(() => undefined);
  }

  /** Any connected node, if possible not `excluded`. */
  findConnected(excluded?: NodeId): NodeId | undefined {
    const connected = this.#connectedNodes();
    return connected.find((id) => id !== excluded) ?? connected[0];
  }

  /** Returns false if the node is not connected. */
  send(node: NodeId, frame: PageFrame): boolean {
    return this.#connections.get(node)?.send(frame) ?? false;
  }

  /** Makes a node carry out an action. Rejects with a ClusterError. */
  async execute(node: NodeId, action: Action): Promise<void> {
    await this.waitForConnections([node]);
    this.#commandCount += 1;
    const id = this.#commandCount;
    return new Promise((resolve, reject) => {
      this.#commands.set(id, { resolve, reject, node });
      if (this.send(node, { type: 'command', id, action })) return;
      this.#endCommand(id, new ClusterError(`${node} did not get the command: this page cannot reach it.`));
    });
  }

  /** Waits until each node is connected or down, for at most {@link CONNECT_TIMEOUT_MS}. */
  async waitForConnections(nodes = this.world?.nodes ?? []): Promise<void> {
    const isConnecting = (id: NodeId): boolean => {
      const { status = 'down', isUnreachable = false } = this.world?.machines[id] ?? {};
      return (
        !this.isConnected(id) && this.#connections.has(id) && (status !== 'down' || (isUnreachable && this.isWaking))
      );
    };
    const untilUs = this.#options.nowUs() + CONNECT_TIMEOUT_MS * 1_000;
    while (!this.#isClosed && nodes.some(isConnecting) && this.#options.nowUs() < untilUs) {
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }

  /** Applies an action of the world to the timeline, unless it would change nothing. */
  recordAction(action: Action, atUs: number = this.#nowUs()): void {
    if (this.world === undefined || !validateAction(this.world, action).possible) return;
    const event = this.#toEvent(action);
    this.world = changeWorld(this.world, action, atUs);
    this.#options.onEvents('cluster', [{ atUs, actor: 'cluster', event }]);
  }

  /** Announces the node in this page. Rejects with a NameTakenError if another node has its name. */
  async join(node: NodeId, key?: string): Promise<void> {
    this.#memberKey = key;
    this.#isClaiming = true;
    this.#announceMember(node);
    try {
      await this.#nameClaim.waitForReplies(node, this.#connectedNodes());
    } catch (error) {
      this.part();
      throw error;
    } finally {
      this.#isClaiming = false;
    }
    this.#activeTabs.delete(node);
    this.#addNodes([node]);
  }

  /** Announces that this page runs no node any more. */
  part(): void {
    this.#announceMember(undefined);
    this.#removeFormerTabs();
  }

  /** Sends a message of the node in this page, directly or through another node. */
  sendFromMember({ messageId, to, message }: NodeEnvelope): void {
    const through = this.isConnected(to) ? to : this.findConnected();
    if (through === undefined) return;
    this.send(through, { type: 'peer-message', messageId, to, message: toJsonMessage(message) });
  }

  /** Tells the other pages of an action on the node in this page, or on its links. */
  announce(action: Action): void {
    this.#eventRelay.add([{ atUs: this.#options.nowUs(), actor: 'cluster', event: { type: 'action', action } }]);
  }

  /** Takes events of the node in this page. Their times are those of its worker. */
  addMemberEvents(node: NodeId, reported: readonly TimelineEvent[]): void {
    const lagUs = this.#options.nowUs() - (reported.at(-1)?.atUs ?? 0);
    const isSameClock = Math.abs(lagUs) < MAX_WORKER_LAG_US;
    const events = isSameClock ? reported : reported.map((timed) => mapTimes(timed, (momentUs) => momentUs + lagUs));
    this.#addEvents(node, events);
    this.#eventRelay.add(events);
  }

  close(): void {
    this.#isClosed = true;
    this.#eventRelay.close();
    this.#firstConnection?.close();
    for (const connection of this.#connections.values()) connection.close();
    for (const id of this.#commands.keys()) this.#endCommand(id, new ClusterError('The page has detached.'));
  }

  #nowUs(): number {
    return this.#options.nowUs() - this.startedUs;
  }

  /** Call it before the action changes the world. */
  #toEvent(action: Action, reporter?: NodeConnection): ActionEvent {
    if (regainsContact(action, this.world)) return { type: 'action', action, isContact: true };
    const isInitial = this.#initialState.includes(action) || (reporter?.hasReported === false && isLinkAction(action));
    return { type: 'action', action, ...(isInitial && { isInitial }) };
  }

  #connectedNodes(): readonly NodeId[] {
    return [...this.#connections].filter(([, connection]) => connection.isReady).map(([id]) => id);
  }

  #connect(addresses: readonly [string, ...string[]], expected: NodeId | undefined): NodeConnection {
    const { token, openSocket, nowUs } = this.#options;
    const report = (reason: string): void =>
      this.#options.onProblem(`${expected ?? connection.node ?? connection.address}: ${reason}`);
    const connection: NodeConnection = new NodeConnection({
      addresses,
      token,
      expected,
      requiresProof: () => this.#hasProof,
      openSocket,
      nowUs,
      watch: this.#watch,
      isWorthDialling: () => this.#mayRun(connection.node ?? expected ?? ''),
      onCurrent: () => (this.#currentMs = this.#watch.check()),
      onBadFrame: report,
      onFrame: (frame) => {
        if (!this.#isClosed) this.#handleFrame(connection, expected, frame);
      },
      onLost: (reason) => this.#handleLoss(connection, expected, reason),
      onRejected: (reason, needsToken) => {
        if (this.world === undefined) this.#rejectIntroduction(new (needsToken ? TokenError : ClusterError)(reason));
        // Its host has started over, which the parent process tells.
        else if (needsToken && this.#options.hosted !== undefined) {
          this.#handleLoss(connection, expected, 'another cluster runs there');
        } else {
          report(reason);
          this.#handleLoss(connection, expected, 'it refuses this page');
        }
      },
      isPaused: () => this.#isKnownPaused(connection.node ?? expected ?? ''),
    });
    return connection;
  }

  /** In a hosted cluster, a node ends with its parent. Elsewhere, other nodes pass on what the parent says. */
  #mayRun(node: NodeId): boolean {
    const { hosted, hasParent } = this.#options;
    const isDown = this.#processes.get(node) === 'down';
    return hosted === undefined ? !isDown || this.findConnected() === undefined : !isDown && hasParent?.(node) === true;
  }

  #isKnownPaused(node: NodeId): boolean {
    return this.world?.machines[node]?.status === 'paused' && this.#mayRun(node);
  }

  /** Returns true if the page has lost its last node, and no answer has been noted since. `returned` has just answered. */
  #hasLostAll(returned?: NodeConnection): boolean {
    const all = [...this.#connections.values()];
    return (
      all.every((one) => one === returned || !one.isAttached) &&
      all.some(({ lostUs }) => lostUs !== Infinity && lostUs > this.#regainedUs)
    );
  }

  #noteAnswer(returned?: NodeConnection): void {
    if (this.#hasLostAll(returned)) this.#regainedUs = this.#options.nowUs();
  }

  #handleWake(countedMs: number): void {
    const untilUs = this.#nowUs();
    this.#absence = { fromUs: Math.max(0, untilUs - Math.round(countedMs * 1_000)), untilUs };
  }

  /** A connection that has not survived the page's sleep leaves a gap in the events, even if the page reconnects at once. */
  #recordGap(node: NodeId): void {
    const absence = this.#absence;
    if (absence === undefined || !this.isWaking) return;
    const lastUs = this.#lastEventUs.get(node);
    if (lastUs === undefined || this.world?.machines[node]?.status !== 'up') return;
    const reason = `This page was asleep or busy, and lost its connection to ${node}.`;
    const sinceUs = Math.max(absence.fromUs, lastUs + 1);
    this.recordAction({ type: 'crash', node, reason, isUnreachable: true }, sinceUs);
  }

  /** The page will not be told if a tab behind a lost node closes. A tab that still runs soon reports again. */
  #doubtTabsBehind(relay: NodeId): void {
    for (const [node, through] of this.#relays) {
      if (through !== relay) continue;
      this.#relays.delete(node);
      setTimeout(() => {
        const isSilent = !this.#relays.has(node) && this.world?.machines[node]?.status === 'up';
        if (this.#isClosed || !isSilent || !this.#activeTabs.delete(node)) return;
        const reason = `${node} cannot be reached by this page: no node passes on its events.`;
        this.recordAction({ type: 'crash', node, reason, isUnreachable: true });
      }, STALE_MS);
    }
  }

  #handleLoss(connection: NodeConnection, expected: NodeId | undefined, reason: string): void {
    const node = connection.node ?? expected;
    if (this.world === undefined) {
      connection.close();
      const message = `No node of a cluster can be reached at ${connection.address}: ${reason}.`;
      return this.#rejectIntroduction(new ClusterError(message));
    }
    if (node === undefined) return;
    this.#endCommandsOf(node);
    this.#doubtTabsBehind(node);
    this.#recordGap(node);
    // The supervisor may report the reason soon, and the page may reconnect at once.
    const judge = (waitsLeft: number): void => {
      if (this.#isClosed || this.isConnected(node) || this.world?.machines[node]?.status === 'down') return;
      // If this connection is lost too, that is judged anew.
      if (connection.isAttached) return;
      if (this.#isKnownPaused(node) && this.#options.hosted !== undefined) {
        return void setTimeout(() => judge(waitsLeft), DISCONNECT_GRACE_MS);
      }
      if (waitsLeft > 0 && this.#options.hasParent?.(node) === true) {
        setTimeout(() => judge(waitsLeft - 1), DISCONNECT_GRACE_MS);
      } else {
        this.recordAction({
          type: 'crash',
          node,
          reason: `${node} cannot be reached by this page: ${reason}.`,
          isUnreachable: true,
        });
      }
    };
    setTimeout(() => judge(MAX_PARENT_WAITS), DISCONNECT_GRACE_MS);
  }

  #handleFrame(connection: NodeConnection, expected: NodeId | undefined, frame: ContentFrame): void {
    const { node } = connection;
    switch (frame.type) {
      case 'welcome':
        return this.#handleWelcome(connection, expected, frame);
      case 'events':
        if (frame.clusterId !== undefined && !this.#admit(connection, frame.clusterId)) return;
        if (node !== undefined) this.#addEvents(node, frame.events, connection);
        return;
      case 'nodes':
        return this.#options.hosted === undefined ? this.#addAddresses(frame.nodes) : undefined;
      case 'processes':
        // The parents of a hosted cluster know it sooner than their nodes.
        return this.#options.hosted === undefined ? this.updateProcesses(frame.processes) : undefined;
      case 'tab-request':
        return void this.onTabRequest(frame.request).then((result) =>
          connection.send({ type: 'tab-reply', id: frame.id, result }),
        );
      case 'reply':
        if (node !== undefined) this.#options.onReply(node, frame);
        return;
      case 'peer-message': {
        const { messageId, from, disk } = frame;
        const message = fromJsonMessage(frame.message);
        if (message === undefined || this.#member === undefined) return;
        return this.onMemberMessage({ messageId, from, disk, to: this.#member, message });
      }
      case 'report-state':
        return this.onStateReportRequest();
      case 'joined':
        this.clusterId ??= frame.clusterId;
        return void this.#nameClaim.handleReply(node, frame.node, undefined);
      case 'join-refused':
        if (this.#nameClaim.handleReply(node, frame.node, frame.reason) || frame.node !== this.#member) return;
        if (this.#memberKey !== undefined) return void setTimeout(() => this.#sendJoin(connection), REJOIN_MS);
        return this.#options.onProblem(`${node ?? 'A node'}: ${frame.reason}`);
      case 'command-done':
        return this.#endCommand(frame.id, undefined);
      case 'command-refused':
        return this.#endCommand(frame.id, new ClusterError(frame.reason));
    }
  }

  #handleWelcome(connection: NodeConnection, expected: NodeId | undefined, frame: Frame<'welcome'>): void {
    const { node, cluster, clusterId, unsupported, nodes } = frame;
    if ((this.#cluster ?? cluster) !== cluster || (expected ?? node) !== node) {
      connection.close();
      const message = `The node at ${connection.address} is ${node} of cluster ${cluster}, not ${expected ?? 'a node'} of this one.`;
      return this.#options.onProblem(message);
    }
    this.#ownConnections.delete(connection);
    this.#foreignAnswers.delete(connection);
    if (clusterId !== undefined && !this.#admit(connection, clusterId)) return;
    this.#noteAnswer(connection);
    this.#cluster = cluster;
    this.#hasProof ||= frame.proof !== undefined;
    this.#hasTabs = frame.hasTabs ?? unsupported.others?.['join'] === undefined;
    this.#connections.set(node, connection);
    const config = { ...frame.config, nodes: countInitialNodes(nodes.filter(({ isRemoved }) => isRemoved !== true)) };
    this.world ??= initialWorld(config);
    if (this.#options.hosted === undefined) this.#addAddresses(nodes);
    if (this.world.machines[node]?.status === 'down') this.recordAction({ type: 'revive', node });
    this.#resolveIntroduction({ cluster, config, unsupported });
    this.#restoreCuts(node, connection);
    this.#sendJoin(connection);
  }

  /**
   * Returns false for a node of another cluster, and drops it. Its events would contradict the timeline, and the log of this page's node
   * would corrupt its cluster. Either side may have the wrong folder, so the page follows the id that more nodes name, and stays in a tie.
   * Only nodes that answer count, because a new cluster can be smaller than the old one.
   */
  #admit(connection: NodeConnection, clusterId: string): boolean {
    this.clusterId ??= clusterId;
    const nowUs = this.#nowUs();
    if (clusterId === this.clusterId) this.#ownConnections.add(connection);
    else {
      connection.drop('it belongs to another cluster');
      this.#foreignAnswers.set(connection, { clusterId, atUs: nowUs });
    }
    const own = [...new Set([connection, ...this.#connections.values()])].filter(
      (one) => one.isAttached && this.#ownConnections.has(one),
    );
    const foreignIds = [...this.#foreignAnswers.values()].flatMap((one) =>
      nowUs - one.atUs <= FOREIGN_ANSWER_US ? one.clusterId : [],
    );
    const outnumbersOwn = (id: string): boolean => foreignIds.filter((one) => one === id).length > own.length;
    this.#foreignSinceUs = foreignIds.some(outnumbersOwn) ? (this.#foreignSinceUs ?? nowUs) : undefined;
    if (clusterId === this.clusterId) return true;
    const [shown] = own;
    if (shown !== undefined && !this.#reportedStrays.has(connection)) {
      this.#reportedStrays.add(connection);
      this.#options.onProblem(
        `The nodes at ${shown.address} and ${connection.address} belong to different clusters. This page shows the cluster of the first.`,
      );
    }
    const hasWaited = nowUs - (this.#foreignSinceUs ?? nowUs) >= REPLACED_AFTER_US;
    if (hasWaited && outnumbersOwn(clusterId)) this.#options.onReplaced?.(connection.address);
    return false;
  }

  #sendJoin(connection: NodeConnection): void {
    if (this.#member !== undefined) {
      connection.send({ type: 'join', node: this.#member, key: this.#memberKey, takesRequests: true });
    }
  }

  /** A restarted process has forgotten which of its links were cut. A page that lost all nodes, as in a sleep, may have missed a heal. */
  #restoreCuts(node: NodeId, { lostUs }: NodeConnection): void {
    this.#heldCuts.takeFrom(node);
    const links = this.listCutsFrom(node);
    if (links.length === 0) return;
    const hasKeptWatch = [...this.#connections].some(
      ([id, other]) => id !== node && other.isReady && other.attachedUs < lostUs,
    );
    // The node reports the cuts that it still has.
    if (!hasKeptWatch) return this.recordAction({ type: 'heal', links });
    this.execute(node, { type: 'cut', links }).catch((error: unknown) => this.#options.onProblem(errorMessage(error)));
  }

  #addAddresses(nodes: readonly NodeAddress[]): void {
    const scheme = this.#options.address.startsWith('wss:') ? 'wss' : 'ws';
    for (const { id, addresses, facts, isRemoved, isStartedElsewhere } of nodes) {
      if (facts !== undefined) this.#facts.set(id, facts);
      if (isStartedElsewhere === true) this.#startedElsewhere.add(id);
      else this.#startedElsewhere.delete(id);
      if (isRemoved === true) {
        this.#endRemoved(id);
        continue;
      }
      this.#addNodes([id]);
      const [url, ...others] = addresses.map((address) => `${scheme}://${address}`);
      if (url === undefined) continue;
      // A new member can have the name of a removed one.
      const connection = this.#removed.delete(id) ? undefined : this.#connections.get(id);
      if (connection === undefined) this.#connections.set(id, this.#connect([url, ...others], id));
      else if (others.length > 0) connection.addAddresses([url, ...others]);
    }
    this.#options.onNodesChanged();
  }

  /** Stops reconnecting to a removed member. It stays on the ring if this page has seen it run. */
  #endRemoved(node: NodeId): void {
    if (!this.#connections.has(node)) return;
    this.#removed.add(node);
    this.#connections.get(node)?.close();
    this.recordAction({ type: 'kill', node });
  }

  updateProcesses(processes: Frame<'processes'>['processes']): void {
    this.#noteAnswer();
    for (const { node, status } of processes) {
      const known = this.world?.machines[node]?.status;
      this.#processes.set(node, status);
      // It counts as up when it is connected.
      if (status === 'up') this.#connections.get(node)?.retryNow();
      if (status === 'up') this.sendHeldCuts(node);
      // A node that was only unreachable is now known to be down.
      if (known === undefined || (known === status && status !== 'down')) continue;
      // The page had lost its machine.
      if (known === 'down' && status === 'paused') this.recordAction({ type: 'revive', node });
      if (status === 'down') this.recordAction({ type: 'kill', node });
      else if (status === 'paused') this.recordAction({ type: 'pause', node });
      else if (known === 'paused') this.recordAction({ type: 'resume', node });
    }
  }

  /**
   * Converts the events' times and sorts them by node. A node may report its own events and those of nodes in tabs. No event is earlier
   * than the connection: if this page notices a crash while a state report is on its way, the report is the newer of the two.
   * No event is later than its arrival, because after a step of a clock it would hold up all others.
   */
  #addEvents(node: NodeId, events: readonly TimelineEvent[], connection?: NodeConnection): void {
    const { attachedUs = 0, clock: { aheadUs = 0 } = {} } = connection ?? {};
    const toPageTime = (momentUs: number): number =>
      Math.max(0, Math.round(Math.max(momentUs - aheadUs, attachedUs) - this.startedUs));
    const arrivedUs = this.#options.nowUs();
    const streams = new Map<string, TimelineEvent[]>();
    for (const { atUs, actor, event: reported } of events) {
      const event = reported.type === 'action' ? this.#toEvent(reported.action, connection) : reported;
      const isRelayed = actor !== node && actor !== 'cluster';
      if (isRelayed && !this.#isInOtherTab(actor)) continue;
      if (actor === 'cluster' && !this.#applyReportedAction(event)) continue;
      const stream = isRelayed ? actor : node;
      const converted = streams.get(stream) ?? [];
      if (isRelayed && converted.length === 0) this.#addActiveTab(actor, node);
      const excessUs = Math.max(0, atUs - aheadUs - arrivedUs);
      if (event.type === 'message-received') this.#noteLifeSign(event.from, toPageTime(atUs - excessUs));
      if (event.type === 'configuration-changed') this.#updateConfiguration(actor, event.configuration);
      if (event.type === 'state-report') this.#updateConfiguration(actor, event.report.configuration);
      converted.push(mapTimes({ atUs, actor, event }, (momentUs) => toPageTime(momentUs - excessUs)));
      streams.set(stream, converted);
      this.#lastEventUs.set(stream, toPageTime(atUs));
    }
    for (const [stream, converted] of streams) {
      this.#initialState.noteReport(stream, this.world?.nodes ?? []);
      this.#options.onEvents(stream, converted);
    }
  }

  /** Returns false if the action changes nothing. */
  #applyReportedAction(event: EventBody): boolean {
    if (event.type !== 'action' || this.world === undefined) return false;
    const { action } = event;
    // This page has recorded its own commands already.
    if (isProcessAction(action) && !validateAction(this.world, action).possible) return false;
    const before = this.world;
    this.world = changeWorld(before, event.action, this.#nowUs());
    if (action.type === 'crash' && this.#activeTabs.delete(action.node)) this.#removeFormerTabs();
    if (action.type === 'pause' && this.#isInOtherTab(action.node)) this.#activeTabs.add(action.node);
    const hasChanged = this.world !== before;
    if (hasChanged && action.type === 'heal') this.#healHeldCuts(action.links ?? []);
    return hasChanged;
  }

  /** Another page cannot heal a cut that only this page knows, so that ends with the cut in the opposite direction. */
  #healHeldCuts(healed: readonly DirectedLink[]): void {
    const links = this.#heldCuts.drop(healed.map(({ from, to }) => ({ from: to, to: from })));
    if (links.length > 0) this.recordAction({ type: 'heal', links });
  }

  #updateConfiguration(node: NodeId, configuration: Configuration): void {
    this.#configurations.set(node, configuration);
    const members = membersOf(configuration);
    for (const member of members) if (!this.#connections.has(member)) this.#knownTabs.add(member);
    // A new node goes through earlier configurations while it catches up, and their members may have left since.
    if (members.includes(node)) this.#addNodes(members);
    this.#removeFormerTabs();
  }

  /** Shows new nodes, whether or not they can be reached. */
  #addNodes(nodes: readonly NodeId[]): void {
    for (const node of nodes) {
      if (this.world === undefined || this.world.machines[node] !== undefined) continue;
      if (this.#departed.includes(node)) continue;
      this.recordAction({ type: 'start-node', node });
      // An open tab reports events soon.
      setTimeout(() => {
        const isDown = this.world?.machines[node]?.status === 'down';
        if (!this.#isInOtherTab(node) || this.#activeTabs.has(node) || isDown) return;
        this.recordAction({ type: 'crash', node, reason: describeLostTab(node), isUnreachable: true });
      }, DISCONNECT_GRACE_MS);
    }
  }

  /** A node without an address runs in a tab, if tabs can run nodes. Otherwise its address follows. */
  #isInOtherTab(node: NodeId): boolean {
    return this.#hasTabs && (node !== this.#member || this.#isClaiming) && !this.#connections.has(node);
  }

  #addActiveTab(node: NodeId, relay: NodeId): void {
    this.#relays.set(node, relay);
    if (this.#activeTabs.has(node)) return;
    this.#activeTabs.add(node);
    this.#addNodes([node]);
    this.recordAction({ type: 'revive', node });
    // A new page of that tab has forgotten the cuts of its node.
    const links = this.listCutsFrom(node);
    const restored =
      links.length === 0 ? undefined : this.execute(relay, { type: 'cut', links }).catch(() => undefined);
    // The page has missed earlier events, so it needs a state report.
    const askForReport = (): void => void this.send(relay, { type: 'report-state' });
    if (restored === undefined) askForReport();
    else void restored.then(askForReport);
  }

  #noteLifeSign(node: NodeId, atUs: number): void {
    const machine = this.world?.machines[node];
    if (machine?.status !== 'down' || machine.failure !== undefined) return this.#lifeSigns.forget(node);
    if (!this.#lifeSigns.add(node, atUs)) return;
    const reason = `${node} runs again, but this page cannot reach it.`;
    this.recordAction({ type: 'crash', node, reason, isUnreachable: true });
  }

  /** Hides nodes in tabs that no connected node has in its configuration any more. */
  #removeFormerTabs(): void {
    const connected = this.#connectedNodes();
    if (connected.length === 0 || this.world === undefined) return;
    const configurations = connected.map((id) => this.#configurations.get(id));
    for (const node of this.world.nodes) {
      if (!this.#isInOtherTab(node)) continue;
      // A node without a state report yet may know it.
      const isMember = configurations.some((known) => known === undefined || membersOf(known).includes(node));
      // A new node reports events before it becomes a member.
      const isJoining = this.#activeTabs.has(node) && !this.#knownTabs.has(node);
      if (isMember || isJoining) continue;
      this.#hide(node);
    }
  }

  #hide(node: NodeId): void {
    if (this.world?.machines[node] === undefined) return;
    this.#activeTabs.delete(node);
    this.#knownTabs.delete(node);
    this.world = withoutMachine(this.world, node);
    this.#options.onEvents('cluster', [{ atUs: this.#nowUs(), actor: node, event: { type: 'node-left' } }]);
  }

  #announceMember(node: NodeId | undefined): void {
    this.#member = node;
    for (const connection of this.#connections.values()) {
      if (node === undefined) connection.send({ type: 'leave' });
      else this.#sendJoin(connection);
    }
  }

  #endCommandsOf(node: NodeId): void {
    for (const [id, command] of this.#commands) {
      if (command.node !== node) continue;
      this.#endCommand(id, new ClusterError(`The connection to ${node} was lost, so the outcome is unknown.`));
    }
  }

  #endCommand(id: number, error: Error | undefined): void {
    const command = this.#commands.get(id);
    this.#commands.delete(id);
    if (error === undefined) command?.resolve();
    else command?.reject(error);
  }
}

/** How many nodes have the names n1, n2, ... without a gap. A timeline starts with these. */
function countInitialNodes(nodes: readonly NodeAddress[]): number {
  const ids = new Set(nodes.map(({ id }) => id));
  const gap = nodeIds(ids.size).findIndex((id) => !ids.has(id));
  return gap === -1 ? ids.size : gap;
}
