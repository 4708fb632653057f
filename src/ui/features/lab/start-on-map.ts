import { mapConfig } from '../../../lab/map-config.ts';
import { RUN_VERSION, type Run } from '../../../core/run/run.ts';
import { loadChunk } from '../../../play/control/load-chunk.ts';
import { DEFAULT_SEED } from '../../../play/control/workers/worker-cluster.ts';
import type { PlaygroundContextValue } from '../../state/hooks.ts';
import { openPlace, placeInAddress } from '../../state/places.ts';
import type { LabChoice } from './lab-address.ts';
import { takeMapRegions } from './lab-memory.ts';

type Page = Pick<PlaygroundContextValue, 'store' | 'actions'>;

export function openMap({ store, actions }: Page): void {
  store.setState({ stageChoice: undefined });
  actions.show('latency');
}

/** Starts the measured cluster beside the page's own one, which is only paused. */
export async function startOnMap(page: Page, { name, settings }: LabChoice): Promise<void> {
  const { regions } = settings;
  if (regions === undefined) return;
  const config = mapConfig(name, regions, settings);
  const run: Run = {
    format: 'whitewater-run',
    version: RUN_VERSION,
    seed: DEFAULT_SEED,
    config,
    actions: [],
    untilUs: 0,
  };
  const { actions } = page;
  const { startBeside } = await loadChunk(import('../../state/runs/beside.ts'));
  // These regions are no new choice on the map.
  takeMapRegions('beside', regions);
  openPlace('play');
  await actions.whenShown(() =>
    actions.outOfSight(async () => {
      const control = await startBeside(page, run, 'Cluster from Lab');
      await control.play();
    }),
  );
  // A person can have gone back meanwhile.
  if (placeInAddress() === 'play') openMap(page);
}
