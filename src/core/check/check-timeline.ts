import type { Checked } from '../timeline/export/excerpt.ts';
import type { Timeline } from '../timeline/timeline.ts';
import { invariantNames } from './invariants/invariant-catalog.ts';
import { RunChecker, type RunOrigin } from './run-checker.ts';

/** Checks a whole timeline for its report, in steps. Violations are marked in the outline of the timeline. */
export function* checkTimeline(timeline: Timeline, origin: RunOrigin): Generator<undefined, Checked, void> {
  const checker = new RunChecker(timeline, timeline.config, origin, { continues: true });
  for (;;) {
    // Without time to spend, it checks one slice of events.
    checker.advance(0, () => 0);
    // One search at the end could freeze a page. Each search forgets the requests that no longer matter.
    checker.judge();
    if (!checker.isBehind) break;
    yield undefined;
  }
  const { from, ended, verdict } = checker.report;
  return {
    invariants: checker.names.length,
    areAll: checker.names.length === invariantNames.length && from === 0,
    isLinearizable: checker.judgesClients && from === 0 && ended > 0 && verdict.type === 'linearizable',
  };
}
