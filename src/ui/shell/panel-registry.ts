import { type LazyPart, lazyPart } from '../state/lazy-part.tsx';
import type { ScreenRequest } from '../state/store.ts';
import { DIAGRAM_ID, DiagramPanel, loadAlert, loadClient } from './registry.ts';

// The part of the registry that only the tabs and the frames need, so it loads with them.

/** A view of the cluster that links and frames can name by its id. */
export interface Panel {
  readonly id: string;
  readonly title: string;
  /** The one question that the panel answers. */
  readonly question: string;
  readonly Content: LazyPart;
  /** Drawn on its tab. */
  readonly Mark?: LazyPart;
  /** The request that opens its tab. */
  readonly request?: ScreenRequest;
  /** True if that request leaves the sheet of a phone closed, because it comes with a new picture on the stage. */
  readonly isQuiet?: boolean;
  /** Its tab is there only in a cluster with regions, in the sheet of a phone, after its request, while messages can wait, or with a second run or a recording. */
  readonly needs?: 'regions' | 'sheet' | 'request' | 'waiting' | 'runs';
}

const clientPanel: Panel = {
  id: 'client',
  title: 'Client',
  question: 'What did I ask, and what happened?',
  Content: lazyPart('The write box', async () => (await loadClient()).ClientPanel),
};

const logsPanel: Panel = {
  id: 'logs',
  title: 'Logs',
  question: 'What is agreed?',
  Content: lazyPart('The panel of the logs', async () => (await import('../views/logs/logs-panel.tsx')).LogsPanel),
};

const statePanel: Panel = {
  id: 'state',
  title: 'Keys',
  question: 'What is stored?',
  Content: lazyPart('The data', async () => (await import('../views/logs/state-panel.tsx')).StatePanel),
  needs: 'sheet',
};

const latencyPanel: Panel = {
  id: 'latency',
  request: 'latency',
  title: 'Latency',
  question: 'Where should the leader be, and what do reads cost?',
  Content: lazyPart(
    'The latency table',
    async () => (await import('../features/latency/latency-panel.tsx')).LatencyPanel,
  ),
  needs: 'regions',
  isQuiet: true,
};

const loadPanel: Panel = {
  id: 'load',
  title: 'Load',
  question: 'What do faults cost the clients?',
  Content: lazyPart('The load', async () => (await import('../features/load/load-panel.tsx')).LoadPanel),
  request: 'load',
  needs: 'request',
};

const eventsPanel: Panel = {
  id: 'timeline',
  title: 'Timeline',
  question: 'What happened, and why?',
  Content: lazyPart('The events', async () => (await import('../views/events/events-panel.tsx')).EventsPanel),
};

const timelinePanel: Panel = {
  ...eventsPanel,
  Content: lazyPart('The timeline', async () => (await import('../views/timeline/timeline-panel.tsx')).TimelinePanel),
  request: 'timeline',
};

export const nodePanel: Panel = {
  id: 'node',
  title: 'Node',
  question: 'What does this node know, and why did it decide so?',
  Content: lazyPart('The state of the node', async () => (await import('../features/node/node-panel.tsx')).NodePanel),
  request: 'node',
};

export const messagesPanel: Panel = {
  id: 'messages',
  title: 'Messages',
  question: 'Which message arrives next?',
  Content: lazyPart(
    'The list of messages',
    async () => (await import('../views/waiting/waiting-panel.tsx')).WaitingPanel,
  ),
  request: 'messages',
  needs: 'waiting',
};

export const diagramPanel: Panel = {
  id: DIAGRAM_ID,
  title: 'Diagram',
  question: 'What happened when?',
  Content: DiagramPanel,
  request: 'diagram',
  needs: 'sheet',
};

const changesPanel: Panel = {
  id: 'changes',
  title: 'Changes',
  question: 'What changed between two moments?',
  Content: lazyPart('The changes', async () => (await import('../features/changes/changes-panel.tsx')).ChangesPanel),
  request: 'changes',
  needs: 'request',
};

const checksPanel: Panel = {
  id: 'invariants',
  title: 'Checks',
  question: 'Does the run follow the rules?',
  Content: lazyPart('The checks', async () => (await import('../features/checks/checks-panel.tsx')).ChecksPanel),
  Mark: lazyPart('The mark of a violation', async () => (await loadAlert()).ViolationMark),
  request: 'invariants',
};

const runsPanel: Panel = {
  id: 'runs',
  title: 'Runs',
  question: 'Which runs and recordings does this browser keep?',
  Content: lazyPart('The saved runs', async () => (await import('../features/runs/runs-panel.tsx')).RunsPanel),
  request: 'runs',
  needs: 'runs',
};

/** The tabs beside the stage. One that appears later goes to the end of the row. */
export const sideTabs: readonly [Panel, ...Panel[]] = [
  timelinePanel,
  nodePanel,
  statePanel,
  checksPanel,
  diagramPanel,
  latencyPanel,
  runsPanel,
  loadPanel,
  changesPanel,
  messagesPanel,
];

/** The panels that `?embed=` can name beside the ring. A frame stores nothing, so it has no saved runs. */
export const framePanels: readonly Panel[] = [
  clientPanel,
  statePanel,
  logsPanel,
  nodePanel,
  eventsPanel,
  diagramPanel,
  changesPanel,
  checksPanel,
];
