import { encodeLink, MAX_LINK_LENGTH, type Shown } from '../../../play/control/run/run-link.ts';
import type { Run } from '../../../core/run/run.ts';
import { htmlOfFrame, parseFrameParts } from '../embed-parts.ts';
import { linkBase } from '../link-base.ts';
import { chapterInAddress, logsInAddress, placeInAddress } from '../places.ts';
import type { Playground, PlaygroundActions, PlaygroundStore, ShownChallenge } from '../store.ts';
import { drawnViewOf } from '../stage-view.ts';
import { nameInTitle } from './run-titles.ts';
import { saveRun } from './save-run.ts';
import { savedRunsOf } from './saved-runs.ts';
import { readSharedRun } from './shared-run.ts';
import { countOf, secondsOf } from '../../../core/base/text.ts';
import { replaceAddress } from '../../widgets/browser-history.ts';
import { copyWhenReady } from '../../widgets/clipboard.ts';

/** The longest message that Discord takes, in characters. Other chat tools take at least 4,000. */
const SHORT_MESSAGE = 2_000;

export const TOO_LONG = `This run is too long for a link, which can have ${countOf(MAX_LINK_LENGTH)} characters. Send its file instead.`;

export function describeChallengeLink({ hasSolution = false }: ShownChallenge): string {
  return `this challenge with the moves so far${hasSolution ? ', and contains its solution' : ''}`;
}

/** `link` is the part after the `#`. */
export function addressOfLink(link: string): string {
  return `${linkBase()}#${link}`;
}

/** A sentence with a space before it if chat tools can refuse the address, otherwise nothing. */
export function remarkOnLength({ length }: string): string {
  return length > SHORT_MESSAGE ? ` It has ${countOf(length)} characters, which is too long for Discord.` : '';
}

/**
 * Copies the address of this page with the run, the moment shown and the open panels. As a `frame` it is the HTML that embeds the
 * stage at that moment. Call it before any `await`: see {@link copyWhenReady}.
 */
export async function copyLink(
  store: PlaygroundStore,
  actions: PlaygroundActions,
  form: 'link' | 'frame',
): Promise<void> {
  if (chapterInAddress() !== undefined) {
    actions.show('share-story');
    return;
  }
  if (placeInAddress() === 'lab' || logsInAddress() !== undefined) {
    actions.show('share-page');
    return;
  }
  const { shownUs, challenge } = store.getState();
  const textOf = (link: string): string =>
    form === 'link' ? addressOfLink(link) : htmlOfFrame(parseFrameParts(drawnViewOf(store.getState())), link);
  const pending = nameOfRun(store, actions).then((name) => createLink(store.getState(), name));
  const [link, isCopied] = await Promise.all([pending, copyWhenReady(pending.then((made) => made && textOf(made)))]);
  if (link === undefined) {
    const accept = (): void => actions.attempt(() => saveRun(store, actions));
    actions.notify('problem', TOO_LONG, { label: 'Save run', accept });
    return;
  }
  if (!isCopied) {
    showInAddress(link, store, actions);
    return;
  }
  const moment = `this run at ${secondsOf(shownUs)} s`;
  const content = challenge === undefined ? moment : describeChallengeLink(challenge);
  if (form === 'frame') actions.notify('info', `HTML copied. It shows ${moment}.`);
  else actions.notify('info', `Link copied. It opens ${content}.${remarkOnLength(textOf(link))}`);
}

/** For a browser that refuses to copy, as all do on pages from other machines without HTTPS. */
function showInAddress(link: string, store: PlaygroundStore, { notify }: Pick<PlaygroundActions, 'notify'>): void {
  replaceAddress(`#${link}`);
  notify('info', 'The browser does not let this page copy. The link is in the address bar now.');
  // A reload after the next action must not open the link.
  const { actions } = store.getState().liveTimeline.outline;
  const unsubscribe = store.subscribe(({ liveTimeline }) => {
    if (liveTimeline.outline.actions.length === actions.length) return;
    unsubscribe();
    if (location.hash === `#${link}`) replaceAddress(location.pathname + location.search);
  });
}

/** The name of the saved run or branch that the page shows, if it has one. */
export async function nameOfRun(store: PlaygroundStore, actions: PlaygroundActions): Promise<string | undefined> {
  const { opened } = store.getState();
  const { list, continuedId } = savedRunsOf(store, actions);
  const saved = continuedId === undefined ? undefined : await list.get(continuedId);
  return nameInTitle(saved?.name ?? opened);
}

/** The part after the `#` of a link to what the screen shows. Resolves to undefined if it is too long. */
export async function createLink(playground: Playground, name?: string, given?: Run): Promise<string | undefined> {
  const { clock, panels, maximized, challenge } = playground;
  const run = given ?? (await readSharedRun(playground));
  const liveUs = clock.replay === undefined ? run.untilUs : Math.min(clock.nowUs, run.untilUs);
  return encodeLink(run, {
    name,
    challenge: challenge?.yaml,
    moment: momentOf(playground) ?? { atUs: liveUs },
    panels: panels.length === 0 ? undefined : panels,
    maximized,
    stage: playground.view.world.regions && drawnViewOf(playground),
  });
}

function momentOf({ cursor, timeline }: Playground): Shown['moment'] {
  const event = cursor === undefined ? undefined : timeline.at(cursor);
  if (cursor === undefined || event === undefined) return undefined;
  const back = timeline.indexAt(event.atUs) - cursor;
  return { atUs: event.atUs, ...(back > 0 && { back }) };
}
