import type { View } from './view.ts';

/** This many requests within this virtual time, in microseconds, are more than a person can follow. */
const MANY_REQUESTS = 10;
const WINDOW_US = 400_000;

/** True while a script sends requests so fast that single ones are not worth showing. */
export function isFlooded({ requests, atUs }: View): boolean {
  return requests.size >= MANY_REQUESTS && atUs - (requests.get(-MANY_REQUESTS)?.submittedUs ?? 0) < WINDOW_US;
}

/** True under a steady load or a flood of requests. The views then draw less, and less often. */
export function isBusy(view: View): boolean {
  return view.world.load !== undefined || isFlooded(view);
}
