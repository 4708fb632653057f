import type { KeyboardEvent } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { shortcutKeyOf } from '../../widgets/keyboard.ts';
import { itemOfKey } from '../actions/action-list.ts';
import { isNodeKey, MESSAGE_KEY, WRITE_KEY, writeLineFor } from './node-letters.ts';

/** Returns the handler of the letters in the menu and the toolbar of a node. It calls `close` before it acts. */
export function useNodeLetters(onMessages: (node: NodeId) => void, close: () => void) {
  const store = usePlaygroundStore();
  const actions = useActions();
  return (event: KeyboardEvent, node: NodeId): void => {
    const key = shortcutKeyOf(event).toUpperCase();
    if (event.ctrlKey || event.metaKey || event.altKey || !isNodeKey(key)) return;
    event.preventDefault();
    close();
    if (key === WRITE_KEY) return actions.draft(writeLineFor(node));
    if (key === MESSAGE_KEY) return onMessages(node);
    const { view, clock } = store.getState();
    const item = itemOfKey(view, node, key, clock);
    if (item?.reason !== undefined) actions.notify('info', item.reason);
    else if (item !== undefined) actions.act(item.action, item.followUps);
  };
}
