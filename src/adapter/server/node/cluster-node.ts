import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type NodeEnvelope, NodeEventLoop, type NodeFailure } from '../../../core/driver/node-event-loop.ts';
import type { StorageWrite } from '../../../core/driver/ports.ts';
import type { ClientRead, ClientRequest } from '../../../core/kv/client-message.ts';
import type { KvStateMachine } from '../../../core/kv/state-machine.ts';
import type { MembershipChange, MembershipRefusal } from '../../../core/raft/membership-change.ts';
import type { RaftNode } from '../../../core/raft/raft-node.ts';
import { membersOf, type NodeId } from '../../../core/raft/types.ts';
import type { EventBody, TimelineEvent } from '../../../core/timeline/events/event.ts';
import type { RunConfig } from '../../../core/run/run.ts';
import type { PeerTls } from '../peers/dialer.ts';
import { FaultLayer } from '../../../core/driver/fault-layer.ts';
import type { Pace } from '../../../core/driver/hosted-config.ts';
import { raftTimingOf } from '../../../core/driver/node-config.ts';
import type { TabResult } from '../../protocol/tab-requests.ts';
import type { Action } from '../../../core/run/action.ts';
import { TabDirectory } from './tab-directory.ts';
import { isNodeName } from '../config/cluster-config.ts';
import { Transport } from '../peers/transport.ts';
import { ClusterAdmission } from './cluster-admission.ts';
import { LeadershipHandover } from './leadership-handover.ts';
import { DATA_HEAP_BYTES, MAX_PENDING_APPENDS, MAX_WAITING_CHARACTERS } from '../system/memory-limits.ts';
import { type NodeDisk, UnsavedDataError } from '../disk/node-disk.ts';
import { describeReplacement, PEER_DISKS, PeerDisks } from './peer-disks.ts';
import { type NodeStatus, statusOf } from './node-status.ts';
import { clusterRequestId, PendingClientRequests, type ReplyListener } from './pending-requests.ts';
import { countEntryCharacters, countMessageCharacters } from './text-size.ts';
import { monotonicNowUs, processTimers } from '../system/thread-timers.ts';
import { type NodeLogger, silentLogger } from '../system/logger.ts';
import { NodeCounter } from './node-counter.ts';
import { type EventListener, EventRing } from './event-ring.ts';
import { LagMonitor } from './lag-monitor.ts';
import { SpaceMonitor } from '../disk/space-monitor.ts';
import type { CommandResult, SnapshotResult, TransferResult } from './command-results.ts';
import { SnapshotWaiters } from './snapshot-waiters.ts';
import { omitUnusedValue, OWN_CLIENT_PREFIX } from './own-clients.ts';
import { NodeWarnings } from './node-warnings.ts';
import { nameLegacyCluster } from './unnamed-cluster.ts';
import { withMemoryLimits } from '../../../core/driver/real-node-config.ts';
import { MembershipCommands } from './membership-commands.ts';
import { countLocalMembers, SpacePolicy } from './space-policy.ts';
import { UNNAMED_CLIENT } from '../../../core/run/client-actor.ts';
import type { CommandTag } from '../../../core/timeline/events/command-tag.ts';

export interface ClusterNodeOptions {
  /** `n` and a number. */
  readonly id: NodeId;
  /** The cluster's name. Nodes and disks of other clusters are refused. */
  readonly cluster: string;
  /** The voters of a new cluster; empty for a node that joins one. Ignored if the disk belongs to a cluster. */
  readonly members: readonly NodeId[];
  /** Each node's `host:port` addresses, the preferred one first. Peers learn its own ones from it. */
  readonly addresses: ReadonlyMap<NodeId, readonly string[]>;
  /** Timeouts and limits, the same on every node. Its nodes and clients are ignored, and without `faults` its links and disks. */
  readonly config: RunConfig;
  /** The node's own folder. */
  readonly folder: string;
  /** The secret by which peers recognise each other. It is never sent. Without it, `tls` must be given. */
  readonly peerSecret?: string | undefined;
  /** Makes peers use TLS and verify certificates. Without `peerSecret` these must name the hosts of the nodes. */
  readonly tls?: PeerTls | undefined;
  /** With `tls`, a peer that dials this node needs only `peerSecret`, and no certificate. Default: false. */
  readonly isSecretEnough?: boolean | undefined;
  /** Whether faults can be injected. Default: false. */
  readonly faults?: boolean | undefined;
  /** Set for a cluster of `whitewater host`. Its tabs have proved their keys, so it trusts them like peers. */
  readonly hosted?: { readonly mayDial: (address: string) => boolean } | undefined;
  readonly logger?: NodeLogger | undefined;
}

/**
 * A node of a real cluster in this process: the playground's driver on the machine's clock, a synced LevelDB and WebSockets. It
 * has no server of its own: the owner of the HTTP server passes it the peers' upgrade requests.
 *
 * A disk error or a broken invariant stops it for good (fail-stop).
 */
export class ClusterNode {
  readonly id: NodeId;
  /** The cluster's name. */
  readonly cluster: string;
  /** The configuration with limits that fit into the node's heap. */
  readonly config: ReturnType<typeof withMemoryLimits>;
  readonly isQuotaFixed: boolean;
  /** Undefined unless faults can be injected. */
  readonly faults: FaultLayer | undefined;
  /** Milliseconds since 1970. */
  readonly startedMs = Date.now();
  /** Give it the upgrade requests on `/peer`. With TLS and without `isSecretEnough`, the HTTP server must request certificates. */
  readonly transport: Transport;
  readonly tabs = new TabDirectory();
  readonly #logger: NodeLogger;
  readonly #disk: NodeDisk;
  readonly #peerDisks: PeerDisks;
  readonly #space: SpaceMonitor;
  readonly #spacePolicy: SpacePolicy;
  readonly #warnings: NodeWarnings;
  readonly #commands: MembershipCommands;
  readonly #admission: ClusterAdmission;
  readonly #handover: LeadershipHandover;
  readonly #eventLoop: NodeEventLoop;
  readonly #events = new EventRing();
  readonly #lag = new LagMonitor();
  readonly #counter = new NodeCounter();
  readonly #clientRequests = new PendingClientRequests();
  readonly #snapshotWaiters = new SnapshotWaiters();
  readonly #failureListeners = new Set<(failure: NodeFailure) => void>();
  readonly #ownAddresses: readonly string[];
  /** The voters of a new cluster. */
  readonly #members: readonly NodeId[];
  /** The characters in the requests of local clients since the node was last idle. */
  #requestCharacters = 0;
  /** The leader that got the forwarded requests. Undefined after its connection was replaced. */
  #askedLeader: NodeId | undefined;
  /** Set once slow motion has changed it. */
  #pace: Pace | undefined;
  #failure: NodeFailure | undefined;
  #closing: Promise<void> | undefined;
  #closingDisk: Promise<void> | undefined;
  #isClosed = false;

  private constructor(options: ClusterNodeOptions, disk: NodeDisk, peerDisks: PeerDisks) {
    const { id, cluster, members, addresses, peerSecret, tls } = options;
    this.id = id;
    this.isQuotaFixed = options.hosted !== undefined;
    this.cluster = cluster;
    this.config = withMemoryLimits(options.config, DATA_HEAP_BYTES);
    this.#logger = options.logger ?? silentLogger;
    this.#warnings = new NodeWarnings(id, options.config, this.#logger);
    this.#warnings.checkSettings(this.config.quotaBytes);
    this.#disk = disk;
    this.#peerDisks = peerDisks;
    this.#ownAddresses = addresses.get(id) ?? [];
    this.#members = members;
    this.faults = options.faults === true ? new FaultLayer(randomInt(2 ** 32), options.config) : undefined;
    this.transport = new Transport({
      id,
      self: () => ({
        cluster,
        clusterId: disk.identity.clusterId,
        id,
        disk: disk.identity.disk,
        lastWrite: disk.lastWrite,
        writeGaps: peerDisks.writeGapsOf({ id, disk: disk.identity.disk, lastWrite: disk.lastWrite }),
        members,
        incarnation: this.startedMs,
        addresses: addresses.get(id),
      }),
      lastWrite: () => disk.lastWrite,
      isDiskLow: () => this.#space.isDiskLow,
      addresses,
      secret: peerSecret,
      isSecretEnough: options.isSecretEnough,
      tls,
      faults: this.faults,
      logger: this.#logger,
      mayDial: options.hosted?.mayDial,
      shouldDial: (peer) => this.#shouldDial(peer),
      objectTo: (peer) => peerDisks.objectTo(peer),
      onOutdated: () => this.#stopOutdated(),
      onDuplicate: (peer) => this.#stopDuplicate(peer),
      isAdmitted: (peer) => this.#admission.isAdmitted(peer),
      isMember: (member, memberDisk) => {
        // A new node gets its first configuration from the leader, which may be that tab.
        if (options.hosted !== undefined && this.tabs.has(member)) return disk.identity.clusterId !== undefined;
        const { configuration } = this.core;
        return membersOf(configuration).includes(member) && configuration.disks?.[member] === memberDisk;
      },
      leader: () => this.leader,
      onConnectionChanged: (peer) => this.#onConnectionChanged(peer),
      onAdmission: (peer, admission) => {
        this.#admission.onAdmission(peer, admission);
        this.transport.reviewPeers();
      },
      // Regularly, while the peer is connected.
      onLastWrite: (peer, lastWrite) => {
        peerDisks.record(peer, lastWrite, this.core.configuration.disks?.[peer.id]);
        this.#checkRoundTrip(peer.id);
        // The leader may have refused to take in the peer because another change was in progress.
        if (!this.#admission.isAdmitted(peer)) this.#admission.review();
      },
      onPartialFrame: (peer) => this.#eventLoop.push({ type: 'partial-message', from: peer.id, disk: peer.disk }),
      onMessage: ({ messageId, from, message }, sender) => {
        this.#lag.recordMessage(message, this.core.lastApplied, performance.now());
        this.#eventLoop.push({ type: 'received', from, disk: sender, message }, messageId);
      },
    });
    this.#commands = new MembershipCommands(id, this.transport, () => this.#eventLoop);
    this.#admission = this.#createAdmission();
    this.#handover = this.#createHandover();
    this.#space = this.#watchSpace(options.folder);
    this.#spacePolicy = new SpacePolicy(id, this.#space, this.transport, () => this.core.configuration);
    const { created } = disk.identity;
    this.#eventLoop = new NodeEventLoop({
      id,
      members: created?.members ?? [],
      disks: created?.disks,
      disk: disk.identity.disk,
      config: { ...this.config, maxPendingAppends: MAX_PENDING_APPENDS },
      seed: randomInt(2 ** 32),
      recovered: disk.recovered,
      storage: {
        write: (write) => this.#write(write),
        stageSnapshot: (snapshot, onProgress) =>
          this.#space.reserveFor(snapshot.data.length, disk.stageSnapshot(snapshot, onProgress)),
      },
      isDiskFull: () => this.#spacePolicy.isDiskFull(),
      diskSpace: () => this.#spacePolicy.readDiskSpace(),
      startedMs: this.startedMs,
      ...processTimers,
      emit: (atUs, event) => this.#emit(atUs, event),
      send: (envelope) => this.#send(envelope),
      flush: () => this.transport.flush(),
      onIdle: () => {
        this.#requestCharacters = 0;
        this.#commands.nameMembers();
        this.#events.publish();
        this.#askForRetriesIfLost();
        this.#clientRequests.deliver();
      },
      onFailure: (failure) => this.#fail(failure),
    });
    this.#start();
  }

  #start(): void {
    this.#disk.forgetRecoveredLog();
    this.#disk.watchFiles((message) => this.#stop({ reason: 'failed', message }));
    void this.#space.check();
    this.#warnings.checkTerm(this.#disk.recovered.term);
    this.transport.start();
    void this.#admission.start();
  }

  #onConnectionChanged(peer: NodeId): void {
    this.#warnings.recordRoundTrip(peer, undefined);
    this.#eventLoop.driver.handleLostConnection(peer);
    if (peer === this.#askedLeader) this.#askedLeader = undefined;
    this.#admission.review();
  }

  #checkRoundTrip(peer: NodeId): void {
    const pingMs = this.transport.status().find(({ id }) => id === peer)?.roundTripMs;
    // Pings bypass injected latency. The way back is assumed to have the same.
    // Slow motion lengthens the timeouts too, so its latency is no reason for a warning.
    const injectedMs =
      2 * Math.max(0, (this.faults?.qualityOf(peer)?.latency.meanMs ?? 0) - (this.#pace?.latency.meanMs ?? 0));
    this.#warnings.recordRoundTrip(peer, pingMs === undefined ? undefined : pingMs + injectedMs);
    this.#warnings.checkRoundTrips(this.core.configuration.voters, performance.now());
  }

  /** The measured round trips to the connected peers. */
  get roundTripsMs(): Readonly<Record<NodeId, number>> {
    return this.#warnings.roundTripsMs;
  }

  #createAdmission(): ClusterAdmission {
    return new ClusterAdmission({
      disk: this.#disk,
      members: this.#members,
      logger: this.#logger,
      connectedPeers: () => this.transport.connectedPeers(),
      knownPeers: () => this.transport.status().map(({ id }) => id),
      contact: (peer) => this.transport.contact(peer),
      isStopped: () => this.#failure !== undefined || this.#closing !== undefined,
      stop: (failure) => this.#stop(failure),
      admit: (peer, admission) => {
        this.transport.admit(peer, admission);
        this.transport.reviewPeers();
      },
      configuration: () => this.core.configuration,
      isLeader: () => this.core.role === 'leader',
      onJoined: (created) => {
        if (created !== undefined) this.#eventLoop.push({ type: 'create-cluster', configuration: created });
        this.transport.reviewPeers();
      },
      onFirstDisk: (member) => this.#commands.addUnnamedMember(member),
    });
  }

  #createHandover(): LeadershipHandover {
    return new LeadershipHandover({
      driver: () => this.#eventLoop.driver,
      connectedPeers: () => this.transport.status().flatMap(({ id, connected }) => (connected ? [id] : [])),
      hasLowDisk: (peer) => this.transport.hasLowDisk(peer),
      logger: this.#logger,
      transfer: (to) => this.transfer(to),
      hasFailed: () => this.#failure !== undefined,
    });
  }

  #watchSpace(folder: string): SpaceMonitor {
    return new SpaceMonitor({
      folder,
      quotaBytes: this.config.quotaBytes,
      isQuotaFixed: this.isQuotaFixed,
      storeBytes: () => this.store.bytes,
      usedBytes: () => this.#eventLoop.driver.usedBytes,
      keyBytes: () => this.store.bytes - this.store.sessionBytes,
      logAndSnapshotBytes: () => this.#eventLoop.driver.logAndSnapshotBytes,
      countLocalNodes: () => countLocalMembers(this.#ownAddresses, this.peers(), this.core.configuration),
      logger: this.#logger,
      onChecked: () => {
        this.#handover.checkSpace(this.#space.isDiskLow && !this.#spacePolicy.isDiskFull());
        this.#handover.checkSnapshot();
      },
    });
  }

  /** Starts a node on the open disk of its folder, which it then owns. Rejects with a RangeError if a name is not valid. */
  static async open(options: ClusterNodeOptions, disk: NodeDisk): Promise<ClusterNode> {
    const { id, members, folder, peerSecret, tls } = options;
    try {
      if ((peerSecret ?? tls) === undefined) throw new RangeError('A node needs a peer secret or a certificate.');
      const invalid = [id, ...members].find((name: unknown) => !isNodeName(name));
      if (invalid !== undefined) {
        throw new RangeError(`A node's name is n and a number, such as n1, not ${JSON.stringify(invalid)}.`);
      }
      await nameLegacyCluster(disk, members);
      return new ClusterNode(options, disk, await PeerDisks.open(join(folder, PEER_DISKS)));
    } catch (error) {
      // Otherwise the folder stays locked until the process ends.
      await disk.close();
      throw error;
    }
  }

  /** Read-only for callers, like {@link store}. */
  get core(): RaftNode {
    return this.#eventLoop.driver.core;
  }

  get store(): KvStateMachine {
    return this.#eventLoop.driver.store;
  }

  /** The clock of its events, microseconds since 1970. It never goes back. */
  nowUs(): number {
    return monotonicNowUs();
  }

  /**
   * Handles a local client's request. A follower forwards commands to the leader; reads are answered as their mode says. The
   * reply comes after a turn, at most once, and may be lost: the client then retries with the same request id. `requester`
   * separates clients that may use the same ids. `onEvict` is called if the node drops the request to make room.
   * Returns a function that drops the reply.
   */
  request(
    message: ClientRequest | ClientRead,
    onReply: ReplyListener,
    requester = '',
    onEvict?: () => void,
  ): () => void {
    const requestId = clusterRequestId(requester, message.requestId);
    const cancel = this.#clientRequests.add(requestId, onReply, requester, message.type === 'client-read', onEvict);
    // With the name of a node's own client, another one could make all writes through that node look like repeats.
    if (requester !== '' && 'command' in message && message.command.client.startsWith(OWN_CLIENT_PREFIX)) {
      return cancel;
    }
    if (this.#requestCharacters >= MAX_WAITING_CHARACTERS) {
      this.#clientRequests.resolve({ type: 'client-reply', requestId, outcome: { type: 'busy' } });
      return cancel;
    }
    this.#requestCharacters += countMessageCharacters(message);
    this.#eventLoop.push({ type: 'received', from: UNNAMED_CLIENT, message: { ...message, requestId } });
    return cancel;
  }

  /** The leader that this node hears. The core of a learner keeps a silent leader, because it starts no election. */
  get leader(): NodeId | undefined {
    const { leader, role, configuration, leaderContactUs = 0 } = this.core;
    const isSilent = this.nowUs() - leaderContactUs > (this.#pace?.timing ?? this.config).electionTimeoutMs.max * 1_000;
    return role === 'follower' && isSilent && !configuration.voters.includes(this.id) ? undefined : leader;
  }

  /** Whether the node still has to apply entries that were committed a while ago. A restarted leader applies its log in steps. */
  get isCatchingUp(): boolean {
    const { role, log, term, lastApplied, commitIndex } = this.core;
    if (role !== 'leader') return this.#lag.isBehind(lastApplied, performance.now());
    return lastApplied < commitIndex && log.termAt(lastApplied) !== term;
  }

  /** Whether a write to its disk has not ended for seconds. The node then acknowledges nothing, although it applies entries. */
  get isWriteOverdue(): boolean {
    return this.#handover.isWriteOverdue;
  }

  /** Set if the node knows that it was removed from the cluster, as a sentence. */
  get removal(): string | undefined {
    const { id } = this;
    const { removedAt, leader, configuration, configurationIndex, commitIndex } = this.core;
    if (removedAt === undefined && leader !== undefined) return undefined;
    const members = membersOf(configuration);
    // A removed leader has committed its removal itself. A node that has been added again knows a leader while it catches up.
    const hasCommittedIt = members.length > 0 && !members.includes(id) && configurationIndex <= commitIndex;
    const advice = `Stop it, or run whitewater member add ${id}.`;
    if (hasCommittedIt) return `${id} was removed from the cluster. ${advice}`;
    if (removedAt === undefined) return undefined;
    // A voter sends `removedAt` in both cases.
    return `${id} was removed from the cluster, or its disk was replaced. ${advice} If it is still a member, run whitewater member replace ${id}.`;
  }

  /** Why the cluster has to take this node in before it can answer clients, as a sentence. */
  get exclusion(): string | undefined {
    return this.removal ?? this.#admission.exclusion;
  }

  /** Whether the node has failed or is closed. Its core then keeps its last role and leader. */
  get isStopped(): boolean {
    return this.#failure !== undefined || this.#isClosed;
  }

  status(): NodeStatus {
    const { id, cluster, startedMs } = this;
    const { clusterId, disk } = this.#disk.identity;
    const links = this.transport.status().map((link) => ({
      ...link,
      problem: this.#admission.problemOf(link.id) ?? this.#peerDisks.problemOf(link.id),
    }));
    return {
      id,
      cluster,
      clusterId,
      disk,
      waiting: this.#admission.waiting,
      connectedMembers: membersOf(this.core.configuration).filter((one) => this.transport.findNode(one) !== undefined),
      removed: this.removal,
      startedMs,
      ...statusOf(this.#eventLoop.driver, links),
      leader: this.leader,
      ...(this.isStopped && { role: 'follower', leader: undefined }),
      quotaBytes: this.config.quotaBytes,
      freeDiskBytes: this.#space.freeBytes,
      timingWarnings: this.#warnings.findTimingWarnings(this.core.configuration.voters),
      pendingRequests: this.#clientRequests.size,
      counts: { ...this.#eventLoop.counts, ...this.#counter.counts },
      failure: this.#failure,
    };
  }

  /** All known nodes, this one first. `addresses` is empty where none is known. */
  peers(): readonly { readonly id: NodeId; readonly addresses: readonly string[] }[] {
    const others = this.transport.status().map(({ id, addresses }) => ({ id, addresses }));
    return [{ id: this.id, addresses: this.#ownAddresses }, ...others];
  }

  setAddresses(id: NodeId, addresses: readonly string[]): void {
    this.transport.setAddresses(id, addresses);
  }

  /** Calls the listener with the new events, at the latest after each turn. Returns a function that unsubscribes. */
  subscribe(listener: EventListener): () => void {
    return this.#events.subscribe(listener);
  }

  /** Like {@link subscribe}, for a page: the node records its checks meanwhile, and the events have them. */
  subscribeWithChecks(listener: EventListener): () => void {
    const loop = this.#eventLoop;
    const endRecording = loop.record();
    const unsubscribe = this.subscribe((events) => listener(events.map((timed) => loop.withRecord(timed))));
    return () => {
      endRecording();
      unsubscribe();
    };
  }

  recentEvents(): readonly TimelineEvent[] {
    return this.#events.recent();
  }

  changeMembership(change: MembershipChange): Promise<CommandResult<MembershipRefusal>> {
    return this.#commands.changeMembership(change);
  }

  transfer(to: NodeId): Promise<TransferResult> {
    return this.#commands.transfer(to);
  }

  /** Passes an action on to a node in a tab. Resolves to undefined if that does not answer. */
  async actOnTab(tab: NodeId, action: Action, command?: CommandTag): Promise<TabResult | undefined> {
    // Only a process knows the disks of new nodes, from its handshakes.
    const described =
      action.type === 'change-membership' ? await this.#commands.describeFor(tab, action.change) : undefined;
    if (described?.type === 'refused') return described;
    return this.tabs.ask(tab, {
      type: 'action',
      action: described === undefined ? action : { type: 'change-membership', from: tab, change: described },
      command,
    });
  }

  /** Makes the node refuse to add any other members. */
  admitOnly(nodes: readonly NodeId[]): void {
    this.#commands.admitted = nodes;
  }

  setPace(pace: Pace): void {
    this.#pace = pace;
    this.#eventLoop.push({ type: 'set-timing', timing: raftTimingOf(pace.timing) });
    this.faults?.setQuality(undefined, { latency: pace.latency });
  }

  /** Makes the election timer expire now. */
  timeOutNow(): void {
    this.#eventLoop.push({ type: 'time-out-now' });
  }

  async takeSnapshot(): Promise<SnapshotResult> {
    // A node stops when its disk is full.
    if (!this.#space.hasRoomForSnapshot) return { type: 'refused', reason: 'no-space' };
    const run = (): void => this.#eventLoop.driver.takeSnapshot(this.nowUs());
    return this.#snapshotWaiters.add((abandon) => this.#eventLoop.runInTurn({ run, abandon }));
  }

  /** Calls the listener once if the node fails, or at once if it already has. Returns a function that unsubscribes. */
  onFailure(listener: (failure: NodeFailure) => void): () => void {
    if (this.#failure !== undefined) listener(this.#failure);
    this.#failureListeners.add(listener);
    return () => this.#failureListeners.delete(listener);
  }

  /** Transfers leadership if the node has it, then stops. Resolves when the folder is free. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    await this.#handover.handOver();
    this.#isClosed = true;
    this.#eventLoop.stop();
    this.#space.close();
    this.#snapshotWaiters.abandon(new Error(`${this.id} has stopped.`));
    this.transport.close();
    await this.#closeDisk();
  }

  /** A change of the leader or of its connection can lose requests and replies. Their clients would wait for a timeout. */
  #askForRetriesIfLost(): void {
    const { leader } = this.core;
    if (leader === undefined || leader === this.#askedLeader) return;
    if (leader !== this.id && this.transport.findNode(leader) === undefined) return;
    this.#askedLeader = leader;
    this.#clientRequests.askForRetries(leader);
  }

  /** Members connect to members. A node that is not a member connects to every node it knows. */
  #shouldDial(peer: NodeId): boolean {
    const known = membersOf(this.core.configuration);
    // Before the cluster is created, its first members have to find each other.
    const members = known.length > 0 ? known : this.#members;
    return members.includes(peer) || !members.includes(this.id);
  }

  #send(envelope: NodeEnvelope): ReturnType<Transport['send']> | undefined {
    if (isNodeName(envelope.to)) return this.transport.send(omitUnusedValue(envelope, this.core.log));
    if (envelope.message.type === 'client-reply') this.#clientRequests.resolve(envelope.message);
    return undefined;
  }

  async #write(write: StorageWrite): Promise<void> {
    const startedMs = performance.now();
    // Two other nodes can commit without the leader's disk, while its thread has to serve several clients.
    const hasOthers = this.core.role === 'leader' && this.core.configuration.voters.length > 2;
    const syncsInBackground = hasOthers && write.entries.length > 1;
    const freesSpace = write.snapshot !== undefined && this.#space.isDiskLow;
    const disk = this.#disk;
    const before = disk.lastWrite;
    await this.#handover.watchWrite(disk.write(write, { syncsInBackground, freesSpace }));
    const isFirstWrite = before === disk.recovered.atUs;
    if (isFirstWrite) this.#peerDisks.addWriteGap(this.id, disk.identity.disk, [before, disk.lastWrite]);
    this.#space.countWrite(countEntryCharacters(write.entries));
    const missingMs = startedMs + (this.faults?.drawWriteMs() ?? 0) - performance.now();
    if (missingMs > 0) await delay(missingMs);
    const durationMs = performance.now() - startedMs;
    this.#counter.countWrite(write.entries.length, durationMs);
    this.#warnings.checkWrite(durationMs);
  }

  #emit(atUs: number, event: EventBody): void {
    this.#counter.countEvent(event);
    this.#events.add({ atUs, actor: this.id, event });
    this.#snapshotWaiters.handleEvent(event);
    this.#warnings.checkEvent(event);
    if (event.type === 'configuration-changed' || event.type === 'became-leader') this.#admission.review();
    if (event.type === 'removed' || (event.type === 'became-follower' && event.rule === 'removed-leader')) {
      // A demoted leader is still a member, so it gets no warning.
      if (this.removal !== undefined) this.#logger.warn({}, this.removal);
    }
    if (event.type === 'became-leader') {
      this.#logger.info({ term: event.term }, `${this.id} became leader in term ${event.term}.`);
    }
  }

  /** With an older copy of its disk it could help to elect a leader that lacks acknowledged writes. */
  #stopOutdated(): void {
    const { id } = this;
    const advice = `If a majority has lost its disks, or a peer reports that the replicas may differ, use whitewater recover. Otherwise replace it. ${describeReplacement(id)}`;
    const message = `${id} stopped, because its disk is an older copy and has forgotten what ${id} promised since. ${advice}`;
    this.#stop({ reason: 'corrupt', message });
  }

  #stopDuplicate(peer: NodeId): void {
    const { id } = this;
    const message = `This process of ${id} stopped, because ${peer} has seen that another process runs as ${id}, with a copy of the same disk. The log of ${peer} names both. Keep the other one, and do not start this one again with its data folder.`;
    this.#stop({ reason: 'foreign', message });
  }

  #stop(failure: NodeFailure): void {
    if (this.#failure !== undefined || this.#closing !== undefined) return;
    this.#eventLoop.stop();
    this.#fail(failure);
  }

  #fail(failure: NodeFailure): void {
    this.#failure = failure;
    this.#space.close();
    this.#snapshotWaiters.abandon(new Error(failure.message));
    this.transport.close();
    this.#logger.error({ reason: failure.reason }, failure.message);
    void this.#closeDisk();
    for (const listener of this.#failureListeners) listener(failure);
  }

  #closeDisk(): Promise<void> {
    this.#closingDisk ??= this.#closeDiskOnce();
    return this.#closingDisk;
  }

  async #closeDiskOnce(): Promise<void> {
    try {
      await this.#peerDisks.close();
      await this.#disk.close();
    } catch (error) {
      if (this.#failure === undefined) throw error;
      // After a disk failure other errors add nothing.
      if (error instanceof UnsavedDataError) this.#logger.error({}, error.message);
    }
  }
}
