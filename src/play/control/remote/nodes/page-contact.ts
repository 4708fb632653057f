import type { NodeId } from '../../../../core/raft/types.ts';
import type { World } from '../../../../core/run/world.ts';
import type { NodeConnection } from '../../../../adapter/protocol/node-connection.ts';
import { AwayWatch, SILENCE_LIMIT_MS } from '../../../../adapter/protocol/away-watch.ts';
import type { KnownWorld } from './known-world.ts';
import type { NodeConnections } from './node-connections.ts';
import type { RemoteNodesOptions } from './options.ts';

/** A page that wakes renews its connections within this time. */
const AFTER_WAKE_US = 3_000_000;
/** An attempt from before the network returned can hang until the silence limit. A backoff and two handshakes follow. */
const RECONNECT_US = (SILENCE_LIMIT_MS + 3_000) * 1_000;
/** A node answers a ping each second. Without any news for this long, the picture is not live, milliseconds. */
export const STALE_MS = 2_500;
/** A page that keeps pace has given up a silent node by this time. A slow page has not, so it must not vouch for that node. */
const UNHEARD_MS = SILENCE_LIMIT_MS + 1_000;

/** Tracks when the page itself was out of touch with the cluster: it slept, stalled or lost all nodes. */
export class PageContact {
  readonly watch: AwayWatch;
  /** When the picture was last known to be current, on the clock of the watch. */
  #currentMs: number;
  /** The same for each node. */
  readonly #heardMs = new Map<NodeId, number>();
  /** When the page itself last slept or stalled. */
  #absence: { readonly fromUs: number; readonly untilUs: number } | undefined;
  /** When the page last got an answer after it had lost all nodes, microseconds since 1970. */
  #regainedUs = -Infinity;
  /** When the page last woke, or heard a node after a time without one, microseconds since 1970. */
  #watchStartUs = -Infinity;
  readonly #options: RemoteNodesOptions;
  readonly #known: KnownWorld;
  readonly #connections: NodeConnections;

  constructor(options: RemoteNodesOptions, known: KnownWorld, connections: NodeConnections) {
    this.#options = options;
    this.#known = known;
    this.#connections = connections;
    this.watch = new AwayWatch(() => options.nowUs() / 1_000);
    this.#currentMs = this.watch.check();
    this.watch.subscribe((countedMs) => this.#handleWake(countedMs));
    if (options.past === undefined) return;
    this.#handleWake((known.nowUs() - options.past.view.atUs) / 1_000);
    setTimeout(() => {
      if (!connections.isClosed) known.giveUpAwaited();
    }, RECONNECT_US / 1_000);
  }

  /** True while the page renews its connections after a sleep or a stall. */
  get isWaking(): boolean {
    return this.#absence !== undefined && this.#known.nowUs() - this.#absence.untilUs <= AFTER_WAKE_US;
  }

  /** When the absence began from which the page is waking. Undefined if it is not waking. */
  get absentSinceUs(): number | undefined {
    return this.isWaking ? this.#absence?.fromUs : undefined;
  }

  /** True after a sleep or a loss of all nodes, until the page has had the time to try each node again. */
  get isReconnecting(): boolean {
    return this.isWaking || (this.#options.nowUs() - this.#regainedUs < RECONNECT_US && !this.#hasLostAll());
  }

  noteCurrent(node?: NodeId): void {
    this.#currentMs = this.watch.check();
    if (node !== undefined) this.#heardMs.set(node, this.#currentMs);
  }

  /** The nodes that are shown as running, although the page has not heard them for too long. */
  listUnheard(shown: World | undefined): readonly NodeId[] {
    const nowMs = this.watch.check();
    for (const node of this.#heardMs.keys()) {
      // A pause or a crash explains the silence.
      if (shown?.machines[node]?.status !== 'up') this.#heardMs.delete(node);
    }
    return [...this.#heardMs].flatMap(([node, heardMs]) => (nowMs - heardMs > UNHEARD_MS ? node : []));
  }

  /** How long ago the page last had news of the cluster or of an unheard node, sleep included. Undefined while the picture is live. */
  measurePictureAgeUs(shown: World | undefined): number | undefined {
    const heardMs = this.listUnheard(shown).flatMap((node) => this.#heardMs.get(node) ?? []);
    const ageMs = this.watch.check() - Math.min(this.#currentMs, ...heardMs);
    return ageMs > STALE_MS ? Math.round(ageMs * 1_000) : undefined;
  }

  noteAnswer(returned?: NodeConnection): void {
    if (this.#hasLostAll(returned)) this.#regainedUs = this.#options.nowUs();
    if (returned !== undefined && this.#hearsNoNode(returned)) this.#watchStartUs = this.#options.nowUs();
  }

  /** Call before a resume is recorded. The connection to a paused node survives a time without a network. */
  noteResume(): void {
    if (this.#hearsNoNode()) this.#watchStartUs = this.#options.nowUs();
  }

  /** Since when the page has kept watch: it was awake, and heard a node. Microseconds since 1970, or Infinity while it hears none. */
  findWatchStartUs(): number {
    // A page that has just woken may not have noticed yet.
    this.watch.check();
    return this.#hearsNoNode() ? Infinity : this.#watchStartUs;
  }

  /** A paused node keeps its connection, and reports nothing. So it counts only if no node that may run is out of reach. */
  #hearsNoNode(returned?: NodeConnection): boolean {
    const states = [...this.#connections.byNode].map(([id, connection]) => {
      const { status, isUnreachable = false } = this.#known.world?.machines[id] ?? {};
      if (connection !== returned && connection.isAttached) return status === 'paused' ? 'paused' : 'heard';
      return status === 'down' && !isUnreachable ? 'ended' : 'lost';
    });
    return !states.includes('heard') && (!states.includes('paused') || states.includes('lost'));
  }

  /** Returns true if the page has lost its last node, and no answer has been noted since. `returned` has just answered. */
  #hasLostAll(returned?: NodeConnection): boolean {
    const all = [...this.#connections.byNode.values()];
    return (
      all.every((one) => one === returned || !one.isAttached) &&
      all.some(({ lostUs }) => lostUs !== Infinity && lostUs > this.#regainedUs)
    );
  }

  #handleWake(countedMs: number): void {
    this.#watchStartUs = this.#options.nowUs();
    const untilUs = this.#known.nowUs();
    this.#absence = { fromUs: Math.max(0, untilUs - Math.round(countedMs * 1_000)), untilUs };
  }
}
