import { act as actInReact } from 'react';

let running = 0;

/** React expects `act` only while one runs. Between two steps of a test the screen changes by itself: timers expire, and lazy parts arrive. */
function countRunning(change: 1 | -1): void {
  running += change;
  Object.assign(globalThis, { IS_REACT_ACT_ENVIRONMENT: running > 0 });
}

/** Runs work that changes the screen, and waits until React has drawn the change. */
export async function act<Result>(work: () => Result | Promise<Result>): Promise<Result> {
  countRunning(1);
  try {
    return await actInReact(async () => work());
  } finally {
    countRunning(-1);
  }
}

/** Like {@link act}, but no timer or promise runs meanwhile. */
export function actAtOnce(work: () => void): void {
  countRunning(1);
  try {
    actInReact(work);
  } finally {
    countRunning(-1);
  }
}
