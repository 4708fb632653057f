import type { KeyboardEvent } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { isFocusByPointer } from '../../widgets/focus-origin.ts';
import { shortcutKeyOf } from '../../widgets/keyboard.ts';

/** The keys of the items in a node's menu. */
export const NODE_KEYS: ReadonlySet<string> = new Set(['K', 'R', 'P', 'T', 'L', 'I', 'H', 'S']);

/** The key that starts a write to the node. */
export const WRITE_KEY = 'W';

/** The key that opens the menu of a message from or to the node. */
export const MESSAGE_KEY = 'M';

export function isNodeKey(key: string): boolean {
  return [...NODE_KEYS, WRITE_KEY, MESSAGE_KEY].includes(key.toUpperCase());
}

/** The command that writes to only that node. */
export function writeLineFor(node: NodeId): string {
  return `x=7 on ${node.slice(1)}`;
}

/**
 * Arrow keys move around the ring, Enter acts as a click on the node, and a letter performs an item of its menu. A stage without
 * menus has no `onMessages`, and ignores letters. After a click, letters start a write.
 */
export function useNodeKeys(
  setTabStop: (node: NodeId) => void,
  onEnter: (node: NodeId) => void,
  onMessages: ((node: NodeId) => void) | undefined,
) {
  const store = usePlaygroundStore();
  const actions = useActions();
  return (event: KeyboardEvent<HTMLDivElement>): void => {
    const element = event.target instanceof Element ? event.target.closest('[data-node]') : null;
    const node = element?.getAttribute('data-node');
    const isCommand = event.ctrlKey || event.metaKey || event.altKey;
    if (element === null || node === null || node === undefined || isCommand) return;
    const { nodes } = store.getState().view.world;
    const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
    const next = step === undefined ? undefined : nodes[(nodes.indexOf(node) + step + nodes.length) % nodes.length];
    const key = shortcutKeyOf(event).toUpperCase();
    if (next !== undefined) {
      setTabStop(next);
      focusNode(event.currentTarget, next);
    } else if (event.key === 'Enter') onEnter(node);
    else if (onMessages === undefined || isFocusByPointer()) return;
    else if (key === WRITE_KEY) actions.draft(writeLineFor(node));
    else if (key === MESSAGE_KEY) onMessages(node);
    else if (NODE_KEYS.has(key)) {
      // The menu items load after the ring.
      actions.attempt(async () => {
        const { itemOfKey } = await import('../actions/action-list.ts');
        const { view, clock } = store.getState();
        const item = itemOfKey(view, node, key, clock);
        if (item === undefined) return;
        if (item.reason === undefined) actions.act(item.action);
        else actions.notify('info', item.reason);
      });
    } else return;
    event.preventDefault();
  };
}

/** Focuses the mark of a node inside `area`. */
export function focusNode(area: Element | null, node: NodeId): void {
  const element = area?.querySelector(`[data-node="${CSS.escape(node)}"]`);
  if (element instanceof SVGElement) element.focus({ preventScroll: true });
}

/** Focuses the node that takes the Tab key, for a control of the stage that hands the keyboard over. */
export function focusRingFrom(control: Element | null): void {
  if (isFocusByPointer()) return;
  control
    ?.closest('.stage-area')
    ?.querySelector<SVGElement>('[data-node][tabindex="0"]')
    ?.focus({ preventScroll: true });
}
