import { MACHINE_PATH } from '../../../adapter/protocol/hosted/machine-protocol.ts';

/** The time limit is counted in ticks, because a slow page would otherwise give up before it has read the answer. */
const TICK_MS = 250;
const MAX_TICKS = 10;
/** A hidden tab may get only one tick a minute. */
const MAX_WAIT_MS = 15_000;

/** Resolves to whether a parent process answers at `host:port`. A failed request, unlike a failed WebSocket, delays no later one. */
export function probeParent(address: string): Promise<boolean> {
  const controller = new AbortController();
  const untilMs = performance.now() + MAX_WAIT_MS;
  let ticks = 0;
  const ticker = setInterval(() => {
    ticks += 1;
    if (ticks >= MAX_TICKS || performance.now() >= untilMs) controller.abort();
  }, TICK_MS);
  // A redirect could lead to an address that the page must not dial.
  const options = {
    method: 'HEAD',
    redirect: 'error',
    cache: 'no-store',
    signal: controller.signal,
  } as const;
  return fetch(`http://${address}${MACHINE_PATH}`, options)
    .then(
      () => true,
      () => false,
    )
    .finally(() => clearInterval(ticker));
}
