import { useEffect, useMemo } from 'react';
import { PlaygroundContext, usePlayground } from '../state/hooks.ts';
import { lazyPart } from '../state/lazy-part.tsx';
import type { WiredPlayground } from '../state/playground.ts';
import {
  ChallengeCard,
  ClockBar,
  DIAGRAM_ID,
  DiagramPanel,
  FileCard,
  ProgramCard,
  RealCard,
  WriteBox,
} from './registry.ts';
import { Splitter } from './splitter.tsx';
import { StageArea } from './stage-area.tsx';
import './play.css';

const SideTabs = lazyPart('The panels', async () => (await import('./side-tabs.tsx')).SideTabs);

/** The stage, the write box and the logs beside it, and time below both. */
export function PlayPlace({ playground }: { readonly playground: WiredPlayground }) {
  const { store, panelStore } = playground;
  const panels = useMemo(() => ({ ...playground, drawnStore: panelStore }), [playground, panelStore]);
  const maximized = usePlayground(({ maximized: id }) =>
    id === undefined ? undefined : id === DIAGRAM_ID ? 'time' : 'side',
  );
  useEffect(() => {
    const restore = (event: KeyboardEvent): void => {
      if (event.key === 'Escape' && !event.defaultPrevented) store.setState({ maximized: undefined });
    };
    addEventListener('keydown', restore);
    return () => removeEventListener('keydown', restore);
  }, [store]);
  return (
    <div className="play" data-maximized={maximized}>
      <StageArea />
      <PlaygroundContext value={panels}>
        <div className="side">
          <Guide />
          <div className="side-client">
            <WriteBox showsLoadFailure />
          </div>
          <div className="side-panels">
            <SideTabs showsLoadFailure />
          </div>
          <Splitter track="side" />
        </div>
      </PlaygroundContext>
      <div className="time">
        <Splitter track="time" />
        <div className="time-clock">
          <ClockBar showsLoadFailure />
        </div>
        <PlaygroundContext value={panels}>
          <div className="slot-body">
            <DiagramPanel showsLoadFailure />
          </div>
        </PlaygroundContext>
      </div>
    </div>
  );
}

/** The card of a story, of a challenge, of a program, of a real cluster or of an opened file. */
function Guide() {
  const isOpened = usePlayground(({ opened }) => opened !== undefined);
  const isReal = usePlayground(({ clock }) => clock.real !== undefined);
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const isProgram = usePlayground(({ clock }) => clock.program !== undefined);
  return (
    <div className="side-guide">
      {isProgram && <ProgramCard />}
      {isOpened && <ChallengeCard />}
      {isFile ? <FileCard /> : isReal && <RealCard />}
    </div>
  );
}
