import { membersOf, type NodeId } from '../../../core/raft/types.ts';
import type { Action } from '../../../core/run/action.ts';
import { type ActorId, type TimelineEvent, withoutRecord } from '../../../core/timeline/events/event.ts';
import { type Breakpoint, describeBreakpoint } from '../breakpoint.ts';
import type { Run } from '../../../core/run/run.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { createTimeline } from '../create-timeline.ts';
import { inverseOf } from '../../../core/run/inverse.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import type { World } from '../../../core/run/world.ts';
import type { AttachedCluster } from '../cluster-switcher.ts';
import type { ClockStatus } from '../clock-status.ts';
import { ClusterError } from '../cluster-error.ts';
import type { ClusterStatus } from '../status-types.ts';
import type { ClusterUpdate } from '../cluster-update.ts';
import type { HostedControl, HostedStatus } from '../hosted-cluster.ts';
import { requireMomentUs } from '../clock-speed.ts';
import { parseBreakpoints } from '../parse-breakpoints.ts';
import { statusOf } from '../cluster-status.ts';
import { RequestIds, type CommandPart, type Undoable, UndoStack } from '../run/action-log.ts';
import type { FrameSource } from '../run/clock.ts';
import { CLOSED, ClusterBase, requirePossible } from '../run/cluster-base.ts';
import type { OpenSocket } from '../../../adapter/protocol/page-socket.ts';
import { formatStartDate } from '../start-date.ts';
import { CANNOT_BE_REPLACED, RemoteActionDispatcher, unsupportedReason } from './remote-actions.ts';
import { NOT_BY_HAND } from '../../../core/run-input/not-by-hand.ts';
import { listed } from '../../../core/base/text.ts';
import { RemoteMember } from './remote-member.ts';
import { DataLostError, type MemberFactory } from './tab-member.ts';
import { type ClusterIntroduction, RemoteNodes } from './remote-nodes.ts';
import { RateMeter, RemoteView } from './remote-view.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { RemoteLoad } from './remote-load.ts';
import { formatInvitation } from '../../../adapter/protocol/hosted/invitation.ts';
import { HostedAttachment, type SeatMemory } from './hosted-attachment.ts';
import type { HostedLink } from './hosted-link.ts';
import { commitChange, UncommittedError } from './commit-change.ts';
import { TimelineFeed } from './recording/timeline-feed.ts';
import { RecordingCoordinator } from './recording/recording-coordinator.ts';
import type { RecordingStore } from './recording/recording-store.ts';
import { waitFor } from '../browser/wait.ts';
import { RemoteClerk } from './remote-clerk.ts';
import { createNonce } from '../../../adapter/protocol/attach-protocol.ts';
import { describeChange } from '../../../core/timeline/describe/describe-membership.ts';
import { huesByNumber } from '../../../core/timeline/view/term-hues.ts';

const NO_RUN = 'A real cluster has no run that could be replayed. Save its timeline instead.';
const REPLACED = 'Another cluster has replaced the one that this page showed';
/** A node that has just lost its data may have been the leader, so its removal waits this long for another one, milliseconds. */
const ELECTION_WAIT_MS = 20_000;

export interface RemoteClusterOptions {
  /** `ws://host:port` of any of its nodes, or `wss://`. */
  readonly address: string;
  readonly token?: string | undefined;
  readonly frames: FrameSource;
  readonly openSocket: OpenSocket;
  /** False or left out in a command. */
  readonly isBrowser?: boolean;
  /** The page's clock, microseconds since 1970. */
  readonly nowUs: () => number;
  /** The name of this page's client, which no other client has or had. */
  readonly clientName: string;
  /** Runs a node in this page. Left out if the page cannot. */
  readonly members?: MemberFactory;
  /** Set for a cluster of `whitewater host`. The cluster closes it. */
  readonly link?: HostedLink | undefined;
  readonly seats?: SeatMemory;
  /** Keeps the timeline across a reload. Left out: nothing is stored. */
  readonly recordings?: RecordingStore;
  /** Called if the storage holds up the attachment. A notice would reach the person only after it. */
  readonly onSlowStorage?: (() => void) | undefined;
  /** Draws the name of that node, from 0 to below 1. By default `Math.random`. */
  readonly random?: () => number;
}

/** The parts that exist once a node has introduced its cluster. */
interface Attachment {
  readonly introduction: ClusterIntroduction;
  readonly timeline: Timeline;
  readonly view: RemoteView;
  readonly dispatcher: RemoteActionDispatcher;
  readonly clerk: RemoteClerk;
  readonly load: RemoteLoad;
  readonly member: RemoteMember | undefined;
  readonly hosted: HostedAttachment | undefined;
}

/**
 * {@link ClusterControl} over a real cluster. The page is connected to each node, makes a timeline of their events, and
 * sends them commands. Time passes in the cluster itself, so pause, speed and steps affect only the view.
 */
export class RemoteCluster extends ClusterBase implements AttachedCluster {
  protected undoStack = new UndoStack();
  protected readonly requestIds = new RequestIds();
  readonly #options: RemoteClusterOptions;
  readonly #recording: RecordingCoordinator;
  #feed = new TimelineFeed();
  #nodes: RemoteNodes;
  #rates = new RateMeter();
  #attachment: Attachment | undefined;
  /** The connections to a cluster that has replaced this one, until it has introduced itself. */
  #successor: RemoteNodes | undefined;
  #replacementCount = 0;
  /** The number of performed actions, without requests. */
  #actionCount = 0;
  #stopFrames: () => void = () => undefined;
  #isClosed = false;
  /** A problem for the first listener. */
  #problem: string | undefined;
  /** Notices about the timeline wait while the page attaches, or shows a file. */
  readonly #unreadNotices: ClusterUpdate[] = [];
  #listenerCount = 0;
  /** The last command or undo that can have several actions, and the id that they share. */
  #lastCommand: { readonly key: symbol | Undoable; readonly id: string } | undefined;
  /** The last change of members that has no inverse. Undo stops there, because earlier steps were meant for other members. */
  #finalChange: string | undefined;

  private constructor(options: RemoteClusterOptions) {
    super();
    const { recordings: store, token, link, nowUs, onSlowStorage } = options;
    const tell = (notice: ClusterUpdate): void => this.#tell(notice);
    this.#options = options;
    this.#recording = new RecordingCoordinator({
      store,
      token,
      isHosted: link !== undefined,
      nowUs,
      tell,
      onSlowStorage,
    });
    this.#nodes = this.#connect(options.address, this.#feed);
  }

  #connect(address: string, feed: TimelineFeed): RemoteNodes {
    const { continued } = feed;
    const { token, openSocket, isBrowser, nowUs, link } = this.#options;
    const hasParent = (node: NodeId): boolean =>
      link?.states.some(({ processes }) => processes.some((process) => process.node === node)) === true;
    return new RemoteNodes({
      address,
      token,
      hosted: link?.introduction,
      hasParent,
      isAloneWithout: (node) => link?.isAlone === true && !hasParent(node),
      openSocket,
      isBrowser,
      nowUs,
      // The page was there until the recording's last event, also if that event is lost.
      past: continued && {
        originUs: continued.originUs,
        view: { ...continued.restored.timeline.view, atUs: continued.claimed.head.untilUs },
      },
      onEvents: (stream, events) => feed.add(stream, events),
      onReply: (from, { messageId, requestId, outcome, answeredBy }) => {
        const { clerk, load } = this.#attached;
        (load.clerkOf(requestId) ?? clerk).receive(from, messageId, {
          type: 'client-reply',
          requestId,
          outcome,
          ...(answeredBy !== undefined && { answeredBy }),
        });
      },
      onNodesChanged: () => this.#updateClerk(),
      onProblem: (message) => this.notify('problem', message),
      // A new hosted cluster needs a new invitation.
      onReplaced: link === undefined ? (at) => void this.#followReplacement(at) : undefined,
    });
  }

  /** Attaches to a cluster by any of its nodes. Rejects with a {@link ClusterError} if that fails. */
  static async attach(options: RemoteClusterOptions): Promise<RemoteCluster> {
    const cluster = new RemoteCluster(options);
    try {
      cluster.#start(await cluster.#introduce(), options.clientName);
      await cluster.#nodes.waitForConnections();
      await cluster.#restartMember();
      cluster.#record();
      return cluster;
    } catch (error) {
      cluster.#nodes.close();
      options.link?.close();
      cluster.#recording.abandon(cluster.#feed);
      throw error;
    }
  }

  /** Only its introduction tells which cluster it is. To continue a recording of it, the page connects again, with that origin of time. */
  async #introduce(): Promise<ClusterIntroduction> {
    const introduction = await this.#nodes.introduction;
    const continued = await this.#recording.find(this.#nodes, introduction);
    if (continued === undefined) return introduction;
    const { clusterId } = this.#nodes;
    this.#nodes.close();
    this.#feed = new TimelineFeed(continued);
    this.#nodes = this.#connect(this.#options.address, this.#feed);
    await this.#nodes.introduction;
    if (clusterId !== undefined && this.#nodes.clusterId !== clusterId) throw new ClusterError(`${REPLACED}.`);
    for (const requestId of continued.restored.requestIds) this.requestIds.add(requestId);
    return introduction;
  }

  async join(voter: boolean, name = ''): Promise<NodeId> {
    const member = this.#requireMember();
    const seated = await this.#attached.hosted?.join(member, name);
    if (seated !== undefined) {
      if (voter) await this.#add('add-voter', seated);
      return seated;
    }
    const node = await member.start();
    try {
      await this.#add(voter ? 'add-voter' : 'add-learner', node);
    } catch (error) {
      if (!(error instanceof UncommittedError) && !this.#isClosed) await member.forget();
      throw error;
    }
    return node;
  }

  async leave(): Promise<void> {
    const member = this.#requireMember();
    const { node } = member;
    if (node === undefined) throw new ClusterError('This page is not a member of the cluster.');
    await this.#remove(node);
    await member.forget();
    this.#attached.hosted?.forget(node);
    this.emitClock();
  }

  hosted(): HostedControl {
    const { link } = this.#options;
    if (link === undefined) throw new ClusterError('Only a cluster of whitewater host can do that.');
    return {
      setSlowMotion: (isOn) => link.setSlowMotion(isOn),
      setClosed: (isClosed) => link.setClosed(isClosed),
      removeAbsent: (nodes) => link.removeAbsent(nodes),
      startOver: async () => {
        const access = await link.startOver();
        // The host stops the nodes next. That ends the lesson, and is no fault in it.
        void this.#feed.writer.close();
        return formatInvitation(access, access.hostSecret);
      },
    };
  }

  async status(): Promise<ClusterStatus> {
    const { timeline, view } = this.#open;
    // It would skip breakpoints.
    if (view.playing && view.breakpoints.length === 0) view.catchUp();
    await view.settle();
    return statusOf(timeline, this.#describeClock(undefined), 0, timeline.config);
  }

  async events(): Promise<readonly TimelineEvent[]> {
    await this.#open.view.settle();
    return this.#open.timeline.slice().map(withoutRecord);
  }

  async run(): Promise<Run> {
    throw new ClusterError(NO_RUN);
  }

  override subscribe(listener: (update: ClusterUpdate) => void): () => void {
    const unsubscribe = super.subscribe(listener);
    if (this.#problem !== undefined) listener({ type: 'notice', level: 'problem', message: this.#problem });
    this.#problem = undefined;
    for (const notice of this.#unreadNotices.splice(0)) listener(notice);
    this.#listenerCount += 1;
    return () => {
      this.#listenerCount -= 1;
      unsubscribe();
    };
  }

  async play(): Promise<void> {
    this.#open.view.playing = true;
    this.emitClock();
  }

  async pause(): Promise<void> {
    const { view } = this.#open;
    view.playing = false;
    this.emitClock();
    await view.settle();
  }

  async setBreakpoints(breakpoints: readonly Breakpoint[]): Promise<void> {
    this.#open.view.breakpoints = parseBreakpoints(breakpoints);
    this.emitClock();
  }

  async speed(timesRealTime: number): Promise<void> {
    this.#open.view.setSpeed(timesRealTime);
    this.emitClock();
  }

  async step(): Promise<readonly TimelineEvent[]> {
    const events = await this.#open.view.step();
    this.emitClock();
    return events.map(withoutRecord);
  }

  async advanceTo(virtualMs: number): Promise<void> {
    await this.#open.view.advanceTo(requireMomentUs(virtualMs));
  }

  override async undo(): Promise<Action | undefined> {
    const undone = await super.undo();
    if (undone !== undefined || this.#finalChange === undefined) return undone;
    throw new ClusterError(`A real cluster cannot undo “${this.#finalChange}”, or anything before it.`);
  }

  async deliverAll(): Promise<number> {
    throw new ClusterError(NOT_BY_HAND.real);
  }

  reset(): Promise<void> {
    return this.exclusive(() => Promise.reject(new ClusterError(CANNOT_BE_REPLACED)));
  }

  load(): Promise<void> {
    return this.reset();
  }

  async dispose(): Promise<void> {
    this.#isClosed = true;
    this.#successor?.close();
    this.#stopFrames();
    this.#attached.clerk.close();
    this.#attached.load.close();
    this.#attached.hosted?.close();
    await this.#attached.member?.stop();
    this.#nodes.close();
    void this.#feed.writer.close();
    this.close();
  }

  // --- What ClusterBase needs ----------------------------------------------------------------------------------------

  /** A real cluster cannot pause, so a command starts at once, unless the page has just woken. It ends when its actions are shown. */
  protected async exclusive<Value>(work: () => Promise<Value>): Promise<Value> {
    if (this.#nodes.isWaking) await this.#nodes.waitForConnections();
    this.#requireOpen();
    const countBefore = this.#actionCount;
    const value = await work();
    if (this.#actionCount > countBefore) await this.#attached.view.settle();
    return value;
  }

  protected catchUp(): View {
    const { view } = this.#open;
    view.catchUp();
    return view.preview();
  }

  protected override findLimit(action: Action): string | undefined {
    const { hosted, introduction } = this.#open;
    const remedy = action.type === 'start-node' ? hosted?.explainReturn(action.node) : undefined;
    return remedy ?? unsupportedReason(action, introduction.unsupported);
  }

  protected async perform(given: Action, undone?: Undoable, part?: CommandPart): Promise<readonly Action[]> {
    const { view, dispatcher } = this.#open;
    const action = structuredClone(given);
    const latest = this.catchUp();
    const { world } = this;
    const reason = this.findLimit(action);
    if (reason !== undefined) throw new ClusterError(reason);
    // Before the wait, so that a request at the same moment gets the next id.
    if (action.type === 'request') this.#reserve(action.requestId);
    // A cut can take back a heal that waits for its node.
    await requirePossible(action.type === 'heal' ? world : this.#nodes.withWaitingHeals(world), action, latest);
    const atUs = view.shownUs + view.behindUs;
    const inverse = inverseOf(world, action, atUs);
    if (action.type === 'request') this.#attached.clerk.submit(action.requestId, action.operation);
    else if (action.type === 'set-load') this.#setLoad(action);
    else await dispatcher.act(action, this.#identifyCommand(part?.command ?? undone), undone !== undefined);
    this.#requireOpen();
    if (action.type === 'change-membership' && inverse.length === 0 && undone === undefined) {
      this.undoStack = new UndoStack();
      this.#finalChange = describeChange(action.change);
    }
    // A real cluster has no run, so positions mean nothing.
    if (inverse.length > 0 && undone === undefined) {
      // Other actions and undos can come between those of a command. Its rest is then a new step, so that undo keeps the order.
      const isJoined = part !== undefined && this.undoStack.last?.command === part.command;
      this.undoStack.push({ atUs, action, inverse, position: 0, command: part?.command }, isJoined);
    }
    if (action.type !== 'request') this.#actionCount += 1;
    view.catchUp();
    this.emitClock();
    return inverse;
  }

  #identifyCommand(key: symbol | Undoable | undefined): string {
    if (key === undefined) return createNonce();
    if (this.#lastCommand?.key !== key) this.#lastCommand = { key, id: createNonce() };
    return this.#lastCommand.id;
  }

  protected goBackBefore(): Promise<void> {
    return Promise.reject(new ClusterError(NO_RUN));
  }

  protected get world(): World {
    return this.#nodes.world ?? this.#attached.timeline.view.world;
  }

  protected get started(): ClusterUpdate {
    const { timeline } = this.#attached;
    return { type: 'started', seed: 0, config: timeline.config, timeline, clock: this.clockStatus };
  }

  protected get clockStatus(): ClockStatus {
    return this.#describeClock(this.#options.link?.status);
  }

  #describeClock(hosted: HostedStatus | undefined): ClockStatus {
    const { view, introduction, member } = this.#attached;
    const { playing, speed, shownUs, behindUs, liveWorld } = view;
    const lostSeat = this.#attached.hosted?.lostSeat;
    return {
      nowUs: shownUs,
      playing,
      speed,
      pace: 1,
      replay: undefined,
      busy: undefined,
      undoable: this.undoStack.top,
      undoableGroup: this.undoStack.last?.group,
      inverse: this.undoStack.inverse,
      breakpoints: view.breakpoints,
      real: {
        address: this.#options.address,
        cluster: introduction.cluster,
        startedAt: this.#startedAt,
        behindUs,
        pictureAgeUs: this.#nodes.measurePictureAgeUs(liveWorld),
        ...(playing && this.#nodes.isReconnecting && { isReconnecting: true }),
        unheard: this.#nodes.listUnheard(liveWorld),
        nodes: this.#nodes.status(),
        rates: this.#rates.rates(shownUs),
        ...(member?.node !== undefined && { member: member.node }),
        ...(lostSeat !== undefined && { lostSeat }),
        unsupported: introduction.unsupported,
        ...(hosted && { hosted, deviceNames: this.#attached.hosted?.deviceNames }),
      },
    };
  }

  // --- Events and requests -------------------------------------------------------------------------------------------

  #start(introduction: ClusterIntroduction, clientName: string): void {
    const { nowUs, frames, members, random, link, seats } = this.#options;
    const feed = this.#feed;
    const { restored, claimed } = feed.continued ?? {};
    const timeline = restored?.timeline ?? createTimeline(introduction.config, { termHues: huesByNumber });
    const { config } = timeline;
    const sinceUs = (): number => nowUs() - this.#nodes.startedUs;
    const view = new RemoteView({
      timeline,
      merge: feed.merge,
      outages: restored?.outages,
      nowUs: sinceUs,
      findCompleteUs: () => this.#nodes.findCompleteUs(),
      onShown: (events) => this.#onShown(events),
      onBreak: (breakpoint) => this.notify('info', `Paused: ${describeBreakpoint(breakpoint)}.`),
      onClosed: () => {
        if (this.#isClosed) return CLOSED;
        return this.#attached.timeline === timeline ? undefined : `${REPLACED}.`;
      },
    });
    const createClerk = (client: ActorId, name: string): RemoteClerk =>
      new RemoteClerk({
        name,
        nodes: this.#nodes.world?.nodes ?? [],
        config,
        isQuotaFixed: link !== undefined,
        nowUs: sinceUs,
        send: (to, messageId, message) => this.#nodes.send(to, { type: 'request', messageId, message }),
        emit: (event, lastAttempt) => {
          feed.add(client, [{ atUs: sinceUs(), actor: client, event, ...(lastAttempt && { lastAttempt }) }]);
          // At once, because the caller need not wait for the screen.
          if (event.type === 'request-ended') this.requests.end(event.requestId, event.outcome);
        },
      });
    const clerk = createClerk('c1', clientName);
    const incarnation = (claimed?.head.attachments ?? 0) + 1;
    const load = new RemoteLoad((client) => createClerk(client, `${clientName}.${client}`), sinceUs, incarnation);
    const onFailure = (message: string): void => this.notify('problem', message);
    const member =
      members &&
      new RemoteMember({
        nodes: this.#nodes,
        introduction: { ...introduction, config },
        factory: members,
        random,
        onFailure,
        onDataLost: (node) => void this.#replaceLost([node], true),
        isHosted: link !== undefined,
      });
    const onProblem = (message: string): void => {
      this.#problem = message;
      onFailure(message);
    };
    const onDataLost = (lost: readonly NodeId[]): void => void this.#replaceLost(lost);
    const formerNames = claimed?.head.deviceNames;
    const hosted =
      link && new HostedAttachment({ link, nodes: this.#nodes, member, seats, formerNames, onDataLost, onProblem });
    const dispatcher = new RemoteActionDispatcher(this.#nodes, { hosted: link, member: () => member });
    this.#attachment = { introduction, timeline, view, dispatcher, clerk, load, member, hosted };
    this.#stopFrames = frames(() => {
      view.frame();
      this.emitClock();
    });
  }

  #record(): void {
    const { introduction, hosted } = this.#attached;
    this.#recording.start(this.#feed, this.#nodes, introduction, hosted?.deviceNames);
  }

  /** If the new cluster does not answer, the former connections find it again. */
  async #followReplacement(address: string): Promise<void> {
    if (this.#successor !== undefined || this.#attachment === undefined) return;
    const feed = new TimelineFeed();
    const nodes = this.#connect(address, feed);
    this.#successor = nodes;
    const introduction = await nodes.introduction.catch(() => undefined);
    this.#successor = undefined;
    const isNew = nodes.clusterId !== undefined && nodes.clusterId !== this.#nodes.clusterId;
    if (introduction === undefined || !isNew || this.#isClosed) {
      nodes.close();
      return;
    }
    const { breakpoints } = this.#attached.view;
    const notice = this.#endReplaced();
    this.#nodes = nodes;
    this.#feed = feed;
    this.#replacementCount += 1;
    // A restored cluster can know the former client, and would take new requests for its retries.
    this.#start(introduction, `${this.#options.clientName}-${this.#replacementCount}`);
    this.#record();
    this.#attached.view.breakpoints = breakpoints;
    this.emit(this.started);
    this.#tell(await notice);
  }

  /** A continued timeline keeps the start that its first page saw, even if the time of day was set since. */
  get #startedAt(): string {
    return formatStartDate(this.#feed.continued?.claimed.head.originUs ?? this.#nodes.startedUs);
  }

  #tell(notice: ClusterUpdate): void {
    if (this.#listenerCount === 0) this.#unreadNotices.push(notice);
    else this.emit(notice);
  }

  /** Ends all that belongs to the former cluster, at once. Resolves to the notice that says so, when its recording is closed. */
  async #endReplaced(): Promise<ClusterUpdate> {
    const { timeline, view, clerk, load, member } = this.#attached;
    const formerStartedAt = this.#startedAt;
    const sentences = [
      `${REPLACED}, so a new timeline starts.`,
      clerk.pendingCount > 0 && 'The outcome of your open requests is unknown.',
      this.world.load !== undefined && 'The load has stopped.',
      member?.node !== undefined && `${member.node} in this tab has stopped, because it belongs to the old cluster.`,
    ];
    view.showRest();
    this.#stopFrames();
    clerk.close();
    load.close();
    this.#nodes.close();
    const closing = waitFor(this.#feed.writer.close()).catch(() => false);
    member?.stop().catch((error: unknown) => this.notify('problem', errorMessage(error)));
    this.requests.abandon(`${REPLACED}, so the outcome is unknown.`);
    this.undoStack = new UndoStack();
    this.#finalChange = undefined;
    this.#rates = new RateMeter();
    const message = sentences.filter((sentence) => sentence !== false).join(' ');
    return (await closing)
      ? { type: 'notice', level: 'problem', message: `${message} Runs has the old timeline.` }
      : { type: 'notice', level: 'problem', message, formerTimeline: timeline, formerStartedAt };
  }

  /** If this page was a member before it was reloaded, starts the same node again. */
  async #restartMember(): Promise<void> {
    const { member, hosted } = this.#attached;
    if (hosted !== undefined) return hosted.returnToSeat();
    const node = member?.remembered;
    if (member === undefined || node === undefined) return;
    try {
      await member.start(node);
    } catch (error) {
      if (error instanceof DataLostError) void this.#replaceLost([node]);
      else this.#problem = errorMessage(error);
    }
  }

  /** Removes nodes of this browser whose data is gone. The tab joins as a new learner, unless it can return to another seat. */
  async #replaceLost(lost: readonly NodeId[], wasRunning = false): Promise<void> {
    const { member, hosted } = this.#attached;
    const name = this.#options.link?.status.devices[lost[0] ?? '']?.name;
    const news = [`The browser has lost the data of ${listed(lost)}.`];
    for (const node of lost) hosted?.forget(node);
    for (const node of lost) {
      await this.#remove(node, ELECTION_WAIT_MS).catch((error: unknown) =>
        news.push(`${node} could not be removed. ${errorMessage(error)}`),
      );
    }
    try {
      if (member?.isStarted === false && (wasRunning || hosted?.hasSeat !== true)) {
        news.push(`This tab has joined again as ${await this.join(false, name)}.`);
      }
    } catch (error) {
      news.push(`This tab could not join as a new node. ${errorMessage(error)}`);
    }
    this.notify('problem', news.join(' '));
  }

  #remove(node: NodeId, refusedForMs?: number): Promise<void> {
    return commitChange({
      name: `The removal of ${node}`,
      view: () => this.catchUp(),
      isMade: (configuration, leader) => leader !== node && !membersOf(configuration).includes(node),
      request: () => this.removeNode(node),
      refusedForMs,
    });
  }

  /** A new voter is a learner until it has caught up. */
  #add(type: 'add-voter' | 'add-learner', node: NodeId): Promise<void> {
    return commitChange({
      name: `The addition of ${node}`,
      view: () => this.catchUp(),
      isMade: ({ voters, joining = [], learners }) =>
        [...voters, ...joining, ...(type === 'add-learner' ? learners : [])].includes(node),
      request: (from) => this.#attached.dispatcher.act({ type: 'change-membership', from, change: { type, node } }),
    });
  }

  #onShown(events: readonly TimelineEvent[]): void {
    const { timeline } = this.#attached;
    this.#rates.add(events, (actor) => timeline.view.nodes[actor]?.role === 'leader');
    this.emit({ type: 'events', events, clock: this.clockStatus });
  }

  #updateClerk(): void {
    const { world } = this.#nodes;
    if (world === undefined || this.#attachment === undefined) return;
    const { clerk, load } = this.#attachment;
    for (const one of [clerk, ...load.clerks]) one.setNodes(world.nodes);
  }

  #reserve(requestId: string): void {
    this.requestIds.requireUnused(requestId);
    this.requestIds.add(requestId);
  }

  #setLoad(action: Extract<Action, { readonly type: 'set-load' }>): void {
    this.#attached.load.setLoad(action.load);
    this.#nodes.recordAction(action);
    this.#updateClerk();
  }

  #requireMember(): RemoteMember {
    const { member } = this.#open;
    if (member === undefined) throw new ClusterError('Only a page in a browser can be a member.');
    return member;
  }

  get #attached(): Attachment {
    if (this.#attachment === undefined) throw new ClusterError('No node has introduced its cluster yet.');
    return this.#attachment;
  }

  get #open(): Attachment {
    this.#requireOpen();
    return this.#attached;
  }

  #requireOpen(): void {
    if (this.#isClosed) throw new ClusterError(CLOSED);
  }
}
