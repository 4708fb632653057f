import { ArrowRight } from 'lucide-react';
import { type AnimationEvent, type CSSProperties, memo, useLayoutEffect, useRef } from 'react';
import { termColor, type TermHues } from '../../../core/timeline/view/term-hues.ts';
import { entryAt, lastIndexOf, type NodeView, termAt } from '../../../core/timeline/view/view.ts';
import { measureWidth } from '../../widgets/text-width.ts';
import { type LogColumn, PLEATS_PX, rightEdgeOf } from './log-columns.ts';
import { isCommitted } from './log-details.tsx';
import { findCells } from './cell-content.ts';
import { fitText, measureTerm } from './cell-text.ts';
import { ARROW_PX, type LogLayout } from './log-layout.ts';
import { NUMBER_FONT_PX } from './table-frame.ts';
import type { ShownLog } from './log-places.ts';
import { cellId } from './use-log-pointing.tsx';
import { useEmphasis } from '../../state/emphasis.ts';
import { findPointedIndexes } from '../pointing.ts';

/** The gap between two cells, in pixels. */
export const GAP_PX = 4;
const COLUMN_TYPES = ['fold', 'square', 'entry'] as const;

/** The columns, and how they are drawn. */
export interface LogDrawing extends LogLayout {
  readonly hues: TermHues;
  /** False under load, where animations would never end. */
  readonly isAnimated: boolean;
}

interface LogCellsProps {
  readonly log: ShownLog;
  readonly drawing: LogDrawing;
  readonly durableIndex: number;
  readonly activeIndex: number | undefined;
}

/** The entries and folds of one log. They change only with the logs, while the node changes with every heartbeat. */
export const LogCells = memo(function LogCells({ log, drawing, durableIndex, activeIndex }: LogCellsProps) {
  const { columns, vacant, content, scale, isStacked, hues, isAnimated } = drawing;
  const { point, hide } = useEmphasis();
  const box = useRef<HTMLDivElement>(null);
  const before = useRef(log);
  useLayoutEffect(() => {
    if (isAnimated && box.current !== null) markChanges(box.current, before.current, log);
    before.current = log;
  }, [log, isAnimated]);

  const pointed = new Set(findPointedIndexes(point, log.id));
  // Under load and in an open stretch, which scrolls, elements are used again. A new text costs less than a new element.
  // Under load they are grouped by type, so that none has to move or to change its shape with the columns.
  const groups = isAnimated ? [columns] : COLUMN_TYPES.map((type) => columns.filter((column) => column.type === type));
  const keyOf = (index: number, position: number): number =>
    isAnimated && content.opening === undefined ? index : position;
  const drawVacancy = ({ from, to, left, width }: LogColumn, position: number) =>
    from > lastIndexOf(log) &&
    !log.struck.has(to) && (
      <div key={keyOf(from, position)} className="log-vacant" style={{ left, width: width - GAP_PX }} />
    );
  const drawColumn = (column: LogColumn, position: number) => {
    const { type, from: index, left, width } = column;
    const key = isAnimated ? keyOf(index, position) : `${type} ${position}`;
    if (type === 'fold') return <LogFold key={`fold ${key}`} log={log} column={column} drawing={drawing} />;
    const cells = findCells(content, log, index).slice(0, type === 'square' ? 1 : 2);
    const struckPx = cells.length > 1 ? drawing.struckPx : 0;
    return cells.map((cell) => {
      const { entry, isLabel, isStruck, isDuplicate } = cell;
      const isInset = isStruck && struckPx > 0;
      const cellPx = isInset ? struckPx - Math.ceil(ARROW_PX * scale) : width;
      const indentPx = isStruck ? 0 : struckPx;
      const freedPx = isInset && !isStacked ? measureTerm(cell, scale) : 0;
      const fitted = type === 'square' ? undefined : fitText(cell, cellPx - indentPx + freedPx, drawing);
      const isOpen = !isCommitted(entry, log.commitIndex, log.committed);
      const classes = isStruck
        ? ['gone', isInset ? 'inset' : cells.length > 1 && 'replaced']
        : [
            hide.includes('commits') ? 'neutral' : isOpen && 'uncommitted',
            cells.length > 1 && struckPx === 0 && 'replacing',
            index > durableIndex && 'volatile',
            index === activeIndex && 'active',
          ];
      return (
        <LogCell
          key={isStruck ? `gone ${key}` : key}
          id={`${cellId(log.id, index)}${isStruck ? '-gone' : ''}`}
          index={index}
          term={hide.includes('terms') ? undefined : entry.term}
          text={fitted?.text}
          above={fitted?.above}
          isNoted={fitted?.isNoted === true}
          isDuplicate={isDuplicate}
          isPointed={pointed.has(index)}
          color={termColor(entry.term, hues)}
          left={left}
          indentPx={indentPx}
          width={cellPx}
          classes={[
            ...classes,
            isLabel && 'label',
            fitted?.isLarge === true && 'large',
            fitted?.isWrapped === true && 'wrapped',
          ]
            .filter(Boolean)
            .join(' ')}
        />
      );
    });
  };
  return (
    <div ref={box} className="log-cells" onAnimationEnd={unmarkChange}>
      {groups.flatMap((group) => group.flatMap(drawColumn))}
      {/* Under load the ends of the logs change at each drawing. */}
      {(isAnimated ? [...columns, ...vacant] : vacant).map(drawVacancy)}
      {columns
        .filter(({ from, to }) => from === to && pointed.has(to) && (to <= lastIndexOf(log) || log.struck.has(to)))
        .map(({ to, left, width }) => (
          <div key={to} className="log-pointer" style={{ left, width }} />
        ))}
    </div>
  );
});

type Log = Pick<NodeView, 'base' | 'log' | 'commitIndex'>;

/** Starts the animations of new and of newly committed entries. A cell that only unfolds has none. */
function markChanges(box: Element, before: Log, now: Log): void {
  for (const cell of box.querySelectorAll('.log-cell:not(.gone)')) {
    const index = Number(cell.getAttribute('data-index'));
    if (termAt(before, index) !== termAt(now, index)) cell.setAttribute('data-change', 'lands');
    else if (before.commitIndex < index && index <= now.commitIndex) cell.setAttribute('data-change', 'locks');
  }
}

function unmarkChange({ target }: AnimationEvent): void {
  if (target instanceof Element) target.removeAttribute('data-change');
}

interface LogCellProps {
  readonly id: string;
  readonly index: number;
  readonly term: number | undefined;
  /** Undefined in a square. */
  readonly text: string | undefined;
  /** The line above the text. */
  readonly above: string | undefined;
  readonly isDuplicate: boolean;
  /** The word "duplicate" has room. */
  readonly isNoted: boolean;
  readonly isPointed: boolean;
  readonly color: string;
  readonly left: number;
  readonly width: number;
  /** The room before the term, for the entry that this one has replaced. */
  readonly indentPx: number;
  readonly classes: string;
}

const LogCell = memo(function LogCell(props: LogCellProps) {
  const { id, index, term, text, above, isDuplicate, isNoted, isPointed, color, left, width, indentPx, classes } =
    props;
  const shape = text === undefined ? ' square' : '';
  return (
    <div
      id={id}
      className={`log-cell ${classes}${shape}${isDuplicate ? ' duplicate' : ''}`}
      style={
        {
          left,
          width: width - GAP_PX,
          '--term': color,
          '--indent': indentPx > 0 ? `${indentPx}px` : undefined,
        } as CSSProperties
      }
      data-index={index}
      data-pointed={isPointed ? '' : undefined}
      role="gridcell"
      aria-colindex={index + 1}
    >
      {indentPx > 0 && <ArrowRight className="log-replaces" strokeWidth={3} aria-hidden="true" />}
      {term !== undefined && <span className="log-term">{term}</span>}
      {text !== undefined && (
        <span className="log-text">
          {above !== undefined && <b>{above}</b>}
          {text}
        </span>
      )}
      {text !== undefined && isDuplicate && (
        <small className={isNoted ? undefined : 'visually-hidden'}>duplicate</small>
      )}
    </div>
  );
});

/** The part of a fold that one log has. With several terms, it has the colours of the first and the last one. */
function LogFold({ log, column, drawing }: Pick<LogCellsProps, 'log' | 'drawing'> & { readonly column: LogColumn }) {
  const { hide } = useEmphasis();
  const { columns, hues, scale } = drawing;
  const first = entryAt(log, Math.max(column.from, log.base.index + 1));
  const last = entryAt(log, Math.min(column.to, lastIndexOf(log)));
  if (first === undefined || last === undefined) return null;
  const left = rightEdgeOf(columns, first.index - 1);
  const width = Math.max(GAP_PX, rightEdgeOf(columns, last.index) - left - GAP_PX);
  const termsFit = (text: string): boolean =>
    measureWidth(text, 'sans', NUMBER_FONT_PX * scale) + PLEATS_PX + 4 <= width;
  const terms = first.term === last.term ? [`${last.term}`] : [`${first.term}–${last.term}`, `${first.term}+`];
  const shownTerms = terms.find(termsFit);
  const isOpen = !isCommitted(last, log.commitIndex, log.committed);
  const colors = { '--term': termColor(first.term, hues), '--last-term': termColor(last.term, hues) };
  return (
    <div
      id={`${cellId(log.id, last.index)}-fold`}
      className={`log-fold ${hide.includes('commits') ? 'neutral' : isOpen ? 'uncommitted' : ''}`}
      style={{ left, width, ...colors }}
      data-from={first.index}
      data-index={last.index}
      role="gridcell"
      aria-colindex={first.index + 1}
      // A hidden text would need a layout at each change.
      aria-label={`${hide.includes('terms') ? '' : `term ${shownTerms ?? terms[0]} `}Entries ${first.index} to ${last.index}, folded`}
    >
      {!hide.includes('terms') && <span className="log-term">{shownTerms}</span>}
    </div>
  );
}
