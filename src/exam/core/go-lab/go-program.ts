import { errorMessage } from '../../../base/errors.ts';
import { isRecord } from '../../../base/guards.ts';
import { countOf, oneLine } from '../../../base/text.ts';
import type { NodeId } from '../../../raft/types.ts';
import {
  MAX_EFFECTS,
  MAX_STEP_LENGTH,
  type Program,
  ProgramError,
  type ProgramInput,
  type ProgramOutput,
} from '../program/protocol.ts';
import { GoInstance, type GoRuntime } from './go-instance.ts';
import { describeExit, describeWaits, type FileNames } from './go-stacks.ts';

/** A solution of the Go lab, built with our stand-ins. It can pass between threads. */
export interface GoBinary {
  readonly wasm: Uint8Array<ArrayBuffer>;
  /** The wasm_exec.js of the Go that has built it. */
  readonly support: string;
  readonly files: FileNames;
}

/** The nodes of a Go lab behind the step protocol. Each start of a node is a new instance of the WebAssembly. */
export class GoProgram implements Program {
  readonly #runtime: GoRuntime;
  readonly #files: FileNames;
  readonly #nodes = new Map<NodeId, GoNode>();

  constructor(runtime: GoRuntime, files: FileNames) {
    this.#runtime = runtime;
    this.#files = files;
  }

  step(id: NodeId, line: string): ProgramOutput {
    const input = parseInput(line);
    const node = 'start' in input ? new GoNode(this.#runtime, this.#files) : this.#nodes.get(id);
    if (node === undefined) throw new RangeError(`${id} has not started.`);
    this.#nodes.set(id, node);
    return node.step(input);
  }
}

/** The exam has written the line itself. */
const parseInput: (line: string) => ProgramInput = JSON.parse;

function textOf(value: unknown, name: string): string {
  const text = isRecord(value) ? value[name] : undefined;
  return typeof text === 'string' ? text : '';
}

const peerOf = (node: NodeId): number => Number(node.slice(1)) - 1;

/** A call into a node that takes this long by its clock is reported as blocked. */
const BLOCKED_MS = 50;

/** A node that does nothing is asked for its state this often, because only a call into it shows a deadlock. */
const PROBE_MS = 1_000;

class GoNode {
  readonly #runtime: GoRuntime;
  readonly #files: FileNames;
  #instance: GoInstance | undefined;
  #effects: string[] = [];
  #written = '';
  #state: string | undefined;
  #stacks = '';
  #hasSnapshot = false;
  #probedMs = 0;
  /** The calls into the node that have not returned, the oldest first. `waits` is set once one has taken long. */
  readonly #calls: { readonly name: string; readonly sinceMs: number; waits?: string }[] = [];

  constructor(runtime: GoRuntime, files: FileNames) {
    this.#runtime = runtime;
    this.#files = files;
  }

  step(input: ProgramInput): ProgramOutput {
    this.#clear();
    if ('start' in input) this.#hasSnapshot = textOf(input.start.disk, 'snapshot') !== '';
    const hadSnapshot = this.#hasSnapshot;
    const instance = this.#guarded(() => this.#run(input));
    if (instance.exitCode !== undefined) {
      const { message, prints } = describeExit(instance.exitCode, this.#written, this.#files);
      throw new ProgramError('program-fails', message, prints);
    }
    // Only the last save counts, because a node may save its state and its snapshot one after the other.
    if (hadSnapshot && !this.#hasSnapshot) this.#effects.push('{"erase":true}');
    const [oldest] = this.#calls;
    const waits = oldest?.waits;
    const state = waits === undefined ? (this.#state ?? 'null') : JSON.stringify({ waits });
    // A node whose goroutines all wait has no timer, but needs one more step to say where.
    const needsStep = instance.wakeAtMs === Infinity && oldest !== undefined && waits === undefined;
    const wakeAt = JSON.stringify(needsStep ? oldest.sinceMs + BLOCKED_MS : instance.wakeAtMs);
    return { answer: `{"do":[${this.#effects.join(',')}],"wakeAt":${wakeAt},"state":${state}}`, prints: this.#prints };
  }

  #clear(): void {
    [this.#effects, this.#written, this.#state] = [[], '', undefined];
  }

  get #prints(): readonly string[] {
    return this.#written === '' ? [] : this.#written.split('\n').filter((line) => line.trim() !== '');
  }

  #guarded<Result>(work: () => Result): Result {
    try {
      return work();
    } catch (error) {
      if (error instanceof ProgramError) throw error;
      // The engine ends a recursion before Go does, and its stack has the names of the functions.
      const [, name] = /raft\w*\.(?:\W*\w+\W*\.)?(\w+)/i.exec(error instanceof Error ? (error.stack ?? '') : '') ?? [];
      throw new ProgramError(
        'program-fails',
        `fails with "${oneLine(errorMessage(error))}"${name === undefined ? '' : ` in ${name}`}`,
        this.#prints,
      );
    }
  }

  #run(input: ProgramInput): GoInstance {
    const listener = { onOutput: this.#take, onWrite: this.#write };
    const instance =
      this.#instance ?? new GoInstance(this.#runtime, 'start' in input ? input.start.seed : 0, input.now, listener);
    this.#instance = instance;
    instance.nowMs = input.now;
    if ('start' in input) {
      const { id, nodes, seed, disk } = input.start;
      const hasPlaceholder = isRecord(disk) && disk['hasPlaceholder'] === true;
      instance.call(
        'start',
        nodes.length,
        peerOf(id),
        seed.toString(36),
        textOf(disk, 'state'),
        textOf(disk, 'snapshot'),
        hasPlaceholder,
      );
    } else if ('message' in input) {
      const { from, body } = input.message;
      const [answered, gob] = [textOf(body, 'answers'), textOf(body, 'gob')];
      if (answered === '') instance.call('request', peerOf(from), textOf(body, 'type'), textOf(body, 'call'), gob);
      else instance.call('reply', answered, gob);
    } else if ('propose' in input) instance.call('propose', input.propose);
    else if ('snapshot' in input) instance.call('snapshot', input.snapshot.index, input.snapshot.data);
    else instance.wake();
    // Most steps are those of goroutines that poll and find nothing to do.
    const isPolling = 'wake' in input && this.#effects.length === 0 && instance.wakeAtMs < Infinity;
    if (!isPolling || input.now >= this.#probedMs + PROBE_MS) {
      this.#state = undefined;
      this.#probedMs = input.now;
      instance.call('probe');
    }
    const [oldest] = this.#calls;
    if (oldest !== undefined && oldest.waits === undefined && input.now >= oldest.sinceMs + BLOCKED_MS) {
      instance.call('stacks');
      oldest.waits = `${oldest.name} does not return: ${describeWaits(this.#stacks, this.#files)}`;
    }
    return instance;
  }

  readonly #take = (kind: string, value: string): void => {
    if (kind === 'save') this.#hasSnapshot = !value.includes('"snapshot":""');
    if (kind === 'state') this.#state = value;
    else if (kind === 'stacks') this.#stacks = value;
    else if (kind === 'enter') this.#calls.push({ name: value, sinceMs: this.#instance?.nowMs ?? 0 });
    else if (kind === 'leave') {
      this.#calls.splice(this.#calls.map(({ name }) => name).lastIndexOf(value), 1);
    } else if (this.#effects.push(`{"${kind}":${value}}`) > MAX_EFFECTS) {
      throw new ProgramError('program-floods', `sends, saves or applies ${countOf(MAX_EFFECTS)} times without a pause`);
    }
  };

  readonly #write = (text: string): void => {
    this.#written += text;
    if (this.#written.length <= MAX_STEP_LENGTH / 16) return;
    throw new ProgramError(
      'program-floods',
      'prints more than 1 MiB in a loop that never blocks',
      this.#prints.slice(-3),
    );
  };
}
