import { Pencil } from 'lucide-react';
import { useRef } from 'react';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { lazyPart } from '../../state/lazy-part.tsx';
import { findLongestLog, LogGrid } from './log-grid.tsx';
import { LogOptions, useSwitch } from './log-options.tsx';
import { countOf } from '../../../base/text.ts';
import { Button } from '../../widgets/button.tsx';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import './logs.css';

const DenseLogs = lazyPart('The dense view', async () => (await import('./dense-logs.tsx')).DenseLogs);

/** More logs than these may need the dense view. */
const FEW_NODES = 9;

/** The logs of all nodes, entry by entry, or all entries at once as the colours of their terms. */
export function LogsPanel({ canEdit = false }: { readonly canEdit?: boolean }) {
  const panel = useRef<HTMLElement>(null);
  const { height } = useBoxSize(panel);
  const dense = useSwitch('dense-logs');
  const progress = useSwitch('log-progress');
  const untold = usePlayground(({ clock }) => clock.real?.unsupported.others?.['log']);
  // The line below the logs explains all that a new cluster shows.
  const isNew = usePlayground(({ view }) => findLongestLog(view) <= 1 && view.world.nodes.length <= FEW_NODES);
  const hasOptions = untold === undefined && (!isNew || dense.isOn || progress.isOn);
  return (
    <section ref={panel} className="panel logs" aria-label="Logs">
      {untold !== undefined ? (
        <CommitIndexes reason={untold} />
      ) : dense.isOn ? (
        <>
          <DenseLogs showsLoadFailure />
          <div className="log-foot">
            <p>Full colour is committed, pale is not.</p>
          </div>
        </>
      ) : (
        <LogGrid height={height} showsProgress={progress.isOn} />
      )}
      {hasOptions && <LogOptions dense={dense} progress={progress} />}
      {canEdit && untold === undefined && <EditButton />}
    </section>
  );
}

function EditButton() {
  const actions = useActions();
  return (
    <Button
      look="quiet"
      className="log-edit"
      icon={Pencil}
      title="Type any logs, and see whether they can happen, who can win and what is safe"
      onClick={() => actions.show('edit-logs')}
    >
      Edit logs
    </Button>
  );
}

/** The known facts about the logs of nodes that do not report their entries. */
function CommitIndexes({ reason }: { readonly reason: string }) {
  const nodes = usePlayground(({ view }) => view.nodes);
  return (
    <div className="commit-indexes">
      {Object.values(nodes).map(({ id, commitIndex }) => (
        <p key={id}>
          <strong>{id}</strong>
          {`: ${commitIndex === 0 ? 'unknown' : `committed up to index ${countOf(commitIndex)}`}`}
        </p>
      ))}
      <p className="note">{reason}</p>
    </div>
  );
}
