import { useEffect, useEffectEvent } from 'react';
import { usePlayground, usePlaygroundStore } from '../state/hooks.ts';
import { showsWaiting } from '../state/waiting.ts';
import { messagesPanel } from './panel-registry.ts';
import type { Sheet } from './use-sheet.ts';

/** The stage of a phone has only badges. So the list opens when By hand starts, and its sheet closes when its tab goes. */
export function useMessageSheet(sheet: Sheet | undefined, showList: () => void): void {
  const store = usePlaygroundStore();
  const needsList = usePlayground(({ view }) => view.world.byHand === true) && sheet !== undefined;
  const hasTab = usePlayground(showsWaiting);
  const open = useEffectEvent(showList);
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
