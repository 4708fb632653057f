import { useMemo, useState } from 'react';
import { isBusy } from '../../../core/timeline/view/busy.ts';
import { StateGrid } from './state-grid.tsx';
import { useStores } from './use-stores.ts';
import { pluralize } from '../../../core/base/text.ts';
import { useTypeScale } from '../type-scale.ts';
import './state.css';

/** The key-value store of each node, with the differences marked. */
export function StatePanel() {
  const { view, rows: all, summary: agreement } = useStores('table');
  const scale = useTypeScale();
  const [prefix, setPrefix] = useState('');
  const rows = useMemo(
    () => (prefix === '' ? all : { ...all, keys: all.keys.filter((key) => key.startsWith(prefix)) }),
    [all, prefix],
  );
  const hasKeys = all.keys.length > 0;
  const summary =
    hasKeys && prefix !== ''
      ? `${rows.keys.length} of ${pluralize(all.keys.length, all.isPartial ? 'loaded key' : 'key')} start with “${prefix}”.`
      : agreement;
  return (
    <section className="panel state" aria-label="Data">
      {hasKeys && <StateGrid key={scale} scale={scale} view={view} rows={rows} prefix={prefix} setPrefix={setPrefix} />}
      {/* Only the result of the filter is read aloud. The nodes differ during each healthy write. */}
      <p className="state-summary" role={prefix === '' || isBusy(view) ? undefined : 'status'} title={summary}>
        {summary}
      </p>
    </section>
  );
}
