import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { extname } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { errorMessage } from '../../base/errors.ts';
import { countOf, oneLine } from '../../base/text.ts';
import { MAX_EFFECTS, MAX_STEP_LENGTH, type ProgramError } from '../../exam/program/protocol.ts';
import type { NodeId } from '../../raft/types.ts';
import type { Fault, StepResult } from './thread-protocol.ts';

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

/** Windows has no process groups. */
const hasGroups = process.platform !== 'win32';

/** How long the last prints of a process that has exited can take. A child of its own can keep the pipes open for ever. */
const DRAIN_MS = 200;

const interpreters: Readonly<Record<string, string>> = {
  '.py': 'python3',
  '.rb': 'ruby',
  '.go': 'go run',
  '.java': 'java',
  '.sh': 'sh',
  '.js': 'node',
  '.mjs': 'node',
  '.cjs': 'node',
};

function describeSpawnError(file: string, error: NodeJS.ErrnoException): string {
  if (error.code !== 'ENOENT' && error.code !== 'EACCES') return errorMessage(error);
  if (!existsSync(file)) return error.code === 'ENOENT' ? `there is no command ${file}` : errorMessage(error);
  const isFolder = statSync(file).isDirectory();
  const command = isFolder ? 'COMMAND' : `${interpreters[extname(file)] ?? 'COMMAND'} ${file}`;
  return `${file} is ${isFolder ? 'a folder' : 'no command'}; name the command that runs your node, as in "whitewater test -- ${command}"`;
}

class NodeProcess {
  hasAnswered = false;
  isEnded = false;
  prints: string[] = [];
  readonly #child: ChildProcessWithoutNullStreams;
  #answer: string | undefined;
  #failure: Fault | undefined;
  #lastOutput = '';
  #length = 0;
  #wake: () => void = () => undefined;

  constructor([file = '', ...args]: readonly string[]) {
    // Its own group, so that the children of a wrapper such as `go run` end with it.
    this.#child = spawn(file, args, { detached: hasGroups });
    this.#child.on('error', (error) =>
      this.#fail('program-fails', `cannot be started, because ${describeSpawnError(file, error)}`),
    );
    this.#child.stdin.on('error', () => undefined);
    const ended = (code: number | null, signal: string | null): void => {
      const fault =
        this.prints.find((line) => /^(?:panic|fatal)|^\S*(?:Error|Exception)\b|panicked/.test(line)) ??
        this.prints.at(-1);
      const words = fault === undefined ? '' : ` after it prints "${oneLine(fault)}"`;
      this.#fail('program-fails', `${signal === null ? `exits with code ${code}` : `is ended by ${signal}`}${words}`);
    };
    this.#child.on('close', ended).on('exit', (code, signal) => setTimeout(ended, DRAIN_MS, code, signal).unref());
    this.#readLines(this.#child.stdout, (line) => this.#onOutput(line));
    this.#readLines(this.#child.stderr, (line) => this.prints.push(line));
  }

  async step(line: string): Promise<StepResult> {
    this.#length = 0;
    this.#child.stdin.write(`${line}\n`);
    if (this.#failure === undefined) await new Promise<void>((resolve) => (this.#wake = resolve));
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
    const { pid } = this.#child;
    this.#child.stdout.destroy();
    this.#child.stderr.destroy();
    if (pid === undefined || this.#child.killed) return;
    try {
      if (hasGroups) process.kill(-pid, 'SIGKILL');
    } catch {
      // The group has ended already.
    }
    this.#child.kill('SIGKILL');
  }

  /** A line that is no JSON object is a print. */
  #onOutput(line: string): void {
    if (!this.hasAnswered && this.#lastOutput === '{' && /^\s*"(?:do|wakeAt|state)"\s*:/.test(line)) {
      this.#fail('answers-nonsense', 'spreads its answer over several lines, but an answer is one line of JSON');
    }
    this.#lastOutput = line;
    if (!/^\s*\{\s*["}]/.test(line)) this.prints.push(line);
    else if (this.#answer === undefined) {
      this.#answer = line;
      this.hasAnswered = true;
      this.#wake();
    } else this.#fail('answers-nonsense', `writes a second answer: ${oneLine(line)}`);
  }

  #readLines(stream: NodeJS.ReadableStream, onLine: (line: string) => void): void {
    let rest = '';
    const take = (line: string): void => (line.trim() === '' ? undefined : onLine(line.trimEnd()));
    stream.setEncoding('utf8');
    stream.on('end', () => take(rest));
    stream.on('data', (text: string) => {
      this.#length += text.length;
      if (this.#length > MAX_STEP_LENGTH) return this.#fail('program-floods', 'writes more than 16 MiB in one step');
      const lines = text.split('\n');
      lines[0] = rest + (lines[0] ?? '');
      rest = lines.pop() ?? '';
      for (const line of lines) take(line);
      if (this.prints.length > MAX_EFFECTS) {
        this.#fail('program-floods', `prints more than ${countOf(MAX_EFFECTS)} lines in one step`);
      }
    });
  }

  #fail(kind: ProgramError['kind'], message: string): void {
    if (this.#failure !== undefined) return;
    this.#failure = { kind, message };
    this.kill();
    this.#wake();
  }
}
