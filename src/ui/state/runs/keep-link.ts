import type { RunControl } from '../../../play/control/run-control.ts';
import { digestActions } from '../../../play/control/run/run-digest.ts';
import { replaceAddress } from '../../widgets/browser-history.ts';
import type { PlaygroundContextValue } from '../hooks.ts';
import { sharedLinkStore } from '../shared-link.ts';
import { type LinkView, setView, toRunView, viewOf } from '../tab-view.ts';
import { presentRunOf } from './saved-runs.ts';

/** Removes a link from the address, so that a reload keeps what a person has done since. */
export function dropLink(hash: string): void {
  if (location.hash === hash) replaceAddress(location.pathname + location.search);
  if (sharedLinkStore.getState()?.hash === hash) sharedLinkStore.setState(undefined, true);
}

/** Keeps the link of the run shown until a person changes or leaves that run. Until then a reload opens the link again. */
export function keepLink(
  { store, actions }: Pick<PlaygroundContextValue, 'store' | 'actions'>,
  control: RunControl,
  { hash, original }: LinkView,
): void {
  const timeline = presentRunOf(control)?.timeline;
  const drop = (): void => {
    for (const unsubscribe of unsubscribes) unsubscribe();
    dropLink(hash);
    const view = viewOf(control);
    if (view.type === 'link') setView(control, toRunView(view));
  };
  const unsubscribes = [
    store.subscribe((next) => next.control === control || drop()),
    control.subscribe((update) => {
      if (update.type === 'started' && update.timeline !== timeline) drop();
      if (update.type === 'clock' && update.preview !== undefined) drop();
      // An action of the visitor ends the replay.
      if (update.type !== 'events' || update.clock.replay !== undefined) return;
      if (!update.events.some(({ event }) => event.type === 'action')) return;
      actions.attempt(async () => digestActions(await control.run()) !== original && drop());
    }),
  ];
}
