import { type RefObject, useEffect, useLayoutEffect, useRef, useState } from 'react';
import { useEmphasis } from '../../state/emphasis.ts';
import { usePlaygroundStore } from '../../state/hooks.ts';
import type { Point, Scene } from '../stage/geometry.ts';
import { arrange, type Arrangement } from './arrangement.ts';
import { findTrips, MAX_TRIPS, type Trip } from './trips.tsx';
import { useWaiting } from './use-waiting.ts';

interface Shown extends Arrangement {
  readonly trips: readonly Trip[];
  /** The ids of the messages that did not wait in the picture before. */
  readonly added: ReadonlySet<string>;
}

/** Arranges the waiting messages from one picture to the next, clear of the pointer. */
export function useArrangement(layer: RefObject<Element | null>, scene: Scene, zoom: number, hasList: boolean): Shown {
  const store = usePlaygroundStore();
  const waiting = useWaiting();
  const { labels } = useEmphasis();
  const [shown, setShown] = useState<Shown>(() => ({ ...arrange(scene, []), trips: [], added: new Set() }));
  const last = useRef<{ readonly arrangement: Arrangement; readonly eventCount: number }>(undefined);
  const cursor = useRef<Point>(undefined);
  useEffect(() => {
    const note = ({ clientX, clientY }: PointerEvent): void => {
      cursor.current = { x: clientX, y: clientY };
    };
    const types = ['pointermove', 'pointerdown'] as const;
    for (const type of types) addEventListener(type, note, { capture: true, passive: true });
    return () => {
      for (const type of types) removeEventListener(type, note, true);
    };
  }, []);
  useLayoutEffect(() => {
    const playground = store.getState();
    const { eventCount } = playground.view;
    const { arrangement: before, eventCount: start = eventCount } = last.current ?? {};
    const { x = 0, y = 0 } = layer.current?.getBoundingClientRect() ?? {};
    const pointer = cursor.current && { x: (cursor.current.x - x) / zoom, y: (cursor.current.y - y) / zoom };
    const arrangement = arrange(scene, waiting, { before, pointer, labels, hasList });
    const added = new Set(eventCount > start ? arrangement.slots.keys() : []);
    for (const { sent } of before?.waiting ?? []) added.delete(sent.messageId);
    last.current = { arrangement, eventCount };
    const trips = before === undefined ? [] : findTrips(before, arrangement, start, playground);
    // The parts of a move can come in several frames, so its earlier trips continue.
    const moveStart = eventCount > start ? (playground.view.move?.index ?? start) : Infinity;
    setShown((now) => ({
      ...arrangement,
      added,
      trips: [...now.trips.filter(({ index }) => index >= moveStart), ...trips].slice(-MAX_TRIPS),
    }));
  }, [store, layer, scene, zoom, waiting, labels, hasList]);
  return shown;
}
