import { describeRoom, describeStorageFailure } from '../../browser/storage-words.ts';
import type { ClusterUpdate } from '../../cluster-update.ts';
import type { NodeId } from '../../../../core/raft/types.ts';
import type { ClusterIntroduction, RemoteNodes } from '../remote-nodes.ts';
import type { TimelineFeed } from './timeline-feed.ts';
import { deleteExpired } from './expiry.ts';
import { HAS_HOLE } from './holes.ts';
import { formatIdentity, isSameIdentity } from './recording-identity.ts';
import type { RecordingStore } from './recording-store.ts';
import { type ContinuedRecording, RecordingOpener } from './recording-opener.ts';
import type { RecordingWriter } from './recording-writer.ts';
import { waitFor } from '../../browser/wait.ts';

const ADVICE = 'save it with Share and export';
const WHILE_FULL = `The page stores this timeline again when there is room. Until then, a reload or a closed tab can lose a part of it, so ${ADVICE}.`;
const HAS_ROOM = 'The browser’s storage has room again.';
const NOT_CONTINUED =
  'A new timeline starts, because the browser’s storage is too full to continue the earlier one. If this tab has kept its end, the page stores that when there is room.';
const DAMAGED = 'A new timeline starts. Runs has an earlier one, but that is damaged.';

/** The last writer of this page. The page attaches anew before it gives up the cluster that it shows, which can be the same one. */
const lastWriters = new WeakMap<RecordingStore, RecordingWriter>();

interface CoordinatorOptions {
  /** Left out outside a browser. */
  readonly store: RecordingStore | undefined;
  readonly token: string | undefined;
  readonly isHosted: boolean;
  /** The page's clock, microseconds since 1970. */
  readonly nowUs: () => number;
  readonly tell: (notice: ClusterUpdate) => void;
  readonly onSlowStorage?: (() => void) | undefined;
}

/**
 * Records one attachment of a page. A {@link RecordingOpener} chooses and claims the recording, and a {@link RecordingWriter} adds the
 * events to it. Both use the {@link RecordingStore}. A failure of the storage becomes a notice to the person, and is never thrown.
 */
export class RecordingCoordinator {
  readonly #options: CoordinatorOptions;
  /** Undefined if the page stores nothing. */
  #opener: RecordingOpener | undefined;
  /** The writer of the attachment that this one replaces. It has released its recording. */
  #suspended: RecordingWriter | undefined;

  constructor(options: CoordinatorOptions) {
    const { store, token, isHosted } = options;
    this.#options = options;
    this.#opener =
      store && token !== undefined && token !== '' ? new RecordingOpener(store, token, isHosted) : undefined;
  }

  /** Resolves to the recording that goes on, if there is one. */
  async find(nodes: RemoteNodes, introduction: ClusterIntroduction): Promise<ContinuedRecording | undefined> {
    const { store, nowUs, tell } = this.#options;
    if (store === undefined) return undefined;
    // Runs reports a storage that fails.
    deleteExpired(store).catch(() => undefined);
    if (this.#opener === undefined) {
      const message = `Without a token, the browser does not store this timeline. Before a reload, ${ADVICE}.`;
      tell({ type: 'notice', level: 'info', message });
      return undefined;
    }
    try {
      const identity = this.#identify(nodes, introduction);
      const last = lastWriters.get(store);
      if (last?.identity !== undefined && isSameIdentity(last.identity, identity)) {
        this.#suspended = last;
        await waitFor(last.suspend());
      }
      const found = await this.#opener.find(identity, nowUs, this.#options.onSlowStorage);
      if (found.type === 'damaged') this.#tellProblem(DAMAGED);
      if (found.type === 'full') this.#tellProblem(NOT_CONTINUED);
      if (found.type === 'ended') tell({ type: 'notice', level: 'info', message: describeEnded(found.savedMs) });
      if (found.type === 'continued' && found.restored.hasHole) this.#tellProblem(HAS_HOLE);
      return found.type === 'continued' ? found : undefined;
    } catch (error) {
      this.#opener = undefined;
      const effect = `So this page continues no earlier timeline, and does not store this one. Before a reload, ${ADVICE}.`;
      this.#tellProblem(`${describeStorageFailure(error)} ${effect}`);
      return undefined;
    }
  }

  /** `introduction` is the nodes' own, without the configuration of a continued timeline. */
  start(
    { writer, continued }: TimelineFeed,
    nodes: RemoteNodes,
    introduction: ClusterIntroduction,
    deviceNames: Readonly<Record<NodeId, string>> | undefined,
  ): void {
    void this.#suspended?.close();
    this.#suspended = undefined;
    const { store, nowUs, tell } = this.#options;
    const opener = this.#opener;
    if (store === undefined || opener === undefined) return void writer.close();
    lastWriters.set(store, writer);
    const identify = (): string => this.#identify(nodes, introduction);
    writer.start(continued?.claimed ?? opener.begin(identify(), introduction.config, nodes.startedUs), {
      nowUs: () => nowUs() - nodes.startedUs,
      findCompleteUs: () => nodes.findCompleteUs(),
      isWaking: () => nodes.isWaking,
      describe: () => ({ identity: identify(), deviceNames, nodeCount: nodes.world?.nodes.length ?? 0 }),
      requestReports: () => {
        for (const node of nodes.world?.nodes ?? []) nodes.send(node, { type: 'report-state' });
      },
      onLoss: () =>
        this.#tellProblem(`The browser has deleted what it had stored of this timeline. Before a reload, ${ADVICE}.`),
      onFull: (error) => this.#tellProblem(`${describeStorageFailure(error)} ${WHILE_FULL}${describeRoom(error)}`),
      onRoom: (isWhole) => {
        if (isWhole) tell({ type: 'notice', level: 'info', message: `${HAS_ROOM} The page has stored what waited.` });
        else this.#tellProblem(`${HAS_ROOM} A part of the time without room is a blind spot in the stored timeline.`);
      },
      onEnd: (reason) => this.#tellProblem(`${reason} A reload loses the timeline from here on, so ${ADVICE}.`),
    });
  }

  /** Call it in place of {@link start} if the attachment has failed. The cluster that the page still shows is then recorded again. */
  abandon({ writer, continued }: TimelineFeed): void {
    void writer.close();
    continued?.claimed.release();
    void this.#suspended?.resume();
  }

  /** The invitation tells a hosted cluster from all others, and its id comes only with its nodes. */
  #identify({ clusterId }: RemoteNodes, introduction: ClusterIntroduction): string {
    return formatIdentity(introduction, this.#options.isHosted ? undefined : clusterId);
  }

  #tellProblem(message: string): void {
    this.#options.tell({ type: 'notice', level: 'problem', message });
  }
}

function describeEnded(savedMs: number): string {
  // The date is part of an English sentence.
  const ended = new Date(savedMs).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
  return `A new timeline starts. Runs has the earlier one, which ended on ${ended}.`;
}
