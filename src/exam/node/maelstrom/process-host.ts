import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Host, HostedNode, NodeListener } from '../../core/maelstrom/host.ts';
import { MAX_STEP_LENGTH } from '../../core/program/protocol.ts';
import { type LineListener, LineProcess } from '../line-process.ts';

/** Stands in a command for a folder that only one node has. */
const DATA = '{data}';

const MAX_CLUSTERS = 8;
const MAX_PRINTS = 40;

/** Runs the nodes of a command as processes, on the real clock. */
export class ProcessHost implements Host {
  /** Nodes mostly wait, so a core serves more than one cluster. */
  readonly maxClusters = Math.min(MAX_CLUSTERS, availableParallelism() + 1);
  readonly canPause = process.platform !== 'win32';
  readonly #command: readonly string[];
  readonly #processes = new Set<LineProcess>();
  /** The last killed process of each disk, which may still be ending. */
  readonly #ending = new Map<string, LineProcess>();
  readonly #timers = new Set<NodeJS.Timeout>();
  #folder: string | undefined;
  #isClosed = false;

  constructor(command: readonly string[]) {
    this.#command = command;
  }

  nowMs(): number {
    return performance.now();
  }

  setTimer(afterMs: number, onEnd: () => void): () => void {
    if (this.#isClosed) return () => undefined;
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      onEnd();
    }, afterMs);
    this.#timers.add(timer);
    return () => {
      this.#timers.delete(timer);
      clearTimeout(timer);
    };
  }

  start(disk: string, listener: NodeListener): HostedNode {
    if (this.#isClosed) return { write: () => undefined, setPaused: () => undefined, kill: () => undefined };
    this.#ending.get(disk)?.kill();
    const prints: string[] = [];
    let lineLength = 0;
    const kill = (): void => {
      if (!this.#processes.delete(child)) return;
      this.#ending.set(disk, child);
      // Waiting would hold up the messages of all other nodes.
      child.killInBackground();
    };
    const end = (fault: string): void => {
      if (this.#processes.has(child)) listener.onEnd(fault);
      kill();
    };
    const take = (line: string, onLine: (line: string) => void): void => {
      lineLength = 0;
      if (this.#processes.has(child)) onLine(line);
    };
    const command = this.#command.map((word) =>
      word.includes(DATA) ? word.split(DATA).join(this.#folderOf(disk)) : word,
    );
    const lines: LineListener = {
      onOutput: (line) => take(line, listener.onOutput),
      onPrint: (line) => {
        if (prints.push(line) > MAX_PRINTS) prints.shift();
        take(line, listener.onPrint);
      },
      admits: (length) => {
        lineLength += length;
        if (lineLength > MAX_STEP_LENGTH) end('writes more than 16 MiB without a line break');
        return lineLength <= MAX_STEP_LENGTH;
      },
      onEnd: end,
      lastPrints: () => prints,
    };
    const child = new LineProcess(command, lines, 'whitewater test --maelstrom');
    this.#processes.add(child);
    return {
      write: (line) => child.write(line),
      setPaused: (isPaused) => child.signal(isPaused ? 'SIGSTOP' : 'SIGCONT'),
      kill,
    };
  }

  /** Ends all processes and timers, and deletes the data folders. An exam that still runs never continues. */
  close(): void {
    this.#isClosed = true;
    for (const timer of this.#timers) clearTimeout(timer);
    for (const child of [...this.#processes, ...this.#ending.values()]) child.kill();
    this.#processes.clear();
    // A process that is just ending can still write there.
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }

  #folderOf(disk: string): string {
    this.#folder ??= mkdtempSync(join(tmpdir(), 'whitewater-exam-'));
    const folder = join(this.#folder, disk);
    mkdirSync(folder, { recursive: true });
    return folder;
  }
}
