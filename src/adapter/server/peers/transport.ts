import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { type WebSocket, WebSocketServer } from 'ws';
import type { NodeEnvelope } from '../../../core/driver/node-event-loop.ts';
import type { DiskId, NodeId } from '../../../core/raft/types.ts';
import { numberOf } from '../../../core/run/world.ts';
import { respondAndClose } from '../net/problem.ts';
import { checkAlternativeNames, Dialer, type PeerTls, type DialFailure } from './dialer.ts';
import type { FaultLayer } from '../../../core/driver/fault-layer.ts';
import { DelayedSends } from './delayed-sends.ts';
import { type Admission, encodeFrame, type Frame, type PeerAddressBook } from './frame.ts';
import {
  acceptHeaders,
  CHALLENGE,
  CONNECTED,
  Challenges,
  checkDialer,
  DUPLICATE,
  DUPLICATE_CLOSE_CODE,
  hasVerifiedCertificate,
  OTHER_SECRET,
  OUTDATED,
  OUTDATED_CLOSE_CODE,
  type PeerIdentity,
  type Rejection,
} from './handshake.ts';
import { closeSocket, type ConnectionEnds, PeerConnection } from './peer-connection.ts';
import { type LinkStatus, PeerLink } from './peer-link.ts';
import { RefusalLog } from './refusal-log.ts';
import type { NodeLogger } from '../system/logger.ts';
import { webSocketSettings } from '../net/web-sockets.ts';
import { DuplicateGuard, type PeerProcess, type DuplicateVerdict } from './duplicate-guard.ts';
import { MAX_FRAME_BYTES, MAX_NODES_IN_FRAME, PING_MS } from '../config/limits.ts';

/** After this time without a leader, two machines with one name get the connection alternately, each for as long, milliseconds. */
const ALTERNATION_MS = 2_000;

export interface TransportOptions {
  readonly id: NodeId;
  /** Returns the identity that the node sends when it connects to a peer. */
  readonly self: () => PeerIdentity;
  /** The number of the last write on this node's disk. */
  readonly lastWrite: () => number;
  /** Returns true if this node's disk is nearly full. */
  readonly isDiskLow: () => boolean;
  /** Each node's `host:port` addresses. */
  readonly addresses: ReadonlyMap<NodeId, readonly string[]>;
  /** The secret of all peers. Undefined if they have certificates instead, which must name their hosts. */
  readonly secret: string | undefined;
  readonly tls: PeerTls | undefined;
  /** With `tls`, a peer that dials needs only the secret, and no certificate. Default: false. */
  readonly isSecretEnough?: boolean | undefined;
  readonly faults: FaultLayer | undefined;
  readonly logger: NodeLogger;
  /** Addresses for which it returns false are ignored. Left out: all are dialled. */
  readonly mayDial?: ((address: string) => boolean) | undefined;
  /** Called repeatedly for each known node that is not connected. */
  readonly shouldDial: (id: NodeId) => boolean;
  /** Why this node refuses an authenticated peer, as a sentence. */
  readonly objectTo: (peer: PeerIdentity) => string | undefined;
  /** A peer has proved that it is one, and knows of later writes to this node's disk than the disk has. */
  readonly onOutdated: () => void;
  /** That peer has proved that it is one, and refuses this process because another one runs as its node. */
  readonly onDuplicate: (peer: NodeId) => void;
  /** Whether this node exchanges messages with the peer. Called again for all peers by {@link Transport.reviewPeers}. */
  readonly isAdmitted: (peer: PeerIdentity) => boolean;
  /** Whether a node without an address is a member of the cluster. Otherwise its messages are dropped. */
  readonly isMember: (id: NodeId, disk: DiskId | undefined) => boolean;
  /** The leader that this node knows. */
  readonly leader: () => NodeId | undefined;
  /** A peer takes this node into its cluster. */
  readonly onAdmission: (peer: PeerIdentity, admission: Admission) => void;
  /** A peer has connected or disconnected. */
  readonly onConnectionChanged: (peer: NodeId) => void;
  readonly onLastWrite: (peer: PeerIdentity, lastWrite: number) => void;
  /** A part of a frame has arrived from an admitted peer. */
  readonly onPartialFrame: (peer: PeerIdentity) => void;
  /** Receives the messages for this node, with the disk of the sender. */
  readonly onMessage: (envelope: NodeEnvelope, disk: DiskId | undefined) => void;
}

/** How long a node that may be no member has to answer, milliseconds. */
const CONTACT_TIMEOUT_MS = 3_000;

/** The link to a node that cannot be dialled. */
export interface OpenedLink {
  /** Takes a message from that node, for this node or for another one. */
  receive(envelope: NodeEnvelope): void;
  close(): void;
}

/**
 * A node's connections to its peers, one WebSocket per pair (docs/internals/decisions/one-websocket-per-pair.md). Messages wait in bounded
 * queues until {@link flush}. Lost messages are not repeated, because Raft tolerates the loss.
 */
export class Transport {
  readonly #options: TransportOptions;
  readonly #links = new Map<NodeId, PeerLink>();
  /** Nodes without an address that are connected to this node. */
  readonly #openedLinks = new Map<
    NodeId,
    { readonly disk: DiskId | undefined; readonly deliver: (envelope: NodeEnvelope) => void }
  >();
  /** Nodes without an address that are connected to a peer, with that peer. */
  readonly #relays = new Map<NodeId, { readonly peer: NodeId; readonly disk: DiskId | undefined }>();
  readonly #challenges = new Challenges();
  /** Waits for the first answer of nodes that are dialled although they may be no members. */
  readonly #contacts = new Map<NodeId, { readonly answer: Promise<boolean>; end(isForeign: boolean): void }>();
  readonly #server = new WebSocketServer({
    ...webSocketSettings,
    clientTracking: false,
    maxPayload: MAX_FRAME_BYTES,
    // On a slow link, each packet of the largest frame is a chunk.
    maxBufferedChunks: MAX_FRAME_BYTES / 256,
  });
  #pingTimer: NodeJS.Timeout | undefined;
  readonly #delayedSends = new DelayedSends();
  readonly #refusals: RefusalLog;
  /** The last message logged for each address that cannot be dialled, so that it is logged once. */
  readonly #loggedFailures = new Map<NodeId, Map<string, DialFailure>>();
  readonly #loggedObjections = new Map<NodeId, string>();
  #isClosed = false;
  /** When this node last knew a leader, or started. */
  #leaderKnownMs = performance.now();

  constructor(options: TransportOptions) {
    this.#options = options;
    this.#refusals = new RefusalLog(options.logger);
    this.#server.on('headers', (lines, { headers }) => {
      const own = acceptHeaders(options.self(), options.secret, headers);
      for (const [name, value] of Object.entries(own)) lines.push(`${name}: ${value}`);
    });
    for (const [id, addresses] of options.addresses) this.setAddresses(id, addresses);
  }

  /** Starts to dial peers and to ping connections. */
  start(): void {
    this.#pingTimer = setInterval(() => {
      if (this.#options.leader() !== undefined) this.#leaderKnownMs = performance.now();
      this.#pingPeers();
      this.#dialPeers();
    }, PING_MS);
    this.#dialPeers();
  }

  /** Sets a peer's addresses and sends them to all other peers. */
  setAddresses(id: NodeId, given: readonly string[]): void {
    const { id: own, mayDial } = this.#options;
    const addresses = mayDial === undefined ? given : given.filter(mayDial);
    if (id === own || (addresses.length === 0 && given.length > 0)) return;
    const link = this.#linkTo(id);
    if (link === undefined || link.dialer.addresses.join() === addresses.join()) return;
    link.dialer.setAddresses(addresses);
    this.#loggedFailures.delete(id);
    this.#sendAddressBook();
    this.#dialPeers();
  }

  /** The peers that are connected now. */
  connectedPeers(): readonly PeerIdentity[] {
    return [...this.#links.values()].flatMap(({ connection }) =>
      connection === undefined ? [] : [connection.ends.peer],
    );
  }

  /**
   * Dials a node that is not connected, although it may be no member. Resolves when it is connected, when all its addresses have
   * failed, or after {@link CONTACT_TIMEOUT_MS}. Returns true if it belongs to another cluster.
   */
  contact(id: NodeId): Promise<boolean> {
    const link = this.#linkTo(id);
    if (link === undefined || link.dialer.addresses.length === 0 || this.findNode(id) !== undefined) {
      return Promise.resolve(false);
    }
    const pending = this.#contacts.get(id);
    if (pending !== undefined) return pending.answer;
    let end = (_isForeign: boolean): void => undefined;
    const answer = new Promise<boolean>((resolve) => {
      const timer = setTimeout(() => this.#endContact(id, false), CONTACT_TIMEOUT_MS);
      end = (isForeign) => {
        clearTimeout(timer);
        resolve(isForeign);
      };
    });
    this.#contacts.set(id, { answer, end });
    // The backoff can take most of the time that the node has to answer.
    link.dialer.endBackoff();
    this.#dialPeers();
    // Stops dialling a node that is not a member.
    void answer.then(() => this.#dialPeers());
    return answer;
  }

  #endContact(id: NodeId, isForeign: boolean): void {
    this.#contacts.get(id)?.end(isForeign);
    this.#contacts.delete(id);
  }

  /** The disk of a connected node, also of one that a peer relays for. Undefined if the node is not connected. */
  findNode(id: NodeId): { readonly diskId: DiskId | undefined } | undefined {
    const peer = this.#links.get(id)?.connection?.ends.peer;
    const found = peer ?? this.#openedLinks.get(id) ?? this.#relays.get(id);
    return found && { diskId: found.disk };
  }

  /** Returns true if the node is connected and its disk is nearly full. Without `id`: if that is so for any node. */
  hasLowDisk(id?: NodeId): boolean {
    if (id !== undefined) return this.#links.get(id)?.connection?.isDiskLow === true;
    for (const { connection } of this.#links.values()) if (connection?.isDiskLow === true) return true;
    return false;
  }

  /** Call when the cluster or its members have changed: decides anew with which peers this node exchanges messages. */
  reviewPeers(): void {
    for (const link of this.#links.values()) {
      if (link.connection === undefined) continue;
      link.isAdmitted = this.#options.isAdmitted(link.connection.ends.peer);
      link.flush();
    }
  }

  /** Takes a connected peer into this node's cluster. */
  admit(id: NodeId, admission: Admission): void {
    this.#links.get(id)?.sendFrame(encodeFrame({ type: 'admission', ...admission }));
  }

  /** The links to all other known nodes. */
  status(): readonly LinkStatus[] {
    return Array.from(this.#links.values(), (link) => {
      const failures = [...(this.#loggedFailures.get(link.id)?.values() ?? [])];
      return {
        ...link.status(),
        ...(failures.some(({ hasOtherSecret }) => hasOtherSecret) && { hasOtherSecret: true }),
      };
    });
  }

  /** Queues a message until {@link flush}. Returns what is known of its delivery on this side. */
  send(envelope: NodeEnvelope): 'sent' | 'lost' | 'cut' {
    const decision = this.#options.faults?.decide(envelope.to, envelope.message.type);
    if (decision === undefined) return this.#enqueue(envelope);
    if (decision.type !== 'sent') return decision.type;
    const sendLater = (): void => {
      this.#enqueue(envelope);
      this.flush();
    };
    const deliveries = decision.delaysUs.map((delayUs) =>
      delayUs === 0 ? this.#enqueue(envelope) : this.#delayedSends.add(delayUs, sendLater),
    );
    return deliveries.includes('sent') ? 'sent' : 'lost';
  }

  /** Sends the queued messages. */
  flush(): void {
    for (const link of this.#links.values()) link.flush();
  }

  /** Accepts the upgrade request of a peer, or refuses it with an HTTP status and the reason. */
  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const peer = this.#checkRequest(request, socket);
    if ('status' in peer) {
      const { status, message, challenge, isConnected, isOutdated, isDuplicate, hasOtherSecret } = peer;
      // A challenge is the normal start of a handshake, and two nodes often dial at the same time.
      if ((challenge ?? isConnected ?? isOutdated ?? isDuplicate) === undefined) {
        this.#refusals.add(status, message);
      }
      const { self, secret } = this.#options;
      const headers = {
        ...(challenge && { [CHALLENGE]: challenge }),
        ...(hasOtherSecret && { [OTHER_SECRET]: 'yes' }),
        ...(isConnected && { [CONNECTED]: 'yes' }),
        ...(isOutdated && acceptHeaders(self(), secret, request.headers, { [OUTDATED]: 'yes' })),
        ...(isDuplicate && acceptHeaders(self(), secret, request.headers, { [DUPLICATE]: 'yes' })),
      };
      return respondAndClose(socket, status, 'text/plain; charset=utf-8', `${message}\n`, headers);
    }
    this.#server.handleUpgrade(request, socket, head, (accepted) =>
      this.#connect(accepted, { peer, dialer: peer.id, stream: request.socket }),
    );
  }

  /** Opens a link to a node that cannot be dialled. It replaces an earlier one to the same node. */
  openLink(id: NodeId, disk: DiskId | undefined, deliver: (envelope: NodeEnvelope) => void): OpenedLink {
    const opened = { disk, deliver };
    this.#openedLinks.set(id, opened);
    this.#sendAddressBook();
    return {
      receive: (envelope) => {
        if (this.#options.isMember(id, disk)) this.#route(envelope, disk);
      },
      close: () => {
        if (this.#openedLinks.get(id) !== opened) return;
        this.#openedLinks.delete(id);
        this.#sendAddressBook();
      },
    };
  }

  /** Sends what it can and closes all connections. */
  close(): void {
    this.flush();
    // So that the peers recognise this disk when the node comes back.
    this.#pingPeers();
    this.#isClosed = true;
    clearInterval(this.#pingTimer);
    this.#refusals.close();
    for (const id of this.#contacts.keys()) this.#endContact(id, false);
    this.#delayedSends.clear();
    for (const link of this.#links.values()) {
      link.dialer.stop();
      link.connection?.close();
    }
    this.#server.close();
  }

  #pingPeers(): void {
    const [lastWrite, isDiskLow] = [this.#options.lastWrite(), this.#options.isDiskLow()];
    for (const { connection } of this.#links.values()) connection?.ping(lastWrite, isDiskLow);
  }

  #enqueue(envelope: NodeEnvelope): 'sent' | 'lost' {
    const { to } = envelope;
    const opened = this.#openedLinks.get(to);
    if (opened !== undefined) {
      opened.deliver(envelope);
      return 'sent';
    }
    const direct = this.#linkTo(to);
    const relay = direct?.connection === undefined ? this.#relays.get(to) : undefined;
    const link = relay === undefined ? direct : this.#links.get(relay.peer);
    if (link === undefined || this.#isClosed || (link.connection !== undefined && !link.isAdmitted)) return 'lost';
    return link.add(envelope) ? 'sent' : 'lost';
  }

  /** Returns undefined if the node is new and too many nodes are known already. */
  #linkTo(id: NodeId): PeerLink | undefined {
    const known = this.#links.get(id);
    if (known !== undefined || (this.#links.size >= MAX_NODES_IN_FRAME && !this.#forgetUnusedLink())) return known;
    const { id: own, self, secret, tls, onOutdated } = this.#options;
    const dialer = new Dialer({
      self,
      target: id,
      secret,
      tls,
      onOpen: (socket, peer, stream) => this.#connect(socket, { peer, dialer: own, stream }),
      onOutdated,
      onDuplicate: () => this.#options.onDuplicate(id),
      onFailed: (failure) => {
        const { address, isForeign } = failure;
        this.#logDialFailure(id, failure);
        if (isForeign || address === dialer.addresses.at(-1)) this.#endContact(id, isForeign);
      },
    });
    const link = new PeerLink(id, dialer, new DuplicateGuard(own, id));
    this.#links.set(id, link);
    return link;
  }

  /** Refused additions leave links behind. Returns false if all links are in use. */
  #forgetUnusedLink(): boolean {
    const { addresses, shouldDial } = this.#options;
    for (const [id, { connection, dialer }] of this.#links) {
      if (connection !== undefined || addresses.has(id) || shouldDial(id)) continue;
      dialer.stop();
      this.#loggedFailures.delete(id);
      return this.#links.delete(id);
    }
    return false;
  }

  #checkRequest(request: IncomingMessage, socket: Duplex): PeerIdentity | Rejection {
    const { id, tls, secret } = this.#options;
    if (this.#isClosed) return { status: 503, message: `${id} is stopping.` };
    const needsCertificate = secret === undefined || (tls !== undefined && this.#options.isSecretEnough !== true);
    if (needsCertificate && !hasVerifiedCertificate(socket)) {
      return { status: 401, message: `${id} requires a certificate from the cluster's authority.` };
    }
    const peer = checkDialer(request.headers, this.#options.self(), secret, this.#challenges);
    if ('status' in peer) return peer;
    const hosts = this.#links.get(peer.id)?.dialer.addresses ?? [];
    if (secret === undefined && !namesHost(socket, hosts.length > 0 ? hosts : peer.addresses)) {
      const problem = `The certificate of ${peer.id} does not name its host as a subjectAltName, or is only for clients.`;
      const advice = `Use another one, or set peerSecret. If ${peer.id} has moved, restart ${id} with the new address.`;
      return { status: 401, message: `${problem} ${advice}` };
    }
    if (this.#isReplaced(peer)) {
      const kept = this.#links.get(peer.id)?.connection?.ends.process.place;
      const places = `${id} keeps the one at ${kept} and refuses the one at ${this.#processOf(peer, request.socket).place}`;
      return { status: 409, message: `Two machines run as ${peer.id}. ${places}. Stop the one that was replaced.` };
    }
    const verdict = this.#judgeProcess(peer.id, this.#processOf(peer, request.socket));
    if (verdict.type === 'refuse') return { status: 409, message: verdict.message, isDuplicate: true };
    if (verdict.type === 'wait') {
      return { status: 409, message: `${id} knows another process of ${peer.id}.`, isConnected: true };
    }
    const objection = this.#options.objectTo(peer);
    if (objection !== undefined) {
      this.#logObjection(peer.id, objection);
      return { status: 409, message: objection, isOutdated: true };
    }
    const link = this.#linkTo(peer.id);
    if (link === undefined) {
      return { status: 503, message: `${id} knows ${MAX_NODES_IN_FRAME} nodes already, which is the limit.` };
    }
    // Of two connections, the one that the node with the higher number dials stays, unless the peer has restarted since.
    const { ends } = link.connection ?? {};
    const isOwnOpen = ends?.dialer === id && ends.peer.incarnation === peer.incarnation;
    if (numberOf(id) > numberOf(peer.id) && (isOwnOpen || link.dialer.isDialling)) {
      return { status: 409, message: `${id} and ${peer.id} have another connection.`, isConnected: true };
    }
    return peer;
  }

  /**
   * Returns true if a machine with that name and another disk keeps its connection. The two would push each other out without end.
   * A node without a leader may have missed the replacement, so it tries both machines.
   */
  #isReplaced({ id, disk }: PeerIdentity): boolean {
    const connection = this.#links.get(id)?.connection;
    if (connection === undefined || connection.ends.peer.disk === disk) return false;
    const leader = this.#options.leader();
    if (leader === undefined && performance.now() - this.#leaderKnownMs > ALTERNATION_MS) {
      return connection.ageMs < ALTERNATION_MS;
    }
    return leader === id || this.#options.isMember(id, connection.ends.peer.disk);
  }

  /** A clone can have the configuration of its original, so its IP address tells more than the addresses that it announces. */
  #processOf(
    { id, disk, incarnation, addresses }: PeerIdentity,
    { remoteAddress }: ConnectionEnds['stream'],
  ): PeerProcess {
    const known = addresses ?? this.#links.get(id)?.dialer.addresses ?? [];
    const isNamed = remoteAddress === undefined || known.some((address) => address.includes(remoteAddress));
    return {
      disk,
      incarnation,
      place: [known.join(','), ...(isNamed ? [] : [`IP ${remoteAddress}`])].join(' ').trim(),
    };
  }

  /** Call it before `objectTo`. A clone often has an older disk too, and that objection would blame the node as a whole. */
  #judgeProcess(id: NodeId, process: PeerProcess): DuplicateVerdict {
    const link = this.#links.get(id);
    if (link === undefined) return { type: 'accept' };
    const verdict = link.duplicates.judge(process, link.connection?.ends.process, performance.now());
    if (verdict.type === 'refuse') this.#logObjection(id, verdict.message);
    return verdict;
  }

  #connect(socket: WebSocket, ends: Omit<ConnectionEnds, 'process'>): void {
    const { peer, dialer } = ends;
    const link = this.#linkTo(peer.id);
    if (link === undefined || this.#isClosed || this.#isReplaced(peer)) return socket.terminate();
    const process = this.#processOf(peer, ends.stream);
    const verdict = this.#judgeProcess(peer.id, process);
    if (verdict.type === 'refuse') return closeSocket(socket, DUPLICATE_CLOSE_CODE);
    if (verdict.type === 'wait') return socket.terminate();
    const objection = this.#options.objectTo(peer);
    if (objection !== undefined) {
      this.#logObjection(peer.id, objection);
      return closeSocket(socket, OUTDATED_CLOSE_CODE);
    }
    const previous = link.connection;
    // If both nodes dial at the same time, both keep the connection that the node with the higher number dialled.
    const isSameStart = previous?.ends.peer.incarnation === peer.incarnation;
    if (isSameStart && numberOf(previous.ends.dialer) > numberOf(dialer)) return socket.terminate();
    const connection = new PeerConnection(
      socket,
      { ...ends, process },
      {
        onFrame: (frame) => this.#handleFrame(peer.id, frame),
        onPartialFrame: () => {
          if (link.isAdmitted) this.#options.onPartialFrame(peer);
        },
        onLastWrite: (lastWrite) => this.#options.onLastWrite(peer, lastWrite),
        onPong: (pingedMs) => link.duplicates.recordAnswer(process, pingedMs),
        onSent: () => link.flush(),
        onClosed: (problem) => this.#disconnect(link, connection, problem),
      },
    );
    socket.once('close', (code) => {
      if (code === OUTDATED_CLOSE_CODE) this.#options.onOutdated();
      if (code === DUPLICATE_CLOSE_CODE) this.#options.onDuplicate(peer.id);
    });
    link.connect(connection);
    // The answer precedes the first acknowledgement of this process, and rules out its predecessor.
    if (link.duplicates.isSuccessor(process)) connection.ping(this.#options.lastWrite(), this.#options.isDiskLow());
    this.#endContact(peer.id, false);
    link.isAdmitted = this.#options.isAdmitted(peer);
    this.#options.onLastWrite(peer, peer.lastWrite);
    previous?.terminate('another connection replaced it');
    this.#loggedFailures.delete(peer.id);
    this.#loggedObjections.delete(peer.id);
    this.#options.logger.info({ peer: peer.id, dialer }, `${this.#options.id} is connected to ${peer.id}.`);
    link.sendFrame(encodeFrame(this.#addressBook()));
    if (peer.addresses !== undefined) this.setAddresses(peer.id, peer.addresses);
    link.flush();
    this.#options.onConnectionChanged(peer.id);
  }

  #disconnect(link: PeerLink, connection: PeerConnection, problem: string | undefined): void {
    if (!link.disconnect(connection)) return;
    this.#forgetRelay(link.id);
    if (this.#isClosed) return;
    const { id, logger } = this.#options;
    const reason = problem === undefined ? '' : `: ${problem}`;
    logger.info({ peer: link.id }, `${id} lost its connection to ${link.id}${reason}.`);
    link.dialer.resume(connection.ageMs);
    this.#dialPeers();
    this.#options.onConnectionChanged(link.id);
  }

  #handleFrame(peer: NodeId, frame: Frame): void {
    if (frame.type === 'address-book') return this.#mergeAddressBook(peer, frame);
    const link = this.#links.get(peer);
    const sender = link?.connection?.ends.peer;
    if (link === undefined || sender === undefined) return;
    if (frame.type === 'admission') return this.#options.onAdmission(sender, frame);
    if (!link.isAdmitted) return;
    const { disk } = sender;
    for (const envelope of frame.envelopes) {
      // A peer may send only its own messages and those of nodes that it relays for.
      const relay = this.#relays.get(envelope.from);
      if (envelope.from === peer) this.#route(envelope, disk);
      else if (relay?.peer === peer) this.#route(envelope, relay.disk);
    }
  }

  #mergeAddressBook(peer: NodeId, { addresses, relayed }: PeerAddressBook): void {
    for (const [id, known] of addresses) {
      // Otherwise two nodes would give each other forgotten addresses without end.
      if (!this.#links.has(id) && this.#links.size >= MAX_NODES_IN_FRAME) continue;
      // Addresses from the configuration or from the node itself are more reliable than a peer's.
      if ((this.#links.get(id)?.dialer.addresses ?? []).length === 0) this.setAddresses(id, known);
    }
    this.#forgetRelay(peer);
    for (const [id, disk] of relayed) if (id !== this.#options.id) this.#relays.set(id, { peer, disk });
    this.#dialPeers();
  }

  #forgetRelay(peer: NodeId): void {
    for (const [id, relay] of this.#relays) if (relay.peer === peer) this.#relays.delete(id);
  }

  /** Relays only from or to a node with an opened link, so that no message travels in a circle. */
  #route(envelope: NodeEnvelope, disk: DiskId | undefined): void {
    if (envelope.to === this.#options.id) return this.#options.onMessage(envelope, disk);
    if (this.#openedLinks.has(envelope.from) || this.#openedLinks.has(envelope.to)) {
      this.#enqueue({ ...envelope, disk });
      this.#links.get(envelope.to)?.flush();
    }
  }

  #addressBook(): Frame {
    const addresses = new Map<NodeId, readonly string[]>();
    const { id: own, addresses: ownAddresses } = this.#options.self();
    if (ownAddresses !== undefined) addresses.set(own, ownAddresses);
    for (const { id, dialer } of this.#links.values()) {
      if (dialer.addresses.length > 0 && addresses.size < MAX_NODES_IN_FRAME) addresses.set(id, dialer.addresses);
    }
    const relayed = new Map([...this.#openedLinks].map(([id, { disk }]) => [id, disk]));
    return { type: 'address-book', addresses, relayed };
  }

  #sendAddressBook(): void {
    const frame = encodeFrame(this.#addressBook());
    for (const link of this.#links.values()) link.sendFrame(frame);
  }

  #dialPeers(): void {
    if (this.#isClosed || this.#pingTimer === undefined) return;
    for (const { id, connection, dialer } of this.#links.values()) {
      if (connection !== undefined || this.#openedLinks.has(id)) continue;
      if (this.#contacts.has(id) || this.#options.shouldDial(id)) dialer.start();
      else dialer.stop();
    }
  }

  /** The peer dials again and again, so each objection is logged once. */
  #logObjection(peer: NodeId, objection: string): void {
    const isNew = this.#loggedObjections.get(peer) !== objection;
    this.#loggedObjections.set(peer, objection);
    this.#options.logger[isNew ? 'error' : 'debug']({ peer }, `Refused a peer connection: ${objection}`);
  }

  #logDialFailure(id: NodeId, failure: DialFailure): void {
    const { message, address } = failure;
    const logged = this.#loggedFailures.get(id) ?? new Map<string, DialFailure>();
    const isNew = logged.get(address)?.message !== message;
    this.#loggedFailures.set(id, logged.set(address, failure));
    this.#options.logger[isNew ? 'warn' : 'debug']({ peer: id }, message);
  }
}

/** The extended key usage of servers (RFC 5280, 4.2.1.12). */
const SERVER_AUTH = '1.3.6.1.5.5.7.3.1';

/** Returns true if the certificate of the connection is valid for a server, and names the host of one of the addresses. */
function namesHost(socket: Duplex, addresses: readonly string[] = []): boolean {
  if (!(socket instanceof TLSSocket)) return false;
  const certificate = socket.getPeerCertificate();
  if (certificate.ext_key_usage?.includes(SERVER_AUTH) === false) return false;
  return addresses.some((address) => {
    const host = address.slice(0, address.lastIndexOf(':')).replace(/^\[(.*)\]$/, '$1');
    return checkAlternativeNames(host, certificate) === undefined;
  });
}
