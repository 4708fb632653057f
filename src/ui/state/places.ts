import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { ScreenRequest } from './store.ts';
import { pushAddress, replaceAddress, startBrowserHistory } from '../widgets/browser-history.ts';
import { sharedLinkStore } from './shared-link.ts';

/** The pages of the site, in the order of the header. */
export const places = [
  { id: 'play', title: 'Play', tabTitle: 'Whitewater: a live Raft cluster in your browser' },
  { id: 'learn', title: 'Learn', tabTitle: 'Learn Raft · Whitewater' },
  { id: 'build', title: 'Build', tabTitle: 'Build your own Raft · Whitewater' },
  { id: 'lab', title: 'Lab', tabTitle: 'Lab: measure Raft · Whitewater' },
  { id: 'inspect', title: 'Inspect', tabTitle: 'Inspect a Raft cluster · Whitewater' },
] as const;

export type PlaceId = (typeof places)[number]['id'];

/** The fields of the address that describe an experiment. They belong to the lab alone. */
const LAB_FIELDS = ['lab', 'nodes', 'latency', 'sync', 'timeout', 'heartbeat', 'lease', 'regions'];

/** The address of a place. It is behind the `#`, so that any web server can serve it under any path. */
export function addressOf(place: PlaceId, fields: Readonly<Record<string, string>> = {}): string {
  const url = new URL(location.href);
  for (const name of LAB_FIELDS) url.searchParams.delete(name);
  for (const [name, value] of Object.entries(fields)) url.searchParams.set(name, value);
  return `${url.pathname}${url.search}${place === 'play' ? '' : `#/${place}`}`;
}

const CHAPTER_PREFIX = '#/learn/';

export function addressOfChapter(id: string): string {
  return `${addressOf('learn')}/${id}`;
}

/** The id of the story that fills Learn, if one does. */
export function chapterInAddress(): string | undefined {
  const id = location.hash.split('/')[2];
  return location.hash.startsWith(CHAPTER_PREFIX) && id !== '' ? id : undefined;
}

export const isPractice = (id = ''): boolean => /^practice(?:-|$)/.test(id);

/** True in a frame, which stores nothing, and so cannot put its run aside for another one. */
export function isEmbedded(): boolean {
  return new URLSearchParams(location.search).has('embed');
}

const LOGS_PREFIX = '#logs=';

export function addressOfLogs(text: string): string {
  // Chat tools leave a closing bracket at the end out of a link. Half a surrogate pair cannot be encoded.
  const encoded = encodeURIComponent(text.replaceAll(/\p{Surrogate}/gu, '\uFFFD')).replace(/\)$/, '%29');
  return `${addressOf('play')}${LOGS_PREFIX}${encoded}`;
}

/** The typed logs whose editor fills Play, if it does. */
export function logsInAddress(): string | undefined {
  if (!location.hash.startsWith(LOGS_PREFIX)) return undefined;
  const encoded = location.hash.slice(LOGS_PREFIX.length);
  try {
    return decodeURIComponent(encoded);
  } catch {
    // The link was cut off within an escape. This decoder leaves such an escape as it is.
    return new URLSearchParams(`logs=${encoded}`).get('logs') ?? '';
  }
}

/** Every other address, such as a link to a run, belongs to Play. */
export function placeInAddress(): PlaceId {
  if (location.hash === '' && new URLSearchParams(location.search).has('lab')) return 'lab';
  if (location.hash.startsWith(CHAPTER_PREFIX)) return 'learn';
  return places.find(({ id }) => location.hash === `#/${id}`)?.id ?? 'play';
}

const placeStore = createStore<PlaceId>()(() => 'play');
const chapterStore = createStore<string | undefined>()(() => undefined);
const logsStore = createStore<string | undefined>()(() => undefined);

function showPlace(place: PlaceId): void {
  placeStore.setState(place, true);
  chapterStore.setState(chapterInAddress(), true);
  logsStore.setState(logsInAddress(), true);
  document.title = places.find(({ id }) => id === place)?.tabTitle ?? document.title;
}

/** Shows the place in the address, and follows the browser's Back and Forward from then on. */
export function startPlaces(): void {
  const follow = (): void => showPlace(placeInAddress());
  follow();
  startBrowserHistory();
  addEventListener('popstate', follow);
  addEventListener('hashchange', follow);
}

function addressWithLink(place: PlaceId): string {
  return addressOf(place) + (place === 'play' ? (sharedLinkStore.getState()?.hash ?? '') : '');
}

/** Shows a place. The browser's Back button returns to the present one. */
export function openPlace(place: PlaceId): void {
  const present = placeStore.getState();
  if (place === present && (chapterStore.getState() ?? logsStore.getState()) === undefined) return;
  const { pathname, search } = location;
  // An experiment that was put into the address moves on to the lab. Otherwise Back would open the lab again.
  if (place === 'lab' && logsStore.getState() === undefined) {
    replaceAddress(addressWithLink(present));
  }
  pushAddress(place === 'lab' ? `${pathname}${search}#/lab` : addressWithLink(place));
  showPlace(place);
  scrollTo(0, 0);
}

/** Shows Play when the work is done, unless the person has gone to another place meanwhile. */
export async function openPlayAfter(work: Promise<unknown>): Promise<void> {
  const start = placeStore.getState();
  await work;
  if (placeStore.getState() === start) openPlace('play');
}

/** Shows a story in Learn, or without an id the course. With `replace` the browser's Back button skips the present address. */
export function openChapter(id: string | undefined, entry: 'push' | 'replace' = 'push'): void {
  const address = id === undefined ? addressOf('learn') : addressOfChapter(id);
  if (entry === 'push' && id !== chapterInAddress()) pushAddress(address);
  else replaceAddress(address);
  showPlace('learn');
}

/** Shows the editor of logs with this text. The browser's Back button returns to the present address. */
export function openLogs(text: string): void {
  pushAddress(addressOfLogs(text));
  showPlace('play');
  scrollTo(0, 0);
}

/** Changes the text of the open editor. */
export function replaceLogs(text: string): void {
  logsStore.setState(text, true);
  try {
    replaceAddress(addressOfLogs(text));
  } catch {
    // Safari refuses more than 100 addresses within seconds. The next change brings the address up to date.
  }
}

/** A person shares the story, the code, the typed logs or the measurement on the screen, and not the cluster in Play. */
export function adaptToPlace(request: ScreenRequest): ScreenRequest {
  if (request !== 'export') return request;
  if (['build', 'lab'].includes(placeStore.getState()) || logsStore.getState() !== undefined) return 'share-page';
  return chapterStore.getState() === undefined ? request : 'share-story';
}

/** Requests that leave the place as it is. A violation asks for the checks by itself, and must not interrupt a person elsewhere. */
const requestsInPlace: ReadonlySet<ScreenRequest> = new Set([
  'command-palette',
  'help',
  'new-cluster',
  'open-run',
  'invariants',
  'share-story',
  'share-page',
  'edit-logs',
  'story-errors',
]);

const placesOfRequests: Readonly<Partial<Record<ScreenRequest, PlaceId>>> = {
  learn: 'learn',
  lab: 'lab',
  attach: 'inspect',
  inspect: 'inspect',
};

/** Shows the place that answers a request. Most requests are about the cluster, which is in Play. */
export function openPlaceOf(request: ScreenRequest): void {
  if (!requestsInPlace.has(request)) openPlace(placesOfRequests[request] ?? 'play');
}

export function useChapter(): string | undefined {
  return useStore(chapterStore);
}

export function useTypedLogs(): string | undefined {
  return useStore(logsStore);
}

export function useIsEditingLogs(): boolean {
  return useStore(logsStore, (text) => text !== undefined);
}

export function usePlace(): PlaceId {
  return useStore(placeStore);
}
