import { AsyncLocalStorage } from 'node:async_hooks';
import { vi } from 'vitest';

/** A page or a process. Its timers and messages wait while it is frozen, and end with it. */
export class Device {
  isFrozen = false;
  hasEnded = false;
  readonly #backlog: (() => void)[] = [];

  /** The timers that the work sets belong to this device, also those of its promises. */
  run<Result>(work: () => Result): Result {
    return current.run(this, work);
  }

  /** Does the work when the device runs. */
  deliver(work: () => void): void {
    if (this.hasEnded) return;
    if (this.isFrozen || this.#backlog.length > 0) this.#backlog.push(work);
    else this.run(work);
  }

  thaw(): void {
    this.isFrozen = false;
    for (const work of this.#backlog.splice(0)) if (!this.hasEnded) this.run(work);
  }
}

const current = new AsyncLocalStorage<Device>();

/** Returns a function that sets a timer of no device. Call it after `vi.useFakeTimers`. */
export function giveTimersToDevices(): (work: () => void, delayMs: number) => void {
  const real = { setTimeout, setInterval, clearTimeout };
  const cleared = new WeakSet();
  const start = (set: typeof setInterval) => (work: () => void, delayMs?: number) => {
    const device = current.getStore();
    let isDue = false;
    const fire = (): void => {
      isDue = false;
      if (!cleared.has(timer)) work();
    };
    const timer = set(() => {
      if (device === undefined) return work();
      if (device.hasEnded) return real.clearTimeout(timer);
      // An interval fires once for all the time that its device was frozen.
      if (isDue) return;
      isDue = true;
      device.deliver(fire);
    }, delayMs);
    return timer;
  };
  const clear = (timer: ReturnType<typeof setTimeout> | undefined): void => {
    if (timer !== undefined) cleared.add(timer);
    real.clearTimeout(timer);
  };
  vi.stubGlobal('setTimeout', start(real.setTimeout));
  vi.stubGlobal('setInterval', start(real.setInterval));
  vi.stubGlobal('clearTimeout', clear);
  vi.stubGlobal('clearInterval', clear);
  return (work, delayMs) => void real.setTimeout(work, delayMs);
}
