import { runOfSample } from '../../../lab/experiments.ts';
import type { LabCase, LabSample } from '../../../lab/lab-case.ts';
import { loadChunk } from '../../../play/control/load-chunk.ts';
import type { PlaygroundContextValue } from '../../state/hooks.ts';
import { openPlace } from '../../state/places.ts';

/** The title of a run of the lab in Play. */
export const LAB_RUN = 'Run from Lab';

/** Plays the run of a sample beside the page's own cluster, which is only paused. */
export async function watchSample(
  page: Pick<PlaygroundContextValue, 'store' | 'actions'>,
  one: LabCase,
  sample: LabSample,
): Promise<void> {
  const run = runOfSample(one, sample);
  if (run === undefined) return;
  const { actions } = page;
  const { startBeside } = await loadChunk(import('../../state/runs/beside.ts'));
  const crashedUs = sample.type === 'failover' ? sample.failover?.crashedUs : undefined;
  openPlace('play');
  await actions.whenShown(() =>
    actions.outOfSight(async () => {
      const control = await startBeside(page, run, LAB_RUN);
      // The first election and the preparation of the logs would take longer to watch than the crash.
      if (crashedUs !== undefined) await control.advanceTo(Math.max(0, crashedUs / 1_000 - 1));
      await control.play();
    }),
  );
}
