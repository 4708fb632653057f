import type { NodeId } from '../../../../src/core/raft/types.ts';

export interface DrawnNode {
  readonly id: NodeId;
  readonly status: string | undefined;
  readonly membership: string | undefined;
  readonly isUnreachable: boolean;
  readonly term: number;
  readonly commitIndex: number;
}

/** What a person sees. */
export interface Look {
  readonly headline: string;
  readonly cards: readonly string[];
  readonly clock: string;
  readonly nodes: readonly DrawnNode[];
}

/** Runs in the page. It reads only the document, because `whitewater.status()` would bring a stuck picture up to date. */
export function lookAtPage(): Look {
  const all = (selector: string): HTMLElement[] =>
    [...document.querySelectorAll<HTMLElement>(selector)].filter((element) => element.checkVisibility());
  return {
    headline: all('.headline h2')[0]?.textContent ?? '',
    cards: all('.hosted-trouble').map(({ textContent }) => textContent),
    clock: all('.clock-state > span')[0]?.textContent ?? '',
    nodes: all('.stage .node[data-node]').map((node) => ({
      id: node.dataset['node'] ?? '',
      status: node.dataset['status'],
      membership: node.dataset['membership'],
      isUnreachable: 'unreachable' in node.dataset,
      term: Number(/\d+/.exec(node.querySelector('.term-badge')?.textContent ?? '')?.[0]),
      commitIndex: Number(/commit index (\d+)/.exec(node.querySelector('desc')?.textContent ?? '')?.[1]),
    })),
  };
}
