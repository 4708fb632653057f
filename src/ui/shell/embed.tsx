import { StrictMode, useEffect, useState } from 'react';
import type { Root } from 'react-dom/client';
import { pageFrames } from '../../cluster/run/clock.ts';
import { decodeLink } from '../../cluster/run/run-link.ts';
import { createSimulatedCluster } from '../../cluster/run/simulated-engine.ts';
import { ClockBar, framePanels } from './registry.ts';
import { createFrameScheduler, PlaygroundContext, usePlayground, usePlaygroundStore } from './hooks.ts';
import { createLink, showLinked } from './runs/links.ts';
import { Notices } from './notices.tsx';
import { wirePlayground } from './playground.ts';
import { Stage } from '../views/stage/stage.tsx';
import './embed.css';

/** With this seed the first election needs one candidate. */
const SEED = 77;

/**
 * Starts the page inside a frame of another one: `?embed=ring,logs#run=…`. The cluster is in the simulator and stores nothing, so
 * that several frames disturb neither each other nor the cluster of the playground.
 */
export async function startEmbed(root: Root): Promise<void> {
  const linked = await decodeLink(location.hash);
  const run = linked === undefined || 'error' in linked ? undefined : linked.run;
  const control = createSimulatedCluster({
    frames: pageFrames,
    playing: linked === undefined,
    seed: run?.seed ?? SEED,
    ...(run && { config: run.config, recording: run }),
  });
  const playground = wirePlayground(control, createFrameScheduler());
  Object.assign(globalThis, { whitewater: control });
  const asked = new URLSearchParams(location.search).get('embed') ?? '';
  root.render(
    <StrictMode>
      <PlaygroundContext value={playground}>
        <Embed panels={asked.split(',').map((name) => name.trim().toLowerCase())} />
      </PlaygroundContext>
    </StrictMode>,
  );
  if (linked === undefined) return;
  if ('error' in linked) playground.actions.notify('problem', linked.error);
  else playground.actions.attempt(() => showLinked(playground, linked));
}

/** The ring and the chosen panels, in the order of the address. */
function Embed({ panels }: { readonly panels: readonly string[] }) {
  const shown = [...new Set(panels)].flatMap((name) => framePanels.find(({ id }) => id === name) ?? []);
  return (
    <div className="embed">
      <main className="embed-parts" data-parts={shown.length + (panels.includes('ring') ? 1 : 0)}>
        {(panels.includes('ring') || shown.length === 0) && <Stage />}
        {shown.map(({ id, title, question, Content }) => (
          <section key={id} className="slot" data-slot={id} aria-label={title}>
            <div className="slot-title">
              <h2>{title}</h2>
              <p className="note one-line">{question}</p>
            </div>
            <div className="slot-body">
              <Content showsLoadFailure />
            </div>
          </section>
        ))}
      </main>
      <footer className="embed-foot">
        <ClockBar />
        <PageLink />
      </footer>
      <Notices />
    </div>
  );
}

/** Opens the same run and moment in the playground. */
function PageLink() {
  const store = usePlaygroundStore();
  const [hash, setHash] = useState(location.hash);
  // While the clock runs, the link is made when a person is about to use it.
  const moment = usePlayground(({ clock, cursor, revision }) => (clock.playing ? -1 : (cursor ?? revision)));
  const refresh = (): void => {
    createLink(store.getState()).then(
      (link) => setHash(link === undefined ? location.hash : `#${link}`),
      () => undefined,
    );
  };
  useEffect(refresh, [store, moment]);
  return (
    <a
      className="embed-link"
      href={`${location.pathname}${hash}`}
      target="_blank"
      rel="noopener"
      onPointerEnter={refresh}
      onPointerDown={refresh}
      onFocus={refresh}
    >
      Open in Whitewater
    </a>
  );
}
