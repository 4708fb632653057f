import { useMemo, useState } from 'react';
import { usePlayground } from '../../state/hooks.ts';
import { isBusy } from '../../state/busy.ts';
import { tellsStorage } from '../../state/tells-storage.ts';
import { StateGrid } from './state-grid.tsx';
import { StoreComparison } from './store-comparison.ts';
import { summarizeStores } from './store-summary.ts';
import { usePacedView } from './use-paced-view.ts';
import { pluralize } from '../../../base/text.ts';
import { useTypeScale } from '../type-scale.ts';
import './state.css';

/** The key-value store of each node, with the differences marked. */
export function StatePanel() {
  const view = usePacedView();
  const scale = useTypeScale();
  const untold = usePlayground(({ clock }) => clock.real?.unsupported.others?.['keys']);
  const hasStorage = usePlayground(tellsStorage);
  const [comparison] = useState(() => new StoreComparison());
  const isPlaying = usePlayground(({ clock, playback }) => playback?.isPlaying ?? clock.playing);
  const all = comparison.of(view, isPlaying);
  const [prefix, setPrefix] = useState('');
  const rows = useMemo(
    () => (prefix === '' ? all : { ...all, keys: all.keys.filter((key) => key.startsWith(prefix)) }),
    [all, prefix],
  );
  const isReal = usePlayground(({ clock }) => clock.real !== undefined);
  const unreachable = view.world.nodes.filter((id) => isReal && view.world.machines[id]?.failure !== undefined);
  const hasKeys = all.keys.length > 0;
  const summary =
    hasKeys && prefix !== ''
      ? `${rows.keys.length} of ${pluralize(all.keys.length, 'key')} start with “${prefix}”.`
      : (untold ??
        (hasKeys || hasStorage ? summarizeStores(all, view, unreachable) : 'This file does not tell the keys.'));
  return (
    <section className="panel state" aria-label="Data">
      {hasKeys && <StateGrid key={scale} scale={scale} view={view} rows={rows} prefix={prefix} setPrefix={setPrefix} />}
      {/* Under load it changes too often to be read aloud. */}
      <p className="state-summary" role={isBusy(view) ? undefined : 'status'} title={summary}>
        {summary}
      </p>
    </section>
  );
}
