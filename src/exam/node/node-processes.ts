import { setImmediate } from 'node:timers/promises';
import { countOf, oneLine } from '../../core/base/text.ts';
import { MAX_EFFECTS, MAX_STEP_LENGTH, type ProgramError } from '../core/program/protocol.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { LineProcess } from './line-process.ts';
import type { Fault, StepResult } from './thread-protocol.ts';

/** The start of an answer as Python, JavaScript, Ruby, Java or Go print a map, or of one that was encoded twice. */
const LOOKALIKE = /^\s*(?:(?:b?['"])?\{|map\[)[\s:'"\\]*(?:do|wakeAt|state|at)['"\\]*\s*[:=]/;

/** Such a line can be log output, so the real answer gets this long to follow. Ticks leave out a pause of the machine. */
const LOOKALIKE_TICKS = 20;
const TICK_MS = 100;

function describeLookalike(line: string): string {
  return `prints ${oneLine(line)}, which is not a JSON object; encode each answer once, as json.dumps does in Python`;
}

/** The processes of a command that speaks the step protocol, one for each node. A process serves all starts of its node. */
export class NodeProcesses {
  readonly #command: readonly string[];
  readonly #processes = new Map<NodeId, NodeProcess>();
  #last: NodeProcess | undefined;

  constructor(command: readonly string[]) {
    this.#command = command;
  }

  /** True while a process has not answered anything, so that it may still be building. */
  get isStarting(): boolean {
    return this.#last?.hasAnswered === false;
  }

  /** Continues the sentence about a present step that gets no answer. */
  get hangHint(): string {
    if (this.#last?.lookalike !== undefined) return `; it ${describeLookalike(this.#last.lookalike)}`;
    const print = this.#last?.prints.at(-1);
    const flush = this.isStarting ? '; it must flush its standard output after each answer' : '';
    return print === undefined ? flush : `${flush}; its last line is "${oneLine(print)}"`;
  }

  step(node: NodeId, line: string): Promise<StepResult> {
    const known = this.#processes.get(node);
    this.#last = known === undefined || known.isEnded ? new NodeProcess(this.#command) : known;
    this.#processes.set(node, this.#last);
    return this.#last.step(line);
  }

  killAll(): void {
    for (const one of this.#processes.values()) one.kill();
    this.#processes.clear();
  }
}

class NodeProcess {
  hasAnswered = false;
  isEnded = false;
  prints: string[] = [];
  /** A line of the present step that looks like an answer, but is no JSON object. */
  lookalike: string | undefined;
  #lookalikeTimer: NodeJS.Timeout | undefined;
  readonly #process: LineProcess;
  #answer: string | undefined;
  #failure: Fault | undefined;
  #lastOutput = '';
  #length = 0;
  #wake: () => void = () => undefined;

  constructor(command: readonly string[]) {
    this.#process = new LineProcess(command, {
      onOutput: (line) => this.#onOutput(line),
      onPrint: (line) => this.#print(line),
      admits: (length) => {
        this.#length += length;
        if (this.#length > MAX_STEP_LENGTH) this.#fail('program-floods', 'writes more than 16 MiB in one step');
        return this.#length <= MAX_STEP_LENGTH;
      },
      onEnd: (fault) => this.#fail('program-fails', fault),
      lastPrints: () => this.prints,
    });
  }

  async step(line: string): Promise<StepResult> {
    this.#length = 0;
    this.lookalike = undefined;
    this.#process.write(line);
    if (this.#failure === undefined) await new Promise<void>((resolve) => (this.#wake = resolve));
    clearInterval(this.#lookalikeTimer);
    // The prints of the step come through another pipe, which is read in the same turn of the event loop.
    await setImmediate();
    const [answer = '', prints] = [this.#answer, this.prints];
    this.#answer = undefined;
    this.prints = [];
    if (this.#failure === undefined) return { answer, prints };
    this.isEnded = true;
    return { ...this.#failure, prints };
  }

  kill(): void {
    clearInterval(this.#lookalikeTimer);
    this.#process.kill();
  }

  /** A line that is no JSON object is a print. */
  #onOutput(line: string): void {
    if (!this.hasAnswered && this.#lastOutput === '{' && /^\s*"(?:do|wakeAt|state)"\s*:/.test(line)) {
      this.#fail('answers-nonsense', 'spreads its answer over several lines, but an answer is one line of JSON');
    }
    this.#lastOutput = line;
    if (!/^\s*\{\s*["}]/.test(line)) {
      if (LOOKALIKE.test(line)) this.#noteLookalike(line);
      this.#print(line);
    } else if (this.#answer === undefined) {
      this.#answer = line;
      this.hasAnswered = true;
      this.#wake();
    } else this.#fail('answers-nonsense', `writes a second answer: ${oneLine(line)}`);
  }

  /** The first step has a long limit for a build, which has ended if the program prints this. */
  #noteLookalike(line: string): void {
    this.lookalike = line;
    if (this.hasAnswered) return;
    let ticks = 0;
    this.#lookalikeTimer ??= setInterval(() => {
      ticks += 1;
      if (ticks === LOOKALIKE_TICKS) this.#fail('answers-nonsense', describeLookalike(line));
    }, TICK_MS).unref();
  }

  #print(line: string): void {
    if (this.prints.push(line) > MAX_EFFECTS) {
      this.#fail('program-floods', `prints more than ${countOf(MAX_EFFECTS)} lines in one step`);
    }
  }

  #fail(kind: ProgramError['kind'], message: string): void {
    if (this.#failure !== undefined) return;
    this.#failure = { kind, message };
    this.kill();
    this.#wake();
  }
}
