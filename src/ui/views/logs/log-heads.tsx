import { memo } from 'react';
import { PointerMark } from '../pointer-mark.tsx';
import { measureDigits, measureWidth } from '../../widgets/text-width.ts';
import { type LogColumn, measureHead, nameStretch } from './log-columns.ts';
import type { LogLayout } from './log-layout.ts';
import { NOTE_FONT_PX } from './table-frame.ts';
import { ProgressHeads } from './inspection-marks.tsx';

/** The names of the columns. An index at which logs part is bold, and one that a story points at has the arrow. */
export const LogHeads = memo(function LogHeads({ layout }: { readonly layout: LogLayout }) {
  const named = chooseHeads(layout);
  return (
    <div className="log-heads" aria-hidden="true">
      {layout.termPx > 0 && <div className="log-terms">term</div>}
      {layout.commitPx > 0 && hasRoomForCommit(layout, named) && <div className="log-commits">commit</div>}
      <div className="log-window">
        {layout.columns.map((column, position) => (
          <div
            // oxlint-disable-next-line react/no-array-index-key -- A place keeps its element.
            key={position}
            className={layout.places.partings.includes(column.to) ? 'log-head parting' : 'log-head'}
            style={{ left: column.left, width: column.width }}
            data-type={column.type}
            data-to={column.to}
          >
            {named.includes(column) && nameStretch(column)}
            {column.from === column.to && layout.content.pointed?.includes(column.to) === true && (
              <PointerMark className="log-arrow" />
            )}
          </div>
        ))}
        {layout.vacant.map(({ to, left, width }) => (
          <div key={left} className="log-vacant-head" style={{ left, width }}>
            {to}
          </div>
        ))}
        <ProgressHeads />
      </div>
    </div>
  );
});

/** On a phone the word is wider than its column, and an index at the end of the log comes first. */
function hasRoomForCommit({ scale, roomPx, commitPx }: LogLayout, named: readonly LogColumn[]): boolean {
  const overhangPx = measureWidth('commit', 'sans', NOTE_FONT_PX * scale) - commitPx;
  const digitPx = measureDigits(1, NOTE_FONT_PX * scale);
  const endOf = (column: LogColumn): number => column.left + (column.width + measureHead(column, digitPx)) / 2;
  return overhangPx <= 0 || named.every((column) => endOf(column) <= roomPx - overhangPx);
}

/** A long index is wider than a square. Where two would overlap, the more important one is written. */
function chooseHeads({ columns, places, scale }: LogLayout): readonly LogColumn[] {
  const widthOf = (column: LogColumn): number => measureHead(column, measureDigits(1, NOTE_FONT_PX * scale));
  const overlap = (one: LogColumn, other: LogColumn): boolean =>
    Math.abs(2 * (one.left - other.left) + one.width - other.width) < widthOf(one) + widthOf(other);
  const important = [places.newest, ...places.partings, ...places.commits, ...places.ends].flatMap(
    (index) => columns.find(({ from, to }) => from === index && to === index) ?? [],
  );
  const named: LogColumn[] = [];
  for (const column of [...important, ...columns.filter((one) => widthOf(one) <= one.width)]) {
    if (!named.some((other) => overlap(column, other))) named.push(column);
  }
  return named;
}
