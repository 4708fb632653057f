import { type NodeEnvelope, NodeEventLoop } from '../src/host/node-event-loop.ts';
import type { NodeStorage, Recovered } from '../src/host/ports.ts';
import { stateReportOf } from '../src/host/state-report.ts';
import type { EventBody, TimelineEvent } from '../src/timeline/events/event.ts';
import type { FromMember, ToMember } from './member-protocol.ts';

/** The most bytes of entries in one append. It keeps messages below the limit of a frame to a node. */
const MAX_APPEND_BYTES = 131_072;
/** The most characters of values and commands in a state report, approximately, for the same reason. */
const MAX_STATE_REPORT_CHARACTERS = 100_000;

function nowUs(): number {
  return Math.floor((performance.timeOrigin + performance.now()) * 1_000);
}

function delay(callback: () => void, delayMs?: number): () => void {
  const timer = setTimeout(callback, delayMs);
  return () => clearTimeout(timer);
}

/** A member of a real cluster in a browser tab. It runs in real time on a database of the browser. */
export class MemberRuntime {
  readonly #storage: NodeStorage;
  readonly #post: (message: FromMember) => void;
  readonly #eventLoop: NodeEventLoop;
  #events: TimelineEvent[] = [];
  #isStopped = false;

  constructor(
    { node, config }: Extract<ToMember, { readonly type: 'start' }>,
    storage: NodeStorage,
    recovered: Recovered,
    post: (message: FromMember) => void,
  ) {
    this.#storage = storage;
    this.#post = post;
    this.#eventLoop = new NodeEventLoop({
      id: node,
      // Its log or a leader tells it the members.
      members: [],
      config: { ...config, maxBytesPerAppend: MAX_APPEND_BYTES },
      seed: crypto.getRandomValues(new Uint32Array(1))[0] ?? 0,
      recovered,
      storage,
      startedMs: Date.now(),
      nowUs,
      defer: delay,
      delay,
      emit: (atUs, event) => this.#events.push({ atUs, actor: node, event }),
      send: (envelope) => {
        post({ type: 'send', envelope });
        return 'sent';
      },
      onIdle: () => this.#postEvents(),
      onFailure: ({ message }) => {
        this.#postEvents();
        post({ type: 'failed', message });
        // After a failed write, an error on closing adds nothing.
        this.stop().catch(() => undefined);
      },
    });
    // The disk's content causes no events, so the pages need a report of it.
    this.reportState();
  }

  reportState(): void {
    if (this.#isStopped) return;
    const { core, store } = this.#eventLoop.driver;
    const momentOf = (readingUs: number): number => readingUs;
    const report = stateReportOf({ core, store, momentOf, maxCharacters: MAX_STATE_REPORT_CHARACTERS });
    const event: EventBody = { type: 'state-report', report };
    this.#events.push({ atUs: nowUs(), actor: core.id, event });
    this.#postEvents();
  }

  receive({ messageId, from, disk, message }: NodeEnvelope): void {
    this.#eventLoop.push({ type: 'received', from, disk, message }, messageId);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#eventLoop.stop();
    await this.#storage.close();
  }

  #postEvents(): void {
    if (this.#events.length === 0) return;
    this.#post({ type: 'events', events: this.#events });
    this.#events = [];
  }
}
