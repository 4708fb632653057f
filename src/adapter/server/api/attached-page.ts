import type { WebSocket } from 'ws';
import {
  ATTACH_VERSION,
  type AttachAttempt,
  createNonce,
  type NodeFrame,
  type PageFrame,
  pageFrameSchema,
  proveToken,
  readFrame,
  TOKEN_PLACE,
} from '../../protocol/attach-protocol.ts';
import { fromJsonMessage, toJsonMessage } from '../../../core/driver/link-message.ts';
import type { NodeEnvelope } from '../../../core/driver/node-event-loop.ts';
import { MAX_REPORT_CHARACTERS } from '../../../core/driver/state-report.ts';
import type { ClientReply } from '../../../core/kv/client-message.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { describeLostTab } from '../../protocol/tab-requests.ts';
import { performerOf } from '../../protocol/performer.ts';
import { isLinkAction } from '../../../core/driver/fault-layer.ts';
import { type Action, isProcessAction } from '../../../core/run/action.ts';
import type { EventBody, TimelineEvent } from '../../../core/timeline/events/event.ts';
import type { Supervision } from '../node/supervised-process.ts';
import type { OpenedLink } from '../peers/transport.ts';
import { type AttachableNode, CommandRefusedError, outgoingLinks } from './attachable-cluster-node.ts';
import { ConnectionRequests } from './connection-requests.ts';
import { claimForwarded } from './claim-forwarded.ts';
import { EventFeed } from '../../protocol/event-feed.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import {
  ATTACH_TIMEOUT_MS,
  MAX_GREETING_BYTES,
  MAX_PAGE_COMMANDS,
  MAX_PAGE_REQUESTS,
  MAX_UNREAD_PAGE_BYTES,
} from '../config/limits.ts';
import { SilenceTimer } from '../net/silence-timer.ts';
import { POLICY_VIOLATION, readFrames } from '../net/web-sockets.ts';
import { matchesToken } from '../config/token.ts';
import type { CommandTag } from '../../../core/timeline/events/command-tag.ts';
/** The shortest time between two state reports that a page requests. */
const REPORT_INTERVAL_MS = 250;
/** The parts of a page's share beyond which it gets no events, and that a state report may use. */
const FEED_PART = 1 / 16;
const REPORT_PART = 1 / 8;
/** A sleeping phone closes no connection. Its page pings once a second while it runs. */
const TAB_SILENCE_MS = 4_000;
const GOING_AWAY = 1001;
const TRY_AGAIN_LATER = 1013;

/** In place of a token: the server passes on only the upgrade requests that have a certificate of the cluster's authority. */
export const BY_CERTIFICATE: unique symbol = Symbol('by certificate');

export interface AttachOptions {
  readonly node: AttachableNode;
  /** The secret that pages must know. */
  readonly token: string | typeof BY_CERTIFICATE;
  /** Undefined if the node's process is not supervised. */
  readonly supervision?: Pick<Supervision, 'states' | 'subscribe' | 'findCommand'> | undefined;
}

type Frame<Type extends PageFrame['type']> = Extract<PageFrame, { readonly type: Type }>;

/** A page that is attached to a node, from its first frame to its last (docs/reference/attach-protocol.md). */
export class AttachedPage {
  /** The connection comes from the worker of a tab's node, and gets no events. */
  isMemberOnly = false;
  readonly #socket: WebSocket;
  readonly #options: AttachOptions;
  readonly #node: AttachableNode;
  readonly #pages: ReadonlySet<AttachedPage>;
  readonly #admit: () => boolean;
  readonly #feed: EventFeed;
  readonly #helloTimer: NodeJS.Timeout;
  /** Separates this page's request ids from those of other pages. */
  readonly #requester = crypto.randomUUID().slice(0, 8);
  readonly #pendingRequests = new ConnectionRequests(MAX_PAGE_REQUESTS);
  #unsubscribe: readonly (() => void)[] = [];
  #isAttached = false;
  /** How far the relayed events of tabs are complete, until the next batch says so. */
  readonly #tabsCompleteUs = new Map<NodeId, number>();
  /** Undefined until the page has been asked for the token. */
  #attempt: AttachAttempt | undefined;
  #reportTimer: NodeJS.Timeout | undefined;
  #isReportPending = false;
  #commandCount = 0;
  #replyCount = 0;
  /** The node addresses that the page knows, as JSON. */
  #sentNodes = '';
  #sentClusterId: string | undefined;
  /** The node that runs in this page. `isReporting`: the page sends its events to this node, not to another one. */
  #member:
    { readonly id: NodeId; readonly link: OpenedLink; readonly release: () => void; isReporting: boolean } | undefined;
  /** Ends the connection of a tab with a key once it is silent, so that its node can return from a new page. */
  #silenceTimer: SilenceTimer | undefined;

  /**
   * `pages` are all attached pages of the node. `admit` adds this page to them when it has proved the token. It returns false if there
   * are too many.
   */
  constructor(socket: WebSocket, options: AttachOptions, pages: ReadonlySet<AttachedPage>, admit: () => boolean) {
    this.#socket = socket;
    this.#options = options;
    this.#node = options.node;
    this.#pages = pages;
    this.#admit = admit;
    this.#feed = new EventFeed({
      send: (events, dropped) => this.#sendBatch(events, dropped),
      reportState: () => this.#reportState(),
      sendsProgress: () => this.#isAttached && !this.isMemberOnly,
      unreadBytes: () => socket.bufferedAmount,
      maxUnreadBytes: () => this.#maxUnreadBytes * FEED_PART,
    });
    this.#helloTimer = setTimeout(() => this.#putOff(), ATTACH_TIMEOUT_MS);
    readFrames(socket, (data, isBinary) => {
      try {
        this.#receive(data, isBinary);
      } catch (error) {
        this.#reject(`${this.#node.id} failed to handle a frame: ${errorMessage(error).slice(0, 200)}`);
      }
    });
    socket.on('error', () => socket.terminate());
    socket.on('close', () => this.close());
  }

  /** Sends events that are not the node's own. */
  sendEvents(events: readonly TimelineEvent[]): void {
    if (this.#isAttached && !this.isMemberOnly) this.#feed.add(events);
  }

  close(): void {
    clearTimeout(this.#helloTimer);
    clearTimeout(this.#reportTimer);
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    this.#unsubscribe = [];
    this.#pendingRequests.cancelAll();
    this.#feed.close();
    this.#removeMember();
    this.#isAttached = false;
    if (this.#socket.readyState === this.#socket.OPEN) this.#socket.close(GOING_AWAY);
  }

  #receive(data: Buffer, isBinary: boolean): void {
    // To read a large frame costs time, which a stranger must not take.
    if (!this.#isAttached && data.length > MAX_GREETING_BYTES) {
      return this.#reject('The first frame must be hello.');
    }
    const frame = readFrame(pageFrameSchema, isBinary ? undefined : data.toString('utf8'));
    if (typeof frame === 'string') return this.#reject(frame);
    this.#silenceTimer?.refresh();
    if (this.#member !== undefined) this.#node.tabs?.noteLifeSign(this.#member.id);
    const isGreeting = frame.type === 'hello' || frame.type === 'proof';
    if (this.#isAttached === isGreeting) {
      return this.#reject(this.#isAttached ? 'Only the first frame may be hello.' : 'The first frame must be hello.');
    }
    switch (frame.type) {
      case 'hello':
        return this.#greet(frame);
      case 'proof':
        return this.#checkProof(frame);
      case 'request':
        return this.#request(frame);
      case 'command':
        return void this.#execute(frame);
      case 'ping':
        // The page can make an event of the pong, so earlier events go first.
        this.#feed.flush();
        return this.#send({
          type: 'pong',
          id: frame.id,
          atUs: this.#node.nowUs(),
          roundTripsMs: this.#node.roundTripsMs,
          lostPeers: this.#node.lostPeers,
        });
      case 'report-state':
        return this.#requestReport();
      case 'join':
        return this.#addMember(frame);
      case 'tab-reply':
        return this.#member && this.#node.tabs?.takeReply(this.#member.id, frame.id, frame.result);
      case 'leave':
        return this.#removeMember();
      case 'events':
        return this.#relayMemberEvents(frame);
      case 'peer-message':
        return this.#receiveFromMember(frame);
    }
  }

  #greet({ version, nonce: pageNonce, isMemberOnly = false }: Frame<'hello'>): void {
    if (this.#attempt !== undefined) return this.#reject('Only the first frame may be hello.');
    if (version !== ATTACH_VERSION) return this.#reject(describeOtherVersion(version));
    this.isMemberOnly = isMemberOnly;
    if (this.#options.token === BY_CERTIFICATE) return this.#attach();
    this.#attempt = { node: this.#node.id, pageNonce, nodeNonce: createNonce() };
    this.#send({ type: 'challenge', node: this.#node.id, nonce: this.#attempt.nodeNonce });
  }

  #checkProof({ proof }: Frame<'proof'>): void {
    const { token } = this.#options;
    const attempt = this.#attempt;
    if (typeof token !== 'string' || attempt === undefined) return this.#reject('The first frame must be hello.');
    if (!matchesToken(proof, proveToken(token, 'page', attempt))) {
      return this.#reject(`The token is wrong. The right one is ${TOKEN_PLACE}`);
    }
    this.#attach(proveToken(token, 'node', attempt));
  }

  /** `proof`: that this node knows the token. */
  #attach(proof?: string): void {
    const { node, supervision } = this.#options;
    if (!this.#admit()) return this.#putOff();
    clearTimeout(this.#helloTimer);
    this.#isAttached = true;
    const nodes = node.peers();
    this.#sentNodes = JSON.stringify(nodes);
    const { cluster, clusterId, id, config, unsupported } = node;
    this.#sentClusterId = clusterId;
    const proven = proof !== undefined && { proof };
    const hasTabs = node.tabs !== undefined;
    this.#send({ type: 'welcome', cluster, clusterId, node: id, nodes, config, unsupported, hasTabs, ...proven });
    if (this.isMemberOnly) return this.#watchClusterId();
    this.#sendProcesses();
    this.#unsubscribe = [
      node.subscribe((events) => {
        // New nodes come with membership changes. Those are rare, and comparing the addresses costs time.
        if (events.some(({ event }) => event.type === 'configuration-changed')) this.#sendNodes();
        this.#feed.add(events.map((event) => claimForwarded(event, this.#requester)));
      }),
      supervision?.subscribe(() => this.#sendProcesses()) ?? (() => undefined),
    ];
    this.#feed.sendStateReport();
    // Sent at once, so that a page with a reply to its first ping knows all link faults.
    this.#feed.add(node.linkActions().map((action) => this.#actionEvent(action)));
    this.#feed.flush();
  }

  /** This node may still join another cluster than the tab's, and the tab must then leave it alone. */
  #watchClusterId(): void {
    if (this.#sentClusterId !== undefined) return;
    const unsubscribe = this.#node.subscribe(() => {
      if (this.#sentClusterId === undefined && this.#node.clusterId !== undefined) this.#sendBatch([], 0);
    });
    this.#unsubscribe = [unsubscribe];
  }

  /** A report takes time to build, so all requests during an interval share one at its end. */
  #requestReport(): void {
    this.#isReportPending = this.#reportTimer !== undefined;
    if (this.#isReportPending) return;
    this.#feed.sendStateReport();
    this.#reportTimer = setTimeout(() => {
      this.#reportTimer = undefined;
      if (this.#isReportPending) this.#requestReport();
    }, REPORT_INTERVAL_MS);
  }

  /** `events` are JSON texts. A page must know of a new cluster before it takes that cluster's first event. */
  #sendBatch(events: readonly string[], dropped: number): void {
    const clusterId = this.#sentClusterId === undefined ? this.#node.clusterId : undefined;
    this.#sentClusterId ??= clusterId;
    const joined = clusterId === undefined ? '' : `,"clusterId":${JSON.stringify(clusterId)}`;
    const lost = dropped > 0 ? `,"dropped":${dropped}` : '';
    const marks = { ...Object.fromEntries(this.#tabsCompleteUs), [this.#node.id]: this.#node.nowUs() };
    this.#tabsCompleteUs.clear();
    const complete = this.isMemberOnly ? '' : `,"complete":${JSON.stringify(marks)}`;
    this.#sendText(`{"type":"events","events":[${events.join()}]${lost}${joined}${complete}}`);
  }

  #sendNodes(): void {
    const nodes = this.#node.peers();
    const text = JSON.stringify(nodes);
    if (text === this.#sentNodes) return;
    this.#sentNodes = text;
    this.#send({ type: 'nodes', nodes });
  }

  #sendProcesses(): void {
    const processes = this.#options.supervision?.states();
    if (processes === undefined) return;
    // Events can tell exactly when a process has ended.
    this.#feed.flush();
    this.#send({
      type: 'processes',
      processes: processes.map(({ node, status, sinceUs }) => ({
        node,
        status,
        sinceUs,
        command: this.#options.supervision?.findCommand?.(node),
      })),
    });
    this.#sendNodes();
  }

  /** Starts to relay messages for the node in this page. Its name must be free. */
  #addMember({ node: id, key }: Frame<'join'>): void {
    const { tabs, checkTabKey } = this.#node;
    const wrongKey = checkTabKey?.(id, key);
    if (wrongKey !== undefined) return this.#send({ type: 'join-refused', node: id, reason: wrongKey });
    const hasAddress = this.#node.peers().some((peer) => peer.id === id && peer.addresses.length > 0);
    if (id === this.#node.id || hasAddress) {
      return this.#send({ type: 'join-refused', node: id, reason: `The cluster has a node ${id} already.` });
    }
    this.#removeMember();
    if (this.#otherPages().some((page) => page.#member?.id === id)) {
      return this.#send({ type: 'join-refused', node: id, reason: `Another page runs a node ${id} already.` });
    }
    const deliver = ({ messageId, from, disk, message }: NodeEnvelope): void => {
      // Raft tolerates the loss of messages to a slow page.
      if (this.#socket.bufferedAmount > this.#maxUnreadBytes * FEED_PART) return;
      const named = disk !== undefined && { disk };
      this.#send({ type: 'peer-message', messageId, from, ...named, message: toJsonMessage(message) });
    };
    const link = this.#node.openLink(id, deliver);
    if (typeof link === 'string') return this.#send({ type: 'join-refused', node: id, reason: link });
    const release = tabs?.add(id, (asked, request) => this.#send({ type: 'tab-request', id: asked, request }));
    this.#member = { id, link, release: release ?? (() => undefined), isReporting: false };
    if (checkTabKey !== undefined) {
      this.#silenceTimer = new SilenceTimer(TAB_SILENCE_MS, () => this.#socket.terminate());
    }
    this.#send({ type: 'joined', node: id, clusterId: this.#node.clusterId });
  }

  #removeMember(): void {
    const member = this.#member;
    this.#member = undefined;
    this.#silenceTimer?.close();
    this.#silenceTimer = undefined;
    member?.link.close();
    member?.release();
    if (member?.isReporting !== true) return;
    const crash = { type: 'crash', node: member.id, reason: describeLostTab(member.id), isUnreachable: true } as const;
    for (const page of this.#otherPages()) page.sendEvents([this.#actionEvent(crash)]);
  }

  /** A page may report only events of its own node, and the actions on that node and its links. */
  #relayMemberEvents({ events, completeUs }: Frame<'events'>): void {
    const member = this.#member;
    if (member === undefined) return;
    member.isReporting = true;
    const isOwnAction = (action: Action): boolean =>
      performerOf(action) === member.id && (isProcessAction(action) || isLinkAction(action));
    const own = events.filter(({ actor, event }) =>
      event.type === 'action'
        ? actor === 'cluster' && isOwnAction(event.action)
        : actor === member.id && event.type !== 'node-left' && event.type !== 'stream-changed',
    );
    for (const page of this.#otherPages()) {
      page.sendEvents(own);
      if (completeUs !== undefined && !page.isMemberOnly) page.#tabsCompleteUs.set(member.id, completeUs);
    }
  }

  #receiveFromMember({ messageId, to, message: text }: Frame<'peer-message'>): void {
    const message = fromJsonMessage(text);
    if (message === undefined) return this.#reject('The frame contains no valid message between nodes.');
    // The sender's name is not up to the page.
    if (this.#member !== undefined) this.#member.link.receive({ messageId, from: this.#member.id, to, message });
  }

  /** Nodes report no client messages, so the events of this page's own are added here. */
  #request({ messageId, message }: Frame<'request'>): void {
    const { requestId } = message;
    this.#feed.add([this.#event({ type: 'message-received', messageId, from: 'c1', messageType: message.type })]);
    if (!this.#pendingRequests.makeRoomFor(requestId)) return this.#reply(requestId, { type: 'busy' }, undefined);
    const onReply = (outcome: ClientReply['outcome'], answeredBy: NodeId | undefined): void => {
      this.#pendingRequests.delete(requestId);
      this.#reply(requestId, outcome, answeredBy);
    };
    this.#pendingRequests.add(requestId, this.#node.request(message, onReply, this.#requester));
  }

  #reply(requestId: string, outcome: ClientReply['outcome'], answeredBy: NodeId | undefined): void {
    if (!this.#isAttached) return;
    this.#replyCount += 1;
    const messageId = `${this.#node.id}.${requestId}.${this.#replyCount}`;
    const reply = { requestId, outcome, ...(answeredBy !== undefined && { answeredBy }) };
    const sent = { type: 'message-sent', messageId, to: 'c1', delivery: 'sent', isDuplicate: false } as const;
    const message: ClientReply = { type: 'client-reply', ...reply };
    this.#feed.add([this.#event({ ...sent, dueUs: this.#node.nowUs(), message })]);
    this.#send({ type: 'reply', messageId, ...reply });
  }

  async #execute({ id, action, command }: Frame<'command'>): Promise<void> {
    if (this.#commandCount >= MAX_PAGE_COMMANDS) {
      this.#send({ type: 'command-refused', id, reason: `More than ${MAX_PAGE_COMMANDS} commands are in progress.` });
      return;
    }
    this.#commandCount += 1;
    try {
      await this.#node.execute(action, command);
      // The node acts in its next turn. Its events should reach the page before the reply.
      await nextTurn();
      // A tab reports the changes of its own links.
      if (isLinkAction(action) && (performerOf(action) ?? this.#node.id) === this.#node.id) {
        const event = this.#actionEvent({ ...action, links: action.links ?? outgoingLinks(this.#node) }, command);
        for (const page of this.#pages) page.sendEvents([event]);
      }
      this.#feed.flush();
      this.#send({ type: 'command-done', id });
    } catch (error) {
      const isRefusal = error instanceof CommandRefusedError;
      const reason = isRefusal ? error.message : `${this.#node.id} failed to do it: ${errorMessage(error)}`;
      this.#send({ type: 'command-refused', id, reason: reason.slice(0, 2_000) });
    } finally {
      this.#commandCount -= 1;
    }
  }

  #otherPages(): readonly AttachedPage[] {
    return [...this.#pages].filter((page) => page !== this);
  }

  /** Also makes the nodes in other pages report their state. */
  #reportState(): TimelineEvent {
    for (const page of this.#otherPages()) {
      if (page.#member?.isReporting === true) page.#send({ type: 'report-state' });
    }
    const maxCharacters = Math.min(MAX_REPORT_CHARACTERS, this.#maxUnreadBytes * REPORT_PART);
    return this.#event({ type: 'state-report', report: this.#node.stateReport(maxCharacters) });
  }

  #actionEvent(action: Action, command?: CommandTag): TimelineEvent {
    return {
      atUs: this.#node.nowUs(),
      actor: 'cluster',
      event: { type: 'action', action, ...(command && { command }) },
    };
  }

  #event(event: EventBody): TimelineEvent {
    return { atUs: this.#node.nowUs(), actor: this.#node.id, event };
  }

  #putOff(): void {
    this.#socket.close(TRY_AGAIN_LATER);
    this.close();
  }

  #reject(reason: string): void {
    this.#send({ type: 'rejected', reason });
    this.#socket.close(POLICY_VIOLATION);
    this.close();
  }

  get #maxUnreadBytes(): number {
    return MAX_UNREAD_PAGE_BYTES / Math.max(1, this.#pages.size);
  }

  #send(frame: NodeFrame): void {
    this.#sendText(JSON.stringify(frame));
  }

  #sendText(frame: string): void {
    if (this.#socket.readyState !== this.#socket.OPEN) return;
    if (this.#socket.bufferedAmount > this.#maxUnreadBytes) this.#socket.terminate();
    // Unread bytes are outside the heap, unlike an unread text.
    else this.#socket.send(Buffer.from(frame), { binary: false });
  }
}

function describeOtherVersion(version: number): string {
  const advice =
    version < ATTACH_VERSION
      ? 'Reload the page. If that does not help, update the Whitewater that it comes from.'
      : 'Update the node, or open the page that it serves.';
  return `This page uses version ${version} of the attach protocol, and the node uses version ${ATTACH_VERSION}. ${advice}`;
}

function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
}
