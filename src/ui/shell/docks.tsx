import { type KeyboardEvent, useId, useLayoutEffect, useRef } from 'react';
import { useLayout, usePlayground, usePlaygroundStore, useShown } from './hooks.ts';
import { type LazyPart, lazyPart } from './lazy-part.tsx';
import type { ScreenRequest } from './store.ts';

interface Slot {
  readonly id: string;
  readonly title: string;
  /** The one question that the panel answers. */
  readonly question: string;
  readonly Panel: LazyPart;
  /** Drawn on the tab. */
  readonly Mark?: LazyPart;
}

const client: Slot = {
  id: 'client',
  title: 'Client',
  question: 'What did I ask, and what happened?',
  Panel: lazyPart('The client', async () => (await import('../features/client/client-panel.tsx')).ClientPanel),
};
const state: Slot = {
  id: 'state',
  title: 'State',
  question: 'What is stored?',
  Panel: lazyPart('The state', async () => (await import('../views/logs/state-panel.tsx')).StatePanel),
};
const logs: Slot = {
  id: 'logs',
  title: 'Logs',
  question: 'What is agreed?',
  Panel: lazyPart('The panel of the logs', async () => (await import('../views/logs/logs-panel.tsx')).LogsPanel),
};
const timeline: Slot = {
  id: 'timeline',
  title: 'Timeline',
  question: 'What happened, and why?',
  Panel: lazyPart('The timeline', async () => (await import('../views/events/timeline-panel.tsx')).TimelinePanel),
};
const diagram: Slot = {
  id: 'diagram',
  title: 'Diagram',
  question: 'What happened when?',
  Panel: lazyPart('The diagram', async () => (await import('../views/diagram/diagram-panel.tsx')).DiagramPanel),
};
const changes: Slot = {
  id: 'changes',
  title: 'Changes',
  question: 'What changed between two moments?',
  Panel: lazyPart('The changes', async () => (await import('../features/changes/changes-panel.tsx')).ChangesPanel),
};
const invariants: Slot = {
  id: 'invariants',
  title: 'Invariants',
  question: 'Does the run follow the rules?',
  Panel: lazyPart(
    'The panel of the invariants',
    async () => (await import('../features/checks/invariants-panel.tsx')).InvariantsPanel,
  ),
  Mark: lazyPart(
    'The mark of a violation',
    async () => (await import('../features/checks/invariants-panel.tsx')).ViolationMark,
  ),
};
const runs: Slot = {
  id: 'runs',
  title: 'Runs',
  question: 'Which runs are saved, and how do they differ?',
  Panel: lazyPart('The saved runs', async () => (await import('../features/runs/runs-panel.tsx')).RunsPanel),
};

export const allSlots: readonly [Slot, ...Slot[]] = [client, state, logs, timeline, diagram, changes, invariants, runs];

const panelTools = () => import('./panel-tools.tsx');
const Splitter = lazyPart('The boundary', async () => (await panelTools()).Splitter);
const MaximizeButton = lazyPart('The button to maximise', async () => (await panelTools()).MaximizeButton);

/** The panels: side by side where there is room, otherwise behind tabs. */
export function Docks() {
  const layout = useLayout();
  if (layout === 'narrow') {
    return <TabbedSlots className="below" label="Panels" slots={allSlots} />;
  }
  if (layout === 'medium') {
    return (
      <>
        <TabbedSlots className="side" label="Client and state" slots={[client, state]} edge="side" />
        <TabbedSlots
          className="below"
          label="Logs, timeline, diagram, changes, invariants and runs"
          slots={[logs, timeline, diagram, changes, invariants, runs]}
          edge="below"
        />
      </>
    );
  }
  return (
    <>
      <div className="side">
        <OpenSlot slot={client} />
        <OpenSlot slot={state} />
        <Splitter track="side" />
        <Splitter track="client" />
      </div>
      <div className="below">
        <OpenSlot slot={logs} />
        <TabbedSlots
          className="slot"
          label="Timeline, diagram, changes, invariants and runs"
          slots={[timeline, diagram, changes, invariants, runs]}
        />
        <Splitter track="below" />
        <Splitter track="logs" />
      </div>
    </>
  );
}

function OpenSlot({ slot: { id, title, question, Panel } }: { readonly slot: Slot }) {
  return (
    <div className="slot" data-slot={id}>
      <div className="slot-title">
        <h2>{title}</h2>
        <p className="note one-line">{question}</p>
        <MaximizeButton panels={[id]} />
      </div>
      <div className="slot-body">
        <Panel showsLoadFailure />
      </div>
    </div>
  );
}

interface TabbedSlotsProps {
  readonly className: string;
  readonly label: string;
  readonly slots: readonly [Slot, ...Slot[]];
  /** The boundary to the ring, if it can be moved. */
  readonly edge?: 'side' | 'below';
}

/** Tabs as the ARIA practices describe them: the arrow keys, Home and End select. */
function TabbedSlots({ className, label, slots, edge }: TabbedSlotsProps) {
  const name = useId();
  const store = usePlaygroundStore();
  // Each row of tabs shows the last chosen one of its own, in every layout.
  const chosen = usePlayground(({ panels }) => panels.find((id) => slots.some((slot) => slot.id === id)));
  const selected = slots.find(({ id }) => id === chosen) ?? slots[0];
  const choose = ({ id }: Slot): void =>
    store.setState(({ panels, maximized }) => ({
      panels: [...new Set([id, ...panels])],
      maximized: slots.some((slot) => slot.id === maximized) ? id : maximized,
    }));
  const list = useRef<HTMLDivElement>(null);
  const position = slots.indexOf(selected);
  useLayoutEffect(() => {
    // On a narrow screen the tabs scroll.
    const tab = list.current?.children[position];
    if (list.current !== null && tab instanceof HTMLElement) {
      list.current.scrollLeft = tab.offsetLeft - (list.current.clientWidth - tab.offsetWidth) / 2;
    }
  }, [position]);
  const onKeyDown = (event: KeyboardEvent): void => {
    const target = { ArrowRight: position + 1, ArrowLeft: position - 1, Home: 0, End: -1 }[event.key];
    const next = target === undefined ? undefined : slots.at(target % slots.length);
    if (next === undefined) return;
    event.preventDefault();
    choose(next);
    const tab = list.current?.children[slots.indexOf(next)];
    if (tab instanceof HTMLElement) tab.focus();
  };
  return (
    <div className={`${className} tabbed`}>
      <div ref={list} className="tab-list" role="tablist" aria-label={label} tabIndex={-1} onKeyDown={onKeyDown}>
        {slots.map((slot) => (
          <button
            key={slot.id}
            type="button"
            className="tab"
            role="tab"
            id={`${name}-${slot.id}`}
            aria-selected={slot === selected}
            aria-controls={`${name}-panel`}
            tabIndex={slot === selected ? 0 : -1}
            title={slot.question}
            onClick={() => choose(slot)}
          >
            {slot.title}
            {slot.Mark && <slot.Mark />}
          </button>
        ))}
      </div>
      <MaximizeButton panels={[selected.id, ...slots.map(({ id }) => id)]} />
      {slots.includes(invariants) && <TabListener request="invariants" onShow={() => choose(invariants)} />}
      {slots.includes(runs) && <TabListener request="runs" onShow={() => choose(runs)} />}
      {slots.includes(changes) && <TabListener request="changes" onShow={() => choose(changes)} />}
      {slots.includes(client) && <TabListener request="client" onShow={() => choose(client)} />}
      <div
        key={selected.id}
        className="slot-body"
        role="tabpanel"
        id={`${name}-panel`}
        aria-labelledby={`${name}-${selected.id}`}
      >
        <selected.Panel showsLoadFailure />
      </div>
      {edge !== undefined && <Splitter track={edge} />}
    </div>
  );
}

/** Opens a tab when another part of the screen needs it. */
function TabListener({ request, onShow }: { readonly request: ScreenRequest; readonly onShow: () => void }) {
  useShown(request, onShow);
  return null;
}
