import { loadChunk } from '../../../play/control/load-chunk.ts';
import type { ListedRecording, RecordingList } from '../../../play/control/remote/recording/recording-list.ts';
import type { PlaygroundContextValue } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { nameRecording } from './entry-facts.ts';

const idsOfControls = new WeakMap<object, string>();
/** A long recording takes seconds to read, and the person can choose another one meanwhile. */
let lastChoice = 0;

/** The id of the recording on the screen, if it shows one. */
export function findShownRecording({ control }: Playground): string | undefined {
  return idsOfControls.get(control);
}

/** Shows a recording beside the page's cluster, as a timeline file. Resolves to false if the person has chosen another one meanwhile. */
export async function showRecording(
  { store, actions }: Pick<PlaygroundContextValue, 'store' | 'actions'>,
  list: RecordingList,
  recording: ListedRecording,
): Promise<boolean> {
  lastChoice += 1;
  const choice = lastChoice;
  const control = await list.open(recording.id, nameRecording(recording));
  if (choice !== lastChoice) return false;
  idsOfControls.set(control, recording.id);
  if (store.getState().opened !== undefined) {
    await (await loadChunk(import('../../state/runs/beside.ts'))).leaveBeside(store, actions);
  }
  await actions.clusters.showFile(control);
  return actions.whenShown(async () => store.getState().control === control);
}
