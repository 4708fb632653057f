import { errorMessage } from '../../core/base/errors.ts';
import { ClusterError } from '../../play/control/cluster-error.ts';
import { loadChunk } from '../../play/control/load-chunk.ts';
import { digestActions } from '../../play/control/run/run-digest.ts';
import { decodeLink, type LinkedRun, STORY_PREFIX } from '../../play/control/run/run-link.ts';
import { createWorkerCluster } from '../../play/control/workers/worker-cluster.ts';
import { InvariantWatcher, loadChallengeOpener, loadStoryOpener } from './registry.ts';
import { type LinkView, type StartPage, toRunView } from '../state/tab-view.ts';
import type { WiredPlayground } from '../state/playground.ts';
import { SHARED } from '../state/runs/run-titles.ts';
import { showBeside } from '../state/runs/beside.ts';
import { showLinked } from '../state/runs/links.ts';
import { dropLink, keepLink } from '../state/runs/keep-link.ts';
import { findWatchStarts } from '../state/runs/watch-starts.ts';
import { sharedLinkStore } from '../state/shared-link.ts';
import { replaceAddress } from '../widgets/browser-history.ts';
import { PLAYED_FILE_PREFIX } from '../../adapter/protocol/played-file.ts';

/** `#rule=figure-8` shows the harm of a broken rule. */
const RULE_PREFIX = '#rule=';

/** Opens the run in the page's address, if there is one, beside the page's own cluster. Rejects if the run cannot be read. */
export async function openLink(page: WiredPlayground): Promise<void> {
  const { hash } = location;
  if (hash.startsWith(`#${STORY_PREFIX}`)) await openLinkedStory(page);
  else if (hash.startsWith(PLAYED_FILE_PREFIX)) {
    replaceAddress(location.pathname + location.search);
    const { openPlayedFile } = await loadChunk(import('./open-played-file.ts'));
    await openPlayedFile(page, hash.slice(PLAYED_FILE_PREFIX.length), (read) => playLinked(page, read));
  } else if (hash.startsWith(RULE_PREFIX)) {
    replaceAddress(location.pathname + location.search);
    await (await loadChunk(import('../state/runs/show-harm.ts'))).showHarm(page, hash.slice(RULE_PREFIX.length));
  } else if (hash !== sharedLinkStore.getState()?.hash) await openLinkedRun(page, { hash });
}

/** Opens the run of a link. Rejects if it cannot be read. `page` is the playground, or starts it. */
export async function openLinkedRun(
  page: WiredPlayground | StartPage<WiredPlayground>,
  { hash, savedId }: Pick<LinkView, 'hash' | 'savedId'>,
): Promise<void> {
  const linked = decodeLink(hash);
  if (linked === undefined) return;
  // A challenge has a view of its own.
  const isKept = !('error' in linked) && linked.challenge === undefined;
  if (isKept) sharedLinkStore.setState({ hash, ...findWatchStarts(linked.run) }, true);
  else dropLink(hash);
  if ('error' in linked) throw new ClusterError(linked.error);
  const original = digestActions(linked.run);
  const link: LinkView = { type: 'link', hash, title: linked.name ?? SHARED, original, savedId, isFromLink: true };
  const view = isKept ? link : toRunView(link);
  const playground = typeof page === 'function' ? page(createWorkerCluster(linked.run), view) : page;
  await playground.actions.outOfSight(async () => {
    if (typeof page !== 'function') await showBeside(page, linked.run, view);
    if (isKept) keepLink(playground, playground.store.getState().control, link);
    await playLinked(playground, linked);
  });
  const shown = playground.store.getState();
  const isPlayed = sharedLinkStore.getState()?.hash === hash && shown.clock.nowUs >= linked.run.untilUs;
  if (!isPlayed || linked.name !== undefined) return;
  const { findReportTitle } = await loadChunk(import('../state/runs/report-title.ts'));
  const found = await findReportTitle(shown);
  sharedLinkStore.setState((shared) => (shared?.hash === hash ? { ...shared, title: found } : shared), true);
}

async function playLinked(playground: WiredPlayground, linked: LinkedRun): Promise<void> {
  const { store, actions } = playground;
  await store.getState().control.status();
  // The checks start with the first event. If they cannot load, a notice says so and the run is played all the same.
  await InvariantWatcher.load().catch(() => undefined);
  if (linked.challenge !== undefined) {
    try {
      await (await loadChallengeOpener()).continueChallenge(playground, linked.challenge, linked.run);
      return;
    } catch (error) {
      actions.notify('problem', `The link opens without its challenge. ${errorMessage(error)}`);
    }
  }
  await showLinked(playground, linked);
}

async function openLinkedStory(page: WiredPlayground): Promise<void> {
  const { hash } = location;
  replaceAddress(location.pathname + location.search);
  await (await loadStoryOpener()).openStoryLink(page, hash);
}
