import type { NodeId } from '../../../../core/raft/types.ts';
import type { DirectedLink } from '../../../../core/timeline/run/action.ts';
import { linkKey } from '../../../../core/timeline/run/links.ts';

export interface WaitingHeal {
  readonly link: DirectedLink;
  /** When this page was asked for it, on the page's clock. Undefined if another page was, which then sends it. */
  readonly askedUs: number | undefined;
}

/** Heals whose senders the page cannot reach. Such a node may still run, and then its links stay cut until it gets the heal. */
export class WaitingHeals {
  readonly #heals = new Map<string, WaitingHeal>();

  add(links: readonly DirectedLink[], askedUs: number | undefined): void {
    for (const link of links) {
      const key = linkKey(link.from, link.to);
      this.#heals.set(key, { link, askedUs: askedUs ?? this.#heals.get(key)?.askedUs });
    }
  }

  drop(links: readonly DirectedLink[]): void {
    for (const { from, to } of links) this.#heals.delete(linkKey(from, to));
  }

  list(): readonly DirectedLink[] {
    return [...this.#heals.values()].map(({ link }) => link);
  }

  takeFrom(sender: NodeId): readonly WaitingHeal[] {
    const heals = [...this.#heals.values()].filter(({ link }) => link.from === sender);
    this.drop(heals.map(({ link }) => link));
    return heals;
  }
}
