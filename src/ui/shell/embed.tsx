import { ArrowUpRight, RotateCcw, Waves } from 'lucide-react';
import { StrictMode, useEffect, useState } from 'react';
import type { Root } from 'react-dom/client';
import { pageFrames } from '../../play/control/run/clock.ts';
import { decodeLink, type LinkedRun, STORY_PREFIX } from '../../play/control/run/run-link.ts';
import { createSimulatedCluster } from '../../play/control/run/simulated-engine.ts';
import { type FramePart, layOutFrame, parseFrameParts } from '../state/embed-parts.ts';
import { watchSight } from './embed-sight.ts';
import { framePanels, nodePanel } from './panel-registry.ts';
import { ClockBar, InvariantWatcher, loadStoryFrame } from './registry.ts';
import { RunGate } from './run-gate.tsx';
import { forScripts } from '../state/scripted-control.ts';
import { PartBoundary } from '../state/part-boundary.tsx';
import { placeInAddress } from '../state/places.ts';
import { IconButton } from '../widgets/button.tsx';
import { attachNodeTab } from '../state/inspection.ts';
import { useShortcuts } from '../state/shortcuts.ts';
import {
  PlaygroundContext,
  useActions,
  usePlayground,
  usePlaygroundStore,
  useThrottledSelector,
} from '../state/hooks.ts';
import { createLink } from '../state/runs/copy-link.ts';
import { showLinked } from '../state/runs/links.ts';
import { findWatchStarts } from '../state/runs/watch-starts.ts';
import { sharedLinkStore } from '../state/shared-link.ts';
import { Notices } from '../views/notices.tsx';
import { type WiredPlayground, wirePlayground } from '../state/playground.ts';
import { headlineOf } from '../../play/narration/moment/headline.ts';
import { Stage } from '../views/stage/stage.tsx';
import { createFrameScheduler } from '../state/frame-scheduler.ts';
import { findUsualSpeed } from '../../play/control/run/pacer.ts';
import { configForRegions, regionPresets } from '../../core/run/region-presets.ts';
import { commonPart } from '../../core/run/common-part.ts';
import { hasOwnActions } from '../../play/control/run/run-name.ts';
import type { Run } from '../../core/run/run.ts';
import './embed.css';

/** With this seed the first election needs one candidate. */
const SEED = 77;

/**
 * Starts the page inside a frame of another one: `?embed=ring,logs#run=…`. The cluster is in the simulator and stores nothing, so
 * that several frames disturb neither each other nor the cluster of the playground.
 */
export async function startEmbed(root: Root): Promise<void> {
  // A browser does not load a frame again if only the part after the `#` changes.
  addEventListener('hashchange', () => location.reload());
  watchSight();
  const linked = decodeLink(location.hash);
  const { run, challenge }: Partial<LinkedRun> = linked === undefined || 'error' in linked ? {} : linked;
  if (challenge !== undefined || location.hash.startsWith(`#${STORY_PREFIX}`) || placeInAddress() === 'learn') {
    root.render(
      <StrictMode>
        <PartBoundary name="The lesson" hasBox>
          {(await loadStoryFrame()).renderStoryFrame(challenge)}
        </PartBoundary>
      </StrictMode>,
    );
    return;
  }
  const parts = parseFrameParts(new URLSearchParams(location.search).get('embed') ?? '');
  const preset = parts.some(({ id }) => id === 'map') ? regionPresets.find(({ id }) => id === 'world') : undefined;
  const config = run?.config ?? (preset && configForRegions(preset.regions));
  const control = createSimulatedCluster({
    frames: pageFrames,
    playing: linked === undefined,
    seed: run?.seed ?? SEED,
    ...(config && { config }),
    ...(run && { recording: run }),
  });
  const playground = wirePlayground(control, createFrameScheduler(), { savesRuns: false });
  Object.assign(globalThis, { whitewater: forScripts(control, playground.store) });
  if (config?.regions !== undefined) playground.actions.attempt(() => control.speed(findUsualSpeed(config)));
  if (run !== undefined) offerRecordedMoves(playground, run);
  const restart = (): void =>
    playground.actions.attempt(async () => {
      await (run === undefined ? control.reset(config && { config }) : control.load(run));
      await control.play({ staysByHand: true });
    });
  root.render(
    <StrictMode>
      <PlaygroundContext value={playground}>
        <PartBoundary name="The cluster" hasBox>
          <Embed parts={parts} onRestart={restart} />
        </PartBoundary>
      </PlaygroundContext>
    </StrictMode>,
  );
  if (linked === undefined) return;
  if ('error' in linked) playground.actions.notify('problem', linked.error);
  else playground.actions.attempt(() => playground.actions.outOfSight(() => showLinked(playground, linked)));
}

/** Lets Play show the moves of the link. An action of the visitor ends that, until Restart. */
function offerRecordedMoves({ store, actions }: WiredPlayground, run: Run): void {
  const { control } = store.getState();
  const link = { hash: location.hash, ...findWatchStarts(run) };
  if (link.movesUs === undefined) return;
  sharedLinkStore.setState(link, true);
  control.subscribe((update) => {
    if (update.type !== 'events' || !update.events.some(({ event }) => event.type === 'action')) return;
    actions.attempt(async () =>
      sharedLinkStore.setState(isChangedFrom(await control.run(), run) ? undefined : link, true),
    );
  });
}

function isChangedFrom(run: Run, original: Run): boolean {
  const common = commonPart(run, original);
  return common === undefined || hasOwnActions({ ...run, actions: run.actions.slice(common.actions) });
}

function Embed({ parts, onRestart }: { readonly parts: readonly FramePart[]; readonly onRestart: () => void }) {
  const { stage, panels, diagram } = layOutFrame(parts);
  const store = usePlaygroundStore();
  const hasNode = panels.some(({ id }) => id === nodePanel.id);
  useEffect(() => (hasNode ? attachNodeTab(store) : undefined), [store, hasNode]);
  const hasChecks = panels.some(({ id }) => id === 'invariants');
  useShortcuts();
  return (
    <div className="embed">
      <Notices />
      <RunGate>
        <main className="embed-parts">
          <h1 className="visually-hidden">A Raft cluster in Whitewater</h1>
          {(stage !== undefined || panels.length > 0) && (
            <div className="embed-row">
              {stage && (
                <PartBoundary name="The stage" hasBox>
                  <Stage prefersMap={stage.id === 'map'} />
                </PartBoundary>
              )}
              {panels.length > 0 && (
                <div className="embed-panels">
                  {panels.map((part) => (
                    <Part key={part.id} part={part} />
                  ))}
                </div>
              )}
            </div>
          )}
          {diagram && <Part part={diagram} />}
        </main>
        <footer className="embed-foot">
          <ClockBar isCompact />
          <IconButton icon={RotateCcw} label="Restart" onClick={onRestart} />
          {stage === undefined && <StateLine />}
          <PageLink hasNode={hasNode} />
        </footer>
      </RunGate>
      {/* The headline knows of a violation only from the checks. Without their panel, a stop would go unexplained. */}
      <InvariantWatcher interrupts={hasChecks} />
    </div>
  );
}

/** These parts explain themselves, and need their room. */
const untitledParts = new Set(['client', 'node', 'diagram']);

function Part({ part: { id, title } }: { readonly part: FramePart }) {
  const panel = framePanels.find((one) => one.id === id);
  return (
    <div className="embed-part" data-part={id}>
      <h2 className={untitledParts.has(id) ? 'visually-hidden' : undefined}>{title}</h2>
      <div className="slot-body">{panel && <panel.Content showsLoadFailure />}</div>
    </div>
  );
}

/** The headline, for a frame without the stage. */
function StateLine() {
  const title = useThrottledSelector((playground) => headlineOf(playground).title);
  return <p className="embed-state one-line">{title}</p>;
}

const OPEN = 'Open in Whitewater';
const TOO_LONG = 'This run is too long for a link. The new tab shows the run with which the frame began.';

/** Opens the same run and moment in the playground, with the tab Node if the frame has that part. */
function PageLink({ hasNode }: { readonly hasNode: boolean }) {
  const store = usePlaygroundStore();
  const actions = useActions();
  /** Undefined if the run is too long. */
  const [hash, setHash] = useState<string | undefined>(location.hash);
  // While the clock runs, the link is made when a person is about to use it.
  const moment = usePlayground(({ clock, cursor, revision }) => (clock.playing ? -1 : (cursor ?? revision)));
  const refresh = (): void => {
    createLink({ ...store.getState(), ...(hasNode && { panels: [nodePanel.id] }) }).then(
      (link) => setHash(link && `#${link}`),
      () => undefined,
    );
  };
  useEffect(refresh, [store, moment, hasNode]);
  return (
    <a
      className="button quiet embed-link"
      href={`${location.pathname}${hash ?? location.hash}`}
      target="_blank"
      rel="noopener"
      onPointerEnter={refresh}
      onPointerDown={refresh}
      onFocus={refresh}
      onClick={() => hash === undefined && actions.notify('problem', TOO_LONG)}
      aria-label={OPEN}
      title={OPEN}
    >
      <Waves size={18} strokeWidth={2.25} aria-hidden="true" />
      <span>{OPEN}</span>
      <ArrowUpRight size={16} aria-hidden="true" />
    </a>
  );
}
