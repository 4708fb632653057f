import type { Detail } from '../../narration/names/story-terms.ts';
import { useEmphasis } from './emphasis.ts';
import { usePlayground } from './hooks.ts';
import type { Playground } from './store.ts';

const UNKNOWN: readonly Detail[] = ['roles', 'terms', 'timers', 'commits'];

/** Returns true for a file that says nothing about the state of its nodes, such as a ShiViz log. */
export function hasOnlyMessages({ clock }: Playground): boolean {
  return clock.file?.invariants.length === 0;
}

/** The details of a node that a story has not introduced, or that the opened file does not tell. */
export function useHiddenDetails(): readonly Detail[] {
  const { hide } = useEmphasis();
  return usePlayground(hasOnlyMessages) ? UNKNOWN : hide;
}
