import type { Detail } from '../../play/narration/names/story-terms.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { useEmphasis } from './emphasis.ts';
import { usePlayground } from './hooks.ts';
import type { Playground } from './store.ts';

const UNKNOWN: readonly Detail[] = ['roles', 'terms', 'timers', 'commits'];

/** Returns true for a file that says nothing about the state of its nodes, such as a ShiViz log. */
export function hasOnlyMessages({ clock }: Playground): boolean {
  return clock.file?.invariants.length === 0;
}

/** Returns true for a real node that was down before the page attached, so that the page has no state of it. */
export function wasNeverHeard({ view, clock }: Playground, id: NodeId): boolean {
  return clock.real !== undefined && view.nodes[id]?.term === 0 && view.world.machines[id]?.status === 'down';
}

/** The details of a node that a story has not introduced, or that the opened file does not tell. */
export function useHiddenDetails(): readonly Detail[] {
  const { hide } = useEmphasis();
  return usePlayground(hasOnlyMessages) ? UNKNOWN : hide;
}
