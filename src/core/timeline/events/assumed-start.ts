import type { Configuration } from '../../raft/types.ts';
import type { EventBody } from './event.ts';

/** The first event of each node of a trace, which does not tell what was on its disk. It also marks a timeline as that of a trace. */
export function assumedStart(configuration: Configuration): Extract<EventBody, { readonly type: 'started' }> {
  const empty = { term: 0, votedFor: undefined, lastIndex: 0, lastTerm: 0 };
  return { type: 'started', ...empty, configuration, deadlineUs: 0, isAssumed: true };
}
