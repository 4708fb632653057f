import { describeStorageFailure } from '../../browser/storage-words.ts';
import type { ClusterUpdate } from '../../cluster-update.ts';
import type { ClusterIntroduction, RemoteNodes } from '../remote-nodes.ts';
import type { TimelineFeed } from './timeline-feed.ts';
import { deleteExpired, type RecordingStore } from './recording-store.ts';
import { type ContinuedRecording, type FoundRecording, Recordings, withinLimit } from './recordings.ts';
import type { Recorder } from './recorder.ts';

const ADVICE = 'save it with Share and export';
const DAMAGED = 'A new timeline starts. This browser has an earlier one, but that is damaged.';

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

  constructor(options: PageRecordingOptions) {
    const { store, token } = options;
    this.#options = options;
    this.#recordings = store && token !== undefined && token !== '' ? new Recordings(store, token) : undefined;
  }

  /** Resolves to the recording that goes on, if there is one. One that has ended is offered a little later. */
  async find(nodes: RemoteNodes, introduction: ClusterIntroduction): Promise<ContinuedRecording | undefined> {
    const { store, nowUs, tell } = this.#options;
    if (store === undefined) return undefined;
    if (this.#recordings === undefined) {
      const message = `Without a token, the browser does not store this timeline. Before a reload, ${ADVICE}.`;
      tell({ type: 'notice', level: 'info', message });
      deleteExpired(store).catch(() => undefined);
      return undefined;
    }
    try {
      const identity = this.#identify(nodes, introduction);
      const last = lastRecorders.get(store);
      if (last?.identity === identity) await withinLimit(last.close());
      const found = await this.#recordings.find(identity, nowUs());
      if (found.type === 'damaged') this.#tellProblem(DAMAGED);
      if (found.type === 'ended') void this.#offer(found);
      return found.type === 'continued' ? found : undefined;
    } catch (error) {
      this.#recordings = undefined;
      const effect = `So this page continues no earlier timeline, and does not store this one. Before a reload, ${ADVICE}.`;
      this.#tellProblem(`${describeStorageFailure(error)} ${effect}`);
      return undefined;
    }
  }

  start({ recorder, continued }: TimelineFeed, nodes: RemoteNodes, introduction: ClusterIntroduction): void {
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
      identify,
      onEnd: (reason) => this.#tellProblem(`${reason} A reload loses the timeline from here on, so ${ADVICE}.`),
    });
  }

  /** The invitation tells a hosted cluster from all others, and its id comes only with its nodes. */
  #identify({ clusterId }: RemoteNodes, { cluster, config }: ClusterIntroduction): string {
    return JSON.stringify([cluster, this.#options.isHosted ? undefined : clusterId, { ...config, nodes: undefined }]);
  }

  async #offer({ savedMs, load }: Extract<FoundRecording, { readonly type: 'ended' }>): Promise<void> {
    const ended = new Date(savedMs).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'short' });
    const message = `A new timeline starts. This browser has an earlier one, which ended on ${ended}.`;
    try {
      const formerTimeline = await load();
      if (formerTimeline === undefined) this.#tellProblem(DAMAGED);
      else this.#options.tell({ type: 'notice', level: 'problem', message, formerTimeline });
    } catch (error) {
      this.#tellProblem(`An earlier timeline could not be read. ${describeStorageFailure(error)}`);
    }
  }

  #tellProblem(message: string): void {
    this.#options.tell({ type: 'notice', level: 'problem', message });
  }
}
