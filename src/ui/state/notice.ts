import type { ClusterNoticeCause, FullStorage } from '../../play/control/cluster-update.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { View } from '../../core/timeline/view/view.ts';

export interface Crash {
  readonly node: NodeId;
  readonly atUs: number;
  readonly reason: string;
}

/** The subject of a notice. The notice ends with it. Every cause except `page` and `unsaved` also ends when another run is shown. */
export type NoticeCause =
  | Exclude<ClusterNoticeCause, { readonly type: 'crash' }>
  | { readonly type: 'run' }
  /** Its offer holds the only copy of some data, so only the person ends it. */
  | { readonly type: 'unsaved' }
  /** A note on a line of a story or a challenge. Ends when the next one opens. */
  | { readonly type: 'story-file' }
  /** Advice on a gesture. There is one such notice, which ends with the next gesture, or with the next action after that many. */
  | { readonly type: 'gesture'; readonly actionCount: number }
  /** Ends when a node leads. */
  | { readonly type: 'no-leader' }
  /** An impossible action. Ends when the action is possible, or impossible for another reason. */
  | { readonly type: 'refusal'; readonly holdsIn: (view: View) => boolean }
  /** Other work that failed. Ends with the next action, after that many. */
  | { readonly type: 'failure'; readonly actionCount: number }
  /** Nodes that crashed alike. Ends when all of them run again. */
  | { readonly type: 'crashes'; readonly crashes: readonly Crash[]; readonly full: FullStorage | undefined }
  /** Nodes wait to be added. There is one such notice, which the queue ends. */
  | { readonly type: 'additions' };

export interface Notice {
  readonly id: number;
  readonly level: 'info' | 'problem';
  readonly message: string;
  /** Something that the person can do about it. */
  readonly offer?: { readonly label: string; readonly accept: () => void } | undefined;
  readonly cause: NoticeCause;
}

export function holdsUnsavedData({ cause }: Notice): boolean {
  return cause.type === 'unsaved';
}
