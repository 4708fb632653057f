import type { TimelineEvent } from '../../core/timeline/events/event.ts';
import { EVENT_WINDOW_MS } from '../../core/timeline/events/event-window.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { PageFrame } from './attach-protocol.ts';
import { mapTimes } from './event-moments.ts';

/** How long events wait for others to share their frame, milliseconds. */
const BATCH_MS = 15;
/** A stream without events says this often how far it is complete. */
export const PROGRESS_MS = 50;
export const MAX_EVENTS_PER_WINDOW = 2_500;

export interface FeedPorts {
  /** Receives the JSON texts of events. `dropped` events are missing before these. */
  readonly send: (events: readonly string[], dropped: number) => void;
  /** A state report of the node. Called only between two of its turns. */
  readonly reportState: () => TimelineEvent;
  /** Whether the page gets an empty batch while nothing happens, so that it need not wait for this node. */
  readonly sendsProgress?: () => boolean;
  readonly unreadBytes: () => number;
  /** A page with more unread bytes gets no events. */
  readonly maxUnreadBytes: () => number;
}

/**
 * Sends a node's events to one page. A slow page or a busy node costs a bounded amount: excess events are dropped and counted, and
 * a state report replaces them.
 */
export class EventFeed {
  readonly #ports: FeedPorts;
  readonly #budget: EventBudget;
  /** The JSON texts of the waiting events, and their length. */
  #events: string[] = [];
  #waitingLength = 0;
  #dropped = 0;
  /** The unread bytes that may belong to the last state report. If they kept events out, each large report would cause the next. */
  #reportBytes = 0;
  #progressTimer: ReturnType<typeof setTimeout> | undefined;
  #batchTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(ports: FeedPorts) {
    this.#ports = ports;
    this.#budget = new EventBudget({
      maxEventsPerWindow: MAX_EVENTS_PER_WINDOW,
      canReceive: () => this.#hasRoom(),
      onRecover: () => this.sendStateReport(),
    });
  }

  /** Sends the waiting events, then a state report. If the page has too many unread bytes, it gets the report when it has read them. */
  sendStateReport(): void {
    this.flush();
    if (this.#ports.unreadBytes() > this.#ports.maxUnreadBytes()) return this.#budget.exceed();
    const dropped = this.#dropped;
    this.#dropped = 0;
    this.#budget.reset();
    this.#send([JSON.stringify(this.#ports.reportState())], dropped);
    this.#reportBytes = this.#ports.unreadBytes();
  }

  add(events: readonly TimelineEvent[]): void {
    for (const event of events) {
      if (!this.#hasRoom()) this.#budget.exceed();
      if (!this.#budget.admit()) {
        this.#dropped += 1;
        continue;
      }
      const text = eventText(event);
      this.#events.push(text);
      this.#waitingLength += text.length;
      this.#batchTimer ??= setTimeout(() => this.flush(), BATCH_MS);
    }
  }

  /** Sends the waiting events now. */
  flush(): void {
    clearTimeout(this.#batchTimer);
    this.#batchTimer = undefined;
    if (this.#events.length === 0) return;
    const events = this.#events;
    this.#events = [];
    this.#waitingLength = 0;
    this.#send(events, 0);
  }

  close(): void {
    clearTimeout(this.#batchTimer);
    clearTimeout(this.#progressTimer);
    this.#budget.close();
  }

  #send(events: readonly string[], dropped: number): void {
    this.#scheduleProgress();
    this.#ports.send(events, dropped);
  }

  #scheduleProgress(): void {
    clearTimeout(this.#progressTimer);
    if (this.#ports.sendsProgress?.() !== true) return;
    this.#progressTimer = setTimeout(() => {
      if (this.#events.length > 0) this.flush();
      else if (this.#hasRoom()) this.#send([], 0);
      else this.#scheduleProgress();
    }, PROGRESS_MS);
  }

  #hasRoom(): boolean {
    const unreadBytes = this.#ports.unreadBytes();
    this.#reportBytes = Math.min(this.#reportBytes, unreadBytes);
    return this.#waitingLength + unreadBytes - this.#reportBytes <= this.#ports.maxUnreadBytes();
  }
}

/** All pages and streams of a node get the same events in the same turn, so the returned function formats each event once. */
export function cacheForTurn(format: (event: TimelineEvent) => string): (event: TimelineEvent) => string {
  const texts = new Map<TimelineEvent, string>();
  return (event) => {
    const known = texts.get(event);
    if (known !== undefined) return known;
    const text = format(event);
    if (texts.size === 0) queueMicrotask(() => texts.clear());
    texts.set(event, text);
    return text;
  };
}

/** The JSON text of an event. */
export const eventText = /* @__PURE__ */ cacheForTurn((event) => JSON.stringify(event));

interface EventBudgetOptions {
  readonly maxEventsPerWindow: number;
  /** Whether the receiver keeps up. Default: always. */
  readonly canReceive?: () => boolean;
  /** Called at the end of a window in which events were rejected. Must lead to a state report, then call {@link EventBudget.reset}. */
  readonly onRecover: () => void;
}

/**
 * Limits an event feed to a number of events per 250 ms. After an overflow it rejects all events until the receiver gets a state
 * report, which makes up for the events that it missed.
 */
class EventBudget {
  readonly #options: EventBudgetOptions;
  #count = 0;
  #isExceeded = false;
  #window: ReturnType<typeof setTimeout> | undefined;

  constructor(options: EventBudgetOptions) {
    this.#options = options;
  }

  /** Returns false if the next event must be dropped. */
  admit(): boolean {
    this.#startWindow();
    if (this.#count >= this.#options.maxEventsPerWindow) this.#isExceeded = true;
    if (!this.#isExceeded) this.#count += 1;
    return !this.#isExceeded;
  }

  /** Rejects events until {@link reset}. */
  exceed(): void {
    this.#isExceeded = true;
    this.#startWindow();
  }

  /** Call when the receiver gets a state report. */
  reset(): void {
    this.#isExceeded = false;
  }

  close(): void {
    clearTimeout(this.#window);
    this.#isExceeded = true;
  }

  #startWindow(): void {
    this.#window ??= setTimeout(() => this.#endWindow(), EVENT_WINDOW_MS);
  }

  #endWindow(): void {
    this.#window = undefined;
    this.#count = 0;
    if (this.#options.canReceive?.() === false) {
      this.exceed();
    } else if (this.#isExceeded) this.#options.onRecover();
  }
}

export const MAX_RELAYED_PER_WINDOW = 1_000;
/** The most bytes of events in one frame. */
const MAX_FRAME_BYTES = 450_000;

interface MemberEventRelayPorts {
  readonly connectedNodes: () => readonly NodeId[];
  /** How far a node's clock is ahead of the page's, microseconds. */
  readonly clockAheadUs: (node: NodeId) => number;
  readonly send: (node: NodeId, frame: PageFrame) => boolean;
  /** Makes the node in this page report its state. */
  readonly requestStateReport: () => void;
}

/**
 * Sends the events of the node in this page to one node of the cluster, which passes them on to the other pages. Too many events are
 * dropped, and a state report replaces them.
 */
export class MemberEventRelay {
  readonly #ports: MemberEventRelayPorts;
  readonly #budget: EventBudget;
  #relay: NodeId | undefined;

  constructor(ports: MemberEventRelayPorts) {
    this.#ports = ports;
    this.#budget = new EventBudget({
      maxEventsPerWindow: MAX_RELAYED_PER_WINDOW,
      onRecover: ports.requestStateReport,
    });
  }

  /** Times are the page's, microseconds since 1970. No later call has an event before `completeUs`. */
  add(events: readonly TimelineEvent[], completeUs?: number): void {
    const relay = this.#chooseRelay();
    if (relay === undefined) return;
    const aheadUs = this.#ports.clockAheadUs(relay);
    const toRelayTime = (momentUs: number): number => Math.round(momentUs + aheadUs);
    let frame: TimelineEvent[] = [];
    let frameBytes = 0;
    const sendFrame = (): void => {
      if (frame.length > 0) this.#ports.send(relay, { type: 'events', events: frame });
      frame = [];
      frameBytes = 0;
    };
    for (const timed of events) {
      const converted = mapTimes(timed, toRelayTime);
      const bytes = new TextEncoder().encode(JSON.stringify(converted)).length;
      if (timed.event.type === 'state-report') this.#budget.reset();
      if (bytes > MAX_FRAME_BYTES) this.#budget.exceed();
      if (!this.#budget.admit()) continue;
      if (frameBytes + bytes > MAX_FRAME_BYTES) sendFrame();
      frame.push(converted);
      frameBytes += bytes;
    }
    if (completeUs === undefined) sendFrame();
    else this.#ports.send(relay, { type: 'events', events: frame, completeUs: toRelayTime(completeUs) });
  }

  close(): void {
    this.#budget.close();
  }

  /** Keeps the same node while it is connected. The pages behind another one need a state report first. */
  #chooseRelay(): NodeId | undefined {
    const connected = this.#ports.connectedNodes();
    if (this.#relay !== undefined && connected.includes(this.#relay)) return this.#relay;
    const hadRelay = this.#relay !== undefined;
    [this.#relay] = connected;
    if (hadRelay && this.#relay !== undefined) this.#ports.requestStateReport();
    return this.#relay;
  }
}
