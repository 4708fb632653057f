import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { extname } from 'node:path';
import { errorMessage } from '../../core/base/errors.ts';
import { oneLine } from '../../core/base/text.ts';
import { codeOf } from '../../adapter/server/system/system-errors.ts';
import { killTree, killTreeSync, spawnOnWindows } from './windows-processes.ts';

const isWindows = process.platform === 'win32';

/** How long the last prints of a process that has exited can take. A child of its own can keep the pipes open for ever. */
const DRAIN_MS = 200;

const interpreters: Readonly<Record<string, string>> = {
  // On Windows, python3 is often only a link to the Microsoft Store.
  '.py': isWindows ? 'python' : 'python3',
  '.rb': 'ruby',
  '.go': 'go run',
  '.java': 'java',
  '.sh': 'sh',
  '.js': 'node',
  '.mjs': 'node',
  '.cjs': 'node',
};

function describeSpawnError(file: string, error: unknown, usage: string): string {
  const code = codeOf(error);
  const isMissing = code === 'ENOENT' || code === 'ENOTDIR';
  const isNoProgram = code === 'EACCES' || code === 'ENOEXEC' || code === 'EFTYPE';
  if (!isMissing && !isNoProgram) return errorMessage(error);
  if (!existsSync(file) && interpreters[extname(file)] === undefined) {
    return isMissing ? `there is no command ${file}` : errorMessage(error);
  }
  const isFolder = existsSync(file) && statSync(file).isDirectory();
  const command = isFolder ? 'COMMAND' : `${interpreters[extname(file)] ?? 'COMMAND'} ${file}`;
  return `${file} is ${isFolder ? 'a folder' : 'no command'}; name the command that runs your node, as in "${usage} -- ${command}"`;
}

export interface LineListener {
  readonly onOutput: (line: string) => void;
  readonly onPrint: (line: string) => void;
  /** Gets the length of each piece that the process writes, before its lines. Returns false if that is too much. */
  readonly admits: (length: number) => boolean;
  /** `fault` continues "it …". It can be called more than once. */
  readonly onEnd: (fault: string) => void;
  /** The last prints, among which one may say why the process has ended. */
  readonly lastPrints: () => readonly string[];
}

/** A process of an examined command, which reads and writes lines. */
export class LineProcess {
  /** Undefined if the system has refused the command at once. */
  readonly #child: ChildProcessWithoutNullStreams | undefined;
  #isClosed = false;

  /** `usage` begins the command line that is suggested if the command cannot be started. */
  constructor([file = '', ...args]: readonly string[], listener: LineListener, usage = 'whitewater test') {
    const fail = (error: unknown): void =>
      listener.onEnd(`cannot be started, because ${describeSpawnError(file, error, usage)}`);
    try {
      // Its own group, so that the children of a wrapper such as `go run` end with it. Windows has no groups.
      this.#child = isWindows ? spawnOnWindows(file, args) : spawn(file, args, { detached: true });
    } catch (error) {
      // Node.js throws some errors of a start, and emits the others later.
      process.nextTick(fail, error);
      return;
    }
    this.#child.on('error', fail);
    this.#child.stdin.on('error', () => undefined);
    const ended = (code: number | null, signal: string | null): void => {
      const prints = listener.lastPrints();
      const fault =
        prints.find((line) => /^(?:panic|fatal)|^\S*(?:Error|Exception)\b|panicked/.test(line)) ?? prints.at(-1);
      const words = fault === undefined ? '' : ` after it prints "${oneLine(fault)}"`;
      listener.onEnd(`${signal === null ? `exits with code ${code}` : `is ended by ${signal}`}${words}`);
    };
    this.#child.on('close', ended).on('exit', (code, signal) => setTimeout(ended, DRAIN_MS, code, signal).unref());
    readLines(this.#child.stdout, listener.admits, listener.onOutput);
    readLines(this.#child.stderr, listener.admits, listener.onPrint);
  }

  write(line: string): void {
    this.#child?.stdin.write(`${line}\n`);
  }

  /** Signals the process and its children. It does nothing on Windows. */
  signal(name: NodeJS.Signals): void {
    if (this.#child?.pid === undefined || this.#child.killed) return;
    try {
      if (!isWindows) process.kill(-this.#child.pid, name);
    } catch {
      // The group has ended already.
    }
  }

  /** Ends the process and its children. */
  kill(): void {
    if (this.#treeRoot !== undefined) killTreeSync(this.#treeRoot);
    this.#close();
  }

  /** Like {@link kill}, but does not wait for the program that does it on Windows. Lines can still arrive meanwhile. */
  killInBackground(): void {
    if (this.#treeRoot === undefined) this.#close();
    else killTree(this.#treeRoot, () => this.#close());
  }

  /** The id of the process while it runs on Windows. Afterwards another program can have that id. */
  get #treeRoot(): number | undefined {
    const child = this.#child;
    return isWindows && child?.exitCode === null && !child.killed ? child.pid : undefined;
  }

  #close(): void {
    if (this.#child === undefined || this.#isClosed) return;
    this.#isClosed = true;
    this.#child.stdin.destroy();
    this.#child.stdout.destroy();
    this.#child.stderr.destroy();
    if (this.#child.pid === undefined || this.#child.killed) return;
    this.signal('SIGKILL');
    this.#child.kill('SIGKILL');
  }
}

function readLines(
  stream: NodeJS.ReadableStream,
  admits: LineListener['admits'],
  onLine: (line: string) => void,
): void {
  let rest = '';
  const take = (line: string): void => (line.trim() === '' ? undefined : onLine(line.trimEnd()));
  stream.setEncoding('utf8');
  stream.on('end', () => take(rest));
  stream.on('data', (text: string) => {
    if (!admits(text.length)) return;
    const lines = text.split('\n');
    lines[0] = rest + (lines[0] ?? '');
    rest = lines.pop() ?? '';
    for (const line of lines) take(line);
  });
}
