import type { NodeId } from '../../../../../src/core/raft/types.ts';
import type { Span, TrueRun } from './true-run.ts';

/** Something between a node and the page. The cluster does not notice it. */
export type Trouble = Span & { readonly node: NodeId } & (
    | { readonly type: 'late'; readonly byMs: number }
    /** Nothing passes in either direction. What was sent arrives afterwards, if the connection is still open. */
    | { readonly type: 'silent' }
    /** The connection ends, and new ones are refused. */
    | { readonly type: 'closed' }
    /** The node drops events, and sends state reports in their place. */
    | { readonly type: 'busy' }
  );

/** A run, and how a page gets to know it. */
export interface Situation {
  readonly run: TrueRun;
  /**
   * `commands`: the nodes report each fault, as after a command of a page. Otherwise the faults come from outside. Then the
   * connections of a killed node end with `processes`, and fall silent with `machines`.
   */
  readonly faults: 'commands' | 'processes' | 'machines';
  readonly troubles: readonly Trouble[];
  /** The node whose address the page opens. Left out: n1. */
  readonly entry?: NodeId;
  /** The page is closed without notice at its start, and opened again at its end. */
  readonly absence?: Span;
  /** How far the clocks of nodes are ahead of the page's. Left out: not at all. */
  readonly aheadMs?: Readonly<Record<NodeId, number>>;
}

/** The end of a trouble that outlasts each run. */
export const NEVER_MS = 1e8;

/** The longest way of a frame without a trouble. */
export const MAX_LATENCY_MS = 10;

export function overlaps(one: Span, other: Span, marginMs = 0): boolean {
  return one.fromMs <= other.toMs + marginMs && other.fromMs <= one.toMs + marginMs;
}
