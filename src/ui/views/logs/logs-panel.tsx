import { Pencil } from 'lucide-react';
import { type CSSProperties, useCallback, useState } from 'react';
import { nodesOf } from '../../../timeline/view/selectors.ts';
import { lastIndexOf } from '../../../timeline/view/view.ts';
import { hasOnlyMessages } from '../../state/hidden-details.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import type { Opening } from './log-columns.ts';
import { LogGrid } from './log-grid.tsx';
import { LogOptions } from './log-options.tsx';
import { countOf } from '../../../base/text.ts';
import { Button } from '../../widgets/button.tsx';
import { useInspection } from '../../state/inspection.ts';
import './logs.css';

interface LogsPanelProps {
  readonly canEdit?: boolean;
  /** True on a phone. The legend and the button below the logs are then in the options. */
  readonly isCompact?: boolean;
}

/** The logs of all nodes. Its height depends only on their number. */
export function LogsPanel({ canEdit = false, isCompact = false }: LogsPanelProps) {
  const [opening, open] = useState<Opening>();
  const goTo = useCallback((index: number) => open({ index, step: 1 }), []);
  const untold = usePlayground(({ clock }) => clock.real?.unsupported.others?.['log']);
  const nodes = usePlayground(({ view }) => view.world.nodes.length);
  const isEmpty = usePlayground(({ view }) => nodesOf(view).every((node) => lastIndexOf(node) === 0));
  // The line below the logs explains all that a new cluster shows.
  const isNew = usePlayground(({ view }) => nodesOf(view).every((node) => lastIndexOf(node) <= 1));
  const areLogsUnknown = usePlayground(hasOnlyMessages);
  const edit = canEdit && <EditButton />;
  const options = <LogOptions goTo={goTo}>{isCompact && edit}</LogOptions>;
  return (
    <section
      className="panel logs"
      aria-label="Logs"
      data-compact={isCompact ? '' : undefined}
      style={{ '--nodes': nodes } as CSSProperties}
    >
      {untold !== undefined ? (
        <CommitIndexes reason={untold} />
      ) : (
        <>
          <LogGrid opening={opening} open={open} />
          {isEmpty && (
            <p className="log-empty">
              {areLogsUnknown ? 'This file does not tell the logs.' : 'Entries appear here when a leader appends them.'}
            </p>
          )}
          {isCompact ? (
            options
          ) : (
            <div className="log-foot">
              <p>
                {!isEmpty && (
                  <>
                    <span>Number: term. </span>Filled: known to be committed.
                  </>
                )}
              </p>
              {!isNew && options}
              {edit}
            </div>
          )}
        </>
      )}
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
  const peers = useInspection(({ progress }) => progress?.peers);
  return (
    <div className="commit-indexes">
      {Object.values(nodes).map(({ id, commitIndex }) => (
        <p key={id}>
          <strong>{id}</strong>
          {`: ${commitIndex === 0 ? 'unknown' : `committed up to index ${countOf(commitIndex)}`}`}
          {peers?.[id] !== undefined &&
            `, matchIndex ${peers[id].matchIndex.value}, nextIndex ${peers[id].nextIndex.value}`}
        </p>
      ))}
      <p className="note">{reason}</p>
    </div>
  );
}
