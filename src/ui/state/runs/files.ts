import { ClusterError } from '../../../play/control/cluster-error.ts';
import { fetchPageFile } from '../../../play/control/browser/kept-files.ts';
import { loadChunk } from '../../../play/control/load-chunk.ts';
import type { TimeUnit } from '../../../core/check/traces/trace.ts';
import type { PlaygroundActions, PlaygroundStore } from '../store.ts';

/**
 * Replays the run in a file, or shows the events in it. Rejects if the file has no format that the page knows; then everything stays as
 * it is. A run replaces the page's own cluster, and opens beside a real one.
 */
export async function openFile(
  store: PlaygroundStore,
  file: File,
  actions: PlaygroundActions,
  timeUnit?: TimeUnit,
): Promise<void> {
  const { clusters, notify, replaceRun } = actions;
  const { readOpenedFile } = await loadChunk(import('../../../play/control/files/open-file.ts'));
  const opened = await readOpenedFile(file, { timeUnit });
  if (store.getState().opened !== undefined) await (await loadChunk(import('./beside.ts'))).leaveBeside(store, actions);
  if ('recorded' in opened) {
    await clusters.showFile(opened.recorded);
    store.setState({ source: { file, timeUnit } });
    return;
  }
  const { run, remark } = opened.run;
  if (clusters.isAttached) {
    const { startBeside } = await loadChunk(import('./beside.ts'));
    const control = await actions.outOfSight(() => startBeside({ store, actions }, run, file.name));
    if (remark !== undefined) notify('info', remark);
    await control.play({ staysByHand: true });
    return;
  }
  await clusters.closeFile();
  await replaceRun(async (control) => {
    await control.load(run);
    if (remark !== undefined) notify('info', remark);
    await control.play({ staysByHand: true });
  }, run);
}

/** Traces of other implementations of Raft that the page offers. */
export const sampleTraces = [
  { name: 'A leader fails', path: 'samples/leader-fails.raft.ndjson' },
  { name: 'A bug: find the broken invariant', path: 'samples/lost-entry.raft.ndjson' },
] as const;

export async function openSample(store: PlaygroundStore, path: string, actions: PlaygroundActions): Promise<void> {
  const response = await fetchPageFile(path);
  if (!response.ok) throw new ClusterError('The server of this page does not have the sample.');
  await openFile(store, new File([await response.blob()], path.replace(/^.*\//, '')), actions);
}
