import type { ReactNode } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import { lastIndexOf, termAt } from '../../../core/timeline/view/view.ts';
import { type Inspection, type ShownProgress, useInspection } from '../../state/inspection.ts';
import { ChangedValue } from '../decision/changed-value.tsx';
import { measureDigits } from '../../widgets/text-width.ts';
import { rightEdgeOf } from './log-columns.ts';
import { type LogLayout, measureNote } from './log-layout.ts';
import type { ShownLog } from './log-places.ts';
import { NOTE_FONT_PX } from './table-frame.ts';
import './inspection-marks.css';

const indexNames = ['matchIndex', 'nextIndex'] as const;
/** The width of the word `matchIndex`. */
const MIN_INDEX_PX = 68;

/** The width that the logs leave free at their right: for a leader's indexes, or else for notes. */
export function measureAside({ progress, compared = [] }: Inspection): number {
  if (progress === undefined) {
    return Math.max(0, ...compared.map(({ note }) => (note === undefined ? 0 : measureNote(note))));
  }
  const digits = Object.values(progress.peers).map(({ nextIndex }) => nextIndex.value.replaceAll(/\D/g, '').length);
  return 2 * Math.max(MIN_INDEX_PX, measureDigits(2 * Math.max(0, ...digits) + 4, NOTE_FONT_PX));
}

export function ProgressHeads(): ReactNode {
  const isShown = useInspection(({ progress }) => progress !== undefined);
  return (
    isShown && (
      <div className="log-indexes">
        {indexNames.map((name) => (
          <span key={name}>{name}</span>
        ))}
      </div>
    )
  );
}

/** Outlines the entries that the decision shown has compared, if the log still has them, and adds a leader's indexes for this log. */
export function InspectionMarks({ log, layout }: { readonly log: ShownLog; readonly layout: LogLayout }): ReactNode {
  const { compared = [], progress } = useInspection((inspection) => inspection);
  const { columns, places, roomPx, scale } = layout;
  const own = compared.filter(
    ({ node, index, term }) =>
      node === log.id &&
      (index === 0 || (index <= lastIndexOf(log) && (term === undefined || term === termAt(log, index)))),
  );
  const note = own.find(
    (entry) => entry.note !== undefined && lastIndexOf(log) <= (entry.maxLastIndex ?? Infinity),
  )?.note;
  const notePx = rightEdgeOf(columns, Math.max(places.newest, ...log.struck.keys()));
  const fits = (text: string): boolean => progress === undefined || notePx + measureNote(text) * scale <= roomPx;
  return (
    <>
      {columns
        .filter(({ from, to }) => from === to && own.some(({ index }) => index === to))
        .map(({ to, left, width }) => (
          <div key={to} className="log-compared" style={{ left, width }} />
        ))}
      {note !== undefined && fits(note) && (
        <div className="log-note" role="gridcell" style={{ left: notePx }}>
          {note}
        </div>
      )}
      {progress !== undefined && <ProgressCells progress={progress} peer={log.id} />}
    </>
  );
}

function ProgressCells({ progress, peer }: { readonly progress: ShownProgress; readonly peer: NodeId }) {
  const known = progress.peers[peer];
  if (known === undefined) return null;
  return (
    <div className="log-indexes">
      {indexNames.map((name) => (
        <span key={name} role="gridcell">
          <span className="visually-hidden">{`${progress.leader}’s ${name} `}</span>
          <ChangedValue {...known[name]} />
        </span>
      ))}
    </div>
  );
}
