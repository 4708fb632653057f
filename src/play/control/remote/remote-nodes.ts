import type { Route, Routes } from '../../member-worker/member-protocol.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { Action, DirectedLink } from '../../../core/run/action.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { nodeIds, type World } from '../../../core/run/world.ts';
import { ClusterError, TokenError } from '../cluster-error.ts';
import type { RealNode } from '../real-status.ts';
import type { NodeAddress, PageFrame } from '../../../adapter/protocol/attach-protocol.ts';
import { type ContentFrame, NodeConnection, type Frame } from '../../../adapter/protocol/node-connection.ts';
import { tokenFor } from '../../../adapter/protocol/token-source.ts';
import { ClusterIdentity } from './nodes/cluster-identity.ts';
import { CutSender, type Execute } from './nodes/cut-sender.ts';
import { EventIntake } from './nodes/event-intake.ts';
import { KnownWorld } from './nodes/known-world.ts';
import { LinkCuts } from './nodes/link-cuts.ts';
import { NodeCommands } from './nodes/node-commands.ts';
import { NodeConnections } from './nodes/node-connections.ts';
import { NodeLiveness } from './nodes/node-liveness.ts';
import { OtherTabs } from './nodes/other-tabs.ts';
import { OwnTab } from './nodes/own-tab.ts';
import { PageContact } from './nodes/page-contact.ts';
import type { RemoteNodesOptions, ClusterIntroduction } from './nodes/options.ts';
import type { CommandTag } from '../../../core/timeline/events/command-tag.ts';

export type { ClusterIntroduction };

/** No socket to the first node has opened. */
export class UnopenedError extends ClusterError {}

/** The nodes of a real cluster, as a page reaches them. It dials their addresses, and routes their frames to the parts in `nodes/`. */
export class RemoteNodes {
  /** Rejects with a ClusterError if no node accepts this page. */
  readonly introduction: Promise<ClusterIntroduction>;
  readonly #options: RemoteNodesOptions;
  readonly #known: KnownWorld;
  readonly #connections: NodeConnections;
  readonly #commands: NodeCommands;
  readonly #contact: PageContact;
  readonly #liveness: NodeLiveness;
  readonly #cuts: LinkCuts;
  readonly #sender: CutSender;
  readonly #ownTab: OwnTab;
  readonly #otherTabs: OtherTabs;
  readonly #identity: ClusterIdentity;
  readonly #intake: EventIntake;
  readonly #firstConnection: NodeConnection | undefined;
  readonly #facts = new Map<NodeId, readonly string[]>();
  /** Removed members that have ended for good. */
  readonly #removed = new Set<NodeId>();
  readonly #startedElsewhere = new Set<NodeId>();
  #resolveIntroduction: (introduction: ClusterIntroduction) => void = () => undefined;
  #rejectIntroduction: (error: Error) => void = () => undefined;
  /** Whether a node has proved that it knows the token. */
  #hasProof = false;
  #isIntroduced = false;

  constructor(options: RemoteNodesOptions) {
    this.#options = options;
    const known = new KnownWorld(options);
    const connections = new NodeConnections();
    this.#known = known;
    this.#connections = connections;
    this.#identity = new ClusterIdentity(options, known, connections);
    this.#contact = new PageContact(options, known, connections);
    this.#commands = new NodeCommands(options, known, connections, this.#contact);
    this.#cuts = new LinkCuts(known, this.#contact, options.nowUs);
    this.#sender = new CutSender(this.#cuts, known, connections, this.#commands, options);
    this.#liveness = new NodeLiveness(options, known, connections, this.#contact, this.#sender);
    this.#ownTab = new OwnTab();
    this.#otherTabs = new OtherTabs(known, connections, this.#cuts, this.#sender, this.#ownTab);
    this.#intake = new EventIntake(options, known, this.#liveness, this.#otherTabs, this.#cuts, this.#sender);
    this.introduction = new Promise((resolve, reject) => {
      this.#resolveIntroduction = (introduction) => {
        this.#isIntroduced = true;
        resolve(introduction);
      };
      this.#rejectIntroduction = reject;
    });
    const { hosted, past } = options;
    if (past !== undefined) {
      this.#cuts.resume(past.view.world.cuts, past.originUs + past.view.atUs);
      known.resume(past.view);
    }
    this.#firstConnection = hosted === undefined ? this.#connect([options.address], undefined) : undefined;
    if (hosted === undefined) return;
    known.start(hosted.config);
    this.#resolveIntroduction(hosted);
  }

  get startedUs(): number {
    return this.#known.startedUs;
  }

  get world(): World | undefined {
    return this.#known.world;
  }

  get clusterId(): string | undefined {
    return this.#identity.clusterId;
  }

  get ownNode(): NodeId | undefined {
    return this.#ownTab.member;
  }

  get isWaking(): boolean {
    return this.#contact.isWaking;
  }

  get isReconnecting(): boolean {
    return this.#contact.isReconnecting;
  }

  status(): readonly RealNode[] {
    const nodes = this.world?.nodes ?? [];
    return nodes.map((id) => {
      const connection = this.#connections.get(id);
      const heals = this.#cuts.listWaitingHeals(id);
      const keptHeals = heals.flatMap(({ to, isOwn }) => (isOwn ? to : []));
      return {
        id,
        address: connection?.address,
        facts: this.#facts.get(id),
        isRemoved: this.#removed.has(id),
        isStartedElsewhere: this.#startedElsewhere.has(id),
        ...(heals.length > 0 && { awaitsHeal: true, keptHeals }),
        isConnected: connection?.isReady ?? (id === this.#ownTab.member || this.#otherTabs.isActive(id)),
        roundTripUs: connection?.clock.roundTripUs,
        peerRoundTripsMs: connection?.peerRoundTripsMs,
        clockAheadUs: connection?.clock.aheadUs,
        clockDoubtUs: connection?.clock.doubtUs,
        dropped: connection?.dropped ?? 0,
      };
    });
  }

  /** Returns the time of the timeline before which the page expects no more events. */
  findCompleteUs(): number {
    return Math.min(this.#intake.progress.findCompleteUs(), this.#liveness.findAwaitedReturnUs());
  }

  measurePictureAgeUs(shown: World | undefined): number | undefined {
    // While no node runs, a parent that says so is all the news there is.
    if (this.#liveness.isKnownIdle) this.#contact.noteCurrent();
    return this.#contact.measurePictureAgeUs(shown);
  }

  listUnheard(shown: World | undefined): readonly NodeId[] {
    return this.#contact.listUnheard(shown);
  }

  isConnected(node: NodeId): boolean {
    return this.#connections.isConnected(node);
  }

  /** Returns true for a node that runs in a tab, this one or another. */
  isInTab(node: NodeId): boolean {
    return node === this.#ownTab.member || this.#otherTabs.includes(node);
  }

  setDeparted(nodes: readonly NodeId[]): void {
    this.#otherTabs.setDeparted(nodes);
  }

  /** Connects to the nodes of a hosted cluster's machines, and drops those that are no longer among them. */
  setPlaces(places: readonly { readonly id: NodeId; readonly address: string }[]): void {
    for (const [id, connection] of this.#connections.byNode) {
      const address = places.find((place) => place.id === id)?.address;
      if (connection.address === `ws://${address}`) continue;
      this.#connections.remove(id);
      this.#commands.endAllOf(id);
      if (address === undefined) this.#known.record({ type: 'kill', node: id });
      else this.#known.recordNewAddress(id);
    }
    this.#addAddresses(places.map(({ id, address }) => ({ id, addresses: [address] })));
    this.#otherTabs.removeFormerTabs();
  }

  updateProcesses(processes: Frame<'processes'>['processes']): void {
    this.#liveness.updateProcesses(processes);
  }

  /** Call when the page reaches another machine after a time with only its own. */
  noteRejoin(): void {
    this.#cuts.outdateCuts();
    // The peers of a node can show that it runs before the page reaches it.
    for (const node of this.#connections.byNode.keys()) if (!this.isConnected(node)) this.#cuts.outdateCuts(node);
  }

  /** Call when the worker of this page starts its node. Returns the cuts that the node gets. */
  handleOwnStart(node: NodeId): readonly DirectedLink[] {
    this.#known.settleQualities(node);
    // A new node holds no cut, and so needs no heal.
    const { cuts, heals } = this.#cuts.handleReturn(node, Infinity);
    this.#cuts.dropWishes({ type: 'heal', links: heals });
    return cuts;
  }

  withWaitingHeals(world: World): World {
    return this.#cuts.withWaitingHeals(world);
  }

  changeCuts(command: CommandTag, execute: Execute): Promise<void> {
    return this.#sender.change(command, execute);
  }

  /** Call just before a paused process resumes. */
  sendHeldCuts(node: NodeId): void {
    this.#sender.resume(node);
  }

  findConnected(excluded?: NodeId): NodeId | undefined {
    return this.#connections.findConnected(excluded);
  }

  /** A connected node that can pass a command on to that tab. */
  findRelay(tab: NodeId): NodeId | undefined {
    return this.#otherTabs.findRelay(tab);
  }

  send(node: NodeId, frame: PageFrame): boolean {
    return this.#connections.send(node, frame);
  }

  execute(node: NodeId, action: Action, command?: CommandTag): Promise<void> {
    return this.#commands.execute(node, action, command);
  }

  waitForConnections(nodes?: readonly NodeId[]): Promise<void> {
    return this.#commands.waitForConnections(nodes);
  }

  recordAction(action: Action, atUs?: number, command?: CommandTag): void {
    this.#known.record(action, atUs, command);
  }

  /** Records what the node in this page has done. */
  recordOwnAction(action: Action, command?: CommandTag): void {
    const hasRun = 'node' in action && this.world?.machines[action.node]?.status !== 'down';
    if (hasRun && (action.type === 'kill' || action.type === 'crash')) this.#cuts.noteHeldUntilNow(action.node);
    this.#known.record(action, undefined, command);
    if (action.type === 'cut' || action.type === 'heal') this.#cuts.noteReported(action, command);
  }

  /** The nodes that the worker of this page's node dials. */
  listRoutes(): Routes {
    const statusOf = (id: NodeId): Route['status'] => {
      if (this.#liveness.isKnownPaused(id)) return 'paused';
      if (this.isConnected(id)) return 'connected';
      return this.#liveness.mayRun(id) ? 'unknown' : 'down';
    };
    const nodes = [...this.#connections.byNode].map(([id, { address }]) => ({
      id,
      address,
      token: tokenFor(this.#options.token, address),
      status: statusOf(id),
    }));
    return { clusterId: this.clusterId, requiresProof: this.#hasProof, nodes };
  }

  /** Call when the nodes of that cluster have accepted the name of the node in this page. */
  join(node: NodeId, clusterId: string | undefined): void {
    this.#identity.clusterId ??= clusterId;
    this.#ownTab.join(node);
    this.#otherTabs.takeOver(node);
  }

  /** Call when this page runs no node any more. */
  part(): void {
    this.#ownTab.part();
    this.#otherTabs.removeFormerTabs();
  }

  /** Takes events of the node in this page. Their times are those of its worker. */
  addMemberEvents(node: NodeId, reported: readonly TimelineEvent[], waitedUs = 0): void {
    this.#ownTab.noteEvents();
    this.#intake.addFromWorker(node, reported, waitedUs);
  }

  close(): void {
    this.#connections.close();
    this.#firstConnection?.close();
    this.#commands.close();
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
      watch: this.#contact.watch,
      isWorthDialling: () => this.#liveness.mayRun(connection.node ?? expected ?? ''),
      onCurrent: () => this.#contact.noteCurrent(connection.node),
      onReported: () => {
        this.#known.settleQualities(connection.node ?? '');
        this.#sender.restore(connection.node ?? '', connection.attachedUs);
      },
      onBadFrame: report,
      onFrame: (frame) => {
        if (!this.#connections.isClosed) this.#handleFrame(connection, expected, frame);
      },
      onLost: (reason) => this.#handleLoss(connection, expected, reason),
      onRejected: (reason, needsToken) => {
        if (!this.#isIntroduced) this.#rejectIntroduction(new (needsToken ? TokenError : ClusterError)(reason));
        // Its host has started over, which the parent process tells.
        else if (needsToken && this.#options.hosted !== undefined) {
          this.#handleLoss(connection, expected, 'another cluster runs there');
        } else {
          report(reason);
          this.#handleLoss(connection, expected, 'it refuses this page');
        }
      },
      isPaused: () => this.#liveness.isKnownPaused(connection.node ?? expected ?? ''),
    });
    return connection;
  }

  #handleLoss(connection: NodeConnection, expected: NodeId | undefined, reason: string): void {
    const node = connection.node ?? expected;
    if (!this.#isIntroduced) {
      connection.close();
      const message = `No node of a cluster can be reached at ${connection.address}: ${reason}.`;
      return this.#rejectIntroduction(new (connection.hasOpened ? ClusterError : UnopenedError)(message));
    }
    if (node === undefined) return;
    this.#commands.endAllOf(node);
    this.#otherTabs.doubtTabsBehind(node);
    this.#liveness.handleLoss(node, connection, reason);
  }

  #handleFrame(connection: NodeConnection, expected: NodeId | undefined, frame: ContentFrame): void {
    const { node } = connection;
    switch (frame.type) {
      case 'welcome':
        return this.#handleWelcome(connection, expected, frame);
      case 'events':
        if (frame.clusterId !== undefined && !this.#identity.admit(connection, frame.clusterId)) return;
        if (node !== undefined) this.#intake.add(node, this.#ownTab.dropEchoes(frame.events), connection);
        this.#intake.noteComplete(frame.complete ?? {}, connection, this.#ownTab.member);
        return;
      case 'nodes':
        return this.#options.hosted === undefined ? this.#addAddresses(frame.nodes) : undefined;
      case 'processes':
        // The parents of a hosted cluster know it sooner than their nodes.
        return this.#options.hosted === undefined ? this.updateProcesses(frame.processes) : undefined;
      case 'reply':
        if (node !== undefined) this.#options.onReply(node, frame);
        return;
      case 'tab-request':
      case 'peer-message':
      case 'report-state':
      case 'joined':
      case 'join-refused':
        // Only the sockets of a tab's worker get these.
        return;
      case 'command-done':
        return this.#commands.end(frame.id, undefined);
      case 'command-refused':
        return this.#commands.end(frame.id, new ClusterError(frame.reason));
    }
  }

  #handleWelcome(connection: NodeConnection, expected: NodeId | undefined, frame: Frame<'welcome'>): void {
    const { node, cluster, unsupported, nodes } = frame;
    if (!this.#identity.admitWelcome(connection, expected, frame)) return;
    this.#contact.noteAnswer(connection);
    this.#hasProof ||= frame.proof !== undefined;
    this.#otherTabs.hasTabs = frame.hasTabs;
    this.#connections.set(node, connection);
    if (connection.lostUs !== Infinity) this.#known.recordLostEvents(node);
    const attachedUs = Math.max(0, Math.round(connection.attachedUs - this.startedUs));
    this.#intake.progress.note(node, attachedUs);
    const config = { ...frame.config, nodes: countInitialNodes(nodes.filter(({ isRemoved }) => isRemoved !== true)) };
    this.#known.start(config);
    if (this.#options.hosted === undefined) this.#addAddresses(nodes);
    if (this.world?.machines[node]?.status === 'down') this.#liveness.recordReturn(node, attachedUs);
    this.#resolveIntroduction({ cluster, config, unsupported });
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
      this.#otherTabs.addNodes([id]);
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
    this.#known.record({ type: 'kill', node });
  }
}

/** How many nodes have the names n1, n2, ... without a gap. A timeline starts with these. */
function countInitialNodes(nodes: readonly NodeAddress[]): number {
  const ids = new Set(nodes.map(({ id }) => id));
  const gap = nodeIds(ids.size).findIndex((id) => !ids.has(id));
  return gap === -1 ? ids.size : gap;
}
