declare global {
  /** `hold` stops `performance.now()` until `release`. `setAhead` moves the time of day. */
  var deviceClock: { hold: () => void; release: () => void; setAhead: (ms: number) => void };
}

/** Runs in a page before its own scripts. A later call replaces the offset of an earlier one. */
export function installClock(firstAheadMs: number): void {
  const originMs = Reflect.get(Performance.prototype, 'timeOrigin', performance) + firstAheadMs;
  Object.defineProperty(performance, 'timeOrigin', { configurable: true, value: originMs });
  if (Object.hasOwn(globalThis, 'deviceClock')) return deviceClock.setAhead(firstAheadMs);
  const [readMonotonic, readWall] = [performance.now.bind(performance), Date.now.bind(Date)];
  let [lostMs, aheadMs] = [0, firstAheadMs];
  let heldMs: number | undefined;
  performance.now = () => (heldMs ?? readMonotonic()) - lostMs;
  Date.now = () => readWall() + aheadMs;
  globalThis.Date = new Proxy(Date, {
    construct: (real, given, target) =>
      Reflect.construct(real, given.length > 0 ? given : [real.now()], target) as Date,
  });
  globalThis.deviceClock = {
    hold: () => {
      heldMs = readMonotonic();
    },
    release: () => {
      lostMs += heldMs === undefined ? 0 : readMonotonic() - heldMs;
      heldMs = undefined;
    },
    setAhead: (ms) => {
      aheadMs = ms;
    },
  };
}
