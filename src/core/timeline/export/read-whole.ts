import { Timeline } from '../timeline.ts';

/**
 * Returns a timeline with the archived events before those that are held, in steps. Events that arrive meanwhile are left out.
 *
 * Its indexes count no heartbeat that the archive lacks. So an index of the live timeline means nothing in it: find events by their time.
 * It is not packed, because an export holds all its events at once.
 */
export function* readWhole(live: Timeline): Generator<undefined, Timeline, void> {
  const held = live.copyHeld();
  const { start } = live.archive;
  if (held.first === start.index) return held;
  const thinnedUntilUs = Math.max(held.viewAfter(held.first - 1).atUs, held.thinnedUntilUs ?? 0);
  const whole = new Timeline(live.config, { maxEvents: Number.MAX_SAFE_INTEGER, start, thinnedUntilUs });
  // The checks of the result cannot find these again.
  for (const violation of live.outline.violations) {
    if (violation.index < start.index) whole.outline.addViolation(violation);
  }
  for (const batch of live.archive.read()) {
    whole.append(batch.map(({ timed }) => timed));
    yield undefined;
  }
  for (const events of held.unpack()) {
    whole.append(events);
    yield undefined;
  }
  return whole;
}
