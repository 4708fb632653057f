import { isRecord } from '../../../base/guards.ts';
import { createRandom, nextUint32 } from '../../../raft/random.ts';

/** A Go program for `GOOS=js`, as its host has compiled it. */
export interface GoRuntime {
  /** Evaluates Go's own wasm_exec.js with these names in scope, in place of the real globals. */
  readonly evaluate: (scope: Readonly<Record<string, unknown>>) => void;
  readonly instantiate: (imports: unknown) => unknown;
  readonly decode: (bytes: Uint8Array) => string;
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

export interface GoListener {
  /** A call of `bridge.Do`. */
  readonly onOutput: (kind: string, value: string) => void;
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

  constructor(runtime: GoRuntime, seed: number, nowMs: number, { onOutput, onWrite }: GoListener) {
    this.nowMs = nowMs;
    const random = createRandom(seed);
    // Programs seed their generators with the time, so no two nodes may have the same.
    const originMs = WALL_MS + nextUint32(random) / 64;
    const now = (): number => this.nowMs + (this.#readings += 1) * READING_MS;
    const shared = {
      fs: createFileSystem((bytes) => onWrite(runtime.decode(bytes))),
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
      whitewaterOutput: onOutput,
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
    const { Go } = this.#global;
    const go: unknown = typeof Go === 'function' ? Reflect.construct(Go, []) : undefined;
    if (!isRecord(go) || typeof go['run'] !== 'function') throw new TypeError('wasm_exec.js defines no class Go.');
    Object.assign(go, { exit: (code: number) => (this.exitCode = code) });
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

type Callback = (error: unknown, result?: unknown) => void;

const O_WRITE = 1;

/** No file can be read. Whatever is written to one is a print, so a program can keep its own log file. */
function createFileSystem(write: (bytes: Uint8Array) => void): object {
  const missing = Object.assign(new Error('The exam has no files.'), { code: 'ENOENT' });
  const answer =
    (error: unknown, result?: unknown) =>
    (...args: readonly unknown[]): void => {
      const callback = args.at(-1);
      if (typeof callback === 'function') Reflect.apply(callback, undefined, [error, result]);
    };
  const numbers = 'dev ino mode nlink uid gid rdev size blksize blocks atimeMs mtimeMs ctimeMs'.split(' ');
  const status = { ...Object.fromEntries(numbers.map((name) => [name, 0])), isDirectory: () => false };
  return {
    constants: { O_WRONLY: O_WRITE, O_RDWR: O_WRITE, O_CREAT: 0, O_TRUNC: 0, O_APPEND: 0, O_EXCL: 0, O_DIRECTORY: 0 },
    writeSync: (_file: number, bytes: Uint8Array) => write(bytes),
    write: (_file: number, bytes: Uint8Array, ...rest: readonly unknown[]) => {
      write(bytes);
      answer(null, bytes.length)(...rest);
    },
    open: (_path: string, flags: number, _mode: number, done: Callback) =>
      flags === O_WRITE ? done(null, 3) : done(missing),
    fstat: answer(null, status),
    ...Object.fromEntries(['close', 'fsync', 'mkdir', 'ftruncate'].map((name) => [name, answer(null)])),
    ...Object.fromEntries(
      ['stat', 'lstat', 'read', 'readdir', 'unlink', 'rmdir', 'rename'].map((name) => [name, answer(missing)]),
    ),
  };
}
