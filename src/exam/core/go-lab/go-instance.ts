import { isRecord } from '../../../core/base/guards.ts';
import { createRandom, nextUint32 } from '../../../core/raft/random.ts';
import { createFileSystem, type FileListener } from './go-file-system.ts';
import type { LabFacts } from './lab-facts.ts';

/** A Go program for `GOOS=js`, as its host has compiled it. */
export interface GoRuntime {
  /** Evaluates Go's own wasm_exec.js with these names in scope, in place of the real globals. */
  readonly evaluate: (scope: Readonly<Record<string, unknown>>) => void;
  readonly instantiate: (imports: unknown) => unknown;
  readonly decode: (bytes: Uint8Array) => string;
  readonly facts: LabFacts;
}

/**
 * Go gets all time, timers and randomness through these imports of the module `gojs`. They are internals of Go.
 * Its wasm_exec.js answers them with `performance`, `Date`, `setTimeout`, `clearTimeout` and `crypto`, which {@link GoInstance} replaces.
 */
export const runtimeImports = [
  'runtime.nanotime1',
  'runtime.walltime',
  'runtime.scheduleTimeoutEvent',
  'runtime.clearTimeoutEvent',
  'runtime.getRandomData',
] as const;

/** The names that {@link GoRuntime.evaluate} gets. */
export const scopeNames = [
  'globalThis',
  'fs',
  'crypto',
  'performance',
  'Date',
  'setTimeout',
  'clearTimeout',
  'console',
];

export interface GoListener extends Pick<FileListener, 'onUnavailable'> {
  /** A call of `bridge.Do`. */
  readonly onOutput: (kind: string, places: string, value: string) => void;
  /** Text for standard output, standard error or a file. */
  readonly onWrite: (text: string) => void;
}

/** Each reading of the clock is this much later than the last, because programs rely on that: `time.Since(start) > timeout`. */
const READING_MS = 0.000_2;
/** 1 January 2025. */
const WALL_MS = 1_735_689_600_000;

/** One start of a Go program, with a virtual clock and seeded randomness. It runs only during a call, until all goroutines block. */
export class GoInstance {
  nowMs = 0;
  exitCode: number | undefined;
  readonly #timers = new Map<number, { readonly dueMs: number; readonly run: () => void }>();
  readonly #global: Record<string, unknown>;
  #readings = 0;
  #lastTimer = 0;

  constructor(runtime: GoRuntime, seed: number, nowMs: number, { onOutput, onWrite, onUnavailable }: GoListener) {
    this.nowMs = nowMs;
    const random = createRandom(seed);
    // Programs seed their generators with the time, so no two nodes may have the same.
    const originMs = WALL_MS + nextUint32(random) / 64;
    const now = (): number => this.nowMs + (this.#readings += 1) * READING_MS;
    const shared = {
      fs: createFileSystem(runtime.facts, { onWrite: (bytes) => onWrite(runtime.decode(bytes)), onUnavailable }),
      crypto: { getRandomValues: (bytes: Uint8Array) => bytes.set(bytes.map(() => nextUint32(random))) },
      performance: { now },
      Date: class {
        static now = (): number => 1_000;
        getTime = (): number => originMs + now();
        getTimezoneOffset = (): number => 0;
      },
    };
    this.#global = {
      ...shared,
      Object,
      Array,
      Uint8Array,
      TextEncoder: true,
      TextDecoder: true,
      whitewaterOutput: (text: string) => {
        const [kind = '', places = ''] = text.split('\t', 2);
        onOutput(kind, places, text.slice(kind.length + places.length + 2));
      },
    };
    runtime.evaluate({
      ...shared,
      globalThis: this.#global,
      console: { log: onWrite, warn: () => undefined },
      setTimeout: (run: () => void, delayMs: number): number => {
        this.#timers.set((this.#lastTimer += 1), { dueMs: this.nowMs + delayMs, run });
        return this.#lastTimer;
      },
      clearTimeout: (timer: number) => this.#timers.delete(timer),
    });
    const { Go, process } = this.#global;
    if (isRecord(process)) Object.assign(process, { cwd: () => runtime.facts.folder });
    const go: unknown = typeof Go === 'function' ? Reflect.construct(Go, []) : undefined;
    if (!isRecord(go) || typeof go['run'] !== 'function') throw new TypeError('wasm_exec.js defines no class Go.');
    Object.assign(go, { env: { HOME: '/tmp' }, exit: (code: number) => (this.exitCode = code) });
    // It runs until the first block before it returns its promise. After an error there, `call` finds no function.
    Promise.resolve(Reflect.apply(go['run'], go, [runtime.instantiate(go['importObject'])])).catch(() => undefined);
  }

  /** The time at which the next goroutine wakes, or Infinity. */
  get wakeAtMs(): number {
    return Math.min(...[...this.#timers.values()].map(({ dueMs }) => dueMs));
  }

  wake(): void {
    for (const [timer, { dueMs, run }] of this.#timers) {
      if (dueMs <= this.nowMs && this.exitCode === undefined && this.#timers.delete(timer)) run();
    }
  }

  /** Passes an input to the package `service`. */
  call(...args: readonly (string | number | boolean)[]): void {
    if (this.exitCode !== undefined) return;
    const input = this.#global['whitewaterInput'];
    if (typeof input !== 'function') throw new TypeError('The initialisation of its packages does not end.');
    Reflect.apply(input, undefined, args);
  }
}
