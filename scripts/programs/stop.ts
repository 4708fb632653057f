const callbacks: Set<() => unknown> = new Set();
let stopping = false;

/** How long the callbacks may take, milliseconds. */
const timeoutMs = 3000;

/** Registers a callback that runs when this process gets a signal to stop. The process waits for its promise. */
export function onStop(callback: () => unknown): void {
  callbacks.add(callback);
}

/** Returns whether this process is stopping. Errors after that are expected. */
export function isStopping(): boolean {
  return stopping;
}

/** Ends the work that a stop has interrupted, so that it reports no failure. */
export class StoppedError extends Error {}

async function stop(code: number) {
  if (stopping) return;
  stopping = true;
  process.on('uncaughtException', (error) => {
    if (!(error instanceof StoppedError)) throw error;
  });
  setTimeout(() => process.exit(code), timeoutMs);
  await Promise.allSettled([...callbacks].map((callback) => callback()));
  process.exit(code);
}

process.on('SIGINT', () => void stop(130));
process.on('SIGTERM', () => void stop(143));
process.on('SIGHUP', () => void stop(129));

// If npm gets the signal, it only stops the shell that started this process. The process notices that by its new parent.
if (process.env['npm_lifecycle_event'] !== undefined) {
  const parent = process.ppid;
  setInterval(() => {
    if (process.ppid !== parent) void stop(143);
  }, 500).unref();
}
