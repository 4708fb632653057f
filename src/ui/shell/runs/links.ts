import { decodeLink, encodeLink, type LinkedRun, MAX_LINK_LENGTH, type Shown } from '../../../cluster/run/run-link.ts';
import type { WiredPlayground } from '../playground.ts';
import type { Playground, PlaygroundActions, PlaygroundStore } from '../store.ts';
import { recall, remember } from '../../widgets/memory.ts';
import { hasOwnActions } from '../../../cluster/run/run-name.ts';
import { commonPart } from '../../../timeline/branch.ts';
import type { Run } from '../../../timeline/run.ts';
import { presentRunOf, savedRunsOf, UNNAMED } from './saved-runs.ts';
import type { ClusterControl } from '../../../cluster/cluster-control.ts';
import { createWorkerCluster } from '../../../cluster/workers/worker-cluster.ts';
import type { PlaygroundContextValue } from '../hooks.ts';
import { countOf, secondsOf } from '../../../timeline/words.ts';
import { htmlOfFrame, parseFrameParts } from '../embed-parts.ts';
import { saveRun } from './files.ts';

/** Plays the run that the page has just opened to the moment of the link, or from its start if the link has none. */
export async function showLinked(
  { store, actions }: Pick<WiredPlayground, 'store' | 'actions'>,
  { run, remark, moment, panels, maximized }: LinkedRun,
): Promise<void> {
  const { control } = store.getState();
  store.setState({ maximized, ...(panels !== undefined && { panels }) });
  if (remark !== undefined) actions.notify('info', remark);
  if (moment === undefined) {
    await control.play();
    return;
  }
  const isShown = (): boolean => store.getState().control === control;
  // A violation of an invariant pauses a run, once.
  for (let attempt = 0; attempt < 2 && isShown(); attempt += 1) {
    try {
      if ((await control.status()).clock.nowUs < run.untilUs) await control.advanceTo(run.untilUs / 1_000);
    } catch (error) {
      // Another link may have replaced the run meanwhile.
      if (isShown()) throw error;
    }
  }
  const timeline = presentRunOf(control)?.timeline;
  if (timeline === undefined || moment.atUs >= run.untilUs) return;
  const cursor = timeline.indexAt(moment.atUs) - (moment.back ?? 0);
  await waitFor(store, (now) => !isShown() || now.liveTimeline === timeline);
  if (!isShown()) return;
  if (cursor < timeline.first) actions.playback.goTo(moment.atUs);
  else if (cursor < timeline.length - 1) actions.rewind(cursor);
}

/** Resolves when the store fulfils the condition. It changes with the next frame, which a hidden page gets when it is shown. */
function waitFor(store: PlaygroundStore, holds: (playground: Playground) => boolean): Promise<void> {
  return new Promise((resolve) => {
    const check = (): boolean => {
      if (!holds(store.getState())) return false;
      resolve();
      return true;
    };
    if (check()) return;
    const unsubscribe = store.subscribe(() => {
      if (check()) unsubscribe();
    });
  });
}

/** Shows the page's own cluster again. */
export async function closeLink(store: PlaygroundStore, actions: PlaygroundActions): Promise<void> {
  if (await saveChanges(store, actions)) {
    actions.notify('info', 'Your changes to the run from the link are saved under Runs.');
  }
  await actions.clusters.closeFile();
}

/** Saves the run from a link if a person has changed it. Resolves to true if that was so. */
export async function saveChanges(store: PlaygroundStore, actions: PlaygroundActions): Promise<boolean> {
  const { control } = store.getState();
  // A jump can take for ever, and a person can change nothing meanwhile.
  const isBusy = presentRunOf(control)?.clock.busy !== undefined;
  if (isBusy || !(await hasChanged(await control.run()))) return false;
  await savedRunsOf(store, actions).savePresent();
  return true;
}

async function hasChanged(run: Run): Promise<boolean> {
  const linked = await decodeLink(recall('link-run', 'sessionStorage') ?? '');
  // Other runs beside the page's own cluster are not from a link.
  if (linked === undefined || 'error' in linked) return false;
  const common = commonPart(run, linked.run);
  return common === undefined || hasOwnActions({ ...run, actions: run.actions.slice(common.actions) });
}

/** Shows a run beside the page's own cluster, which is only paused. Its clock does not run yet. */
export async function showBeside(
  { store, actions }: Pick<PlaygroundContextValue, 'store' | 'actions'>,
  run: Run,
  title: string,
): Promise<ClusterControl> {
  const { opened, control } = store.getState();
  if (opened !== undefined) {
    await saveChanges(store, actions);
    // The next run uses the same journal.
    await control.dispose();
  }
  const next = createWorkerCluster(run);
  await actions.clusters.showFile(next, title);
  // A reload of this tab restores the run instead of the page's own cluster.
  remember('link', title, 'sessionStorage');
  remember('link-run', '', 'sessionStorage');
  return next;
}

/** The longest message that Discord takes, in characters. Other chat tools take at least 4,000. */
const SHORT_MESSAGE = 2_000;

export const TOO_LONG = `This run is too long for a link, which can have ${countOf(MAX_LINK_LENGTH)} characters. Send its file instead.`;

/** `link` is the part after the `#`. */
export function addressOfLink(link: string): string {
  return `${location.origin}${location.pathname}#${link}`;
}

/** A sentence with a space before it if chat tools can refuse the address, otherwise nothing. */
export function remarkOnLength({ length }: string): string {
  return length > SHORT_MESSAGE ? ` It has ${countOf(length)} characters, which is too long for Discord.` : '';
}

/**
 * Copies the address of this page with the run, the moment shown and the open panels. As a `frame` it is the HTML that embeds the
 * ring at that moment.
 */
export async function copyLink(
  store: PlaygroundStore,
  actions: PlaygroundActions,
  form: 'link' | 'frame',
): Promise<void> {
  const { control, shownUs } = store.getState();
  const link = await createLink(store.getState(), await nameOfRun(store, actions));
  if (link === undefined) {
    actions.notify('problem', TOO_LONG, { label: 'Save run', accept: () => actions.attempt(() => saveRun(control)) });
    return;
  }
  const copied = form === 'link' ? addressOfLink(link) : htmlOfFrame(parseFrameParts('ring'), link);
  if (!(await copyText(copied, link, store, actions))) return;
  const moment = `this run at ${secondsOf(shownUs)} s`;
  if (form === 'frame') actions.notify('info', `HTML copied. It shows ${moment}.`);
  else actions.notify('info', `Link copied. It opens ${moment}.${remarkOnLength(copied)}`);
}

/** Copies a text with the `link`. If the browser refuses that, the link is put into the address bar, and the result is false. */
export async function copyText(
  text: string,
  link: string,
  store: PlaygroundStore,
  { notify }: Pick<PlaygroundActions, 'notify'>,
): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // Browsers also forbid it on pages from other machines without HTTPS.
    history.replaceState(history.state, '', `#${link}`);
    notify('info', 'The browser does not let this page copy. The link is in the address bar now.');
    // A reload after the next action must not open the link.
    const { actions } = store.getState().liveTimeline.outline;
    const unsubscribe = store.subscribe(({ liveTimeline }) => {
      if (liveTimeline.outline.actions.length === actions.length) return;
      unsubscribe();
      if (location.hash === `#${link}`) history.replaceState(history.state, '', location.pathname + location.search);
    });
    return false;
  }
}

/** The name of the saved run or branch that the page shows, if it has one. */
export async function nameOfRun(store: PlaygroundStore, actions: PlaygroundActions): Promise<string | undefined> {
  const { opened } = store.getState();
  const saved = savedRunsOf(store, actions);
  const { runs } = saved.presentId === undefined ? { runs: [] } : await saved.list.read();
  const name = runs.find(({ id }) => id === saved.presentId)?.name ?? opened;
  return name === UNNAMED ? undefined : name;
}

/** The part after the `#` of a link to what the screen shows. Resolves to undefined if it is too long. */
export async function createLink(playground: Playground, name?: string): Promise<string | undefined> {
  const { control, panels, maximized } = playground;
  const run = await control.run();
  return encodeLink(run, {
    name,
    moment: momentOf(playground) ?? { atUs: run.untilUs },
    panels: panels.length === 0 ? undefined : panels,
    maximized,
  });
}

function momentOf({ cursor, timeline }: Playground): Shown['moment'] {
  const event = cursor === undefined ? undefined : timeline.at(cursor);
  if (cursor === undefined || event === undefined) return undefined;
  const back = timeline.indexAt(event.atUs) - cursor;
  return { atUs: event.atUs, ...(back > 0 && { back }) };
}
