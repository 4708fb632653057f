import type { NodeId } from '../../../core/raft/types.ts';
import type { Program, ProgramInput, ProgramOutput } from '../program/protocol.ts';
import type { GoRuntime } from './go-instance.ts';
import { GoLocator } from './go-locator.ts';
import { GoNode } from './go-node.ts';
import type { FileNames } from './go-stacks.ts';

/** A solution of the Go lab, built with our stand-ins. It can pass between threads. */
export interface GoBinary {
  readonly wasm: Uint8Array<ArrayBuffer>;
  /** The wasm_exec.js of the Go that has built it. */
  readonly support: string;
  readonly files: FileNames;
}

/** The nodes of a Go lab behind the step protocol. Each start of a node is a new instance of the WebAssembly. */
export class GoProgram implements Program {
  readonly #createNode: () => GoNode;
  readonly #starts = new Map<NodeId, { readonly node: GoNode; readonly locator: GoLocator }>();

  constructor(runtime: GoRuntime, files: FileNames) {
    this.#createNode = () => new GoNode(runtime, files);
  }

  step(id: NodeId, line: string, shouldLocate = false): ProgramOutput {
    const input = parseInput(line);
    if ('start' in input) this.#starts.set(id, { node: this.#createNode(), locator: new GoLocator(this.#createNode) });
    const start = this.#starts.get(id);
    if (start === undefined) throw new RangeError(`${id} has not started.`);
    const step = start.node.step(input, false);
    start.locator.record(input);
    const { effects, places, at, wakeAtMs, state, prints } = shouldLocate ? start.locator.locate(step) : step;
    const done = effects.map((effect, index) => `{${effect}${fieldFor(places[index])}}`).join(',');
    return { answer: `{"do":[${done}],"wakeAt":${JSON.stringify(wakeAtMs)},"state":${state}${fieldFor(at)}}`, prints };
  }
}

/** The exam has written the line itself. */
const parseInput: (line: string) => ProgramInput = JSON.parse;

const fieldFor = (at: string | undefined): string => (at === undefined ? '' : `,"at":${JSON.stringify(at)}`);
