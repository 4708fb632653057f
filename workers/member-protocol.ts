import type { TabRequest, TabResult } from '../src/adapter/protocol/tab-requests.ts';
import type { Refusal } from '../src/core/driver/node-driver.ts';
import type { NodeEnvelope } from '../src/core/driver/node-event-loop.ts';
import type { NodeId } from '../src/core/raft/types.ts';
import type { TimelineEvent } from '../src/core/timeline/events/event.ts';
import type { RunConfig } from '../src/core/timeline/run/run.ts';

/** From a page to the worker that runs its member of a real cluster. */
export type ToMember =
  | {
      readonly type: 'start';
      readonly node: NodeId;
      readonly cluster: string;
      readonly database: string;
      readonly config: RunConfig;
      /** Whether the node has run before. An empty database then means data loss. */
      readonly hasBegun: boolean;
    }
  | { readonly type: 'receive'; readonly envelope: NodeEnvelope }
  | { readonly type: 'report-state' }
  | { readonly type: 'ask'; readonly id: number; readonly request: TabRequest }
  | { readonly type: 'slow-motion'; readonly isOn: boolean }
  | { readonly type: 'stop' };

export type MemberAnswer = TabResult | Refusal;

/** From the worker to its page. */
export type FromMember =
  | { readonly type: 'started' }
  | { readonly type: 'send'; readonly envelope: NodeEnvelope }
  /** Times in microseconds since 1970. */
  | { readonly type: 'events'; readonly events: readonly TimelineEvent[] }
  | { readonly type: 'answer'; readonly id: number; readonly answer: MemberAnswer }
  | { readonly type: 'stopped' }
  /** The node failed. `isDataLost`: its database is empty or corrupt, so it can never start again. */
  | { readonly type: 'failed'; readonly message: string; readonly isDataLost?: boolean };
