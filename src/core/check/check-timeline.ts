import type { Checked } from '../timeline/export/excerpt.ts';
import type { Timeline } from '../timeline/timeline.ts';
import { invariantCatalog, invariantNames } from './invariants/invariant-catalog.ts';
import { tellSkips } from './invariants/skip-words.ts';
import { createClientChecker, RunChecker, type RunOrigin } from './run-checker.ts';

/** Checks a whole timeline for its report, in steps. Violations are marked in the outline of the timeline. */
export function* checkTimeline(timeline: Timeline, origin: RunOrigin): Generator<undefined, Checked, void> {
  const checker = new RunChecker(timeline, timeline.config, origin, { continues: true });
  const provenLength = checker.judgesClients && timeline.first === 0 ? yield* proveLinearizable(timeline) : undefined;
  for (;;) {
    // Without time to spend, it checks one slice of events.
    checker.advance(0, () => 0);
    // The checker's verdict is `linearizable` until a search says otherwise, so the proven part needs none. Beyond it, each
    // search forgets the requests that no longer matter, and stays short.
    if (checker.report.events > (provenLength ?? 0)) checker.judge();
    if (!checker.isBehind) break;
    yield undefined;
  }
  const { from, ended, unwatched, verdict } = checker.report;
  const skipped = checker.names.flatMap((name) => {
    const skips = checker.skipsOf(name);
    if (skips.length === 0) return [];
    const fromUs = Math.min(...skips.map((skip) => skip.fromUs));
    return [{ fromUs, description: tellSkips(skips, invariantCatalog[name].title) }];
  });
  return {
    invariants: checker.names.length,
    areAll: checker.names.length === invariantNames.length && from === 0 && origin.file?.isPartial !== true,
    skipped,
    isLinearizable:
      checker.judgesClients && from === 0 && ended > 0 && unwatched === 0 && verdict.type === 'linearizable',
  };
}

/** The number of events between two pauses. */
const STEP_EVENTS = 4_096;

/**
 * Returns the number of events whose history is proven linearizable. Undefined if a search fails or reaches a limit.
 *
 * A key is never quiescent under a steady load, or after a write with an unknown outcome. A search after each slice then repeats the
 * whole history of that key, in quadratic time. Here the next search waits until the remembered history has doubled. Each prefix of a
 * linearizable history is linearizable, so the searches in between would find nothing. If the proof fails, they are all made, because
 * a short history can show a violation that a long one hides behind the limits.
 */
function* proveLinearizable(timeline: Timeline): Generator<undefined, number | undefined, void> {
  const clients = createClientChecker(timeline.config);
  const { length } = timeline;
  let dueSize = 0;
  for (let from = 0; from < length; from += STEP_EVENTS) {
    if (timeline.first > from) return undefined;
    const to = Math.min(length, from + STEP_EVENTS);
    for (const event of timeline.slice(from, to)) clients.see(event);
    if (to === length || clients.history.size >= dueSize) {
      if (clients.history.missed > 0 || clients.verdict().type !== 'linearizable') return undefined;
      dueSize = 2 * clients.history.size;
    }
    yield undefined;
  }
  return length;
}
