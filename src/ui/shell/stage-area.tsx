import { useEffect } from 'react';
import { Stage } from '../views/stage/stage.tsx';
import { webStorage } from '../../play/control/browser/stored-names.ts';
import { useMedia } from '../widgets/use-media.ts';
import { usePlayground, usePlaygroundStore } from '../state/hooks.ts';
import { lazyPart } from '../state/lazy-part.tsx';
import { usePresenting } from '../state/presenting.ts';
import { HostedTools, FirstSteps, StageTools } from './registry.ts';
import { stageViewOf } from '../state/stage-view.ts';

const StageSwitch = lazyPart('The switch to the map', async () => (await import('./stage-switch.tsx')).StageSwitch);

/** The height that the header and the diagram leave to the stage while presenting; see app.css and play.css. */
const HEADER_GAIN_PX = 12;
const DIAGRAM_GAIN_PX = 120;

/** The stage of Play, with its tools. */
export function StageArea() {
  const isPresenting = usePresenting();
  const hidesDiagram = useMedia('(--above-phone) and (max-height: 859px)');
  const view = usePlayground(stageViewOf);
  const isHosted = usePlayground(({ clock }) => clock.real?.hosted !== undefined);
  const hasRegions = usePlayground((playground) => playground.view.world.regions !== undefined);
  useRememberedChoice();
  return (
    <Stage
      gainPx={isPresenting ? HEADER_GAIN_PX + (hidesDiagram ? DIAGRAM_GAIN_PX : 0) : 0}
      prefersMap={view === 'map'}
      renderTools={(ring, shape) => (
        <>
          <StageTools />
          {isHosted ? <HostedTools /> : (hasRegions || view === 'map') && <StageSwitch isNarrow={shape === 'narrow'} />}
          {ring && !isPresenting && <FirstSteps layout={ring} />}
        </>
      )}
    />
  );
}

/** A reload keeps the view of the stage. */
function useRememberedChoice(): void {
  const store = usePlaygroundStore();
  useEffect(() => {
    const [view, placement = ''] = (webStorage.stage.read() ?? '').split('\n');
    if (view === 'ring' || view === 'map') {
      store.setState(({ stageChoice }) => ({ stageChoice: stageChoice ?? { view, placement } }));
    }
  }, [store]);
  const choice = usePlayground(({ stageChoice }) => stageChoice);
  useEffect(() => {
    webStorage.stage.write(choice ? `${choice.view}\n${choice.placement}` : '');
  }, [choice]);
}
