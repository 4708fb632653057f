import { useEffect, useEffectEvent } from 'react';
import { useStore } from 'zustand';
import { usePlayground, usePlaygroundStore } from '../state/hooks.ts';
import { attentionStore, showsWaiting } from '../state/waiting.ts';
import { messagesPanel } from './panel-registry.ts';
import type { Sheet } from './use-sheet.ts';

/**
 * Opens the list when the stage has only counts. A phone always has counts, so its list opens when By hand starts, and its sheet
 * closes when the tab goes.
 */
export function useMessageSheet(sheet: Sheet | undefined, showList: () => void): void {
  const store = usePlaygroundStore();
  const isByHand = usePlayground(({ view }) => view.world.byHand === true);
  const hasCounts = useStore(attentionStore, ({ needsList }) => needsList === true);
  const needsList = hasCounts || (isByHand && sheet !== undefined);
  const hasTab = usePlayground(showsWaiting);
  const open = useEffectEvent((): void => {
    const { playback, maximized } = store.getState();
    // A person who goes through the past with another panel, or has enlarged one, keeps that panel.
    if (sheet !== undefined || (playback === undefined && maximized === undefined)) showList();
  });
  const close = useEffectEvent((): void => {
    if (store.getState().panels[0] === messagesPanel.id) sheet?.setOpen(false);
  });
  useEffect(() => {
    if (needsList) open();
  }, [needsList]);
  useEffect(() => {
    if (!hasTab) close();
  }, [hasTab]);
}
