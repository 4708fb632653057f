import { ZoomIn, ZoomOut } from 'lucide-react';
import { spacingOf, toSpaced } from '../../../core/timeline/view/spacing.ts';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { useRunDiagram } from '../../views/diagram/run-diagram.ts';
import { latest, wholeRun, zoomAround } from '../../views/diagram/time-window.ts';
import { Button, IconButton } from '../../widgets/button.tsx';

/** Zooms the diagram without a wheel or a pinch. */
export function ZoomButtons() {
  const store = usePlaygroundStore();
  const actions = useActions();
  const { timeWindow } = useRunDiagram();
  const spaced = (atUs: number): number => toSpaced(spacingOf(store.getState().liveTimeline), atUs);
  const endUs = (): number => spaced(store.getState().clock.nowUs);
  const zoom = (factor: number): void =>
    timeWindow.setState((shown) => zoomAround(shown, factor, spaced(store.getState().shownUs), endUs()));
  const showLive = (): void => {
    actions.rewind(undefined);
    timeWindow.setState(latest(endUs()));
  };
  return (
    <div className="time-tools-row time-tools-zoom" role="group" aria-label="Zoom">
      <Button onClick={() => timeWindow.setState(wholeRun(endUs()))}>Whole run</Button>
      <Button title="Follow the last seconds of the run" onClick={showLive}>
        Live
      </Button>
      <IconButton icon={ZoomOut} label="Zoom out" onClick={() => zoom(2)} />
      <IconButton icon={ZoomIn} label="Zoom in" onClick={() => zoom(1 / 2)} />
    </div>
  );
}
