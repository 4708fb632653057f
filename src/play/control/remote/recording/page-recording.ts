import { describeRoom, describeStorageFailure } from '../../browser/storage-words.ts';
import type { ClusterUpdate } from '../../cluster-update.ts';
import type { NodeId } from '../../../../core/raft/types.ts';
import type { ClusterIntroduction, RemoteNodes } from '../remote-nodes.ts';
import type { TimelineFeed } from './timeline-feed.ts';
import { deleteExpired } from './expiry.ts';
import { HAS_HOLE } from './holes.ts';
import { formatIdentity, isSameIdentity } from './recording-identity.ts';
import type { RecordingStore } from './recording-store.ts';
import { type ContinuedRecording, Recordings, withinLimit } from './recordings.ts';
import type { Recorder } from './recorder.ts';

const ADVICE = 'save it with Share and export';
const DAMAGED = 'A new timeline starts. Runs has an earlier one, but that is damaged.';

/** The last recorder of this page. The page attaches anew before it gives up the cluster that it shows, which can be the same one. */
const lastRecorders = new WeakMap<RecordingStore, Recorder>();

interface PageRecordingOptions {
  /** Left out outside a browser. */
  readonly store: RecordingStore | undefined;
  readonly token: string | undefined;
  readonly isHosted: boolean;
  /** The page's clock, microseconds since 1970. */
  readonly nowUs: () => number;
  readonly tell: (notice: ClusterUpdate) => void;
}

/** Decides which recording a page writes, and tells the person what the browser does not keep. No failure of the storage gets out of it. */
export class PageRecording {
  readonly #options: PageRecordingOptions;
  /** Undefined if the page stores nothing. */
  #recordings: Recordings | undefined;
  /** The recorder of the attachment that this one replaces. It has released its recording. */
  #suspended: { readonly recorder: Recorder; readonly recordings: Recordings } | undefined;

  constructor(options: PageRecordingOptions) {
    const { store, token, isHosted } = options;
    this.#options = options;
    this.#recordings =
      store && token !== undefined && token !== '' ? new Recordings(store, token, isHosted) : undefined;
  }

  /** Resolves to the recording that goes on, if there is one. */
  async find(nodes: RemoteNodes, introduction: ClusterIntroduction): Promise<ContinuedRecording | undefined> {
    const { store, nowUs, tell } = this.#options;
    if (store === undefined) return undefined;
    // Runs reports a storage that fails.
    deleteExpired(store).catch(() => undefined);
    if (this.#recordings === undefined) {
      const message = `Without a token, the browser does not store this timeline. Before a reload, ${ADVICE}.`;
      tell({ type: 'notice', level: 'info', message });
      return undefined;
    }
    try {
      const identity = this.#identify(nodes, introduction);
      const last = lastRecorders.get(store);
      if (last?.identity !== undefined && isSameIdentity(last.identity, identity)) {
        this.#suspended = { recorder: last, recordings: this.#recordings };
        await withinLimit(last.suspend());
      }
      const found = await this.#recordings.find(identity, nowUs);
      if (found.type === 'damaged') this.#tellProblem(DAMAGED);
      if (found.type === 'ended') tell({ type: 'notice', level: 'info', message: describeEnded(found.savedMs) });
      if (found.type === 'continued' && found.restored.hasHole) this.#tellProblem(HAS_HOLE);
      return found.type === 'continued' ? found : undefined;
    } catch (error) {
      this.#recordings = undefined;
      const effect = `So this page continues no earlier timeline, and does not store this one. Before a reload, ${ADVICE}.`;
      this.#tellProblem(`${describeStorageFailure(error)} ${effect}`);
      return undefined;
    }
  }

  /** `introduction` is the nodes' own, without the configuration of a continued timeline. */
  start(
    { recorder, continued }: TimelineFeed,
    nodes: RemoteNodes,
    introduction: ClusterIntroduction,
    deviceNames: Readonly<Record<NodeId, string>> | undefined,
  ): void {
    void this.#suspended?.recorder.close();
    this.#suspended = undefined;
    if (this.#recordings === undefined) return void recorder.close();
    const { store, nowUs } = this.#options;
    if (store !== undefined) lastRecorders.set(store, recorder);
    const identify = (): string => this.#identify(nodes, introduction);
    const claiming =
      continued === undefined
        ? this.#recordings.begin(identify(), introduction.config, nodes.startedUs)
        : Promise.resolve(continued.claimed);
    recorder.start(claiming, {
      nowUs: () => nowUs() - nodes.startedUs,
      findCompleteUs: () => nodes.findCompleteUs(),
      isWaking: () => nodes.isWaking,
      describe: () => ({ identity: identify(), deviceNames, nodeCount: nodes.world?.nodes.length ?? 0 }),
      onLoss: () =>
        this.#tellProblem(`The browser has deleted what it had stored of this timeline. Before a reload, ${ADVICE}.`),
      onEnd: (reason, error) =>
        this.#tellProblem(`${reason} A reload loses the timeline from here on, so ${ADVICE}.${describeRoom(error)}`),
    });
  }

  /** Call it in place of {@link start} if the attachment has failed. The cluster that the page still shows is then recorded again. */
  abandon({ recorder, continued }: TimelineFeed): void {
    void recorder.close();
    continued?.claimed.release();
    const suspended = this.#suspended;
    void suspended?.recorder.resume((id, attachments) => suspended.recordings.reclaim(id, attachments));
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
