import type { NodeId } from '../../../../core/raft/types.ts';
import type { EventBody, TimelineEvent } from '../../../../core/timeline/events/event.ts';
import type { NodeConnection } from '../../../../adapter/protocol/node-connection.ts';
import { mapTimes } from '../../../../adapter/protocol/event-moments.ts';
import { performerOf } from '../../../../adapter/protocol/performer.ts';
import type { KnownWorld } from './known-world.ts';
import type { CutSender } from './cut-sender.ts';
import type { LinkCuts } from './link-cuts.ts';
import type { NodeLiveness } from './node-liveness.ts';
import type { OtherTabs } from './other-tabs.ts';
import { StreamProgress } from './stream-progress.ts';
import type { RemoteNodesOptions } from './options.ts';

/** A worker that has started after a sleep has another clock than its page. A smaller difference is taken for a delay. */
const MAX_WORKER_LAG_US = 1_000_000;
/** The first events of a connection are always older than it, by its latency. Beyond this, it starts with a backlog of late events. */
const MAX_FIRST_WAIT_US = 50_000;
/** The times of one event differ by less than this if two nodes pass it on. */
const MAX_RELAY_DOUBT_US = 250_000;

/** Moves the nodes' events to the page's clock, and passes on what they reveal about processes, tabs and links. */
export class EventIntake {
  readonly progress: StreamProgress;
  readonly #options: RemoteNodesOptions;
  readonly #known: KnownWorld;
  readonly #liveness: NodeLiveness;
  readonly #otherTabs: OtherTabs;
  readonly #cuts: LinkCuts;
  /** The node whose events have last come from this page's worker, and not through a connection. */
  #workerNode: NodeId | undefined;
  /** When each node's last connection with a backlog began. */
  readonly #backlogsUs = new Map<NodeId, number>();
  /** The newest event of each node in another tab, and the node that has passed it on. */
  readonly #newestOfTabs = new Map<NodeId, { readonly relay: NodeId; readonly atUs: number }>();

  constructor(
    options: RemoteNodesOptions,
    known: KnownWorld,
    liveness: NodeLiveness,
    otherTabs: OtherTabs,
    cuts: LinkCuts,
    sender: CutSender,
  ) {
    this.#options = options;
    this.#known = known;
    this.#liveness = liveness;
    this.#otherTabs = otherTabs;
    this.#cuts = cuts;
    this.progress = new StreamProgress({
      nowUs: () => known.nowUs(),
      isRunning: (node) => known.world?.machines[node]?.status === 'up',
      lacksLastEvents: (node) => known.hearing.lacksLastEvents(node),
      onChange: (node, state) => {
        // The marks of this page's own node come through other nodes, but its events do not.
        if (state === 'live' || node !== this.#workerNode) known.hearing.change(node, state, known.nowUs());
        if (state === 'late') sender.noteLate(node);
      },
    });
  }

  /** Takes events with the times of this page's worker. They have waited for the page's thread for `waitedUs`. */
  addFromWorker(node: NodeId, reported: readonly TimelineEvent[], waitedUs: number): void {
    const lagUs = this.#options.nowUs() - waitedUs - (reported.at(-1)?.atUs ?? 0);
    const isSameClock = Math.abs(lagUs) < MAX_WORKER_LAG_US;
    const events = isSameClock ? reported : reported.map((timed) => mapTimes(timed, (momentUs) => momentUs + lagUs));
    if (this.#workerNode !== node) this.#restartStream(node);
    this.#workerNode = node;
    this.add(node, events);
  }

  /**
   * Converts the events' times and sorts them by node. A node may report its own events and those of nodes in tabs. No event is placed
   * before the connection: if this page notices a crash while a state report is on its way, the report is the newer of the two.
   * No event is later than its arrival, because after a step of a clock it would hold up all others.
   */
  add(node: NodeId, events: readonly TimelineEvent[], connection?: NodeConnection): void {
    const { attachedUs = 0, clock: { aheadUs = 0 } = {} } = connection ?? {};
    const toOwnTime = (momentUs: number): number => Math.max(0, Math.round(momentUs - aheadUs - this.#known.startedUs));
    const firstUs = Math.round(attachedUs - this.#known.startedUs);
    const toPageTime = (momentUs: number): number => Math.max(toOwnTime(momentUs), firstUs);
    const arrivedUs = this.#options.nowUs();
    const streams = new Map<string, TimelineEvent[]>();
    for (const timed of events) {
      const { atUs, actor, event: reported } = timed;
      const event =
        reported.type === 'action'
          ? this.#known.toEvent(
              reported.action,
              connection,
              reported.command ?? this.#cuts.findCommandOf(reported.action),
            )
          : reported;
      const isRelayed = actor !== node && actor !== 'cluster';
      if (isRelayed && !this.#otherTabs.includes(actor)) continue;
      if (this.#isOvertaken(actor, event, node, toOwnTime(atUs))) continue;
      if (actor === 'cluster' && !this.#applyReportedAction(event)) continue;
      const stream = isRelayed ? actor : node;
      const converted = streams.get(stream) ?? [];
      if (isRelayed && converted.length === 0 && this.#otherTabs.addActiveTab(actor, node)) this.progress.forget(actor);
      if (isRelayed && actor === this.#workerNode) this.#workerNode = undefined;
      const excessUs = Math.max(0, atUs - aheadUs - arrivedUs);
      if (event.type === 'message-received') {
        this.#liveness.noteLifeSign(event.from, event.messageId, toPageTime(atUs - excessUs));
      }
      if (event.type === 'configuration-changed') this.#otherTabs.updateConfiguration(actor, event.configuration);
      if (event.type === 'state-report') this.#otherTabs.updateConfiguration(actor, event.report.configuration);
      const placed = mapTimes({ ...timed, event }, (momentUs) => toPageTime(momentUs - excessUs));
      const happenedUs = toOwnTime(atUs - excessUs);
      const waitUs = connection === undefined ? 0 : placed.atUs - happenedUs;
      if (waitUs > MAX_FIRST_WAIT_US) this.#backlogsUs.set(node, attachedUs);
      const isLate = waitUs > 0 && this.#backlogsUs.get(node) === attachedUs;
      converted.push(isLate ? { ...placed, isLate, happenedUs } : placed);
      streams.set(stream, converted);
      this.#liveness.noteEvent(stream, toPageTime(atUs));
    }
    for (const [stream, converted] of streams) this.#known.addEvents(stream, converted);
  }

  /**
   * Takes the marks of a frame, after its events. A node speaks for itself and for tabs. That includes this page's own, whose
   * worker posts its events before it sends a mark.
   */
  noteComplete(
    complete: Readonly<Record<NodeId, number>>,
    { node, clock, attachedUs }: NodeConnection,
    ownTab: NodeId | undefined,
  ): void {
    for (const [stream, momentUs] of Object.entries(complete)) {
      if (stream !== node && stream !== ownTab && !this.#otherTabs.isActive(stream)) continue;
      const pageUs = Math.max(momentUs - (clock.aheadUs ?? 0), attachedUs);
      this.#known.hearing.noteComplete(stream, Math.min(this.#known.nowUs(), pageUs - this.#known.startedUs));
      this.progress.note(stream, pageUs - this.#known.startedUs, clock.doubtUs);
    }
  }

  /** A relay that was paused passes on old events of a tab, which has found another relay since. Its old cuts and heals no longer hold. */
  #isOvertaken(actor: string, event: EventBody, relay: NodeId, atUs: number): boolean {
    const isOnLinks = event.type === 'action' && (event.action.type === 'cut' || event.action.type === 'heal');
    const node = isOnLinks ? performerOf(event.action) : actor;
    if (node === undefined || node === relay || node === 'cluster') return false;
    const newest = this.#newestOfTabs.get(node);
    if (newest !== undefined && newest.relay !== relay && atUs < newest.atUs - MAX_RELAY_DOUBT_US) return isOnLinks;
    this.#newestOfTabs.set(node, { relay, atUs });
    return false;
  }

  /** An earlier node of that name may have had a stream. */
  #restartStream(node: NodeId): void {
    this.progress.forget(node);
    this.#known.hearing.endStream(node);
  }

  /** Returns false if the timeline does not need the event. */
  #applyReportedAction(event: EventBody): boolean {
    if (event.type !== 'action') return false;
    const { action } = event;
    // A tab lists its open links in a heal without a command, when a page asks for its state.
    if (action.type === 'heal' && event.command === undefined && this.#otherTabs.includes(performerOf(action) ?? '')) {
      this.#cuts.noteReported(action);
      return false;
    }
    const before = this.#known.world;
    if (!this.#known.applyReported(action)) return false;
    this.#otherTabs.noteAction(action);
    const hasChanged = this.#known.world !== before;
    if (action.type === 'cut' || action.type === 'heal') this.#cuts.noteReported(action, event.command);
    return hasChanged;
  }
}
