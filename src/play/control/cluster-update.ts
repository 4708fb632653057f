import type { NodeId } from '../../core/raft/types.ts';
import type { TimelineEvent } from '../../core/timeline/events/event.ts';
import type { RunConfig } from '../../core/run/run.ts';
import type { Timeline } from '../../core/timeline/timeline.ts';
import type { ClockStatus } from './clock-status.ts';

/** The moment to which Undo or Redo is going, after the event at `index` of a timeline that has it already. */
export interface Preview {
  readonly timeline: Timeline;
  readonly index: number;
  readonly atUs: number;
}

/** The storage that was full at a node's write: its simulated disk, or the browser's own. */
export type FullStorage = 'disk' | 'browser';

/** The subject of a notice, if that is not the whole run. `page` holds for all runs of the page, such as a lack of storage. */
export type ClusterNoticeCause =
  | { readonly type: 'page' }
  | { readonly type: 'breakpoint'; readonly atUs: number }
  | { readonly type: 'crash'; readonly node: NodeId; readonly atUs: number; readonly full: FullStorage | undefined };

export type ClusterUpdate =
  /** New events, in timeline order. They are on the timeline already. */
  | { readonly type: 'events'; readonly events: readonly TimelineEvent[]; readonly clock: ClockStatus }
  /** A new timeline replaces the former one. Each new listener gets this first. Only the control appends to it. */
  | {
      readonly type: 'started';
      readonly seed: number;
      readonly config: RunConfig;
      readonly timeline: Timeline;
      readonly clock: ClockStatus;
    }
  | { readonly type: 'clock'; readonly clock: ClockStatus; readonly preview?: Preview | undefined }
  /** A message for the person, for example about a failed database. */
  | {
      readonly type: 'notice';
      readonly level: 'info' | 'problem';
      readonly message: string;
      readonly cause?: ClusterNoticeCause;
      /** A timeline of a real cluster that has ended, and that the browser has not stored whole. */
      readonly formerTimeline?: Timeline;
      /** When that timeline began. */
      readonly formerStartedAt?: string;
    };
