import { rmSync } from 'node:fs';
import { constants } from 'node:os';
import type { Terminal } from './terminal.ts';

const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Runs work that writes to `draft`. If a signal ends the process meanwhile, deletes that and prints the message. */
export async function withDraft<T>(
  terminal: Terminal,
  draft: string,
  message: string,
  run: () => Promise<T>,
): Promise<T> {
  const onSignal = (signal: NodeJS.Signals): void => {
    rmSync(draft, { recursive: true, force: true });
    terminal.note(`${message}\n`);
    process.exit(128 + constants.signals[signal]);
  };
  for (const signal of stopSignals) process.once(signal, onSignal);
  try {
    return await run();
  } finally {
    for (const signal of stopSignals) process.off(signal, onSignal);
  }
}

let deferral: NodeJS.Immediate | undefined;

/** Lets the synchronous code that follows finish. A signal that arrives meanwhile has its usual effect afterwards. */
export function deferStopSignals(): void {
  for (const signal of stopSignals) {
    if (!process.listeners(signal).includes(raiseAgain)) process.prependListener(signal, raiseAgain);
  }
  clearImmediate(deferral);
  // The event loop looks for signals between these two turns.
  deferral = setImmediate(() => {
    deferral = setImmediate(() => {
      for (const signal of stopSignals) process.off(signal, raiseAgain);
    });
  });
}

function raiseAgain(signal: NodeJS.Signals): void {
  process.off(signal, raiseAgain);
  // Windows cannot send SIGHUP.
  if (process.listenerCount(signal) === 0) process.kill(process.pid, process.platform === 'win32' ? 'SIGTERM' : signal);
}

/** npm forwards a signal that the whole process group has received, so one Ctrl-C arrives twice within this time. */
const REPEATED_SIGNAL_MS = 500;

/**
 * Listens for Ctrl-C, SIGTERM and SIGHUP. At the first signal or when `stop` is called, `stopped` resolves and `signal` aborts. A second
 * signal after {@link REPEATED_SIGNAL_MS} ends the process at once, with exit code 130 for Ctrl-C, after it has called `beforeExit`.
 */
export function onStopSignal(beforeExit?: (name: NodeJS.Signals) => void): {
  readonly stopped: Promise<void>;
  readonly signal: AbortSignal;
  readonly stop: () => void;
} {
  const controller = new AbortController();
  const { signal } = controller;
  const stopped = new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
  const stop = (): void => controller.abort();
  // The listeners stay, because a signal without a listener ends the process.
  for (const name of stopSignals) {
    let firstMs: number | undefined;
    process.on(name, () => {
      firstMs ??= performance.now();
      if (performance.now() - firstMs < REPEATED_SIGNAL_MS) return stop();
      beforeExit?.(name);
      process.exit(128 + constants.signals[name]);
    });
  }
  return { stopped, signal, stop };
}
