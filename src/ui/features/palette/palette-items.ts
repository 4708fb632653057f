import {
  FIXED_CLUSTER,
  FIXED_MEMBERS,
  NO_DELAYS,
  NO_PROGRAM_RUN,
  ONLY_WRITES,
  OWN_TIMEOUTS,
} from '../../../exam/browser/program-limits.ts';
import { hasRun } from '../../../play/control/clock-status.ts';
import { type Command, isClusterCommand } from '../../../play/control/commands/command.ts';
import { parseCommandLine, parseLineInView } from '../../../play/control/commands/parse.ts';
import { planCommand } from '../../../play/control/commands/plan.ts';
import { defaultLoad } from '../../../core/run/load.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { openPlace, type PlaceId } from '../../state/places.ts';
import { presentingStore, setPresenting } from '../../state/presenting.ts';
import { copyLink } from '../../state/runs/copy-link.ts';
import { openSample, sampleTraces } from '../../state/runs/files.ts';
import { saveRun } from '../../state/runs/save-run.ts';
import { returnToOwnCluster } from '../../state/runs/own-cluster.ts';
import { typedNamesOf } from '../../state/runs/typed-answer.ts';
import { canShowMap, chooseStageView } from '../../state/stage-view.ts';
import { jumpKinds } from '../../state/clock-keys.ts';
import type {
  PlaybackActions,
  Playground,
  PlaygroundActions,
  PlaygroundStore,
  ScreenRequest,
} from '../../state/store.ts';
import { addNode } from '../../views/actions/add-node.ts';
import { addInTurn } from '../../views/actions/addition-queue.ts';
import { addNodeItems, leaveJointAction, nodeActions } from '../../views/actions/action-list.ts';
import { type ActionItem, canReviveSeveral, clusterActions, withLimits } from '../../views/actions/cluster-actions.ts';
import { reviveAll } from '../../views/actions/use-revive-all.ts';
import { chooseTheme, themeChoices } from '../../widgets/theme.ts';
import { describeRedo, describeUndo } from '../../state/undo-labels.ts';
import { runOnPage } from '../../state/run-on-page.ts';
import { listHandCommands } from './hand-commands.ts';
import { listRegionCommands } from './region-commands.ts';
import { chosenSpeedOf } from '../../state/playback.ts';

export interface PaletteItem {
  readonly label: string;
  /** Clock, n1, Network, ... */
  readonly group: string;
  readonly run: (page: Page) => void;
  /** Why the item has no effect now. */
  readonly reason: string | undefined;
  /** Without it, Play is shown first, so that the person sees the effect. */
  readonly keepsPlace?: boolean;
  /** Other names under which people look for it. */
  readonly keywords?: readonly string[] | undefined;
  /** The text around a match. The parts at odd positions are the words that match. */
  readonly excerpt?: readonly string[];
  /** For a hit in the manual: a whole page, or the kind of page that has the passage. */
  readonly source?: 'page' | 'guide' | 'reference';
}

/** The parts of the page that the commands of the palette use. */
interface Page {
  readonly store: PlaygroundStore;
  readonly actions: PlaygroundActions;
}

/** The most lines that are listed at once. */
export const MAX_LISTED = 60;

const speeds: readonly (readonly [label: string, timesRealTime: number | 'auto'])[] = [
  ['Auto', 'auto'],
  ['1/1000 of real time', 0.001],
  ['1/100 of real time', 0.01],
  ['1/10 of real time', 0.1],
  ['Real time', 1],
  ['10 times real time', 10],
  ['20 times real time', 20],
];

/** The request decides which place is shown. */
function requestItem(label: string, group: string, request: ScreenRequest): PaletteItem {
  return { label, group, run: ({ actions }) => actions.show(request), reason: undefined, keepsPlace: true };
}

function placeItem(label: string, place: PlaceId): PaletteItem {
  return { label, group: 'Place', run: () => openPlace(place), reason: undefined, keepsPlace: true };
}

/** `programLimit` says why the item is impossible while the nodes run a person's program. */
const screenItems: readonly (PaletteItem & { readonly programLimit?: string })[] = [
  placeItem('Go to Play: the live cluster', 'play'),
  placeItem('Go to Learn: the course and challenges', 'learn'),
  placeItem('Go to Build: write your own Raft', 'build'),
  { ...placeItem('Go to Lab: measure elections, throughput and latency', 'lab'), keywords: ['stragglers'] },
  placeItem('Go to Inspect: files, traces and logs of broken clusters', 'inspect'),
  {
    ...requestItem('New cluster…', 'Run', 'new-cluster'),
    keywords: ['without the no-op', 'noop', 'nearest to the paper', 'no pipelining', 'plain replication'],
    programLimit: FIXED_CLUSTER,
  },
  {
    ...requestItem('Network: latency, loss, duplication…', 'Network', 'network'),
    keywords: ['out of order', 'reordering'],
  },
  {
    ...requestItem('Disks: write latency, message delay…', 'Cluster', 'disk'),
    keywords: ['slow disks'],
    programLimit: NO_DELAYS,
  },
  { ...requestItem('Timeouts: elections, heartbeats, lease…', 'Cluster', 'timing'), programLimit: OWN_TIMEOUTS },
  { ...requestItem('Load: steady requests, with a graph…', 'Client', 'load'), programLimit: ONLY_WRITES },
  requestItem('Share and export…', 'Run', 'export'),
  {
    ...requestItem('Export events…', 'Run', 'export-events'),
    keywords: ['log.html', 'logs.txt', 'metadata.txt', 'dump.txt'],
  },
  { ...requestItem('Record as a story…', 'Run', 'record-story'), programLimit: NO_PROGRAM_RUN },
  requestItem('Open file…', 'Run', 'open-run'),
  requestItem('Save picture or animation…', 'Run', 'picture'),
  requestItem('Look inside a node: its state and decisions', 'Run', 'node'),
  requestItem('Saved runs, branches and recordings', 'Run', 'runs'),
  {
    ...requestItem('Analyze typed logs: can this happen, who can win, what is safe?', 'Run', 'edit-logs'),
    keywords: ['edit logs', 'who can become leader?'],
  },
  requestItem('Leader changes and outages', 'Run', 'leader-changes'),
  {
    ...requestItem('Time tools', 'Clock', 'time-tools'),
    keywords: ['jump to', 'breakpoints', 'zoom the diagram', 'search the diagram', 'key to the diagram'],
  },
  {
    label: 'Maximise the diagram',
    group: 'Page',
    keywords: ['maximize', 'enlarge'],
    run: ({ store }) => store.setState({ maximized: 'diagram' }),
    reason: undefined,
  },
  {
    label: 'All keys, by node',
    group: 'Page',
    run: ({ store }) => store.setState({ maximized: 'logs' }),
    reason: undefined,
  },
  requestItem('Legend of the stage', 'Run', 'legend'),
  { ...requestItem('Fuzz for bugs…', 'Checks', 'fuzz'), programLimit: FIXED_CLUSTER },
  { ...requestItem('Break rules on purpose…', 'Checks', 'break-rules'), programLimit: FIXED_CLUSTER },
  { ...requestItem('Checks: invariants', 'Checks', 'invariants'), keepsPlace: false },
  requestItem('Attach to a real cluster…', 'Cluster', 'attach'),
  requestItem('What changed?', 'Run', 'changes'),
  requestItem('Shortcuts and glossary', 'Help', 'help'),
  {
    label: 'Manual: all guides and the reference',
    group: 'Help',
    keywords: ['docs', 'documentation'],
    run: () => void open('manual/index.html', '_blank', 'noopener'),
    reason: undefined,
    keepsPlace: true,
  },
  ...themeChoices.map(({ value, label }) => ({
    label: `Theme: ${label}`,
    group: 'Page',
    run: () => chooseTheme(value),
    reason: undefined,
    keepsPlace: true,
  })),
  ...sampleTraces.map(({ name, path }) => ({
    label: `Sample trace: ${name}`,
    group: 'Run',
    run: ({ store, actions }: Page) => actions.attempt(() => openSample(store, path, actions)),
    reason: undefined,
  })),
];

const reviveAllItem: PaletteItem = {
  label: 'Revive all',
  // The typed line above it has the same words, and starts removed nodes too.
  group: 'Except removed nodes',
  run: ({ store, actions }) => reviveAll(store, actions),
  reason: undefined,
};

function mapItem(playground: Playground): PaletteItem {
  return {
    label: 'Map of regions',
    group: 'Page',
    run: ({ store, actions }) => {
      chooseStageView(store, 'map');
      actions.show('stage');
    },
    reason: canShowMap(playground) ? undefined : 'This cluster has no regions.',
  };
}

function listClockItems({ clock, cursor, timeline, playback }: Playground): readonly PaletteItem[] {
  return [
    (playback?.isPlaying ?? clock.playing)
      ? playbackItem('Pause', ({ pause }) => pause())
      : playbackItem('Play', ({ play }) => play()),
    playbackItem('Step to the next event', ({ step }) => step(1)),
    playbackItem(
      'Step back one event',
      ({ step }) => step(-1),
      (cursor ?? timeline.length) === 0 ? 'There is no earlier event.' : undefined,
    ),
    {
      label: 'Back to live',
      group: 'Clock',
      run: ({ actions }) => actions.rewind(undefined),
      reason: cursor === undefined ? 'The screen shows the cluster live.' : undefined,
    },
    {
      label: 'Continue from here',
      group: 'Run',
      run: ({ store, actions }) => {
        const now = store.getState();
        actions.branch({ index: now.cursor ?? now.timeline.length - 1 });
      },
      reason: cursor === undefined ? 'First choose an earlier moment.' : undefined,
    },
  ];
}

/** Lists every action by name, the most frequent first. */
export function paletteItems(playground: Playground): readonly PaletteItem[] {
  const { view, clock, playback, opened } = playground;
  const { real, file, program } = clock;
  const noLoad = program && ONLY_WRITES;
  const noRun = program ? NO_PROGRAM_RUN : (real ?? file) && 'Only simulated clusters can be played again.';
  const [undo, redo] = [describeUndo(playground), describeRedo(playground)];
  return [
    ...listClockItems(playground),
    {
      // A person searches for the word, which the button of a real cluster lacks.
      label: undo === undefined ? 'Undo' : real === undefined ? undo : `Undo: ${undo}`,
      group: 'Run',
      run: ({ actions }) => actions.undo(),
      reason: undo === undefined ? 'There is nothing to undo.' : undefined,
    },
    {
      label: redo ?? 'Redo',
      group: 'Run',
      run: ({ actions }) => actions.redo(),
      reason: redo === undefined ? 'There is nothing to redo.' : undefined,
    },
    ...listHandCommands(playground).map(({ label, command, reason, keywords }) => ({
      ...commandItem('By hand', label, command, reason),
      keywords,
    })),
    ...withLimits(clusterActions(view), clock).map((item) => actionItem('Network', item.label, item)),
    ...(canReviveSeveral(view, clock) ? [reviveAllItem] : []),
    ...withLimits([electionsItem(view)], clock).map((item) => actionItem('Cluster', item.label, item)),
    view.world.load === undefined
      ? commandItem(
          'Client',
          'Start a load',
          { type: 'action', action: { type: 'set-load', load: defaultLoad } },
          noLoad,
        )
      : commandItem('Client', 'Stop the load', { type: 'action', action: { type: 'set-load' } }),
    ...leaveJointAction(view).map((item) => actionItem('Cluster', item.label, item)),
    commandItem('Breakpoints', 'Pause when a leader is elected', {
      type: 'break',
      breakpoint: { event: 'became-leader' },
    }),
    commandItem(
      'Breakpoints',
      'Remove all breakpoints',
      { type: 'break', breakpoint: undefined },
      (clock.breakpoints ?? []).length === 0 ? 'There is no breakpoint.' : undefined,
    ),
    ...addNodeItems(view).map(({ label, voter, reason }) => ({
      label,
      group: 'Cluster',
      run: ({ store, actions }: Page) => addNode(store, actions, { voter }),
      reason: program ? FIXED_MEMBERS : reason,
    })),
    ...(
      [
        ['Copy link to this moment', 'link'],
        ['Copy HTML to embed this moment', 'frame'],
      ] as const
    ).map(([label, form]) => ({
      label,
      group: 'Run',
      run: ({ store, actions }: Page) => actions.attempt(() => copyLink(store, actions, form)),
      reason: noRun,
    })),
    {
      label: 'Save run',
      group: 'Run',
      run: ({ store, actions }) => actions.attempt(() => saveRun(store, actions)),
      reason: noRun,
    },
    {
      label: 'Back to my cluster',
      group: 'Run',
      run: ({ store, actions }) => actions.attempt(() => returnToOwnCluster(store, actions)),
      reason: (opened ?? real ?? file ?? program) === undefined ? 'The page shows your cluster.' : undefined,
    },
    {
      label: presentingStore.getState() ? 'Stop presenting' : 'Present: large type for a projector',
      group: 'Page',
      run: () => setPresenting(!presentingStore.getState()),
      reason: undefined,
      keepsPlace: true,
    },
    ...screenItems.map((item) => ({ ...item, reason: program && item.programLimit })),
    mapItem(playground),
    {
      label: 'Reset the sizes of the panels',
      group: 'Page',
      run: () => {
        const doubleClick = new MouseEvent('dblclick', { bubbles: true });
        for (const boundary of document.querySelectorAll('.splitter')) boundary.dispatchEvent(doubleClick);
      },
      reason: undefined,
    },
    {
      label: 'First steps',
      group: 'Help',
      run: ({ actions }) => actions.show('first-steps'),
      reason: program ? 'They need your own cluster.' : (real ?? file) && 'They need a simulated cluster.',
    },
    ...(real === undefined ? [] : [commandItem('Cluster', 'Detach from the real cluster', { type: 'detach' })]),
    ...view.world.nodes.flatMap((node) =>
      withLimits(nodeActions(view, node).flat(), clock).flatMap((entry) =>
        entry.type === 'item'
          ? [actionItem(node, `${labelsBeforeNode[entry.label] ?? entry.label} ${node}`, entry)]
          : entry.items.map((item) => actionItem(node, `${node}: ${entry.label}, ${item.label}`, item)),
      ),
    ),
    ...jumpKinds.flatMap(({ id, label }) => [
      playbackItem(`Next ${label.toLowerCase()}`, ({ jump }) => jump(id, 1)),
      playbackItem(`Previous ${label.toLowerCase()}`, ({ jump }) => jump(id, -1)),
    ]),
    ...speeds
      .filter(([, speed]) => speed !== 'auto' || hasRun(clock))
      .map(([label, timesRealTime]) =>
        playbackItem(
          `Speed: ${label}`,
          ({ setSpeed }) => setSpeed(timesRealTime),
          chosenSpeedOf(playback ?? clock) === timesRealTime ? 'The clock runs at this speed.' : undefined,
        ),
      ),
    ...(hasRun(clock) ? regionItems(view) : []),
  ];
}

function electionsItem({ world }: View): ActionItem {
  const isManual = world.manualElections !== true;
  const label = isManual ? 'Elections only when I say: stop the timers' : 'Automatic elections: start the timers';
  return { type: 'item', label, action: { type: 'set-elections', isManual }, reason: undefined };
}

function regionItems(view: View): readonly PaletteItem[] {
  return listRegionCommands(view.world).flatMap(([label, line]) => {
    const parsed = parseCommandLine(line, view.world.nodes, undefined, view.world);
    return 'error' in parsed
      ? []
      : typedItem(label, parsed.command, view).map((item) => ({ ...item, group: 'Regions' }));
  });
}

/** The labels that change when the name of a node follows. */
const labelsBeforeNode: Readonly<Record<string, string>> = {
  'Transfer leadership here': 'Transfer leadership to',
  'Start election': 'Start election on',
  'Heal cuts': 'Heal cuts of',
};

const actionKeywords: Readonly<Partial<Record<ActionItem['action']['type'], readonly string[]>>> = {
  split: ['network partition'],
  heal: ['heal'],
  'damage-disk': ['corrupt'],
  'empty-disk': ['wipe', 'erase'],
  'set-elections': ['manual elections'],
};

function actionItem(group: string, label: string, { action, followUps, reason, risk }: ActionItem): PaletteItem {
  return {
    label,
    group: risk ?? group,
    run: ({ actions }) => actions.act(action, followUps),
    reason,
    keywords: actionKeywords[action.type],
  };
}

function playbackItem(label: string, act: (playback: PlaybackActions) => void, reason?: string): PaletteItem {
  return { label, group: 'Clock', run: ({ actions }) => act(actions.playback), reason };
}

function commandItem(group: string, label: string, command: Command, reason?: string): PaletteItem {
  const run = ({ store, actions }: Page): void => {
    if (command.type === 'play' || command.type === 'step') actions.rewind(undefined);
    const perform = async (): Promise<void> => {
      const answer = await runOnPage(store.getState(), actions, command);
      if (answer !== '' && ['operation', 'undo', 'reset'].includes(command.type)) actions.notify('info', answer);
    };
    if (command.type === 'add-node') addInTurn(store, actions, perform);
    else actions.attempt(perform);
  };
  return { label, group, run, reason };
}

/**
 * Finds the items whose name holds all words of the text; those that start with it come first. If the text is itself a command,
 * that leads the list, except one that starts a new cluster. Without a text, only possible actions are listed. `answers` to the
 * text follow the actions. The best ones come before the copies, for other nodes, of an action that only contains the words.
 */
export function findItems(
  text: string,
  items: readonly PaletteItem[],
  { view, control, clock }: Playground,
  answers: readonly PaletteItem[] = [],
): readonly PaletteItem[] {
  const search = text.trim().toLowerCase().replace(/\s+/g, ' ');
  if (search === '') return items.filter(({ reason }) => reason === undefined).slice(0, MAX_LISTED);
  const parsed = parseLineInView(text, view, typedNamesOf({ control }), clock.real?.deviceNames);
  const typed = 'command' in parsed ? typedItem(text.trim(), parsed.command, view) : [];
  const found = items.filter((item) => {
    const name = [item.label, item.group, ...(item.keywords ?? [])].join(' ').toLowerCase();
    return search.split(' ').every((word) => name.includes(word));
  });
  const first = found.filter((item) => item.label.toLowerCase().startsWith(search));
  const others = found.filter((item) => !first.includes(item));
  const isReset = 'command' in parsed && parsed.command.type === 'reset';
  const named = isReset ? [...first, ...typed, ...others] : [...typed, ...first, ...others];
  const listed = named.slice(0, MAX_LISTED - answers.length);
  const repeats = listed.filter(
    (item) => others.includes(item) && others.find((other) => nameAction(other) === nameAction(item)) !== item,
  );
  const hasNode = /\d/.test(search);
  return hasNode
    ? [...listed, ...answers]
    : [...listed.filter((item) => !repeats.includes(item)), ...answers.slice(0, 3), ...repeats, ...answers.slice(3)];
}

/** The same for each node and each value of an action. */
function nameAction({ label }: PaletteItem): string {
  return /\bn\d/.test(label) ? label.replaceAll(/\bn\d+|,.*/g, '') : label;
}

function typedItem(text: string, command: Command, view: View): readonly PaletteItem[] {
  if (['help', 'fuzz', 'runs', 'branch'].includes(command.type)) return [];
  const plan = isClusterCommand(command) ? planCommand(command, { view }) : undefined;
  // A node that refuses does not stop the others.
  const isRefused = plan?.type === 'refusal' && (command.type !== 'several-nodes' || plan.actions.length === 0);
  const group = command.type === 'reset' ? 'Start a new cluster' : 'Run this command';
  return [commandItem(group, text, command, isRefused ? plan.reason : undefined)];
}
