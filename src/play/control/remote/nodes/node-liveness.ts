import type { NodeId } from '../../../../core/raft/types.ts';
import { CertificateAdvice } from './certificate-advice.ts';
import { LifeSigns } from './life-signs.ts';
import type { NodeConnection, Frame } from '../../../../adapter/protocol/node-connection.ts';
import type { KnownWorld } from './known-world.ts';
import type { CutSender } from './cut-sender.ts';
import type { NodeConnections } from './node-connections.ts';
import type { PageContact } from './page-contact.ts';
import { MAX_STREAM_WAIT_US } from './stream-progress.ts';
import type { RemoteNodesOptions } from './options.ts';
import type { CommandTag } from '../../../../core/timeline/events/command-tag.ts';

/** How long a node may be disconnected before it is shown as crashed, milliseconds. */
export const DISCONNECT_GRACE_MS = 400;
/** So much longer if its parent process can still tell whether it has ended. */
const PARENT_WAIT_US = 4_000_000;
/** A stream that passes on a supervisor's reports can be this far behind another. */
const MAX_STREAM_LAG_US = 10_000_000;
/** The most changes of one process that are remembered, to recognize them in a late stream. */
const MAX_KNOWN_CHANGES = 32;

interface ProcessStart {
  /** Undefined until the process listens, or a peer hears it. */
  readonly atUs: number | undefined;
  readonly command: CommandTag | undefined;
}

/** Decides whether a process is up, paused, down or unreachable, from its connection, its parent and its peers. */
export class NodeLiveness {
  /** The last status of each node, as its parent process reported it. */
  readonly #processes = new Map<NodeId, Frame<'processes'>['processes'][number]['status']>();
  /** When the page first heard that status. */
  readonly #statusSinceUs = new Map<NodeId, number>();
  readonly #lastEventUs = new Map<NodeId, number>();
  /** The starts of processes whose return is not recorded yet. */
  readonly #starts = new Map<NodeId, ProcessStart>();
  /** The supervisor's times of the last changes of each process, the newest first. */
  readonly #changesUs = new Map<NodeId, readonly number[]>();
  readonly #lifeSigns = new LifeSigns();
  readonly #advice: CertificateAdvice | undefined;
  readonly #options: RemoteNodesOptions;
  readonly #known: KnownWorld;
  readonly #connections: NodeConnections;
  readonly #contact: PageContact;
  readonly #sender: CutSender;

  constructor(
    options: RemoteNodesOptions,
    known: KnownWorld,
    connections: NodeConnections,
    contact: PageContact,
    sender: CutSender,
  ) {
    this.#options = options;
    this.#known = known;
    this.#connections = connections;
    this.#contact = contact;
    this.#sender = sender;
    this.#advice = options.isBrowser === true ? new CertificateAdvice(connections, options.onProblem) : undefined;
  }

  /** True if no node runs, and a parent process says so. */
  get isKnownIdle(): boolean {
    const nodes = [...this.#connections.byNode.keys()];
    return (
      nodes.every((id) => this.#known.world?.machines[id]?.status !== 'up') &&
      nodes.some((id) => this.#processes.get(id) !== 'up' && this.#options.hasParent?.(id) === true)
    );
  }

  /** In a hosted cluster, a node ends with its parent. Elsewhere, other nodes pass on what the parent says. */
  mayRun(node: NodeId): boolean {
    const { hosted, hasParent } = this.#options;
    const isDown = this.#processes.get(node) === 'down';
    return hosted === undefined
      ? !isDown || this.#connections.findConnected() === undefined
      : !isDown && hasParent?.(node) === true;
  }

  isKnownPaused(node: NodeId): boolean {
    return this.#known.world?.machines[node]?.status === 'paused' && this.mayRun(node);
  }

  updateProcesses(processes: Frame<'processes'>['processes']): void {
    this.#contact.noteAnswer();
    for (const { node, status, sinceUs, command } of processes) {
      const isRepeated = sinceUs === this.#changesUs.get(node)?.[0];
      if (sinceUs !== undefined && !this.#admitChange(node, sinceUs)) continue;
      // A process can stop again before the page has reached it. A slower stream that repeats the last stop does not show that.
      if (status !== 'up' && !isRepeated && this.#starts.get(node)?.atUs !== undefined) this.recordReturn(node);
      const known = this.#known.world?.machines[node]?.status;
      if (this.#processes.get(node) !== status) this.#statusSinceUs.set(node, this.#known.nowUs());
      this.#processes.set(node, status);
      if (status === 'up' && known === 'down') this.#noteStart(node, sinceUs, command);
      else this.#starts.delete(node);
      // It counts as up when it is connected.
      if (status === 'up') this.#connections.get(node)?.retryNow();
      if (status === 'up' && known === 'paused') {
        this.#contact.noteResume();
        this.#sender.resume(node);
      }
      // A node that was only unreachable is now known to be down.
      if (known === undefined || (known === status && status !== 'down')) continue;
      // The page had lost its machine.
      if (known === 'down' && status === 'paused') this.#known.record({ type: 'revive', node });
      const atUs = known === 'down' ? undefined : this.#findChangeUs(node, sinceUs, status !== 'up');
      if (status === 'down') this.#known.record({ type: 'kill', node }, atUs, command);
      else if (status === 'paused') this.#known.record({ type: 'pause', node }, atUs, command);
      else if (known === 'paused') this.#known.record({ type: 'resume', node }, atUs, command);
    }
  }

  /** Every node passes on the reports of the supervisor. Returns false for one that a faster stream has outdated. */
  #admitChange(node: NodeId, sinceUs: number): boolean {
    const knownUs = this.#changesUs.get(node) ?? [];
    const [newestUs = -Infinity] = knownUs;
    if (knownUs.includes(sinceUs)) return newestUs === sinceUs;
    // A much older time is that of a clock which was set back.
    if (sinceUs < newestUs && newestUs - sinceUs < MAX_STREAM_LAG_US) return false;
    this.#changesUs.set(node, [sinceUs, ...knownUs].slice(0, MAX_KNOWN_CHANGES));
    return true;
  }

  /** An unreachable node may have run all the time. Its return is a change of the page's contact, and has the page's time. */
  #noteStart(node: NodeId, sinceUs: number | undefined, command: CommandTag | undefined): void {
    const isUnreachable = this.#known.world?.machines[node]?.isUnreachable === true;
    const atUs = isUnreachable ? undefined : this.#findChangeUs(node, sinceUs, true);
    // The page does not know the clock of a node that it has never reached.
    const heardUs = isUnreachable || sinceUs === undefined ? undefined : this.#known.nowUs();
    const knownUs = this.#starts.get(node)?.atUs;
    this.#setStart(node, {
      atUs: atUs === undefined ? (knownUs ?? heardUs) : Math.min(atUs, knownUs ?? atUs),
      command,
    });
  }

  /**
   * A busy parent can read that its process listens only after that process has voted, so the first message dates the return too.
   * The date is not before the page heard of the start, because the end of the former process can be recorded that late.
   */
  #noteFirstMessage(node: NodeId, receivedUs: number): void {
    const start = this.#starts.get(node);
    const atUs = Math.max(receivedUs - 1, this.#statusSinceUs.get(node) ?? 0);
    if (start !== undefined && atUs < (start.atUs ?? Infinity)) this.#setStart(node, { ...start, atUs });
  }

  #setStart(node: NodeId, start: ProcessStart): void {
    this.#starts.set(node, start);
    if (start.atUs === undefined) return;
    // From then on it can lead, so it must not count as down, even if the page has not reached it.
    const waitUs = start.atUs + this.#known.firstElectionUs - this.#known.nowUs();
    setTimeout(
      () => {
        if (this.#connections.isClosed || this.#starts.get(node) !== start) return;
        this.recordReturn(node);
        this.#awaitConnection(node);
      },
      Math.max(0, Math.ceil(waitUs / 1_000)) + 1,
    );
  }

  /** Converts a time of the node's supervisor, which runs on the same machine. Undefined if that time or the clock is unknown. */
  #findChangeUs(node: NodeId, sinceUs: number | undefined, hasStopped: boolean): number | undefined {
    const aheadUs = this.#connections.get(node)?.clock.aheadUs;
    if (sinceUs === undefined || aheadUs === undefined) return undefined;
    const earliestUs = hasStopped ? (this.#lastEventUs.get(node) ?? 0) + 1 : 0;
    return Math.min(this.#known.nowUs(), Math.max(earliestUs, Math.round(sinceUs - aheadUs - this.#known.startedUs)));
  }

  /** `attachedUs` is the time of its new connection, if it has one. The return precedes the report of that connection. */
  recordReturn(node: NodeId, attachedUs?: number): void {
    const { atUs = attachedUs, command } = this.#starts.get(node) ?? {};
    this.#known.record({ type: 'revive', node }, atUs, command);
    this.#starts.delete(node);
    // Its next stop must not be dated before that.
    if (atUs !== undefined) this.noteEvent(node, atUs);
  }

  noteEvent(node: NodeId, atUs: number): void {
    this.#lastEventUs.set(node, atUs);
  }

  /** The time of the first return that is still to be recorded, or Infinity. The view waits there, as it does for a slow stream. */
  findAwaitedReturnUs(): number {
    const oldestUs = this.#known.nowUs() - MAX_STREAM_WAIT_US;
    const startsUs = Array.from(this.#starts.values(), ({ atUs = Infinity }) => atUs);
    return Math.min(...startsUs.filter((atUs) => atUs > oldestUs));
  }

  noteLifeSign(node: NodeId, messageId: string, atUs: number): void {
    this.#advice?.noteLifeSign(node, atUs);
    const machine = this.#known.world?.machines[node];
    if (machine?.status !== 'down' || machine.failure !== undefined) {
      return this.#lifeSigns.noteRunning(node, messageId);
    }
    if (this.#lifeSigns.isFromNewProcess(node, messageId)) this.#noteFirstMessage(node, atUs);
    // A page that wakes can hear of a node's end before it has read the events from before that.
    const isRefuted =
      this.#processes.get(node) === 'down' &&
      (this.#options.hasParent?.(node) === true || atUs <= (this.#statusSinceUs.get(node) ?? 0));
    if (isRefuted || !this.#lifeSigns.add(node, atUs)) return;
    if (this.#processes.get(node) === 'up') {
      // Its parent has started it, and its peers hear it. A busy page connects later than they do.
      this.recordReturn(node);
      return this.#awaitConnection(node);
    }
    const reason = `${node} runs again, but this page cannot reach it.`;
    this.#known.record({ type: 'crash', node, reason, isUnreachable: true });
  }

  /** `reason` is a clause. */
  handleLoss(node: NodeId, connection: NodeConnection, reason: string): void {
    this.#recordGap(node);
    // The supervisor may report the reason soon, and the page may reconnect at once.
    const judge = (sinceUs = this.#known.nowUs()): void => {
      if (
        this.#connections.isClosed ||
        this.#connections.isConnected(node) ||
        this.#known.world?.machines[node]?.status === 'down'
      ) {
        return;
      }
      // If this connection is lost too, that is judged anew.
      if (connection.isAttached) return;
      if (this.isKnownPaused(node) && this.#options.hosted !== undefined) {
        return void setTimeout(() => judge(), DISCONNECT_GRACE_MS);
      }
      if (this.#known.nowUs() - sinceUs < PARENT_WAIT_US && this.#options.hasParent?.(node) === true) {
        setTimeout(() => judge(sinceUs), DISCONNECT_GRACE_MS);
      } else {
        this.#known.record({
          type: 'crash',
          node,
          reason: `${node} cannot be reached by this page: ${reason}.`,
          isUnreachable: true,
        });
      }
    };
    setTimeout(() => judge(), DISCONNECT_GRACE_MS);
  }

  #awaitConnection(node: NodeId): void {
    setTimeout(() => {
      const connection = this.#connections.get(node);
      if (connection?.isAttached === false) this.handleLoss(node, connection, 'it runs again, but does not answer');
    }, PARENT_WAIT_US / 1_000);
  }

  /** A connection that has not survived the page's sleep leaves a gap in the events, even if the page reconnects at once. */
  #recordGap(node: NodeId): void {
    const { absentSinceUs } = this.#contact;
    if (absentSinceUs === undefined) return;
    const lastUs = this.#lastEventUs.get(node);
    if (lastUs === undefined || this.#known.world?.machines[node]?.status !== 'up') return;
    const reason = `This page was asleep or busy, and lost its connection to ${node}.`;
    const sinceUs = Math.max(absentSinceUs, lastUs + 1);
    this.#known.record({ type: 'crash', node, reason, isUnreachable: true }, sinceUs);
  }
}
