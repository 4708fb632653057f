import { ClusterError } from '../../../play/control/cluster-error.ts';
import { areRaftTraces, detectStory, hasOwnReader, joinTraces } from '../../../play/control/files/open-file.ts';
import { explainFiles } from './explain-files.ts';
import type { DroppedFile } from '../../../inspect/report/evidence-job.ts';
import type { Explained } from '../../../inspect/report/explain.ts';
import { servedAddress } from '../../../play/control/remote/served-page.ts';
import { openPlayAfter } from '../../state/places.ts';
import { openFile } from '../../state/runs/files.ts';
import type { PlaygroundActions, PlaygroundStore } from '../../state/store.ts';
import { addDrop } from './drops.ts';
import { isBlank, isExample, setDrops } from './pastes.ts';
import { noPastes, reportStore, startReading } from './report-store.ts';
import { webStorage } from '../../../play/control/browser/stored-names.ts';

/** Draws the chosen Raft group on the stage. The title names it if there are several. */
export async function drawGroup(
  store: PlaygroundStore,
  actions: PlaygroundActions,
  groups: Explained['groups'],
): Promise<void> {
  const group = groups[reportStore.getState().group] ?? groups[0];
  if (group === undefined) return;
  const title = 'The logs and disks of the servers';
  const name = groups.length > 1 ? `${title}: Raft group ${group.name}` : title;
  await openFile(store, new File([group.trace], name), actions);
  store.setState({ reported: name });
}

/** A report of `whitewater open --follow`, and the name of the Raft group to draw first. */
interface FollowedReport {
  readonly version: number;
  readonly report: Explained;
  readonly group?: string;
}

/** Shows each report of the `whitewater open --follow` that serves this page. Rejects with a {@link ClusterError} when that ends. */
export async function followReports(store: PlaygroundStore, actions: PlaygroundActions): Promise<void> {
  const token = webStorage.token(servedAddress()).read() ?? '';
  for (let version = 0; ;) {
    const response = await fetch(`report?after=${version}`, { headers: { authorization: `Bearer ${token}` } }).catch(
      () => {
        throw new ClusterError('whitewater open has ended. The page keeps its last report.');
      },
    );
    if (response.status === 401) throw new ClusterError('Open the address that whitewater open has printed.');
    if (response.status !== 200) continue;
    const isFirst = version === 0;
    const newer = (await response.json()) as FollowedReport;
    version = newer.version;
    // A Raft group keeps its name, but not its place.
    const { explained, group: place } = reportStore.getState();
    const chosen = explained?.groups[place]?.name ?? newer.group;
    const group = Math.max(
      0,
      newer.report.groups.findIndex(({ name }) => name === chosen),
    );
    reportStore.setState({ explained: newer.report, group });
    const { clock, cursor } = store.getState();
    // A person who looks at an earlier moment, or at another cluster, stays there.
    const isAtEnd = clock.file !== undefined && cursor === undefined;
    if (isFirst || isAtEnd) await drawGroup(store, actions, newer.report.groups);
    if (isFirst) actions.show('inspect');
  }
}

/**
 * Opens what a person drops on the page: a run, a story, the traces of one cluster, or logs and data folders of servers. Rejects if the page knows
 * none of them.
 */
export async function openDropped(
  store: PlaygroundStore,
  actions: PlaygroundActions,
  entries: readonly (FileSystemEntry | File)[],
  openStory: (file: File) => Promise<void>,
): Promise<void> {
  const files: DroppedFile[] = [];
  for (const entry of entries) await collect(entry, files);
  const [first] = files;
  if (first === undefined) throw new ClusterError('There is no file in this folder.');
  const openInPlay = (file: File): Promise<void> => openPlayAfter(openFile(store, file, actions));
  const story = files.length === 1 ? await detectStory(first.file) : 'no';
  if (story === 'yes') return openStory(first.file);
  if (files.length === 1 && (await hasOwnReader(first.file))) return openInPlay(first.file);
  const all = files.map(({ file }) => file);
  const joined = (await areRaftTraces(all)) ? await joinTraces(all) : undefined;
  if (joined !== undefined) return openInPlay(joined);
  // Logs of servers come in any number and mix. Anything else is a single file, whose reader says best what is wrong with it.
  let explained: Explained | undefined;
  const signal = startReading();
  const showProgress = (share: number): void => {
    const isFirst = reportStore.getState().share === undefined;
    reportStore.setState({ share });
    if (isFirst) actions.show('inspect');
  };
  try {
    explained = await explainFiles(files, showProgress, signal);
  } finally {
    if (!signal.aborted) reportStore.setState({ share: undefined });
  }
  if (signal.aborted) return;
  if (explained !== undefined) {
    // The new files were read alone, because earlier logs would make a run or a story pass for a log.
    const { pastes, drops } = reportStore.getState();
    const isFirst = drops.length === 0 && pastes.every((paste) => isBlank(paste) || isExample(paste));
    if (isFirst) reportStore.setState({ explained, group: 0, drops: addDrop([], files), ...noPastes });
    else setDrops(addDrop(drops, files));
    actions.show('inspect');
    return;
  }
  if (story === 'maybe') return openStory(first.file);
  const single = files.length === 1 ? first.file : await joinTraces(all);
  if (single !== undefined) return openInPlay(single);
  const unknown = `None of these ${files.length} files is a log or a data file of a known system, and not all are Raft traces.`;
  throw new ClusterError(`${unknown} Open other files one at a time.`);
}

async function collect(entry: FileSystemEntry | File, files: DroppedFile[]): Promise<void> {
  if (entry instanceof File) files.push({ path: entry.webkitRelativePath || entry.name, file: entry });
  else if (isFile(entry)) {
    const file = await new Promise<File>((resolve, reject) => entry.file(resolve, reject));
    files.push({ path: entry.fullPath.replace(/^\//, ''), file });
  } else if (isFolder(entry)) {
    const reader = entry.createReader();
    for (;;) {
      // A browser returns the entries of a folder in several parts.
      const part = await new Promise<readonly FileSystemEntry[]>((resolve, reject) =>
        reader.readEntries(resolve, reject),
      );
      if (part.length === 0) return;
      for (const child of part) await collect(child, files);
    }
  }
}

const isFile = (entry: FileSystemEntry): entry is FileSystemFileEntry => entry.isFile;
const isFolder = (entry: FileSystemEntry): entry is FileSystemDirectoryEntry => entry.isDirectory;
