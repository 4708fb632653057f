import type { KeyboardEvent } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import { usePlaygroundStore } from '../../state/hooks.ts';
import { isFocusByPointer } from '../../widgets/focus-origin.ts';

/** Arrow keys move around the ring, and Enter acts as a click on the node. Letters start a write, so that `key=1` kills no node. */
export function useNodeKeys(setTabStop: (node: NodeId) => void, onEnter: (node: NodeId) => void) {
  const store = usePlaygroundStore();
  return (event: KeyboardEvent<HTMLDivElement>): void => {
    const element = event.target instanceof Element ? event.target.closest('[data-node]') : null;
    const node = element?.getAttribute('data-node');
    const isCommand = event.ctrlKey || event.metaKey || event.altKey;
    if (element === null || node === null || node === undefined || isCommand) return;
    const { nodes } = store.getState().view.world;
    const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
    const next = step === undefined ? undefined : nodes[(nodes.indexOf(node) + step + nodes.length) % nodes.length];
    if (next !== undefined) {
      setTabStop(next);
      focusNode(event.currentTarget, next);
    } else if (event.key === 'Enter') {
      const { selection } = store.getState();
      onEnter(node);
      // A toolbar takes the focus when it opens, but a click can have opened it already.
      const isOpen = selection?.type === 'node' && selection.node === node;
      if (isOpen) event.currentTarget.parentElement?.querySelector<HTMLElement>('.node-toolbar button')?.focus();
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
