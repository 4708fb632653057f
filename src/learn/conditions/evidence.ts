import { shown } from '../../core/base/text.ts';
import type { NodeId } from '../../core/raft/types.ts';

/** What a run shows: a clause, and the parts of the screen that it is about. */
export interface Evidence {
  readonly found: string;
  readonly targets: readonly EvidenceTarget[];
}

export type EvidenceTarget =
  | { readonly type: 'node'; readonly node: NodeId }
  | { readonly type: 'entry'; readonly index: number; readonly nodes?: readonly NodeId[] };

/** The verdict on a condition. If it is not met, `found` says what is true instead. */
export interface Finding extends Evidence {
  readonly isMet: boolean;
}

export function pointAt(nodes: readonly NodeId[]): readonly EvidenceTarget[] {
  return [...new Set(nodes)].map((node) => ({ type: 'node', node }));
}

export function describeValue(key: string, value: string | undefined): string {
  return value === undefined ? `no ${shown(key)}` : `${shown(key)}=${shown(value)}`;
}
