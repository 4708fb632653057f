import { PLAYED_FILE_HEADERS, PLAYED_FILE_PATH } from '../../adapter/protocol/played-file.ts';
import { decodeText, NOT_TEXT } from '../../core/base/decode-text.ts';
import { ClusterError } from '../../play/control/cluster-error.ts';
import { loadChunk } from '../../play/control/load-chunk.ts';
import type { ReadRun } from '../../core/run-input/run-file.ts';
import { openLogs } from '../state/places.ts';
import type { WiredPlayground } from '../state/playground.ts';
import { openFile } from '../state/runs/files.ts';
import { startBeside } from '../state/runs/beside.ts';
import { loadFileOpener, loadStoryOpener } from './registry.ts';

/** Shows the file of the `whitewater play FILE` that serves this page. A run opens beside the page's own cluster, and `play` starts it. */
export async function openPlayedFile(
  page: WiredPlayground,
  secret: string,
  play: (read: ReadRun) => Promise<void>,
): Promise<void> {
  const { store, actions } = page;
  const { file, kind } = await fetchFile(secret);
  const openStory = async (story: File): Promise<void> => (await loadStoryOpener()).openStoryFile(page, story);
  if (kind === 'story') return openStory(file);
  if (kind === 'trace') return openFile(store, file, actions);
  if (kind === 'typed-logs') {
    const text = decodeText(new Uint8Array(await file.arrayBuffer()));
    if (text === undefined) throw new ClusterError(`${file.name} ${NOT_TEXT}.`);
    openLogs(text);
    return;
  }
  if (kind !== 'run') return (await loadFileOpener()).openDropped(store, actions, [file], openStory);
  const opened = await (await loadChunk(import('../../play/control/files/open-file.ts'))).readOpenedFile(file);
  if (!('run' in opened)) throw new ClusterError(`${file.name} is not a run.`);
  return actions.outOfSight(async () => {
    await startBeside(page, opened.run.run, file.name);
    await play(opened.run);
  });
}

async function fetchFile(secret: string): Promise<{ readonly file: File; readonly kind: string }> {
  const headers = { authorization: `Bearer ${secret}` };
  const response = await fetch(PLAYED_FILE_PATH, { headers }).catch(() => undefined);
  const kind = response?.headers.get(PLAYED_FILE_HEADERS.kind) ?? undefined;
  if (response === undefined || kind === undefined) {
    throw new ClusterError(
      'This address has no file. Run whitewater play FILE again, and open the address that it prints.',
    );
  }
  const name = decodeURIComponent(response.headers.get(PLAYED_FILE_HEADERS.name) ?? '');
  return { file: new File([await response.arrayBuffer()], name), kind };
}
