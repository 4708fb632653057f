import type { Run } from '../../../core/timeline/run/run.ts';
import type { Playground } from '../../state/store.ts';

// The cluster runs on behind the dialog, and its timeline grows in place. So every format is cut off at the clock of the opening.

/**
 * Returns the playground as the dialog shows it. Its clock is at least at the last event, which a real cluster can report ahead of it.
 * The live picture of a real cluster is a little behind. Its export ends at the present, so that it has each write that was acknowledged.
 */
export function captureOpening(playground: Playground): Playground {
  const { clock, liveTimeline } = playground;
  const presentUs = clock.nowUs + (followsRealTime(clock) ? Math.round(clock.real?.behindUs ?? 0) : 0);
  return { ...playground, clock: { ...clock, nowUs: Math.max(presentUs, liveTimeline.view.atUs) } };
}

/** Resolves when the timeline has the events up to the clock of that playground. */
export async function awaitOpening({ control, clock }: Pick<Playground, 'control' | 'clock'>): Promise<void> {
  // The status of a real cluster waits until its view has reached the present.
  if (followsRealTime(clock)) await control.status();
}

function followsRealTime({ real, playing, speed, breakpoints = [] }: Playground['clock']): boolean {
  return real !== undefined && playing && speed === 1 && breakpoints.length === 0;
}

/** Returns the run up to the clock of that playground. */
export async function readRunAtOpening({ control, clock }: Pick<Playground, 'control' | 'clock'>): Promise<Run> {
  const run = await control.run();
  const untilUs = clock.nowUs;
  if (run.untilUs <= untilUs) return run;
  return { ...run, untilUs, actions: run.actions.filter(({ atUs }) => atUs <= untilUs) };
}
