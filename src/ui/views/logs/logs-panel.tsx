import { type CSSProperties, useCallback, useState } from 'react';
import { nodesOf } from '../../../core/timeline/view/selectors.ts';
import { lastIndexOf, type View } from '../../../core/timeline/view/view.ts';
import { hasOnlyMessages } from '../../state/hidden-details.ts';
import { usePlayground } from '../../state/hooks.ts';
import { tellsStorage } from '../../state/tells-storage.ts';
import type { Opening } from './log-columns.ts';
import { LogGrid } from './log-grid.tsx';
import { LogOptions } from './log-options.tsx';
import { noteRestarts } from './restart-note.ts';
import { countOf } from '../../../core/base/text.ts';
import { useInspection } from '../../state/inspection.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import './logs.css';

interface LogsPanelProps {
  readonly canEdit?: boolean;
  /** True in a story, which has its own legend and no menu. */
  readonly isGuided?: boolean;
  /** True on a phone. The menu is then in the corner, and no line is below the table. */
  readonly isCompact?: boolean;
  /** The hint in a table without entries. */
  readonly emptyHint?: string;
}

/** The table of terms, logs and commit indexes. It fills its box. */
export function LogsPanel({
  canEdit = false,
  isGuided = false,
  isCompact = false,
  emptyHint = 'Entries appear here when a leader appends them.',
}: LogsPanelProps) {
  const [opening, open] = useState<Opening>();
  const goTo = useCallback((index: number) => open({ index, step: 1 }), []);
  const untold = usePlayground(({ clock }) => clock.real?.unsupported.others?.['log']);
  const nodes = usePlayground(({ view }) => view.world.nodes.length);
  const isEmpty = usePlayground(({ view }) => areEmpty(view));
  const restarts = usePlayground(({ view }) => noteRestarts(view));
  const areLogsUnknown = usePlayground(
    (playground) =>
      hasOnlyMessages(playground) || (!tellsStorage(playground) && areEmpty(playground.liveTimeline.view)),
  );
  const options = <LogOptions goTo={goTo} canEdit={canEdit} />;
  return (
    <section
      className="panel logs"
      aria-label="Logs"
      data-guided={isGuided ? '' : undefined}
      data-empty={isEmpty && !isGuided ? '' : undefined}
      data-compact={isCompact ? '' : undefined}
      style={{ '--nodes': nodes } as CSSProperties}
    >
      {untold !== undefined ? (
        <CommitIndexes reason={untold} />
      ) : (
        <>
          <LogGrid isGuided={isGuided} opening={opening} open={open} />
          {isEmpty && !isGuided && (
            <Translatable as="p" className="log-empty">
              {areLogsUnknown ? 'This file does not tell the logs.' : emptyHint}
            </Translatable>
          )}
          {isCompact && options}
          {!isCompact && !isGuided && (
            <div className="log-foot">
              <p>{!isEmpty && (restarts ?? 'Filled: known to be committed.')}</p>
              {options}
            </div>
          )}
        </>
      )}
    </section>
  );
}

function areEmpty(view: View): boolean {
  return nodesOf(view).every((node) => lastIndexOf(node) === 0);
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
