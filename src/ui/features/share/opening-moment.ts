import type { Run } from '../../../core/timeline/run/run.ts';
import type { Playground } from '../../state/store.ts';

// The cluster runs on behind the dialog, and its timeline grows in place. So every format is cut off at the clock of the opening.

/** Returns the playground as the dialog shows it. Its clock is at least at the last event, which a real cluster can report ahead of it. */
export function captureOpening(playground: Playground): Playground {
  const { clock, liveTimeline } = playground;
  return { ...playground, clock: { ...clock, nowUs: Math.max(clock.nowUs, liveTimeline.view.atUs) } };
}

/** Returns the run up to the clock of that playground. */
export async function readRunAtOpening({ control, clock }: Pick<Playground, 'control' | 'clock'>): Promise<Run> {
  const run = await control.run();
  const untilUs = clock.nowUs;
  if (run.untilUs <= untilUs) return run;
  return { ...run, untilUs, actions: run.actions.filter(({ atUs }) => atUs <= untilUs) };
}
