import type { NodeId } from '../../core/raft/types.ts';

/** A claim about a run, in a story, a challenge or a scenario. docs/learn/stories.md lists how each is written. */
export type Condition =
  | { readonly type: 'leader' }
  | { readonly type: 'no-leader' }
  | { readonly type: 'another-leader' }
  | { readonly type: 'leaders'; readonly count: number }
  | { readonly type: 'leaders-in-one-term'; readonly count: number }
  | { readonly type: 'leaders-disagree' }
  | { readonly type: 'leader-changes'; readonly count: number }
  | { readonly type: 'role'; readonly node: NodeId; readonly role: NamedRole }
  | { readonly type: 'in-term'; readonly nodes: Nodes; readonly term: number }
  | { readonly type: 'term-reached'; readonly term: number }
  | { readonly type: 'down'; readonly node: NodeId }
  | { readonly type: 'all-up' }
  | { readonly type: 'at-least-stopped'; readonly count: number }
  | { readonly type: 'at-most-stopped'; readonly count: number }
  | { readonly type: 'at-most-cut'; readonly count: number }
  | { readonly type: 'committed'; readonly nodes: Nodes | 'any'; readonly index: number }
  | { readonly type: 'log-ends'; readonly nodes: Nodes; readonly index: number }
  | { readonly type: 'entry'; readonly nodes: Nodes; readonly index: number; readonly claim: EntryClaim }
  | { readonly type: 'stored'; readonly nodes: Nodes; readonly pair: Pair }
  | { readonly type: 'read'; readonly pair: Pair }
  | { readonly type: 'answered' }
  | { readonly type: 'pending' }
  | { readonly type: 'incident'; readonly incident: IncidentType }
  | { readonly type: 'event'; readonly words: string };

/** `all` means the nodes that are not down. */
export type Nodes = readonly NodeId[] | 'all';

export type NamedRole = 'leader' | 'follower' | 'candidate';

/** An empty value also stands for an absent key. */
export interface Pair {
  readonly key: string;
  readonly value: string;
}

export type EntryClaim =
  | { readonly type: 'no-op' }
  | { readonly type: 'committed' }
  | { readonly type: 'not-committed' }
  | { readonly type: 'of-term'; readonly term: number }
  | { readonly type: 'write'; readonly pair: Pair };

export type IncidentType =
  'write-committed' | 'write-overwritten' | 'acknowledged-write-lost' | 'stale-read' | 'stale-read-via-lease';
