import { useRef, useState } from 'react';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import { useTypeScale } from '../type-scale.ts';
import { StateGrid } from './state-grid.tsx';
import { StoreComparison } from './store-comparison.ts';
import { usePacedView } from './use-paced-view.ts';
import './state.css';

/** The data of each node for a story: in large type, without the filter and the summary. */
export function PlainData() {
  const panel = useRef<HTMLElement>(null);
  const { width } = useBoxSize(panel);
  const view = usePacedView();
  const [comparison] = useState(() => new StoreComparison());
  const rows = comparison.of(view, false);
  const scale = (useTypeScale() * (width < 480 ? 16 : 18)) / 14;
  return (
    <section ref={panel} className="panel state plain-data" aria-label="Data">
      {rows.keys.length === 0 ? (
        <p className="state-summary">No node has any data.</p>
      ) : (
        <StateGrid key={scale} view={view} rows={rows} scale={scale} />
      )}
    </section>
  );
}
