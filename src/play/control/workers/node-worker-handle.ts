import { releaseProxy, type Remote, transfer, wrap } from 'comlink';
import {
  type Answer,
  endReport,
  type Grant,
  type NodeWorkerControl,
  type Report,
  type StartOptions,
} from '../../node-worker/protocol.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { TimeLimitError, waitFor } from '../browser/wait.ts';

/** How long a worker may take for a call before it counts as broken, in real milliseconds. */
const CALL_LIMIT_MS = 30_000;

/**
 * The page's end of a node's worker. A call to a terminated worker would never settle (comlink issue 601). So every
 * call rejects when the worker is terminated, when it breaks, and after {@link CALL_LIMIT_MS}.
 */
export class NodeWorkerHandle {
  readonly id: NodeId;
  readonly #worker: Worker;
  readonly #control: Remote<NodeWorkerControl>;
  #isStopped = false;
  /** Rejects each pending call. */
  readonly #pending = new Set<(error: Error) => void>();
  #grants: MessagePort | undefined;
  #onAnswered: ((report: Report) => void) | undefined;
  #lastReport: Report | undefined;
  #failure: Error | undefined;

  constructor(id: NodeId, worker: Worker) {
    this.id = id;
    this.#worker = worker;
    this.#control = wrap<NodeWorkerControl>(worker);
    // A worker that could not be loaded reports a plain event, without a message.
    worker.addEventListener('error', ({ message = '' }: Partial<ErrorEvent>) =>
      this.#fail(
        message === ''
          ? `${id}'s worker could not be loaded from the server of this page.`
          : `${id}'s worker broke: ${message}`,
      ),
    );
    worker.addEventListener('messageerror', () => this.#fail(`${id}'s worker sent an unreadable message.`));
  }

  /** Why the worker answers no more calls: it broke, took too long or was terminated. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** The report on the last grant, also if its writes are not done yet. */
  get lastReport(): Report | undefined {
    return this.#lastReport;
  }

  ask<Value>(call: (control: Remote<NodeWorkerControl>) => Promise<Value>, limitMs = CALL_LIMIT_MS): Promise<Value> {
    return this.#settle(() => call(this.#control), limitMs);
  }

  start(options: StartOptions): Promise<Report> {
    const { port1, port2 } = new MessageChannel();
    this.#grants = port1;
    port1.onmessage = (message: MessageEvent<Answer>) => this.#onAnswer(message.data);
    port1.onmessageerror = () => this.#fail(`${this.id}'s worker sent an unreadable message.`);
    return this.ask((control) => control.start(options, transfer(port2, [port2])));
  }

  connect(peer: NodeId, port: MessagePort): Promise<void> {
    return this.ask((control) => control.connect(peer, transfer(port, [port])));
  }

  /** Resolves when the writes of the grant are on the node's disk. One grant at a time. */
  grant(grant: Grant): Promise<Report> {
    this.#lastReport = undefined;
    const answered = new Promise<Report>((resolve) => {
      this.#onAnswered = resolve;
    });
    this.#grants?.postMessage(grant);
    return this.#settle(() => answered, CALL_LIMIT_MS);
  }

  /** Ends the worker, but still takes the reports that it has sent. Writes that are not on the disk yet are lost. */
  stop(): void {
    this.#worker.terminate();
    // Comlink would keep the worker, and with it everything that its listeners refer to.
    if (!this.#isStopped) this.#control[releaseProxy]();
    this.#isStopped = true;
    this.#fail(`${this.id}'s worker was terminated.`);
  }

  /** Ends the worker, and ignores what it has sent. */
  terminate(): void {
    this.stop();
    this.#grants?.close();
  }

  #onAnswer(answer: Answer): void {
    if (answer.type === 'report') {
      this.#lastReport = answer.report;
      if (answer.report.writes.length > 0) return;
    }
    if (this.#lastReport === undefined) return;
    const failure = answer.type === 'written' ? answer.failure : undefined;
    this.#onAnswered?.(failure === undefined ? this.#lastReport : endReport(this.#lastReport, failure));
  }

  #fail(reason: string, Failure: new (message: string) => Error = Error): Error {
    this.#failure ??= new Failure(reason);
    for (const reject of this.#pending) reject(this.#failure);
    return this.#failure;
  }

  async #settle<Value>(ask: () => Promise<Value>, limitMs: number): Promise<Value> {
    if (this.#failure !== undefined) throw this.#failure;
    let reject: (error: Error) => void = () => undefined;
    const failed = new Promise<never>((_, onFailure) => {
      reject = onFailure;
    });
    this.#pending.add(reject);
    try {
      return await waitFor(Promise.race([ask(), failed]), { limitMs });
    } catch (error) {
      if (error instanceof TimeLimitError) {
        throw this.#fail(`${this.id}'s worker has not answered for ${limitMs / 1_000} s.`, TimeLimitError);
      }
      throw error instanceof Error ? error : new Error(errorMessage(error));
    } finally {
      this.#pending.delete(reject);
    }
  }
}
