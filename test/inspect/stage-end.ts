import { readTrace } from '../../src/core/check/traces/read-content.ts';
import { Timeline } from '../../src/core/timeline/timeline.ts';
import { nodesOf } from '../../src/core/timeline/view/selectors.ts';

interface StageEnd {
  /** The members that wear a crown. */
  readonly leaders: readonly { readonly name: string; readonly term: number }[];
}

/** Plays the trace of a report to its last moment, as the stage does. */
export function endOfStage(trace: string): StageEnd {
  const read = readTrace(trace);
  if (read === undefined || 'error' in read) throw new Error(read?.error);
  const timeline = new Timeline(read.trace.config);
  timeline.append(read.trace.events);
  const { view } = timeline;
  const leaders = nodesOf(view)
    .filter(({ id, role }) => role === 'leader' && view.world.machines[id]?.status === 'up')
    .map(({ id, term }) => ({ name: read.trace.names[id] ?? id, term }));
  return { leaders };
}
