import type { SandboxRequest } from '../sandbox/sandbox-protocol.ts';
import { errorMessage } from '../../core/base/errors.ts';
import { durationOf } from '../../core/base/text.ts';
import { ProgramError, type ProgramOutput, type RemoteProgram } from '../core/program/protocol.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { SandboxWorker, SILENCE_MS, SilenceError } from './sandbox.ts';

export const NO_ANSWER = `gives no answer within ${durationOf(SILENCE_MS * 1_000)}`;

/** The nodes of a program, each in its own worker of the sandbox. */
export class SandboxProgram implements RemoteProgram {
  readonly #load: SandboxRequest;
  readonly #workers = new Map<NodeId, SandboxWorker>();
  #isDisposed = false;

  /** Each new worker gets `load` first. */
  constructor(load: SandboxRequest) {
    this.#load = load;
  }

  async step(node: NodeId, line: string): Promise<ProgramOutput> {
    if (this.#isDisposed) throw new ProgramError('program-fails', 'is stopped');
    const results: (ProgramOutput | ProgramError)[] = [];
    try {
      await this.#workerOf(node).ask({ type: 'step', node, line }, (message) => {
        if (message.type === 'answer') results.push(message);
        if (message.type === 'error') results.push(new ProgramError(message.kind, message.message, message.prints));
        return results.length > 0;
      });
    } catch (error) {
      this.stop(node);
      if (error instanceof SilenceError) throw new ProgramError('program-hangs', NO_ANSWER);
      throw new ProgramError('program-fails', `cannot run: ${errorMessage(error).replace(/\.$/, '')}`);
    }
    const [result = new ProgramError('program-fails', 'is stopped')] = results;
    if (result instanceof ProgramError) throw result;
    return result;
  }

  stop(node: NodeId): void {
    this.#workers.get(node)?.stop();
    this.#workers.delete(node);
  }

  dispose(): void {
    this.#isDisposed = true;
    for (const node of this.#workers.keys()) this.stop(node);
  }

  #workerOf(node: NodeId): SandboxWorker {
    const known = this.#workers.get(node);
    if (known !== undefined) return known;
    const worker = new SandboxWorker(node);
    worker.send(this.#load);
    this.#workers.set(node, worker);
    return worker;
  }
}
