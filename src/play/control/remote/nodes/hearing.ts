import type { NodeId } from '../../../../core/raft/types.ts';
import type { EventBody, TimelineEvent } from '../../../../core/timeline/events/event.ts';
import { showsFormerLeader } from '../../../../core/timeline/view/contact.ts';

type StreamState = Extract<EventBody, { readonly type: 'stream-changed' }>['state'];

/** A running node marks its progress every 50 ms, and a stop can be dated a little after it. */
const MAX_LAST_GAP_US = 250_000;

/** Writes the record of what the page has heard into the timeline, as events `stream-changed`. `view/contact.ts` reads it. */
export class Hearing {
  /** The page has the events of each node up to this time. */
  readonly #untilUs = new Map<NodeId, number>();
  readonly #stoppedUs = new Map<NodeId, number>();
  readonly #addedUs = new Map<NodeId, number>();
  readonly #states = new Map<NodeId, StreamState>();
  /** etcd has no record, because a stream that is on time does not prove that its member's log is. Only our own nodes report timers. */
  #isKept = false;
  #hasBegun = false;
  readonly #onEvents: (stream: string, events: readonly TimelineEvent[]) => void;

  constructor(onEvents: (stream: string, events: readonly TimelineEvent[]) => void) {
    this.#onEvents = onEvents;
  }

  isLate(node: NodeId): boolean {
    return this.#states.get(node) === 'late';
  }

  /**
   * Call it before the events are passed on. The first report that names the voters begins the record.
   *
   * If that report shows that the cluster has had a leader, each node is out of sight from the page's start until its own report,
   * because it may lead. Otherwise the page takes the cluster for new, and waits with it for its first leader.
   */
  begin(node: NodeId, events: readonly TimelineEvent[], listRunning: () => readonly NodeId[]): void {
    if (this.#hasBegun) return;
    const [report] = events.flatMap(({ event }) => (event.type === 'state-report' ? event.report : []));
    // A member of etcd reports no timer.
    if (report === undefined || report.deadlineUs === 0 || report.configuration.voters.length === 0) return;
    this.#hasBegun = true;
    this.#isKept = true;
    if (showsFormerLeader(report)) {
      const unheard = listRunning().filter((id) => id === node || !this.#untilUs.has(id));
      for (const id of unheard) this.change(id, 'lost', this.#addedUs.get(id) ?? 0);
    } else {
      const atUs = events[0]?.atUs ?? 0;
      this.#onEvents(node, [{ atUs, actor: node, event: { type: 'stream-changed', state: 'live' } }]);
    }
  }

  /** Goes on after a stored recording with these nodes. `hasBegun`: it has such a record. */
  resume(hasBegun: boolean, nodes: readonly NodeId[], nowUs: number): void {
    this.#hasBegun = hasBegun;
    this.#isKept = hasBegun;
    for (const node of nodes) this.noteAdded(node, nowUs);
  }

  noteEvents(node: NodeId, events: readonly TimelineEvent[]): void {
    for (const { event } of events) {
      this.#isKept ||= event.type === 'timer-set';
      if (event.type === 'state-report' && this.#states.get(node) === 'lost') this.#states.delete(node);
    }
    this.noteComplete(node, events.at(-1)?.atUs ?? 0);
  }

  noteComplete(node: NodeId, untilUs: number): void {
    // The marks of a new connection can come before its report.
    if (this.#states.get(node) === 'lost') return;
    this.#untilUs.set(node, Math.max(Math.round(untilUs), this.#untilUs.get(node) ?? 0));
  }

  /** The note has the time up to which the page has the node's events. `sinceUs` is for a node that it has not heard since its start. */
  change(node: NodeId, state: StreamState, sinceUs: number): void {
    const known = this.#states.get(node) ?? 'live';
    // Only a state report ends a loss.
    if (!this.#isKept || known === state || known === 'lost') return;
    this.#states.set(node, state);
    const atUs = this.#untilUs.get(node) ?? sinceUs;
    this.#onEvents(node, [{ atUs, actor: node, event: { type: 'stream-changed', state } }]);
  }

  /** The node has started at that time, and the page has not reached it since. Events from before its end can still come. */
  noteUnheardStart(node: NodeId, atUs: number): void {
    if (!this.#isKept) return;
    this.#states.set(node, 'lost');
    this.#onEvents('cluster', [{ atUs, actor: node, event: { type: 'stream-changed', state: 'lost' } }]);
  }

  /** The node is part of the timeline since then. */
  noteAdded(node: NodeId, atUs: number): void {
    if (!this.#hasBegun) this.#addedUs.set(node, atUs);
  }

  /** The node is known to be killed or paused since then. */
  noteStop(node: NodeId, atUs: number): void {
    this.#stoppedUs.set(node, atUs);
  }

  /** Returns true if the stream of a stopped node has ended well before the stop. */
  lacksLastEvents(node: NodeId): boolean {
    return (this.#stoppedUs.get(node) ?? 0) - (this.#untilUs.get(node) ?? Infinity) > MAX_LAST_GAP_US;
  }

  /** The node's process is gone for good, and so is its stream. */
  endStream(node: NodeId): void {
    if (this.isLate(node)) this.change(node, 'lost', 0);
    for (const known of [this.#untilUs, this.#stoppedUs, this.#states]) known.delete(node);
  }
}
