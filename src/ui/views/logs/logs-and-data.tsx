import { useRef } from 'react';
import { usePlayground } from '../../state/hooks.ts';
import { findLogHeights } from './log-layout.ts';
import { LogsPanel } from './logs-panel.tsx';
import { StatePanel } from './state-panel.tsx';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import { useTypeScale } from '../type-scale.ts';

/** The heights of the data in pixels: with two keys and the summary, and with one key and a scroll bar. */
const DATA_PX = 114;
const LEAST_DATA_PX = 96;
/** A box of this width that is too low for both has the data beside the logs. */
const WIDE_PX = 760;

/** The logs above the data. The logs get the height that their rows need, so that a new key moves nothing. */
export function LogsAndData() {
  const box = useRef<HTMLDivElement>(null);
  const { width, height } = useBoxSize(box);
  const scale = useTypeScale();
  const { minPx, maxPx } = findLogHeights(
    usePlayground(({ view }) => view.world.nodes.length),
    scale,
  );
  const wantedPx = Math.max(minPx, Math.min(maxPx, height - DATA_PX * scale));
  const logsPx = Math.min(wantedPx, Math.max(height - LEAST_DATA_PX, findLogHeights(5, scale).minPx));
  const isBeside = width >= WIDE_PX && height < minPx + DATA_PX * scale;
  return (
    <div
      ref={box}
      className="logs-and-data"
      style={
        isBeside
          ? { gridTemplate: '100% / 55% 45%' }
          : { gridTemplateRows: `${logsPx}px minmax(${LEAST_DATA_PX}px, 1fr)` }
      }
    >
      <LogsPanel canEdit />
      <StatePanel />
    </div>
  );
}
