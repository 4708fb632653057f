import { Dialog } from 'radix-ui';
import { type KeyboardEvent, useId, useState } from 'react';
import { leaderOf } from '../../../cluster/cluster-control.ts';
import { type Command, parseCommandLine } from '../../../cluster/commands/parse.ts';
import { describeUndo } from '../../../timeline/describe-action.ts';
import { defaultLoad } from '../../../timeline/load.ts';
import { validateAction } from '../../../timeline/validate-action.ts';
import type { View } from '../../../timeline/view.ts';
import { addNodeItems, leaveJointAction, nodeActions } from '../../views/actions/action-list.ts';
import { type ActionItem, clusterActions, withLimits } from '../../views/actions/cluster-actions.ts';
import { glossary } from '../../widgets/explained-text.tsx';
import { useActions, usePlaygroundStore } from '../../shell/hooks.ts';
import { runOnPage } from '../../shell/run-on-page.ts';
import { jumpKinds } from '../../shell/shortcuts.ts';
import type { PlaybackActions, Playground, PlaygroundActions, PlaygroundStore } from '../../shell/store.ts';
import './palette.css';

interface CommandPaletteProps {
  readonly isOpen: boolean;
  readonly setOpen: (isOpen: boolean) => void;
  /** Returns the text that was typed before the palette was loaded. */
  readonly takeTyped: () => string;
}

/** Finds every action by name. */
export function CommandPalette({ isOpen, setOpen, takeTyped }: CommandPaletteProps) {
  return (
    <Dialog.Root open={isOpen} onOpenChange={setOpen}>
      <Dialog.Portal>
        <Dialog.Overlay className="scrim" />
        <Dialog.Content className="palette" aria-describedby={undefined}>
          <Dialog.Title className="visually-hidden">Commands</Dialog.Title>
          <Palette close={() => setOpen(false)} takeTyped={takeTyped} />
        </Dialog.Content>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

interface PaletteProps {
  readonly close: () => void;
  readonly takeTyped: () => string;
}

function Palette({ close, takeTyped }: PaletteProps) {
  const store = usePlaygroundStore();
  const actions = useActions();
  const list = useId();
  const [text, setText] = useState(takeTyped);
  const [position, setPosition] = useState(0);
  // The list does not change while the palette is open. An action that has become impossible reports that when chosen.
  const [items] = useState(() => paletteItems(store.getState()));
  const found = findItems(text, items, store.getState());
  const term = glossary.find(({ forms }) => new RegExp(`^(?:${forms})$`, 'i').test(text.trim()));

  const choose = (item: PaletteItem | undefined): void => {
    if (item === undefined || item.reason !== undefined) return;
    close();
    item.run({ store, actions });
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: -1, PageDown: 8, PageUp: -8 }[event.key];
    if (step !== undefined) {
      event.preventDefault();
      const next =
        Math.abs(step) === 1 ? (position + step + found.length) % Math.max(1, found.length) : position + step;
      setPosition(Math.max(0, Math.min(next, found.length - 1)));
    } else if (event.key === 'Enter') {
      event.preventDefault();
      choose(found[position]);
    }
  };
  return (
    <>
      <input
        type="text"
        className="palette-input"
        role="combobox"
        aria-label="Find an action, or type a command"
        aria-expanded="true"
        aria-controls={list}
        aria-activedescendant={found.length === 0 ? undefined : `${list}-${position}`}
        placeholder="Find an action, or type x=5"
        autoComplete="off"
        spellCheck={false}
        value={text}
        onChange={(event) => {
          setText(event.target.value);
          setPosition(0);
        }}
        onKeyDown={onKeyDown}
      />
      {term !== undefined && (
        <p className="palette-none">
          <strong>{term.name}</strong> {term.meaning}
        </p>
      )}
      <div id={list} className="palette-list" role="listbox" aria-label="Actions">
        {found.map((item, index) => (
          <button
            type="button"
            tabIndex={-1}
            key={`${item.group} ${item.label}`}
            id={`${list}-${index}`}
            role="option"
            aria-selected={index === position}
            aria-disabled={item.reason !== undefined}
            onPointerMove={() => setPosition(index)}
            onClick={() => choose(item)}
            ref={index === position ? (element) => element?.scrollIntoView({ block: 'nearest' }) : undefined}
          >
            <span className="palette-label one-line">{item.label}</span>
            <span className="palette-note note one-line">{item.reason ?? item.group}</span>
          </button>
        ))}
      </div>
      {found.length === 0 && term === undefined && (
        <p className="palette-none">No action has that name. Try kill, split, heal or x=5.</p>
      )}
    </>
  );
}

interface PaletteItem {
  readonly label: string;
  /** Clock, n1, Network, ... */
  readonly group: string;
  readonly run: (page: Page) => void;
  /** Why the item has no effect now. */
  readonly reason: string | undefined;
}

/** The parts of the page that the commands of the palette use. */
interface Page {
  readonly store: PlaygroundStore;
  readonly actions: PlaygroundActions;
}

/** The most lines that are listed at once. */
export const MAX_LISTED = 60;

const speeds: readonly (readonly [label: string, timesRealTime: number])[] = [
  ['1/1000 of real time', 0.001],
  ['1/100 of real time', 0.01],
  ['1/10 of real time', 0.1],
  ['Real time', 1],
  ['10 times real time', 10],
  ['20 times real time', 20],
];

const screenItems: readonly PaletteItem[] = (
  [
    ['New cluster…', 'Run', 'new-cluster'],
    ['Network: latency, loss, duplication…', 'Network', 'network'],
    ['Disks: write latency, message delay…', 'Cluster', 'disk'],
    ['Timeouts: elections, heartbeats…', 'Cluster', 'timing'],
    ['Save or open files…', 'Run', 'export'],
    ['Export events…', 'Run', 'export-events'],
    ['Open file…', 'Run', 'open-run'],
    ['Save picture or animation…', 'Run', 'picture'],
    ['Saved runs and branches', 'Run', 'runs'],
    ['Fuzz for bugs…', 'Run', 'fuzz'],
    ['Open the lab', 'Run', 'lab'],
    ['Learn: stories and challenges', 'Help', 'learn'],
    ['Attach to a real cluster…', 'Cluster', 'attach'],
    ['Invariants', 'Run', 'invariants'],
    ['What changed?', 'Run', 'changes'],
    ['Shortcuts and glossary', 'Help', 'help'],
  ] as const
).map(([label, group, request]) => ({ label, group, run: ({ actions }) => actions.show(request), reason: undefined }));

/** Lists every action by name, the most frequent first. */
function paletteItems({ view, clock, cursor, timeline, playback }: Playground): readonly PaletteItem[] {
  const { real, file, undoable } = clock;
  const undo = undoable === undefined ? 'Undo' : `Undo: ${describeUndo(undoable, clock.undoBackToUs)}`;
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
    commandItem('Run', undo, { type: 'undo' }, undoable === undefined ? 'There is nothing to undo.' : undefined),
    ...withLimits(clusterActions(view), clock).map((item) => actionItem('Network', item.label, item)),
    view.world.load === undefined
      ? commandItem('Client', 'Start a load', { type: 'action', action: { type: 'set-load', load: defaultLoad } })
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
    ...addNodeItems(view).map(({ label, command, reason }) => commandItem('Cluster', label, command, reason)),
    ...(
      [
        ['Copy link to this moment', 'link'],
        ['Copy HTML to embed this moment', 'frame'],
      ] as const
    ).map(([label, form]) => ({
      label,
      group: 'Run',
      run: ({ store, actions }: Page) =>
        actions.attempt(async () => (await import('../../shell/runs/links.ts')).copyLink(store, actions, form)),
      reason: real === undefined ? undefined : 'Only simulated clusters can be played again.',
    })),
    ...screenItems,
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
      reason: real === undefined && file === undefined ? undefined : 'They need a simulated cluster.',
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
    ...speeds.map(([label, timesRealTime]) =>
      playbackItem(
        `Speed: ${label}`,
        ({ setSpeed }) => setSpeed(timesRealTime),
        (playback ?? clock).speed === timesRealTime ? 'The clock runs at this speed.' : undefined,
      ),
    ),
  ];
}

/** The labels that change when the name of a node follows. */
const labelsBeforeNode: Readonly<Record<string, string>> = {
  'Transfer leadership here': 'Transfer leadership to',
  'Heal cuts': 'Heal cuts of',
};

function actionItem(group: string, label: string, { action, reason, risk }: ActionItem): PaletteItem {
  return { label, group: risk ?? group, run: ({ actions }) => actions.act(action), reason };
}

function playbackItem(label: string, act: (playback: PlaybackActions) => void, reason?: string): PaletteItem {
  return { label, group: 'Clock', run: ({ actions }) => act(actions.playback), reason };
}

function commandItem(group: string, label: string, command: Command, reason?: string): PaletteItem {
  const run = ({ store, actions }: Page): void => {
    actions.rewind(undefined);
    actions.attempt(async () => {
      const answer = await runOnPage(store.getState().control, actions, command);
      if (['operation', 'undo', 'reset'].includes(command.type)) actions.notify('info', answer);
    });
  };
  return { label, group, run, reason };
}

/**
 * Finds the items whose name holds all words of the text; those that start with it come first. If the text is itself a command,
 * that leads the list, except one that starts a new cluster.
 */
function findItems(text: string, items: readonly PaletteItem[], { view }: Playground): readonly PaletteItem[] {
  const search = text.trim().toLowerCase().replace(/\s+/g, ' ');
  if (search === '') return items.slice(0, MAX_LISTED);
  const parsed = parseCommandLine(text, view.world.nodes, leaderOf(view));
  const typed = 'command' in parsed ? typedItem(text.trim(), parsed.command, view) : [];
  const found = items.filter((item) => {
    const name = `${item.label} ${item.group}`.toLowerCase();
    return search.split(' ').every((word) => name.includes(word));
  });
  const first = found.filter((item) => item.label.toLowerCase().startsWith(search));
  const others = found.filter((item) => !first.includes(item));
  const isReset = 'command' in parsed && parsed.command.type === 'reset';
  return (isReset ? [...first, ...typed, ...others] : [...typed, ...first, ...others]).slice(0, MAX_LISTED);
}

function typedItem(text: string, command: Command, view: View): readonly PaletteItem[] {
  if (['help', 'fuzz', 'runs', 'branch'].includes(command.type)) return [];
  const change = command.type === 'action' ? validateAction(view.world, command.action, view) : undefined;
  const group = command.type === 'reset' ? 'Start a new cluster' : 'Run this command';
  return [commandItem(group, text, command, change?.possible === false ? change.reason : undefined)];
}
