import { nodesOf } from '../../../core/timeline/view/selectors.ts';
import { lastIndexOf, type NodeView, type View } from '../../../core/timeline/view/view.ts';
import type { ShownLog } from './log-places.ts';

/** How long an overwritten entry stays to be seen, in virtual microseconds. */
const STRUCK_US = 2_000_000;
/** Among the last few entries of its log it stays longer, so that it can be read at any speed of the clock. */
const RECENT_STRUCK_US = 30_000_000;
const RECENT_ENTRIES = 4;

type Overwritten = NodeView['overwritten'] extends Iterable<infer One> ? One : never;

/** The logs of one view after another. The result keeps its identity while no log changes, so a heartbeat draws nothing. */
export class ShownLogs {
  #logs: readonly ShownLog[] = [];
  #parts: readonly unknown[] = [];

  of(view: View, staysStruck: boolean): readonly ShownLog[] {
    const isShown = (log: Pick<NodeView, 'base' | 'log'>, { entry, atUs }: Overwritten): boolean =>
      staysStruck ||
      view.atUs - atUs < (entry.index > lastIndexOf(log) - RECENT_ENTRIES ? RECENT_STRUCK_US : STRUCK_US);
    const nodes = nodesOf(view).map(({ id, base, log, commitIndex, overwritten }) => ({
      id,
      base,
      log,
      commitIndex,
      committed: view.world.machines[id]?.status === 'down' ? view.committed : undefined,
      overwritten,
      shown: overwritten.count((one) => isShown({ base, log }, one)),
    }));
    const parts = nodes.flatMap((node): readonly unknown[] => Object.values(node));
    if (parts.length === this.#parts.length && parts.every((part, at) => part === this.#parts[at])) return this.#logs;
    this.#parts = parts;
    this.#logs = nodes.map(({ id, base, log, commitIndex, committed, overwritten }) => ({
      id,
      base,
      log,
      commitIndex,
      committed,
      // One index can be overwritten several times.
      struck: new Map(
        overwritten.filter((one) => isShown({ base, log }, one)).map(({ entry }) => [entry.index, entry] as const),
      ),
    }));
    return this.#logs;
  }
}
