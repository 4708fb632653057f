import { nodesOf } from '../../../timeline/view/selectors.ts';
import type { View } from '../../../timeline/view/view.ts';
import type { ShownLog } from './log-places.ts';

/** How long an overwritten entry stays to be seen, in virtual microseconds. */
const STRUCK_US = 2_000_000;

/** The logs of one view after another. The result keeps its identity while no log changes, so a heartbeat draws nothing. */
export class ShownLogs {
  #logs: readonly ShownLog[] = [];
  #parts: readonly unknown[] = [];

  of(view: View, staysStruck: boolean): readonly ShownLog[] {
    const nodes = nodesOf(view).map(({ id, base, log, commitIndex, overwritten }) => ({
      id,
      base,
      log,
      commitIndex,
      committed: view.world.machines[id]?.status === 'down' ? view.committed : undefined,
      overwritten,
      shown: overwritten.count(({ atUs }) => staysStruck || view.atUs - atUs < STRUCK_US),
    }));
    const parts = nodes.flatMap((node): readonly unknown[] => Object.values(node));
    if (parts.length === this.#parts.length && parts.every((part, at) => part === this.#parts[at])) return this.#logs;
    this.#parts = parts;
    this.#logs = nodes.map(({ overwritten, shown, ...log }) => ({
      ...log,
      // One index can be overwritten several times.
      struck: new Map(overwritten.takeLast(shown).map(({ entry }) => [entry.index, entry] as const)),
    }));
    return this.#logs;
  }
}
