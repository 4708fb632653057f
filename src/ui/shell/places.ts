import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';

/** The pages of the site, in the order of the header. */
export const places = [
  { id: 'play', title: 'Play' },
  { id: 'learn', title: 'Learn' },
  { id: 'lab', title: 'Lab' },
  { id: 'inspect', title: 'Inspect' },
] as const;

export type PlaceId = (typeof places)[number]['id'];

/** The address of a place. It is behind the `#`, so that any web server can serve it under any path. */
export function addressOf(place: PlaceId): string {
  return place === 'play' ? location.pathname + location.search : `#/${place}`;
}

/** Every other address, such as a link to a run, belongs to Play. */
function placeInAddress(): PlaceId {
  return places.find(({ id }) => location.hash === `#/${id}`)?.id ?? 'play';
}

const placeStore = createStore<PlaceId>()(() => 'play');

/** Shows the place in the address, and follows the browser's Back and Forward from then on. */
export function startPlaces(): void {
  const follow = (): void => placeStore.setState(placeInAddress(), true);
  follow();
  addEventListener('popstate', follow);
  addEventListener('hashchange', follow);
}

/** Shows a place. The browser's Back button returns to the present one. */
export function openPlace(place: PlaceId): void {
  if (place === placeStore.getState()) return;
  history.pushState(null, '', addressOf(place));
  placeStore.setState(place, true);
  scrollTo(0, 0);
}

export function usePlace(): PlaceId {
  return useStore(placeStore);
}
