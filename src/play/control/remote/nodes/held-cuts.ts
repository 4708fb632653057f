import type { NodeId } from '../../../../core/raft/types.ts';
import type { DirectedLink } from '../../../../core/timeline/run/action.ts';
import { linkKey } from '../../../../core/timeline/run/links.ts';

/** Cuts whose senders are paused. As commands they would wait in those processes, where no heal could take them back. */
export class HeldCuts {
  readonly #links = new Map<string, DirectedLink>();

  add(links: readonly DirectedLink[]): void {
    for (const link of links) this.#links.set(linkKey(link.from, link.to), link);
  }

  /** Returns those of the links that were held. */
  drop(links: readonly DirectedLink[]): readonly DirectedLink[] {
    return links.filter(({ from, to }) => this.#links.delete(linkKey(from, to)));
  }

  takeFrom(sender: NodeId): readonly DirectedLink[] {
    return this.drop([...this.#links.values()].filter(({ from }) => from === sender));
  }
}
