import { useEffect } from 'react';
import { readMove } from '../../../play/narration/decisions/move.ts';
import { usePlaygroundStore } from '../../state/hooks.ts';
import { inspectionOf, useInspection } from '../../state/inspection.ts';
import type { Playground } from '../../state/store.ts';

/** By hand, makes the tab Node follow the node of the last move. */
export function useFollowedMoves(): void {
  const store = usePlaygroundStore();
  // The tab can appear after the last move, as it does for a link.
  const hasTab = useInspection((inspection) => inspection.hasTab);
  useEffect(() => {
    if (!hasTab) return undefined;
    const inspection = inspectionOf(store);
    const follow = (shown: Playground): void => {
      const { turn } = inspection.getState();
      // The arrows of the tab go through the past of one node.
      const isAsked = shown.playback !== undefined && turn?.to === shown.view.eventCount;
      const move = isAsked ? undefined : readMove(shown);
      const node = move?.decision?.turn.node ?? move?.actions.find((action) => 'node' in action)?.node;
      if (node !== undefined) inspection.setState({ node, turn: undefined });
    };
    follow(store.getState());
    return store.subscribe((now, before) => {
      if (now.view !== before.view) follow(now);
    });
  }, [store, hasTab]);
}
