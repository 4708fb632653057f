import type { NodeId } from '../../core/raft/types.ts';

export const storyParts = ['stage', 'map', 'logs', 'data', 'requests', 'diagram', 'headline', 'node'] as const;

/** A part of the screen that a step can show. */
export type StoryPart = (typeof storyParts)[number];

/** Something that a step points at. Without `nodes`, or without `from` and `to`, it means all that match. */
export type Target =
  | { readonly type: 'node'; readonly node: NodeId }
  | { readonly type: 'entry'; readonly index: number; readonly nodes?: readonly NodeId[] }
  | { readonly type: 'message'; readonly messageType: string; readonly from?: string; readonly to?: string };

/** A drawing in place of the cluster, for servers that do not run Raft. */
export interface DrawnScene {
  readonly servers: readonly {
    readonly name: string;
    readonly holds: readonly string[];
    readonly state: 'up' | 'down' | 'wrong';
    readonly note?: string;
  }[];
  /** `to` is the name of a server. */
  readonly clients: readonly { readonly name: string; readonly says?: string; readonly to?: string }[];
  /** The link between the servers. */
  readonly link: 'none' | 'up' | 'cut';
  /** The names of two majorities. With them the scene has only the names of its servers, and two outlines that the reader moves. */
  readonly majorities?: readonly string[];
}
