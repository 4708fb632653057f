import { setImmediate } from 'node:timers/promises';
import type { ExamEvent, Gap, Outcome } from '../../../src/exam/core/exam.ts';
import { examineMaelstrom, type MaelstromOptions } from '../../../src/exam/core/maelstrom/examine.ts';
import type { Host, HostedNode, NodeListener } from '../../../src/exam/core/maelstrom/host.ts';
import { maelstromChecks } from '../../../src/exam/core/maelstrom/scenarios.ts';
import { createRandom, nextUint32, type Random } from '../../../src/core/raft/random.ts';
import { startNode } from './kv-node.mjs';

export interface Subject {
  readonly traits?: readonly string[];
  readonly electionMs?: number;
  /** A node reads a line up to this much later, as on a busy machine. */
  readonly lagMs?: number;
  /** Changes the lines between a node and the exam. */
  readonly rewrite?: { readonly output: (line: string) => string; readonly input?: (line: string) => string };
  /** A node exits when it gets a line for which this returns the words of its fault. */
  readonly faultAt?: (line: string) => string | undefined;
  /** All clusters use the same disks. */
  readonly sharesDisks?: boolean;
}

/** Runs the node of kv-node.mjs on a virtual clock, so that an exam takes no real time and depends only on its seed. */
class VirtualHost implements Host {
  readonly maxClusters = 3;
  readonly canPause = true;
  running = 0;
  #nowMs = 0;
  readonly #timers: { readonly atMs: number; onEnd: (() => void) | undefined }[] = [];
  readonly #disks = new Map<string, string>();
  readonly #subject: Subject;
  readonly #random: Random;

  constructor(subject: Subject, seed: number) {
    this.#subject = subject;
    this.#random = createRandom(seed);
  }

  nowMs(): number {
    return this.#nowMs;
  }

  setTimer(afterMs: number, onEnd: () => void): () => void {
    const timer = { atMs: this.#nowMs + afterMs, onEnd: onEnd as (() => void) | undefined };
    this.#timers.splice(this.#timers.findIndex(({ atMs }) => atMs <= timer.atMs) >>> 0, 0, timer);
    return () => (timer.onEnd = undefined);
  }

  start(name: string, listener: NodeListener): HostedNode {
    const { traits = [], electionMs = 300, lagMs = 0, rewrite, faultAt, sharesDisks } = this.#subject;
    const disk = sharesDisks === true ? name.slice(-2) : name;
    const random = (): number => nextUint32(this.#random) / 2 ** 32;
    const inbox: string[] = [];
    let [isAlive, deferred] = [true, undefined as (() => void)[] | undefined];
    const run = (work: () => void): void => void (isAlive && (deferred?.push(work) ?? work()));
    const setTimer = (ms: number, onEnd: () => void): (() => void) => {
      let isCancelled = false;
      this.setTimer(ms, () => run(() => (isCancelled ? undefined : onEnd())));
      return () => (isCancelled = true);
    };
    const write = (line: string): void => listener.onOutput(rewrite?.output(line) ?? line);
    const ports = {
      write,
      setTimer,
      random,
      load: () => this.#disks.get(disk),
      save: (text: string) => void this.#disks.set(disk, text),
    };
    const take = startNode(ports, traits, electionMs);
    this.running += 1;
    return {
      write: (line) => {
        const fault = faultAt?.(line);
        if (fault !== undefined) return void setTimer(0, () => listener.onEnd(fault));
        inbox.push(rewrite?.input?.(line) ?? line);
        setTimer(random() * lagMs, () => take(inbox.shift() ?? ''));
      },
      setPaused: (isPaused) => {
        for (const work of deferred ?? []) setTimer(0, work);
        deferred = isPaused ? [] : undefined;
      },
      kill: () => {
        this.running -= Number(isAlive);
        isAlive = false;
      },
    };
  }

  async runUntil(done: Promise<void>): Promise<void> {
    const state = { isDone: false };
    const ended = done.finally(() => (state.isDone = true));
    while (!state.isDone) {
      const timer = this.#timers.pop();
      this.#nowMs = timer?.atMs ?? this.#nowMs;
      timer?.onEnd?.();
      if (timer === undefined || timer.onEnd !== undefined) await setImmediate();
    }
    await ended;
  }
}

export interface Examined {
  readonly outcomes: Readonly<Record<string, Outcome>>;
  readonly refusal: string | undefined;
  readonly gap: Gap | undefined;
  readonly elapsedMs: number;
  /** The nodes that were not killed. */
  readonly running: number;
}

export async function examineVirtually(subject: Subject, options: Partial<MaelstromOptions> = {}): Promise<Examined> {
  const host = new VirtualHost(subject, options.seed ?? 1);
  const events: ExamEvent[] = [];
  const checks = maelstromChecks.map(({ id }) => id);
  const all = { seed: 1, mapping: {}, checks, randomRuns: 2, budgetMs: 180_000, canRestart: false, ...options };
  await host.runUntil(examineMaelstrom(host, all, (event) => events.push(event)));
  return {
    outcomes: Object.fromEntries(
      events.flatMap((event) => (event.type === 'result' ? [[event.id, event.outcome]] : [])),
    ),
    refusal: events.find((event) => event.type === 'refused')?.message,
    gap: events.find((event) => event.type === 'surveyed')?.gap,
    elapsedMs: host.nowMs(),
    running: host.running,
  };
}
