import { createStore, type StoreApi } from 'zustand/vanilla';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { usePlayground } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { createTimeWindow, defaultWindow, type TimeWindowStore, wholeRun } from './time-window.ts';
import { spacingOf, toSpaced } from '../../../core/timeline/view/spacing.ts';

/** How the diagram shows a run. The diagram and the tools of the clock share it. */
interface RunDiagram {
  readonly timeWindow: TimeWindowStore;
  readonly search: StoreApi<{ readonly isOpen: boolean }>;
}

const diagrams = new WeakMap<Timeline, RunDiagram>();

/** The state of the diagram of the run on the screen. Another run starts with its own. A file starts as a whole. */
export function useRunDiagram(): RunDiagram {
  return usePlayground(runDiagramOf);
}

export function runDiagramOf({ liveTimeline: timeline, clock }: Playground): RunDiagram {
  const isFile = clock.file !== undefined;
  const known = diagrams.get(timeline) ?? {
    timeWindow: createTimeWindow(
      (isFile ? wholeRun : defaultWindow)(toSpaced(spacingOf(timeline), timeline.view.atUs)),
    ),
    search: createStore(() => ({ isOpen: false })),
  };
  diagrams.set(timeline, known);
  return known;
}
