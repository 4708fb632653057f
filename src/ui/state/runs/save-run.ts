import { formatRun } from '../../../core/run-input/run-file.ts';
import { download } from '../../widgets/download.ts';
import type { PlaygroundActions, PlaygroundStore } from '../store.ts';
import { nameRunFiles, readGivenName } from './given-name.ts';
import { readSharedRun } from './shared-run.ts';

/** Saves the run shown as a file that the page replays. Resolves to the name of the file. */
export async function saveRun(
  store: PlaygroundStore,
  actions: PlaygroundActions,
  reading = readSharedRun(store.getState()),
): Promise<string> {
  const [run, givenName] = await Promise.all([reading, readGivenName(store, actions)]);
  const name = `${nameRunFiles(run.seed, givenName)}.run.json`;
  download(name, 'application/json', [formatRun(run)]);
  return name;
}
