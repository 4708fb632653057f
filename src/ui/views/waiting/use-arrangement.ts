import { useEffect, useLayoutEffect, useRef, useState } from 'react';
import { useEmphasis } from '../../state/emphasis.ts';
import { usePlaygroundStore } from '../../state/hooks.ts';
import { attentionStore } from '../../state/waiting.ts';
import type { StageLayout } from '../stage/geometry.ts';
import { arrange, type Arrangement } from './arrangement.ts';
import { findTrips, MAX_TRIPS, type Trip } from './trips.tsx';
import { useWaiting } from './use-waiting.ts';

interface Shown extends Arrangement {
  readonly trips: readonly Trip[];
  /** The ids of the messages that did not wait in the picture before. */
  readonly added: ReadonlySet<string>;
}

/** Arranges the waiting messages from one picture to the next, and tells the list when the stage has only counts. */
export function useArrangement(layout: StageLayout, hasList: boolean): Shown {
  const store = usePlaygroundStore();
  const waiting = useWaiting();
  const { labels, point } = useEmphasis();
  const [shown, setShown] = useState<Shown>(() => ({ ...arrange(layout, []), trips: [], added: new Set() }));
  const last = useRef<{ readonly arrangement: Arrangement; readonly eventCount: number }>(undefined);
  useLayoutEffect(() => {
    const playground = store.getState();
    const { eventCount } = playground.view;
    const { arrangement: before, eventCount: start = eventCount } = last.current ?? {};
    const arrangement = arrange(layout, waiting, { before, labels, point, hasList });
    const added = new Set(eventCount > start ? arrangement.slots.keys() : []);
    for (const { sent } of before?.waiting ?? []) added.delete(sent.messageId);
    last.current = { arrangement, eventCount };
    const trips = before === undefined ? [] : findTrips(before, arrangement, start, playground);
    // The parts of a move can come in several frames, so its earlier trips continue.
    const moveStart =
      eventCount >= start && before?.layout === layout ? (playground.view.move?.index ?? start) : Infinity;
    setShown((now) => ({
      ...arrangement,
      added,
      trips: [...now.trips.filter(({ index }) => index >= moveStart), ...trips].slice(-MAX_TRIPS),
    }));
  }, [store, layout, waiting, labels, point, hasList]);
  // Nodes that glide have counts only until they arrive.
  const needsList = shown.layout.isGliding === true ? undefined : shown.counts.length > 0;
  useEffect(() => {
    if (hasList && needsList !== undefined) attentionStore.setState({ needsList });
  }, [hasList, needsList]);
  useEffect(() => () => attentionStore.setState({ needsList: false }), []);
  return shown;
}
