import type { NodeId } from '../../../core/raft/types.ts';
import { NodeProcesses } from '../node-processes.ts';
import type { Launch } from '../run-exam.ts';
import { faultOfThread, START_FACTOR, startThread, watchSteps } from '../step-limits.ts';
import type { Fault, StepRequest, StepResult } from '../thread-protocol.ts';

interface Runner {
  readonly isScript: boolean;
  step(request: StepRequest): Promise<StepResult>;
  hint(): string;
  kill(): void;
}

/** One node that a page steps, in its own process or thread. Its first fault ends it. */
export class LiveNode {
  readonly #id: NodeId;
  readonly #stepMs: number;
  readonly #runner: Runner;
  #turn = 0;
  #fault: Fault | undefined;
  #settle: ((result: StepResult) => void) | undefined;

  constructor(id: NodeId, launch: Exclude<Launch, { readonly lab: unknown }>, stepMs: number) {
    this.#id = id;
    this.#stepMs = stepMs;
    this.#runner =
      'script' in launch ? threadRunner(launch.script, (fault) => this.#end(fault)) : processRunner(launch.command);
  }

  async step(line: string): Promise<StepResult> {
    if (this.#settle !== undefined) {
      this.#end({ kind: 'program-fails', message: 'gets a step before it has answered the last' });
    }
    if (this.#fault !== undefined) return { ...this.#fault, prints: [] };
    this.#turn += 1;
    const turn = this.#turn;
    const limitMs = this.#stepMs * (turn === 1 ? START_FACTOR : 1);
    const watchdog = watchSteps(
      () => ({ turn, limitMs, isScript: this.#runner.isScript, hint: this.#runner.hint() }),
      (fault) => this.#end(fault),
    );
    try {
      const result = await new Promise<StepResult>((resolve, reject) => {
        this.#settle = resolve;
        this.#runner.step({ node: this.#id, line }).then(resolve, reject);
      });
      if ('kind' in result) this.#end(result);
      return result;
    } finally {
      clearInterval(watchdog);
      this.#settle = undefined;
    }
  }

  stop(): void {
    this.#end({ kind: 'program-fails', message: 'is stopped' });
  }

  #end(fault: Fault): void {
    if (this.#fault !== undefined) return;
    this.#fault = fault;
    this.#runner.kill();
    this.#settle?.({ prints: [], ...fault });
  }
}

function processRunner(command: readonly string[]): Runner {
  const processes = new NodeProcesses(command);
  return {
    step: ({ node, line }) => processes.step(node, line),
    isScript: false,
    hint: () => processes.hangHint,
    kill: () => processes.killAll(),
  };
}

function threadRunner(script: string, onEnd: (fault: Fault) => void): Runner {
  const worker = startThread('node-thread', script);
  worker.on('error', (error) => onEnd(faultOfThread(error))).on('exit', (code) => onEnd(faultOfThread(code)));
  return {
    step: (request) => new Promise((resolve) => worker.once('message', resolve).postMessage(request)),
    isScript: true,
    hint: () => '',
    kill: () => void worker.terminate(),
  };
}
