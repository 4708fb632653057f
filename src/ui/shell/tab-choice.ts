import type { Playground } from '../state/store.ts';
import { showsWaiting } from '../state/waiting.ts';
import { type Panel, sideTabs } from './panel-registry.ts';

/** A phone has room for these tabs and one more. */
const FIXED_PHONE_TABS = 3;

/** The ids of the panels that a person can open. */
export function listPanels(playground: Playground, hasSheet: boolean, hasSecondRun: boolean): readonly string[] {
  const { view, panels, maximized } = playground;
  const isAsked = (id: string): boolean => id === maximized || panels.includes(id);
  const isPresent: Readonly<Record<NonNullable<Panel['needs']>, (id: string) => boolean>> = {
    regions: () => view.world.regions !== undefined,
    sheet: () => hasSheet,
    waiting: () => showsWaiting(playground),
    request: isAsked,
    // A phone lists it in its menu, where it takes no room.
    runs: (id) => hasSheet || hasSecondRun || isAsked(id),
  };
  return sideTabs.flatMap(({ id, needs }) => (needs === undefined || isPresent[needs](id) ? id : []));
}

/** Orders the ids as their tabs have appeared, so that a new tab moves no other. */
export function orderByArrival(before: readonly string[], ids: readonly string[]): readonly string[] {
  return [...new Set([...before.filter((id) => ids.includes(id)), ...ids])];
}

/** The one of these panels that was chosen last, or else the first. */
export function findChosenPanel({ maximized, panels }: Playground, ids: readonly string[]): string | undefined {
  return [maximized ?? '', ...panels].find((id) => ids.includes(id)) ?? ids[0];
}

/** The last tab of a phone stands for all further panels. */
export function listPhoneTabs(playground: Playground, ids: readonly string[]): readonly string[] {
  const last = findChosenPanel(playground, ids.slice(FIXED_PHONE_TABS));
  return ids.filter((id, place) => place < FIXED_PHONE_TABS || id === last);
}
