import { type LazyPart, lazyPart } from '../state/lazy-part.tsx';
import type { PlaceId } from '../state/places.ts';
import type { ScreenRequest } from '../state/store.ts';

// The only file that imports features. Each loads after the stage, when it is drawn or asked for.

/** The pages beside Play. */
export const placePages: Readonly<Record<Exclude<PlaceId, 'play'>, LazyPart>> = {
  learn: lazyPart('The course', async () => (await import('../features/learn/learn-page.tsx')).LearnPage),
  build: lazyPart('Build', async () => (await import('../features/build/build-page.tsx')).BuildPage),
  lab: lazyPart('The lab', async () => (await import('../features/lab/lab-page.tsx')).LabPage),
  inspect: lazyPart('Inspect', async () => (await import('../features/inspect/inspect-page.tsx')).InspectPage),
};

export const loadChallengeOpener = () => import('../features/learn/challenge/open-challenge.ts');
export const loadFileOpener = () => import('../features/inspect/open-files.ts');
export const loadStoryOpener = () => import('../features/learn/open-story.ts');
export const loadStoryFrame = () => import('../features/learn/story-frame.tsx');

// Parts of the header.

export const SabotageMark = lazyPart(
  'The list of broken rules',
  async () => (await import('../features/checks/sabotage-mark.tsx')).SabotageMark,
);
export const CommandPalette = lazyPart(
  'The list of commands',
  async () => (await import('../features/palette/command-palette.tsx')).CommandPalette,
);

/** A view of the cluster that links and frames can name by its id. */
export interface Panel {
  readonly id: string;
  readonly title: string;
  /** Its tab shows this when the tab for regions takes room. */
  readonly shortTitle?: string;
  /** The one question that the panel answers. */
  readonly question: string;
  readonly Content: LazyPart;
  /** Drawn on its tab. */
  readonly Mark?: LazyPart;
  /** The request that opens its tab. */
  readonly request?: ScreenRequest;
  /** Only a cluster with regions has its tab. */
  readonly needsRegions?: boolean;
}

const loadClient = () => import('../features/client/client-panel.tsx');

export const WriteBox = lazyPart('The write box', async () => (await loadClient()).WriteBox);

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
  title: 'Data',
  question: 'What is stored?',
  Content: lazyPart('The data', async () => (await import('../views/logs/state-panel.tsx')).StatePanel),
};

const logsAndDataPanel: Panel = {
  ...logsPanel,
  title: 'Logs and data',
  shortTitle: 'Logs',
  Content: lazyPart('The panel of the logs', async () => (await import('../views/logs/logs-and-data.tsx')).LogsAndData),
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
  needsRegions: true,
};

const eventsPanel: Panel = {
  id: 'timeline',
  title: 'Events',
  question: 'What happened, and why?',
  Content: lazyPart('The events', async () => (await import('../views/events/events-panel.tsx')).EventsPanel),
};

export const diagramPanel: Panel = {
  id: 'diagram',
  title: 'Diagram',
  question: 'What happened when?',
  Content: lazyPart('The diagram', async () => (await import('../views/diagram/diagram-panel.tsx')).DiagramPanel),
};

const changesPanel: Panel = {
  id: 'changes',
  title: 'Changes',
  question: 'What changed between two moments?',
  Content: lazyPart('The changes', async () => (await import('../features/changes/changes-panel.tsx')).ChangesPanel),
  request: 'changes',
};

const loadAlert = () => import('../features/checks/violation-alert.tsx');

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
  question: 'Which runs are saved, and how do they differ?',
  Content: lazyPart('The saved runs', async () => (await import('../features/runs/runs-panel.tsx')).RunsPanel),
  request: 'runs',
};

/** The tabs beside the stage. */
export const sideTabs: readonly [Panel, ...Panel[]] = [
  logsAndDataPanel,
  latencyPanel,
  eventsPanel,
  checksPanel,
  changesPanel,
  runsPanel,
];

/** The panels that `?embed=` can name beside the ring. A frame stores nothing, so it has no saved runs. */
export const framePanels: readonly Panel[] = [
  clientPanel,
  statePanel,
  logsPanel,
  eventsPanel,
  diagramPanel,
  changesPanel,
  checksPanel,
];

// Parts of the stage.

export const Invitation = lazyPart(
  'The first steps',
  async () => (await import('../features/invitations/invitation.tsx')).Invitation,
);
export const StageTools = lazyPart(
  'The tools',
  async () => (await import('../features/faults/stage-tools.tsx')).StageTools,
);

// Parts above the write box.

export const ChallengeCard = lazyPart(
  'The challenge',
  async () => (await import('../features/learn/challenge/challenge-card.tsx')).ChallengeCard,
);
export const RealCard = lazyPart(
  'The card of the real cluster',
  async () => (await import('../features/inspect/real-card.tsx')).RealCard,
);
export const ProgramCard = lazyPart(
  'The card of the program',
  async () => (await import('../features/build/program-card.tsx')).ProgramCard,
);
export const FileCard = lazyPart(
  'The card of the file',
  async () => (await import('../features/inspect/file-card.tsx')).FileCard,
);

// Parts of the clock.

export const ClockBar = lazyPart('The clock', async () => (await import('../features/clock/clock-bar.tsx')).ClockBar);

// Parts that belong to no place.

/** Checks the run. It loads a moment after the stage; a run from a link waits for it. */
export const InvariantWatcher = lazyPart('The invariant checker', async () => (await loadAlert()).InvariantWatcher);

interface Overlay {
  readonly Part: LazyPart;
  /** The requests that open it. */
  readonly requests: readonly ScreenRequest[];
}

/** Dialogs, which load when a person asks for them. */
export const dialogs: readonly Overlay[] = [
  {
    Part: lazyPart(
      'The list of faults',
      async () => (await import('../features/learn/faults-dialog.tsx')).FaultsDialog,
    ),
    requests: ['story-faults'],
  },
  {
    Part: lazyPart(
      'The form for a new cluster',
      async () => (await import('../features/new-cluster/new-cluster-dialog.tsx')).NewClusterDialog,
    ),
    requests: ['new-cluster', 'new-cluster-cities', 'new-cluster-table'],
  },
  {
    Part: lazyPart('The help', async () => (await import('../features/help/help-dialog.tsx')).HelpDialog),
    requests: ['help'],
  },
  {
    Part: lazyPart('The fuzzer', async () => (await import('../features/checks/fuzz-dialog.tsx')).FuzzDialog),
    requests: ['fuzz'],
  },
  {
    Part: lazyPart(
      'The list of rules',
      async () => (await import('../features/checks/sabotage-dialog.tsx')).SabotageDialog,
    ),
    requests: ['break-rules'],
  },
  {
    Part: lazyPart(
      'The form to share and export',
      async () => (await import('../features/share/share-dialog.tsx')).ShareDialog,
    ),
    requests: ['export', 'export-events', 'record-story', 'picture'],
  },
];
