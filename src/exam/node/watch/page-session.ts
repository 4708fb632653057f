import { errorMessage } from '../../../core/base/errors.ts';
import type { WatchMessage, WatchRequest } from '../../core/watch-protocol.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { LiveNode } from './live-node.ts';
import type { WatchedExam } from './watched-exam.ts';

/** The most nodes of one page. */
export const MAX_NODES = 20;
/** A further request for a picture ends the oldest. */
const MAX_EXPLANATIONS = 2;

type StepCall = Extract<WatchRequest, { readonly type: 'step' }>;

/** Answers one page that has shown the token, and owns the nodes and the runs that it has asked for. */
export class PageSession {
  readonly #exam: WatchedExam;
  readonly #send: (message: WatchMessage) => void;
  readonly #unsubscribe: () => void;
  /** By the number of the program and the id of the node. */
  readonly #nodes = new Map<string, LiveNode>();
  readonly #explanations = new Set<AbortController>();

  constructor(exam: WatchedExam, send: (message: WatchMessage) => void) {
    this.#exam = exam;
    this.#send = send;
    send({
      type: 'welcome',
      name: exam.program.name,
      kind: exam.program.kind,
      hasBinary: 'lab' in exam.program.launch,
    });
    this.#unsubscribe = exam.subscribe((update) => send({ type: 'update', update }));
  }

  handle(request: Exclude<WatchRequest, { readonly type: 'hello' }>): void {
    switch (request.type) {
      case 'run-again':
        return this.#exam.runAgain();
      case 'explain':
        return this.#reply(request.call, this.#explain(request.call, request.id));
      case 'build':
        return this.#reply(request.call, this.#build(request.call));
      case 'step':
        return this.#reply(request.call, this.#step(request));
      case 'stop':
        return this.#stop((key) => key === keyOf(request.program, request.node));
      case 'dispose':
        return this.#stop((key) => key.startsWith(keyOf(request.program, '')));
    }
  }

  close(): void {
    this.#unsubscribe();
    this.#stop(() => true);
    for (const explanation of this.#explanations) explanation.abort();
  }

  #reply(call: number, answer: Promise<WatchMessage>): void {
    answer.then(this.#send, (error: unknown) => this.#send({ type: 'rejected', call, message: errorMessage(error) }));
  }

  async #explain(call: number, id: string): Promise<WatchMessage> {
    for (const oldest of this.#explanations) {
      if (this.#explanations.size < MAX_EXPLANATIONS) break;
      this.#explanations.delete(oldest);
      oldest.abort();
    }
    const explanation = new AbortController();
    this.#explanations.add(explanation);
    try {
      return { type: 'explained', call, outcome: await this.#exam.explain(id, explanation.signal) };
    } finally {
      this.#explanations.delete(explanation);
    }
  }

  async #build(call: number): Promise<WatchMessage> {
    const { wasm, support, files } = await this.#exam.build();
    return { type: 'built', call, wasm: Buffer.from(wasm).toString('base64'), support, files };
  }

  async #step({ call, program, node: id, line }: StepCall): Promise<WatchMessage> {
    const key = keyOf(program, id);
    if (!this.#nodes.has(key) && this.#nodes.size >= MAX_NODES) {
      throw new Error(`cannot start, because this page runs ${MAX_NODES} nodes already`);
    }
    const node = this.#nodes.get(key) ?? this.#exam.startNode(id);
    this.#nodes.set(key, node);
    const result = await this.#exam.whileRunning(node.step(line));
    if ('answer' in result) return { type: 'stepped', call, ...result };
    if (this.#nodes.get(key) === node) this.#nodes.delete(key);
    return { type: 'rejected', call, ...result };
  }

  #stop(isMeant: (key: string) => boolean): void {
    for (const [key, node] of this.#nodes) {
      if (!isMeant(key)) continue;
      node.stop();
      this.#nodes.delete(key);
      this.#exam.markActive();
    }
  }
}

function keyOf(program: number, node: NodeId): string {
  return `${program} ${node}`;
}
